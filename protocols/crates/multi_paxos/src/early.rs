//! Tells the [generic invariant checkers](sim_protocol_parts::early) which state must survive a crash, how replies are
//! counted towards a quorum and which timers must be running.

use sim_paxos::Ballot;
use sim_protocol_parts::early::{
    DurableProtocol, DurableStateCollector, QuorumProtocol, ReplyTally, RoundMessageKind,
    TimerRequirements,
};
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::wire::{Message, Record, Timer};
use super::{MultiPaxos, Role};

/// The digests of the chosen log. The last one covers all entries, so comparing two logs takes constant time.
struct ChosenLog<'a>(&'a [u64]);

impl Hash for ChosenLog<'_> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.last().hash(hasher);
    }
}

impl fmt::Debug for ChosenLog<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(digest) = self.0.last() else { return f.write_str("no entries") };
        write!(f, "entries up to slot {} with checksum {:08x}", self.0.len(), digest >> 32)
    }
}

impl<M: StateMachine> DurableProtocol for MultiPaxos<M> {
    fn must_survive(&self, state: &mut DurableStateCollector) {
        state.part("promise", &self.promised);
        state.part("chosen log", &ChosenLog(&self.digests));
        state.part(
            "accepted proposals",
            &self.accepted[self.chosen.next().row().min(self.accepted.len())..],
        );
        state
            .part("last chosen proposal", &(self.chosen.0 > 0).then(|| self.proposal(self.chosen)));
    }

    /// Allows the records of chosen entries to be lost in a crash, because the node can learn those entries from the
    /// leader again.
    fn may_lose(&self, record: &Self::Record) -> bool {
        matches!(record, Record::Fetched(..) | Record::Chosen(_))
    }

    /// Returns whether `effect` may happen before `record` is durable. The record of a promise does not need to be
    /// durable until the node sends a `Prepare`, `Promise` or `Accepted` message, because no other node relies on the
    /// promise before then.
    fn may_overtake(effect: &Effect<Self>, record: &Self::Record) -> bool {
        let binds = matches!(
            effect,
            Effect::Send {
                message: Message::Prepare { .. }
                    | Message::Promise { .. }
                    | Message::Accepted { .. },
                ..
            }
        );
        matches!(record, Record::Promised(_)) && !binds
    }
}

impl<M: StateMachine> QuorumProtocol for MultiPaxos<M> {
    type Round = Ballot;

    fn exchange(message: &Self::Message) -> Option<RoundMessageKind<Self::Round>> {
        match *message {
            Message::Prepare { ballot, .. } => Some(RoundMessageKind::Request(ballot)),
            Message::Promise { .. } => Some(RoundMessageKind::Reply),
            _ => None,
        }
    }

    fn tally(&self, _: NodeId, _: &Self::Message) -> Option<ReplyTally<Self::Round>> {
        let Role::Candidate(candidacy) = &self.role else { return None };
        Some(ReplyTally::new(self.promised?, candidacy.promises.len()))
    }
}

impl<M: StateMachine> TimerRequirements for MultiPaxos<M> {
    fn needed_timers(&self, needs: &mut dyn FnMut(Timer)) {
        needs(if matches!(self.role, Role::Leader(_)) {
            Timer::Heartbeat
        } else {
            Timer::Election
        });
    }
}

#[cfg(test)]
mod tests {
    use super::ChosenLog;

    #[test]
    fn a_chosen_log_is_described_by_its_length_and_checksum() {
        assert_eq!(format!("{:?}", ChosenLog(&[])), "no entries");
        assert_eq!(
            format!("{:?}", ChosenLog(&[1, 0xabc << 32])),
            "entries up to slot 2 with checksum 00000abc"
        );
    }
}
