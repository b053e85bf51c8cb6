//! The scenarios that are compiled into a program.

use std::path::{Path, PathBuf};

use sim_text::paths;

/// Scenarios that can be run by name, without a file.
///
/// The program passes them in as a value, so that editing a scenario does not recompile the runner's libraries.
#[derive(Clone, Copy, Debug)]
pub struct BuiltInScenarios(&'static [(&'static str, &'static str)]);

impl BuiltInScenarios {
    /// No built-in scenarios.
    pub const NONE: Self = Self(&[]);

    /// Creates the collection from pairs of a name, such as `raft/swarm`, and the scenario's YAML text.
    #[must_use]
    pub const fn new(scenarios: &'static [(&'static str, &'static str)]) -> Self {
        Self(scenarios)
    }

    /// The name and text of each scenario.
    pub fn entries(self) -> impl Iterator<Item = (&'static str, &'static str)> + Clone {
        self.0.iter().copied()
    }

    /// The name of each scenario.
    pub fn names(self) -> impl Iterator<Item = &'static str> + Clone {
        self.entries().map(|(name, _)| name)
    }

    /// The name and text of the scenario that a path such as `raft/swarm` or `scenarios/raft/swarm.yaml` refers to.
    pub(crate) fn find(self, path: &Path) -> Option<(&'static str, &'static str)> {
        let shown = paths::shown(path);
        let name = shown.strip_prefix("./").unwrap_or(&shown);
        let name = name.strip_prefix("scenarios/").unwrap_or(name);
        let name = name.strip_suffix(".yaml").unwrap_or(name);
        self.entries().find(|(known, _)| *known == name)
    }

    /// The names of the scenarios below a folder such as `raft` or `scenarios/raft`.
    #[must_use]
    pub fn below(self, folder: &Path) -> Vec<PathBuf> {
        let folder = folder.strip_prefix(".").unwrap_or(folder);
        let folder = folder.strip_prefix("scenarios").unwrap_or(folder);
        let names = self.names().map(PathBuf::from);
        names.filter(|name| name.starts_with(folder) && name != folder).collect()
    }

    /// Whether any built-in scenario uses this protocol. If so, the protocol exists, even if this build leaves it out.
    pub(crate) fn has_protocol(self, protocol: &str) -> bool {
        self.names().any(|name| name.split_once('/').is_some_and(|(of, _)| of == protocol))
    }
}
