//! An always available store that keeps concurrent writes as siblings (DeCandia et al. 2007;
//! Preguiça et al. 2012).
//!
//! # Guarantees
//!
//! Every node serves reads and writes on its own, also when it can reach no other node. A value is
//! replaced only by a client that had seen it. Concurrent writes stay side by side as *siblings*,
//! until a client that has seen them replaces them by one value. A client never reads older values
//! than it has seen before, and all replicas converge. The order of causes holds for each key alone:
//! a node may show a write before one of another key that led to it. `causal_memory` keeps that order.
//!
//! # How it works
//!
//! A write is identified by its *dot*: the node that executed it, and its number among the writes
//! of that node. A *version vector* says which writes of a key are known: how many of each node. A
//! node replies with the values and the vector that they cover; the client sends the vector along
//! with its next request. So the node knows which values a client had seen when it wrote: it
//! replaces those, and keeps all others ([`Siblings`]).
//!
//! When two nodes merge their copies, a value that one of them knows of but no longer has was
//! overwritten; all others stay. The result does not depend on the order of merges. A deleted key
//! leaves only its vector behind.
//!
//! A node sends each write to all others once it is on disk. At intervals it also compares all its
//! copies with those of another node, by a [tree of hashes](Branch) (*anti-entropy*): where two
//! hashes are equal, so is everything below them, and only the copies that differ are sent.
//!
//! A client that comes from another node may have seen writes that this node does not know. Its
//! write is safe, because it carries its vector. Its read waits until this node has received those
//! writes.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks; they are not Byzantine, and the members do not change.
//! Messages are lost, delayed, duplicated and reordered, and partitions may last long. The protocol
//! uses no clocks.
//!
//! # Differences from the papers
//!
//! * Every node has every key, and a single node replies: there are no quorums, no hinted handoff
//!   and no ring.
//! * Dynamo's vectors count writes per client or node, and may lose one of two concurrent writes
//!   that came from the same one. Here each value has the dot of its write (Preguiça et al. 2012).
//! * The reply to a write has the current values, like that to a read: so the next write of the
//!   client replaces those too.
//! * Of the tree only the leaves are kept, and a write replaces one. The hash of a branch is their
//!   sum, where Dynamo hashes the hashes below it.
//!
//! # Read first
//!
//! Giuseppe DeCandia et al., *Dynamo: Amazon's Highly Available Key-value Store* (SOSP 2007), §4.4
//! and §4.7. Nuno Preguiça et al., *Dotted Version Vectors: Efficient Causality Tracking for
//! Distributed Key-Value Stores* (PODC 2012). Douglas Terry et al., *Session Guarantees for Weakly
//! Consistent Replicated Data* (PDIS 1994).

mod anti_entropy;
mod checks;
mod config;
mod early;
mod figures;
pub mod flaw;
mod released;
mod rules;
mod serving;
mod session;
mod siblings;
mod subject;
#[cfg(test)]
mod testing;
mod tree;
mod wire;

use sim_protocol_parts::copies::HasCopy;
use sim_protocol_parts::measured::Measured;
use sim_protocol_parts::prelude::*;

use self::figures::Figures;
use self::tree::Tree;

pub use self::checks::{
    AnsweredIsKept, NothingUnseenIsLost, OneValuePerDot, OverwrittenStaysAway, ShowsWhatWasSeen,
    WrittenOnce,
};
pub use self::config::Config;
pub use self::released::Flaw;
pub use self::session::{HasSeen, Told};
pub use self::siblings::{Dot, Siblings, VersionVector};
pub use self::subject::CausalKv;
/// The first name of [`CausalKv`], which keeps working.
#[doc(hidden)]
pub use self::subject::CausalKv as SideBySide;
pub use self::tree::Branch;
pub use self::wire::{Message, Record, Request, Timer, Write};

sim_protocol_parts::engine!(CausalKv);

/// A node: it has a replica of every key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct CausalStore {
    me: NodeId,
    config: Config,
    /// Its flaw, if any.
    flaw: Option<flaw::Flaw>,
    copies: BTreeMap<Key, Siblings>,
    /// The hashes of the copies.
    tree: Tree,
    /// The last write of each client that this node executed, with its key.
    written: BTreeMap<ClientId, (Key, Write)>,
    /// The reads that wait until this node knows all writes that their clients have seen.
    waiting: BTreeMap<RequestId, (Key, VersionVector)>,
    figures: Measured<Figures>,
}

impl CausalStore {
    /// The copies of all keys that this node knows.
    #[must_use]
    pub const fn copies(&self) -> &BTreeMap<Key, Siblings> {
        &self.copies
    }

    /// The last write of each client that this node executed, with its key.
    pub fn written(&self) -> impl Iterator<Item = &(Key, Write)> {
        self.written.values()
    }
}

impl HasCopy for CausalStore {
    type Copy = BTreeMap<Key, Siblings>;

    fn copy(&self) -> BTreeMap<Key, Siblings> {
        self.copies.clone()
    }
}

impl Protocol for CausalStore {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Siblings;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        Self {
            me,
            config,
            flaw: released::flaw_of(cluster.mutant(me), config.flaw),
            copies: BTreeMap::new(),
            tree: Tree::default(),
            written: BTreeMap::new(),
            waiting: BTreeMap::new(),
            figures: Measured::default(),
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
        for Record { key, siblings, write } in found.records() {
            self.copies.insert(key, siblings);
            self.feed(key);
            self.written.extend(write.map(|write| (write.id.client, (key, write))));
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.start_comparison(cx);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        self.serve(cx, id, &request);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Copies(copies) => self.merge_copies(cx, &copies),
            Message::Hashes(hashes) => self.on_hashes(cx, from, &hashes),
            Message::Leaf { branch, copies } => self.on_leaf(cx, from, branch, &copies),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::AntiEntropy: Timer) {
        self.start_comparison(cx);
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }
}
