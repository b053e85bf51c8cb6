//! Tests that the work of drawing a run is linear in its length, by counting the bytes of the states that are formatted.

use std::fmt;
use std::sync::atomic::{AtomicU64, Ordering};

use sim_run::seed::options::RunOptions;
use sim_run::trace::run_trace::{TraceCaptureOptions, TraceDetail};
use sim_runner::Catalogue;
use sim_runner::prelude::*;
use sim_scenario::ScenarioSource;

static FORMATTED_BYTES: AtomicU64 = AtomicU64::new(0);

/// A node whose printed state grows by a kilobyte in every millisecond.
#[derive(Subject)]
#[subject(name = "growing")]
struct Growing(usize);

impl fmt::Debug for Growing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        FORMATTED_BYTES.fetch_add(1_000 * self.0 as u64, Ordering::Relaxed);
        write!(f, "{} {}", self.0, "x".repeat(1_000 * self.0))
    }
}

impl Protocol for Growing {
    type Config = ();
    type Message = Never;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self(0)
    }
    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.on_timer(cx, ());
    }
    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        self.0 += 1;
        cx.set_timer((), Duration::from_millis(1));
    }
    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, never: Never) {
        match never {}
    }
}

/// Records a run for a timeline. Returns the bytes that this formatted, and whether the last state is marked as outdated.
fn record(millis: u32) -> (u64, bool) {
    let text = format!(
        "protocol: growing\nnodes: 1\nrun: {{ for: {millis}ms }}\nexpect: {{ always: [no_panic] }}\n"
    );
    let source = ScenarioSource::new("growing.yaml", &text);
    let catalogue = Catalogue::standard().with::<Growing>();
    let scenario = catalogue.prepare(&source).unwrap_or_else(|errors| panic!("{errors}"));
    let mut options = TraceCaptureOptions::default();
    options.detail = TraceDetail::Highlights;
    let trace = scenario.run(0, RunOptions::capturing(options.clone())).captured;
    let mut changes = trace.events.iter().flat_map(|event| &event.changed);
    let marker = changes.rfind(|change| &*change.path == "@state recorded");
    (FORMATTED_BYTES.swap(0, Ordering::Relaxed), marker.is_some_and(|change| change.is.is_some()))
}

#[test]
fn a_run_that_is_ten_times_as_long_formats_at_most_twelve_times_as_much() {
    assert!(!record(30).1, "a short run has every state");
    let ((short, _), (long, is_outdated)) = (record(200), record(2_000));
    assert!(short > 0 && long <= 12 * short, "{short} and {long} bytes");
    assert!(is_outdated, "an old state must not pass for the current one");
}
