//! The scenario language: its keys, and the type of each value.
//!
//! Required keys, conflicting keys and names are checked in `compile`, which can give better errors than serde. Every
//! value that can be invalid is wrapped in a [`Spanned`].

use std::fmt;

use serde::Deserialize;
use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserializer, Error, IgnoredAny, MapAccess, SeqAccess, Visitor};
use sim_core::chance::{DelayDistribution, Probability};
use sim_core::time::Duration;
use sim_core::units::{Bandwidth, ClockDrift, ClockJump, InclusiveRange, PartsPerMillion, Rate};

use super::de::{MapEntries, OneOrMore, Spanned};
use super::fault_spec::FaultSpec;
use super::seeds::SeedRange;

/// An optional key, with its source position.
pub(super) type OptionalField<T> = Option<Spanned<T>>;

/// The top level of a scenario file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ScenarioDocument {
    pub(super) about: OptionalField<String>,
    pub(super) protocol: OptionalField<String>,
    pub(super) nodes: OptionalField<NodesSpec>,
    pub(super) groups: OptionalField<MapEntries<NodeList>>,
    /// Parsed separately by `config::ConfigReader`, using the protocol's config type.
    #[serde(rename = "config")]
    _config: Option<IgnoredAny>,
    pub(super) network: OptionalField<NetworkSpec>,
    pub(super) disk: OptionalField<DiskSpec>,
    pub(super) clock: OptionalField<ClockSpec>,
    pub(super) clients: OptionalField<ClientsSpec>,
    pub(super) script: OptionalField<Vec<Spanned<ScriptedRequestSpec>>>,
    pub(super) faults: OptionalField<Vec<Spanned<FaultSpec>>>,
    pub(super) down: OptionalField<CrashLimitSpec>,
    pub(super) schedule: OptionalField<Vec<Spanned<DecisionSpec>>>,
    pub(super) swarm: OptionalField<SwarmSpec>,
    pub(super) explore: OptionalField<ExplorationSpec>,
    pub(super) run: OptionalField<RunSpec>,
    pub(super) measure: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) ties: OptionalField<String>,
    pub(super) resume: OptionalField<String>,
    pub(super) try_every_node: OptionalField<bool>,
    pub(super) limits: OptionalField<LimitsSpec>,
    pub(super) expect: OptionalField<ExpectationsSpec>,
    pub(super) regression: OptionalField<RegressionSpec>,
    /// Parsed separately by `Matrix`, which turns each combination of settings into an ordinary scenario.
    #[serde(rename = "matrix")]
    _matrix: Option<IgnoredAny>,
}

/// The `regression` section of a scenario.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RegressionSpec {
    pub(super) variations: OptionalField<u32>,
    pub(super) vary: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) longest: OptionalField<MapEntries<Duration>>,
    pub(super) unpinned: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) first_seed: OptionalField<u64>,
    pub(super) one_in: OptionalField<u32>,
    pub(super) assertion: OptionalField<String>,
    pub(super) stopped_early: OptionalField<bool>,
    pub(super) only: OptionalField<u32>,
}

/// The value of `nodes`: either the number of nodes, or a list of them.
pub(super) enum NodesSpec {
    Count(u32),
    List(Vec<Spanned<NodeSpec>>),
}

/// An entry of `nodes`: either just a name, or a map with the node's settings.
pub(super) enum NodeSpec {
    Name(String),
    Full(Box<NodeSettings>),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct NodeSettings {
    pub(super) name: OptionalField<String>,
    /// Read by the `roles` pass, before node IDs are assigned.
    #[serde(rename = "role")]
    _role: OptionalField<String>,
    pub(super) region: OptionalField<String>,
    pub(super) start: OptionalField<String>,
    #[serde(rename = "config")]
    _config: Option<IgnoredAny>,
    pub(super) clock: OptionalField<NodeClockSpec>,
    pub(super) spared: OptionalField<bool>,
}

/// The clock skew and drift of one node.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct NodeClockSpec {
    pub(super) skew: OptionalField<ClockJump>,
    pub(super) drift: OptionalField<ClockDrift>,
}

