//! The scenario language: its keys, and the type of each value.
//!
//! Required keys, conflicting keys and names are checked in `compile`, which can give better errors than serde. Every
//! value that can be invalid is wrapped in a [`Spanned`].

use std::fmt;

use serde::Deserialize;
use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserializer, Error, IgnoredAny, MapAccess, SeqAccess, Visitor};
use sim_core::Duration;
use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::units::{
    Bandwidth, ClockDrift, ClockJump, InclusiveRange, PartsPerMillion, Rate,
};

use crate::read::de::{MapEntries, OneOrMore, Spanned};
use crate::read::fault_spec::FaultSpec;
use crate::read::seeds::SeedRange;

/// An optional key, with its source position.
pub(crate) type OptionalField<T> = Option<Spanned<T>>;

/// The top level of a scenario file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ScenarioDocument {
    pub(crate) about: OptionalField<String>,
    pub(crate) protocol: OptionalField<String>,
    pub(crate) nodes: OptionalField<NodesSpec>,
    pub(crate) groups: OptionalField<MapEntries<NodeList>>,
    /// Parsed separately by `config::ConfigReader`, using the protocol's config type.
    #[serde(rename = "config")]
    _config: Option<IgnoredAny>,
    pub(crate) network: OptionalField<NetworkSpec>,
    pub(crate) disk: OptionalField<DiskSpec>,
    pub(crate) clock: OptionalField<ClockSpec>,
    pub(crate) clients: OptionalField<ClientsSpec>,
    pub(crate) script: OptionalField<Vec<Spanned<ScriptedRequestSpec>>>,
    pub(crate) faults: OptionalField<Vec<Spanned<FaultSpec>>>,
    pub(crate) down: OptionalField<CrashLimitSpec>,
    pub(crate) schedule: OptionalField<Vec<Spanned<DecisionSpec>>>,
    pub(crate) swarm: OptionalField<SwarmSpec>,
    pub(crate) explore: OptionalField<ExplorationSpec>,
    pub(crate) run: OptionalField<RunSpec>,
    pub(crate) measure: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) ties: OptionalField<String>,
    pub(crate) resume: OptionalField<String>,
    pub(crate) try_every_node: OptionalField<bool>,
    pub(crate) limits: OptionalField<LimitsSpec>,
    pub(crate) expect: OptionalField<ExpectationsSpec>,
    pub(crate) rules: OptionalField<RulesSpec>,
    pub(crate) regression: OptionalField<RegressionSpec>,
    /// Read by the module `paths`, before the configs that depend on it.
    #[serde(rename = "paths")]
    _paths: OptionalField<PathsSpec>,
    /// Parsed separately by `Matrix`, which turns each combination of settings into an ordinary scenario.
    #[serde(rename = "matrix")]
    _matrix: Option<IgnoredAny>,
}

/// The `paths` section, with which a scenario that `sim` has written finds the files of its origin.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct PathsSpec {
    #[serde(rename = "start_in")]
    _start_in: OptionalField<Vec<String>>,
    #[serde(rename = "typed_in")]
    _typed_in: OptionalField<MapEntries<String>>,
    #[serde(rename = "saved_in")]
    _saved_in: OptionalField<String>,
}

/// The `rules` section, with which a scenario that `sim` has written keeps the rules of its origin.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RulesSpec {
    pub(crate) required_faults: OptionalField<usize>,
    pub(crate) required_script_lines: OptionalField<usize>,
    pub(crate) needs_messages: OptionalField<bool>,
    pub(crate) needs_coverage: OptionalField<bool>,
    pub(crate) sample_control_runs: OptionalField<bool>,
    pub(crate) facts_from: OptionalField<Duration>,
}

