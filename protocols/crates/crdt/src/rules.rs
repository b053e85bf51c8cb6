//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::register::RegisterWrite;
use super::{CounterEntry, CrdtState, Dot, DotSet, Flaw, Replica};

/// Merges two copies of a node's counter entry by taking the maximum of each total, which makes reordered and
/// duplicated messages harmless.
pub(super) fn joined(ours: CounterEntry, theirs: CounterEntry, flaw: Option<Flaw>) -> CounterEntry {
    let joined = ours.join(theirs);
    match flaw {
        // Bug: keep the entry with the larger net value. This loses decrements, because after a decrement the newer
        // entry has the smaller value.
        Some(Flaw::MergeLosesDecrements) if theirs.value() > ours.value() => theirs,
        Some(Flaw::MergeLosesDecrements) => ours,
        Some(Flaw::MergeNotIdempotent) => CounterEntry {
            up: ours.up.saturating_add(theirs.up),
            down: ours.down.saturating_add(theirs.down),
        },
        _ => joined,
    }
}

/// Returns whether a replica is seeing this set addition for the first time. An addition that the replica has already
/// seen must be ignored, because the element may have been removed in the meantime.
pub(super) fn is_new(addition: Dot, known: &DotSet, flaw: Option<Flaw>) -> bool {
    !known.contains(addition) || flaw == Some(Flaw::ResurrectsRemovedElements)
}

/// Returns the timestamp for a register write. This is the current clock time, increased if necessary so that it is
/// later than every write that the node has seen. The new write therefore replaces the current value even if clocks are
/// wrong.
pub(super) fn time_of_write(clock: u64, last: Option<RegisterWrite>, flaw: Option<Flaw>) -> u64 {
    let earliest = last.map_or(0, |last| last.stamp.millis + 1);
    let time = clock.max(earliest);
    if flaw == Some(Flaw::TrustsWallClocks) { clock } else { time }
}

/// Returns whether `theirs` replaces `ours`. The later write wins, and ties go to the higher node ID so that all
/// replicas agree.
pub(super) fn is_later(
    theirs: Option<RegisterWrite>,
    ours: Option<RegisterWrite>,
    flaw: Option<Flaw>,
) -> bool {
    let is_later = theirs > ours;
    match (flaw, theirs.zip(ours)) {
        (Some(Flaw::TiesBrokenByArrival), Some((theirs, ours))) => {
            theirs.stamp.millis > ours.stamp.millis
        }
        _ => is_later,
    }
}

impl Replica {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }
}

/// Rules for updates.
impl Replica {
    /// Returns the ID with which this replica labels its updates. No two replicas may use the same ID.
    pub(super) fn identity(&self) -> NodeId {
        if !self.has_flaw(Flaw::DuplicateReplicaId) {
            return self.me;
        }
        // Bug: each odd-numbered node uses the previous node's ID, as if its configuration had been copied.
        NodeId(self.me.0 & !1)
    }

    /// Returns whether `id` is a retry of the client's last update, which must not be applied again.
    pub(super) fn is_duplicate(&self, id: RequestId) -> bool {
        self.done.get(&id.client) == Some(&id.number) && !self.has_flaw(Flaw::RetryNotDeduplicated)
    }

    /// Applies a decrement by adding `amount` to `down`, the running total of decrements. Subtracting it from `up`
    /// would not work, because a merge keeps the larger value of each total.
    pub(super) fn decremented(
        &self,
        CounterEntry { up, down }: CounterEntry,
        amount: i64,
    ) -> CounterEntry {
        let tally = CounterEntry { up, down: down + amount };
        if self.has_flaw(Flaw::NonMonotonicDecrement) {
            CounterEntry { up: up - amount, down }
        } else {
            tally
        }
    }

    /// Applies a local update by merging its delta into the state, exactly as other replicas will.
    pub(super) fn apply(&mut self, by: NodeId, delta: &CrdtState) {
        self.state.absorb(delta);
        if self.has_flaw(Flaw::NonMonotonicDecrement) && !delta.counter.is_empty() {
            self.state.counter.set(by, delta.counter.tally(by));
        }
    }

    /// Returns whether a request to add `element` must be recorded as a new addition. It must be, even if the element
    /// is already in the set. Otherwise, a concurrent removal that saw only the earlier addition would remove the
    /// element.
    pub(super) fn adds(&self, element: Key) -> bool {
        !(self.has_flaw(Flaw::IgnoresRepeatedAdd) && self.state.set.contains(element))
    }

    /// Makes an update durable before replying to the client. Otherwise, a crash could lose the update, and the node
    /// would then reuse its ID.
    #[track_caller]
    pub(super) fn make_update_durable(&self, cx: &mut Context<Self>) {
        if !self.has_flaw(Flaw::AnswersBeforeSync) {
            cx.flush();
        }
    }
}

/// Rules for reads.
impl Replica {
    /// Returns the elements to send to a client that reads the set. Every element must be included.
    pub(super) fn listed(&self) -> impl Iterator<Item = Key> + '_ {
        self.state.set.iter().skip(usize::from(self.has_flaw(Flaw::ReadOmitsFirstElement)))
    }
}

/// Rules for anti-entropy.
impl Replica {
    /// Makes a peer's change durable before acknowledging it, because the peer will not send it again.
    #[track_caller]
    pub(super) fn make_merge_durable(&self, cx: &mut Context<Self>) {
        if !self.has_flaw(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// Returns whether to send a peer the full state instead of deltas. This is necessary if the peer is missing deltas
    /// that are no longer in this replica's buffer, for example after a crash.
    pub(super) fn needs_full_state(&self, missing: usize, buffered: usize) -> bool {
        missing > buffered && !self.has_flaw(Flaw::RestartDropsUnsentDeltas)
    }

    /// Returns whether a delta can be treated as received without an acknowledgement. Messages can be lost, so this is
    /// safe only for an empty delta.
    pub(super) fn is_received(&self, delta: &CrdtState) -> bool {
        delta.is_empty() || self.has_flaw(Flaw::NoRetransmission)
    }
}
