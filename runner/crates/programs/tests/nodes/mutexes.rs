//! Tests that the progress of one thread does not hide a deadlock of others.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::fs;

use crate::compilers::{compile, compile_with_crates};
use crate::completion::{PROGRAM, expect};
use crate::hung_servers::{CLIENT, PING};

const NOT_RELEASED: &str = "its lock was not released";

#[track_caller]
fn expect_modes(program: &str, modes: &[&str], settings: &[&str], verdict: &str, text: &str) {
    for mode in modes {
        let command = format!("config.command={program} {mode}");
        let settings = [&[&command, "config.progress=round"], settings].concat();
        expect(PROGRAM, mode, &settings, verdict, text);
    }
}

/// Returns a command that writes a copy of `program` during the run, and executes it.
fn copied(program: &str) -> String {
    format!("sh -c 'cp {program} $0; exec $0 $@' /data/copy")
}

/// Checks the modes that the programs in Rust, Go and Python share. `frame` matches a worker, or its function that takes the locks.
#[track_caller]
fn expect_common_modes(program: &str, settings: &[&str], frame: &str) {
    let allowed = format!("config.allowed_lock_waits=['{frame}']");
    for (modes, setting, verdict, text) in [
        (&["ordered", "idle"][..], "config.pauses=true", "passed", ""),
        (&["cycle"], "config.allowed_lock_waits=[goexit, bootstrap]", "inconclusive", NOT_RELEASED),
        (&["cycle"], &allowed, "passed", ""),
        (&["ordered exit", "idle exit"], "config.done=round", "passed", ""),
        (&["cycle exit"], "config.done=round", "inconclusive", "when its process ended"),
    ] {
        expect_modes(program, modes, &[settings, &[setting, "run.for=3s"]].concat(), verdict, text);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn threads_that_never_get_a_lock_of_glibc_prevent_a_pass() {
    let program = &compile("cc -pthread", "mutexes/workers.c");
    expect_modes(program, &["ordered", "idle", "slow", "timed", "semaphore"], &[], "passed", "");
    let cycles = ["cycle", "recursive", "processes", "join", "reader", "writer"];
    expect_modes(program, &cycles, &[], "failed", "still_works");
    expect_modes(program, &["exits", "executes"], &["config.done=round"], "failed", "still_works");
    let others = ["relocked", "abandoned", "forked", "robust", "upgrade", "pool"];
    expect_modes(program, &others, &[], "inconclusive", NOT_RELEASED);
    expect_modes(
        program,
        &["exits-robust"],
        &["config.done=round"],
        "inconclusive",
        "when its process ended",
    );
    expect_modes(program, &["pool"], &["config.allowed_lock_waits=['^work ']"], "passed", "");
    let nodes = format!("nodes=[n0, {{ name: n1, config: {{ command: {program} exits }} }}]");
    expect_modes(
        program,
        &["exits-robust"],
        &[&nodes, "config.done=round"],
        "failed",
        "still_works",
    );
    // This seed has no sample of control runs.
    let crash = &[
        "faults=[{ kill: n0, at: 1s, until: 1100ms }]",
        "config.control_runs=suspected",
        "run.seeds=1..2",
    ];
    expect_modes(program, &["ordered"], crash, "passed", "");
    expect_modes(program, &["cycle"], crash, "inconclusive", "wait for each other");
    expect_modes(program, &["robust"], crash, "inconclusive", NOT_RELEASED);
}

#[test]
#[ignore = "needs ptrace and musl-gcc"]
fn the_locks_of_musl_are_recognised() {
    let program = &compile("musl-gcc -static -s", "mutexes/workers.c");
    expect_modes(program, &["ordered", "idle", "slow"], &[], "passed", "");
    let stuck = ["cycle", "recursive", "upgrade", "kept"];
    expect_modes(program, &stuck, &[], "inconclusive", NOT_RELEASED);
}

#[test]
#[ignore = "needs ptrace"]
fn the_locks_of_rust_are_recognised() {
    let program = &compile("rustc --edition 2024 -O -C strip=symbols", "mutexes/workers.rs");
    expect_common_modes(program, &[], "^thread");
    expect_modes(program, &["upgrade", "downgrade"], &[], "inconclusive", NOT_RELEASED);
}

#[test]
#[ignore = "needs ptrace and crates.io"]
fn the_locks_of_parking_lot_and_dashmap_are_recognised() {
    // The standard layouts need no symbols.
    for (features, flags) in [
        ("", "-Cstrip=symbols"),
        ("'deadlock_detection'", "-Cstrip=symbols"),
        ("", "-Zrandomize-layout"),
    ] {
        let crates = format!(
            "dashmap = '=6.2.1'\nparking_lot_core = '=0.9.12'\nparking_lot = {{ version = '=0.12.5', features = [{features}] }}"
        );
        let program = &compile_with_crates(&crates, flags, "mutexes/parking.rs");
        expect_modes(program, &["idle"], &[], "passed", "");
        let stuck = ["first", "second", "upgrade", "downgrade", "upgradable", "insert", "get"];
        expect_modes(program, &stuck, &[], "inconclusive", NOT_RELEASED);
    }
}

#[test]
#[ignore = "needs ptrace and go"]
fn the_locks_of_goroutines_are_recognised() {
    let program = &compile("go build -ldflags=-s", "mutexes/workers.go");
    expect_common_modes(program, &[], "^main.work$");
    expect_modes(program, &["upgrade", "downgrade"], &[], "inconclusive", "RWMutex");
    let image = format!("config.image=[{program}]");
    expect_modes(&copied(program), &["cycle"], &[&image], "inconclusive", "main.work");
}

#[test]
#[ignore = "needs ptrace and go"]
fn obfuscation_does_not_hide_the_locks_of_goroutines() {
    let program = &compile("go build -trimpath -ldflags=-s", "mutexes/workers.go");
    let original = fs::read(program).unwrap();
    for (name, text) in [
        ("runtime_SemacquireMutex", NOT_RELEASED),
        ("runtime.semacquire1", "no table of functions"),
        (".gopclntab", "no table of functions"),
        // Like a compressed program, this one has no section that shows its language.
        (".go", "no table of functions"),
    ] {
        let mut bytes = original.clone();
        for (start, _) in
            original.windows(name.len()).enumerate().filter(|it| it.1 == name.as_bytes())
        {
            bytes[start] = b'_';
        }
        let changed = &format!("{program}-{name}");
        fs::copy(program, changed).unwrap();
        fs::write(changed, bytes).unwrap();
        expect_modes(changed, &["cycle"], &[], "inconclusive", text);
        expect_modes(changed, &["cycle"], &["config.allowed_lock_waits=[goroutine]"], "passed", "");
    }
    let without_table = &format!("{program}-.gopclntab");
    expect_modes(
        without_table,
        &["ordered"],
        &["config.pauses=memory"],
        "inconclusive",
        "cannot be paused",
    );
}

#[test]
#[ignore = "needs ptrace, cc and go"]
fn goroutines_are_found_in_an_externally_linked_program() {
    let command = "env CC=cc CGO_ENABLED=1 go build -buildmode=pie -ldflags=-linkmode=external";
    expect_modes(
        &compile(command, "mutexes/workers.go"),
        &["cycle"],
        &[],
        "inconclusive",
        "main.work",
    );
}

#[test]
#[ignore = "needs ptrace and python3"]
fn the_locks_of_python_are_recognised() {
    expect_python_locks("/usr");
}

#[test]
#[ignore = "needs ptrace, and the prefix of an installation in FREE_THREADED_PYTHON"]
#[expect(clippy::disallowed_methods, reason = "the variable only locates the program to test")]
fn the_locks_of_free_threaded_python_are_recognised() {
    expect_python_locks(
        &std::env::var("FREE_THREADED_PYTHON").expect("FREE_THREADED_PYTHON is set"),
    );
}

fn expect_python_locks(prefix: &str) {
    let files = serde_json::json!({ "/etc/workers.py": include_str!("mutexes/workers.py") });
    let settings = [
        &*format!("config.files={files}"),
        &format!("config.image=[{prefix}]"),
        &format!("config.env.LD_LIBRARY_PATH={prefix}/lib"),
    ];
    let interpreter = format!("{prefix}/bin/python3");
    let program = &format!("{interpreter} /etc/workers.py");
    expect_common_modes(program, &settings, "^work$");
    expect_modes(
        program,
        &["recursive", "notified", "wait"],
        &settings,
        "inconclusive",
        NOT_RELEASED,
    );
    let renamed = copied(&interpreter) + " /etc/workers.py";
    expect_modes(&renamed, &["cycle"], &settings, "inconclusive", NOT_RELEASED);
    for name in ["é", "ж", "𠀀"] {
        let source = include_str!("mutexes/workers.py").replace(" wait()", &format!(" {name}()"));
        let files = format!("config.files={}", serde_json::json!({ "/etc/workers.py": source }));
        expect_modes(program, &["wait"], &[&files, settings[1]], "inconclusive", name);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn an_unknown_layout_of_python_objects_prevents_a_pass() {
    let compile = |flags: &str, size: u32, name: &str| {
        compile(
            &format!("cc -pthread {flags} -DHEADER={size} -DNAME={name:?}"),
            "mutexes/unknown_python.c",
        )
    };
    for flags in ["-g", "-s", "-s -no-pie"] {
        expect_modes(&compile(flags, 16, "type"), &[""], &[], "passed", "");
        expect_modes(&compile(flags, 24, "type"), &[""], &[], "inconclusive", "unknown layout");
    }
    expect_modes(&compile("-s", 16, "other"), &[""], &[], "inconclusive", "unknown layout");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_threads_of_a_scripted_server_are_checked_in_a_reproduction() {
    let program = compile("cc -O1 -pthread", "mutexes/workers.c");
    let script = "script=[{ at: 1s, by: c1, do: ping 1 1 }]";
    // The installation is the first start.
    let command = format!("sh -c 'rmdir started; exec $0 $@' {program}");
    let image = format!("config.image=[{program}]");
    for origin in ["regression={ variations: 0 }", "config.kernel=1"] {
        let settings =
            [CLIENT, PING, "config.ready=round", "clients={ count: 1 }", script, origin, &image];
        expect_modes(&command, &["ordered"], &settings, "passed", "");
        expect_modes(&command, &["cycle"], &settings, "failed", "still_works");
    }
}
