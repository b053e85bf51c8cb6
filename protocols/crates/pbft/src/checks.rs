//! The invariants of PBFT. They observe only the steps of honest replicas.

use sim_core::protocol::RecoveredEntry;
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::{LastObservedValues, Replica};
use sim_protocol_parts::rows::grow_to;

use super::Pbft;
use super::ordering::LogSlot;
use super::statements::{Digest, Phase, SequenceNumber, View, Vote};
use super::view_change::AwaitedEvent;
use super::wire::{Message, Timer};

/// Tracks which executed batches have already been checked. For each replica, it stores the incarnation (restart
/// count), the sequence number from which the replica started executing, and the number of batches executed since then.
#[derive(Clone, Default, Hash, Debug)]
struct ExecutionCursor(LastObservedValues<(u32, SequenceNumber, usize)>);

impl ExecutionCursor {
    /// Returns `(count, batches)`, where `batches` are the batches that the replica executed in this step. `count` is
    /// how many it had executed before this step, since it last started or adopted a checkpoint.
    #[inline]
    fn new_executions<'a, M: StateMachine>(
        &mut self,
        step: &'a Step<'_, Pbft<M>>,
    ) -> (usize, &'a [(SequenceNumber, Digest)]) {
        let Some(state) = step.state else { return (0, &[]) };
        let executions = state.executions();
        let now = (step.incarnation, executions.after, executions.done.len());
        let before = self.0.note(step.machine.index(), now);
        let known = if (before.0, before.1) == (now.0, now.1) { before.2 } else { 0 };
        (known, &executions.done[known..])
    }
}

/// Returns the votes for `phase` that were sent in `step`.
fn votes<'a, M: StateMachine>(
    step: &'a Step<'_, Pbft<M>>,
    phase: Phase,
) -> impl Iterator<Item = Vote> + 'a {
    let sent = step.messages().filter_map(|message| match message {
        Message::Vote(vote) => Some(**vote),
        Message::PrePrepare(proposal) => Some(*proposal.vote),
        _ => None,
    });
    sent.filter(move |vote| vote.phase == phase)
}

/// `agreement`: no two honest replicas execute different batches at the same sequence number.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Agreement {
    executed: SortedMap<SequenceNumber, (NodeId, Digest)>,
    progress: ExecutionCursor,
}

impl<M: StateMachine> Invariant<Pbft<M>> for Agreement {
    fn observe(&mut self, step: &Step<'_, Pbft<M>>) -> Result<(), String> {
        for &(sequence, digest) in self.progress.new_executions(step).1 {
            let (first, other) = *self.executed.entry(sequence).or_insert((step.node, digest));
            if other != digest {
                let node = step.node;
                return Err(format!(
                    "at sequence number {sequence}, {first} executed batch {other}, but \
                     {node} executed batch {digest}"
                ));
            }
        }
        Ok(())
    }

    fn corrupted(&mut self, node: NodeId) {
        self.executed.retain(|_, (first, _)| *first != node);
    }
}

/// `executes_in_order`: each replica executes the sequence numbers in order, and each only once.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct InOrderExecution(ExecutionCursor);

impl<M: StateMachine> Invariant<Pbft<M>> for InOrderExecution {
    fn observe(&mut self, step: &Step<'_, Pbft<M>>) -> Result<(), String> {
        let (before, new_executions) = self.0.new_executions(step);
        let Some(state) = step.state else { return Ok(()) };
        let mut due = state.executions().after.plus(before as u64);
        for &(sequence, _) in new_executions {
            due = due.next();
            if sequence != due {
                return Err(format!(
                    "{} executed sequence number {sequence} when {due} was next",
                    step.node
                ));
            }
        }
        let (node, executed) = (step.node, state.state.executed());
        if due == executed {
            Ok(())
        } else {
            Err(format!(
                "{node} reported {executed} as its last executed sequence number, but had \
                 executed up to {due}"
            ))
        }
    }
}

/// `no_conflicting_prepares`: no two honest replicas prepare different batches for the same view and
/// sequence number.
///
/// The checker treats a replica's `Commit` message as evidence that the replica has prepared the batch (PBFT paper,
/// §4.2).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct UniquePreparedBatch {
    prepared: SortedMap<(View, SequenceNumber), (NodeId, Digest)>,
}