/// The `regression` section of a scenario.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RegressionSpec {
    pub(crate) variations: OptionalField<u32>,
    pub(crate) vary: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) longest: OptionalField<MapEntries<Duration>>,
    pub(crate) unpinned: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) first_seed: OptionalField<u64>,
    pub(crate) one_in: OptionalField<u32>,
    pub(crate) assertion: OptionalField<String>,
    pub(crate) stopped_early: OptionalField<bool>,
    pub(crate) only: OptionalField<u32>,
}

/// The value of `nodes`: either the number of nodes, or a list of them.
pub(crate) enum NodesSpec {
    Count(u32),
    List(Vec<Spanned<NodeSpec>>),
}

/// An entry of `nodes`: either just a name, or a map with the node's settings.
pub(crate) enum NodeSpec {
    Name(String),
    Full(Box<NodeSettings>),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct NodeSettings {
    pub(crate) name: OptionalField<String>,
    /// Read by the `roles` pass, before node IDs are assigned.
    #[serde(rename = "role")]
    _role: OptionalField<String>,
    pub(crate) region: OptionalField<String>,
    pub(crate) start: OptionalField<String>,
    #[serde(rename = "config")]
    _config: Option<IgnoredAny>,
    pub(crate) clock: OptionalField<NodeClockSpec>,
    pub(crate) no_random_faults: OptionalField<bool>,
}

/// The clock skew and drift of one node.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct NodeClockSpec {
    pub(crate) skew: OptionalField<ClockJump>,
    pub(crate) drift: OptionalField<ClockDrift>,
}

/// The `network` section of a scenario.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct NetworkSpec {
    pub(crate) latency: OptionalField<DelayDistribution>,
    pub(crate) loss: OptionalField<Probability>,
    pub(crate) duplicate: OptionalField<Probability>,
    pub(crate) reorder: OptionalField<Probability>,
    pub(crate) links: OptionalField<MapEntries<LinkSpec>>,
    pub(crate) regions: OptionalField<MapEntries<DelayDistribution>>,
    pub(crate) scheduler: OptionalField<MapEntries<Duration>>,
    pub(crate) bandwidth: OptionalField<Bandwidth>,
    pub(crate) ordered: OptionalField<bool>,
    pub(crate) bursts: OptionalField<Duration>,
    pub(crate) resets: OptionalField<Duration>,
    pub(crate) processing: OptionalField<DelayDistribution>,
}

/// An entry of `network.links`, which overrides the network settings for some links.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct LinkSpec {
    pub(crate) latency: OptionalField<DelayDistribution>,
    pub(crate) loss: OptionalField<Probability>,
    pub(crate) duplicate: OptionalField<Probability>,
    pub(crate) reorder: OptionalField<Probability>,
}

/// The `disk` section of a scenario.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DiskSpec {
    pub(crate) fsync: OptionalField<DelayDistribution>,
    pub(crate) lose_unsynced: OptionalField<Probability>,
    pub(crate) torn_write: OptionalField<Probability>,
}

/// The ranges from which each node's clock skew and drift are drawn.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClockSpec {
    pub(crate) skew: OptionalField<InclusiveRange<Duration>>,
    pub(crate) drift: OptionalField<InclusiveRange<PartsPerMillion>>,
}

/// The `clients` section, which describes the generated workload.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClientsSpec {
    pub(crate) count: OptionalField<u32>,
    pub(crate) rate: OptionalField<Rate>,
    pub(crate) think: OptionalField<DelayDistribution>,
    pub(crate) timeout: OptionalField<Duration>,
    pub(crate) retry: OptionalField<Duration>,
    pub(crate) mix: OptionalField<MapEntries<PercentOrWeight>>,
    pub(crate) keys: OptionalField<u32>,
    pub(crate) from: OptionalField<Duration>,
    pub(crate) until: OptionalField<Duration>,
    pub(crate) queue: OptionalField<bool>,
    pub(crate) admin: OptionalField<AdminSpec>,
}

/// The `clients.admin` section, which names the operations that stop early and need not be answered.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct AdminSpec {
    pub(crate) operations: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) until: OptionalField<Duration>,
}

