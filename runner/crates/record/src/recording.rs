//! The recording of a run: its decisions and its events, and how a later run differs from them.

mod tape;
mod token;
mod trail;

use serde::{Deserialize, Serialize};
use sim_core::Time;

use super::outcome::Outcome;

pub use self::tape::Decisions;
pub(crate) use self::tape::Tape;
pub(crate) use self::trail::TrailRecorder;
pub use self::trail::{Event, Trail};

/// A recorded run.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Recording {
    /// Whether the run was recorded to its end: a very long one is not.
    pub is_complete: bool,
    /// The decisions of the run.
    pub decisions: Decisions,
    /// The events of the run.
    pub trail: Trail,
}

/// Where a run diverges from the recorded one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Departure {
    /// The number of the first event that differs, from one.
    pub event: usize,
    /// The recorded event; `None` if that run was over.
    pub then: Option<Event>,
    /// The event of this run; `None` if it is over.
    pub now: Option<Event>,
}

/// The replay of a recorded run.
#[derive(Debug)]
pub struct Retraced {
    /// The outcome of the run.
    pub outcome: Outcome,
    /// Where it diverges from the recording, if it does.
    pub departure: Option<Departure>,
    /// The number of replayed decisions that this build would have drawn otherwise.
    pub changed: u64,
    /// Those of them that a schedule can express, as its entries: `message` and its name, `delay` and its length.
    pub entries: Vec<Vec<(&'static str, String)>>,
}

impl Recording {
    /// Compares the events of a run with the recorded ones.
    ///
    /// # Errors
    /// If the recording cannot be read.
    pub(crate) fn departure(&self, now: &[Event]) -> Result<Option<Departure>, String> {
        let then = self.trail.read()?;
        let compared = if self.is_complete { then.len().max(now.len()) } else { then.len() };
        let differs = (0..compared).find(|&place| then.get(place) != now.get(place));
        Ok(differs.map(|place| Departure {
            event: place + 1,
            then: then.get(place).cloned(),
            now: now.get(place).cloned(),
        }))
    }
}

impl Departure {
    /// The time of the earlier of the two events.
    #[doc(hidden)]
    pub fn time(&self) -> Time {
        let times = [&self.then, &self.now].into_iter().flatten().map(|event| event.time);
        times.min().unwrap_or(Time::ZERO)
    }
}