impl<M: StateMachine> Invariant<Pbft<M>> for UniquePreparedBatch {
    fn observe(&mut self, step: &Step<'_, Pbft<M>>) -> Result<(), String> {
        for Vote { view, sequence, digest, .. } in votes(step, Phase::Commit) {
            let new = (step.node, digest);
            let (first, other) = *self.prepared.entry((view, sequence)).or_insert(new);
            if other != digest {
                let node = step.node;
                return Err(format!(
                    "in view {view} at sequence number {sequence}, {first} prepared batch \
                     {other}, but {node} prepared batch {digest}"
                ));
            }
        }
        Ok(())
    }

    fn corrupted(&mut self, node: NodeId) {
        self.prepared.retain(|_, (first, _)| *first != node);
    }
}

/// `no_conflicting_proposals`: no honest primary proposes two batches for the same view and sequence number.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoEquivocation {
    proposed: SortedMap<(View, SequenceNumber), Digest>,
}

impl<M: StateMachine> Invariant<Pbft<M>> for NoEquivocation {
    fn observe(&mut self, step: &Step<'_, Pbft<M>>) -> Result<(), String> {
        for Vote { view, sequence, digest, .. } in votes(step, Phase::PrePrepare) {
            let first = *self.proposed.entry((view, sequence)).or_insert(digest);
            if first != digest {
                let node = step.node;
                return Err(format!(
                    "{node} proposed two batches, {first} and {digest}, at sequence number \
                     {sequence} in view {view}"
                ));
            }
        }
        Ok(())
    }
}

/// `votes_within_water_marks`: an honest replica never votes above its high water mark, and retains only the
/// sequence numbers between its water marks.
///
/// The PBFT paper describes the limit on voting in §4.2, and garbage collection in §4.3.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct VotesWithinWatermarks;

impl<M: StateMachine> Invariant<Pbft<M>> for VotesWithinWatermarks {
    fn observe(&mut self, step: &Step<'_, Pbft<M>>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (low, high) = state.water_marks();
        let node = step.node;
        if let Some(vote) = votes(step, Phase::Prepare).find(|vote| vote.sequence > high) {
            let sequence = vote.sequence;
            return Err(format!(
                "{node} voted for sequence number {sequence}, above its high water mark {high}"
            ));
        }
        let outside = |sequence: Option<&SequenceNumber>| {
            sequence.copied().filter(|&sequence| sequence <= low || sequence > high)
        };
        let checkpoint_votes = || state.checkpoint_votes.keys().map(|(sequence, _)| sequence);
        let retained = outside(state.slots.keys().next())
            .or_else(|| outside(state.slots.keys().next_back()))
            .or_else(|| outside(state.unstable_checkpoints.keys().next()))
            .or_else(|| outside(checkpoint_votes().next()))
            .or_else(|| outside(checkpoint_votes().next_back()));
        retained.map_or(Ok(()), |sequence| {
            Err(format!(
                "{node} retained sequence number {sequence}, which was outside its water marks \
                 ({low} and {high})"
            ))
        })
    }
}

/// `view_change_timeout_resets`: once a backup's oldest request is executed, its view-change timeout returns
/// to the initial value.
///
/// The timeout may only keep growing while the requests that the backup is waiting for remain unexecuted (PBFT paper,
/// §4.5.2). If it were never reset, recovery would take longer after every fault.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct TimeoutResetCheck(LastObservedValues<(View, Option<AwaitedEvent>)>);

impl<M: StateMachine> Invariant<Pbft<M>> for TimeoutResetCheck {
    fn observe(&mut self, step: &Step<'_, Pbft<M>>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let now = (state.view, state.awaited);
        if self.0.is_last(step.machine.index(), now) {
            return Ok(());
        }
        let (view, awaited) = self.0.note(step.machine.index(), now);
        let Some(AwaitedEvent::Execution(id)) = awaited.filter(|_| view == now.0) else {
            return Ok(());
        };
        let given = step.effects.iter().find_map(|effect| match effect {
            Effect::SetTimer { timer: Timer::Patience, delay } => Some(delay.longest()),
            _ => None,
        });
        match given
            .filter(|given| state.state.is_past(id) && *given > state.config.view_change_timeout)
        {
            Some(given) => Err(format!(
                "after {id} was executed, {} used a view-change timeout of {given} \
                 instead of resetting it to {}",
                step.node, state.config.view_change_timeout
            )),
            None => Ok(()),
        }
    }
}

