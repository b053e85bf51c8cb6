//! Collaborative text: users edit copies of one text at the same time (Weidner and Kleppmann 2023,
//! *Fugue*).
//!
//! `README.md`, which `sim list shared_text` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Users see their own edits immediately, even while offline. Nodes that have received the same edits have the same
//! text, regardless of arrival order, and every node eventually receives every edit. A letter stays between its
//! original neighbours, and words typed concurrently at the same position do not interleave.
//!
//! # How it works
//!
//! An edit cannot refer to a numeric position, because concurrent edits shift positions. Instead, each letter has a
//! unique ID, and is inserted *after* one letter and *before* another. An erased letter remains as a hidden tombstone,
//! so that other users can still type next to it.
//!
//! The letters form a tree ([`Text`]). A new letter normally becomes a right child of its left neighbour. If the left
//! neighbour already has right children, the new letter becomes a left child of its right neighbour instead. Each word
//! therefore forms a subtree. When two users type at the same position, their subtrees are siblings, and every node
//! sorts siblings by ID.
//!
//! Each node numbers its edits, and broadcasts an edit once it is on disk. A receiver ignores an edit unless it already
//! has all earlier edits from the same node and all letters that the edit refers to. Each node periodically sends its
//! version vector to a peer, which replies with the missing edits (*anti-entropy*). This is how a disconnected node
//! catches up.
//!
//! With [`PropagationMode::State`], nodes periodically send their entire set of edits instead of individual ones. The
//! receiver takes the union with its own set, so states can safely be reordered or duplicated.
//!
//! With [`Config::collect_tombstones`], a node discards a tombstone once every node has the deletion on disk. Memory
//! use then depends on the visible text rather than on its entire history.
//!
//! # Differences from the paper
//!
//! * This implementation also handles the delivery of edits, which the paper leaves to a lower layer.
//! * An edit records both of a letter's neighbours, so that the invariants can check where it was typed.
//! * When tombstone collection is enabled, a new letter's neighbours are always visible letters. The paper allows the
//!   right neighbour to be a tombstone, but such a tombstone could never be discarded.

mod checks;
mod collecting;
mod config;
mod edit_map;
mod editing;
mod flaw;
mod highlight;
mod order;
mod positions;
mod renames;
mod replication;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod text;
mod usage;
mod wire;

use sim_protocol_parts::copies::ConvergentReplica;
use sim_protocol_parts::prelude::*;

pub use self::checks::{
    BoundedTombstones, CollaborativeEditor, NoInterleaving, NoLostEdits, StableCharacterOrder,
    StrongConvergence, TextIntegrity, UniqueEditIds,
};
pub use self::config::{Config, PropagationMode};
pub use self::flaw::Flaw;
pub use self::subject::SharedTextSubject;
pub use self::text::{Letter, Text};
pub use self::wire::{ChildSide, Command, Edit, EditId, Message, Record, Reply, TextChange, Timer};

sim_protocol_parts::engine!(SharedTextSubject);

/// A node with a copy of the text.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SharedTextNode {
    me: NodeId,
    config: Config,
    text: Text,
    /// The applied edits that a peer may still need, in causal order.
    edits: Vec<Edit>,
    /// The version vector: how many consecutive edits from each node have been applied.
    known: Vec<u32>,
    /// For each client, the number of the last request that changed the text at this node.
    done: SortedMap<ClientId, u32>,
    /// For each peer, the version vector of the edits that the peer has reported having on disk.
    reported: Vec<Vec<u32>>,
    /// The version vector of the edits that have been discarded because every node has them.
    collected: Vec<u32>,
}

impl SharedTextNode {
    /// This node's copy of the text.
    #[must_use]
    pub const fn text(&self) -> &Text {
        &self.text
    }

    /// Returns the version vector: how many edits from each node have been applied.
    #[must_use]
    pub fn known(&self) -> &[u32] {
        &self.known
    }
}

impl ConvergentReplica for SharedTextNode {
    type Copy = String;

    fn copy(&self) -> String {
        self.text.shown()
    }
}

impl Protocol for SharedTextNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Command;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let Config { collect_tombstones, flaw, .. } = config;
        let known = vec![0; cluster.len()];
        let reporting = if collect_tombstones { cluster.len() } else { 0 };
        Self {
            me,
            config,
            text: Text::new(collect_tombstones, flaw),
            edits: Vec::new(),
            done: SortedMap::new(),
            reported: vec![known.clone(); reporting],
            collected: vec![0; reporting],
            known,
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for record in found.records() {
            for edit in record.edits.iter() {
                self.apply(edit);
            }
            self.done.extend(record.asked.map(|id| (id.client, id.number)));
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.sync_with_peer(cx);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        self.edit(cx, id, &command);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Edits(edits) => self.merge(cx, &edits),
            Message::Known(known) => self.on_known(cx, from, &known),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::AntiEntropy: Timer) {
        self.sync_with_peer(cx);
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}