/// The `network` section of a scenario.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct NetworkSpec {
    pub(super) latency: OptionalField<DelayDistribution>,
    pub(super) loss: OptionalField<Probability>,
    pub(super) duplicate: OptionalField<Probability>,
    pub(super) reorder: OptionalField<Probability>,
    pub(super) links: OptionalField<MapEntries<LinkSpec>>,
    pub(super) regions: OptionalField<MapEntries<DelayDistribution>>,
    pub(super) scheduler: OptionalField<MapEntries<Duration>>,
    pub(super) bandwidth: OptionalField<Bandwidth>,
    pub(super) ordered: OptionalField<bool>,
    pub(super) bursts: OptionalField<Duration>,
    pub(super) resets: OptionalField<Duration>,
    pub(super) processing: OptionalField<DelayDistribution>,
}

/// An entry of `network.links`, which overrides the network settings for some links.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct LinkSpec {
    pub(super) latency: OptionalField<DelayDistribution>,
    pub(super) loss: OptionalField<Probability>,
    pub(super) duplicate: OptionalField<Probability>,
    pub(super) reorder: OptionalField<Probability>,
}

/// The `disk` section of a scenario.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct DiskSpec {
    pub(super) fsync: OptionalField<DelayDistribution>,
    pub(super) lose_unsynced: OptionalField<Probability>,
    pub(super) torn_write: OptionalField<Probability>,
}

/// The ranges from which each node's clock skew and drift are drawn.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ClockSpec {
    pub(super) skew: OptionalField<InclusiveRange<Duration>>,
    pub(super) drift: OptionalField<InclusiveRange<PartsPerMillion>>,
}

/// The `clients` section, which describes the generated workload.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ClientsSpec {
    pub(super) count: OptionalField<u32>,
    pub(super) rate: OptionalField<Rate>,
    pub(super) think: OptionalField<DelayDistribution>,
    pub(super) timeout: OptionalField<Duration>,
    pub(super) retry: OptionalField<Duration>,
    pub(super) mix: OptionalField<MapEntries<PercentOrWeight>>,
    pub(super) keys: OptionalField<u32>,
    pub(super) from: OptionalField<Duration>,
    pub(super) until: OptionalField<Duration>,
    pub(super) queue: OptionalField<bool>,
    pub(super) admin: OptionalField<AdminSpec>,
}

/// The `clients.admin` section, which names the operations that stop early and need not be answered.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct AdminSpec {
    pub(super) operations: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) until: OptionalField<Duration>,
}

/// A percentage or a plain number, as used for the weights in `clients.mix` and the thresholds in `expect.often`.
#[derive(Clone, Copy)]
pub(super) enum PercentOrWeight {
    Percent(Probability),
    Weight(u32),
}

/// A client request in the scenario's script, with its expected result.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ScriptedRequestSpec {
    pub(super) at: OptionalField<Duration>,
    pub(super) through: OptionalField<String>,
    pub(super) by: OptionalField<String>,
    #[serde(rename = "do")]
    pub(super) task: OptionalField<String>,
    pub(super) expect: OptionalField<String>,
}

/// The keys of a fault entry other than its type. The `KINDS` table lists the keys that each fault type accepts.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct FaultOptions {
    pub(super) when: OptionalField<TriggerSpec>,
    pub(super) lasting: OptionalField<DelayDistribution>,
    pub(super) at: OptionalField<Duration>,
    pub(super) until: OptionalField<Duration>,
    pub(super) mid_step: OptionalField<bool>,
    pub(super) regardless: OptionalField<bool>,
    pub(super) by: OptionalField<ClockJump>,
    pub(super) fsync: OptionalField<DelayDistribution>,
    pub(super) place: OptionalField<Probability>,
    pub(super) how: OptionalField<String>,
    pub(super) towards: OptionalField<NodeList>,
    pub(super) late: OptionalField<Duration>,
    /// Parsed separately by `config::ConfigReader`, using the protocol's config type.
    pub(super) config: OptionalField<IgnoredAny>,
    pub(super) latency: OptionalField<DelayDistribution>,
    pub(super) loss: OptionalField<Probability>,
    pub(super) duplicate: OptionalField<Probability>,
    pub(super) reorder: OptionalField<Probability>,
}

