//! The configuration of a node.

use std::num::NonZeroU16;

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;

/// A node's configuration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct Config {
    /// The number of tasks per query.
    pub tasks: NonZeroU16,
    /// How long a worker takes to execute a task.
    pub task_duration: Duration,
    /// How long the coordinator waits for a task before retrying.
    pub timeout: Duration,
    /// What to rerun when a task times out.
    pub retry: RetryPolicy,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

/// What the coordinator reruns when a task times out.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RetryPolicy {
    /// Only the task that timed out.
    Task,
    /// The whole query.
    Query,
}

impl Default for Config {
    fn default() -> Self {
        let [task_duration, timeout] = [100, 300].map(Duration::from_millis);
        let tasks = NonZeroU16::new(8).expect("8 is not zero");
        Self { tasks, task_duration, timeout, retry: RetryPolicy::Task, flaw: None }
    }
}

impl Config {
    pub(super) const fn tasks(&self) -> u32 {
        self.tasks.get() as u32
    }
}
