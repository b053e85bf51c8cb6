//! The subject `mvcc`: transactions over versions.

use sim_core::protocol::Cluster;
use sim_core::subject::{self, OperationsOf, Point, Property, Subject};

use super::client::{OPERATIONS, Session};
use super::flaw::Flaw;
use super::wire::{Message, Timer};
use super::{
    Collected, Config, FirstCommitterWins, Mvcc, NoFalseConflict, OpenSnapshotsAreKept, Request,
    SnapshotReads,
};
use sim_protocol_parts::replies::ReplyFits;
use sim_protocol_parts::tables::point;

/// A store that keeps versions.
#[derive(Clone, Copy, Debug)]
pub struct MultiVersionStore;

impl Subject for MultiVersionStore {
    type Protocol = Mvcc;
    type Client = Session;

    const NAME: &'static str = "mvcc";
    const PROMISE: &'static str =
        "transactions that read from snapshots; of two that write one key, the second is refused";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["primary", "replica"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const POINTS: &'static [Point] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    /// The primary, which serves reads too.
    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }
}

const POINTS: &[Point] = &[
    point("read_the_past", "a read returned the value of an older time than the last commit"),
    point("read_waited", "a replica had not reached the time of a read"),
    point("conflict", "a transaction was refused, because another one had written the same key"),
    point("committed_before", "the primary got a commit again that it had answered"),
    point("aborted", "a client aborted its transaction"),
    point("expired", "a read or a commit came too late for its snapshot"),
    point("too_old", "a transaction lasted so long that its snapshot is not kept for it any more"),
    point("primary_back", "the primary restarted after a crash"),
    point("replica_back", "a replica restarted with commits from its disk"),
];

const PROPERTIES: &[Property<MultiVersionStore>] = &[
    Property::always::<SnapshotReads>(
        "snapshot_reads",
        "each read returns the value of the last commit up to its time",
    ),
    Property::always::<FirstCommitterWins>(
        "first_committer_wins",
        "no transaction writes a key that another one has written since its start",
    ),
    Property::always::<NoFalseConflict>(
        "no_false_conflict",
        "a transaction is refused only for a key that another one has written since its start",
    ),
    Property::always::<OpenSnapshotsAreKept>(
        "open_snapshots_are_kept",
        "no version that an open transaction may read is collected",
    ),
    Property::always::<ReplyFits<Request>>(
        "reply_fits",
        "each reply is what the node has in that snapshot, or the outcome of the transaction",
    ),
    Property::eventually::<Collected>(
        "collected",
        "in the end no node has versions that no transaction needs",
    ),
];