/// The `when` section of a fault. Exactly one of the first four keys selects the triggering event, and the others
/// control when and how often it causes the fault.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct TriggerSpec {
    pub(super) role: OptionalField<String>,
    pub(super) reached: OptionalField<String>,
    pub(super) message: OptionalField<String>,
    pub(super) step: OptionalField<String>,
    pub(super) nth: OptionalField<u64>,
    pub(super) after: OptionalField<DelayDistribution>,
    pub(super) chance: OptionalField<Probability>,
    pub(super) times: OptionalField<u32>,
    pub(super) every: OptionalField<Duration>,
    pub(super) from: OptionalField<Duration>,
    pub(super) until: OptionalField<Duration>,
}

/// The `down` section, which limits how many nodes may be down or in one of `roles` at once.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct CrashLimitSpec {
    pub(super) at_most: OptionalField<String>,
    pub(super) roles: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) actions: OptionalField<bool>,
}

/// An entry of `schedule`. Exactly one of the first five keys must be set, to identify a random decision. The remaining
/// keys specify the outcome of that decision.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct DecisionSpec {
    pub(super) message: OptionalField<String>,
    pub(super) choice: OptionalField<String>,
    pub(super) sync: OptionalField<String>,
    pub(super) left: OptionalField<String>,
    pub(super) crash: OptionalField<String>,
    pub(super) delay: OptionalField<Duration>,
    pub(super) drop: OptionalField<bool>,
    pub(super) copy: OptionalField<Duration>,
    pub(super) is: OptionalField<ChoiceValue>,
    pub(super) kept: OptionalField<u32>,
    pub(super) torn: OptionalField<bool>,
    pub(super) when: OptionalField<CrashPointSpec>,
    pub(super) lasting: OptionalField<Duration>,
}

/// The `when` section of a scheduled crash. It selects a step, and the effect after which the node crashes.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct CrashPointSpec {
    pub(super) step: OptionalField<String>,
    pub(super) after_effect: OptionalField<u32>,
}

/// The outcome of a random choice: either a duration or the index of the chosen option.
#[derive(Clone, Copy)]
pub(super) enum ChoiceValue {
    Length(Duration),
    Pick(u64),
}

/// A list of node or group names. Each item may contain several names separated by commas.
pub(super) type NodeList = OneOrMore<Spanned<CommaSeparatedNames>>;

/// The `swarm` section. It gives the ranges from which faults and settings are randomly drawn for each seed.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SwarmSpec {
    /// The preset to inherit defaults from. The `swarm_all` module fills them in.
    pub(super) extends: OptionalField<String>,
    /// The time that a node needs to start, during which `swarm: all` injects no random faults.
    pub(super) startup: OptionalField<Duration>,
    pub(super) keep_each: OptionalField<Probability>,
    /// The protocol settings to vary by seed. They are parsed separately, using the protocol's config type.
    pub(super) config: Option<IgnoredAny>,
    pub(super) node_count: OptionalField<OneOrMore<Spanned<u32>>>,
    pub(super) network: OptionalField<NetworkParameterRanges>,
    pub(super) disk: OptionalField<DiskParameterRanges>,
    pub(super) clock: OptionalField<ClockSpec>,
    pub(super) clients: OptionalField<WorkloadParameterRanges>,
    pub(super) priorities: OptionalField<MessagePrioritiesSpec>,
    pub(super) faults: OptionalField<RandomFaultsSpec>,
    pub(super) majority_remains: OptionalField<Probability>,
    pub(super) beyond_budget: OptionalField<Probability>,
    /// The version of the preset, which determines the run that each seed stands for.
    pub(super) version: OptionalField<String>,
}

