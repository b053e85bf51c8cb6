//! The lines of code that caused the effects of a run.

use std::collections::{BTreeMap, VecDeque};
use std::panic::Location;

use sim_core::events::Event as Happening;
use sim_core::world::Endpoint;

use super::EventId;

/// A line of code.
pub type Line = &'static Location<'static>;

/// The line of code of each effect in a chronicle, where it is known.
#[derive(Clone, Default, Debug)]
pub struct Lines(BTreeMap<(EventId, usize), Line>);

impl Lines {
    /// The line that caused an effect, by its place in [`Event::effects`](super::Event::effects).
    #[must_use]
    pub fn of(&self, event: EventId, effect: usize) -> Option<&'static Location<'static>> {
        self.0.get(&(event, effect)).copied()
    }

    /// All lines, each with an effect that it caused.
    #[doc(hidden)]
    pub fn iter(&self) -> impl Iterator<Item = (EventId, Line)> + '_ {
        self.0.iter().map(|((event, _), line)| (*event, *line))
    }
}

/// A line as a reader of the code knows it: `election.rs:211`, and `raft/mod.rs:80` where many files have that name.
pub fn short(line: Line) -> String {
    let parts: Vec<&str> = line.file().split(['/', '\\']).collect();
    let name = parts.last().copied().unwrap_or_default();
    let is_common = matches!(name, "mod.rs" | "lib.rs" | "main.rs");
    // Every crate has a `src/lib.rs`, so the name of the crate's folder is needed too.
    let folders = match parts[..] {
        [.., "src", "lib.rs"] => 2,
        _ => usize::from(is_common),
    };
    let file = parts[parts.len().saturating_sub(1 + folders)..].join("/");
    format!("{file}:{}", line.line())
}

/// Whether a line belongs to the code under test. The build knows the packages of its own workspace by a relative path,
/// and libraries by an absolute one; the engine and the host of programs are libraries also in their own workspace.
pub fn is_own(line: Line) -> bool {
    let is_library =
        ["sim-core", "runner/crates/programs"].iter().any(|it| line.file().starts_with(it));
    !std::path::Path::new(line.file()).is_absolute() && !is_library
}

/// Finds the line of each effect.
#[derive(Default)]
pub(super) struct LineRecorder {
    /// By place: the lines of what has not happened yet.
    due: BTreeMap<Endpoint, VecDeque<Line>>,
    /// The line of what happens now.
    now: Option<Line>,
    known: Lines,
}

impl LineRecorder {
    pub(super) fn are_due(&mut self, place: Endpoint, lines: &[Line]) {
        let due = self.due.entry(place).or_default();
        due.clear();
        due.extend(lines);
    }

    pub(super) fn happens(&mut self, what: &Happening<'_>) {
        let place = match what {
            Happening::Effect { seat, .. } => Endpoint::Seat(*seat),
            Happening::Invoked { id, .. }
            | Happening::Asked { id, .. }
            | Happening::Completed { id, .. } => Endpoint::Client(id.client),
            // They belong to the message that was just sent.
            Happening::Fate { .. } | Happening::Sprung { .. } | Happening::Tampered => return,
            Happening::Lied { seat, .. } => {
                self.due.remove(&Endpoint::Seat(*seat));
                self.now = None;
                return;
            }
            _ => {
                self.now = None;
                return;
            }
        };
        self.now = self.due.get_mut(&place).and_then(VecDeque::pop_front);
    }

    /// An effect is recorded.
    pub(super) fn causes(&mut self, event: EventId, effect: usize) {
        self.known.0.extend(self.now.map(|line| ((event, effect), line)));
    }

    pub(super) fn finish(self) -> Lines {
        self.known
    }
}
