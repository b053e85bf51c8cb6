//! The scenarios that are compiled into a program.

use std::path::{Path, PathBuf};

use sim_text::paths;

/// A question from a textbook, with the command that answers it.
#[derive(Clone, Copy, Debug)]
pub struct WorkedExample {
    /// The heading under which the example is listed.
    pub topic: &'static str,
    /// The arguments of `sim`, such as `run paxos/majority_down`.
    pub arguments: &'static str,
    /// The question or experiment.
    pub question: &'static str,
    /// What the command shows.
    pub answer: &'static str,
}

impl WorkedExample {
    /// The name of the scenario that the command runs.
    #[must_use]
    pub fn scenario(&self) -> &'static str {
        self.arguments.split(' ').nth(1).unwrap_or_default()
    }
}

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

    /// Adds the worked examples. `text` has the format of `scenarios/worked_examples.txt`.
    #[must_use]
    pub const fn with_worked_examples(self, text: &'static str) -> Self {
        Self { worked_examples: text, ..self }
    }

    /// The worked examples, topic by topic.
    pub fn worked_examples(self) -> impl Iterator<Item = WorkedExample> {
        let mut topic = "";
        self.worked_examples.split("\n\n").filter_map(move |paragraph| {
            topic = paragraph.strip_prefix("# ").unwrap_or(topic);
            let mut lines = paragraph.lines();
            let arguments = lines.next()?.strip_prefix("sim ")?;
            Some(WorkedExample { topic, arguments, question: lines.next()?, answer: lines.next()? })
        })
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
