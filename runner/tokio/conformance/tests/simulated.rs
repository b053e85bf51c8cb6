//! Runs the conformance programs on sim-tokio.

use std::fmt::Write;
use std::time::Duration;

use programs::{OutputLog, EXPECTED, PROGRAMS};
use sim_tokio::hosts::Builder;

#[test]
fn output_matches_the_real_tokio() {
    let mut all = String::new();
    for program in PROGRAMS {
        for seed in 0..10 {
            let minute = Duration::from_secs(60);
            let mut sim = Builder::new().rng_seed(seed).simulation_duration(minute).build();
            let notes = OutputLog::default();
            let running = notes.clone();
            sim.client("program", async move {
                (program.run)(running).await;
                Ok(())
            });
            sim.run().unwrap_or_else(|error| panic!("{}, seed {seed}: {error}", program.name));
            let notes = format!("{}\n{notes}", program.name);
            assert!(EXPECTED.contains(&notes), "seed {seed} notes\n{notes}and tokio\n{EXPECTED}");
            if seed == 0 {
                write!(all, "{notes}").expect("writing to a string cannot fail");
            }
        }
    }
    assert_eq!(all, EXPECTED);
}
