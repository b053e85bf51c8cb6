//! A replicated map that spreads by gossip (Demers et al. 1987).
//!
//! # Guarantees
//!
//! Every node reads and writes by itself, at any time. Nodes tell each other of writes, so that all nodes that can
//! reach each other come to have the same map. Of two writes of a key the one that knew of the other wins; if neither
//! did, the one with the higher version wins on every node. A deleted key stays deleted. News reaches all of `n` nodes
//! within O(log n) rounds, whatever single messages or nodes are lost on the way.
//!
//! # How it works
//!
//! A write gets a version: a counter higher than all that its node knew, and the name of the node. A node puts it on
//! disk before it answers or tells anyone, so it never gives a version twice, not even after a crash.
//!
//! In each round a node shows a *digest*, the versions of all that it has, to `fanout` other members, drawn anew each
//! time. [`Spread`] sets the direction of the data: with *push* the others ask for what they lack, with *pull* they send
//! what the digest lacks, with *push-pull* both happen. Only the *delta* travels, and nothing at all where both have the
//! same.
//!
//! *Rumour mongering* saves the digests: a node tells others what is new to itself, and [stops](Stop) when too many of
//! them knew it already. It misses a few nodes, the *residue*; rare comparisons find them.
//!
//! A deletion leaves a *tombstone*, a version without a value. Without it, the next node that has not heard of the
//! deletion would bring the value back. Tombstones are dropped after a time of grace, which has to be longer than any
//! node is cut off.
//!
//! The list of members is part of the map. A new node gossips with others from its start on, and they begin to gossip
//! with it when they hear that it was added. One that was removed goes on until it is shut down, so that others get
//! what only this one had.
//!
//! # Assumptions
//!
//! Nodes crash and come back with their disks; messages are lost, delayed, duplicated and reordered. A new node knows
//! the addresses of the others. Clocks only measure the time of grace. No node is Byzantine.
//!
//! # Differences from the papers
//!
//! * Versions are counters, not the time (Lamport 1978). So of two writes that did not know of each other the older one
//!   may win. `causal_store` keeps both.
//! * Digests come first also with push, so that a value travels once. The papers count such a contact as one message.
//! * All tombstones are dropped after the same time. The paper keeps a few for longer, as dormant death certificates.
//! * Connection limits, hunting and spatial distributions (§1.4 and §3 of the paper) are left out.
//!
//! # Read first
//!
//! Alan Demers et al., *Epidemic Algorithms for Replicated Database Maintenance* (PODC 1987). Richard Karp et al.,
//! *Randomized Rumor Spreading* (FOCS 2000). For digests and deltas as they are used today: Robbert van Renesse et al.,
//! *Efficient Reconciliation and Flow Control for Anti-Entropy Protocols* (LADIS 2008).

mod checks;
mod compare;
mod config;
mod copies;
mod early;
mod flaw;
pub mod laws;
mod members;
mod quantities;
mod rules;
mod rumours;
mod serving;
mod subject;
#[cfg(test)]
mod testing;
mod wire;

use sim_protocol_parts::kv::Output;
use sim_protocol_parts::prelude::*;

use self::copies::Map;

pub use self::checks::{
    AnsweredIsKept, GossipsWithOthers, OneValuePerVersion, RumoursEnd, SameCopies,
    VersionsNeverRegress, WrittenOnce,
};
pub use self::config::{Config, Spread, Stop};
pub use self::copies::Copy;
pub use self::flaw::Flaw;
pub use self::subject::GossipMap;
pub use self::wire::{Copies, Digest, Item, Message, Record, Request, Stored, Timer, Version};

sim_protocol_parts::engine!(GossipMap);

/// One node, with all keys.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Gossip {
    me: NodeId,
    config: Config,
    /// Its copies, which are on disk too.
    map: Map,
    /// The highest counter of a version that it has heard of.
    clock: u64,
    /// Other nodes that are no members, as far as it knows.
    outside: NodeSet,
    /// The last write of each client that was made here.
    written: BTreeMap<ClientId, u32>,
    /// The rumours that it tells others, each with the number of contacts that count against it.
    rumours: BTreeMap<Item, u32>,
}

impl Gossip {
    /// The node's copy of every item that it has heard of.
    #[must_use]
    pub const fn copies(&self) -> &BTreeMap<Item, Copy> {
        &self.map.copies
    }

    /// A checksum of all values that it has.
    #[must_use]
    pub fn checksum(&self) -> u64 {
        self.map.digest.checksum
    }

    /// Whether it still tells others of something.
    #[must_use]
    pub fn has_rumours(&self) -> bool {
        !self.rumours.is_empty()
    }

    fn round(&mut self, cx: &mut Context<Self>) {
        let Some(ways) = self.config.spread.ways() else { return self.tell_rumours(cx) };
        self.compare(cx, self.config.fanout.get(), ways);
    }
}

impl Protocol for Gossip {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Output;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let is_outside = |node: &NodeId| *node != me && !cluster.config(*node).member;
        Self {
            me,
            config: *cluster.config(me),
            map: Map::default(),
            clock: 0,
            outside: (0..cluster.size()).map(NodeId).filter(is_outside).collect(),
            written: BTreeMap::new(),
            rumours: BTreeMap::new(),
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
        for Record { item, stored, written_for } in found.records() {
            self.keep(item, stored, Time::ZERO);
            self.written.extend(written_for.map(|id| (id.client, id.number)));
        }
        self.clock = self.restored_clock();
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.map.begins(cx.now());
        cx.set_timer(Timer::Round, self.config.round);
        if self.config.spread == Spread::Rumours {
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
                let news = self.take_in(cx, &copies);
                if self.config.spread == Spread::Rumours && !news.is_empty() {
                    cx.reached("missed");
                }
                self.spread_rumours(news);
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

    fn kind(message: &Message) -> Kind {
        message.kind()
    }
}
