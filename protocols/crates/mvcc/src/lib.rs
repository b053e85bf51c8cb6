//! Multi-version concurrency control: transactions read from snapshots, and versions that no snapshot needs are garbage
//! collected (Bernstein and Goodman 1983; Berenson et al. 1995).
//!
//! `README.md`, which `sim list mvcc` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! A transaction reads, writes and deletes keys interactively. It sees a consistent snapshot and its own writes. If two
//! concurrent transactions write the same key, the first to commit succeeds and the other is rejected (*snapshot
//! isolation*). The snapshot includes every commit that was acknowledged before the transaction began. Write skew is
//! possible.
//!
//! # How it works
//!
//! Each commit has a sequence number, which serves as its timestamp. The first node is the *primary*, which assigns
//! these numbers. It rejects a transaction if a concurrent transaction has already written one of the same keys. All
//! other nodes are *replicas*. They apply the commits in the same order, and can serve reads at any timestamp up to the
//! last commit they applied. The client buffers its writes until it commits.
//!
//! Each key has a list of *versions*. A version can be garbage collected once no open transaction can see it. The
//! primary tracks the open transactions and sends the replicas the *horizon*, which is the timestamp of the oldest
//! snapshot in use. A transaction is no longer tracked after the primary crashes or the `snapshot_ttl` timeout expires.
//! Once that transaction's snapshot has been garbage collected, its reads and its commit are rejected.
//!
//! # Differences from the papers
//!
//! * The primary checks for conflicts at commit time, and never blocks a writer.
//! * The commit log is never truncated, so that replicas can always catch up from it.

mod checks;
mod client;
mod config;
mod early;
mod flaw;
mod highlight;
mod primary;
mod renames;
mod replica;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod versions;
mod wire;

use sim_protocol_parts::prelude::*;

use self::versions::VersionLookup;

pub use self::checks::{
    EventualGarbageCollection, FirstCommitterWins, NoFalseConflict, OpenSnapshotRetention,
    SnapshotReadConsistency,
};
pub use self::client::{ClientSession, Operation, OperationResult};
pub use self::config::Config;
pub use self::flaw::Flaw;
pub use self::primary::Primary;
pub use self::replica::Replica;
pub use self::subject::MvccSubject;
pub use self::versions::VersionStore;
pub use self::wire::{Commit, Message, Reply, Request, Timer, Timestamp, Value};

sim_protocol_parts::engine!(MvccSubject);

/// The ID of the primary, which is always the first node.
pub const PRIMARY: NodeId = NodeId(0);

/// A node: the primary or a replica.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum MvccNode {
    /// The primary, which orders commits and detects conflicts.
    Primary(Primary),
    /// A replica, which copies the primary's commits and serves reads.
    Replica(Replica),
}

impl MvccNode {
    /// Returns the versions stored on this node.
    #[must_use]
    pub const fn versions(&self) -> &VersionStore {
        match self {
            Self::Primary(primary) => &primary.versions,
            Self::Replica(replica) => &replica.versions,
        }
    }
}

/// Answers a read from the snapshot `at`. The node must already have installed every commit up to that timestamp.
fn answer(
    cx: &mut Context<MvccNode>,
    versions: &VersionStore,
    id: RequestId,
    key: Key,
    at: Timestamp,
) {
    if at < versions.latest() {
        cx.reached("old_version_read");
    }
    match versions.read(key, at) {
        VersionLookup::Visible(value) => cx.reply(id, Reply::Found { key, at, value }),
        VersionLookup::Collected => {
            cx.reached("expired");
            cx.reply(id, Reply::Expired);
        }
    }
}

impl Protocol for MvccNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Commit;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        match me {
            PRIMARY => Self::Primary(Primary::new(config)),
            _ => Self::Replica(Replica::new(config)),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Commit>) {
        for commit in found.records() {
            match self {
                Self::Primary(primary) => primary.restore(commit),
                Self::Replica(replica) => replica.restore(&commit),
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        match self {
            Self::Primary(primary) => primary.on_restart(cx),
            Self::Replica(replica) => {
                if replica.versions.latest() > Timestamp(0) {
                    cx.reached("replica_restarted");
                }
                replica.pull(cx);
            }
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Self::Primary(primary), Message::Pull(known)) => primary.on_pull(cx, from, known),
            (Self::Replica(replica), Message::Push { commits, horizon }) => {
                replica.on_push(cx, &commits, horizon);
            }
            // Ignore messages meant for another role.
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Self::Primary(primary), Timer::Age(client)) => {
                primary.on_transaction_timeout(cx, client)
            }
            (Self::Replica(replica), Timer::Pull) => replica.pull(cx),
            _ => {}
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match (self, request) {
            (Self::Primary(primary), Request::Begin) => primary.on_begin(cx, id),
            (Self::Primary(primary), Request::Commit { start, writes }) => {
                primary.on_commit(cx, id, start, writes);
            }
            (Self::Primary(primary), Request::Abort) => primary.on_abort(cx, id),
            (Self::Primary(primary), Request::Read { key, at }) => {
                if at > primary.versions.latest() {
                    return cx.reply(id, Reply::Early);
                }
                answer(cx, &primary.versions, id, key, at);
            }
            (Self::Replica(replica), Request::Read { key, at }) => replica.on_read(cx, id, key, at),
            (Self::Replica(_), _) => cx.redirect(id, Some(PRIMARY)),
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Primary(_) => "primary",
            Self::Replica(_) => "replica",
        }
    }
}
