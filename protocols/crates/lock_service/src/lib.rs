//! A fault-tolerant lock service with re-entrant locks, leases and fencing tokens, replicated with Raft (Burrows 2006,
//! *Chubby*).
//!
//! `README.md`, which `sim list lock_service` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! A lock has at most one holder, and is granted to waiting clients in request order. Locks survive manager failures as
//! long as a majority of the managers are up. A client may acquire a lock that it already holds, and must then release
//! it as many times as it acquired it. A request for a lock can have a timeout, and requests that would deadlock are
//! refused. A client loses its locks if it is inactive for the duration of its *lease*, and no sooner.
//!
//! A client that has not noticed the expiry of its lease may still try to write the protected data. If a later holder
//! of the lock has already written, the store rejects that write because its *fencing token* is stale.
//!
//! # How it works
//!
//! The first node is the *store*, and the other nodes are *managers*. The managers replicate a table that contains each
//! lock's holder and wait queue, and each client's latest request (see the `table` module). Every change to the table
//! is a Raft log entry, and the leader replies once the entry is committed (see the `manager` module).
//!
//! The leader uses its own clock to detect that a lease has expired or a waiting request has timed out, and then
//! proposes a log entry to record this. Clocks therefore affect when a lock is released, but cannot make the managers
//! disagree. A new leader does not know when each client was last active, so it restarts all leases.
//!
//! # Differences from the paper
//!
//! * Chubby replicates a small file system in which each lock is a file. Its clients cache files and are notified when
//!   they change.
//! * Chubby clients send keep-alives. Here, every request renews the lease.
//! * Chubby locks have no wait queue and are not re-entrant.

mod checks;
mod client;
mod config;
mod early;
mod flaw;
mod highlight;
mod host;
mod lease_check;
mod manager;
mod renames;
mod rules;
mod spec;
mod store;
mod subject;
mod table;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use sim_core::check::Aspect;
use sim_protocol_parts::embed;
use sim_protocol_parts::prelude::*;

pub use self::checks::{
    EventualLockRelease, GrantsOnlyToWaiters, HoldCountChecker, LockTableAgreement,
    MonotonicFencingTokens, NoStaleTokenWrites, OneHolderPerToken,
};
pub use self::client::{LockClient, Operation};
pub use self::config::Config;
pub use self::flaw::Flaw;
pub use self::manager::LockManagerReplica;
pub use self::spec::{FirstComeFirstServed, LockSpecConformance, NoEarlyTimeouts};
pub use self::store::Store;
pub use self::subject::LockServiceSubject;
pub use self::table::{Command, LockTable, LockTableChange};
pub use self::wire::{FencingToken, Record, Reply, Request, Timer};

sim_protocol_parts::engine!(LockServiceSubject);

/// The ID of the store, which is the first node. All other nodes are managers.
pub const STORE: NodeId = NodeId(0);

/// A node: either the store or a manager.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum LockServiceNode {
    /// The node that stores the data protected by the locks.
    Store(Store),
    /// A node that replicates the lock table.
    Manager(Box<LockManagerReplica>),
}

impl Protocol for LockServiceNode {
    type Config = Config;
    type Message = sim_raft::Message<LockTable>;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    const ASPECTS: &'static [Aspect<Self>] = &[embed::guests_aspect()];

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        match me {
            STORE => Self::Store(Store::new(cluster.config(me).clone())),
            _ => Self::Manager(Box::new(LockManagerReplica::new(me, cluster))),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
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
            Timer::Limit(id) => manager.on_wait_timeout(cx, id),
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match (self, request) {
            (Self::Store(store), Request::Write { key, token }) => {
                store.on_write(cx, id, key, token)
            }
            (Self::Manager(manager), Request::Acquire { key, within }) => {
                manager.on_request(cx, id, LockTableChange::Acquire { key, within });
            }
            (Self::Manager(manager), Request::Release { key }) => {
                manager.on_request(cx, id, LockTableChange::Release(key));
            }
            (Self::Manager(_), Request::Write { .. }) => cx.redirect(id, Some(STORE)),
            (Self::Store(_), _) => cx.redirect(id, None),
        }
    }

    fn kind(message: &Self::Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Store(_) => "store",
            Self::Manager(manager) => manager.raft().role(),
        }
    }
}
