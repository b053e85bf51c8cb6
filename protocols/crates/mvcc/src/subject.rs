//! Declares the operations, properties and fault model that `mvcc` scenarios can use.

use sim_protocol_parts::early::{DurabilityChecker, NoMissingTimers};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyConsistency;

use super::client::{ClientSession, OPERATIONS, OperationResult};
use super::flaw::Flaw;
use super::wire::{Message, Timer};
use super::{
    Config, EventualGarbageCollection, FirstCommitterWins, MvccNode, NoFalseConflict,
    OpenSnapshotRetention, PRIMARY, Request, SnapshotReadConsistency,
};

/// Makes the multi-version store available to scenarios as `protocol: mvcc`. The store provides snapshot isolation.
#[derive(Clone, Copy, Debug)]
pub struct MvccSubject;

impl Subject for MvccSubject {
    type Protocol = MvccNode;
    type Client = ClientSession;

    const NAME: &'static str = "mvcc";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "snapshot isolation: transactions read from snapshots, and the \
         first of two conflicting writers to commit wins";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["primary", "replica"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const REPLY_KINDS: subject::ReplyKindsOf<Self> =
        &[("committed", |result| matches!(result, OperationResult::Committed(_)))];
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .needs(RequiredNodes::Nodes(&[PRIMARY.0]))
        .cluster_sizes(&[1, 2, 3, 5])
        .varies(&[("snapshot_ttl", &["200ms", "1s"])]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    /// Returns 1, because the primary can serve every request even if all the replicas are down.
    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster
            .configs()
            .iter()
            .fold(Self::FAULT_MODEL, |model, config| model.settles_within(2, config.snapshot_ttl))
    }

    fn is_failure(result: &OperationResult) -> bool {
        matches!(result, OperationResult::Conflict | OperationResult::Expired)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const POINTS: &[CoveragePoint] = &[
    point(
        "old_version_read",
        "a read returned a value from a snapshot older than the latest commit",
    ),
    point(
        "read_waited",
        "a read waited because its replica had not yet reached the requested snapshot",
    ),
    point("conflict", "a transaction was refused because another one had written the same key"),
    point(
        "duplicate_commit",
        "the primary received a retry of a commit that it had already answered",
    ),
    point("aborted", "a client aborted its transaction"),
    point("expired", "a read or a commit arrived after its snapshot had expired"),
    point(
        "snapshot_too_old",
        "a transaction stayed open for so long that its snapshot was no longer retained",
    ),
    point("primary_restarted", "the primary restarted after a crash"),
    point("replica_restarted", "a replica restarted and recovered commits from its disk"),
];

const PROPERTIES: &[Property<MvccSubject>] = &[
    Property::invariant::<SnapshotReadConsistency>(),
    Property::invariant::<FirstCommitterWins>(),
    Property::invariant::<NoFalseConflict>(),
    Property::invariant::<OpenSnapshotRetention>(),
    Property::always::<ReplyConsistency<Request>>(
        "reply_matches_state",
        "every reply matches the node's data in that snapshot, or the outcome of the transaction",
    ),
    Property::of::<EventualGarbageCollection>(CheckerFactory::Liveness(|cluster| {
        Box::new(EventualGarbageCollection::for_cluster(cluster))
    })),
    Property::invariant::<DurabilityChecker<MvccNode>>(),
    Property::invariant::<NoMissingTimers<MvccNode>>(),
];
