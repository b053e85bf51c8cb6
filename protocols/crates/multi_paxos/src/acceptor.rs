//! The acceptor. A single promise covers all slots, and each slot has its own accepted proposal (Paxos Made Simple §3).

use sim_paxos::Ballot;
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::wire::{Entry, Message, Proposal, Record, Slot, Timer};
use super::{MultiPaxos, Role};

impl<M: StateMachine> MultiPaxos<M> {
    /// Promises not to accept proposals with a ballot lower than `ballot`. Does nothing if this node has already
    /// promised the same or a higher ballot. If this node is a leader or candidate with a lower ballot, it becomes a
    /// follower.
    pub(super) fn promise(&mut self, cx: &mut Context<Self>, ballot: Ballot) {
        if self.promised >= Some(ballot) {
            return;
        }
        self.promised = Some(ballot);
        cx.write(Record::Promised(ballot));
        if let Role::Leader(_) = self.role {
            cx.reached("leader_deposed");
        }
        self.become_follower(cx);
    }

    /// Becomes a follower with no known leader.
    pub(super) fn become_follower(&mut self, cx: &mut Context<Self>) {
        self.leader = None;
        if let Role::Leader(_) = std::mem::replace(&mut self.role, Role::Follower) {
            cx.cancel_timer(Timer::Heartbeat);
        }
        cx.set_timer(Timer::Election, self.config.election_timeout);
    }

    /// Handles a `Prepare` message (phase 1b of Paxos). Unless this node has promised a higher ballot, it promises
    /// `ballot` and replies with the proposals that it has accepted for slot `from` and later slots.
    pub(super) fn on_prepare(
        &mut self,
        cx: &mut Context<Self>,
        candidate: NodeId,
        ballot: Ballot,
        from: Slot,
    ) {
        self.promise(cx, ballot);
        if let Some(promised) = self.promised.filter(|promised| *promised > ballot) {
            return cx.send(candidate, Message::Refused { promised });
        }
        self.make_promise_durable(cx);
        let accepted = self.accepted.get(from.row()..).unwrap_or_default().into();
        cx.send(candidate, Message::Promise { ballot, accepted, from });
    }

    /// Handles an `Accept` message (phase 2b of Paxos), which asks this node to accept the leader's entries. The
    /// message also reports that all slots up to `chosen` have been decided.
    pub(super) fn on_accept(
        &mut self,
        cx: &mut Context<Self>,
        leader: NodeId,
        ballot: Ballot,
        from: Slot,
        entries: &[Entry<M::Command>],
        chosen: Slot,
    ) {
        self.promise(cx, ballot);
        if let Some(promised) = self.promised.filter(|promised| *promised > ballot) {
            return cx.send(leader, Message::Refused { promised });
        }
        self.leader = Some(leader);
        cx.set_timer(Timer::Election, self.config.election_timeout);
        if !entries.is_empty() {
            self.accept(cx, ballot, from, entries);
            let upto = Slot(from.0 + entries.len() as u64 - 1);
            cx.send(leader, Message::Accepted { ballot, from, upto });
        }
        self.learn_upto(cx, leader, ballot, chosen);
    }

    /// Accepts `entries` under the given ballot and makes them durable. The entries fill consecutive slots, starting at
    /// slot `from`.
    pub(super) fn accept(
        &mut self,
        cx: &mut Context<Self>,
        ballot: Ballot,
        from: Slot,
        entries: &[Entry<M::Command>],
    ) {
        for (offset, entry) in entries.iter().enumerate() {
            let slot = from.plus(offset);
            // Skip an entry that was already accepted. The leader resent it because the reply was lost or delayed.
            if self.proposal(slot).is_some_and(|accepted| accepted.ballot == ballot) {
                continue;
            }
            let proposal = Proposal { ballot, entry: entry.clone() };
            cx.write(Record::Accepted(slot, proposal.clone()));
            self.put(slot, proposal);
        }
        self.make_durable(cx);
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{ballot, entry, node};
    use super::*;

    fn accept(round: u32, slot: u64) -> Message<sim_protocol_parts::kv::Command> {
        let (ballot, from, entries) = (ballot(round, 1), Slot(slot), [entry(1)].into());
        Message::Accept { ballot, from, entries, chosen: Slot(0) }
    }

    #[test]
    fn an_acceptance_is_durable_before_it_is_reported() {
        let mut correct = node(None);
        let effects = correct.deliver_message(1, accept(1, 1));
        let last = ["flush", "-> n1 Accepted(ballot 1/n1, slot 1)"];
        assert_eq!(effects[effects.len() - 2..], last);
        let again = correct.deliver_message(1, accept(1, 1));
        assert!(!again.iter().any(|effect| effect.starts_with("write")), "it is on disk already");
        let effects = node(Some(Flaw::AcceptanceNotDurable)).deliver_message(1, accept(1, 1));
        assert!(!effects.contains(&"flush".to_owned()));
    }

    #[test]
    fn a_promise_covers_all_slots_and_reports_accepted_proposals() {
        let mut node = node(None);
        node.deliver_message(1, accept(1, 3));
        let prepare = Message::Prepare { ballot: ballot(2, 2), from: Slot(2) };
        let effects = node.deliver_message(2, prepare);
        assert_eq!(
            effects.last().expect("the node replies"),
            "-> n2 Promise(ballot 2/n2, 1 accepted)"
        );
        assert_eq!(node.deliver_message(1, accept(1, 9)), ["-> n1 Refused(promised 2/n2)"]);
    }
}
