//! The decisions on which the protocol's correctness depends. Each rule gives its rationale and the correct behaviour
//! first, followed by the flaws that break it.

use sim_causal_store::VersionVector;
use sim_protocol_parts::prelude::*;

use super::siblings::Siblings;
use super::{CausalMemory, Config, Flaw, Write};

/// Returns the dependencies of a new write: everything that its client has seen. Other nodes apply these first.
pub(super) fn causes(past: VersionVector, flaw: Option<Flaw>) -> VersionVector {
    if flaw != Some(Flaw::ForgetsTheCauses) { past } else { VersionVector::default() }
}

/// Returns whether `write` can be applied: the node must have its dependencies and all earlier writes from the same
/// origin.
pub(super) fn is_due(write: &Write, known: &VersionVector, flaw: Option<Flaw>) -> bool {
    let is_next = write.dot.number == known.latest(write.dot.by) + 1;
    let is_due = is_next && known.covers(&write.after);
    match flaw {
        // Dependencies from other nodes may still be missing.
        Some(Flaw::OrdersEachNode) => is_next,
        // The version vector then covers the skipped writes, so they are discarded as duplicates when they arrive.
        Some(Flaw::ShowsAtOnce) => true,
        _ => is_due,
    }
}

/// Returns whether `write` replaces an earlier write to the same key, which it does if its client had read that write.
pub(super) fn replaces(write: &Write, earlier: &Write, flaw: Option<Flaw>) -> bool {
    let is_read = write.over.contains(&earlier.dot);
    match flaw {
        // A client can depend on a write through another key without having read it.
        Some(Flaw::ReplacesItsPast) => write.after.contains(earlier.dot),
        Some(Flaw::KeepsTheSeen) => false,
        Some(Flaw::KeepsTheReceived) => is_read && earlier.dot.by == write.dot.by,
        // Concurrent writes overwrite each other, in a different order on each node.
        Some(Flaw::LastArrivalWins) => true,
        _ => is_read,
    }
}

/// Returns the values for a reply, as computed by the configured resolver. A value's size is unrelated to the order of
/// the writes.
pub(super) fn resolved_values(siblings: &Siblings, config: &Config) -> Vec<u64> {
    let values = config.resolve.values(siblings);
    if config.flaw == Some(Flaw::ShowsTheSmallest) && values.len() == 1 {
        return siblings.iter().filter_map(|write| write.value).min().into_iter().collect();
    }
    values
}

/// Leaves `siblings` unchanged when a node replies. Concurrent writes must all be kept until a later write replaces
/// them.
pub(super) fn keep_conflict(siblings: &mut Siblings, config: &Config) {
    if config.flaw == Some(Flaw::StoresTheResult) && siblings.has_conflict() {
        let value = config.resolve.values(siblings).pop();
        siblings.settle(value);
    }
}

impl CausalMemory {
    fn has(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// Returns whether this write was already executed. Repeating it could restore a value that has since been
    /// overwritten.
    #[track_caller]
    pub(super) fn is_written(&self, cx: &mut Context<Self>, id: RequestId) -> bool {
        let is_written = self.written.get(&id.client).is_some_and(|last| *last >= id.number);
        if is_written {
            cx.reached("asked_again");
        }
        is_written && !self.has(Flaw::WritesAgain)
    }

    /// Returns whether a request must wait for this node to receive the writes in `past`. Without waiting, the client
    /// could miss data that it wrote or read at another node.
    #[track_caller]
    pub(super) fn must_wait(&self, cx: &mut Context<Self>, past: &VersionVector) -> bool {
        let is_behind = !self.known.covers(past);
        if is_behind {
            cx.reached("behind");
        }
        is_behind && !self.has(Flaw::ServesBehind)
    }

    /// Makes a write durable before it is broadcast, so that this node cannot reuse its dot after a crash.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if !self.has(Flaw::TellsBeforeItStores) {
            cx.flush();
        }
    }

    /// Returns whether this node may be shut down, which requires a remaining node to have all of its writes.
    pub(super) fn may_retire(&self) -> bool {
        self.is_retired() || self.has(Flaw::RetiresAtOnce)
    }

    /// Returns whether `node` was certainly still accepting writes when it reported the version vector `theirs`.
    ///
    /// That vector includes this node's retirement. Two nodes therefore cannot rely on each other, because each would
    /// have had to retire before the other.
    pub(super) fn stays(&self, node: NodeId, theirs: &VersionVector) -> bool {
        // If we are missing any of that node's writes, one of them could be its retirement.
        let is_certain = theirs.latest(node) == self.known.latest(node);
        is_certain && !self.retiring.contains(node) || self.has(Flaw::TrustsTheRetiring)
    }
}
