//! Records the source location that caused each effect in a run.

use std::collections::{BTreeMap, VecDeque};
use std::panic::Location;
use std::path::Path;

use sim_core::events::Event as EngineEvent;
use sim_core::world::Endpoint;

use super::EventId;

/// A location in the source code.
pub type SourceLocation = &'static Location<'static>;

/// The source location of each effect in a trace, where known.
#[derive(Clone, Default, Debug)]
pub struct EffectSourceLocations(BTreeMap<(EventId, usize), SourceLocation>);

/// The former name of [`EffectSourceLocations`], kept for backward compatibility.
#[doc(hidden)]
pub use self::EffectSourceLocations as Lines;

impl EffectSourceLocations {
    /// Returns the source location of the code that caused an effect. `effect` is an index into
    /// [`Event::effects`](super::Event::effects).
    #[must_use]
    pub fn of(&self, event: EventId, effect: usize) -> Option<&'static Location<'static>> {
        self.0.get(&(event, effect)).copied()
    }

    /// Iterates over all locations, with the events that they belong to.
    #[doc(hidden)]
    pub fn iter(&self) -> impl Iterator<Item = (EventId, SourceLocation)> + '_ {
        self.0.iter().map(|((event, _), line)| (*event, *line))
    }
}

/// Formats a source location as a file name and line number, such as `election.rs:211`. If the file has a common name,
/// its folder is included too, as in `raft/mod.rs:80`.
pub fn short(line: SourceLocation) -> String {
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

/// Returns whether a source location is in the code under test rather than in a dependency. Cargo uses relative paths
/// for workspace members and absolute paths for dependencies. The simulator's engine and its runner for external
/// programs never count as code under test, even when they are workspace members. The packages of the built-in protocols
/// always do.
pub fn is_under_test(line: SourceLocation) -> bool {
    let file = Path::new(line.file());
    (!file.is_absolute() || is_in_protocol_package(file)) && !is_in_simulator(line)
}

/// Returns whether a file is in the package of a built-in protocol, judging by the package's name.
fn is_in_protocol_package(file: &Path) -> bool {
    let package = file.ancestors().find(|folder| folder.ends_with("src")).and_then(Path::parent);
    let name = package.and_then(|folder| folder.file_name()?.to_str()?.strip_prefix("sim-"));
    name.is_some_and(|name| {
        !["core", "programs", "tokio", "workloads"].iter().any(|it| name.starts_with(it))
    })
}

/// Returns whether a source location is in the simulator's engine or in its runner for external programs, whether these
/// come from a checkout or from packages.
pub fn is_in_simulator(line: SourceLocation) -> bool {
    let is_simulator = |folder: &Path| {
        // A registry appends the version to the name of a package's folder.
        let name = folder.file_name().unwrap_or_default().to_string_lossy();
        let name = name.trim_end_matches(concat!("-", env!("CARGO_PKG_VERSION")));
        matches!(name, "sim-core" | "sim-programs") || folder.ends_with("runner/crates/programs")
    };
    Path::new(line.file()).ancestors().any(is_simulator)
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
        self.known.0.extend(self.now.map(|line| ((event, effect), line)));
    }

    pub(super) fn finish(self) -> EffectSourceLocations {
        self.known
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packaged_protocols_are_told_from_other_dependencies() {
        for (package, expected) in [
            ("sim-raft-0.1.0", true),
            ("sim-raft", true),
            ("sim-tokio-0.1.0", false),
            ("raft-0.7.0", false),
        ] {
            let file = format!("/sim-user/src/registry/{package}/src/checks/log.rs");
            assert_eq!(is_in_protocol_package(Path::new(&file)), expected, "{package}");
        }
    }
}
