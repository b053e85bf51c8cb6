//! Two-phase commit with presumed abort (Gray 1978; Mohan, Lindsay and Obermarck 1986).
//!
//! # Guarantees
//!
//! A transaction changes something at several participants, and each can refuse. Either all of them
//! commit it or none does (*atomic*), and none commits unless all voted yes. A participant that
//! voted yes learns the outcome, provided that the coordinator restarts after each crash. **While
//! the coordinator is down, such a participant is blocked**: it may neither commit nor abort, and
//! the locks of the transaction are held. Every atomic commit protocol blocks if the network may
//! fail as well (Skeen and Stonebraker 1983).
//!
//! # How it works
//!
//! The coordinator sends `Prepare` to all participants. A participant that can commit logs that and
//! votes yes; from then on it is *in doubt*, and must be able to do either. If all vote yes the
//! coordinator commits; if one votes no, or does not vote in time, it aborts. The decision is final
//! once it is on the coordinator's disk, and then all participants are told. A participant that
//! waits too long for the decision repeats its vote, which serves as a question.
//!
//! Abort is *presumed*: the coordinator logs nothing before it decides, so after a crash it does
//! not know the transactions that it had not decided. Asked about one, it answers that it was
//! aborted. So it must remember a commit until every participant has acknowledged it, and no
//! longer.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks; messages are lost, delayed, duplicated and reordered.
//! No node is Byzantine. The disks of participants are as reliable as the coordinator's.
//!
//! # Differences from the paper
//!
//! * A transaction is identified by the request that asked for it. A client may retry, and a
//!   coordinator that had forgotten an abort would start the transaction again, though some
//!   participants have aborted it. So aborts are logged too, before any node is told. The paper
//!   does not log them.
//! * `Prepare` carries the work, and a delayed copy of it would have the work done again. So a
//!   participant also logs its no votes, and never forgets the outcome of a transaction.
//! * There is no hierarchy of coordinators, and participants that only read vote like the others.
//!
//! # Read first
//!
//! Jim Gray, *Notes on Data Base Operating Systems* (1978), §5.8.3. C. Mohan, Bruce Lindsay and Ron
//! Obermarck, *Transaction Management in the R\* Distributed Database Management System*, ACM TODS
//! 11 (1986), §2 and §3.1. Why it must block: Dale Skeen and Michael Stonebraker, *A Formal Model
//! of Crash Recovery in a Distributed System*, IEEE TSE 9 (1983).

mod checks;
mod coordinator;
mod early;
pub mod flaw;
mod participant;
mod released;
mod rules;
mod subject;
mod wire;

use sim_protocol_parts::prelude::*;

pub use self::checks::{Atomic, NoLoneDecision, Resolved, TrueAnswers, Unanimous, VotesLast};
pub use self::coordinator::Coordinator;
pub use self::participant::Participant;
pub use self::released::Flaw;
pub use self::subject::AtomicCommit;
pub use self::wire::{Message, Outcome, Record, Request, Timer};

sim_protocol_parts::engine!(AtomicCommit);

/// The coordinator: the first node. All others are participants.
pub const COORDINATOR: NodeId = NodeId(0);

/// The settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// How long the coordinator waits for votes.
    pub vote_timeout: Duration,
    /// Time after which a node that awaits an answer repeats its message.
    pub retry: Duration,
    /// Probability that a participant votes no for reasons of its own.
    pub refuse: Chance,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            vote_timeout: Duration::from_millis(200),
            retry: Duration::from_millis(200),
            refuse: Chance::from_percent(0),
            flaw: None,
        }
    }
}

/// A node: the coordinator or a participant.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum TwoPhaseCommit {
    /// Decides transactions.
    Coordinator(Coordinator),
    /// Votes on transactions.
    Participant(Participant),
}

impl Protocol for TwoPhaseCommit {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Outcome;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let flaw = released::flaw_of(cluster.mutant(me), config.flaw);
        match me {
            COORDINATOR => Self::Coordinator(Coordinator::new(config, flaw)),
            _ => Self::Participant(Participant::new(config, flaw)),
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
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
            // Sent to the wrong role.
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Self::Coordinator(node), Timer::Votes(id)) => node.on_vote_timeout(cx, id),
            (Self::Coordinator(node), Timer::Acknowledgements(id)) => node.resend_commit(cx, id),
            (Self::Participant(node), Timer::Doubt(id)) => node.on_doubt(cx, id),
            _ => {}
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match self {
            Self::Coordinator(coordinator) => coordinator.on_request(cx, id, request),
            Self::Participant(_) => cx.redirect(id, Some(COORDINATOR)),
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Coordinator(_) => "coordinator",
            Self::Participant(_) => "participant",
        }
    }
}
