//! Paxos: consensus on a single value.
//!
//! `README.md`, which `sim list paxos` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! At most one value is ever chosen, that value was proposed by a client, and every reply contains it. This holds under
//! any network faults and any number of crashes, as long as disks keep synced writes. A value is chosen, and all
//! learners learn it, once a majority of the acceptors is up and one proposer runs for long enough without being
//! preempted.
//!
//! # How it works
//!
//! A *proposer* starts a *ballot* by asking the *acceptors* to promise not to accept any proposal from a lower ballot.
//! Each promise includes the last proposal that the acceptor accepted. Once a majority has promised, the proposer asks
//! all acceptors to accept a value (module `proposer`). It must use the value from the highest-ballot proposal in the
//! promises, and may only use its own value if they contain no proposal. An acceptor accepts the value unless it has
//! since promised a higher ballot (module `acceptor`).
//!
//! A value is *chosen* once a majority has accepted it in the same ballot. Any two majorities share an acceptor, so
//! every later proposer learns of the chosen value and proposes it again. Acceptors report each acceptance to the
//! *learners*, which count the acceptances (module `learner`).
//!
//! # Differences from the paper
//!
//! * When an acceptor refuses a request, it replies with the ballot that it has promised. A proposer whose ballot is
//!   much lower can then skip ahead instead of trying every ballot in between.
//! * No single proposer is elected as leader. Instead, a proposer whose ballot is refused tries again after a random
//!   delay.
//! * An acceptor also reports its acceptance to the proposer, even if the proposer is not a learner.
//! * A learner that does not know the chosen value asks the proposers for it. If a proposer does not know the value
//!   either, it starts a ballot just to discover it, without proposing a value of its own. The paper (§2.3) does not
//!   specify these details.
//! * A node handles messages to itself immediately.

mod acceptor;
mod as_written;
mod checks;
mod config;
mod early;
mod flaw;
mod highlight;
mod learner;
mod proposer;
mod renames;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use sim_core::check::Aspect;
use sim_protocol_parts::prelude::*;

pub use self::checks::{
    AcceptorPromiseSafety, Agreement, ChosenValueStability, LearnerTermination, OneValuePerBallot,
    ReplyValidity,
};
pub use self::config::{Config, Role};
pub use self::flaw::Flaw;
pub use self::subject::PaxosSubject;
pub use self::wire::{Ballot, Message, Proposal, Record, Request, Timer, Value};

sim_protocol_parts::engine!(PaxosSubject);

use self::learner::AcceptanceTally;
use self::proposer::BallotAttempt;

/// A Paxos node, which can act as proposer, acceptor and learner.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Paxos {
    me: NodeId,
    config: Config,
    roles: Rc<NodesByRole>,

    /// The highest ballot that the acceptor has promised. It is persisted before the promise is sent.
    promised: Option<Ballot>,
    /// The proposal that the acceptor accepted last. It is persisted before the acceptance is sent.
    accepted: Option<Proposal>,

    /// The last round that the proposer used. It is persisted before the ballot is sent.
    last_round_used: u32,
    /// The highest ballot that an acceptor has reported when refusing a request from this proposer.
    preempted_by: Option<Ballot>,
    /// The proposer's current ballot.
    attempt: Option<BallotAttempt>,
    /// The pending client requests and their proposed values, in order of arrival.
    waiting: Vec<(RequestId, Value)>,

    /// The learner's count of acceptances for the latest proposal.
    tally: Option<AcceptanceTally>,
    /// The chosen value, once known. It is not persisted, because it can be recovered from other nodes or with a new
    /// ballot.
    chosen: Option<Value>,
}

/// The set of nodes in each role.
#[derive(PartialEq, Eq, Hash, Debug)]
struct NodesByRole {
    proposers: NodeSet,
    acceptors: NodeSet,
    learners: NodeSet,
}