/// `view_change_timer_runs`: a backup's view-change timer runs whenever it is waiting for a request to
/// be executed.
///
/// Without the timer, the backup would never detect a faulty primary (PBFT paper, §4.4).
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct ViewChangeTimerCheck;

impl<M: StateMachine> Invariant<Pbft<M>> for ViewChangeTimerCheck {
    fn observe(&mut self, step: &Step<'_, Pbft<M>>) -> Result<(), String> {
        let idle = step.state.filter(|state| {
            state.awaited.is_none() && state.times_requests() && !state.is_primary()
        });
        idle.and_then(|state| state.waiting.first()).map_or(Ok(()), |request| {
            Err(format!(
                "{} waited for {} without a running view-change timer",
                step.node,
                request.id()
            ))
        })
    }
}

/// `votes_only_in_current_view`: a replica votes only in its current view.
///
/// If a replica voted in a view that it had already left, it could help to prepare a batch that is missing from its
/// view-change message (PBFT paper, §4.4).
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct NoStaleViewVotes;

impl<M: StateMachine> Invariant<Pbft<M>> for NoStaleViewVotes {
    fn observe(&mut self, step: &Step<'_, Pbft<M>>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let mut votes = votes(step, Phase::Prepare).chain(votes(step, Phase::Commit));
        let stray = votes.find(|vote| !state.entered || vote.view != state.view);
        stray.map_or(Ok(()), |vote| {
            Err(format!("{} sent {vote:?} while in state {state:?}", step.node))
        })
    }
}

/// `votes_are_durable`: a replica's view and the batches that it has accepted and prepared
/// survive a restart.
///
/// To find out what would survive a restart, the checker keeps a second copy of each replica, and restores that copy
/// from the records that the replica writes to disk.
#[derive(Clone, Default, Hash, Described)]
pub(super) struct VoteDurability<M: StateMachine>(Vec<Option<(u32, Pbft<M>)>>);

impl<M: StateMachine> Invariant<Pbft<M>> for VoteDurability<M> {
    fn observe(&mut self, step: &Step<'_, Pbft<M>>) -> Result<(), String> {
        let (Some(state), node) = (step.state, step.node) else { return Ok(()) };
        let row = grow_to(&mut self.0, node.index());
        let Some((_, shadow)) = row.as_mut().filter(|(known, _)| *known == step.incarnation) else {
            *row = Some((step.incarnation, state.clone()));
            return Ok(());
        };
        let mut has_promised = false;
        for effect in step.effects {
            let records = match effect {
                Effect::Write { record } => std::slice::from_ref(record),
                Effect::Checkpoint { records } => {
                    *shadow =
                        Pbft::new(node, &Cluster::new(vec![state.config.clone(); state.nodes]));
                    records
                }
                Effect::Send { message: Message::Vote(_) | Message::ViewChange(_), .. } => &[],
                _ => continue,
            };
            if !records.is_empty() {
                let records = records.iter().cloned().map(RecoveredEntry::Record).collect();
                shadow.restore(RecoveredRecords::new(records));
            }
            has_promised = true;
        }
        let place =
            |state: &Pbft<M>| (state.view, state.entered, state.reign(), state.stable.sequence());
        if place(state) != place(shadow) {
            return Err(format!(
                "{node} is in state {state:?}, but would restart in state {shadow:?}"
            ));
        }
        if has_promised && let Some(vote) = lost_vote(state, shadow) {
            return Err(format!(
                "{node} voted for {vote:?}, but would have lost that vote in a restart"
            ));
        }
        Ok(())
    }
}