/// A percentage or a plain number, as used for the weights in `clients.mix` and the thresholds in `expect.often`.
#[derive(Clone, Copy)]
pub(crate) enum PercentOrWeight {
    Percent(Probability),
    Weight(u32),
}

/// A client request in the scenario's script, with its expected result.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ScriptedRequestSpec {
    pub(crate) at: OptionalField<Duration>,
    pub(crate) through: OptionalField<String>,
    pub(crate) by: OptionalField<String>,
    #[serde(rename = "do")]
    pub(crate) task: OptionalField<String>,
    pub(crate) expect: OptionalField<String>,
    pub(crate) when: OptionalField<ActionTriggerSpec>,
    pub(crate) late_client: OptionalField<bool>,
}

/// The `when` section of a line of the script, which runs an action before its time.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ActionTriggerSpec {
    pub(crate) effect: OptionalField<OneOrMore<Spanned<u32>>>,
    pub(crate) from: OptionalField<Duration>,
}

/// The keys of a fault entry other than its type. The `KINDS` table lists the keys that each fault type accepts.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct FaultOptions {
    pub(crate) when: OptionalField<TriggerSpec>,
    pub(crate) lasting: OptionalField<DelayDistribution>,
    pub(crate) at: OptionalField<Duration>,
    pub(crate) until: OptionalField<Duration>,
    pub(crate) mid_step: OptionalField<bool>,
    pub(crate) silently: OptionalField<bool>,
    pub(crate) allow_overlap: OptionalField<bool>,
    pub(crate) by: OptionalField<ClockJump>,
    pub(crate) fsync: OptionalField<DelayDistribution>,
    pub(crate) place: OptionalField<Probability>,
    pub(crate) how: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) towards: OptionalField<NodeList>,
    pub(crate) late: OptionalField<Duration>,
    /// Parsed separately by `config::ConfigReader`, using the protocol's config type.
    pub(crate) config: OptionalField<IgnoredAny>,
    pub(crate) latency: OptionalField<DelayDistribution>,
    pub(crate) loss: OptionalField<Probability>,
    pub(crate) duplicate: OptionalField<Probability>,
    pub(crate) reorder: OptionalField<Probability>,
}

/// The `when` section of a fault. One of the first five keys selects the triggering event, and the others control
/// when and how often it causes the fault. With `effect`, `role` or `node` says whose effects count.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct TriggerSpec {
    pub(crate) role: OptionalField<String>,
    pub(crate) reached: OptionalField<String>,
    pub(crate) message: OptionalField<String>,
    pub(crate) step: OptionalField<String>,
    pub(crate) effect: OptionalField<OneOrMore<Spanned<u32>>>,
    pub(crate) node: OptionalField<String>,
    pub(crate) nth: OptionalField<u64>,
    pub(crate) after: OptionalField<DelayDistribution>,
    pub(crate) chance: OptionalField<Probability>,
    pub(crate) times: OptionalField<u32>,
    pub(crate) every: OptionalField<Duration>,
    pub(crate) from: OptionalField<Duration>,
    pub(crate) until: OptionalField<Duration>,
}

/// The `down` section, which limits how many nodes may be down or in one of `roles` at once.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CrashLimitSpec {
    pub(crate) at_most: OptionalField<String>,
    pub(crate) roles: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) actions: OptionalField<bool>,
}

/// An entry of `schedule`. Exactly one of the first five keys must be set, to identify a random decision. The remaining
/// keys specify the outcome of that decision.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DecisionSpec {
    pub(crate) message: OptionalField<String>,
    pub(crate) choice: OptionalField<String>,
    pub(crate) sync: OptionalField<String>,
    pub(crate) left: OptionalField<String>,
    pub(crate) crash: OptionalField<String>,
    pub(crate) delay: OptionalField<Duration>,
    pub(crate) drop: OptionalField<bool>,
    pub(crate) copy: OptionalField<Duration>,
    pub(crate) is: OptionalField<ChoiceValue>,
    pub(crate) kept: OptionalField<u32>,
    pub(crate) torn: OptionalField<bool>,
    pub(crate) when: OptionalField<CrashPointSpec>,
    pub(crate) lasting: OptionalField<Duration>,
}

