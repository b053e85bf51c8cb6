//! Round-based binary consensus (Ben-Or 1983), with three ways to ensure termination despite the FLP impossibility
//! result (Fischer, Lynch and Paterson 1985).
//!
//! `README.md`, which `sim list ben_or` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Clients propose 0 or 1. All nodes that decide choose the same value (*agreement*), and that value was proposed by a
//! client (*validity*). If even one node may crash, no deterministic protocol without clocks can guarantee a decision
//! (*termination*): an adversarial scheduler can prevent it forever by delaying the right messages. This crate
//! implements three ways around that result; see [`TerminationStrategy`].
//!
//! # How it works
//!
//! A round has two phases. In the first phase, each node broadcasts its value. In the second, a node votes for a value
//! if it received that value from a majority of all nodes, and abstains otherwise. At most one value can therefore get
//! votes in a round.
//!
//! A node that receives f + 1 votes decides on that value, because every other node must then receive at least one of
//! those votes. A node that receives between 1 and f votes adopts the value for the next round. A node that receives no
//! votes has to guess a value. Up to f nodes may have crashed, so a node is never required to wait for messages from
//! more than n − f nodes.
//!
//! # Differences from the paper
//!
//! * f is not configurable. It is always the largest number of crashes that n nodes can tolerate.
//! * A node that decides broadcasts its decision and stops. In the paper, nodes run forever.
//! * A node that has not received a proposal from a client adopts the first value that it receives from another node.
//! * In the paper, a node that receives no votes always chooses its next value by tossing a coin. Here, the coin toss
//!   is one of several termination strategies.

mod checks;
mod detector;
mod flaw;
mod highlight;
mod renames;
mod rounds;
mod rules;
mod scheduler;
mod subject;
mod usage;
mod wire;

use sim_protocol_parts::prelude::*;

use self::detector::FailureDetector;
use self::rounds::PhaseMessages;

pub use self::checks::{Agreement, NoConflictingVotes, Termination, Validity};
pub use self::flaw::Flaw;
pub use self::subject::BenOrSubject;
pub use self::wire::{BinaryValue, Message, Phase, Request};

sim_protocol_parts::engine!(BenOrSubject);

/// The configuration of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The mechanism that ensures termination.
    pub termination: TerminationStrategy,
    /// How long a node initially waits before it assumes that a peer has crashed. This is also the step by which the
    /// timeout grows.
    pub timeout: Duration,
    /// The interval between heartbeats, if the failure detector is used.
    pub heartbeat: Duration,
    /// The flaw (known bug) to enable on this node, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        let (timeout, heartbeat) = (Duration::from_millis(50), Duration::from_millis(10));
        Self { termination: TerminationStrategy::Coin, timeout, heartbeat, flaw: None }
    }
}

/// A mechanism that lets consensus terminate even if an adversary controls the order of messages.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TerminationStrategy {
    /// No mechanism, so the protocol may run forever (Fischer, Lynch and Paterson 1985).
    None,
    /// A node that receives no votes picks its next value by tossing a coin, which the scheduler cannot predict (Ben-Or
    /// 1983).
    Coin,
    /// A node waits for all peers, with a timeout that grows each round. Once the timeout exceeds the message delay,
    /// all nodes receive the same messages (Dwork, Lynch and Stockmeyer 1988).
    Timeout,
    /// A node waits for all peers that its failure detector does not suspect. Once only crashed nodes are suspected,
    /// all nodes receive the same messages (Chandra and Toueg 1996).
    Detector,
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The timeout for the current phase has expired.
    Patience,
    /// The next heartbeat is due.
    Heartbeat,
    /// The heartbeat of the given node is overdue.
    Silence(NodeId),
}

/// A node that runs Ben-Or's consensus protocol.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct BenOrNode {
    me: NodeId,
    nodes: usize,
    config: Config,
    /// The first value that a client proposed to this node.
    proposal: Option<BinaryValue>,
    /// The value that this node currently favours, or `None` until it receives a value from a client or a peer.
    value: Option<BinaryValue>,
    round: u32,
    phase: Phase,
    /// Whether the timeout for the current phase has expired.
    is_timed_out: bool,
    /// The messages received for the current phase and later ones.
    received: BTreeMap<(u32, Phase), PhaseMessages>,
    detector: FailureDetector,
    decided: Option<BinaryValue>,
    /// The client requests that are waiting for the decision.
    waiting: BTreeSet<RequestId>,
}

impl Protocol for BenOrNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = BinaryValue;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        Self {
            me,
            nodes: cluster.len(),
            config,
            proposal: None,
            value: None,
            round: 1,
            phase: Phase::Report,
            is_timed_out: false,
            received: BTreeMap::new(),
            detector: FailureDetector::new(cluster.len(), config.timeout),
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
            Timer::Silence(node) => self.suspect(cx, node),
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        if self.decided.is_some() { "decided" } else { "undecided" }
    }
}

/// Accessors for invariants and tests.
impl BenOrNode {
    /// Returns the first value that a client proposed to this node.
    #[must_use]
    pub const fn told(&self) -> Option<BinaryValue> {
        self.proposal
    }

    /// Returns the node's current value, if it has received one.
    #[must_use]
    pub const fn value(&self) -> Option<BinaryValue> {
        self.value
    }

    /// Returns the value that the node has decided, if any.
    #[must_use]
    pub const fn decided(&self) -> Option<BinaryValue> {
        self.decided
    }
}

/// Returns the quorum size n − f, where n is `nodes` and f is the number of crashes that can be tolerated (n > 2f).
const fn quorum(nodes: usize) -> usize {
    nodes - nodes.saturating_sub(1) / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_quorum_includes_one_of_enough_votes() {
        for nodes in 1..200 {
            let node = BenOrNode::new(NodeId(0), &Cluster::new(vec![Config::default(); nodes]));
            assert!(node.messages_needed() + node.votes_to_decide() > nodes, "{nodes} nodes");
            assert!(
                2 * node.messages_needed() > nodes,
                "{nodes} nodes: two values could have a majority"
            );
            assert!(
                node.votes_to_decide() <= node.messages_needed(),
                "{nodes} nodes: none could decide"
            );
        }
    }
}
