//! The subject `mvcc`: transactions over versions.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyFits;

use super::client::{OPERATIONS, Session};
use super::flaw::Flaw;
use super::wire::{Message, Timer};
use super::{
    Collected, Config, FirstCommitterWins, Mvcc, NoFalseConflict, OpenSnapshotsAreKept, Request,
    SnapshotReads,
};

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
    Property::invariant::<SnapshotReads>(),
    Property::invariant::<FirstCommitterWins>(),
    Property::invariant::<NoFalseConflict>(),
    Property::invariant::<OpenSnapshotsAreKept>(),
    Property::always::<ReplyFits<Request>>(
        "reply_fits",
        "each reply is what the node has in that snapshot, or the outcome of the transaction",
    ),
    Property::goal::<Collected>(),
];
