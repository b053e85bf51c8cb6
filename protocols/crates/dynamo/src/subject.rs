//! Declares the operations, properties and fault model that `dynamo` scenarios can use.

use sim_core::history::Value;
use sim_core::subject::NodeByName;
use sim_protocol_parts::client::StickyClient;
use sim_protocol_parts::early::{DurabilityChecker, NoStaleQuorumReplies};
use sim_protocol_parts::kv;
use sim_protocol_parts::operations::{node_after, parse_node};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;
use sim_protocol_parts::weak_stores;
use sim_protocol_parts::words::split_words;

use super::flaw::Flaw;
use super::quantities::{QUANTITIES, THEORETICAL_VALUES};
use super::wire::{Message, Timer};
use super::{
    CausalContext, ClientOperation, Config, ConsistencyLevel, DynamoNode, FullReplication,
    MonotonicReplicaState, NoDeadMembers, NoLostUpdates, NoReadsOfRejectedWrites,
    NoStaleQuorumReads, OperationResult, Request, RingAgreement, UniqueWriteVersions,
    WeightedPlacement, WriteDurability,
};

/// Registers the Dynamo-style key-value store with the simulator, as `protocol: dynamo`.
#[derive(Clone, Copy, Debug)]
pub struct DynamoSubject;

impl Subject for DynamoSubject {
    type Protocol = DynamoNode;
    type Client = StickyClient<ClientOperation, CausalContext>;

