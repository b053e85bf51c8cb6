//! A key-value store that is always available. When writes are concurrent, it keeps all of their values as *siblings*
//! (DeCandia et al. 2007; Preguiça et al. 2012).
//!
//! `README.md`, which `sim list causal_store` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Every node serves reads and writes locally, even when it cannot reach any other node. A value is overwritten only by
//! a client that has seen it, so concurrent writes are kept as *siblings* until such a client replaces them. A client
//! never reads values older than those it has already seen, and all replicas converge. Causal order holds only within
//! each key: a write can become visible before a write to another key on which it depends. For causal order across
//! keys, see `causal_memory`.
//!
//! # How it works
//!
//! A write is identified by its *dot*, which consists of the node that executed it and a per-node sequence number. A
//! *version vector* records how many of each node's writes to a key are known. Every reply contains the key's values
//! and their version vector, and the client includes that vector in its next request. A node can therefore tell which
//! values a client had seen before it wrote. The write replaces those values, and any other values are kept (see
//! [`Siblings`]).
//!
//! If a copy's version vector covers a value that the copy no longer holds, that value must have been overwritten. When
//! two copies of a key are merged, any value that was overwritten in either copy is dropped. The result does not depend
//! on the order of merges. A deleted key retains only its version vector.
//!
//! A node broadcasts each write once it is on disk. It also periodically compares its copies with a peer's using a
//! [Merkle tree](MerkleBranch) (*anti-entropy*). Subtrees with equal hashes are skipped, so only the copies that differ
//! are sent.
//!
//! A client that switches nodes may have seen writes that the new node has not yet received. The client can still write
//! safely, because each write carries the client's version vector. Its reads are delayed until the node has caught up.
//!
//! # Differences from the papers
//!
//! * Every node stores every key, and each request is handled by a single node. There are no quorums, no hinted handoff
//!   and no hash ring.
//! * Dynamo's version vectors count writes per client or per node, and can lose one of two concurrent writes from the
//!   same source. Here each value carries the dot of its write (Preguiça et al. 2012).
//! * The reply to a write contains all of the key's current values, just like the reply to a read. The client has then
//!   seen those values, so its next write replaces them.
//! * Only the leaves of the Merkle tree are stored, so a write updates a single hash. The hash of a branch is the XOR
//!   of its leaves. In Dynamo, it is computed by hashing the hashes of the branch's children.

mod anti_entropy;
mod checks;
mod config;
mod convergence;
mod early;
mod flaw;
mod highlight;
mod quantities;
mod renames;
mod rules;
mod serving;
mod session;
mod siblings;
mod subject;
#[cfg(test)]
mod testing;
mod tree;
mod usage;
mod wire;

use sim_protocol_parts::copies::ConvergentReplica;
use sim_protocol_parts::incidental::Incidental;
use sim_protocol_parts::prelude::*;

use self::quantities::AntiEntropyMetrics;
use self::tree::MerkleTree;

pub use self::checks::{
    AtMostOnceWrites, NoLostUpdates, NoResurrectedValues, SessionGuarantees, UniqueWriteIds,
    WriteDurability,
};
pub use self::config::Config;
pub use self::flaw::Flaw;
pub use self::session::{CausalContext, OperationResult};
pub use self::siblings::{Dot, Siblings, VersionVector};
pub use self::subject::CausalStoreSubject;
pub use self::tree::MerkleBranch;
pub use self::wire::{Message, Record, Request, Timer, WriteMetadata};

sim_protocol_parts::engine!(CausalStoreSubject);

/// A node of the store, which replicates every key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct CausalStore {
    me: NodeId,
    config: Config,
    copies: BTreeMap<Key, Siblings>,
    /// The Merkle tree over `copies`.
    tree: MerkleTree,
    /// For each client, the key and metadata of the last write that this node executed.
    written: SortedMap<ClientId, (Key, WriteMetadata)>,
    /// Reads that are waiting for this node to receive writes that the client has already seen.
    waiting: SortedMap<RequestId, (Key, VersionVector)>,
    metrics: Incidental<AntiEntropyMetrics>,
}

impl CausalStore {
    /// Returns this node's copy of every key.
    #[must_use]
    pub const fn copies(&self) -> &BTreeMap<Key, Siblings> {
        &self.copies
    }

    /// Returns, for each client, the key and metadata of the last write that this node executed.
    pub fn written(&self) -> impl Iterator<Item = &(Key, WriteMetadata)> {
        self.written.values()
    }
}

impl ConvergentReplica for CausalStore {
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
            copies: BTreeMap::new(),
            tree: MerkleTree::default(),
            written: SortedMap::new(),
            waiting: SortedMap::new(),
            metrics: Incidental::default(),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        let mut latest = BTreeMap::new();
        for Record { key, siblings, write } in found.records() {
            latest.insert(key, siblings);
            if let Some(write) = write {
                self.written.insert(write.id.client, (key, write));
            }
        }
        for (key, siblings) in latest {
            self.copies.insert(key, siblings);
            self.update_tree(key);
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.start_anti_entropy(cx);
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
        self.start_anti_entropy(cx);
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}
