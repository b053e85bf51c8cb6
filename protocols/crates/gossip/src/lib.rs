//! A replicated key-value map whose updates spread by gossip (Demers et al. 1987).
//!
//! `README.md`, which `sim list gossip` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Every node can serve reads and writes locally at any time. Nodes exchange writes, so all connected nodes eventually
//! have the same map. A write supersedes any writes to the same key that the writing node had already seen. If writes
//! are concurrent, every node keeps the write with the highest version. A deleted key stays deleted. An update reaches
//! all `n` nodes within O(log n) rounds, even if individual messages or nodes are lost.
//!
//! # How it works
//!
//! Each write has a version, which consists of a Lamport counter and the ID of the writing node. The node persists the
//! write before it replies or gossips, so it never reuses a version, even after a crash.
//!
//! In each round, a node sends a *digest* that lists its versions to `fanout` randomly chosen members.
//! [`GossipStrategy`] determines which way the data then flows. With *push*, each peer requests the entries that it is
//! missing. With *pull*, each peer sends the entries that the node is missing. With *push-pull*, it does both. Only the
//! differences (the *delta*) are transferred, so nodes with the same data exchange nothing further.
//!
//! *Rumour mongering* is an alternative that needs no digests. A node forwards each new update to its peers, and
//! [stops](StoppingRule) once too many of them turn out to have it already. A few nodes, called the *residue*, never
//! hear the rumour. They catch up through an occasional exchange of digests (anti-entropy).
//!
//! A deletion leaves a *tombstone*, which is a version without a value. Without the tombstone, any node that missed the
//! deletion would bring the value back. Tombstones are dropped after a grace period, which must exceed the longest time
//! for which any node stays disconnected.
//!
//! The member list is part of the map. A new node gossips as soon as it starts, and peers begin to contact it once they
//! learn that it was added. A removed node keeps gossiping until it is shut down, so that writes known only to it are
//! not lost.
//!
//! # Differences from the papers
//!
//! * Versions are logical counters (Lamport 1978) instead of wall-clock timestamps, so when two writes are concurrent,
//!   the write that happened earlier in real time may win. The `causal_store` protocol keeps both writes instead.
//! * Even the push strategy starts by sending a digest, so that a peer is not sent a value that it already has. The
//!   papers count the whole exchange as a single message.
//! * Every node drops a tombstone after the same grace period. In the paper, a few nodes keep it for longer, as a
//!   "dormant death certificate".
//! * Connection limits, hunting and spatial distributions (§1.4 and §3 of the paper) are left out.

mod anti_entropy;
mod checks;
mod config;
mod copies;
mod early;
mod flaw;
mod highlight;
mod members;
pub mod predictions;
mod quantities;
mod renames;
mod rules;
mod rumours;
mod serving;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use sim_protocol_parts::kv::Output;
use sim_protocol_parts::prelude::*;

use self::copies::LocalReplica;

pub use self::checks::{
    AtMostOnceWrites, MonotonicVersions, NoSelfGossip, OneValuePerVersion, ReplicaConvergence,
    RumourTermination, WriteDurability,
};
pub use self::config::{Config, GossipStrategy, StoppingRule};
pub use self::copies::LocalCopy;
pub use self::flaw::Flaw;
pub use self::subject::GossipSubject;
pub use self::wire::{
    Digest, ItemKey, Message, Record, Request, Timer, Version, VersionedItems, VersionedValue,
};

sim_protocol_parts::engine!(GossipSubject);

/// A gossip node, which replicates every key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct GossipNode {
    me: NodeId,
    config: Config,
    /// The local replica, which is also stored on disk.
    map: LocalReplica,
    /// The highest version counter that this node has seen.
    clock: u64,
    /// The peers that this node believes are not members.
    non_members: NodeSet,
    /// For each client, the request number of the last write that this node executed.
    written: BTreeMap<ClientId, u32>,
    /// The items that this node is spreading as rumours. Each has a count of exchanges with peers, which the stopping
    /// rule uses to decide when to stop spreading that item.
    rumours: BTreeMap<ItemKey, u32>,
}

impl GossipNode {
    /// Returns the node's copy of each known item.
    #[must_use]
    pub const fn copies(&self) -> &BTreeMap<ItemKey, LocalCopy> {
        &self.map.copies
    }

    /// Returns a checksum of the node's values.
    #[must_use]
    pub fn checksum(&self) -> u64 {
        self.map.digest.checksum
    }

    /// Returns whether the node is still spreading any rumours.
    #[must_use]
    pub fn has_rumours(&self) -> bool {
        !self.rumours.is_empty()
    }

    fn round(&mut self, cx: &mut Context<Self>) {
        let Some(directions) = self.config.spread.directions() else {
            return self.send_rumours(cx);
        };
        self.compare(cx, self.config.fanout.get(), directions);
    }
}

impl Protocol for GossipNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Output;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let is_non_member = |node: &NodeId| *node != me && !cluster.config(*node).member;
        Self {
            me,
            config: *cluster.config(me),
            map: LocalReplica::default(),
            clock: 0,
            non_members: (0..cluster.size()).map(NodeId).filter(is_non_member).collect(),
            written: BTreeMap::new(),
            rumours: BTreeMap::new(),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for Record { item, stored, written_for } in found.records() {
            self.apply(item, stored, Time::ZERO);
            self.written.extend(written_for.map(|id| (id.client, id.number)));
        }
        self.clock = self.restored_clock();
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.map.reset_ages(cx.now());
        cx.set_timer(Timer::Round, self.config.round);
        if self.config.spread == GossipStrategy::Rumours {
            cx.set_timer(Timer::AntiEntropy, self.config.anti_entropy);
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        self.serve(cx, id, request);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Digest { pull, push, digest } => {
                self.on_digest(cx, from, [push, pull], &digest);
            }
            Message::Wanted(items) => self.on_wanted(cx, from, &items),
            Message::Delta(copies) => {
                let updated = self.merge(cx, &copies);
                if self.config.spread == GossipStrategy::Rumours && !updated.is_empty() {
                    cx.reached("anti_entropy_repair");
                }
                self.spread_rumours(updated);
                self.on_answer(cx);
            }
            Message::Rumours(copies) => self.on_rumours(cx, from, &copies),
            Message::Known(known) => self.on_known(cx, &known),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Round => {
                self.round(cx);
                self.end_round(cx);
            }
            Timer::AntiEntropy => {
                self.compare(cx, 1, [true, true]);
                cx.set_timer(Timer::AntiEntropy, self.config.anti_entropy);
            }
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}
