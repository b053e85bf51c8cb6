//! Records a trace of the failing run, in as much detail as the time limit allows.

use std::ops::ControlFlow;

use sim_core::Duration;
use sim_run::choices::variation::RunVariation;
use sim_run::process::stopwatch::Stopwatch;
use sim_run::process::watch::{self, RunProgress};
use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::capture::{DetailedTrace, Details};
use sim_run::seed::options::RunOptions;
use sim_run::trace::run_trace::{EffectSourceLocations, RunTrace};
use sim_run::trace::state::StateHistory;

use super::workers::VariationRunner;

/// The states of a run with fewer events are worth most of the time, even if that leaves none for the searches.
const SHORT_RUN: u64 = 1_000;
/// Such a run has too few events to estimate its speed any sooner.
const MIN_SAMPLE: Duration = Duration::from_millis(500);
/// No time needs to be set aside for examining a trace with fewer events.
const QUICK_TO_EXAMINE: u64 = 5_000;

/// The events of a run, the source lines that it executed, and the states of its processes.
pub(super) struct RecordedRun {
    pub(super) run: RunTrace,
    pub(super) lines: EffectSourceLocations,
    pub(super) states: StateHistory,
    /// Whether the trace includes the states of processes. They are left out if recording them would take too long.
    pub(super) has_states: bool,
    /// Whether the nodes are Linux machines.
    pub(super) is_linux: bool,
    /// Whether the nodes communicate through the simulated TCP and UDP, as Linux machines and tokio services do.
    pub(super) has_packets: bool,
}

impl RecordedRun {
    pub(super) fn new(
        scenario: &RunnableScenario,
        seed: u64,
        variation: &RunVariation,
        has_states: bool,
    ) -> Self {
        let options = RunOptions::capturing(Details { has_states }).varying(variation);
        Self::from_trace(scenario, scenario.run(seed, options).captured, has_states)
    }

    pub(super) fn from_trace(
        scenario: &RunnableScenario,
        DetailedTrace { trace: run, lines, states }: DetailedTrace,
        has_states: bool,
    ) -> Self {
        let has_packets = run.kinds == sim_core::internal::process::host::PACKET_KINDS;
        let is_linux = has_packets && scenario.runs_natively();
        Self { run, lines, states, has_states, is_linux, has_packets }
    }

    /// Whether the nodes are tokio services.
    pub(super) const fn is_service(&self) -> bool {
        self.has_packets && !self.is_linux
    }

    /// Records the failing run. Recording node states can make this a hundred times slower, so they are only included
    /// if that takes only a part of the remaining time. Returns `None` if there is no time even for the events.
    pub(super) fn of(workers: &VariationRunner<'_>, outcome: &RunReport) -> Option<Self> {
        workers.progress.is_at(|| String::from("recording the events of the run"));
        let record = |has_states| {
            Self::new(workers.scenario, workers.seed, &RunVariation::default(), has_states)
        };
        // The rest of the time is for examining and drawing the trace.
        let deadline = workers.evidence_deadline;
        let for_states = deadline.share(70);
        let (if_short, if_long) = (for_states.left(), workers.deadline.share(50).left());
        let (clock, all) = (Stopwatch::start(), outcome.counters.events);
        let watch = move |at: RunProgress| {
            let spent = clock.elapsed();
            let gives_up = match at.events < SHORT_RUN {
                true => spent >= MIN_SAMPLE && is_too_slow(spent, if_short, at.events, all),
                false => is_too_slow(spent, if_long, at.events, all),
            };
            if gives_up { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        };
        let with_states = (all < SHORT_RUN || !workers.deadline.is_over())
            .then(|| for_states.run(|| watch::watched(watch, || record(true)))?);
        let for_events = if all < QUICK_TO_EXAMINE { deadline } else { deadline.share(30) };
        with_states.flatten().or_else(|| for_events.run(|| record(false)))
    }
}

/// Returns whether recording all events would take longer than `allowed` at the rate measured so far. Node states only
/// get larger during a run, so the rate will not improve.
///
/// Always returns `false` during the first tenth of `allowed`, so that a brief stall of the host machine does not
/// distort the estimate.
fn is_too_slow(spent: Duration, allowed: Duration, events: u64, all: u64) -> bool {
    let (spent, allowed) = (u128::from(spent.as_nanos()), u128::from(allowed.as_nanos()));
    spent >= allowed / 10 && spent * u128::from(all) >= allowed * u128::from(events)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recording_states_stops_once_it_is_clearly_too_slow() {
        let after = |seconds, events| {
            is_too_slow(Duration::from_secs(seconds), Duration::from_secs(30), events, 100_000)
        };
        assert!(!after(2, 1_000), "it is too early to tell");
        assert!(after(3, 5_000) && !after(3, 20_000));
        assert!(after(30, 99_000) && !after(29, 99_000));
    }
}
