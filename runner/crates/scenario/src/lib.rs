//! Compiles a YAML scenario into a runnable plan, or reports all the errors in it.
//!
//! | folder | job |
//! |---|---|
//! | `migrate` | turns a file of any release into the current form |
//! | `read` | decodes the file, applies `--set`, and deserializes the YAML. The protocol comes first, because it determines the type of `config` |
//! | `compile` | adds the defaults of `swarm: all`, resolves names, and validates |
//! | `draw` | draws the environment and the faults of each seed from the compiled scenario |
//! | `write` | turns a run back into a scenario |
//!
//! The other modules have the types of a compiled scenario, its errors, and the table of `faults: each`.
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

#![forbid(unsafe_code)]

mod compile;
mod config_usage;
mod draw;
pub mod each;
pub mod ending;
mod error;
pub mod migrate;
mod model;
mod node_kind;
pub mod paths;
pub mod quantity;
mod read;
pub mod regression;
pub mod rules;
pub mod vocabulary;
mod write;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Range;

use sim_core::chance::Probability;
use sim_core::check::durability::Exemption;
use sim_core::client::{Expectation, ScriptedTask};
use sim_core::engine::{
    AdminRequests, ConfigId, CrashLimit, ProtocolMetadata, ResultId, TaskId, ValueStore,
};
use sim_core::explore::StateSpaceBounds;
use sim_core::id::{MachineId, NodeId, RequestId};
use sim_core::protocol::Cluster;
use sim_core::schedule::ScheduledDecision;
use sim_core::time::{Duration, Time};
use sim_core::world::{EnvironmentSettings, TrafficLimits};
use sim_yaml::{Node, Value};

pub use self::compile::declared::with_declared_names;
pub use self::compile::published_state::required_point;
pub use self::compile::search_keys::ignored_by_search;
pub use self::compile::swarm_all::slow_case;
use self::compile::swarm_all::{Preset, Requester};
pub use self::compile::timing::{empty_timing, rest_margin};
pub use self::compile::{FaultOperandKind, FaultTypeDefinition, InitialRoles, parse_expectation};
use self::compile::{empty_keys, warnings};
pub use self::config_usage::ConfigUsage;
use self::draw::GeneratorSettings;
pub use self::draw::actions::PlannedAction;
pub use self::draw::config_variations::ConfigVariations;
pub use self::draw::run_kinds::{RunKinds, SeedPattern};
pub use self::draw::startup::MeasuredStartup;
use self::draw::startup::PendingStartup;
pub use self::draw::tactics::LongOutage;
use self::draw::tactics::SwarmRandomizer;
pub use self::draw::{DrawnRun, may_stop_serving};
pub use self::error::ScenarioDiagnostic;
pub use self::error::ScenarioErrors;
use self::error::common_mistakes;
#[doc(hidden)]
pub use self::error::corrected::{corrected, messages};
pub use self::error::suggestion::SuggestedFix;
use self::error::suggestion::{choose, did_you_mean, set_at, write};
pub use self::model::swarm;
use self::model::swarm::SwarmSettings;
pub use self::node_kind::NodeKind;
use self::quantity::ExpectedRange;
pub use self::read::added_names::warn_of_added_names;
pub use self::read::bare_config::{config_keys, parse_config};
pub use self::read::built_in::BuiltInScenarios;
pub use self::read::matrix::{Matrix, MatrixCell};
pub use self::read::seeds::SeedRange;
pub use self::read::source::ScenarioSource;
pub use self::read::source::files_below;
use self::read::written_text::WrittenText;
use self::read::yaml;
pub use self::read::{json_schema, lines, quantities, seeds};
pub use self::write::added_entries::{AddedScenarioEntry, LISTS};
pub use self::write::case::{key_order, standalone_scenario};
pub use self::write::counterexample::counterexample_scenario;
pub use self::write::faults::fault_entries;
pub use self::write::program_file::pinned;
pub use self::write::schedule_entry;
use sim_text::names::NodeNames;
use sim_text::suggest;
use sim_text::words::many;

