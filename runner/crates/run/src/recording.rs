//! Records a run's decisions and events, and detects where a replay diverges from them.

mod decision_log;
mod event_log;
pub(crate) mod fingerprints;
mod token;

use serde::{Deserialize, Serialize};
use sim_core::Time;

pub(crate) use self::decision_log::DecisionLog;
pub use self::decision_log::RecordedDecisions;
pub(crate) use self::event_log::EventLogRecorder;
pub use self::event_log::{CompactEventLog, EventLogEntry};
use crate::report::RunReport;

/// The random decisions and the events of a run, stored so that a later build can replay it.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Recording {
    /// Whether the whole run was recorded. Very long runs are truncated.
    pub is_complete: bool,
    /// The outcomes of the run's random decisions, such as message delays.
    pub decisions: RecordedDecisions,
    /// The log of events against which a replay is compared.
    pub trail: CompactEventLog,
}

/// The first point at which a replay differs from the recorded run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReplayDivergence {
    /// The 1-based number of the first event that differs.
    pub event: usize,
    /// The event that the original run had at this position, or `None` if that run had already ended.
    pub then: Option<EventLogEntry>,
    /// The event that the replay had at this position, or `None` if the replay had already ended.
    pub now: Option<EventLogEntry>,
}

/// The result of replaying a recording.
#[derive(Debug)]
pub struct ReplayResult {
    /// The outcome of the run.
    pub outcome: RunReport,
    /// The first divergence from the recording, if any.
    pub departure: Option<ReplayDivergence>,
    /// The number of recorded decisions for which the current build of the simulator would have made a different random
    /// choice.
    pub changed: u64,
    /// Entries that can be added to a scenario's `schedule` to reproduce the decisions counted in `changed`. Each entry
    /// is a list of key-value pairs. Decisions that a schedule cannot express are omitted.
    pub entries: Vec<Vec<(&'static str, String)>>,
}

impl Recording {
    /// Returns the recording of a run that has not been recorded yet. A replay then takes every decision from the seed.
    #[must_use]
    pub fn empty() -> Self {
        let (decisions, trail) = (RecordedDecisions::default(), CompactEventLog::default());
        Self { is_complete: false, decisions, trail }
    }

    /// Compares the events of a replay with the recorded events, and returns the first difference, if any.
    ///
    /// # Errors
    ///
    /// Returns an error if the recording cannot be read.
    pub(crate) fn departure(
        &self,
        now: &[EventLogEntry],
    ) -> Result<Option<ReplayDivergence>, String> {
        let then = self.trail.read()?;
        let compared = if self.is_complete { then.len().max(now.len()) } else { then.len() };
        let differs = (0..compared).find(|&place| then.get(place) != now.get(place));
        Ok(differs.map(|place| ReplayDivergence {
            event: place + 1,
            then: then.get(place).cloned(),
            now: now.get(place).cloned(),
        }))
    }
}

impl ReplayDivergence {
    /// Returns the time at which the runs diverge. This is the time of the recorded event or of the replayed event,
    /// whichever is earlier.
    pub fn time(&self) -> Time {
        let times = [&self.then, &self.now].into_iter().flatten().map(|event| event.time);
        times.min().unwrap_or(Time::ZERO)
    }
}
