//! Conformance programs for sleeps, timeouts and intervals.

use std::time::Duration;

use tokio::time::{interval, sleep, timeout, Instant, MissedTickBehavior};

use crate::OutputLog;

const fn ms(length: u64) -> Duration {
    Duration::from_millis(length)
}

pub(crate) async fn intervals_that_were_missed(notes: OutputLog) {
    use MissedTickBehavior::{Burst, Delay, Skip};
    for behavior in [Burst, Delay, Skip] {
        for work in [3, 60, 260, 410] {
            let start = Instant::now();
            let mut ticks = interval(ms(200));
            ticks.set_missed_tick_behavior(behavior);
            ticks.tick().await;
            sleep(ms(work)).await;
            let mut at = Vec::new();
            for _ in 0..4 {
                ticks.tick().await;
                at.push(start.elapsed().as_millis());
            }
            notes.add(format!("{behavior:?} after {work} ms: {at:?}"));
        }
    }
}

pub(crate) async fn timeouts(notes: OutputLog) {
    let start = Instant::now();
    let over = timeout(ms(20), std::future::pending::<()>()).await;
    notes.add(format!("{over:?} after {:?}", start.elapsed()));
    let ready = timeout(Duration::ZERO, async { 7 }).await;
    notes.add(format!("{ready:?}"));
}

pub(crate) async fn whole_milliseconds(notes: OutputLog) {
    let start = Instant::now();
    sleep(Duration::from_micros(100)).await;
    notes.add(start.elapsed() >= ms(1));
    sleep(Duration::ZERO).await;
    notes.add(start.elapsed().as_millis());
}

pub(crate) async fn the_deadline_of_an_interval(notes: OutputLog) {
    let (start, mut ticks) = (Instant::now(), interval(ms(200)));
    notes.add(format!("{:?}", ticks.deadline() - start));
    ticks.tick().await;
    notes.add(format!("{:?}", ticks.deadline() - start));
}
