//! Tells the [generic invariants](sim_protocol_parts::early) which state must survive a restart,
//! how replies count towards a quorum, and which timers must be running.

use sim_protocol_parts::early::{
    DurableProtocol, DurableStateCollector, QuorumProtocol, ReplyTally, RoundMessageKind,
    TimerRequirements,
};
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::{Message, Raft, Record, Role, Snapshot, Term, Timer};

impl<M: StateMachine> DurableProtocol for Raft<M> {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("term", &self.term);
        state.part("vote", &self.vote);
        state.part("log", &(self.log.last(), self.log.digest()));
        state.part("snapshot", &self.snapshot().map(Snapshot::last));
        state.part("members", &self.members);
        let (since, _) = self.configurations.latest();
        state.part("index of the configuration", &since);
    }

    /// Allows any message except an `Appended` acknowledgement to be sent before new log entries are synced. This is
    /// safe because a leader may replicate entries while it is still writing them to its own disk (dissertation
    /// §10.2.1).
    fn may_overtake(effect: &Effect<Self>, record: &Record<M>) -> bool {
        let is_acknowledgement =
            matches!(effect, Effect::Send { message: Message::Appended { .. }, .. });
        matches!(record, Record::Append { .. }) && !is_acknowledgement
    }

    fn considers_synced(&self, record: &Record<M>) -> bool {
        matches!(record, Record::Append { previous, .. } if self.is_leader() && previous.index < self.durable())
    }
}

impl<M: StateMachine> QuorumProtocol for Raft<M> {
    /// Identifies a round of requests and replies as `(term, round number)`. Round 0 is the election, and later rounds
    /// confirm leadership for reads.
    type Round = (Term, u64);

    fn exchange(message: &Message<M>) -> Option<RoundMessageKind<Self::Round>> {
        match *message {
            Message::RequestVote { term, .. } | Message::PreVote { term, .. } => {
                Some(RoundMessageKind::Request((term, 0)))
            }
            Message::Confirm { term, round } => Some(RoundMessageKind::Request((term, round))),
            Message::Vote { granted: true, .. }
            | Message::PreVoted { granted: true, .. }
            | Message::Confirmed { .. } => Some(RoundMessageKind::Reply),
            _ => None,
        }
    }

    fn tally(&self, from: NodeId, reply: &Message<M>) -> Option<ReplyTally<Self::Round>> {
        match (&self.role, reply) {
            _ if reply.term() > self.term => None,
            (Role::Candidate { votes }, Message::Vote { .. })
            | (Role::PreCandidate { votes }, Message::PreVoted { .. }) => {
                Some(ReplyTally::new((self.term, 0), votes.len()))
            }
            (Role::Leader(_), Message::Confirmed { .. }) => {
                // Confirmations are tracked separately for each member. A reply only counts if it is for a later round
                // than any that this member has already confirmed.
                Some(ReplyTally::new((self.term, self.reads.confirmed_by(from) + 1), 0))
            }
            _ => None,
        }
    }
}

impl<M: StateMachine> TimerRequirements for Raft<M> {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        if !self.is_leader() {
            // Only voters need an election timer. A non-voting member just waits for a leader to promote it.
            if self.members.has_voter(self.me) {
                needs(Timer::Election);
            }
            return;
        }
        needs(Timer::Heartbeat);
        if self.sticks_to_leader() {
            needs(Timer::Quorum);
        }
        if self.is_handing_over() {
            needs(Timer::Transfer);
        }
    }
}