/// A scenario that is ready to run. Protocol-specific values are kept in a [`ValueStore`], and referred to
/// by ID.
pub struct CompiledScenario {
    /// The parts of the scenario that do not depend on the protocol's types.
    pub outline: ScenarioSettings,
    /// The ID of each node's protocol configuration.
    pub configs: NodeConfigs<ConfigId>,
    /// What the nodes take from their configs.
    pub config_usage: ConfigUsage,
    /// The node configs for each combination of the settings that vary by seed. Empty if all seeds use the same
    /// settings.
    pub(crate) turned: Vec<NodeConfigs<ConfigId>>,
    /// The scripted requests submitted directly to nodes, in chronological order.
    pub script: Vec<ScriptedTask<TaskId, ResultId>>,
    /// The scripted requests of each workload client, in chronological order. Empty if there are none.
    pub asks: Vec<Vec<ScriptedClientRequest<TaskId>>>,
    /// What the requests in `asks` must return. The requests of each client are numbered from 1.
    pub client_expectations: BTreeMap<RequestId, Expectation<ResultId>>,
    /// The capacity limits of links and nodes.
    pub traffic: TrafficLimits,
    /// If set, every request must be answered within this time, even while faults are active.
    pub answered_within: Option<Duration>,
    /// If the scenario checks `state_is_restored`, the exemptions from it.
    pub restore_check: Option<Vec<Exemption>>,
    /// The number of configurations that a linearizability search may visit per key, if the scenario sets one.
    pub search_limit: Option<u64>,
    /// The rules of all runs. [`case`](Self::case) applies them to one seed.
    pub rules: rules::RunRules,
    /// The start-up time, if the scenario or its fault model has one.
    pub(crate) startup: Option<Duration>,
    /// The settings with which the scenario switches off a check.
    pub disabled_checks: Vec<String>,
    /// The variations that run in addition to the seeds, if there are any.
    pub regression: Option<regression::RegressionSettings>,
    /// Whether requests are queued while their client is busy. Time in the queue counts towards latency.
    pub queue: bool,
    /// How many clients an open loop may add for the requests of programs.
    pub spare_clients: u32,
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
    /// Whether the seed orders the inputs that are waiting at the end of a pause.
    pub seeded_resume: bool,
    /// Whether retrying clients also try the nodes that redirects keep them from.
    pub tries_every_node: bool,
    /// The limit on the number of nodes that crashes may take down.
    pub crash_limit: Option<CrashLimit>,
    /// How many Byzantine nodes the protocol tolerates in the scenario's cluster.
    pub(crate) tolerated_byzantine_nodes: usize,
    /// The times that each run decides by itself, if there are any.
    pub timing: Option<std::sync::Arc<sim_core::timing::TimingPlan>>,
    /// The settings under `clients.admin`.
    pub(crate) admin: Option<AdminRequests>,
    /// The actions that the script lists, in chronological order.
    pub(crate) written_actions: Vec<PlannedAction>,
    /// The time and the task of each scripted request to which a real server must respond. Operators' actions can correctly
    /// take longer than a client's timeout, and generated requests may meet any fault.
    pub required_requests: BTreeSet<(Time, TaskId)>,
    pub(crate) generators: GeneratorSettings,
    /// The defaults of `swarm: all`, if the scenario uses it.
    pub(crate) preset: Option<Preset>,
    pub(crate) pending_startup: Option<PendingStartup>,
}

/// The parts of a scenario that do not depend on the protocol's types.
#[derive(Clone, Debug)]
pub struct ScenarioSettings {
    /// The description from the scenario's `about` key, or an empty string if it has none.
    pub about: String,
    /// The node names. If the cluster size varies by seed, there are enough names for the largest size.
    pub names: NodeNames,
    /// The base environment, before any randomly generated faults or settings are added.
    pub world: EnvironmentSettings,
    /// The ranges from which each run's random faults and settings are chosen, if the scenario has a `swarm` section.
    pub swarm: Option<SwarmSettings>,
    /// The config values that vary by seed.
    pub knobs: ConfigVariations,
    /// The scenario's `schedule`, which specifies the outcomes of decisions that would otherwise be random.
    pub schedule: Vec<ScheduleItem>,
    /// The limits of an exhaustive search, if the scenario has them.
    pub explore: Option<ExplorationLimits>,
    /// The line number and description of each triggered fault.
    pub traps: Vec<(usize, String)>,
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

/// The protocol configs of a scenario: the cluster default, per-node overrides and upgrades.
#[derive(Clone, Debug)]
pub struct NodeConfigs<C> {
    usual: C,
    own: Vec<(NodeId, C)>,
    upgrades: Vec<C>,
}

/// The properties and coverage points that a scenario expects.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct ExpectedProperties {
    /// Invariants that must hold in every run.
    pub always: Vec<&'static str>,
    /// Liveness properties and their deadlines. Each deadline is measured from the end of the last fault.
    pub eventually: Vec<(&'static str, Duration)>,
    /// Coverage points that at least one run must reach.
    pub sometimes: Vec<&'static str>,
    /// Coverage points that a minimum number or percentage of runs must reach.
    pub often: Vec<(&'static str, CoverageThreshold)>,
    /// Properties that must be violated in at least one run. This is for scenarios that demonstrate a failure.
    pub violated: Vec<&'static str>,
}

/// How many runs of a sweep must reach a coverage point.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CoverageThreshold {
    /// A minimum number of runs.
    Runs(u32),
    /// A minimum fraction of the runs.
    Share(Probability),
}

impl CoverageThreshold {
    /// Returns whether the minimum is met. `runs` is the number of runs that reached the coverage point, and `of` is
    /// the total number of runs.
    #[must_use]
    pub fn is_met(self, runs: u64, of: u64) -> bool {
        match self {
            Self::Runs(least) => runs >= u64::from(least),
            Self::Share(share) => {
                let needed = u128::from(of) * u128::from(share.ppm());
                u128::from(runs) * u128::from(Probability::ALWAYS.ppm()) >= needed
            }
        }
    }
}

impl fmt::Display for CoverageThreshold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Runs(least) => f.write_str(&many(u64::from(*least), "run")),
            Self::Share(share) => write!(f, "{share} of the runs"),
        }
    }
}

