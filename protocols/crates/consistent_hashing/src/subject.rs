//! Declares the operations, properties and fault model that `consistent_hashing` scenarios can use.

use sim_protocol_parts::operations::below;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyConsistency;

use super::wire::{Request, Weight};
use super::{
    AccurateMovedKeyCount, AtMostOnceMembershipChanges, Config, DistinctReplicas, Flaw, KEEPER,
    MembershipDurability, MinimalKeyMovement, RingManager,
};

/// Registers the consistent hash ring with the simulator, as `protocol: consistent_hashing`.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct ConsistentHashingSubject;

impl Subject for ConsistentHashingSubject {
    type Protocol = RingManager;
    type Client = SingleReplyClient<RingManager>;

    const NAME: &'static str = "consistent_hashing";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "an MD5 hash ring with virtual nodes: replicas are on distinct \
                                   servers, and membership changes move few keys";
    const ROLES: &'static [&'static str] = &["keeper", "spare"];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["add", "remove", "replicas", "distribution"],
        draw,
        parse: |text, _| text.parse(),
        parse_reply: str::parse,
        ..OperationTable::NONE
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = &[
        point("server_added", "a server was added to the ring"),
        point("server_removed", "a server was removed from the ring"),
    ];
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .needs(RequiredNodes::Nodes(&[KEEPER.0]))
        .cluster_sizes(&[2])
        .varies(&[("virtual_nodes", &["1"]), ("replicas", &["1", "2"])])
        .configured(&[("virtual_nodes", "10"), ("keys", "50")]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.first_node_decides("keys", |config| config.keys);
        review.first_node_decides("virtual_nodes", |config| config.virtual_nodes);
        review.first_node_decides("replicas", |config| config.replicas);
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Generates a random request, choosing from eight servers with weights between 0.5 and 2.
fn draw(operation: usize, scope: ArgumentLimits, _: RequestId, draw: &mut KeyedRng) -> Request {
    let server = format!("server{}", 1 + draw.below(8));
    match operation {
        0 => Request::Add(server, Weight { thousandths: 500 * (1 + below(4, draw)) }),
        1 => Request::Remove(server),
        2 => Request::Replicas(format!("key_{}", below(scope.keys, draw))),
        _ => Request::Distribution,
    }
}

const PROPERTIES: &[Property<ConsistentHashingSubject>] = &[
    Property::invariant::<DistinctReplicas>(),
    Property::invariant::<MinimalKeyMovement>(),
    Property::invariant::<AccurateMovedKeyCount>(),
    Property::invariant::<AtMostOnceMembershipChanges>(),
    Property::invariant::<MembershipDurability>(),
    Property::always::<ReplyConsistency<Request>>(
        "reply_matches_state",
        "every reply matches the state of the ring",
    ),
];
