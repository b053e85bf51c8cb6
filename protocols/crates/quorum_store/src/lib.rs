//! A leaderless store with a quorum-replicated register per key (Gifford 1979; Attiya, Bar-Noy and
//! Dolev 1995).
//!
//! `README.md`, which `sim list quorum_store` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! At the *strong* level, each key is a linearizable register that any node can serve, without leader election. Every
//! operation takes effect at a single instant between its request and reply, and no acknowledged write is lost. Clients
//! get replies as long as they can reach a majority, so the minority side of a partition is unavailable. At the *weak*
//! level, any node replies on its own, and reads may be stale.
//!
//! # How it works
//!
//! Every node stores a copy of every key together with a *version*, which consists of a number and the ID of the node
//! that assigned it. The node that receives a request acts as the *coordinator*. It queries all nodes, waits for a read
//! quorum, and picks the newest version:
//!
//! * For a write, the coordinator assigns a version higher than the newest version that it found. It acknowledges the
//!   write once a write quorum has stored it on disk.
//! * For a read, the coordinator returns the value with the newest version, but only after a write quorum has stored
//!   it. Otherwise the next read could reach different nodes and return an older version.
//!
//! Every read quorum overlaps every write quorum, so a read always finds the newest acknowledged version. A replica
//! never replaces a version with an older one, so delayed and duplicated messages are harmless.
//!
//! A coordinator stores a write's version on disk before sending the write to the replicas. This ensures that, even
//! after a crash, it recognises retries of the write and never reuses the version for another value. Other nodes have
//! no record of the request, so the client [retries at the same node](sim_protocol_parts::client::StickyClient). Nodes
//! resend lost messages only when the client retries.
//!
//! Each node periodically sends all of its copies to a peer (*anti-entropy*), so that nodes that were unreachable
//! receive the writes that they missed.
//!
//! # Differences from the papers
//!
//! * As in Dynamo, requests are coordinated by nodes rather than clients. Unlike in the paper, crashed nodes can
//!   restart.
//! * A read skips the write-back phase if a write quorum already stores the version that it is about to return.
//! * A deleted key keeps its version forever, as a tombstone.
//! * Dynamo keeps concurrent values as siblings for the client to merge, and uses fallback nodes when replicas are
//!   unreachable (hinted handoff). Here the higher version always wins, there is no handoff, and the consistency level
//!   applies to the whole store rather than to each request.
//! * Compare-and-set is not supported. It could be used to solve consensus, and consensus is impossible under this
//!   store's assumptions (Herlihy 1991).

mod anti_entropy;
mod checks;
mod config;
mod coordinator;
mod early;
mod flaw;
mod highlight;
mod renames;
mod replica;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use sim_protocol_parts::copies::ConvergentReplica;
use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;

use self::coordinator::CoordinatedRequest;

pub use self::checks::{
    MonotonicVersions, NoStaleReads, OneValuePerVersion, WriteQuorumDurability,
};
pub use self::config::{Config, ConsistencyLevel, QuorumSizes};
pub use self::flaw::Flaw;
pub use self::subject::QuorumStoreSubject;
pub use self::wire::{Message, Record, Timer, Version, VersionedValue};

sim_protocol_parts::engine!(QuorumStoreSubject);

/// A node of the store, which replicates every key and coordinates the requests that it receives.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct QuorumStore {
    me: NodeId,
    config: Config,
    quorums: QuorumSizes,
    /// This node's copy of each key, which is also stored on disk.
    copies: BTreeMap<Key, VersionedValue>,
    /// For each client, the latest request that this node has coordinated.
    operations: SortedMap<ClientId, CoordinatedRequest>,
}

impl QuorumStore {
    /// Returns this node's copy of every key.
    #[must_use]
    pub const fn copies(&self) -> &BTreeMap<Key, VersionedValue> {
        &self.copies
    }
}

impl ConvergentReplica for QuorumStore {
    type Copy = BTreeMap<Key, Version>;

    fn copy(&self) -> BTreeMap<Key, Version> {
        self.copies.iter().map(|(&key, stored)| (key, stored.version)).collect()
    }
}

impl Protocol for QuorumStore {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Command;
    type Reply = Output;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let (config, nodes) = (*cluster.config(me), cluster.len());
        let quorums = rules::quorums(&config, nodes);
        let (copies, operations) = (BTreeMap::new(), SortedMap::new());
        Self { me, config, quorums, copies, operations }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for record in found.records() {
            self.update_if_newer(record.key, record.stored);
            if let Some(id) = record.chosen_for {
                self.operations.insert(id.client, CoordinatedRequest::chosen(self.me, id, &record));
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::AntiEntropy, self.config.anti_entropy);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        self.coordinate(cx, id, command);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Read { id, key } => self.on_read(cx, from, id, key),
            Message::Value { id, key, stored } => self.on_value(cx, from, id, key, stored),
            Message::Write { id, key, stored } => self.on_write(cx, from, id, key, stored),
            Message::Written { id, version } => self.on_written(cx, from, id, version),
            Message::Copies(copies) => self.on_copies(cx, &copies),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::AntiEntropy: Timer) {
        self.send_copies(cx);
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}
