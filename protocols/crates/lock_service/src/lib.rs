//! A lock service that survives its leader: re-entrant locks, leases and fencing tokens in a table that Raft
//! replicates (Burrows 2006, *Chubby*).
//!
//! # Guarantees
//!
//! A lock has one holder, and passes to the clients that wait for it in the order of their requests. No lock is lost
//! when a manager dies, as long as a majority of them is up. A client may acquire a lock again while it holds it, and
//! has to release it as often. A client waits no longer than it wants to, and never in a cycle. A client that is
//! silent for the length of a *lease* loses its locks.
//!
//! Such a client may not know that, and still write what the lock protected. The store rejects that write by its
//! *fencing token*, if a later holder has written before.
//!
//! # How it works
//!
//! The first node is the *store*. All others are *managers*: replicas of a table that has the holder of each lock,
//! the queue for it, and the last request of each client (`table`). Each change of the table is an entry in the log
//! of Raft, and the leader answers when the entry is committed (`manager`).
//!
//! The leader measures leases and time limits by its own clock, and proposes an entry when one is over. So clocks
//! decide when a lock is released, and never which manager believes it. A new leader cannot know when a client was
//! last heard, and begins all leases anew.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks; messages are lost, delayed, duplicated and reordered; clocks are wrong.
//! No node is Byzantine. The store is one node.
//!
//! # Differences from the paper
//!
//! * Chubby replicates a small file system, and a lock is a file. Its clients cache files, and are told of changes.
//! * There a client sends keep-alives. Here each request renews the lease.
//! * There a lock is not queued for, and is not re-entrant.
//!
//! # Read first
//!
//! Mike Burrows, *The Chubby Lock Service for Loosely-Coupled Distributed Systems* (OSDI 2006), §2.4 and §2.8.

mod checks;
mod client;
mod config;
mod early;
mod flaw;
mod host;
mod manager;
mod rules;
mod spec;
mod store;
mod subject;
mod table;
#[cfg(test)]
mod testing;
mod wire;

use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;

pub use self::checks::{Counted, NewestToken, OneHolder, OneTable, TokensGrow, Unlocked, Wanted};
pub use self::client::{Holder, Operation};
pub use self::config::Config;
pub use self::flaw::Flaw;
pub use self::manager::Manager;
pub use self::spec::{ByTheRules, FirstComeFirstServed, WaitsItsTime};
pub use self::store::Store;
pub use self::subject::ReplicatedLocks;
pub use self::table::{Change, Command, Table};
pub use self::wire::{Record, Reply, Request, Timer, Token};

sim_protocol_parts::engine!(ReplicatedLocks);

/// The store: the first node. All others are managers.
pub const STORE: NodeId = NodeId(0);

/// A node, in one of the two roles.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LockService {
    /// It stores the data that the locks protect.
    Store(Store),
    /// It has a replica of the locks.
    Manager(Box<Manager>),
}

impl Protocol for LockService {
    type Config = Config;
    type Message = sim_raft::Message<Table>;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        match me {
            STORE => Self::Store(Store::new(cluster.config(me).clone())),
            _ => Self::Manager(Box::new(Manager::new(me, cluster))),
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
        match self {
            Self::Store(store) => found.records().for_each(|record| store.restore(&record)),
            Self::Manager(manager) => {
                let disk: Vec<_> = found.into_iter().collect();
                manager.raft.restore(embed::records_of::<Self, _>(0, &disk));
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if let Self::Manager(manager) = self {
            manager.run(cx, Protocol::on_start);
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Self::Message) {
        if let Self::Manager(manager) = self {
            manager.run(cx, |raft, cx| raft.on_message(cx, from, message));
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        let Self::Manager(manager) = self else { return };
        match timer {
            Timer::Raft(timer) => manager.run(cx, |raft, cx| raft.on_timer(cx, timer)),
            Timer::Lease(client) => manager.on_lease_timer(cx, client),
            Timer::Limit(id) => manager.on_limit_timer(cx, id),
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match (self, request) {
            (Self::Store(store), Request::Write { key, token }) => {
                store.on_write(cx, id, key, token)
            }
            (Self::Manager(manager), Request::Acquire { key, within }) => {
                manager.on_request(cx, id, Change::Acquire { key, within });
            }
            (Self::Manager(manager), Request::Release { key }) => {
                manager.on_request(cx, id, Change::Release(key));
            }
            (Self::Manager(_), Request::Write { .. }) => cx.redirect(id, Some(STORE)),
            (Self::Store(_), _) => cx.redirect(id, None),
        }
    }

    fn kind(message: &Self::Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Store(_) => "store",
            Self::Manager(manager) => manager.raft().role(),
        }
    }
}