/// The `when` section of a scheduled crash. It selects a step, and the effect after which the node crashes.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CrashPointSpec {
    pub(crate) step: OptionalField<String>,
    pub(crate) after_effect: OptionalField<u32>,
}

/// The outcome of a random choice: either a duration or the index of the chosen option.
#[derive(Clone, Copy)]
pub(crate) enum ChoiceValue {
    Length(Duration),
    Pick(u64),
}

/// A list of node or group names. Each item may contain several names separated by commas.
pub(crate) type NodeList = OneOrMore<Spanned<CommaSeparatedNames>>;

/// The `swarm` section. It gives the ranges from which faults and settings are randomly drawn for each seed.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct SwarmSpec {
    /// The preset to inherit defaults from. The `swarm_all` module fills them in.
    pub(crate) extends: OptionalField<String>,
    /// The time that a node needs to start, during which `swarm: all` injects no random faults.
    pub(crate) startup: OptionalField<Duration>,
    pub(crate) enable_chance: OptionalField<Probability>,
    /// The protocol settings to vary by seed. They are parsed separately, using the protocol's config type.
    pub(crate) config: Option<IgnoredAny>,
    pub(crate) node_count: OptionalField<OneOrMore<Spanned<u32>>>,
    pub(crate) network: OptionalField<NetworkParameterRanges>,
    pub(crate) disk: OptionalField<DiskParameterRanges>,
    pub(crate) clock: OptionalField<ClockSpec>,
    pub(crate) clients: OptionalField<WorkloadParameterRanges>,
    pub(crate) priorities: OptionalField<MessagePrioritiesSpec>,
    pub(crate) faults: OptionalField<RandomFaultsSpec>,
    pub(crate) majority_remains: OptionalField<Probability>,
    pub(crate) beyond_budget: OptionalField<Probability>,
}

/// The ranges from which each seed draws its network parameters (`swarm.network`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct NetworkParameterRanges {
    pub(crate) latency: OptionalField<InclusiveRange<Duration>>,
    pub(crate) loss: OptionalField<InclusiveRange<Probability>>,
    pub(crate) duplicate: OptionalField<InclusiveRange<Probability>>,
    pub(crate) reorder: OptionalField<InclusiveRange<Probability>>,
}

/// The ranges from which each seed draws its disk parameters (`swarm.disk`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DiskParameterRanges {
    pub(crate) fsync: OptionalField<InclusiveRange<Duration>>,
    pub(crate) lose_unsynced: OptionalField<InclusiveRange<Probability>>,
    pub(crate) torn_write: OptionalField<InclusiveRange<Probability>>,
}

/// The ranges from which each seed draws its workload parameters (`swarm.clients`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct WorkloadParameterRanges {
    pub(crate) think: OptionalField<InclusiveRange<Duration>>,
    pub(crate) keys: OptionalField<OneOrMore<Spanned<u32>>>,
    pub(crate) mix: OptionalField<String>,
    pub(crate) final_reads: OptionalField<bool>,
}

/// The `swarm.priorities` section, which reorders messages by slowing down a node or link.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct MessagePrioritiesSpec {
    pub(crate) latency: OptionalField<InclusiveRange<Duration>>,
    pub(crate) changes: OptionalField<u32>,
}

/// The settings for random faults that are triggered by events in a run (`traps`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct TriggeredFaultsSpec {
    pub(crate) at: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) count: OptionalField<u32>,
    pub(crate) after: OptionalField<InclusiveRange<Duration>>,
    pub(crate) lasting: OptionalField<InclusiveRange<Duration>>,
}

