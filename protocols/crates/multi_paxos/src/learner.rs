//! The learner role, which applies chosen entries in slot order. If the node is missing a chosen entry, it fetches the
//! entry from another node.

use sim_paxos::Ballot;
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::rules::apply;
use super::wire::{Entry, Message, Proposal, Record, Slot};
use super::{MultiPaxos, Role};

impl<M: StateMachine> MultiPaxos<M> {
    /// Handles the leader's report that all slots up to `chosen` have been decided. Applies the entries that this node
    /// has, and fetches any that are missing.
    pub(super) fn learn_upto(
        &mut self,
        cx: &mut Context<Self>,
        leader: NodeId,
        ballot: Ballot,
        chosen: Slot,
    ) {
        while self.chosen < chosen {
            let next = self.chosen.next();
            let accepted = self.proposal(next).map(|accepted| accepted.ballot);
            match accepted {
                None => cx.reached("slot_missed"),
                Some(accepted) if accepted != ballot => cx.reached("accepted_in_older_ballot"),
                Some(_) => {}
            }
            if !self.has_chosen(accepted, ballot) {
                return cx.send(leader, Message::Fetch { from: next });
            }
            self.learn_next(cx);
        }
    }

    /// Replies with the chosen proposals starting at slot `from`.
    pub(super) fn on_fetch(&mut self, cx: &mut Context<Self>, learner: NodeId, from: Slot) {
        let known = self.chosen.next().since(from).min(self.config.max_batch.get());
        let accepted = self.accepted.get(from.row()..).unwrap_or_default().iter().take(known);
        let proposals = accepted.flatten().cloned().collect();
        cx.send(learner, Message::Chosen { from, proposals });
    }

    /// Stores and applies chosen proposals that were fetched from another node.
    ///
    /// It is safe to store the fetched proposals as if this node had accepted them. Each proposal carries a ballot in
    /// which it really was accepted, and no higher ballot has a different entry for the same slot. A candidate
    /// therefore cannot be misled if this node later reports the proposal in a promise.
    pub(super) fn on_chosen(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        first: Slot,
        proposals: &[Proposal<M::Command>],
    ) {
        let before = self.chosen;
        for (offset, proposal) in proposals.iter().enumerate() {
            let slot = first.plus(offset);
            if slot == self.chosen.next() && !matches!(self.role, Role::Leader(_)) {
                cx.write(Record::Fetched(slot, proposal.clone()));
                self.put(slot, proposal.clone());
                self.learn_next(cx);
            }
        }
        // If the batch was full, the sender may have more chosen proposals, so fetch the next batch.
        if self.chosen > before && proposals.len() == self.config.max_batch.get() {
            cx.send(from, Message::Fetch { from: self.chosen.next() });
        }
    }

    /// Applies the next entry, which must be chosen. If this node is still the leader, it also replies to the waiting
    /// client.
    pub(super) fn learn_next(&mut self, cx: &mut Context<Self>) {
        let answer = self.apply_next();
        cx.write(Record::Chosen(self.chosen));
        let Role::Leader(leadership) = &self.role else { return };
        if let Some((id, output)) = answer
            && leadership.awaited.is_awaited(id)
        {
            cx.reply(id, output);
        }
    }

    /// Applies the next entry. Returns the reply, unless the entry is a no-op or a duplicate.
    pub(super) fn apply_next(&mut self) -> Option<(RequestId, M::Output)> {
        let before = self.digests.last().copied().unwrap_or_default();
        self.chosen = self.chosen.next();
        let proposal = self.accepted.get(self.chosen.row()).and_then(Option::as_ref);
        let entry = proposal.map_or(&Entry::Noop, |proposal| &proposal.entry);
        self.digests.push(content(&(before, entry)));
        let Entry::Command { id, command } = entry else { return None };
        let output = apply(&mut self.machine, &mut self.sessions, *id, command, self.config.flaw)?;
        Some((*id, output))
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, accepted, ballot, entry, node};
    use super::*;

    /// Returns a heartbeat from the leader of `round` that reports slot 1 as chosen.
    fn chosen(round: u32) -> Message<sim_protocol_parts::kv::Command> {
        let (ballot, from, entries) = (ballot(round, 1), Slot(2), [].into());
        Message::Accept { ballot, from, entries, chosen: Slot(1) }
    }

    /// Returns a node that has accepted an entry for slot 1 from the leader of round 1.
    fn with_one(flaw: Option<Flaw>) -> Node {
        let mut node = node(flaw);
        let (ballot, entries) = (ballot(1, 1), [entry(1)].into());
        node.deliver_message(
            1,
            Message::Accept { ballot, from: Slot(1), entries, chosen: Slot(0) },
        );
        node
    }

    #[test]
    fn an_entry_accepted_in_the_ballot_of_the_leader_is_the_chosen_one() {
        let mut node = with_one(None);
        assert_eq!(node.deliver_message(1, chosen(1))[1..], ["write Chosen(up to slot 1)"]);
        assert_eq!(node.chosen, Slot(1));
    }

    #[test]
    fn any_other_entry_is_fetched() {
        let fetches = |mut node: Node| node.deliver_message(1, chosen(2)).last().cloned();
        let fetch = Some("-> n1 Fetch(from slot 1)");
        assert_eq!(fetches(with_one(None)).as_deref(), fetch);
        assert_eq!(fetches(node(None)).as_deref(), fetch);
        let learns = Some("write Chosen(up to slot 1)");
        assert_eq!(fetches(with_one(Some(Flaw::AppliesUnchosenEntry))).as_deref(), learns);
        assert_eq!(fetches(node(Some(Flaw::GapSkipped))).as_deref(), learns);
    }

    #[test]
    fn a_node_fetches_chosen_entries_from_another() {
        let mut knows = with_one(None);
        knows.deliver_message(1, chosen(1));
        let answer = knows.deliver_message(2, Message::Fetch { from: Slot(1) });
        assert_eq!(answer, ["-> n2 Chosen(slot 1)"]);
        let mut node = node(None);
        let proposals = accepted(1, 1).into_iter().collect();
        node.deliver_message(2, Message::Chosen { from: Slot(1), proposals });
        assert_eq!((node.chosen, &node.digests), (Slot(1), &knows.digests));
    }
}
