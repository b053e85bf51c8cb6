//! The configuration of a node.

use std::num::NonZeroU16;

use sim_protocol_parts::prelude::*;

use super::released::Flaw;

/// The config of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of tasks of a query.
    pub tasks: NonZeroU16,
    /// The time that a worker needs for a task.
    pub work: Duration,
    /// The time that the coordinator waits for a task.
    pub patience: Duration,
    /// The work that is executed again when a worker is silent.
    pub retry: Retry,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

/// The work that is executed again when a worker is silent.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Retry {
    /// Its task.
    Task,
    /// The whole query.
    Query,
}

impl Default for Config {
    fn default() -> Self {
        let [work, patience] = [100, 300].map(Duration::from_millis);
        let tasks = NonZeroU16::new(8).expect("eight");
        Self { tasks, work, patience, retry: Retry::Task, flaw: None }
    }
}

impl Config {
    pub(super) const fn tasks(&self) -> u32 {
        self.tasks.get() as u32
    }
}
