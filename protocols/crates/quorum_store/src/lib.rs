//! A leaderless store with a quorum-replicated register per key (Gifford 1979; Attiya, Bar-Noy and
//! Dolev 1995).
//!
//! # Guarantees
//!
//! At the *strong* level each key is a linearizable register, served by any node, without
//! elections. Each read and write takes effect at one instant between request and reply, and no
//! acknowledged write is lost. Clients get replies while a majority is up and reachable; on the
//! minority side of a partition they get none. At the *weak* level a single node always replies,
//! and reads may be stale.
//!
//! # How it works
//!
//! Every node has a copy of every key, with its *version*: a number, and the node that gave it. The
//! node that receives a request is its *coordinator*. It asks all nodes for their copies, waits for
//! a read quorum, and takes the newest version:
//!
//! * A write gets a higher version, and is acknowledged when a write quorum has it on disk.
//! * A read returns that version, but only when a write quorum has it. Otherwise the next read
//!   could ask other nodes, and return an older one.
//!
//! Each read quorum overlaps with each write quorum, so each read finds the newest acknowledged
//! version. A replica never replaces a version by an older one, so delayed and duplicated messages
//! do no harm.
//!
//! A coordinator writes the version of a write to disk before it sends it. So it never gives the
//! version to another value after a crash, and a retry of a write finds the same write again. Other
//! nodes do not know the request, so the client [retries at the same
//! node](sim_protocol_parts::client::StaysWithIt). Nodes do not resend messages by themselves: lost
//! ones are sent again when the client retries.
//!
//! At intervals a node sends all its copies to another one (*anti-entropy*), so that nodes which
//! could not be reached receive the writes that they missed.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks; they are not Byzantine, and the members do not change.
//! Messages are lost, delayed, duplicated and reordered. The protocol uses no clocks.
//!
//! # Differences from the papers
//!
//! * Nodes coordinate, not clients, as in Dynamo; in the paper a crashed process does not restart.
//! * A read whose result a write quorum already has skips the second phase.
//! * A deleted key keeps the version of its deletion for ever (a tombstone).
//! * Dynamo keeps concurrently written values as siblings, for the client to merge, and lets other
//!   nodes stand in for unreachable ones (hinted handoff). Here the higher version wins at either
//!   level, and there is no handoff; the level is set for the store, not per request.
//! * There is no compare-and-set, and there cannot be: it would solve consensus, which is
//!   impossible where this store works (Herlihy 1991).
//!
//! # Read first
//!
//! David Gifford, *Weighted Voting for Replicated Data* (SOSP 1979). Hagit Attiya, Amotz Bar-Noy
//! and Danny Dolev, *Sharing Memory Robustly in Message-Passing Systems*, JACM 42 (1995); for
//! several writers, Nancy Lynch and Alexander Shvartsman, *Robust Emulation of Shared Memory Using
//! Dynamic Quorum-Acknowledged Broadcasts* (FTCS 1997). Giuseppe DeCandia et al., *Dynamo: Amazon's
//! Highly Available Key-value Store* (SOSP 2007).

mod anti_entropy;
mod checks;
mod config;
mod coordinator;
mod early;
pub mod flaw;
mod released;
mod replica;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod wire;

use sim_protocol_parts::copies::HasCopy;
use sim_protocol_parts::kv::{Command, Output};
use sim_protocol_parts::prelude::*;

use self::coordinator::Operation;

pub use self::checks::{
    AnsweredIsHeld, AnswersNeverRegress, OneValuePerVersion, VersionsNeverRegress,
};
pub use self::config::{Config, Level, Quorums};
pub use self::released::Flaw;
pub use self::subject::QuorumKv;
pub use self::wire::{Message, Record, Stored, Timer, Version};

sim_protocol_parts::engine!(QuorumKv);

/// A node: a replica of every key, and the coordinator of the requests that it receives.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct QuorumStore {
    me: NodeId,
    config: Config,
    /// Its flaw, if any.
    flaw: Option<flaw::Flaw>,
    quorums: Quorums,
    /// The copies of this node, which are also on its disk.
    copies: BTreeMap<Key, Stored>,
    /// The latest request of each client that this node coordinates.
    operations: BTreeMap<ClientId, Operation>,
}

impl QuorumStore {
    /// The copies of all keys that this node knows.
    #[must_use]
    pub const fn copies(&self) -> &BTreeMap<Key, Stored> {
        &self.copies
    }
}

impl HasCopy for QuorumStore {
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
        let flaw = released::flaw_of(cluster.mutant(me), config.flaw);
        let quorums = rules::quorums(&config, nodes, flaw);
        let (copies, operations) = (BTreeMap::new(), BTreeMap::new());
        Self { me, config, flaw, quorums, copies, operations }
    }

    fn restore(&mut self, found: Recovered<Record>) {
        for record in found.records() {
            self.keep(record.key, record.stored);
            if let Some(id) = record.chosen_for {
                self.operations.insert(id.client, Operation::chosen(self.me, id, &record));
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

    fn kind(message: &Message) -> Kind {
        message.kind()
    }
}