impl ExpectedProperties {
    /// Returns whether a property is listed under `always` or `violated`. Such properties are checked in every run.
    #[must_use]
    pub fn judges(&self, property: &str) -> bool {
        self.always.contains(&property) || self.violated.contains(&property)
    }

    /// Returns the time limit of the liveness property `goal`, or `None` if the scenario does not check it.
    #[must_use]
    pub fn within(&self, goal: &str) -> Option<Duration> {
        self.eventually.iter().find(|(name, _)| *name == goal).map(|(_, within)| *within)
    }
}

impl<C: Clone> NodeConfigs<C> {
    /// Returns the config of every node in a cluster of the given size.
    #[must_use]
    pub fn cluster(&self, nodes: u32) -> Cluster<C> {
        Cluster::new((0..nodes).map(|node| self.of(NodeId(node)).clone()).collect())
    }

    /// Returns a node's own config, or the cluster's default if it has none.
    #[must_use]
    pub fn of(&self, node: NodeId) -> &C {
        self.own.iter().find(|(whose, _)| *whose == node).map_or(&self.usual, |(_, own)| own)
    }

    /// Returns the configs that nodes can be upgraded to. An upgrade fault selects a config by its index in this slice.
    #[must_use]
    pub fn upgrades(&self) -> &[C] {
        &self.upgrades
    }
}

impl CompiledScenario {
    /// Whether only some seeds check liveness, as under `swarm: all`.
    pub const fn samples_liveness(&self) -> bool {
        self.generators.tactics.is_some()
    }

    /// Returns which seeds have each kind of run.
    pub fn run_kinds(&self) -> RunKinds {
        let tactics = self.generators.tactics.as_ref();
        tactics.map_or_else(RunKinds::default, |it| it.run_kinds(&self.outline.world))
    }

    /// Whether `swarm: all` sends administrative requests before it checks liveness, to a cluster that they can change. One
    /// with fewer than three nodes may have to refuse them all.
    pub fn tests_administration(&self) -> bool {
        self.outline.names.iter().count() >= 3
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
        match &self.turned[..] {
            [] => &self.configs,
            turned => &turned[self.outline.knobs.combination(seed)],
        }
    }
}

/// A scenario that has been parsed as YAML but not yet compiled.
#[derive(Clone)]
pub struct ParsedScenario<'s> {
    source: &'s ScenarioSource,
    text: WrittenText<'s>,
    /// The key that the messages about the defaults of `swarm: all` name.
    requester: Requester,
    tree: Node,
}

impl<'s> ParsedScenario<'s> {
    /// Parses a scenario and checks that its top level is a map.
    pub fn new(source: &'s ScenarioSource) -> Result<Self, ScenarioErrors> {
        let tree = yaml::parse(&source.text).map_err(|problem| source.errors(vec![problem]))?;
        let problem = match tree.value {
            Value::Map(_) => return Ok(Self::of(source, tree)),
            Value::Null => ScenarioDiagnostic::new("the scenario is empty").help(
                set_at(["protocol"], "raft").because("every scenario must specify its protocol"),
            ),
            Value::Scalar { .. } | Value::List(_) => {
                let what = "a scenario must be a map of keys and values";
                ScenarioDiagnostic::at(tree.span, what).help("start with `protocol: raft`")
            }
        };
        Err(source.errors(vec![problem]))
    }

    /// Like [`new`](Self::new), but much faster. The text of `source` must be the [`sim_yaml::document`] of `tree`.
    pub fn written_from(source: &'s ScenarioSource, tree: Node) -> Result<Self, ScenarioErrors> {
        let Some(mut tree) = sim_yaml::locate(tree, &source.text) else { return Self::new(source) };
        quantities::normalise(&mut tree);
        Ok(Self::of(source, tree))
    }