/// The ranges from which each seed draws its network parameters (`swarm.network`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct NetworkParameterRanges {
    pub(super) latency: OptionalField<InclusiveRange<Duration>>,
    pub(super) loss: OptionalField<InclusiveRange<Probability>>,
    pub(super) duplicate: OptionalField<InclusiveRange<Probability>>,
    pub(super) reorder: OptionalField<InclusiveRange<Probability>>,
}

/// The ranges from which each seed draws its disk parameters (`swarm.disk`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct DiskParameterRanges {
    pub(super) fsync: OptionalField<InclusiveRange<Duration>>,
    pub(super) lose_unsynced: OptionalField<InclusiveRange<Probability>>,
    pub(super) torn_write: OptionalField<InclusiveRange<Probability>>,
}

/// The ranges from which each seed draws its workload parameters (`swarm.clients`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WorkloadParameterRanges {
    pub(super) think: OptionalField<InclusiveRange<Duration>>,
    pub(super) keys: OptionalField<OneOrMore<Spanned<u32>>>,
    pub(super) mix: OptionalField<String>,
    pub(super) final_reads: OptionalField<bool>,
}

/// The `swarm.priorities` section, which reorders messages by slowing down a node or link.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct MessagePrioritiesSpec {
    pub(super) latency: OptionalField<InclusiveRange<Duration>>,
    pub(super) changes: OptionalField<u32>,
}

/// The settings for random faults that are triggered by events in a run (`traps`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct TriggeredFaultsSpec {
    pub(super) at: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) count: OptionalField<u32>,
    pub(super) after: OptionalField<InclusiveRange<Duration>>,
    pub(super) lasting: OptionalField<InclusiveRange<Duration>>,
}

/// The `swarm.faults` section, which selects the faults to inject at random.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RandomFaultsSpec {
    pub(super) partition: OptionalField<RandomPartitionSpec>,
    pub(super) crash: OptionalField<RandomCrashSpec>,
    pub(super) pause: OptionalField<RandomOutageSpec>,
    pub(super) clog: OptionalField<RandomLinkStallSpec>,
    pub(super) clock_stops: OptionalField<RandomOutageSpec>,
    pub(super) jump: OptionalField<RandomJumpSpec>,
    pub(super) disk_fails: OptionalField<RandomOutageSpec>,
    pub(super) disk_full: OptionalField<RandomOutageSpec>,
    pub(super) disk_slow: OptionalField<DiskSlowdownSpec>,
    pub(super) disk_rots: OptionalField<RandomDataLossSpec>,
    pub(super) disk_forgets: OptionalField<RandomDataLossSpec>,
    pub(super) buggify: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) corrupt: OptionalField<ByzantineFaultSpec>,
    pub(super) traps: OptionalField<TriggeredFaultsSpec>,
    pub(super) actions: OptionalField<MapEntries<RandomActionSpec>>,
}

/// The settings for an operator's action that runs at random times.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RandomActionSpec {
    pub(super) every: OptionalField<InclusiveRange<Duration>>,
    pub(super) target: OptionalField<String>,
}

/// The settings for randomly injected disk slowdowns (`disk_slow`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct DiskSlowdownSpec {
    pub(super) every: OptionalField<InclusiveRange<Duration>>,
    pub(super) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(super) at_most: OptionalField<String>,
    pub(super) fsync: OptionalField<InclusiveRange<Duration>>,
}

/// The settings for randomly injected data loss (`disk_rots` and `disk_forgets`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RandomDataLossSpec {
    pub(super) every: OptionalField<InclusiveRange<Duration>>,
    pub(super) at_most: OptionalField<String>,
}

/// The settings for randomly injected Byzantine faults (`corrupt`).
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ByzantineFaultSpec {
    pub(super) at_most: OptionalField<String>,
    pub(super) how: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) late: OptionalField<InclusiveRange<Duration>>,
}

/// The settings for randomly injected network partitions.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RandomPartitionSpec {
    pub(super) every: OptionalField<InclusiveRange<Duration>>,
    pub(super) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(super) shape: OptionalField<OneOrMore<Spanned<String>>>,
}