/// The `swarm.faults` section, which selects the faults to inject at random.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RandomFaultsSpec {
    pub(crate) partition: OptionalField<RandomPartitionSpec>,
    pub(crate) crash: OptionalField<RandomCrashSpec>,
    pub(crate) pause: OptionalField<RandomOutageSpec>,
    pub(crate) clog: OptionalField<RandomLinkStallSpec>,
    pub(crate) clock_stops: OptionalField<RandomOutageSpec>,
    pub(crate) clock_jump: OptionalField<RandomJumpSpec>,
    pub(crate) disk_fails: OptionalField<RandomOutageSpec>,
    pub(crate) disk_full: OptionalField<RandomOutageSpec>,
    pub(crate) disk_slow: OptionalField<DiskSlowdownSpec>,
    pub(crate) disk_corruption: OptionalField<RandomDataLossSpec>,
    pub(crate) disk_wipe: OptionalField<RandomDataLossSpec>,
    pub(crate) buggify: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) byzantine: OptionalField<ByzantineFaultSpec>,
    pub(crate) triggered: OptionalField<TriggeredFaultsSpec>,
    pub(crate) actions: OptionalField<MapEntries<RandomActionSpec>>,
}

/// The settings for an operator's action that runs at random times.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RandomActionSpec {
    pub(crate) every: OptionalField<InclusiveRange<Duration>>,
    pub(crate) target: OptionalField<String>,
}

/// The settings for randomly injected disk slowdowns (`disk_slow`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DiskSlowdownSpec {
    pub(crate) every: OptionalField<InclusiveRange<Duration>>,
    pub(crate) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(crate) at_most: OptionalField<String>,
    pub(crate) fsync: OptionalField<InclusiveRange<Duration>>,
}

/// The settings for randomly injected data loss (`disk_corruption` and `disk_wipe`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RandomDataLossSpec {
    pub(crate) every: OptionalField<InclusiveRange<Duration>>,
    pub(crate) at_most: OptionalField<String>,
}

/// The settings for randomly injected Byzantine faults (`corrupt`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ByzantineFaultSpec {
    pub(crate) at_most: OptionalField<String>,
    pub(crate) how: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) late: OptionalField<InclusiveRange<Duration>>,
}

/// The settings for randomly injected network partitions.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RandomPartitionSpec {
    pub(crate) every: OptionalField<InclusiveRange<Duration>>,
    pub(crate) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(crate) shape: OptionalField<OneOrMore<Spanned<String>>>,
}

/// The settings for randomly injected crashes.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RandomCrashSpec {
    pub(crate) every: OptionalField<InclusiveRange<Duration>>,
    pub(crate) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(crate) at_most: OptionalField<String>,
    pub(crate) mid_step: OptionalField<Probability>,
    pub(crate) target: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) permanent: OptionalField<Probability>,
    pub(crate) kill: OptionalField<Probability>,
}

/// The settings for random jumps of wall clocks.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RandomJumpSpec {
    pub(crate) every: OptionalField<InclusiveRange<Duration>>,
    pub(crate) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(crate) by: OptionalField<InclusiveRange<Duration>>,
}

/// The settings for random `clog` faults, which hold back all messages on a link for a while.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RandomLinkStallSpec {
    pub(crate) every: OptionalField<InclusiveRange<Duration>>,
    pub(crate) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(crate) swizzle: OptionalField<Probability>,
}

/// The settings for a kind of random outage, such as pauses or temporary disk failures.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RandomOutageSpec {
    pub(crate) every: OptionalField<InclusiveRange<Duration>>,
    pub(crate) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(crate) at_most: OptionalField<String>,
}

/// The limits of an exhaustive search.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExplorationSpec {
    pub(crate) crashes: OptionalField<u8>,
    pub(crate) copies: OptionalField<u8>,
    pub(crate) timers: OptionalField<MapEntries<u8>>,
    pub(crate) depth: OptionalField<u32>,
}

