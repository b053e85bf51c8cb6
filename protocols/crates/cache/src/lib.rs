//! A distributed cache that sits in front of a database and places keys by consistent hashing (Karger et al. 1997;
//! Nishtala et al. 2013).
//!
//! `README.md`, which `sim list cache` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! The cache never serves an entry beyond its time to live (TTL), or a value that was never in the database. After
//! acknowledging an invalidation, a cache node serves no older value. At the *strong* level, each key is a linearizable
//! register that is available while the database and a majority of the key's replicas are up. At the *eventual* level,
//! one replica can serve a cached key even if the database is down, and its copy is stale for at most one TTL.
//!
//! # How it works
//!
//! The first node is the database, and the rest are cache nodes. Nodes and keys are hashed to positions on a ring, and
//! a key's replicas are the next `N` distinct nodes clockwise. The node that receives a request acts as the
//! *coordinator*:
//!
//! * A read queries the replicas, and is a *hit* if a majority has the same version. Otherwise the coordinator reads
//!   the database and fills the replicas with the result.
//! * A write goes to the database, which assigns it a version. The replicas then drop any older version.
//!
//! For both reads and writes, the coordinator replies only once a majority of the replicas are known not to hold an
//! older version. Any two majorities overlap, so a later read either finds the new version or gets a cache miss. A
//! restarted node has an empty cache, so the worst that it can do is cause a miss.
//!
//! A delayed cache fill could bring back a value that has since been overwritten. To prevent this, a replica issues a
//! *lease* on each miss, and only accepts a fill that carries that lease. An invalidation revokes the lease. The TTL
//! starts when the lease is issued, which is before the database is read.
//!
//! When a node's cache is full, it evicts the least recently used entry.
//!
//! # Differences from the papers
//!
//! * At Facebook, each cluster holds one copy of an entry, clients access the database directly, and writes do not wait
//!   for invalidations. A lease also prevents other clients from querying the database for the same key.
//! * A failed cache node stays on the ring, and its keys are served by their other replicas. Facebook uses a pool of
//!   spare nodes instead (*Gutter*).

mod checks;
mod config;
mod coordinator;
mod database;
mod early;
mod entries;
mod flaw;
mod highlight;
mod renames;
mod ring;
mod rules;
mod statistics;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use std::sync::Arc;

use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;

use self::coordinator::PendingRequest;
use self::ring::HashRing;
use self::statistics::{CacheStatistics, LruOrder};

pub use self::checks::{
    CacheConvergence, CorrectKeyPlacement, LeaseUniqueness, NoExpiredReads, NoInvalidatedReads,
    NoUncommittedReads,
};
pub use self::config::{CacheConsistency, Config};
pub use self::database::Database;
pub use self::entries::Entry;
pub use self::flaw::Flaw;
pub use self::subject::CacheSubject;
pub use self::wire::{Lease, Leases, Message, Record, Row, Timer};

sim_protocol_parts::engine!(CacheSubject);

/// The ID of the database, which is always the first node. All other nodes are cache nodes.
pub const DATABASE: NodeId = NodeId(0);

type Cx = Context<CacheClusterNode>;

/// A node: the database or a cache node.
#[derive(Clone, Debug)]
pub enum CacheClusterNode {
    /// The database, which stores every key on disk.
    Database(Database),
    /// A node that caches rows in memory.
    Node(CacheNode),
}

/// A cache node, which replicates some of the keys and coordinates the requests that it receives.
#[derive(Clone, Debug)]
pub struct CacheNode {
    me: NodeId,
    config: Config,
    ring: Box<HashRing>,
    entries: SortedMap<Key, Entry>,
    /// The most recent lease that this node issued.
    lease: Lease,
    /// For each client, the request that this node is currently coordinating.
    pending: SortedMap<ClientId, PendingRequest>,
    /// The row that this node served in its last step, for use by the checkers.
    served: Option<(Key, Row)>,
    /// The order in which keys were last used, for LRU eviction.
    recency: LruOrder,
    statistics: CacheStatistics,
}

impl CacheNode {
    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let salt = rules::salt(me, config.flaw);
        let ring = Box::new(HashRing::new(cluster, &config, salt));
        let (entries, lease, pending) = (SortedMap::new(), Lease(0), SortedMap::new());
        let (recency, statistics) = (LruOrder::default(), CacheStatistics::default());
        Self { me, config, ring, entries, lease, pending, served: None, recency, statistics }
    }

    /// Returns the cache nodes that replicate `key`.
    fn replicas(&mut self, key: Key) -> Arc<[NodeId]> {
        self.ring.replicas(rules::position_of(key, self.config.flaw)).clone()
    }

    fn handle(&mut self, cx: &mut Cx, from: NodeId, message: Message) {
        match message {
            Message::Get(id, key) => {
                let copy = self.get(cx, key);
                let answer = |row| Message::Hit(id, row);
                self.send_or_handle(
                    cx,
                    from,
                    copy.map_or_else(|lease| Message::Miss(id, lease), answer),
                );
            }
            Message::Fill(id, key, row, lease) => {
                self.fill(cx, key, row, lease);
                self.send_or_handle(cx, from, Message::Ack(id, key, row.version));
            }
            Message::Invalidate(id, key, version) => {
                self.invalidate(cx, key, version);
                self.send_or_handle(cx, from, Message::Ack(id, key, version));
            }
            Message::Hit(id, row) => self.on_copy(cx, from, id, Ok(row)),
            Message::Miss(id, lease) => self.on_copy(cx, from, id, Err(lease)),
            Message::Row(id, _, row, leases) => self.on_row(cx, id, row, &leases),
            Message::Ack(id, _, version) => self.on_ack(cx, from, id, version),
            // Only the database handles these messages.
            Message::Read(..) | Message::Write(..) => {}
        }
    }

    /// Sends a message, or handles it immediately if it is addressed to this node.
    fn send_or_handle(&mut self, cx: &mut Cx, to: NodeId, message: Message) {
        if to == self.me { self.handle(cx, to, message) } else { cx.send(to, message) }
    }
}

impl Protocol for CacheClusterNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Command;
    type Reply = Output;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        match me {
            DATABASE => Self::Database(Database::default()),
            _ => Self::Node(CacheNode::new(me, cluster)),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for record in found.records() {
            match (&mut *self, record) {
                (Self::Database(database), Record::Row(id, key, row)) => {
                    database.apply(id, key, row)
                }
                (Self::Node(node), Record::Entry(key, entry)) => {
                    node.entries.insert(key, entry);
                }
                _ => {}
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if let Self::Node(node) = self {
            node.lease = rules::first_lease(cx.now(), node.config.flaw);
            cx.set_timer(Timer::Sweep, node.config.ttl);
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        let Self::Node(node) = self else { return cx.redirect(id, None) };
        node.served = None;
        node.coordinate(cx, id, command);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match self {
            Self::Database(database) => database.handle(cx, from, message),
            Self::Node(node) => {
                node.served = None;
                node.handle(cx, from, message);
            }
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::Sweep: Timer) {
        let Self::Node(node) = self else { return };
        node.served = None;
        node.sweep(cx);
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        if matches!(self, Self::Database(_)) { "database" } else { "cache" }
    }
}
