//! Checkpoints and log truncation: once a quorum agrees on a state, the log up to that state is discarded (§4.3).

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::Pbft;
use super::authenticator::SignedStatement;
use super::execution::{ExecutionHistory, ReplicatedState};
use super::ordering::LogSlot;
use super::statements::{CheckpointVote, SequenceNumber};
use super::wire::{Message, Record};

/// A stable checkpoint: a snapshot of the state whose digest has been signed by a quorum of replicas.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("checkpoint {}", self.sequence())]
pub struct StableCheckpoint<M: StateMachine> {
    /// The signed checkpoint messages from a quorum. Empty for the initial state, which needs no proof.
    pub proof: Rc<[SignedStatement<CheckpointVote>]>,
    /// The replicated state at the checkpoint.
    pub state: Rc<ReplicatedState<M>>,
}

impl<M: StateMachine> StableCheckpoint<M> {
    /// Returns the last sequence number that the checkpoint includes.
    #[must_use]
    pub fn sequence(&self) -> SequenceNumber {
        self.state.executed()
    }
}

impl<M: StateMachine> Default for StableCheckpoint<M> {
    fn default() -> Self {
        Self { proof: [].into(), state: Rc::default() }
    }
}

impl<M: StateMachine> Pbft<M> {
    pub(super) fn take_checkpoint(&mut self, cx: &mut Context<Self>) {
        let state = Rc::new(self.state.clone());
        let mark = CheckpointVote { sequence: state.executed(), digest: state.digest() };
        let sealed = self.authenticator.seal(cx, mark);
        self.unstable_checkpoints.insert(mark.sequence, (mark, state));
        self.checkpoint_votes.insert((mark.sequence, self.me), sealed.clone());
        cx.broadcast(Message::Checkpoint(sealed));
        self.stabilise(cx, mark.sequence);
    }

    pub(super) fn on_checkpoint(
        &mut self,
        cx: &mut Context<Self>,
        mark: SignedStatement<CheckpointVote>,
    ) {
        let Some(author) = self.authenticator.author(&mark) else { return };
        let (low, high) = self.water_marks();
        if low < mark.sequence && mark.sequence <= high {
            let sequence = mark.sequence;
            self.checkpoint_votes.entry((sequence, author)).or_insert(mark);
            self.stabilise(cx, sequence);
        }
    }

    /// Marks the checkpoint at `sequence` as stable if a quorum has reported the same state digest as this replica.
    fn stabilise(&mut self, cx: &mut Context<Self>, sequence: SequenceNumber) {
        let Some((mark, state)) = self.unstable_checkpoints.get(&sequence) else { return };
        let checkpoint_votes = self
            .checkpoint_votes
            .iter()
            .filter(|((of, _), signed)| *of == sequence && ***signed == *mark);
        let proof: Rc<[_]> = checkpoint_votes.map(|(_, signed)| signed.clone()).collect();
        if self.is_stable(*mark, &proof) {
            let state = Rc::clone(state);
            self.store_checkpoint(cx, Rc::new(StableCheckpoint { proof, state }));
            self.propose(cx);
        }
    }

    /// Stores a stable checkpoint and discards the log up to it.
    fn store_checkpoint(&mut self, cx: &mut Context<Self>, stable: Rc<StableCheckpoint<M>>) {
        cx.reached("checkpoint_stable");
        let sequence = stable.sequence();
        self.stable = stable;
        self.slots.retain(|number, _| *number > sequence);
        self.unstable_checkpoints.retain(|number, _| *number > sequence);
        self.checkpoint_votes.retain(|(number, _), _| *number > sequence);
        cx.checkpoint(self.records());
    }

    /// Adopts a received checkpoint if it is newer than this replica's state. The sender does not have to be trusted,
    /// because the checkpoint includes a quorum's signatures.
    pub(super) fn on_state(&mut self, cx: &mut Context<Self>, stable: Rc<StableCheckpoint<M>>) {
        let mark = CheckpointVote { sequence: stable.sequence(), digest: stable.state.digest() };
        if mark.sequence <= self.state.executed() || !self.is_stable(mark, &stable.proof) {
            return;
        }
        cx.reached("state_transferred");
        self.adopt(Rc::clone(&stable));
        self.store_checkpoint(cx, stable);
        self.made_progress(cx);
        self.execute(cx);
    }

    /// Replaces the replicated state with that of a stable checkpoint.
    pub(super) fn adopt(&mut self, stable: Rc<StableCheckpoint<M>>) {
        self.state = ReplicatedState::clone(&stable.state);
        self.executions = ExecutionHistory { after: stable.sequence(), done: Vec::new() };
        self.stable = stable;
    }

    /// Restores an accepted proposal or a prepared batch from the disk.
    pub(super) fn restore_slot(
        &mut self,
        sequence: SequenceNumber,
        restore: impl FnOnce(&mut LogSlot<M::Command>),
    ) {
        if self.is_in_window(sequence) {
            restore(self.slots.entry(sequence).or_default());
        }
    }

    /// Returns the records needed to restore this replica after a restart. They are used to replace the on-disk log.
    fn records(&self) -> Vec<Record<M>> {
        let mut records = vec![Record::Stable(Rc::clone(&self.stable))];
        records.extend(self.new_view.iter().map(|new_view| Record::Entered(Rc::clone(new_view))));
        for slot in self.slots.values() {
            records.extend(slot.proposal.iter().map(|proposal| Record::Accepted(proposal.clone())));
            records.extend(
                slot.prepared.iter().map(|certificate| Record::Prepared(Rc::clone(certificate))),
            );
        }
        if !self.entered {
            records.push(Record::Wanted(self.view));
        }
        records
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{batch_of, deliver, node, pre_prepare, signed, vote};
    use super::super::{Phase, SequenceNumber};
    use super::*;
    use sim_protocol_parts::kv::Kv;

    /// Returns a checkpoint of the state after one batch, signed by the nodes in `by`.
    fn checkpoint(by: &[u32]) -> StableCheckpoint<Kv> {
        let (mut other, batch) = (node(1), batch_of(1));
        deliver(&mut other, pre_prepare(0, 1, &batch));
        for by in [0, 2, 3] {
            deliver(&mut other, vote(by, Phase::Commit, 0, 1, &batch));
        }
        let state = Rc::new(other.state().clone());
        let mark = CheckpointVote { sequence: SequenceNumber(1), digest: state.digest() };
        StableCheckpoint { proof: by.iter().map(|by| signed(*by, mark)).collect(), state }
    }

    #[test]
    fn a_state_is_adopted_only_with_the_proof_of_a_quorum() {
        let mut node = node(3);
        let two = Message::State(Rc::new(checkpoint(&[0, 1])));
        assert!(deliver(&mut node, two).is_empty());
        let another = StableCheckpoint { state: Rc::default(), ..checkpoint(&[0, 1, 2]) };
        assert!(deliver(&mut node, Message::State(Rc::new(another))).is_empty());
        let effects = deliver(&mut node, Message::State(Rc::new(checkpoint(&[0, 1, 2]))));
        assert_eq!(effects[0], "reached state_transferred");
        assert_eq!(node.state().executed(), SequenceNumber(1));
    }
}
