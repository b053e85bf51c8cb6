//! Tests rewritten instructions, and the pauses of threads between system calls.

use std::process::Command;

use sim_linux::Termination;
use sim_os::PauseMode::{self, Atomics, Drawn, Memory, Off};

use crate::{LaunchOptions, TestProgram};

fn with(argument: &str, pauses: PauseMode) -> LaunchOptions {
    LaunchOptions { arguments: vec![argument.into()], pauses, ..LaunchOptions::default() }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn races_between_calls_are_found_only_with_pauses_and_replay() {
    let program = TestProgram::compile("races.c", &["-O2", "-s"]);
    for (race, mode) in
        [("lost-update", Memory), ("check-then-act", Atomics), ("early-unlock", Drawn)]
    {
        let failure = |mode, seed| {
            let (lines, _) = program.simulate(with(race, mode), seed);
            lines.iter().any(|line| line.contains(race)).then_some((seed, lines))
        };
        let (seed, lines) = (0..200).find_map(|seed| failure(mode, seed)).expect(race);
        assert_eq!(failure(mode, seed), Some((seed, lines)));
        assert_eq!(failure(Off, seed), None);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn correct_locks_and_queues_pass_with_pauses() {
    let program = TestProgram::compile("races.c", &["-O2"]);
    for (seed, mode) in (0..6).zip([Atomics, Memory].into_iter().cycle()) {
        let run = program.simulate(with("correct", mode), seed);
        assert_eq!(
            run,
            (vec!["up".into(), "finished".into()], Termination::Exited(0)),
            "seed {seed}"
        );
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn repeated_calls_are_not_taken_for_a_polling_loop() {
    let program = TestProgram::compile("laps.c", &[]);
    assert_eq!(program.simulate(with("", Atomics), 0).1, Termination::Exited(0));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn traps_are_not_confused_with_the_faults_of_a_program() {
    let program = TestProgram::compile("traps.c", &[]);
    let end = |action, mode| program.simulate(with(action, mode), 0).1;
    assert_eq!(end("halt", Off), Termination::Killed(libc::SIGSEGV));
    assert_eq!(end("fault", Memory), Termination::Exited(0));
    assert_eq!(end("copy", Off), Termination::Exited(0));
    assert!(
        matches!(end("copy", Atomics), Termination::Unsupported(why) if why.contains("`config.pauses`"))
    );
}

#[test]
#[ignore = "needs ptrace and cc"]
fn only_read_only_code_of_a_concurrent_process_has_traps() {
    let program = TestProgram::compile("traps.c", &[]);
    for (action, has_traps) in [("read", true), ("alone", false), ("unprotect", false)] {
        let end = program.simulate(with(action, Atomics), 0).1;
        assert_eq!(end, Termination::Exited(has_traps.into()), "{action}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_last_thread_of_a_process_does_not_pause() {
    let program = TestProgram::compile("traps.c", &[]);
    let pauses = |action| {
        (0..8).any(|seed| program.simulate(with(action, Atomics), seed).1 != Termination::Exited(0))
    };
    assert_eq!(["unjoined", "joined"].map(pauses), [true, false]);
}

/// Runs itself a second time, as if on a processor that cannot trap `cpuid`.
#[test]
#[ignore = "needs ptrace and cc"]
fn an_instruction_means_the_same_however_it_is_intercepted() {
    const NAME: &str = "traps::an_instruction_means_the_same_however_it_is_intercepted";
    const OUTPUT: &str = "SIM_TEST_OBSERVATIONS";
    let program = TestProgram::compile("traps.c", &[]);
    let library = TestProgram::compile("traps.c", &["-shared", "-fPIC"]);
    std::fs::copy(&library.path, program.folder.path().join("library")).unwrap();
    let mut observations = String::new();
    for action in ["observe", "execute", "load"] {
        for mode in [Off, Memory] {
            let mut options = LaunchOptions { image: vec!["library".into()], ..with(action, mode) };
            options.arguments.push("/app/library".into());
            let line = program.simulate(options, 0).0.concat();
            assert!(line.starts_with("Simulated x86-64"), "{action}: {line}");
            observations += &line;
        }
    }
    if let Some(path) = std::env::var_os(OUTPUT) {
        return std::fs::write(path, observations).unwrap();
    }
    let wrapper = TestProgram::compile("without_cpuid_fault.c", &[]);
    let path = wrapper.folder.path().join("observations");
    let mut again = Command::new(&wrapper.path);
    again.arg(std::env::current_exe().unwrap()).args(["--ignored", "--exact", NAME]);
    let output = again.env(OUTPUT, &path).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    assert_eq!(std::fs::read_to_string(path).unwrap(), observations);
}
