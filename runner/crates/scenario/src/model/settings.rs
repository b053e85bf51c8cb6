//! The parts of a scenario that do not depend on the protocol's types.

use std::ops::Range;

use sim_core::Time;
use sim_core::internal::explore::StateSpaceBounds;
use sim_core::internal::plan::Plan;
use sim_core::internal::schedule::ScheduledDecision;
use sim_text::names::NodeNames;

use super::config_variations::ConfigVariations;
use super::expect::ExpectedProperties;
use super::swarm::SwarmSettings;

/// The parts of a scenario that do not depend on the protocol's types.
#[derive(Clone, Debug)]
pub struct ScenarioSettings {
    /// The description from the scenario's `about` key, or an empty string if it has none.
    pub about: String,
    /// The node names. If the cluster size varies by seed, there are enough names for the largest size.
    pub names: NodeNames,
    /// The base environment, before any randomly generated faults or settings are added.
    pub plan: Plan,
    /// The periods of `run.slow_load`, in which clients and repeated test commands slow down.
    pub slow_load: Vec<Range<Time>>,
    /// The ranges from which each run's random faults and settings are chosen, if the scenario has a `swarm` section.
    pub swarm: Option<SwarmSettings>,
    /// The config values that vary by seed.
    pub config_variations: ConfigVariations,
    /// The scenario's `schedule`, which specifies the outcomes of decisions that would otherwise be random.
    pub schedule: Vec<ScheduleItem>,
    /// The limits of an exhaustive search, if the scenario has them.
    pub explore: Option<ExplorationLimits>,
    /// The line number and description of each triggered fault.
    pub triggers: Vec<(usize, String)>,
    /// The seeds to run; never empty.
    pub seeds: Range<u64>,
    /// The coverage points and quantities to measure.
    pub measure: Vec<&'static str>,
    /// The properties that the runs must satisfy or violate, and the coverage points that they must reach.
    pub expect: ExpectedProperties,
    /// Whether a quorum is up and connected at some time after the last planned fault.
    pub quorum_remains: bool,
}

/// The limits of an exhaustive search over all runs.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExplorationLimits {
    /// Limits on how many crashes, duplicated messages and timer firings the search may include in one run.
    pub budget: StateSpaceBounds,
    /// The maximum number of steps in a run, or `None` for no limit.
    pub depth: Option<u32>,
}

/// A scripted request from a workload client.
#[derive(Clone, Debug)]
pub struct ScriptedClientRequest<T> {
    /// The time at which the request is sent.
    pub at: Time,
    /// The operation that the client performs.
    pub task: T,
}

/// An entry in a scenario's `schedule`, with its source location. It specifies the outcome of one otherwise random
/// decision.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScheduleItem {
    /// The 1-based line number in the scenario, after overrides have been applied.
    pub line: usize,
    /// The text that identifies the decision in the scenario file, such as `message: A -> B Vote#3`.
    pub anchor: String,
    /// The decision and its fixed outcome.
    pub chosen: ScheduledDecision,
}
