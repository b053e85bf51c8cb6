//! Binary consensus in rounds (Ben-Or 1983), and three ways to make it terminate (Fischer, Lynch
//! and Paterson 1985).
//!
//! # Guarantees
//!
//! Clients propose 0 or 1. All nodes that decide, decide the same value (*agreement*), and it is
//! one that a client proposed (*validity*). No deterministic protocol without clocks can promise
//! that they decide at all (*termination*), if a single node may crash: an adversarial scheduler,
//! which chooses the messages to delay, can keep it undecided for ever. There are three ways out,
//! each a line of this protocol: see [`Escape`].
//!
//! # How it works
//!
//! A round has two phases. In the first, each node reports its value to all. A node that receives
//! the same value from more than half of all nodes votes for it, and others vote for neither: so no
//! two values get a vote in one round. A node that counts f + 1 votes decides, because every other
//! node then counts at least one of them. A node that counts fewer adopts their value, and one that
//! counts none guesses; then the next round begins. No node has to wait for more than n − f nodes,
//! because the others may have crashed.
//!
//! # Assumptions
//!
//! n > 2f nodes, of which f may crash, for ever: nothing is on disk, so a restarted node would
//! contradict itself. Messages arrive in the end, however late, in any order, and perhaps more than
//! once.
//!
//! # Differences from the paper
//!
//! * f is the greatest number that n nodes tolerate.
//! * A node that decides tells all others, and stops; the paper's nodes go on for ever.
//! * A node without a proposal adopts the first value that it receives.
//! * The paper's guess is the toss of a coin. Here that is one of the ways out.
//!
//! # Read first
//!
//! Michael Ben-Or, *Another Advantage of Free Choice: Completely Asynchronous Agreement Protocols*,
//! PODC 1983, Protocol A. Michael Fischer, Nancy Lynch and Michael Paterson, *Impossibility of
//! Distributed Consensus with One Faulty Process*, JACM 32 (1985). Marcos Aguilera and Sam Toueg,
//! *The Correctness Proof of Ben-Or's Randomized Consensus Algorithm*, Distributed Computing 25
//! (2012).

mod checks;
mod detector;
pub mod flaw;
mod released;
mod rounds;
mod rules;
mod scheduler;
mod subject;
mod wire;

use sim_protocol_parts::prelude::*;

use self::detector::Detector;
use self::rounds::Received;

pub use self::checks::{Agreement, Decides, OneVote, Validity};
pub use self::released::Flaw;
pub use self::subject::BinaryConsensus;
pub use self::wire::{Message, Phase, Request, Value};

sim_protocol_parts::engine!(BinaryConsensus);

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The way in which it terminates.
    pub escape: Escape,
    /// The first timeout for nodes that may have crashed, and the increment of later ones.
    pub timeout: Duration,
    /// The interval of heartbeats, with a failure detector.
    pub heartbeat: Duration,
    /// The flaw of this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let (timeout, heartbeat) = (Duration::from_millis(50), Duration::from_millis(10));
        Self { escape: Escape::Coin, timeout, heartbeat, flaw: None }
    }
}

/// A way to terminate despite an adversarial scheduler.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Escape {
    /// None: it may run for ever (Fischer, Lynch and Paterson 1985).
    None,
    /// A node that has to guess tosses a coin, and the scheduler cannot foresee the result (Ben-Or
    /// 1983).
    Coin,
    /// It waits for all nodes, with a timeout that grows from round to round. Once that is longer
    /// than messages take, all nodes receive the same (Dwork, Lynch and Stockmeyer 1988).
    Timeout,
    /// It waits for all nodes that its failure detector does not suspect. Once that suspects only
    /// crashed nodes, all nodes receive the same (Chandra and Toueg 1996).
    Detector,
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// It has waited long enough for the missing messages of this phase.
    Patience,
    /// The next heartbeat is due.
    Heartbeat,
    /// This node has not sent a heartbeat for too long.
    Silence(NodeId),
}

/// A node.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct BenOr {
    me: NodeId,
    nodes: usize,
    config: Config,
    /// Its flaw, if any.
    flaw: Option<flaw::Flaw>,
    /// The first value that a client proposed to it.
    told: Option<Value>,
    /// Its current value; `None` until it receives one.
    value: Option<Value>,
    round: u32,
    phase: Phase,
    /// Whether it no longer waits for the missing messages of this phase.
    is_timed_out: bool,
    /// The messages of this phase and of later ones.
    received: BTreeMap<(u32, Phase), Received>,
    detector: Detector,
    decided: Option<Value>,
    /// Client requests that wait for the decision.
    waiting: BTreeSet<RequestId>,
}

impl Protocol for BenOr {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Value;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        Self {
            me,
            nodes: cluster.len(),
            config,
            flaw: released::flaw_of(cluster.mutant(me), config.flaw),
            told: None,
            value: None,
            round: 1,
            phase: Phase::Report,
            is_timed_out: false,
            received: BTreeMap::new(),
            detector: Detector::new(cluster.len(), config.timeout),
            decided: None,
            waiting: BTreeSet::new(),
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.start(cx);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, Request(value): Request) {
        self.on_proposal(cx, id, value);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Report { round, value } => {
                self.on_phase_message(cx, from, (round, Phase::Report), Some(value));
            }
            Message::Vote { round, value } => {
                self.on_phase_message(cx, from, (round, Phase::Vote), value);
            }
            Message::Decided(value) => self.decide(cx, value),
            Message::Alive => self.on_alive(cx, from),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Patience => self.on_timeout(cx),
            Timer::Heartbeat => self.on_heartbeat(cx),
            Timer::Silence(node) => self.on_silence(cx, node),
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        if self.decided.is_some() { "decided" } else { "undecided" }
    }
}

/// Accessors for invariants and tests.
impl BenOr {
    /// The first value that a client proposed to it.
    #[must_use]
    pub const fn told(&self) -> Option<Value> {
        self.told
    }

    /// Its current value, if it has received any.
    #[must_use]
    pub const fn value(&self) -> Option<Value> {
        self.value
    }

    /// The value that it decided.
    #[must_use]
    pub const fn decided(&self) -> Option<Value> {
        self.decided
    }
}

/// n − f, where f is the greatest number with n > 2f.
const fn quorum(nodes: usize) -> usize {
    nodes - nodes.saturating_sub(1) / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_quorum_includes_one_of_enough_votes() {
        for nodes in 1..200 {
            let node = BenOr::new(NodeId(0), &Cluster::new(vec![Config::default(); nodes]));
            assert!(node.awaited() + node.enough_votes() > nodes, "{nodes} nodes");
            assert!(2 * node.awaited() > nodes, "{nodes} nodes: two values could have a majority");
            assert!(node.enough_votes() <= node.awaited(), "{nodes} nodes: none could decide");
        }
    }
}
