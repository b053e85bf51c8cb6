//! State-based and delta-based conflict-free replicated data types (CRDTs): counters, a set and a register (Shapiro et
//! al. 2011; Almeida, Shoker and Baquero 2018).
//!
//! `README.md`, which `sim list crdt` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Every node reads and updates its replica without coordination, so clients are served as long as any node is up.
//! Replicas that have received the same updates have the same state, regardless of order or duplication (*strong
//! eventual consistency*). No acknowledged update is lost, and every replica eventually receives every update. The data
//! types are:
//!
//! * A **G-counter** holds the sum of all increments, and never decreases. A **PN-counter** also supports decrements.
//! * An **OR-set** holds the elements that have been added and not removed. Removing an element cancels only the
//!   additions that the removing node has already seen, so a concurrent addition wins.
//! * An **LWW-register** holds the latest write. When two writes are concurrent, the one with the earlier timestamp is
//!   lost.
//!
//! # How it works
//!
//! States form a semilattice: *joining* two states gives the smallest state that contains both, and joins can be
//! reordered or repeated. The counter stores two increasing totals per node, and a join takes their maxima. Each set
//! element carries the IDs (*dots*) of the additions that inserted it. If a replica knows of an addition but no longer
//! stores it, the element was removed, so no tombstones are needed. The register stores a timestamp, with ties broken
//! by node ID.
//!
//! An update is a small state, called a *delta*, which is joined into the replica's state and made durable before the
//! client gets a reply. Each replica periodically synchronises with a random peer (*anti-entropy*). With
//! `spread: state` it sends its full state. With `spread: delta` it sends the join of the deltas that the peer has not
//! acknowledged. Only the last thousand deltas are buffered, and a crash loses them, so the replica falls back to the
//! full state when necessary.
//!
//! # Differences from the papers
//!
//! * Every node has one object of each data type. The objects share a single causal context, and together they also
//!   form a semilattice. The `type` setting restricts the cluster to one data type.
//! * Counter and register updates also have unique IDs (dots). This lets checkers determine which updates a replica has
//!   received, and verify that its state matches those updates.
//! * When a replica receives a delta, it buffers only the part that it did not already have, and never sends that part
//!   back to the sender (Enes et al. 2019).
//! * A node gives each new write a later timestamp than any write that it has received, even if its own clock is
//!   behind.

mod anti_entropy;
mod checks;
mod config;
mod counter;
mod early;
mod flaw;
mod highlight;
mod quantities;
mod register;
mod renames;
mod rules;
mod set;
mod state;
mod subject;
#[cfg(test)]
mod testing;
mod updating;
mod usage;
mod wire;

use sim_protocol_parts::incidental::Incidental;
use sim_protocol_parts::prelude::*;

use self::anti_entropy::DeltaBuffer;
use self::quantities::NodeMetrics;

pub use self::checks::{
    AddWinsSemantics, AtMostOnceUpdates, CounterCorrectness, LastWriteWins, LocalWriteVisibility,
    ReplicaConvergence, StrongEventualConsistency, UniqueUpdateIds, UpdateDurability,
};
pub use self::config::{Config, DataType, ReplicationMode};
pub use self::counter::{Counter, CounterEntry};
pub use self::flaw::Flaw;
pub use self::register::{Register, RegisterWrite, Timestamp};
pub use self::set::OrSet;
pub use self::state::CrdtState;
pub use self::subject::CrdtSubject;
pub use self::wire::{Command, Message, Record, Reply, Timer, Update};
pub use sim_protocol_parts::dots::{Dot, DotSet};

sim_protocol_parts::engine!(CrdtSubject);

/// A node that holds a replica of each CRDT.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Replica {
    me: NodeId,
    config: Config,
    /// The replicated data, which is also stored on disk.
    state: CrdtState,
    /// For each client, the request number of the last update applied at this replica.
    done: SortedMap<ClientId, u32>,
    changes: DeltaBuffer,
    metrics: Incidental<NodeMetrics>,
}

impl Replica {
    /// Returns the replicated data as this node currently sees it.
    #[must_use]
    pub const fn state(&self) -> &CrdtState {
        &self.state
    }
}

impl Protocol for Replica {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Command;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        Self {
            me,
            config: *cluster.config(me),
            state: CrdtState::default(),
            done: SortedMap::new(),
            changes: DeltaBuffer::default(),
            metrics: Incidental::default(),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for record in found.records() {
            self.state.absorb(&record.delta);
            self.changes.count_recovered();
            if let Some(update) = record.update {
                self.done.insert(update.id.client, update.id.number);
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::AntiEntropy, self.config.anti_entropy);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, command: Command) {
        self.on_command(cx, id, command);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::State { state, up_to } => self.on_state(cx, from, &state, up_to),
            Message::Delta { delta, up_to } => self.on_state(cx, from, &delta, Some(up_to)),
            Message::Acknowledged { up_to } => self.on_acknowledged(cx, from, up_to),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::AntiEntropy: Timer) {
        self.sync_with_peer(cx);
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}
