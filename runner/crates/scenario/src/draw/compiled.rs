//! A compiled scenario, which owns the generators that its runs are drawn with.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::check::durability::Exemption;
use sim_core::internal::client::{Expectation, ScriptedTask};
use sim_core::internal::engine::{ConfigId, ResultId};
use sim_core::internal::fault::FaultCategory;
use sim_core::internal::id::TaskId;
use sim_core::{Duration, MachineId, RequestId, Time};

use super::GeneratorSettings;
use super::actions::PlannedAction;
use super::run_kinds::RunKinds;
use super::startup::PendingStartup;
use super::tactics::SwarmRandomizer;
use crate::model::config_usage::ConfigUsage;
use crate::model::node_configs::NodeConfigs;
use crate::model::node_kind::NodeKind;
use crate::model::preset::Preset;
use crate::model::quantity::ExpectedRange;
use crate::model::regression::RegressionSettings;
use crate::model::rules::{DefaultLimit, RunRules};
use crate::model::settings::{ScenarioSettings, ScriptedClientRequest};

/// A scenario that is ready to run. Protocol-specific values are kept in a [`ValueStore`](sim_core::internal::engine::ValueStore),
/// and referred to by ID.
pub struct CompiledScenario {
    /// The parts of the scenario that do not depend on the protocol's types.
    pub settings: ScenarioSettings,
    /// The ID of each node's protocol configuration.
    pub configs: NodeConfigs<ConfigId>,
    /// What the nodes take from their configs.
    pub config_usage: ConfigUsage,
    /// The node configs for each combination of the settings that vary by seed. Empty if all seeds use the same
    /// settings.
    pub(crate) varied_configs: Vec<NodeConfigs<ConfigId>>,
    /// The scripted requests submitted directly to nodes, in chronological order.
    pub script: Vec<ScriptedTask<TaskId, ResultId>>,
    /// The indexes in `script` of the lines that have `late_client`.
    pub late_lines: BTreeSet<usize>,
    /// The scripted requests of each workload client, in chronological order. Empty if there are none.
    pub asks: Vec<Vec<ScriptedClientRequest<TaskId>>>,
    /// What the requests in `asks` must return. The requests of each client are numbered from 1.
    pub client_expectations: BTreeMap<RequestId, Expectation<ResultId>>,
    /// If set, every request must be answered within this time, even while faults are active.
    pub answered_within: Option<Duration>,
    /// If the scenario checks `state_is_restored`, the exemptions from it.
    pub restore_check: Option<Vec<Exemption>>,
    /// The number of configurations that a linearizability search may visit per key, if the scenario sets one.
    pub search_limit: Option<u64>,
    /// The rules of all runs. [`rules_of`](Self::rules_of) applies them to one seed.
    pub rules: RunRules,
    /// The start-up time, if the scenario or its fault model has one.
    pub(crate) startup: Option<Duration>,
    /// The settings with which the scenario switches off a check.
    pub disabled_checks: Vec<String>,
    /// The variations that run in addition to the seeds, if there are any.
    pub regression: Option<RegressionSettings>,
    /// The expected values of measured quantities.
    pub measured: Vec<ExpectedRange>,
    /// The nodes that are exempt from random faults.
    pub spared: Vec<MachineId>,
    /// The properties that are checked because the scenario says `always: all`, without being listed by name.
    pub implied: Vec<&'static str>,
    /// A warning for each setting that has no effect, and for each default that is left out.
    pub warnings: Vec<String>,
    /// For a randomised scenario, a description of each condition that is not randomised, such as a fixed cluster size.
    pub unvaried: Vec<String>,
    /// How many Byzantine nodes the protocol tolerates in the scenario's cluster.
    pub(crate) tolerated_byzantine_nodes: usize,
    /// The actions that the script lists, in chronological order.
    pub(crate) written_actions: Vec<PlannedAction>,
    /// The time and the task of each scripted request to which a real server must respond. Operators' actions can correctly
    /// take longer than a client's timeout, and generated requests may meet any fault.
    pub required_requests: BTreeSet<(Time, TaskId)>,
    pub(crate) generators: GeneratorSettings,
    /// The defaults of `swarm: all`, if the scenario uses it.
    pub(crate) preset: Option<Preset>,
    /// The list of the environment variables that the config depends on, which the text may lack.
    pub(crate) inherited_variables: Option<sim_yaml::Node>,
    pub(crate) pending_startup: Option<PendingStartup>,
}

impl CompiledScenario {
    /// Returns what the nodes are.
    pub const fn kind(&self) -> NodeKind {
        self.config_usage.kind
    }

    /// Whether only some seeds check liveness, as under `swarm: all`.
    pub const fn samples_liveness(&self) -> bool {
        self.generators.tactics.is_some()
    }

    /// Returns which seeds have each kind of run.
    pub fn run_kinds(&self) -> RunKinds {
        let tactics = self.generators.tactics.as_ref();
        tactics.map_or_else(RunKinds::default, |it| it.run_kinds(&self.settings.plan))
    }

    /// Whether `swarm: all` sends administrative requests before it checks liveness, to a cluster that they can change. One
    /// with fewer than three nodes may have to refuse them all.
    pub fn tests_administration(&self) -> bool {
        self.settings.names.iter().count() >= 3
            && self.generators.tactics.as_ref().is_some_and(SwarmRandomizer::draws_admin_requests)
    }

    /// Whether some seeds have [generated requests](Self::generated_requests).
    pub fn generates_requests(&self) -> bool {
        !self.generators.actions.random.is_empty()
            || self.generators.tactics.as_ref().is_some_and(SwarmRandomizer::has_final_reads)
    }

    /// Returns the keys that `swarm: all` would vary if the scenario did not set them.
    pub fn pinned(&self) -> &[String] {
        self.preset.as_ref().map_or(&[], |preset| &preset.pinned)
    }

    /// Returns the node configs to use for the run with the given seed.
    pub fn configs_of(&self, seed: u64) -> &NodeConfigs<ConfigId> {
        match &self.varied_configs[..] {
            [] => &self.configs,
            varied_configs => &varied_configs[self.settings.config_variations.combination(seed)],
        }
    }

    /// Returns the time limit of `property`, if nobody has chosen it. It only serves to explain a violation.
    pub fn default_limit(&self, property: &str) -> Option<&DefaultLimit> {
        self.preset.as_ref()?.default_limits.iter().find(|limit| limit.property == property)
    }

    /// Returns the kinds of faults of which a sweep must inject at least one, if there are any.
    pub fn planned_faults(&self) -> Vec<FaultCategory> {
        let (settings, required) = (&self.settings, &self.rules.faults);
        let drawn = settings.swarm.iter().flat_map(|swarm| swarm.categories());
        let drawn = drawn.flat_map(|category| [Some(category), substitute(category)]).flatten();
        let triggered = settings.plan.triggers.iter().take(required.triggers);
        let triggered = triggered.map(|trigger| trigger.action.category());
        required.kinds.iter().copied().chain(drawn).chain(triggered).collect()
    }
}

/// Returns the kind of fault that generators may draw in place of one for which a swarm has settings.
const fn substitute(category: FaultCategory) -> Option<FaultCategory> {
    match category {
        FaultCategory::Crash => Some(FaultCategory::Kill),
        FaultCategory::DiskSlow => Some(FaultCategory::DiskStalls),
        FaultCategory::Partition => Some(FaultCategory::BreakConnections),
        _ => None,
    }
}