/// The `run` section, which sets the length of a run and the seeds.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RunSpec {
    #[serde(rename = "for")]
    pub(crate) length: OptionalField<Duration>,
    pub(crate) chaos: OptionalField<Duration>,
    pub(crate) calm: OptionalField<Duration>,
    pub(crate) until: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) after_recovery: OptionalField<Duration>,
    pub(crate) load_limit: OptionalField<LoadLimitSpec>,
    pub(crate) rests: OptionalField<Vec<Spanned<PeriodSpec>>>,
    pub(crate) slow_load: OptionalField<Vec<Spanned<PeriodSpec>>>,
    pub(crate) seeds: OptionalField<SeedRange>,
    pub(crate) ending: OptionalField<EndingSpec>,
}

/// The `run.load_limit` section, which ends the load after a number of requests.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct LoadLimitSpec {
    pub(crate) successes: OptionalField<u32>,
    pub(crate) attempts: OptionalField<u32>,
    pub(crate) back_off: OptionalField<Duration>,
}

/// An entry of `run.rests` or `run.slow_load`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PeriodSpec {
    pub(crate) from: OptionalField<Duration>,
    pub(crate) until: OptionalField<Duration>,
}

/// The `run.ending` section, which controls what a run must show after its scheduled end.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct EndingSpec {
    pub(crate) limit: OptionalField<Duration>,
    /// `all`, `majority`, a number or a list of nodes.
    pub(crate) needs: OptionalField<NodeList>,
    pub(crate) ignore: OptionalField<NodeList>,
    pub(crate) served_by: OptionalField<MapEntries<NodeList>>,
    pub(crate) startup: OptionalField<Duration>,
    pub(crate) strict: OptionalField<bool>,
    pub(crate) only_listed: OptionalField<bool>,
    pub(crate) generate_requests: OptionalField<bool>,
    pub(crate) enabled: OptionalField<bool>,
}

/// The `limits` section, which caps the number of events in a run.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct LimitsSpec {
    pub(crate) events: OptionalField<u64>,
    pub(crate) events_at_one_instant: OptionalField<u32>,
    pub(crate) search: OptionalField<u64>,
}

/// The `expect` section, which lists the properties and coverage points to check.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExpectationsSpec {
    pub(crate) always: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) eventually: OptionalField<MapEntries<Duration>>,
    pub(crate) sometimes: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) often: OptionalField<MapEntries<PercentOrWeight>>,
    pub(crate) violated: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) may_lose: OptionalField<OneOrMore<Spanned<String>>>,
    pub(crate) core: OptionalField<NodeList>,
    pub(crate) answered_within: OptionalField<Duration>,
    pub(crate) measured: OptionalField<MapEntries<UnparsedRange>>,
    pub(crate) schedule: OptionalField<String>,
    pub(crate) evidence: OptionalField<String>,
}

/// The unparsed range of expected values for a quantity, such as `30%..45%` or `4..8`.
pub(crate) struct UnparsedRange(pub(crate) String);

/// Comma-separated node or group names, such as `A,B`.
pub(crate) struct CommaSeparatedNames(pub(crate) String);

/// The two sides of a link: `A,B -> C`.
pub(crate) struct LinkEndpoints(pub(crate) String);

/// The sides of a partition: `A,B | C`.
pub(crate) struct PartitionGroups(pub(crate) String);

/// The keyword `all`. An empty value is also accepted.
pub(crate) struct AllKeyword;

impl<'de> Deserialize<'de> for UnparsedRange {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let values = "a value or a range of values: `30%..45%`, `4..8`, `10ms..20ms`";
        deserializer.deserialize_str(StringVisitor(values)).map(Self)
    }
}

