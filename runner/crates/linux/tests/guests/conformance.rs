//! Tests that the programs in `conformance/` produce the same output in the simulation as on the real kernel.
//!
//! `stopped.c` needs two nodes and a fault, so `runner/tests/cli/connections.rs` runs it.

use std::os::unix::process::ExitStatusExt as _;
use std::process::{Command, Stdio};

use sim_linux::Termination;

use crate::{LaunchOptions, TestProgram};

fn conforms(name: &str, flags: &[&str]) {
    let program = TestProgram::compile(&format!("conformance/{name}.c"), flags);
    let directory = tempfile::tempdir().expect("a folder can be created");
    let mut command = Command::new(&program.path);
    let real =
        command.current_dir(&directory).stdin(Stdio::null()).output().expect("the program runs");
    let expected_end = match real.status.signal() {
        Some(signal) => Termination::Killed(signal),
        None => Termination::Exited(real.status.code().expect("the program was not killed") as u8),
    };
    let output = String::from_utf8_lossy(&real.stdout);
    let expected: Vec<&str> = output.lines().map(str::trim_end).collect();
    assert!(expected.len() > 20, "it ended early on the real kernel: {expected:#?}");
    for seed in 0..3 {
        let (lines, end) = program.simulate(LaunchOptions::default(), seed);
        let differences = expected.iter().zip(&lines).filter(|(real, ours)| real != ours);
        let report: String =
            differences.map(|(real, ours)| format!("\nLinux: {real}\n  sim: {ours}")).collect();
        assert!(report.is_empty(), "seed {seed}:{report}");
        assert_eq!((lines.len(), &end), (expected.len(), &expected_end), "seed {seed}");
    }
}

macro_rules! programs {
    ($($name:ident),*) => {$(
        #[test]
        #[ignore = "needs ptrace and cc"]
        fn $name() {
            conforms(stringify!($name), &[]);
        }
    )*};
}

programs!(
    files, names, links, streams, threads, signals, memory, process, children, sockets, sharing,
    events, direct, wakeups, ticks
);

#[test]
#[ignore = "needs ptrace and cc"]
fn an_executable_at_a_fixed_address() {
    conforms("process", &["-no-pie"]);
}

programs!(blocked, passing, interfaces, transfers, runtime, corners, options);

programs!(ports, ancillary, datagrams, listing, flags, fifos, semaphores, reopening);

programs!(loopback, order, permissions, scheduling, zombies, time_wait, user_timeout);
