//! Declares the operations, properties and fault model that `percolator` scenarios can use.

use sim_core::history::Value;
use sim_core::internal::check::consistency::{ConsistencyModel, RequiredOrder};
use sim_protocol_parts::early::DurabilityChecker;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;
use sim_protocol_parts::transactions::{self, consistent};

use super::flaw::Flaw;
use super::wire::{Message, Timer};
use super::{
    AtomicCommit, Config, EventualLockRelease, FirstCommitterWins, LockDurability,
    MonotonicTimestamps, PercolatorNode, TransactionClient,
};

/// A store of lists that transactions read and append to under snapshot isolation.
#[derive(Clone, Copy, Debug)]
pub struct PercolatorSubject;

impl Subject for PercolatorSubject {
    type Protocol = PercolatorNode;
    type Client = TransactionClient;

    const NAME: &'static str = "percolator";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str =
        "atomic transactions across many nodes, each reading from a single snapshot";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const OPERATIONS: OperationsOf<Self> = transactions::OPERATIONS_WITH_SORTED_RESULTS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const UNCHECKED_REQUESTS: &'static [CoveragePoint] = UNCHECKED_REQUESTS;
    const CLIENT_DISCARDS_WRONG_REPLIES: bool = true;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // Each key is stored on only one node.
        .needs(RequiredNodes::All)
        .cluster_sizes(&[1, 2, 3, 4, 5])
        .varies(&[("lock_ttl", &["50ms", "1s"]), ("max_versions", &["2", "20"])])
        // Allow a long response time, because conflicts are not resolved fairly. With slow disks, the same transaction
        // can lose one conflict after another for more than 2 seconds.
        .answers_within(Duration::from_secs(5))
        .does_not_guarantee(&["serializable"]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn quorum(cluster: &Cluster<Config>) -> usize {
        cluster.len()
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            // A lock must last for two round trips, in which the client gets a commit timestamp and then commits.
            let timeout = Duration::from_nanos(config.lock_ttl.as_nanos() / 2);
            model.times_out_after(timeout).waits_for(config.lock_ttl)
        })
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        read_back::transaction(object)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// The requests whose replies are not checked by any property, each with an explanation of why.
const UNCHECKED_REQUESTS: &[CoveragePoint] = &[
    point("Commit", "a client ignores a reply that belongs to another transaction"),
    point("Read at", "a client ignores a reply that belongs to another transaction"),
];

const POINTS: &[CoveragePoint] = &[
    point("read_waited", "a read had to wait for a lock"),
    point(
        "old_version_read",
        "a read returned an older version, as of the start of its transaction",
    ),
    point("snapshot_too_old", "a read needed a version that had already been discarded"),
    point("found_locked", "a transaction tried to write a key that was locked"),
    point(
        "write_conflict",
        "a transaction tried to write a key that had been written since it started",
    ),
    point("prewritten_too_late", "a transaction tried to lock keys after it was aborted"),
    point("committed_too_late", "a client tried to commit an aborted transaction"),
    point(
        "transaction_timed_out",
        "a transaction was aborted because its client did not commit in time",
    ),
    point("in_doubt", "a node asked another node for the outcome of a transaction"),
    point(
        "unknown_transaction_queried",
        "a node was queried about a transaction of which it had no record",
    ),
    point("restarted_with_locks", "a node restarted after a crash with a lock on its disk"),
    point("oracle_restarted", "the timestamp oracle restarted after a crash"),
];

const PROPERTIES: &[Property<PercolatorSubject>] = &[
    Property::invariant::<MonotonicTimestamps>(),
    Property::invariant::<AtomicCommit>(),
    Property::invariant::<LockDurability>(),
    Property::invariant::<FirstCommitterWins>(),
    Property::of_the_history(
        "snapshot_isolation",
        "each transaction reads from one snapshot, which includes every transaction that \
         returned before it started",
        || consistent(ConsistencyModel::Snapshot, RequiredOrder::Time),
    ),
    Property::of_the_history(
        "serializable",
        "transactions appear to run one at a time (guaranteed only if they all lock the \
         keys that they read)",
        || consistent(ConsistencyModel::Serializable, RequiredOrder::Time),
    ),
    Property::liveness::<EventualLockRelease>(),
    Property::invariant::<DurabilityChecker<PercolatorNode>>(),
];
