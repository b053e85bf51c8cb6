//! Tracks which updates each replica has received.

use sim_core::check::Unhashed;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

use crate::{Dot, Record, Register, Replica, Update};

/// All updates in a run, and the subset that each replica has received.
#[derive(Clone, Default, Hash, Debug)]
pub(super) struct UpdateTracker {
    /// The updates, indexed by the node that made them and then by sequence number.
    updates: Vec<Vec<TrackedUpdate>>,
    /// Each replica's incarnation (restart count) when it was last observed.
    incarnations: Vec<Option<u32>>,
    /// A reusable buffer for the result of `learn`.
    new: Unhashed<Vec<(Update, Register)>>,
}

/// An update, and the replicas that have received it.
#[derive(Clone, Default, Hash, Debug)]
struct TrackedUpdate {
    /// The disk record in which the originating replica stored this update, or `None` if the checker has not seen that
    /// record.
    record: Option<Record>,
    receivers: NodeSet,
}

/// The updates that a replica received in one step.
pub(super) struct NewUpdates<'a> {
    /// Whether the replica has just started, in which case all updates that it recovered from disk count as new.
    pub(super) is_restart: bool,
    /// The new updates. Each is paired with the value it wrote to the register, if it wrote one.
    pub(super) updates: &'a [(Update, Register)],
}

/// Returns the client updates that the replica wrote to disk in `step`. If the replica crashed during the step, these
/// writes may have been lost.
pub(super) fn client_updates<'a>(
    step: &'a Step<'_, Replica>,
) -> impl Iterator<Item = (Update, &'a Record)> {
    step.effects.iter().filter_map(|effect| match effect {
        Effect::Write { record } => record.update.map(|update| (update, record)),
        _ => None,
    })
}

impl UpdateTracker {
    /// Updates the tracker with `step`, and returns the updates that were new to the replica in that step. After a
    /// restart, every update that was recovered from disk counts as new.
    pub(super) fn learn(&mut self, step: &Step<'_, Replica>) -> NewUpdates<'_> {
        self.new.clear();
        for (update, record) in client_updates(step) {
            self.entry(update.dot).record = Some(record.clone());
        }
        // Stop here if the replica crashed during the step. Its state after the restart will show which updates reached
        // the disk.
        let Some(state) = step.state else { return NewUpdates { is_restart: false, updates: &[] } };
        let before = grow_to(&mut self.incarnations, step.node.index()).replace(step.incarnation);
        let is_restart = before != Some(step.incarnation);
        if is_restart {
            for update in self.updates.iter_mut().flatten() {
                update.receivers.remove(step.node);
            }
            state.state().known.iter().for_each(|dot| self.receive(step.node, dot));
        } else {
            for record in step.records() {
                record.delta.known.iter().for_each(|dot| self.receive(step.node, dot));
            }
        }
        NewUpdates { is_restart, updates: &self.new }
    }

    fn entry(&mut self, dot: Dot) -> &mut TrackedUpdate {
        grow_to(grow_to(&mut self.updates, dot.by.index()), dot.number as usize)
    }

    fn receive(&mut self, node: NodeId, dot: Dot) {
        let entry = self.entry(dot);
        if entry.receivers.insert(node)
            && let Some(Record { update: Some(update), delta }) = &entry.record
        {
            let new = (*update, delta.register);
            self.new.push(new);
        }
    }
}