impl<'de> Deserialize<'de> for CommaSeparatedNames {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer
            .deserialize_str(StringVisitor("one or more node names: `B`, or `B,C`"))
            .map(Self)
    }
}

impl<'de> Deserialize<'de> for LinkEndpoints {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer
            .deserialize_str(StringVisitor("a link, written as text: `A -> C`, or `A,B -> C`"))
            .map(Self)
    }
}

impl<'de> Deserialize<'de> for PartitionGroups {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer
            .deserialize_str(StringVisitor("the sides of a partition, without brackets: `A,B | C`"))
            .map(Self)
    }
}

impl<'de> Deserialize<'de> for AllKeyword {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(AllKeywordVisitor)
    }
}

/// The serde visitor for [`AllKeyword`].
struct AllKeywordVisitor;

impl Visitor<'_> for AllKeywordVisitor {
    type Value = AllKeyword;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("`all`, which undoes every partition, cut, clog and link fault")
    }

    fn visit_unit<E>(self) -> Result<AllKeyword, E> {
        Ok(AllKeyword)
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<AllKeyword, E> {
        if text == "all" {
            return Ok(AllKeyword);
        }
        Err(E::invalid_value(serde::de::Unexpected::Str(text), &self))
    }
}

struct StringVisitor(&'static str);

impl Visitor<'_> for StringVisitor {
    type Value = String;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }

    fn visit_str<E>(self, text: &str) -> Result<String, E> {
        Ok(text.into())
    }
}

impl<'de> Deserialize<'de> for PercentOrWeight {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = deserializer.deserialize_str(StringVisitor(
            "a percentage, such as `50%`, or a weight, such as `3`",
        ))?;
        match text.replace('_', "").parse::<u32>() {
            Ok(weight) => Ok(Self::Weight(weight)),
            Err(_) => text.parse().map(Self::Percent).map_err(D::Error::custom),
        }
    }
}

impl<'de> Deserialize<'de> for ChoiceValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = deserializer.deserialize_str(StringVisitor(
            "a duration, such as `180ms`, or a number, such as `2`",
        ))?;
        match text.replace('_', "").parse::<u64>() {
            Ok(pick) => Ok(Self::Pick(pick)),
            Err(_) => text.parse().map(Self::Length).map_err(D::Error::custom),
        }
    }
}

impl<'de> Deserialize<'de> for NodesSpec {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(NodesVisitor)
    }
}

/// The serde visitor for [`NodesSpec`].
struct NodesVisitor;

impl<'de> Visitor<'de> for NodesVisitor {
    type Value = NodesSpec;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of names, such as `[A, B, C]`, or a number of nodes, such as `5`")
    }

    fn visit_u64<E: Error>(self, count: u64) -> Result<NodesSpec, E> {
        Ok(NodesSpec::Count(u32::try_from(count).unwrap_or(u32::MAX)))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut names: A) -> Result<NodesSpec, A::Error> {
        let mut nodes = Vec::new();
        while let Some(node) = names.next_element()? {
            nodes.push(node);
        }
        Ok(NodesSpec::List(nodes))
    }
}

impl<'de> Deserialize<'de> for NodeSpec {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(NodeVisitor)
    }
}

/// The serde visitor for [`NodeSpec`].
struct NodeVisitor;

impl<'de> Visitor<'de> for NodeVisitor {
    type Value = NodeSpec;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a name, such as `A`, or a map, such as `{ name: A, region: eu }`")
    }

    fn visit_str<E>(self, name: &str) -> Result<NodeSpec, E> {
        Ok(NodeSpec::Name(name.into()))
    }

    fn visit_u64<E>(self, name: u64) -> Result<NodeSpec, E> {
        Ok(NodeSpec::Name(name.to_string()))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<NodeSpec, A::Error> {
        let node = NodeSettings::deserialize(MapAccessDeserializer::new(map))?;
        Ok(NodeSpec::Full(Box::new(node)))
    }
}
