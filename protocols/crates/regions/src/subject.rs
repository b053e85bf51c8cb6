//! Declares the operations, properties and fault model that `regions` scenarios can use.

use sim_core::history::{Access, GenericOperation, Value};
use sim_core::subject::NodeByName;
use sim_protocol_parts::client::StickyClient;
use sim_protocol_parts::early::{DurabilityChecker, NoStaleQuorumReplies};
use sim_protocol_parts::kv::{self, Command, parse_key, parse_output, value_of};
use sim_protocol_parts::operations::{below, parse_node};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;
use sim_protocol_parts::words::split_words;

use super::checks::EpochPromiseSafety;
use super::flaw::Flaw;
use super::placement::RegionMap;
use super::wire::{Message, Timer};
use super::{
    Atomicity, BoundedStaleness, ClientOperation, ClientSession, CommittedLogAgreement, Config,
    DataResidency, EventualReplication, LeaseExclusivity, LinearizabilityChecker,
    MultiRegionDurability, OneLeaseholderPerEpoch, OneShardPerRow, ReadYourWrites, Reply, Request,
    Server, Version,
};

/// The `regions` protocol: a multi-region database.
#[derive(Clone, Copy, Debug)]
pub struct RegionsSubject;

/// The maximum staleness that a randomly generated read accepts from a replica.
const BOUND: Duration = Duration::from_secs(1);

impl Subject for RegionsSubject {
    type Protocol = Server;
    type Client = StickyClient<ClientOperation, ClientSession>;

