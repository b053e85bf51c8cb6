//! A store that is causally consistent across keys, and always available to clients that stay at their node (Ahamad et
//! al. 1995; Lloyd et al. 2011).
//!
//! # Guarantees
//!
//! A node shows a write only together with all writes that led to it: those that its client had made or read before, of
//! any key, and those that led to these. The same holds for clients that move: a node serves them when it has the writes
//! that they know. So every client reads its own writes and never goes back, and no reader sees an answer without its
//! question.
//!
//! Writes that did not know of each other are concurrent. All of them are kept, and each node shows the same result of
//! them, which [`Resolve`] computes. All replicas converge.
//!
//! # How it works
//!
//! Each write has a *dot*: its node, and its number there. A client keeps a *version vector* of the writes that it
//! depends on, and sends it along with each request. It becomes part of the client's next write. A node puts a write from
//! elsewhere aside until it has applied all that the vector names, and the earlier writes of the same node.
//!
//! The client also remembers which values of a key it has read last. These are replaced by its next write of that key.
//! Values that the client has not read stay beside it, also if it depends on them by way of another key.
//!
//! A node sends each write to all others once it is on disk. At intervals it also tells another node which writes it has,
//! and each of the two sends what the other one lacks.
//!
//! A new node begins with nothing, and gets all writes in this way. A node that is to leave is told to *retire*: its last
//! write says so (Petersen et al. 1997). It replies when another node, which stays, has this write and all others.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks; they are not Byzantine. Messages are lost, delayed, duplicated and
//! reordered, and partitions may last long. Wrong clocks decide which of two concurrent writes is the last one, and
//! nothing else.
//!
//! # Differences from the papers
//!
//! * Every node has every key. In COPS a data center is a cluster of servers, and dependencies are checked among them.
//! * A write waits for the earlier writes of its node too, so that a vector can name its causes.
//! * Concurrent writes are kept until a client that has read them writes the key again. Causal memory lets each node
//!   apply them in an order of its own, and its replicas need not converge.
//! * The log of writes is never cut off. A real store drops writes that all members have.
//!
//! # Read first
//!
//! Mustaque Ahamad, Gil Neiger, James Burns, Prince Kohli and Phillip Hutto, *Causal Memory: Definitions, Implementation,
//! and Programming*, Distributed Computing 9 (1995). Wyatt Lloyd, Michael Freedman, Michael Kaminsky and David Andersen,
//! *Don't Settle for Eventual: Scalable Causal Consistency for Wide-Area Storage with COPS* (SOSP 2011). Douglas Terry et
//! al., *Session Guarantees for Weakly Consistent Replicated Data* (PDIS 1994). Karin Petersen et al., *Flexible Update
//! Propagation for Weakly Consistent Replication* (SOSP 1997).

mod checks;
mod config;
mod consistency;
mod early;
mod flaw;
mod quantities;
mod resolve;
mod retiring;
mod rules;
mod serving;
mod session;
mod siblings;
mod spreading;
mod subject;
#[cfg(test)]
mod testing;
mod wire;

use sim_causal_store::VersionVector;
use sim_protocol_parts::copies::HasCopy;
use sim_protocol_parts::measured::Measured;
use sim_protocol_parts::prelude::*;

use self::quantities::Figures;
use self::retiring::Standing;

pub use self::checks::{
    AnsweredIsKept, CausesFirst, HandedOver, NothingUnseenIsLost, OneWritePerDot, SeenIsReplaced,
    WrittenOnce,
};
pub use self::config::Config;
pub use self::flaw::Flaw;
pub use self::resolve::Resolve;
pub use self::session::{Past, Told};
pub use self::siblings::Siblings;
pub use self::subject::CausallyConsistent;
pub use self::wire::{Command, Message, Record, Reply, Request, Timer, Write};

sim_protocol_parts::engine!(CausallyConsistent);

/// A node: it has a replica of every key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct CausalMemory {
    me: NodeId,
    config: Config,
    /// The writes that it has applied, which are on its disk.
    known: VersionVector,
    /// The same, by node and number.
    log: BTreeMap<(NodeId, u64), Rc<Write>>,
    copies: BTreeMap<Key, Siblings>,
    /// Writes that came before one that led to them.
    early: BTreeMap<(NodeId, u64), Rc<Write>>,
    /// The last write of each client that this node executed.
    written: BTreeMap<ClientId, u32>,
    /// Requests of clients that know more writes than this node.
    waiting: BTreeMap<RequestId, Request>,
    /// The highest stamp of a write that it has applied.
    clock: u64,
    /// The number of its own writes that a later one hid, although the client of that had not read them.
    hidden: u64,
    standing: Standing,
    /// The nodes that retire, as far as it has heard.
    retiring: NodeSet,
    figures: Measured<Figures>,
}

impl CausalMemory {
    /// The writes that this node has applied.
    #[must_use]
    pub const fn known(&self) -> &VersionVector {
        &self.known
    }

    /// The copies of all keys that this node knows.
    #[must_use]
    pub const fn copies(&self) -> &BTreeMap<Key, Siblings> {
        &self.copies
    }

    /// Whether it has told an administrator that it may be shut down.
    #[must_use]
    pub fn is_retired(&self) -> bool {
        self.standing == Standing::Retired
    }

    /// Applies a write that is on disk, and all writes that led to it before.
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
            self.figures.hides(own.number, newest.dot);
        }
    }
}

impl HasCopy for CausalMemory {
    type Copy = BTreeMap<Key, Siblings>;

    fn copy(&self) -> BTreeMap<Key, Siblings> {
        self.copies.clone()
    }
}

impl Protocol for CausalMemory {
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
            written: BTreeMap::new(),
            waiting: BTreeMap::new(),
            clock: 0,
            hidden: 0,
            standing: Standing::Member,
            retiring: NodeSet::new(),
            figures: Measured::default(),
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
        for record in found.records() {
            match record {
                Record::Write(write) => self.apply(write),
                Record::Retires => drop(self.retiring.insert(self.me)),
            }
        }
        if self.retiring.contains(self.me) {
            self.standing = Standing::Retiring(None);
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.start_comparison(cx);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        self.serve(cx, id, request);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Writes(writes) => self.take_in(cx, &writes),
            Message::Known(known) => self.on_known(cx, from, &known),
            Message::Missing { writes, known } => self.on_missing(cx, from, &writes, &known),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::AntiEntropy: Timer) {
        self.start_comparison(cx);
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }
}
