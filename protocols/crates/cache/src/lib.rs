//! A distributed cache on a consistent-hash ring, before a database (Karger et al. 1997; Nishtala et al. 2013).
//!
//! # Guarantees
//!
//! No entry is served beyond its time to live, and none that the database never had. After a cache node has acknowledged
//! an invalidation, it serves no older value. At the *strong* level each key is a linearizable register, served while the
//! database and a majority of the key's replicas are up. At the *eventual* level one replica is enough, and without the
//! database too; its copy is stale for one time to live at most.
//!
//! # How it works
//!
//! The first node is the database, all others are cache nodes. Nodes and keys have places on a ring: the replicas of a key
//! are the next `N` different nodes clockwise. The node that a client asks is the *coordinator* of the request:
//!
//! * A read asks the replicas. It is a *hit* if a majority has the same version. Otherwise the database is asked, and the
//!   replicas are filled with the result.
//! * A write goes to the database, which gives it a version. Then the replicas drop what is older.
//!
//! Either is answered when a majority of the replicas has nothing older. Two majorities have a node in common, so a later
//! read finds that version, or misses. A node that restarts is empty: it only misses.
//!
//! A fill may be late, and bring back a value that was overwritten meanwhile. So a miss gives the coordinator a *lease*,
//! which the fill must present, and an invalidation ends the lease. The time to live counts from the lease, and so from a
//! moment before the database was read. A node whose memory is full drops the entry that it has not used for longest.
//!
//! # Assumptions
//!
//! The database has a disk, and cache nodes lose everything in a crash; none is Byzantine. Messages are lost, delayed,
//! duplicated and reordered: clients retry. Only the time to live depends on clocks; they may drift, but not stop.
//!
//! # Differences from the papers
//!
//! * At Facebook an entry has one copy in a cluster, clients talk to the database themselves, and no write waits for an
//!   invalidation. A lease also keeps other clients from asking the database for the same key.
//! * A cache node that is down keeps its place on the ring, and the other replicas of its keys stand in. Facebook has
//!   spare nodes for that (*Gutter*).
//!
//! # Read first
//!
//! Rajesh Nishtala et al., *Scaling Memcache at Facebook* (NSDI 2013), §3.2.1. Cary Gray and David Cheriton, *Leases*
//! (SOSP 1989). David Karger et al., *Consistent Hashing and Random Trees* (STOC 1997).

mod checks;
mod config;
mod coordinator;
mod database;
mod early;
mod entries;
pub mod flaw;
mod released;
mod rules;
mod statistics;
mod subject;
#[cfg(test)]
mod testing;
mod wire;

use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::{Places, place};

use self::coordinator::Operation;
use self::statistics::{Recency, Statistics};

pub use self::checks::{
    CopiesAgree, InvalidationIsFinal, LeasesAreNew, OnItsReplicas, ServedInTime, ServedIsCommitted,
};
pub use self::config::{Config, Level};
pub use self::database::Database;
pub use self::entries::Entry;
pub use self::released::Flaw;
pub use self::subject::DistributedCache;
pub use self::wire::{Lease, Leases, Message, Record, Row, Timer};

sim_protocol_parts::engine!(DistributedCache);

/// The database: the first node. All others are cache nodes.
pub const DATABASE: NodeId = NodeId(0);

type Cx = Context<Cache>;

/// A node: the database or a cache node.
#[derive(Clone, Debug)]
pub enum Cache {
    /// The node that has every key on disk.
    Database(Database),
    /// A node that has copies in memory.
    Node(CacheNode),
}

/// A replica of some keys, and the coordinator of the requests that it receives.
#[derive(Clone, Debug)]
pub struct CacheNode {
    me: NodeId,
    config: Config,
    /// Its flaw, if any.
    flaw: Option<flaw::Flaw>,
    ring: Places,
    entries: BTreeMap<Key, Entry>,
    /// The latest lease that it gave.
    lease: Lease,
    /// The present request of each client.
    open: BTreeMap<ClientId, Operation>,
    /// The copy that it served in its last step.
    served: Option<(Key, Row)>,
    /// The order in which its keys were used.
    recency: Recency,
    statistics: Statistics,
}

/// The ring of the cache nodes.
fn ring_of(cluster: &Cluster<Config>, places: u32, salt: NodeId) -> Places {
    let places = |node| (0..places).map(move |at| (place(&(salt, node, at)), node));
    cluster.peers(DATABASE).into_iter().flat_map(places).collect()
}

impl CacheNode {
    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let flaw = released::flaw_of(cluster.mutant(me), config.flaw);
        let salt = rules::salt(me, flaw);
        let ring = ring_of(cluster, config.places, salt);
        let (entries, lease, open) = (BTreeMap::new(), Lease(0), BTreeMap::new());
        let (recency, statistics) = (Recency::default(), Statistics::default());
        Self { me, config, flaw, ring, entries, lease, open, served: None, recency, statistics }
    }

    /// The replicas of a key.
    fn replicas(&self, key: Key) -> Vec<NodeId> {
        self.ring.replicas(rules::place_of(key, self.flaw), self.config.replicas as usize)
    }

    fn handle(&mut self, cx: &mut Cx, from: NodeId, message: Message) {
        match message {
            Message::Get(id, key) => {
                let copy = self.get(cx, key);
                let answer = |row| Message::Hit(id, row);
                self.pass(cx, from, copy.map_or_else(|lease| Message::Miss(id, lease), answer));
            }
            Message::Fill(id, key, row, lease) => {
                self.fill(cx, key, row, lease);
                self.pass(cx, from, Message::Ack(id, key, row.version));
            }
            Message::Invalidate(id, key, version) => {
                self.invalidate(cx, key, version);
                self.pass(cx, from, Message::Ack(id, key, version));
            }
            Message::Hit(id, row) => self.on_copy(cx, from, id, Ok(row)),
            Message::Miss(id, lease) => self.on_copy(cx, from, id, Err(lease)),
            Message::Row(id, _, row, leases) => self.on_row(cx, id, row, &leases),
            Message::Ack(id, _, version) => self.on_ack(cx, from, id, version),
            // Messages for the database.
            Message::Read(..) | Message::Write(..) => {}
        }
    }

    /// Sends a message, or handles it at once if it is for this node.
    fn pass(&mut self, cx: &mut Cx, to: NodeId, message: Message) {
        if to == self.me { self.handle(cx, to, message) } else { cx.send(to, message) }
    }
}

impl Protocol for Cache {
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

    fn restore(&mut self, found: Recovered<Record>) {
        for record in found.records() {
            match (&mut *self, record) {
                (Self::Database(database), Record::Row(id, key, row)) => {
                    database.keep(id, key, row)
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
            node.lease = rules::first_lease(cx.now(), node.flaw);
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

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        if matches!(self, Self::Database(_)) { "database" } else { "cache" }
    }
}
