//! Records a run's decisions and events, and detects where a replay diverges from them.

mod decision_log;
mod event_log;
mod token;

use serde::{Deserialize, Serialize};
use sim_core::Time;

use super::outcome::Outcome;

pub(crate) use self::decision_log::DecisionLog;
pub use self::decision_log::{Decisions, RecordedDecisions};
pub(crate) use self::event_log::EventLogRecorder;
pub use self::event_log::{CompactEventLog, Event, EventLogEntry, Trail};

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

/// Where a run diverges from the recorded one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReplayDivergence {
    /// The 1-based number of the first event that differs.
    pub event: usize,
    /// The recorded event, or `None` if the recording had ended.
    pub then: Option<EventLogEntry>,
    /// The replayed event, or `None` if the replay had ended.
    pub now: Option<EventLogEntry>,
}

/// The former name of [`ReplayDivergence`], kept for backward compatibility.
pub use self::ReplayDivergence as Departure;

/// The result of replaying a recording.
#[derive(Debug)]
pub struct ReplayResult {
    /// The outcome of the run.
    pub outcome: Outcome,
    /// The first divergence from the recording, if any.
    pub departure: Option<ReplayDivergence>,
    /// The number of recorded decisions that differ from what this build's random number generator would have chosen.
    pub changed: u64,
    /// Schedule entries, as key-value pairs, that would force those of the differing decisions that a scenario can
    /// express.
    pub entries: Vec<Vec<(&'static str, String)>>,
}

/// The former name of [`ReplayResult`], kept for backward compatibility.
pub use self::ReplayResult as Retraced;

impl Recording {
    /// Compares the events of a run with the recorded ones.
    ///
    /// # Errors
    /// If the recording cannot be read.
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
    /// The time of the earlier of the two events.
    #[doc(hidden)]
    pub fn time(&self) -> Time {
        let times = [&self.then, &self.now].into_iter().flatten().map(|event| event.time);
        times.min().unwrap_or(Time::ZERO)
    }
}
