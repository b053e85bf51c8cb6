//! A store that is causally consistent across keys, and always available to clients that do not switch nodes (Ahamad et
//! al. 1995; Lloyd et al. 2011).
//!
//! `README.md`, which `sim list causal_memory` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! A write becomes visible only after all of its dependencies are visible. A write depends on every write, to any key,
//! that its client had previously made or read, and transitively on the dependencies of those writes. This also holds
//! when a client switches nodes, because the new node first waits for the writes that the client has seen. Clients
//! therefore read their own writes, never read data older than they have already seen, and never see an effect without
//! its cause.
//!
//! Two writes are concurrent if neither depends on the other. Nodes keep all concurrent writes and combine them in the
//! same way ([`ConflictResolution`]), so all replicas converge.
//!
//! # How it works
//!
//! Each write is identified by a *dot*: its node and a per-node sequence number. A client tracks its dependencies in a
//! *version vector*, which is sent with every request and stored in the client's writes. A node buffers a remote write
//! until it has applied that write's dependencies and all earlier writes from the same node.
//!
//! The client also remembers which values it last read for each key, and its next write to that key replaces them.
//! Values that the client has not read are kept alongside the new value as *siblings*. This applies even if the client
//! indirectly depends on those values because of what it read from another key.
//!
//! A node broadcasts each write once it is on disk. It also periodically sends its version vector to a peer, after
//! which the two exchange any missing writes (*anti-entropy*).
//!
//! A new node starts empty and catches up through anti-entropy. A node leaves the cluster by *retiring*, which it
//! announces in a final write (Petersen et al. 1997). Retirement is complete once one of the remaining nodes has all of
//! the retiring node's writes, including the announcement.
//!
//! # Differences from the papers
//!
//! * Every node stores every key. In COPS, each data center partitions its keys across several servers, which check
//!   dependencies with each other.
//! * A write is only applied after all earlier writes from the same node, even if it does not depend on them. This
//!   allows its dependencies to be represented as a version vector.
//! * Concurrent writes are kept until a client that has read them overwrites them. The original causal memory lets each
//!   node apply them in its own order, so replicas need not converge.
//! * The write log is never truncated. A real store would discard writes that every member has.

mod checks;
mod config;
mod consistency;
mod early;
mod flaw;
mod highlight;
mod quantities;
mod renames;
mod replication;
mod resolve;
mod retiring;
mod rules;
mod serving;
mod session;
mod siblings;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use sim_causal_store::VersionVector;
use sim_protocol_parts::copies::ConvergentReplica;
use sim_protocol_parts::incidental::Incidental;
use sim_protocol_parts::prelude::*;

use self::quantities::WriteMetrics;
use self::retiring::RetirementStatus;

pub use self::checks::{
    AtMostOnceWrites, CausalVisibility, HandoffCompleteness, NoLostUpdates, NoObsoleteSiblings,
    UniqueWriteIds, WriteDurability,
};
pub use self::config::Config;
pub use self::flaw::Flaw;
pub use self::resolve::ConflictResolution;
pub use self::session::{CausalPast, OperationResult};
pub use self::siblings::Siblings;
pub use self::subject::CausalMemorySubject;
pub use self::wire::{Command, Message, Record, Reply, Request, Timer, Write};

sim_protocol_parts::engine!(CausalMemorySubject);

/// A node of the store, which replicates every key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct CausalMemoryNode {
    me: NodeId,
    config: Config,
    /// The version vector of the writes that this node has applied and stored.
    known: VersionVector,
    /// The applied writes, indexed by origin node and sequence number.
    log: BTreeMap<(NodeId, u64), Rc<Write>>,
    copies: BTreeMap<Key, Siblings>,
    /// Buffered writes that arrived before their dependencies.
    early: BTreeMap<(NodeId, u64), Rc<Write>>,
    /// For each client, the request number of the last write that this node executed.
    written: SortedMap<ClientId, u32>,
    /// Requests that are waiting for this node to receive writes that the client has already seen.
    waiting: BTreeMap<RequestId, Request>,
    /// The highest timestamp of any applied write.
    clock: u64,
    /// The number of this node's writes that lost a conflict to a concurrent write with a later timestamp.
    hidden: u64,
    retirement: RetirementStatus,
    /// The nodes that are known to be leaving the cluster.
    retiring: NodeSet,
    metrics: Incidental<WriteMetrics>,
}

impl CausalMemoryNode {
    /// Returns the version vector of the writes that this node has applied.
    #[must_use]
    pub const fn known(&self) -> &VersionVector {
        &self.known
    }

    /// Returns this node's copy of every key.
    #[must_use]
    pub const fn copies(&self) -> &BTreeMap<Key, Siblings> {
        &self.copies
    }

    /// Returns whether this node has finished retiring and may be shut down.
    #[must_use]
    pub fn is_retired(&self) -> bool {
        self.retirement == RetirementStatus::Retired
    }

    /// Applies a stored write. Its dependencies must already have been applied.
    fn apply(&mut self, write: Rc<Write>) {
        let dot = write.dot;
        self.known.insert(dot);
        self.clock = self.clock.max(write.at);
        self.log.insert((dot.by, dot.number), Rc::clone(&write));
        if write.is_retirement() {
            self.retiring.insert(dot.by);
            return;
        }
        if dot.by == self.me {
            self.written.insert(write.id.client, write.id.number);
        }
        let siblings = self.copies.entry(write.key).or_default();
        let before = siblings.newest().map(|newest| newest.dot).filter(|dot| dot.by == self.me);
        siblings.apply(&write, self.config.flaw);
        if let Some((own, newest)) = before.zip(siblings.newest())
            && siblings.has(own)
            && newest.dot != own
        {
            self.hidden += 1;
            self.metrics.record_hidden(own.number, newest.dot);
        }
    }
}

impl ConvergentReplica for CausalMemoryNode {
    type Copy = BTreeMap<Key, Siblings>;

    fn copy(&self) -> BTreeMap<Key, Siblings> {
        self.copies.clone()
    }
}

impl Protocol for CausalMemoryNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        Self {
            me,
            config: *cluster.config(me),
            known: VersionVector::default(),
            log: BTreeMap::new(),
            copies: BTreeMap::new(),
            early: BTreeMap::new(),
            written: SortedMap::new(),
            waiting: BTreeMap::new(),
            clock: 0,
            hidden: 0,
            retirement: RetirementStatus::Member,
            retiring: NodeSet::new(),
            metrics: Incidental::default(),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for write in found.records() {
            self.apply(write);
        }
        if self.retiring.contains(self.me) {
            self.retirement = RetirementStatus::Retiring(None);
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.start_anti_entropy(cx);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        self.serve(cx, id, request);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Writes(writes) => self.receive_writes(cx, &writes),
            Message::Known(known) => self.on_known(cx, from, &known),
            Message::Missing { writes, known } => self.on_missing(cx, from, &writes, &known),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::AntiEntropy: Timer) {
        self.start_anti_entropy(cx);
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}
