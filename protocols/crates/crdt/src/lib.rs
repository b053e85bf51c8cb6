//! Conflict-free replicated data types (CRDTs): counters, a set and a register, spread by state or by delta (Shapiro et
//! al. 2011; Almeida, Shoker and Baquero 2018).
//!
//! # Guarantees
//!
//! Every node updates and reads its replica alone, so clients are served as long as one node is up. Replicas that have
//! heard of the same updates have the same state, in whatever order and however often they heard of them: *strong eventual
//! consistency*. No acknowledged update is lost, and in the end every replica has heard of all. Each type defines its
//! state:
//!
//! * A **G-counter** is the sum of all increments, and never falls. A **PN-counter** can be decremented too.
//! * An **OR-set** has the elements that were added and not removed again. A removal concerns the additions that its node
//!   had heard of; an addition that it had not heard of wins.
//! * An **LWW-register** has the last write. Of two writes that did not know of each other one is lost, and the clocks
//!   decide which.
//!
//! # How it works
//!
//! States are a semilattice: two of them can be *joined* to the least state that contains both, and it does not matter in
//! which order, nor how often. The counter is a pair of numbers for each node, which only grow, and the higher one is
//! taken. An element of the set carries the names (*dots*) of the additions that put it there. A replica that knows of an
//! addition and does not have it knows that it was removed, so removed elements leave nothing behind. The register has a
//! time, and the node's name decides between equal times.
//!
//! An update is a small state, the *delta*, that is joined with the replica's own. It is on disk before the client is told.
//! Now and then a replica sends another one, drawn at random, what that one lacks (*anti-entropy*): with `spread: state` its
//! whole state; with `spread: delta` the join of all deltas that the other one has not acknowledged, or the whole state
//! where some of them are gone: a crash takes them, and a replica keeps only the last thousand.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks, messages are lost, late, duplicated and reordered, and partitions last for any
//! time. No node is Byzantine, and none joins or leaves. Wrong clocks decide which of two concurrent writes to the register
//! survives, and nothing else.
//!
//! # Differences from the papers
//!
//! * Every node has one object of each type. Their product is a semilattice too, and has one causal context. The setting
//!   `type` leaves one of them.
//! * All updates have dots, also those of the counter and the register. So it is known of which updates a replica has heard,
//!   and its state can be judged by them.
//! * A replica keeps of a delta only what was new to it, and does not send it back to where it came from (Enes et al. 2019).
//! * A write gets a later time than every write that its node has heard of, whatever the clock says.
//!
//! # Read first
//!
//! Marc Shapiro, Nuno Preguiça, Carlos Baquero and Marek Zawirski, *A comprehensive study of Convergent and Commutative
//! Replicated Data Types* (INRIA RR-7506, 2011). Annette Bieniusa et al., *An Optimized Conflict-free Replicated Set* (2012,
//! arXiv:1210.3368). Paulo Sérgio Almeida, Ali Shoker and Carlos Baquero, *Delta State Replicated Data Types* (JPDC 111,
//! 2018; arXiv:1603.01529). Vitor Enes, Paulo Sérgio Almeida, Carlos Baquero and João Leitão, *Efficient Synchronization of
//! State-based CRDTs* (ICDE 2019; arXiv:1803.02750). Sebastian Burckhardt, Alexey Gotsman, Hongseok Yang and Marek Zawirski,
//! *Replicated Data Types: Specification, Verification, Optimality* (POPL 2014).

mod checks;
mod config;
mod counter;
mod early;
mod figures;
mod flaw;
mod register;
mod rules;
mod set;
mod spreading;
mod state;
mod subject;
#[cfg(test)]
mod testing;
mod updating;
mod wire;

use sim_protocol_parts::measured::Measured;
use sim_protocol_parts::prelude::*;

use self::figures::Figures;
use self::spreading::Changes;

pub use self::checks::{
    AdditionsWin, CountedOnce, CountsWhatItKnows, LastWriteWins, NothingIsForgotten,
    OneUpdatePerDot, SameState, SameUpdatesSameState, WritesTakeEffect,
};
pub use self::config::{Config, DataType, Spread};
pub use self::counter::{Counter, Tally};
pub use self::flaw::Flaw;
pub use self::register::{Register, Stamp, Write};
pub use self::set::OrSet;
pub use self::state::State;
pub use self::subject::ReplicatedData;
pub use self::wire::{Command, Message, Record, Reply, Timer, Update};
pub use sim_protocol_parts::dots::{Dot, Dots};

sim_protocol_parts::engine!(ReplicatedData);

/// One node with a copy of the data.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Replica {
    me: NodeId,
    config: Config,
    /// The data, as they are on disk.
    state: State,
    /// The last request of each client that updated the data here.
    done: BTreeMap<ClientId, u32>,
    changes: Changes,
    figures: Measured<Figures>,
}

impl Replica {
    /// The state of this replica.
    #[must_use]
    pub const fn state(&self) -> &State {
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
            state: State::default(),
            done: BTreeMap::new(),
            changes: Changes::default(),
            figures: Measured::default(),
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
        for record in found.records() {
            self.state.join(&record.delta, None);
            self.changes.found_one();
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
        self.tell_another(cx);
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }
}
