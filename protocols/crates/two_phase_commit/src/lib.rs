//! Two-phase commit with presumed abort (Gray 1978; Mohan, Lindsay and Obermarck 1986).
//!
//! `README.md`, which `sim list two_phase_commit` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! A transaction spans several participants, any of which may refuse it. Either all of them commit or none does
//! (*atomicity*), and none commits unless all voted yes. A participant that voted yes eventually learns the outcome,
//! provided that the coordinator restarts after each crash. **While the coordinator is down, such a participant is
//! blocked**: it can neither commit nor abort, and keeps holding the transaction's locks. Every atomic commit protocol
//! can block if the network may fail as well (Skeen and Stonebraker 1983).
//!
//! # How it works
//!
//! The coordinator sends `Prepare` to all participants. A participant that can commit logs this and votes yes. From
//! then on it is *in doubt*, and must be ready for either outcome. The coordinator commits if all vote yes, and aborts
//! if any vote is a no or times out. The decision is final once it is on the coordinator's disk, and is then sent to
//! all participants. If the decision is overdue, a participant asks for it by repeating its vote.
//!
//! With *presumed abort*, the coordinator reports any transaction that it does not know about as aborted. It logs
//! nothing until it decides, so a crash makes it forget all undecided transactions. It must remember a committed
//! transaction until every participant has acknowledged the decision, and may then forget it.
//!
//! # Differences from the paper
//!
//! * Aborts are also logged before they are announced. A transaction is identified by its request ID and clients may
//!   retry, so a coordinator that had forgotten an abort would restart a transaction that some participants had already
//!   aborted.
//! * The `Prepare` message also carries the work to be done, so a delayed duplicate could cause that work to be
//!   repeated. To prevent this, a participant logs its vote even when it votes no, and never forgets a transaction's
//!   outcome.
//! * There is no hierarchy of coordinators, and read-only participants vote like all others.

mod checks;
mod coordinator;
mod early;
mod flaw;
mod highlight;
mod participant;
mod renames;
mod rules;
mod subject;
mod usage;
mod wire;

use sim_protocol_parts::prelude::*;

pub use self::checks::{
    Atomicity, NoUnilateralDecision, ReplyMatchesOutcome, TransactionTermination, UnanimousCommit,
    VoteDurability,
};
pub use self::coordinator::Coordinator;
pub use self::flaw::Flaw;
pub use self::participant::Participant;
pub use self::subject::TwoPhaseCommitSubject;
pub use self::wire::{Message, Outcome, Record, Request, Timer};

sim_protocol_parts::engine!(TwoPhaseCommitSubject);

/// The ID of the coordinator, which is always the first node. All other nodes are participants.
pub const COORDINATOR: NodeId = NodeId(0);

/// The settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// How long the coordinator waits for votes.
    pub vote_timeout: Duration,
    /// The interval at which unanswered messages are retransmitted.
    pub retry: Duration,
    /// The probability that a participant votes no.
    pub abort_chance: Probability,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            vote_timeout: Duration::from_millis(200),
            retry: Duration::from_millis(200),
            abort_chance: Probability::from_percent(0),
            flaw: None,
        }
    }
}

/// A node: the coordinator or a participant.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum TwoPhaseCommitNode {
    /// The node that decides whether each transaction commits or aborts.
    Coordinator(Coordinator),
    /// Votes on transactions.
    Participant(Participant),
}

impl Protocol for TwoPhaseCommitNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Outcome;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        match me {
            COORDINATOR => Self::Coordinator(Coordinator::new(config)),
            _ => Self::Participant(Participant::new(config)),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for record in found.records() {
            match self {
                Self::Coordinator(coordinator) => coordinator.restore(record),
                Self::Participant(participant) => participant.restore(&record),
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        match self {
            Self::Coordinator(coordinator) => coordinator.resume(cx),
            Self::Participant(participant) => participant.resume(cx),
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Self::Participant(node), Message::Prepare(id)) => node.on_prepare(cx, id),
            (Self::Coordinator(node), Message::Vote { id, yes }) => node.on_vote(cx, from, id, yes),
            (Self::Participant(node), Message::Decision { id, outcome }) => {
                node.on_decision(cx, id, outcome);
            }
            (Self::Coordinator(node), Message::Acknowledge(id)) => {
                node.on_acknowledge(cx, from, id);
            }
            // Ignore messages meant for another role.
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Self::Coordinator(node), Timer::Votes(id)) => node.on_vote_timeout(cx, id),
            (Self::Coordinator(node), Timer::Acknowledgements(id)) => node.resend_commit(cx, id),
            (Self::Participant(node), Timer::Doubt(id)) => node.on_decision_timeout(cx, id),
            _ => {}
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match self {
            Self::Coordinator(coordinator) => coordinator.on_request(cx, id, request),
            Self::Participant(_) => cx.redirect(id, Some(COORDINATOR)),
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Coordinator(_) => "coordinator",
            Self::Participant(_) => "participant",
        }
    }
}
