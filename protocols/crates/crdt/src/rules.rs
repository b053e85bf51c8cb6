//! The decisions on which the protocol's correctness depends. Each rule gives its rationale and the correct behaviour
//! first, followed by the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::register::Write;
use super::{Dot, Dots, Flaw, Replica, State, Tally};

/// Merges two tallies by taking the maximum of each total, which makes reordered and duplicated messages harmless.
pub(super) fn joined(ours: Tally, theirs: Tally, flaw: Option<Flaw>) -> Tally {
    let joined = ours.join(theirs);
    match flaw {
        // A decrement lowers the net value, so it loses to the older tally.
        Some(Flaw::MergesBalances) if theirs.value() > ours.value() => theirs,
        Some(Flaw::MergesBalances) => ours,
        Some(Flaw::AddsUpTallies) => Tally {
            up: ours.up.saturating_add(theirs.up),
            down: ours.down.saturating_add(theirs.down),
        },
        _ => joined,
    }
}

/// Returns whether an addition is new to a replica. An addition that is known but no longer stored has been removed.
pub(super) fn is_new(addition: Dot, known: &Dots, flaw: Option<Flaw>) -> bool {
    !known.contains(addition) || flaw == Some(Flaw::RemovedComesBack)
}

/// Returns the timestamp for a register write: the clock time, raised above every write that the node has seen. The
/// write therefore replaces the current value even if clocks are wrong.
pub(super) fn time_of_write(clock: u64, last: Option<Write>, flaw: Option<Flaw>) -> u64 {
    let earliest = last.map_or(0, |last| last.stamp.millis + 1);
    let time = clock.max(earliest);
    if flaw == Some(Flaw::StampsByClock) { clock } else { time }
}

/// Returns whether `theirs` replaces `ours`. The later write wins, and ties go to the higher node ID so that all
/// replicas agree.
pub(super) fn is_later(theirs: Option<Write>, ours: Option<Write>, flaw: Option<Flaw>) -> bool {
    let is_later = theirs > ours;
    match (flaw, theirs.zip(ours)) {
        (Some(Flaw::TieByArrival), Some((theirs, ours))) => theirs.stamp.millis > ours.stamp.millis,
        _ => is_later,
    }
}

impl Replica {
    fn has(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }
}

/// Rules for updates.
impl Replica {
    /// Returns the ID under which this replica records its updates, which must be unique.
    pub(super) fn identity(&self) -> NodeId {
        if !self.has(Flaw::SharesAnIdentity) {
            return self.me;
        }
        // Every odd-numbered node was set up with a copy of the previous node's configuration.
        NodeId(self.me.0 & !1)
    }

    /// Returns whether `id` is a retry of the client's last update, which must not be applied again.
    pub(super) fn is_done(&self, id: RequestId) -> bool {
        self.done.get(&id.client) == Some(&id.number) && !self.has(Flaw::CountsRetries)
    }

    /// Applies a decrement by increasing `down`. Neither total may decrease, because merges keep the maximum.
    pub(super) fn decremented(&self, Tally { up, down }: Tally, amount: i64) -> Tally {
        let tally = Tally { up, down: down + amount };
        if self.has(Flaw::DecrementsInPlace) { Tally { up: up - amount, down } } else { tally }
    }

    /// Applies a local update by joining its delta, exactly as other replicas will.
    pub(super) fn apply(&mut self, by: NodeId, delta: &State) {
        self.state.absorb(delta);
        if self.has(Flaw::DecrementsInPlace) && !delta.counter.is_empty() {
            self.state.counter.set(by, delta.counter.tally(by));
        }
    }

    /// Returns whether to record an addition. An element is added even if it is already present, so that it survives a
    /// concurrent removal that saw only the earlier addition.
    pub(super) fn adds(&self, element: Key) -> bool {
        !(self.has(Flaw::IgnoresAddingAgain) && self.state.set.contains(element))
    }

    /// Makes an update durable before the reply. Otherwise a crash could lose the update, and its dot would be reused.
    #[track_caller]
    pub(super) fn make_update_durable(&self, cx: &mut Context<Self>) {
        if !self.has(Flaw::AnswersBeforeSync) {
            cx.flush();
        }
    }
}

/// Rules for reads.
impl Replica {
    /// Returns the elements to list in a reply, which must be the entire set.
    pub(super) fn listed(&self) -> impl Iterator<Item = Key> + '_ {
        self.state.set.iter().skip(usize::from(self.has(Flaw::SkipsTheFirst)))
    }
}

/// Rules for anti-entropy.
impl Replica {
    /// Makes a peer's change durable before acknowledging it, because the peer will not send it again.
    #[track_caller]
    pub(super) fn make_merge_durable(&self, cx: &mut Context<Self>) {
        if !self.has(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// Returns whether a peer needs the full state because it is missing more deltas than are buffered, for example
    /// after a crash.
    pub(super) fn needs_everything(&self, lacks: usize, there: usize) -> bool {
        lacks > there && !self.has(Flaw::TellsOnlyTheLatest)
    }

    /// Returns whether a delta can be treated as received without an acknowledgement. Messages can be lost, so this is
    /// safe only for an empty delta.
    pub(super) fn is_received(&self, delta: &State) -> bool {
        delta.is_empty() || self.has(Flaw::CountsSentAsReceived)
    }
}
