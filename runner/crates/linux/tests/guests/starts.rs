//! A start that is skipped gives the same run as one that is executed.

use std::collections::BTreeSet;

use sim_linux::Termination;

use crate::{LaunchOptions, TestProgram};

#[test]
#[ignore = "needs ptrace and cc"]
fn programs_that_share_the_work_of_their_loader_keep_their_own_arguments_entropy_and_clock() {
    let program = TestProgram::compile("starts.c", &[]);
    let run = |argument: &str, seed| {
        let options =
            LaunchOptions { arguments: vec![argument.into()], ..LaunchOptions::default() };
        let (lines, end) = program.simulate(options, seed);
        assert_eq!(end, Termination::Exited(0));
        lines
    };
    let mut entropy = BTreeSet::new();
    for (seed, argument) in (0..).zip(["one", "two", "six", "three"]) {
        let lines = run(argument, seed);
        assert_eq!(lines[0], argument);
        assert!(entropy.insert(lines[1].clone()), "{lines:?}");
        assert_ne!(lines[2], "0");
        // A new thread has no snapshots.
        let executed = std::thread::scope(|scope| scope.spawn(|| run(argument, seed)).join());
        assert_eq!(executed.unwrap(), lines);
    }
}