    fn of(source: &'s ScenarioSource, tree: Node) -> Self {
        Self {
            source,
            text: WrittenText::new(&source.text, &tree),
            requester: Requester::Swarm,
            tree,
        }
    }

    /// Returns a copy to which `complete` has added keys.
    #[must_use]
    pub fn completed_by(&self, complete: fn(&mut Node)) -> Self {
        let mut completed = self.clone();
        paths::of_tree(&self.tree).scope(|| complete(&mut completed.tree));
        completed
    }

    /// Returns the scenario's protocol, which must be in `known`.
    pub fn protocol(
        &self,
        known: &[&str],
        built_in: BuiltInScenarios,
    ) -> Result<&str, ScenarioErrors> {
        let list = suggest::list(known.iter().copied(), "or");
        let problem = match self.tree.get("protocol") {
            None => {
                let what = "missing required key `protocol`";
                match misspelt(&self.tree, "protocol") {
                    Some(key) => ScenarioDiagnostic::at(key.span.clone(), what)
                        .help(write("protocol").in_words("did you mean `protocol`?")),
                    None => {
                        let first = known.first().copied().unwrap_or("raft");
                        let help = set_at(["protocol"], first);
                        let help = help.in_words(format!("write `protocol: NAME`: {list}"));
                        ScenarioDiagnostic::new(what).help(help)
                    }
                }
            }
            Some(node) => match node.text() {
                Some(name) if known.contains(&name) => return Ok(name),
                Some(name) => {
                    let meant = did_you_mean(name, known.iter().copied(), "The protocols are");
                    let mut help = meant.to_string();
                    if built_in.has_protocol(name) {
                        help += ". This program was built without the other protocols, for example \
                             with `--no-default-features`";
                    } else if suggest::closest(name, known.iter().copied()).is_none() {
                        help += ". To run your own protocol, use `cargo run --` in its crate instead \
                             of `sim`";
                    }
                    ScenarioDiagnostic::at(node.span.clone(), format!("unknown protocol `{name}`"))
                        .help(meant.in_words(help))
                }
                None => ScenarioDiagnostic::at(
                    node.span.clone(),
                    "`protocol` must be the name of a protocol",
                )
                .help(choose(known.iter().copied(), format!("the protocols are {list}"))),
            },
        };
        Err(self.source.errors(vec![problem]))
    }
}

/// Returns the name of a scenario's protocol.
///
/// # Errors
///
/// Returns an error if the text is not valid YAML or does not name one of the protocols in `known`.
pub fn protocol_of(source: &ScenarioSource, known: &[&str]) -> Result<String, ScenarioErrors> {
    ParsedScenario::new(source)?.protocol(known, BuiltInScenarios::NONE).map(String::from)
}

/// Finds a top-level key that looks like a misspelling of `key`.
fn misspelt<'t>(tree: &'t Node, key: &str) -> Option<&'t Node> {
    let similar = |text: &str| suggest::closest(text, [key]).is_some();
    tree.entries().iter().map(|(key, _)| key).find(|key| key.text().is_some_and(similar))
}

/// Compiles a scenario for the protocol that `facts` describes. `terms` parses the protocol-specific values.
pub fn compile(
    parsed: &ParsedScenario<'_>,
    facts: &ProtocolMetadata,
    terms: &mut dyn ValueStore,
) -> Result<CompiledScenario, ScenarioErrors> {
    let ParsedScenario { source, text, requester, tree } = parsed;
    let (mut compiled, mut found) = paths::of_tree(tree)
        .scope(|| compile::scenario((text, *requester), tree, facts, terms))
        .map_err(|problems| {
            source.errors(common_mistakes::reword_errors(&source.text, tree, problems))
        })?;
    let settings = compiled.preset.as_ref().map_or(&[][..], |preset| preset.model.config);
    let empty = empty_keys::errors(text, tree, *requester, settings);
    if !empty.is_empty() {
        return Err(source.errors(empty));
    }
    let unused = compiled.config_usage.check_variables(tree, &source.overrides);
    let unused = unused.map_err(|problem| source.errors(vec![problem]))?;
    compiled.warnings.extend(unused.iter().map(|warning| warning.with_line_number(&source.text)));
    found.extend(unused);
    compiled.warnings.extend(warnings::of_overrides(&source.overrides, tree));
    warnings::print(source, found);
    Ok(compiled)
}

/// Parses a scenario that is already known to be valid YAML.
///
/// # Panics
///
/// Panics if the text is not valid YAML.
pub fn tree_of(text: &str) -> Node {
    yaml::parse(text).expect("the text has been parsed before")
}
