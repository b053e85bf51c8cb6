//! Multi-version concurrency control: transactions read from snapshots, and old versions are collected behind the
//! oldest snapshot in use (Bernstein and Goodman 1983; Berenson et al. 1995).
//!
//! # Guarantees
//!
//! A transaction reads, writes and deletes keys, one step after another. It reads the values of one moment, and its
//! own writes. Of two concurrent transactions that write the same key the first to commit succeeds, and the other one
//! is refused and told so (*snapshot isolation*). The snapshot has every commit that was answered before the
//! transaction began. Write skew is possible.
//!
//! # How it works
//!
//! Each commit has a number, which serves as the time. The first node is the *primary*: it numbers the commits, and
//! refuses a transaction if another one has written one of its keys since its start (`primary`). All others are
//! *replicas*: they install the commits in the same order, and serve reads of any time that they have reached
//! (`replica`). The client keeps the writes of its transaction until it commits (`client`).
//!
//! Each key has its *versions*. A version that no open transaction can see is garbage (`versions`). The primary knows
//! the open transactions, and tells the replicas the oldest snapshot in use. It forgets them in a crash, and after
//! `patience`. Such a transaction is refused when it reads what is collected, and when it commits.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks; messages are lost, delayed, duplicated and reordered. No node is
//! Byzantine. While the primary is down no transaction begins or ends. Clocks decide nothing but how long a forgotten
//! transaction holds up the collection.
//!
//! # Differences from the papers
//!
//! * The primary checks for conflicts at the commit, and never blocks a writer.
//! * The log of all commits is kept for the replicas.
//!
//! # Read first
//!
//! Philip Bernstein and Nathan Goodman, *Multiversion Concurrency Control: Theory and Algorithms* (TODS 1983). Hal
//! Berenson et al., *A Critique of ANSI SQL Isolation Levels* (SIGMOD 1995), §4.2.

mod checks;
mod client;
mod config;
mod early;
mod flaw;
mod primary;
mod replica;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod versions;
mod wire;

use sim_protocol_parts::prelude::*;

use self::versions::Past;

pub use self::checks::{
    Collected, FirstCommitterWins, NoFalseConflict, OpenSnapshotsAreKept, SnapshotReads,
};
pub use self::client::{Operation, Session, Told};
pub use self::config::Config;
pub use self::flaw::Flaw;
pub use self::primary::Primary;
pub use self::replica::Replica;
pub use self::subject::MultiVersionStore;
pub use self::versions::Versions;
pub use self::wire::{Commit, Message, Reply, Request, Timer, Timestamp, Value};

sim_protocol_parts::engine!(MultiVersionStore);

/// The primary: the first node.
pub const PRIMARY: NodeId = NodeId(0);

/// A node, in one of the two roles.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Mvcc {
    /// It orders the commits.
    Primary(Primary),
    /// It has a copy of all versions.
    Replica(Replica),
}

impl Mvcc {
    /// The versions that it has.
    #[must_use]
    pub const fn versions(&self) -> &Versions {
        match self {
            Self::Primary(primary) => &primary.versions,
            Self::Replica(replica) => &replica.versions,
        }
    }
}

/// Answers a read of a time that the node has reached.
fn answer(cx: &mut Context<Mvcc>, versions: &Versions, id: RequestId, key: Key, at: Timestamp) {
    if at < versions.latest() {
        cx.reached("read_the_past");
    }
    match versions.read(key, at) {
        Past::Was(value) => cx.reply(id, Reply::Found { key, at, value }),
        Past::Collected => {
            cx.reached("expired");
            cx.reply(id, Reply::Expired);
        }
    }
}

impl Protocol for Mvcc {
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

    fn restore(&mut self, found: Recovered<Commit>) {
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
                    cx.reached("replica_back");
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
            // Meant for the other role.
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Self::Primary(primary), Timer::Age(client)) => primary.on_age(cx, client),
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

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Primary(_) => "primary",
            Self::Replica(_) => "replica",
        }
    }
}
