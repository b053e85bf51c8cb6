//! The invariants of Multi-Paxos. Rather than trusting the nodes to report which entries are chosen, the checkers work
//! this out by tracking every proposal that is accepted during the run.

use sim_paxos::Ballot;
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::LastObservedValues;
use sim_protocol_parts::rows::grow_to;

use super::wire::{Message, Proposal, Record, Slot};
use super::{Config, MultiPaxos, Role};

/// Returns the proposals that the node accepted and wrote to disk in `step`.
fn accepted<'a, M: StateMachine>(
    step: &Step<'a, MultiPaxos<M>>,
) -> impl Iterator<Item = (Slot, &'a Proposal<M::Command>)> + use<'a, M> {
    step.records().filter_map(|record| match record {
        Record::Accepted(slot, proposal) => Some((*slot, proposal)),
        _ => None,
    })
}

/// Tracks, for each slot, which proposals were accepted during the run and by which nodes. An acceptance still counts
/// if the node later loses it.
#[derive(Clone, Hash, Debug)]
struct AcceptanceTracker<C> {
    majority: usize,
    slots: Vec<Vec<(Proposal<C>, NodeSet)>>,
    /// Each process's incarnation (restart count) when it was last observed.
    incarnations: LastObservedValues<u32>,
}

impl<C: Clone + Eq> AcceptanceTracker<C> {
    fn new(cluster: &Cluster<Config>) -> Self {
        Self {
            majority: cluster.len() / 2 + 1,
            slots: Vec::new(),
            incarnations: LastObservedValues::default(),
        }
    }

    /// Returns whether the node may have accepted a proposal that this tracker has not yet seen. That is only possible
    /// if `step` writes to disk or restarts the node.
    #[inline]
    fn is_relevant<M: StateMachine>(&self, step: &Step<'_, MultiPaxos<M>>) -> bool {
        let accepts = |effect: &Effect<MultiPaxos<M>>| {
            matches!(
                effect,
                Effect::Write { record: Record::Accepted(..) } | Effect::Checkpoint { .. }
            )
        };
        !self.incarnations.is_last(step.machine.index(), step.incarnation)
            || step.effects.iter().any(accepts)
    }

    /// Records the proposals accepted in `step`, and returns any that have just reached a majority.
    fn newly_chosen<'a, M: StateMachine<Command = C>>(
        &mut self,
        step: &'a Step<'_, MultiPaxos<M>>,
    ) -> impl Iterator<Item = (Slot, &'a Proposal<C>)>
    where
        C: 'a,
    {
        // After a restart, also count the accepted proposals that the node recovered from disk. A record may survive a
        // crash even if it was never flushed, and the node will then act on it.
        let restarted =
            self.incarnations.note(step.machine.index(), step.incarnation) != step.incarnation;
        let found = step.state.filter(|_| restarted).map_or(&[][..], |state| &state.accepted);
        let found = (1..).map(Slot).zip(found);
        let found = found.filter_map(|(slot, proposal)| Some((slot, proposal.as_ref()?)));
        found.chain(accepted(step)).filter(move |(slot, proposal)| {
            let slot = grow_to(&mut self.slots, slot.row());
            let offset = slot.iter().position(|(known, _)| known == *proposal);
            let offset = offset.unwrap_or_else(|| {
                slot.push(((*proposal).clone(), NodeSet::new()));
                slot.len() - 1
            });
            let by = &mut slot[offset].1;
            by.insert(step.node) && by.len() == self.majority
        })
    }
}

/// `agreement`: at most one entry is ever chosen in each slot.
#[derive(Clone, Hash, Debug, Described)]
pub struct Agreement<C> {
    acceptances: AcceptanceTracker<C>,
    chosen: Vec<Option<Proposal<C>>>,
}

impl<C: Clone + Eq> Agreement<C> {
    pub(super) fn new(cluster: &Cluster<Config>) -> Self {
        Self { acceptances: AcceptanceTracker::new(cluster), chosen: Vec::new() }
    }
}

impl<M: StateMachine> Invariant<MultiPaxos<M>> for Agreement<M::Command> {
    fn observe(&mut self, step: &Step<'_, MultiPaxos<M>>) -> Result<(), String> {
        if !self.acceptances.is_relevant(step) {
            return Ok(());
        }
        for (slot, new) in self.acceptances.newly_chosen(step) {
            let first = grow_to(&mut self.chosen, slot.row()).get_or_insert_with(|| new.clone());
            if first.entry != new.entry {
                return Err(format!(
                    "two entries were chosen in slot {slot}: {first:?} and {new:?}"
                ));
            }
        }
        Ok(())
    }
}

/// `state_machine_safety`: no two nodes apply different entries in the same slot.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LogAgreement {
    /// For each slot, the digest of the log up to that slot, as reported by the first node to apply it.
    digests: Vec<u64>,
    seen: LastObservedValues<(u32, Slot)>,
}

