//! Tests the interception of the system clock, random bytes and name resolution.

#[expect(clippy::disallowed_types, reason = "the test checks that this is intercepted")]
use std::collections::HashMap;
use std::net::ToSocketAddrs;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant, SystemTime};

use sim_tokio as tokio;
use sim_tokio::hosts::Builder;
use tokio::time::sleep;

type Notes = Arc<Mutex<Vec<String>>>;

/// Uses clocks, a hash map and name resolution through the standard library, as a service would.
#[expect(
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the test checks that this is intercepted"
)]
async fn query_system(notes: Notes) -> sim_tokio::hosts::Result {
    let (begin, date) = (Instant::now(), SystemTime::now());
    sleep(Duration::from_millis(1_500)).await;
    let order: HashMap<u32, ()> = (0..20).map(|number| (number, ())).collect();
    let addresses: Vec<_> = ("two", 80).to_socket_addrs()?.collect();
    let note = format!(
        "{:?} {:?} {:?} {:?} {addresses:?}",
        begin.elapsed(),
        date.elapsed()?,
        date.duration_since(SystemTime::UNIX_EPOCH)?,
        order.keys().collect::<Vec<_>>(),
    );
    notes.lock().expect("no host panicked").push(note);
    assert!(("three", 80).to_socket_addrs().is_err(), "there is no such host");
    Ok(())
}

fn simulate(seed: u64) -> Vec<String> {
    let notes = Notes::default();
    let mut sim = Builder::new().rng_seed(seed).build();
    sim.client("one", query_system(Arc::clone(&notes)));
    sim.client("two", query_system(Arc::clone(&notes)));
    sim.run().expect("both finish");
    notes.lock().expect("no host panicked").clone()
}

#[test]
#[cfg_attr(not(any(all(target_os = "linux", target_env = "gnu"), target_os = "macos")), ignore)]
fn time_hash_maps_and_names_follow_the_seed() {
    let first = simulate(1);
    assert!(first[0].starts_with("1.5s 1.5s 1767225600s ["), "{first:?}");
    assert!(first[0].ends_with("] [10.0.0.2:80]"), "{first:?}");
    assert_eq!(simulate(1), first);
    assert_ne!(simulate(2), first, "another seed has another order");
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the test checks that this is intercepted")]
fn the_rest_of_the_process_has_the_real_clock() {
    simulate(1);
    let since =
        SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("the time is after 1970");
    // Check that the clock shows the real date rather than the simulated date, 1 January 2026.
    assert_ne!(since.as_secs(), 1_767_225_600);
}

/// Tests that a loop that busy-waits on the clock terminates. This works because, after many reads in a single step,
/// each further read advances the clock slightly.
#[test]
#[expect(clippy::disallowed_methods, reason = "the test checks that this is intercepted")]
fn a_loop_that_waits_for_the_clock_ends() {
    let mut sim = Builder::new().build();
    sim.client("one", async {
        let begin = Instant::now();
        while begin.elapsed() < Duration::from_millis(3) {}
        Ok(())
    });
    sim.run().expect("the client finishes");
}
