//! Tests that simulated programs (guests) are isolated from the host, and that the error for an unsupported system call
//! names that call.

use std::collections::BTreeSet;
use std::fs;

use sim_linux::{Executable, Termination};

use crate::{LaunchOptions, TestProgram, start};

fn program() -> TestProgram {
    TestProgram::compile("misbehaves.c", &[])
}

fn with(arguments: &[&str]) -> LaunchOptions {
    LaunchOptions {
        arguments: arguments.iter().map(|it| it.to_string()).collect(),
        ..LaunchOptions::default()
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_run_depends_only_on_its_seed() {
    let (here, elsewhere) = (program(), program());
    let mut interleavings = BTreeSet::new();
    for seed in 0..10 {
        let run = here.simulate(with(&["observe"]), seed);
        assert_eq!(run, elsewhere.simulate(with(&["observe"]), seed));
        assert_eq!((run.0.len(), run.1), (3, Termination::Exited(0)));
        interleavings.insert(run.0[0].clone());
    }
    assert!(interleavings.len() > 5, "{interleavings:#?}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn what_is_not_simulated_is_named() {
    let program = program();
    for (action, call) in [
        ("namespace", "`clone` with CLONE_NEWUSER"),
        ("unknown", "`msgget`"),
        ("unnamed", "`syscall(9999)`"),
        ("option", "`fcntl` with F_SETSIG"),
        ("multicast", "`setsockopt` with IP_ADD_MEMBERSHIP"),
    ] {
        let expected = Termination::Unsupported(format!(
            "it called {call}, which is not simulated (in /app/program)"
        ));
        assert_eq!(program.simulate(with(&[action]), 0).1, expected);
    }
    assert_eq!(program.simulate(with(&["probe"]), 0).0, ["Function not implemented"]);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn an_exit_is_inconclusive_if_a_declined_call_may_have_caused_it() {
    let program = program();
    let end = |action| program.simulate(with(&[action]), 0).1;
    for (action, call) in [
        ("raw", "`socket` with AF_INET and SOCK_RAW (EPERM)"),
        ("missing", "/proc/ID/smaps (ENOENT)"),
    ] {
        let why = format!(
            "it exited with code 255, possibly because the simulated kernel declined {call}"
        );
        assert_eq!(end(action), Termination::Unsupported(why));
    }
    assert_eq!(end("probe"), Termination::Exited(0));
    assert_eq!(end("copes"), Termination::Exited(1));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn crashes_and_limits_end_a_guest() {
    let program = program();
    let end = |action| program.simulate(with(&[action]), 0).1;
    assert_eq!(end("crash"), Termination::Killed(libc::SIGSEGV));
    assert_eq!(end("abort"), Termination::Killed(libc::SIGABRT));
    assert_eq!(end("flood"), sim_os::ResourceLimit::LogBytes.into());
    assert_eq!(
        end("yield"),
        Termination::Exited(0),
        "a loop that waits by yielding is within the limits"
    );
    assert!(
        matches!(end("spin"), Termination::Unsupported(why) if why.contains("without a system call"))
    );
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_guest_reads_only_its_image_and_writes_no_real_file() {
    let (program, outside) = (program(), tempfile::tempdir().unwrap());
    let (beside, secret) = (program.folder.path().join("beside"), outside.path().join("secret"));
    [&beside, &secret].iter().for_each(|file| fs::write(file, "intact").unwrap());
    fs::create_dir(program.folder.path().join("results")).unwrap();
    let path = secret.to_str().unwrap();
    let run = |action, path, image: &[&str]| {
        let image = image.iter().map(|it| it.to_string()).collect();
        program.simulate(LaunchOptions { image, ..with(&[action, path]) }, 0).0
    };
    for (path, declared) in [("/app/beside", "beside"), (path, path)] {
        assert_eq!(run("read", path, &[]), ["No such file or directory"]);
        assert_eq!(run("read", path, &[declared]), ["opened"]);
        assert_eq!(run("write", path, &[declared]), ["Read-only file system"]);
    }
    assert_eq!(run("list", "/app", &[]), [".", "..", "program"]);
    let sibling = outside.path().join("new");
    assert_eq!(run("write", sibling.to_str().unwrap(), &[path]), ["opened"]);
    assert!(!sibling.exists());
    assert!([beside, secret].iter().all(|file| fs::read(file).unwrap() == b"intact"));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_guest_has_no_real_descriptor_and_ends_with_its_owner() {
    let children = || fs::read_to_string("/proc/thread-self/children").unwrap();
    let program = program();
    let mut guest = program.start(with(&["wait"]), 0);
    while guest.deadline().is_some() {
        guest.run().unwrap();
    }
    let descriptors = |pid: &str| fs::read_dir(format!("/proc/{pid}/fd")).unwrap().count();
    assert_eq!(
        children().split_whitespace().map(descriptors).collect::<Vec<_>>(),
        [0; 4],
        "init, the program, its child, and the snapshot of its loader"
    );
    let before = children();
    drop(guest);
    // The snapshot belongs to the thread, and was forked after init and the program.
    assert_eq!(
        Vec::from_iter(children().split_whitespace()),
        [before.split_whitespace().nth(2).unwrap()]
    );
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_damaged_executable_is_refused_or_fails() {
    let program = program();
    let intact = fs::read(&program.path).unwrap();
    let mut refused = 0;
    // Corrupt the high bytes of the fields in the ELF header and the first program headers.
    for (offset, byte) in (19..400).step_by(4).flat_map(|offset| [(offset, 0x7f), (offset, 0xff)]) {
        let mut damaged = intact.clone();
        damaged[offset] = byte;
        fs::write(&program.path, &damaged).unwrap();
        let guest = Executable::new(&program.path, &damaged)
            .ok()
            .and_then(|executable| start(executable, with(&[]), 0).ok());
        refused += u32::from(guest.is_none());
    }
    assert!(refused > 20, "only {refused} were refused");
}

#[test]
fn a_script_whose_interpreter_is_missing_is_refused() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let refused = |text: &str| Executable::new(file.path(), text.as_bytes()).unwrap_err();
    assert!(refused("#!/bin/sh\r\n").starts_with(r#"its interpreter "/bin/sh\r" does not exist"#));
    assert!(refused("#!").starts_with(r#"its interpreter "" does not exist"#));
    assert!(
        refused("#!/usr/bin/env no-such-language").contains("no executable `no-such-language`")
    );
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_spinning_thread_is_preempted_at_the_same_place_in_each_run() {
    let program = program();
    let run = |action, seed| program.simulate(with(&[action]), seed);
    let first = run("await", 0);
    assert_eq!(first.1, Termination::Exited(0));
    assert_eq!(first, run("await", 0));
    assert_ne!(first, run("await", 1));
    assert_eq!(run("count", 0).0, ["0 ms"], "a loop that makes progress is not preempted");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_processor_is_simulated_even_in_a_stripped_program() {
    let program = TestProgram::compile("misbehaves.c", &["-s"]);
    let run = |seed| program.simulate(with(&["processor"]), seed).0;
    let (first, second) = (run(0), run(1));
    assert_eq!(first[0], "Simulated x86-64 ffffffffffff 0");
    assert_eq!(first, run(0));
    assert!((1..4).all(|line| first[line] != second[line]), "{first:?} {second:?}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn polling_for_files_is_slowed_down_but_searching_is_not() {
    assert_eq!(program().simulate(with(&["lookups"]), 0).0, ["0 s", "7 s"]);
}