/// Returns the first proposal that `live` has accepted or prepared, but `restored` has not.
fn lost_vote<M: StateMachine>(live: &Pbft<M>, restored: &Pbft<M>) -> Option<Vote> {
    let empty = LogSlot::default();
    // Both maps are sorted by sequence number, so walk through them together to match up their slots.
    let mut remaining = restored.slots.iter();
    let mut next = remaining.next();
    for (sequence, slot) in &live.slots {
        while next.is_some_and(|(other, _)| other < sequence) {
            next = remaining.next();
        }
        let durable = next.filter(|(other, _)| *other == sequence).map_or(&empty, |(_, slot)| slot);
        // Skip a primary's own proposals, because the `no_conflicting_proposals` invariant covers them.
        if let Some(proposal) = &slot.proposal
            && durable.proposal.as_ref().is_none_or(|other| *other.vote != *proposal.vote)
            && proposal.vote.view.primary(live.nodes) != live.me
        {
            return Some(*proposal.vote);
        }
        if let Some(prepared) = &slot.prepared
            && durable.prepared.as_ref().is_none_or(|other| {
                !Rc::ptr_eq(other, prepared) && other.about() != prepared.about()
            })
            && let Some(vote) = prepared.about()
        {
            return Some(vote);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::super::Batch;
    use super::super::flaw::Flaw;
    use super::super::testing::{batch_of, deliver, effects, flawed, node, pre_prepare, vote};
    use super::*;
    use sim_protocol_parts::kv::{Command, Kv};
    use sim_protocol_parts::testing::step;

    /// Makes `node` execute `batch` at the given sequence number.
    fn executes(mut node: Pbft<Kv>, sequence: u64, batch: &Batch<Command>) -> Pbft<Kv> {
        deliver(&mut node, pre_prepare(0, sequence, batch));
        for by in [0, 2, 3] {
            deliver(&mut node, vote(by, Phase::Commit, 0, sequence, batch));
        }
        node
    }

    #[test]
    fn two_replicas_execute_the_same() {
        let mut check = Agreement::default();
        assert_eq!(check.observe(&step(1, &executes(node(1), 1, &batch_of(1)), &[])), Ok(()));
        assert_eq!(check.observe(&step(2, &executes(node(2), 1, &batch_of(1)), &[])), Ok(()));
        assert!(check.observe(&step(3, &executes(node(3), 1, &batch_of(2)), &[])).is_err());
    }

    #[test]
    fn every_number_is_executed_in_its_turn() {
        let mut check = InOrderExecution::default();
        let first = executes(node(1), 1, &batch_of(1));
        assert_eq!(check.observe(&step(1, &first, &[])), Ok(()));
        assert_eq!(check.observe(&step(1, &executes(first, 2, &batch_of(2)), &[])), Ok(()));
        let early = executes(flawed(2, Flaw::ExecutesOutOfOrder), 2, &batch_of(2));
        let error = check.observe(&step(2, &early, &[])).expect_err("1 is missing");
        assert_eq!(error, "n2 executed sequence number 2 when 1 was next");
    }

    #[test]
    fn a_backup_waits_for_a_request_with_a_timer() {
        let mut backup = node(1);
        deliver(&mut backup, pre_prepare(0, 1, &batch_of(1)));
        assert_eq!(ViewChangeTimerCheck.observe(&step(1, &backup, &[])), Ok(()));
        backup.awaited = None;
        let error = ViewChangeTimerCheck.observe(&step(1, &backup, &[]));
        assert_eq!(error, Err("n1 waited for c1#1 without a running view-change timer".into()));
    }

    #[test]
    fn a_replica_votes_only_in_the_view_that_it_has_entered() {
        let (mut backup, batch) = (node(2), batch_of(1));
        let votes = effects(&mut backup, pre_prepare(0, 1, &batch));
        assert_eq!(NoStaleViewVotes.observe(&step(2, &backup, &votes)), Ok(()));
        let vote = format!("Prepare(view 0, seq 1: {})", batch.digest());
        for (view, entered, place) in [(1, true, "view 1"), (0, false, "before view 0")] {
            (backup.view, backup.entered) = (View(view), entered);
            let error = format!("n2 sent {vote} while in state backup, {place}, executed 0");
            assert_eq!(NoStaleViewVotes.observe(&step(2, &backup, &votes)), Err(error));
        }
    }

    #[test]
    fn a_replica_persists_the_proposal_that_it_votes_for() {
        let (mut check, mut backup, batch) = (VoteDurability::default(), node(1), batch_of(1));
        assert_eq!(check.observe(&step(1, &backup, &[])), Ok(()));
        let mut votes = effects(&mut backup, pre_prepare(0, 1, &batch));
        assert_eq!(check.clone().observe(&step(1, &backup, &votes)), Ok(()));
        votes.retain(|effect| !matches!(effect, Effect::Write { .. }));
        let vote = format!("PrePrepare(view 0, seq 1: {})", batch.digest());
        let error = format!("n1 voted for {vote}, but would have lost that vote in a restart");
        assert_eq!(check.observe(&step(1, &backup, &votes)), Err(error));
    }
}
