//! The scenarios that are compiled into a program.

use std::path::{Path, PathBuf};

use sim_text::paths;

/// Scenarios that can be run by name, without a file.
///
/// The executable passes the scenarios to the runner's libraries at run time, so that editing a scenario does not cause
/// those libraries to be recompiled.
#[derive(Clone, Copy, Debug)]
pub struct BuiltInScenarios {
    files: &'static [(&'static str, &'static str)],
    worked_examples: &'static str,
}

impl BuiltInScenarios {
    /// No built-in scenarios.
    pub const NONE: Self = Self::new(&[]);

    /// Creates the collection from pairs of a name, such as `raft/swarm`, and the scenario's YAML text.
    #[must_use]
    pub const fn new(scenarios: &'static [(&'static str, &'static str)]) -> Self {
        Self { files: scenarios, worked_examples: "" }
    }

    /// Adds the worked examples. `table` has the format of `scenarios/worked_examples.txt`.
    #[must_use]
    pub const fn with_worked_examples(self, table: &'static str) -> Self {
        Self { worked_examples: table, ..self }
    }

    /// The arguments of the command and the question of each worked example.
    pub fn worked_examples(self) -> impl Iterator<Item = (&'static str, &'static str)> {
        let rows = self.worked_examples.lines().filter(|line| !line.starts_with('#'));
        rows.filter_map(|row| row.split_once(": "))
    }

    /// The name and text of each scenario.
    pub fn entries(self) -> impl Iterator<Item = (&'static str, &'static str)> + Clone {
        self.files.iter().copied()
    }

    /// The name of each scenario.
    pub fn names(self) -> impl Iterator<Item = &'static str> + Clone {
        self.entries().map(|(name, _)| name)
    }

    /// Looks up a built-in scenario by a path such as `raft/swarm` or `scenarios/raft/swarm.yaml`, and returns its
    /// name and text.
    pub(crate) fn find(self, path: &Path) -> Option<(&'static str, &'static str)> {
        let shown = paths::shown(path);
        let name = shown.strip_prefix("./").unwrap_or(&shown);
        let name = name.strip_prefix("scenarios/").unwrap_or(name);
        let name = name.strip_suffix(".yaml").unwrap_or(name);
        self.entries().find(|(known, _)| *known == name)
    }

    /// Returns the names of all built-in scenarios under a folder such as `raft` or `scenarios/raft`.
    #[must_use]
    pub fn below(self, folder: &Path) -> Vec<PathBuf> {
        let folder = folder.strip_prefix(".").unwrap_or(folder);
        let folder = folder.strip_prefix("scenarios").unwrap_or(folder);
        let names = self.names().map(PathBuf::from);
        names.filter(|name| name.starts_with(folder) && name != folder).collect()
    }

    /// Returns whether any built-in scenario uses `protocol`. If so, the name refers to a real protocol, even if that
    /// protocol is not compiled into this build.
    pub(crate) fn has_protocol(self, protocol: &str) -> bool {
        self.names().any(|name| name.split_once('/').is_some_and(|(of, _)| of == protocol))
    }
}
