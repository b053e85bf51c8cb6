//! Measures the size of a failing run, as an estimate of how hard it is to understand.

use sim_core::{Duration, Time};
use sim_run::report::RunReport;
use sim_text::durations::spent;
use sim_text::words::{grouped, many};

use super::draft::CandidateScenario;

/// The size of a failing run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CounterexampleSize {
    /// The number of planned faults and scheduled crashes.
    pub faults: u64,
    /// The number of requests before the failure.
    pub(crate) requests: u64,
    pub(crate) nodes: u64,
    /// The number of otherwise random decisions that the scenario's schedule fixes, not counting crashes.
    pub(crate) decisions: u64,
    /// The number of pauses of threads, once they have been listed.
    pub(crate) pauses: u64,
    /// The number of test commands, once they have been listed.
    pub(crate) commands: u64,
    /// The simulated time until the failure.
    pub(crate) time: Duration,
    /// The number of events before the failure.
    pub(crate) events: u64,
}

/// Counts the planned faults and the scheduled crashes.
pub(super) fn count_faults(draft: &CandidateScenario) -> u64 {
    let crashes = draft.list("schedule").iter().filter(|entry| entry.get("crash").is_some());
    (draft.list("faults").len() + crashes.count()) as u64
}

impl CounterexampleSize {
    pub(super) fn of(draft: &CandidateScenario, outcome: &RunReport) -> Self {
        let faults = count_faults(draft);
        let entries = draft.list("faults").len() + draft.list("schedule").len();
        Self {
            faults,
            requests: outcome.operations.count(),
            nodes: draft.list("nodes").len() as u64,
            decisions: entries as u64 - faults,
            pauses: super::pauses::count(draft),
            commands: super::test_commands::count(draft),
            time: outcome.ended.since(Time::ZERO),
            events: outcome.counters.events,
        }
    }

    /// Whether the run is small enough to walk through on a whiteboard.
    pub(super) const fn is_small(&self) -> bool {
        self.faults <= 2 && self.requests <= 3 && self.decisions <= 3 && self.nodes <= 5
    }

    /// Returns whether this run has no more faults or requests than `other`, and at most `MAX_DECISIONS` more scheduled
    /// decisions.
    pub(super) const fn is_within(&self, other: &Self) -> bool {
        /// The maximum number of decisions that shrinking may add to the schedule. A longer schedule would be too hard
        /// to read, and would no longer match the run once the bug is fixed.
        const MAX_DECISIONS: u64 = 50;
        self.faults <= other.faults
            && self.requests <= other.requests
            && self.decisions <= other.decisions + MAX_DECISIONS
    }

    /// Returns a score for how hard the run is to follow. The shrinker prefers the scenario with the lowest score.
    pub(super) const fn weight(&self) -> u64 {
        let (actions, drawn) = (self.faults + self.requests, self.decisions + self.pauses);
        1_000 * (4 * actions + 2 * drawn + self.nodes) + self.events
    }

    /// Returns whether this run is easier to follow than `other`, by the measure that the shrinker minimises.
    pub const fn is_simpler_than(&self, other: &Self) -> bool {
        self.weight() < other.weight()
    }

    /// Returns the rows of a comparison table: each measure's name, and its value before and after shrinking.
    pub fn rows(&self, after: &Self) -> Vec<(&'static str, String, String)> {
        let mut rows = vec![
            ("faults", grouped(self.faults), grouped(after.faults)),
            ("requests", grouped(self.requests), grouped(after.requests)),
            ("commands", grouped(self.commands), grouped(after.commands)),
            ("nodes", grouped(self.nodes), grouped(after.nodes)),
            ("decisions", grouped(self.decisions), grouped(after.decisions)),
            ("pauses", grouped(self.pauses), grouped(after.pauses)),
            ("time", spent(self.time), spent(after.time)),
            ("events", grouped(self.events), grouped(after.events)),
        ];
        rows.retain(|(name, ..)| *name != "decisions" || self.decisions + after.decisions > 0);
        rows.retain(|(name, ..)| *name != "commands" || self.commands + after.commands > 0);
        rows.retain(|(name, ..)| *name != "pauses" || self.pauses + after.pauses > 0);
        rows
    }

    /// Formats the size on one line, such as `2 faults, 1 request, 3 nodes, 1.20s, 97 events`.
    pub fn one_line_summary(&self) -> String {
        let mut parts = vec![
            many(self.faults, "fault"),
            many(self.requests, "request"),
            many(self.nodes, "node"),
        ];
        parts.extend((self.decisions > 0).then(|| many(self.decisions, "decision")));
        parts.extend((self.commands > 0).then(|| many(self.commands, "test command")));
        parts.extend((self.pauses > 0).then(|| many(self.pauses, "pause")));
        parts.extend([spent(self.time), many(self.events, "event")]);
        parts.join(", ")
    }
}