impl NodesByRole {
    fn of(cluster: &Cluster<Config>) -> Self {
        let with = |role| {
            let nodes = (0..cluster.size()).map(NodeId);
            nodes.filter(|&node| cluster.config(node).roles.contains(&role)).collect()
        };
        let [proposers, acceptors, learners] =
            [Role::Proposer, Role::Acceptor, Role::Learner].map(with);
        Self { proposers, acceptors, learners }
    }
}

impl Protocol for Paxos {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Value;
    type Record = Record;

    const ASPECTS: &'static [Aspect<Self>] =
        &[Aspect::new(checks::ACCEPTED, |node| content(&node.accepted))];

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = cluster.config(me).clone();
        Self {
            me,
            config,
            roles: Rc::new(NodesByRole::of(cluster)),
            promised: None,
            accepted: None,
            last_round_used: 0,
            preempted_by: None,
            attempt: None,
            waiting: Vec::new(),
            tally: None,
            chosen: None,
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for record in found.records() {
            match record {
                Record::Tried(round) => self.last_round_used = round,
                Record::Promised(ballot) => self.promised = Some(ballot),
                Record::Accepted(proposal) => {
                    self.promised = Some(proposal.ballot);
                    self.accepted = Some(proposal);
                }
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if self.last_round_used > 0 {
            cx.reached("restarted_with_ballot");
        }
        if self.promised.is_some() {
            cx.reached("restarted_with_promise");
        }
        if self.accepted.is_some() {
            cx.reached("restarted_with_acceptance");
        }
        if self.roles.learners.contains(self.me) {
            cx.set_timer(Timer::Ask, self.config.learner_timeout);
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        if self.is_as_written() {
            return self.on_message_as_written(cx, from, &message);
        }
        match message {
            Message::Prepare { ballot } => self.on_prepare(cx, from, ballot),
            Message::Promise { ballot, accepted } => self.on_promise(cx, from, ballot, accepted),
            Message::Accept { proposal } => self.on_accept(cx, from, proposal),
            Message::Accepted { proposal } => self.on_accepted(cx, from, proposal),
            Message::Refused { promised } => self.on_refused(cx, promised),
            Message::Ask => self.on_ask(cx, from),
            Message::Chosen { value } => self.learn(cx, value),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Retry => self.begin(cx),
            Timer::Ask => self.ask(cx),
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, Request(value): Request) {
        if !self.roles.proposers.contains(self.me) {
            return cx.redirect(id, self.roles.proposers.iter().next());
        }
        if self.is_as_written() {
            return self.propose_as_written(cx, id, value);
        }
        self.serve(cx, id, value);
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match &self.attempt {
            _ if self.chosen.is_some() => "informed",
            Some(attempt) if attempt.promises.len() < self.majority() => "preparing",
            Some(_) => "proposing",
            None => "listening",
        }
    }
}

/// Helpers shared by all roles.
impl Paxos {
    /// Sends a message to `to`. If `to` is this node, the message is handled immediately.
    fn send(&mut self, cx: &mut Context<Self>, to: NodeId, message: Message) {
        if to == self.me {
            self.on_message(cx, to, message);
        } else {
            cx.send(to, message);
        }
    }

    /// Sends a message to every node in `to`. If this node is among them, it handles its own copy immediately.
    fn multicast(&mut self, cx: &mut Context<Self>, mut to: NodeSet, message: Message) {
        let includes_self = to.remove(self.me);
        if !to.is_empty() {
            cx.multicast(to, message.clone());
        }
        if includes_self {
            self.on_message(cx, self.me, message);
        }
    }
}

/// Accessors for invariants and tests.
impl Paxos {
    /// Returns the highest ballot that this node has promised.
    #[must_use]
    pub const fn promised(&self) -> Option<Ballot> {
        self.promised
    }

    /// Returns the proposal that this node accepted last.
    #[must_use]
    pub const fn accepted(&self) -> Option<Proposal> {
        self.accepted
    }

    /// The chosen value, if the node knows it.
    #[must_use]
    pub const fn chosen(&self) -> Option<Value> {
        self.chosen
    }
}