    const NAME: &'static str = "regions";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "a multi-region database in which acknowledged writes survive the loss of one region";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["home", "replica"];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["put", "get", "get nearby", "put async", "put both", "move", "split"],
        orders: 1,
        draw,
        parse,
        parse_reply: |text| Ok(Reply { output: parse_output(text)?, version: Version::default() }),
        reading,
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // Exclude stopped clocks, because a lease can only expire if clocks keep running.
        .without(&[FaultClass::StoppedClocks])
        // A row may be pinned to any region, or moved to any node.
        .needs(RequiredNodes::All)
        .needs_every_node_for(&["move"])
        .cluster_sizes(&[3, 4, 5, 6])
        .varies(&[
            ("pinned", &["1"]),
            ("lease", &["300ms", "1s"]),
            ("overload_threshold", &["40%", "100%"]),
        ])
        .may_not_answer(&["split"])
        .recovers_from(&["split"])
        .keeps_members_after(&["split"])
        .answers_within(Duration::from_secs(3));
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn quorum(cluster: &Cluster<Config>) -> usize {
        RegionMap::new(NodeId(0), cluster).quorum()
    }

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        let cluster = review.cluster();
        let nodes = || (0..cluster.size()).map(NodeId);
        let regions = RegionMap::new(NodeId(0), cluster).regions();
        let are_named = nodes().any(|node| cluster.region(node).is_some());
        let used = |config: &Config| {
            if are_named { regions } else { config.regions.clamp(1, cluster.size()) }
        };
        if are_named {
            let reason = "the regions are those that the nodes specify";
            review.ignored("regions", |config| config.regions != regions, reason);
        } else {
            let reason = "there is at least one region, and each region needs a node";
            review.replaced("regions", |config| (config.regions, used(config)), reason);
        }
        review.at_most("pinned", |config| config.pinned, regions, "there are no more regions");
        review.shared("regions", used);
        review.shared("pinned", |config| config.pinned);
        review.shared("lease", |config| config.lease);
        if let Some(node) = nodes().find(|node| are_named && cluster.region(*node).is_none()) {
            let reason = "a node without a region cannot be the leaseholder of any row, and its replicas \
                  do not count towards any region";
            review.remark(node, subject::ConfigDiagnosticKind::NoRegion, reason);
        }
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        let has_spare = RegionMap::new(NodeId(0), cluster).survives_any_loss();
        let model =
            Self::FAULT_MODEL.survives_sole_loss(0..if has_spare { cluster.size() } else { 0 });
        cluster.configs().iter().fold(model, |model, config| {
            // A lease counts from when it is requested, so it must cover that round trip and the one that renews it.
            let round_trip = Duration::from_nanos(config.lease.as_nanos() / 2);
            model.times_out_after(round_trip).waits_for(config.lease)
        })
    }

    /// An asynchronous write may be lost by design, so this leaves the detection of losses to `linearizable`, which tells
    /// the kinds of writes apart. That checker ignores what a bounded-staleness read returns.
    fn data_accesses(_: RequestId, request: &Request, reply: Option<&Reply>) -> Vec<DataAccess> {
        let change = |key| read_back::access(key, DataEffect::Changes);
        match request.ask {
            ClientOperation::Put(key, _) | ClientOperation::PutAsync(key, _) => vec![change(key)],
            ClientOperation::PutBoth(one, other, _) => vec![change(one), change(other)],
            ClientOperation::Get(key) => DataAccess::all_of(kv::reading(
                &Command::Get { key },
                reply.map(|reply| &reply.output),
            )),
            ClientOperation::GetWithin(key, _) => {
                vec![read_back::access(key, DataEffect::Reads(None))]
            }
            ClientOperation::Move(..) | ClientOperation::Split(_) => Vec::new(),
        }
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        read_back::key_of(object).map(ClientOperation::Get)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Generates a random operation of the given kind.
fn draw(
    operation: usize,
    scope: ArgumentLimits,
    id: RequestId,
    draw: &mut KeyedRng,
) -> ClientOperation {
    let key = Key(below(scope.keys, draw));
    match RegionsSubject::OPERATIONS.names[operation] {
        "put" => ClientOperation::Put(key, value_of(id)),
        "get" => ClientOperation::Get(key),
        "get nearby" => ClientOperation::GetWithin(key, BOUND),
        "put async" => ClientOperation::PutAsync(key, value_of(id)),
        "put both" => match below(scope.keys, draw) {
            other if other < key.0 => ClientOperation::PutBoth(Key(other), key, value_of(id)),
            other if other > key.0 => ClientOperation::PutBoth(key, Key(other), value_of(id)),
            _ => ClientOperation::Put(key, value_of(id)),
        },
        "move" => ClientOperation::Move(key, NodeId(below(scope.nodes, draw))),
        _ => ClientOperation::Split(key),
    }
}

/// Parses an operation in a client script.
fn parse(text: &str, node: NodeByName<'_>) -> Result<ClientOperation, String> {
    const HELP: &str = "write `put x 1`, `put x 1 async`, `put x,y 1`, `get x`, `get x within 1s`, `move x B` or `split x`";
    let words = split_words(text);
    match *words.as_slice() {
        ["put", keys, value] => match keys.split_once(',') {
            None => Ok(ClientOperation::Put(parse_key(keys)?, StoredValue::parse(value)?)),
            Some((one, other)) => {
                let (one, other) = (parse_key(one)?, parse_key(other)?);
                if one == other {
                    return Err("the two rows of a transaction must be different".into());
                }
                Ok(ClientOperation::PutBoth(
                    one.min(other),
                    one.max(other),
                    StoredValue::parse(value)?,
                ))
            }
        },
        ["put", key, value, "async"] => {
            Ok(ClientOperation::PutAsync(parse_key(key)?, StoredValue::parse(value)?))
        }
        ["get", key] => Ok(ClientOperation::Get(parse_key(key)?)),
        ["get", key, "within", ..] => {
            let bound: Duration =
                words[3..].join(" ").parse().map_err(|error| format!("{error}"))?;
            Ok(ClientOperation::GetWithin(parse_key(key)?, bound))
        }
        ["move", key, to] => {
            let to = parse_node(to, node)?;
            Ok(ClientOperation::Move(parse_key(key)?, to))
        }
        ["split", key] => Ok(ClientOperation::Split(parse_key(key)?)),
        _ => Err(HELP.into()),
    }
}

/// Describes an operation as register reads and writes, for exported histories.
fn reading(_: RequestId, request: &Request, reply: Option<&Reply>) -> Option<GenericOperation> {
    let command = match request.ask {
        ClientOperation::Put(key, value) | ClientOperation::PutAsync(key, value) => {
            Command::Put { key, value }
        }
        ClientOperation::Get(key) | ClientOperation::GetWithin(key, _) => Command::Get { key },
        ClientOperation::PutBoth(one, other, value) => {
            let value = StoredValue::of(value).generic();
            let write = |key: Key| Access::Write {
                object: Value::Name(format!("{key:?}")),
                value: value.clone(),
            };
            return Some(GenericOperation {
                function: "transaction",
                object: None,
                given: Value::Nil,
                found: None,
                declined: false,
                accesses: Some(vec![write(one), write(other)]),
            });
        }
        ClientOperation::Move(..) | ClientOperation::Split(_) => return None,
    };
    Some(kv::reading(&command, reply.map(|reply| &reply.output)))
}

const POINTS: &[CoveragePoint] = &[
    point("follower_read", "a node served a read from its local replica"),
    point(
        "replica_too_stale",
        "a read was refused because the replica was too stale and no leaseholder was known",
    ),
    point("leaseholder_changed", "a shard got a new leaseholder"),
    point(
        "lease_transferred",
        "a leaseholder handed over a shard, either at a client's request or because it \
         was overloaded",
    ),
    point("shard_split", "a shard was split"),
];

const QUANTITIES: &[MetricDefinition<RegionsSubject>] = &[MetricDefinition {
    name: "busiest_node",
    about: "the busiest node's share of all requests served by leaseholders",
    gauge: MeasurementFn::Share(busiest_node),
}];

fn busiest_node(run: &RunOf<RegionsSubject>) -> (u64, u64) {
    let served: Vec<u64> = run.processes().map(|node| node.served).collect();
    (served.iter().max().copied().unwrap_or(0), served.iter().sum())
}

const PROPERTIES: &[Property<RegionsSubject>] = &[
    Property::invariant::<OneLeaseholderPerEpoch>(),
    Property::invariant::<LeaseExclusivity>(),
    Property::invariant::<CommittedLogAgreement>(),
    Property::invariant::<MultiRegionDurability>(),
    Property::invariant::<EpochPromiseSafety>(),
    Property::invariant::<Atomicity>(),
    Property::invariant::<OneShardPerRow>(),
    Property::invariant::<DataResidency>(),
    Property::of_the_history(
        "linearizable",
        "every operation at a leaseholder appears to take effect at a single instant \
         between its request and its reply",
        || Box::new(LinearizabilityChecker),
    ),
    Property::of_the_history(
        "bounded_staleness",
        "a bounded-staleness read sees every acknowledged write that is older than the \
         staleness bound",
        || Box::new(BoundedStaleness),
    ),
    Property::of_the_history(
        "read_your_writes",
        "a client never reads a value older than one it has already written or read",
        || Box::new(ReadYourWrites),
    ),
    Property::liveness::<EventualReplication>(),
    Property::invariant::<DurabilityChecker<Server>>(),
    Property::invariant::<NoStaleQuorumReplies<Server>>(),
];