impl<M: StateMachine> Invariant<MultiPaxos<M>> for LogAgreement {
    fn observe(&mut self, step: &Step<'_, MultiPaxos<M>>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let now = (step.incarnation, state.chosen);
        if self.seen.is_last(step.machine.index(), now) {
            return Ok(());
        }
        self.seen.note(step.machine.index(), now);
        // Compare the digests only at the highest slot that both lists contain. That is enough, because each digest is
        // a hash of all entries up to its slot.
        let known = self.digests.len().min(state.digests.len());
        if self.digests[..known].last() != state.digests[..known].last() {
            let (node, slot) = (step.node, state.chosen);
            return Err(format!(
                "{node} and another node have applied different entries up to slot {slot}"
            ));
        }
        self.digests.extend(&state.digests[known..]);
        Ok(())
    }
}

/// `acknowledged_is_chosen`: a client gets a reply only after its command is chosen.
#[derive(Clone, Hash, Debug, Described)]
pub struct NoPrematureReplies<C> {
    acceptances: AcceptanceTracker<C>,
    chosen: BTreeSet<RequestId>,
}

impl<C: Clone + Eq> NoPrematureReplies<C> {
    pub(super) fn new(cluster: &Cluster<Config>) -> Self {
        Self { acceptances: AcceptanceTracker::new(cluster), chosen: BTreeSet::new() }
    }
}

impl<M: StateMachine> Invariant<MultiPaxos<M>> for NoPrematureReplies<M::Command> {
    fn observe(&mut self, step: &Step<'_, MultiPaxos<M>>) -> Result<(), String> {
        if self.acceptances.is_relevant(step) {
            let new = self.acceptances.newly_chosen(step);
            self.chosen.extend(new.filter_map(|(_, proposal)| proposal.entry.request()));
        }
        step.replies().find(|(id, _)| !self.chosen.contains(id)).map_or(Ok(()), |(id, _)| {
            Err(format!("{} replied to {id}, whose command had not been chosen", step.node))
        })
    }
}

/// `no_stale_acks_counted`: a leader counts only the replies that acceptors sent in its current
/// ballot.
///
/// If a leader counts a reply from an earlier ballot, the logs only diverge if further faults occur. This invariant
/// catches the mistake as soon as it is made.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoStaleRepliesCounted {
    /// The highest slot that each acceptor has acknowledged, for each ballot in which it replied.
    answers: Vec<SortedMap<Ballot, Slot>>,
}

impl<M: StateMachine> Invariant<MultiPaxos<M>> for NoStaleRepliesCounted {
    fn observe(&mut self, step: &Step<'_, MultiPaxos<M>>) -> Result<(), String> {
        for message in step.messages() {
            let (ballot, upto) = match *message {
                Message::Promise { ballot, .. } => (ballot, Slot(0)),
                Message::Accepted { ballot, upto, .. } => (ballot, upto),
                _ => continue,
            };
            let last = grow_to(&mut self.answers, step.node.index()).entry(ballot).or_insert(upto);
            *last = upto.max(*last);
        }
        let Some(MultiPaxos {
            role: Role::Leader(leadership), promised: Some(ballot), chosen, ..
        }) = step.state
        else {
            return Ok(());
        };
        let (leader, slot) = (step.node, chosen.next());
        let (answered, accepted) = leadership.counted();
        let last = |node: NodeId| {
            // Search backwards, because the leader's ballot is usually the latest.
            let mut answers = self.answers.get(node.index())?.iter();
            answers.rfind(|(other, _)| *other == ballot).map(|(_, slot)| *slot)
        };
        if let Some(node) = answered.iter().find(|node| last(*node).is_none()) {
            return Err(format!(
                "{leader} counted a reply from {node}, although {node} had not \
                 replied in ballot {ballot}"
            ));
        }
        let Some(mut accepted) = accepted.map(NodeSet::iter) else { return Ok(()) };
        accepted.find(|node| *node != leader && last(*node) < Some(slot)).map_or(Ok(()), |node| {
            Err(format!(
                "{leader} counted an acceptance from {node} for slot {slot}, \
                 which {node} had not accepted in ballot {ballot}"
            ))
        })
    }
}

/// `promises_are_kept`: a node honours every ballot that it has promised or started, even after a
/// restart.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct PromiseDurability {
    /// The highest ballot that each node has promised or started.
    sent: Vec<Option<Ballot>>,
}

impl<M: StateMachine> Invariant<MultiPaxos<M>> for PromiseDurability {
    fn observe(&mut self, step: &Step<'_, MultiPaxos<M>>) -> Result<(), String> {
        let node = step.node;
        let highest = grow_to(&mut self.sent, node.index());
        for message in step.messages() {
            if let Message::Promise { ballot, .. } | Message::Prepare { ballot, .. } = *message {
                *highest = Some(ballot).max(*highest);
            }
        }
        match (step.state, *highest) {
            (Some(state), Some(ballot)) if state.promised < Some(ballot) => {
                Err(format!("{node} forgot its promise for ballot {ballot}"))
            }
            _ => Ok(()),
        }
    }
}
