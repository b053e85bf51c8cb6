//! Records the source location that caused each effect in a run.

use std::collections::{BTreeMap, VecDeque};
use std::panic::Location;
use std::path::Path;

use sim_core::events::Event as EngineEvent;
use sim_core::world::Endpoint;

use super::EventId;
use crate::run::process::own_source::OwnSource;

/// A location in the source code.
pub type SourceLocation = &'static Location<'static>;

/// The source location of each effect in a trace, where known.
#[derive(Clone, Default, Debug)]
pub struct EffectSourceLocations {
    effects: BTreeMap<(EventId, usize), SourceLocation>,
    readers: BTreeMap<EventId, SourceLocation>,
}

impl EffectSourceLocations {
    /// Returns the source location of the code that caused an effect. `effect` is an index into
    /// [`Event::effects`](super::Event::effects).
    #[must_use]
    pub fn of(&self, event: EventId, effect: usize) -> Option<&'static Location<'static>> {
        self.effects.get(&(event, effect)).copied()
    }

    /// Returns the source location that read the input of an event. Only tokio services report it.
    #[doc(hidden)]
    #[must_use]
    pub fn reader(&self, event: EventId) -> Option<SourceLocation> {
        self.readers.get(&event).copied()
    }

    /// Iterates over all locations, with the events that they belong to.
    #[doc(hidden)]
    pub fn iter(&self) -> impl Iterator<Item = (EventId, SourceLocation)> + '_ {
        self.effects.iter().map(|((event, _), line)| (*event, *line))
    }
}

/// Formats a source location as a file name and line number, such as `election.rs:211`. If the file has a common name,
/// its folder is included too, as in `raft/mod.rs:80`.
pub fn short(line: SourceLocation) -> String {
    format!("{}:{}", short_path(line.file(), protocol_package(line)), line.line())
}

fn short_path(file: &str, protocol_package: Option<&str>) -> String {
    let parts: Vec<&str> = file.split(['/', '\\']).collect();
    let folders = match (&parts[..], protocol_package) {
        // Every crate has a `src/lib.rs`, so its folder is needed too. A protocol's is shown as it is in the repository.
        ([.., "src", "lib.rs"], Some(name)) => {
            return format!("{}/src/lib.rs", name.replace('-', "_"));
        }
        ([.., "src", "lib.rs"], None) => 2,
        ([.., "mod.rs" | "lib.rs" | "main.rs"], _) => 1,
        _ => 0,
    };
    parts[parts.len().saturating_sub(1 + folders)..].join("/")
}

/// Returns whether a source location is in the code under test. That is a member of the workspace, a dependency on a local
/// folder, or a built-in protocol. The simulator's engine and its runners for other code never count, wherever they are.
pub fn is_under_test(line: SourceLocation) -> bool {
    let is_local =
        || OwnSource::of(line.file()).is_none() && !is_downloaded(Path::new(line.file()));
    (Path::new(line.file()).is_relative() || protocol_package(line).is_some() || is_local())
        && !is_in_simulator(line)
}

/// Whether a file belongs to the standard library, or to one of the folders in which Cargo keeps what it has fetched.
fn is_downloaded(file: &Path) -> bool {
    let stores = ["registry/src", "git/checkouts", "rustlib/src", "/rustc"];
    file.ancestors().any(|folder| stores.iter().any(|store| folder.ends_with(store)))
}

fn protocol_package(line: SourceLocation) -> Option<&'static str> {
    OwnSource::of(line.file())?.protocol_package()
}

/// Returns whether a source location is in the simulator's engine or in its runner for external programs, whether these
/// come from a checkout or from packages.
pub fn is_in_simulator(line: SourceLocation) -> bool {
    OwnSource::of(line.file()).is_some_and(OwnSource::is_engine)
}

/// Matches effects with their source locations.
#[derive(Default)]
pub(super) struct SourceLocationRecorder {
    /// For each endpoint, the source locations of the effects that it has recorded but the engine has not applied yet.
    due: BTreeMap<Endpoint, VecDeque<SourceLocation>>,
    /// The source location of the effect that the engine is currently applying, if it is known.
    now: Option<SourceLocation>,
    known: EffectSourceLocations,
}

impl SourceLocationRecorder {
    pub(super) fn set_pending(&mut self, place: Endpoint, lines: &[SourceLocation]) {
        let due = self.due.entry(place).or_default();
        due.clear();
        due.extend(lines);
    }

    pub(super) fn record_event(&mut self, what: &EngineEvent<'_>) {
        let place = match what {
            EngineEvent::Effect { seat, .. } => Endpoint::Seat(*seat),
            EngineEvent::Invoked { id, .. }
            | EngineEvent::Asked { id, .. }
            | EngineEvent::Completed { id, .. } => Endpoint::Client(id.client),
            // Leave the current source location unchanged, because these events refer to the message that was just
            // sent.
            EngineEvent::Fate { .. } | EngineEvent::Sprung { .. } | EngineEvent::Tampered => return,
            EngineEvent::Lied { seat, .. } => {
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

    /// Stores the current source location as the origin of the effect at index `effect` in `event`.
    pub(super) fn causes(&mut self, event: EventId, effect: usize) {
        self.known.effects.extend(self.now.map(|line| ((event, effect), line)));
    }

    pub(super) fn reads(&mut self, event: EventId, line: SourceLocation) {
        self.known.readers.insert(event, line);
    }

    pub(super) fn finish(self) -> EffectSourceLocations {
        self.known
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dependency_on_a_local_folder_is_not_downloaded() {
        assert!(!is_downloaded(Path::new("/home/shop/registry/lib.rs")));
        assert!(is_downloaded(Path::new("/home/.cargo/registry/src/index/hyper-1.0.0/src/lib.rs")));
        assert!(is_downloaded(Path::new("/rustc/59807616e/library/core/src/ops/function.rs")));
    }

    #[test]
    fn a_short_path_is_the_same_in_a_checkout_and_in_a_package() {
        for (folder, package) in
            [("protocols/crates/ben_or", None), ("/index/sim-ben-or-0.1.0", Some("ben-or"))]
        {
            let short = |file| short_path(&format!("{folder}/src/{file}"), package);
            assert_eq!(short("lib.rs"), "ben_or/src/lib.rs");
            assert_eq!(short("checks/mod.rs"), "checks/mod.rs");
            assert_eq!(short("checks/log.rs"), "log.rs");
        }
    }
}