/// The settings for randomly injected crashes.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RandomCrashSpec {
    pub(super) every: OptionalField<InclusiveRange<Duration>>,
    pub(super) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(super) at_most: OptionalField<String>,
    pub(super) mid_step: OptionalField<Probability>,
    pub(super) aim: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) for_ever: OptionalField<Probability>,
    pub(super) kill: OptionalField<Probability>,
}

/// The settings for random jumps of wall clocks.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RandomJumpSpec {
    pub(super) every: OptionalField<InclusiveRange<Duration>>,
    pub(super) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(super) by: OptionalField<InclusiveRange<Duration>>,
}

/// The settings for random `clog` faults, which hold back all messages on a link for a while.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RandomLinkStallSpec {
    pub(super) every: OptionalField<InclusiveRange<Duration>>,
    pub(super) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(super) swizzle: OptionalField<Probability>,
}

/// The settings for a kind of random outage, such as pauses or temporary disk failures.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RandomOutageSpec {
    pub(super) every: OptionalField<InclusiveRange<Duration>>,
    pub(super) lasting: OptionalField<InclusiveRange<Duration>>,
    pub(super) at_most: OptionalField<String>,
}

/// The limits of an exhaustive search.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ExplorationSpec {
    pub(super) crashes: OptionalField<u8>,
    pub(super) copies: OptionalField<u8>,
    pub(super) timers: OptionalField<MapEntries<u8>>,
    pub(super) depth: OptionalField<u32>,
}

/// The `run` section, which sets the length of a run and the seeds.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RunSpec {
    #[serde(rename = "for")]
    pub(super) length: OptionalField<Duration>,
    pub(super) chaos: OptionalField<Duration>,
    pub(super) calm: OptionalField<Duration>,
    pub(super) until: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) seeds: OptionalField<SeedRange>,
    pub(super) ending: OptionalField<EndingSpec>,
}

/// The `run.ending` section, which controls what a run must show after its scheduled end.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct EndingSpec {
    pub(super) limit: OptionalField<Duration>,
    /// `all`, `majority`, a number or a list of nodes.
    pub(super) needs: OptionalField<NodeList>,
    pub(super) ignore: OptionalField<NodeList>,
    pub(super) served_by: OptionalField<MapEntries<NodeList>>,
    pub(super) startup: OptionalField<Duration>,
    pub(super) strict: OptionalField<bool>,
    pub(super) enabled: OptionalField<bool>,
}

/// The `limits` section, which caps the number of events in a run.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct LimitsSpec {
    pub(super) events: OptionalField<u64>,
    pub(super) events_at_one_instant: OptionalField<u32>,
    pub(super) search: OptionalField<u64>,
}

/// The `expect` section, which lists the properties and coverage points to check.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ExpectationsSpec {
    pub(super) always: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) eventually: OptionalField<MapEntries<Duration>>,
    pub(super) sometimes: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) often: OptionalField<MapEntries<PercentOrWeight>>,
    pub(super) violated: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) may_lose: OptionalField<OneOrMore<Spanned<String>>>,
    pub(super) core: OptionalField<NodeList>,
    pub(super) answered_within: OptionalField<Duration>,
    pub(super) measured: OptionalField<MapEntries<UnparsedRange>>,
    pub(super) schedule: OptionalField<String>,
    pub(super) evidence: OptionalField<String>,
}

/// The unparsed range of expected values for a quantity, such as `30%..45%` or `4..8`.
pub(super) struct UnparsedRange(pub(super) String);

/// Comma-separated node or group names, such as `A,B`.
pub(super) struct CommaSeparatedNames(pub(super) String);

/// The two sides of a link: `A,B -> C`.
pub(super) struct LinkEndpoints(pub(super) String);

/// The sides of a partition: `A,B | C`.
pub(super) struct PartitionGroups(pub(super) String);

/// The keyword `all`. An empty value is also accepted.
pub(super) struct AllKeyword;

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
