//! Collaborative text: users edit copies of one text at the same time (Weidner and Kleppmann 2023,
//! *Fugue*).
//!
//! # Guarantees
//!
//! Users see their edits at once, with or without a connection. Nodes that know the same edits have
//! the same text, in whatever order the edits arrived, and in the end every node knows all edits. A
//! letter stays between the letters that it was typed between, and words that are typed at the same
//! place at the same time do not interleave.
//!
//! # How it works
//!
//! An edit cannot name a position such as *the fifth place*, because concurrent edits move it. So
//! each letter has a name, and is typed *after* one letter and *before* another. An erased letter
//! keeps its name and its place, so that others can still type beside it; it is only hidden.
//!
//! The letters are a tree ([`Text`]). A new letter becomes a child of the letter that it is typed
//! after; or, if that one has children there already, of the next letter. So each word is a branch.
//! When two users type at one place, their branches have the same parent, and the names decide
//! which comes first, on every node alike.
//!
//! A node numbers its edits, and broadcasts each once it is on disk. The receiver ignores an edit
//! if it lacks an earlier one of that node, or a letter that the edit refers to. At intervals each
//! node tells another one how many edits of each node it knows, and receives those that it lacks
//! (*anti-entropy*). So a node that was disconnected catches up.
//!
//! With [`Spread::State`], nodes send no single edits, but at intervals their whole state: all edits.
//! The receiver merges it with its own, as a union of sets, so a state may arrive in any order, and
//! any number of times.
//!
//! With [`Settings::collect_tombstones`], a node drops an erased letter once every node has the
//! erasure on disk. So the text needs room for what it shows, and not for its whole past.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks; messages are lost, delayed, duplicated and reordered;
//! nodes may be disconnected for long. No node is Byzantine, and no node joins or leaves. Clocks do
//! not matter.
//!
//! # Differences from the paper
//!
//! * The paper leaves the delivery of edits to other layers.
//! * An edit names both neighbours of a letter, so that the invariants know where it was typed.
//! * Where erased letters are dropped, a letter is typed beside visible ones only. In the paper its
//!   next neighbour may be an erased one, which then could never be dropped.
//!
//! # Read first
//!
//! Matthew Weidner and Martin Kleppmann, *The Art of the Fugue: Minimizing Interleaving in
//! Collaborative Text Editing* (2023, arXiv:2305.00583; IEEE TPDS 36, 2025). Hagit Attiya et al.,
//! *Specification and Complexity of Collaborative Text Editing* (PODC 2016). Marc Shapiro, Nuno
//! Preguiça, Carlos Baquero and Marek Zawirski, *Conflict-free Replicated Data Types* (2011).

mod checks;
mod collecting;
mod config;
mod editing;
pub mod flaw;
mod order;
mod positions;
mod released;
mod replication;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod text;
mod wire;

use sim_protocol_parts::copies::HasCopy;
use sim_protocol_parts::prelude::*;

pub use self::checks::{
    AnsweredIsKept, Editor, FewTombstones, KeepsItsPlace, OneEditPerName, SameEditsSameText,
    ShowsWhatWasTyped, WordsStayWhole,
};
pub use self::config::{Config, Configures, Settings, Spread};
pub use self::released::Flaw;
pub use self::subject::{CollaborativeText, WrittenTogether};
pub use self::text::{Letter, Text};
pub use self::wire::{Change, Command, Edit, Message, Name, Record, Reply, Side, Timer};

sim_protocol_parts::engine!(CollaborativeText);

/// A node with a copy of the text. Its config is a [`Config`], or has all [`Settings`].
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SharedText<C = Config> {
    me: NodeId,
    config: C,
    /// Its flaw, if any.
    flaw: Option<flaw::Flaw>,
    text: Text,
    /// The known edits that some node may lack, each behind those that it builds on.
    edits: Vec<Edit>,
    /// The number of known edits of each node. They are its first ones.
    known: Vec<u32>,
    /// The last request of each client that changed the text here.
    done: BTreeMap<ClientId, u32>,
    /// For each node, the number of edits of each node that it reported to have on disk.
    reported: Vec<Vec<u32>>,
    /// The number of edits of each node that all nodes have, and that this one has dropped.
    collected: Vec<u32>,
}

impl<C: Configures> SharedText<C> {
    /// This node's copy of the text.
    #[must_use]
    pub const fn text(&self) -> &Text {
        &self.text
    }

    /// The number of known edits of each node.
    #[must_use]
    pub fn known(&self) -> &[u32] {
        &self.known
    }

    fn settings(&self) -> Settings {
        self.config.into()
    }
}

impl<C: Configures> HasCopy for SharedText<C> {
    type Copy = String;

    fn copy(&self) -> String {
        self.text.shown()
    }
}

impl<C: Configures> Protocol for SharedText<C> {
    type Config = C;
    type Message = Message;
    type Timer = Timer;
    type Request = Command;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<C>) -> Self {
        let config = *cluster.config(me);
        let Settings { collect_tombstones, flaw, .. } = config.into();
        let flaw = released::flaw_of(cluster.mutant(me), flaw);
        let known = vec![0; cluster.len()];
        let reporting = if collect_tombstones { cluster.len() } else { 0 };
        Self {
            me,
            config,
            flaw,
            text: Text::new(collect_tombstones, flaw),
            edits: Vec::new(),
            done: BTreeMap::new(),
            reported: vec![known.clone(); reporting],
            collected: vec![0; reporting],
            known,
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
        for record in found.records() {
            for edit in record.edits.iter() {
                self.apply(edit);
            }
            self.done.extend(record.asked.map(|id| (id.client, id.number)));
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.ask_another(cx);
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
        self.ask_another(cx);
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }
}
