//! The size of a failing run: how much a reader has to keep in mind.

use sim_core::{Duration, Time};

use sim_record::outcome::Outcome;
use sim_text::durations::rough;
use sim_text::words::{grouped, many};

use super::draft::Draft;

/// The size of a failing run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Size {
    /// Planned faults, and crashes in the schedule.
    pub faults: u64,
    /// Requests until the failure.
    pub(crate) requests: u64,
    pub(crate) nodes: u64,
    /// Decisions in the schedule that are not crashes.
    pub(crate) decisions: u64,
    /// The simulated time until the failure.
    pub(crate) time: Duration,
    /// Events until the failure.
    pub(crate) events: u64,
}

impl Size {
    pub(super) fn of(draft: &Draft, outcome: &Outcome) -> Self {
        let schedule = draft.list("schedule");
        let crashes = schedule.iter().filter(|entry| entry.get("crash").is_some()).count();
        Self {
            faults: (draft.list("faults").len() + crashes) as u64,
            requests: outcome.operations.count(),
            nodes: draft.list("nodes").len() as u64,
            decisions: (schedule.len() - crashes) as u64,
            time: outcome.ended.since(Time::ZERO),
            events: outcome.counters.events,
        }
    }

    /// Whether a person can act the run out at a whiteboard.
    pub(super) const fn is_small(&self) -> bool {
        self.faults <= 2 && self.requests <= 3 && self.decisions <= 3 && self.nodes <= 5
    }

    /// Whether it has no more faults and no more requests than another run, and few additional decisions.
    pub(super) const fn is_within(&self, other: &Self) -> bool {
        /// A longer schedule is of no use to a reader, and no longer applies once the bug is fixed.
        const MOST_DECISIONS: u64 = 50;
        self.faults <= other.faults
            && self.requests <= other.requests
            && self.decisions <= other.decisions + MOST_DECISIONS
    }

    /// The effort to act it out. The scenario with the smallest weight wins.
    pub(super) const fn weight(&self) -> u64 {
        let (told, drawn) = (self.faults + self.requests, self.decisions);
        1_000 * (4 * told + 2 * drawn + self.nodes) + self.events
    }

    /// The name of each part, with its value before and after.
    pub fn rows(&self, after: &Self) -> Vec<(&'static str, String, String)> {
        let mut rows = vec![
            ("faults", grouped(self.faults), grouped(after.faults)),
            ("requests", grouped(self.requests), grouped(after.requests)),
            ("nodes", grouped(self.nodes), grouped(after.nodes)),
            ("decisions", grouped(self.decisions), grouped(after.decisions)),
            ("time", rough(self.time), rough(after.time)),
            ("events", grouped(self.events), grouped(after.events)),
        ];
        rows.retain(|(name, ..)| *name != "decisions" || self.decisions + after.decisions > 0);
        rows
    }

    /// `2 faults, 1 request, 3 nodes, 1.20s, 97 events`.
    pub fn in_a_line(&self) -> String {
        let mut parts = vec![
            many(self.faults, "fault"),
            many(self.requests, "request"),
            many(self.nodes, "node"),
        ];
        parts.extend((self.decisions > 0).then(|| many(self.decisions, "decision")));
        parts.extend([rough(self.time), many(self.events, "event")]);
        parts.join(", ")
    }
}