    const NAME: &'static str = "dynamo";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "a sharded, replicated store in which each request chooses \
         between consistency and availability";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["member", "spare"];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &[
            "put",
            "get",
            "delete",
            "put at one",
            "get at one",
            "put at all",
            "get at all",
            "add",
            "remove",
        ],
        orders: 2,
        draw,
        parse,
        parse_reply: OperationResult::parse,
        reading: |_, request, result| match request.ask {
            ClientOperation::Command { command, .. } => {
                Some(kv::reading(&command, result.and_then(OperationResult::output).as_ref()))
            }
            ClientOperation::Add(_) | ClientOperation::Remove(_) => None,
        },
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const OPT_IN_PROPERTIES: &'static [&'static str] = weak_stores::OPT_IN;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const UNCHECKED_REQUESTS: &'static [CoveragePoint] = UNCHECKED_REQUESTS;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const THEORETICAL_VALUES: &'static [TheoreticalValue<Self>] = THEORETICAL_VALUES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // A request `at all` waits for every replica of its key.
        .needs(RequiredNodes::All)
        .cluster_sizes(&[3, 4, 5, 7])
        .varies(&[
            ("virtual_nodes", &["1", "16"]),
            ("random_ring", &["true"]),
            ("failover_after", &["600ms", "1h"]),
            ("timeout", &["100ms", "400ms"]),
            ("interval", &["20ms", "100ms", "500ms"]),
        ])
        .may_not_answer(&["add", "remove"])
        .recovers_from(&["add", "remove"]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    /// Returns 1, because a request at consistency level `one` needs only a single replica.
    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        let nodes = review.cluster().size();
        review.at_most(
            "replicas",
            |config| config.replicas.get(),
            nodes,
            "each replica needs a node of its own",
        );
        review.shared("replicas", |config| config.replicas);
        review.shared("random_ring", |config| config.random_ring);
        review.shared("failover_after", |config| config.failover_after);
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            let model = model.waits_for(config.timeout).settles_within(50, config.interval);
            // Sloppy read and write quorums need not overlap.
            if config.sloppy { model.does_not_guarantee(&["no_stale_quorum_reads"]) } else { model }
        })
    }

    fn data_accesses(
        _: RequestId,
        request: &Request,
        result: Option<&OperationResult>,
    ) -> Vec<DataAccess> {
        let ClientOperation::Command { command, level } = request.ask else { return Vec::new() };
        let found = result.and_then(OperationResult::values);
        // A single replica may be missing any write, so reading it does not show that the data is still there.
        let found = found.filter(|_| level >= ConsistencyLevel::Quorum);
        vec![read_back::sibling_access(&command, found.as_deref())]
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        let command = read_back::get(object)?;
        Some(ClientOperation::Command { command, level: ConsistencyLevel::Quorum })
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Generates a random operation. Membership changes never involve the first node.
fn draw(
    operation: usize,
    scope: ArgumentLimits,
    id: RequestId,
    draw: &mut KeyedRng,
) -> ClientOperation {
    let (name, level) = match DynamoSubject::OPERATIONS.names[operation] {
        "add" => return ClientOperation::Add(node_after(1, scope, draw)),
        "remove" => return ClientOperation::Remove(node_after(1, scope, draw)),
        name => split_level(name).unwrap_or((name, ConsistencyLevel::Quorum)),
    };
    let kind = kv::OPERATIONS.names.iter().position(|known| *known == name);
    let command =
        kv::draw(kind.expect("the remaining operations are key-value commands"), scope, id, draw);
    ClientOperation::Command { command, level }
}

/// Splits text such as `put x 1 at one` into a command and a consistency level.
fn split_level(text: &str) -> Option<(&str, ConsistencyLevel)> {
    let (command, name) = text.rsplit_once(" at ")?;
    let (_, level) = ConsistencyLevel::ALL
        .into_iter()
        .find(|(known, _)| known.eq_ignore_ascii_case(name.trim()))?;
    Some((command, level))
}

/// Parses an operation in a scenario's client script. The consistency level defaults to `quorum`.
fn parse(text: &str, node: NodeByName<'_>) -> Result<ClientOperation, String> {
    const HELP: &str = "write `put x 1`, `get x` or `delete x`, optionally followed by \
         `at one`, `at quorum` or `at all`; or write `add D` or `remove A`";
    let (order, level) = match *split_words(text) {
        [_, .., "at", _] => split_level(text).ok_or(HELP)?,
        _ => (text, ConsistencyLevel::Quorum),
    };
    match *split_words(order) {
        ["add", name] if order == text => parse_node(name, node).map(ClientOperation::Add),
        ["remove", name] if order == text => parse_node(name, node).map(ClientOperation::Remove),
        ["put", _, _, ..] | ["get" | "delete", _] => {
            Ok(ClientOperation::Command { command: kv::parse_command(order)?, level })
        }
        _ => Err(HELP.into()),
    }
}

/// The operations whose replies are not checked by any property, each with an explanation.
const UNCHECKED_REQUESTS: &[CoveragePoint] = &[
    point("get at one", "a single replica may be missing any write"),
    point("get at one seen", "a single replica may be missing any write"),
];

const POINTS: &[CoveragePoint] = &[
    point(
        "siblings_created",
        "a write was stored alongside a concurrent value that its client had not seen",
    ),
    point("duplicate_request", "a client retried a request that had already completed"),
    point("read_repair", "a read found a stale replica (read repair)"),
    point("hinted_handoff", "fallback nodes were asked to stand in for unresponsive replicas"),
    point(
        "handed_over",
        "a node dropped a key that it did not own, after handing it over \
         to all of the key's replicas",
    ),
    point("caught_up", "a node received writes that it had missed"),
    point("stale_ring_rejected", "a replica rejected a coordinator that was using an older ring"),
    point("moved", "a membership change completed"),
    point(
        "removal_refused",
        "a removal was refused because it would leave fewer members than replicas",
    ),
    point("failed_over", "an unresponsive member was removed from the ring automatically"),
    point("member_rejoined", "a member that had been removed as unresponsive rejoined the ring"),
];

const PROPERTIES: &[Property<DynamoSubject>] = &[
    Property::of_the_history(
        "no_stale_quorum_reads",
        "a quorum read reflects every earlier quorum write and \
         read, and returns no overwritten value",
        || Box::new(NoStaleQuorumReads),
    ),
    Property::of_the_history(
        "refused_has_no_effect",
        "the value of a refused write is never read",
        || Box::new(NoReadsOfRejectedWrites),
    ),
    Property::invariant::<WriteDurability>(),
    Property::invariant::<MonotonicReplicaState>(),
    Property::invariant::<NoLostUpdates>(),
    Property::invariant::<UniqueWriteVersions>(),
    Property::invariant::<RingAgreement>(),
    Property::invariant::<WeightedPlacement>(),
    Property::liveness::<FullReplication>(),
    Property::liveness::<NoDeadMembers>(),
    Property::invariant::<DurabilityChecker<DynamoNode>>(),
    Property::invariant::<NoStaleQuorumReplies<DynamoNode>>(),
    weak_stores::linearizability(|| {
        weak_stores::checker(
            |request: &Request| match request.ask {
                ClientOperation::Command { command, .. } => Some(command),
                ClientOperation::Add(_) | ClientOperation::Remove(_) => None,
            },
            |result: &OperationResult| result.values().unwrap_or_default(),
        )
    }),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_print_as_they_are_parsed() {
        let node = |name: &str| (name == "D").then_some(NodeId(3));
        let printed = |text| parse(text, &node).map(|ask| format!("{ask:?}"));
        for text in ["put x 1 at one", "get k3 at all", "delete y at quorum"] {
            assert_eq!(printed(text), Ok(text.into()));
        }
        assert_eq!(printed("get x"), Ok("get x at quorum".into()));
        assert_eq!(printed("add D"), Ok("add n3".into()));
        assert_eq!(printed("remove E"), Err("unknown node `E`".into()));
        for text in ["get x at two", "get x at", "cas x 1 2", "put x at one", ""] {
            assert!(printed(text).is_err_and(|help| help.starts_with("write `put x 1`")), "{text}");
        }
        assert_eq!(printed("put key1 1 at one"), Ok("put key1 1 at one".into()));
        assert_eq!(printed("put x dark at QUORUM"), Ok("put x dark at quorum".into()));
        for text in ["done", "nothing", "5", "5 and 7"] {
            assert_eq!(format!("{:?}", OperationResult::parse(text).expect(text)), text);
        }
        assert_eq!(OperationResult::parse("7 and 5"), OperationResult::parse("5 and 7"));
        assert!(OperationResult::parse("5 or 7").is_err());
    }

    #[test]
    fn random_operations_match_their_names() {
        let scope = ArgumentLimits { keys: 1, nodes: 3 };
        let id = RequestId { client: ClientId(0), number: 1 };
        let mut chance = sim_core::internal::rng::RngKey::new(1).draw();
        let drawn: Vec<String> = (0..DynamoSubject::OPERATIONS.usual())
            .map(|kind| format!("{:?}", draw(kind, scope, id, &mut chance)))
            .collect();
        assert_eq!(drawn[..2], ["put x 1000001 at quorum", "get x at quorum"]);
        assert_eq!(
            drawn[3..],
            ["put x 1000001 at one", "get x at one", "put x 1000001 at all", "get x at all",]
        );
    }
}
