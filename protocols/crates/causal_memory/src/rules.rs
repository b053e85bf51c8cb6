//! The decisions on which the protocol's correctness depends.
//!
//! Each function implements the correct behaviour and explains why it is needed. It also implements the *flaws* that
//! get the decision wrong: known bugs that a scenario can enable.

use sim_causal_store::VersionVector;
use sim_protocol_parts::prelude::*;

use super::siblings::Siblings;
use super::{CausalMemory, Config, Flaw, Write};

/// Returns the dependencies of a new write: everything that its client has seen. Other nodes apply these first.
pub(super) fn dependencies(past: VersionVector, flaw: Option<Flaw>) -> VersionVector {
    if flaw != Some(Flaw::ForgetsTheCauses) { past } else { VersionVector::default() }
}

/// Returns whether `write` can be applied: the node must have its dependencies and all earlier writes from the same
/// origin.
pub(super) fn is_ready(write: &Write, known: &VersionVector, flaw: Option<Flaw>) -> bool {
    let is_next = write.dot.number == known.latest(write.dot.by) + 1;
    let is_ready = is_next && known.covers(&write.after);
    match flaw {
        // Bug: the write is applied even if its dependencies from other nodes are missing.
        Some(Flaw::OrdersEachNode) => is_next,
        // Bug: earlier writes are skipped. The version vector then covers them, so they are discarded as duplicates
        // when they arrive.
        Some(Flaw::ShowsAtOnce) => true,
        _ => is_ready,
    }
}

/// Returns whether `write` replaces an earlier write to the same key, which it does if its client had read that write.
pub(super) fn replaces(write: &Write, earlier: &Write, flaw: Option<Flaw>) -> bool {
    let is_read = write.over.contains(&earlier.dot);
    match flaw {
        // Bug: this replaces too much, because a client can depend on a write through another key without having read
        // it.
        Some(Flaw::ReplacesItsPast) => write.after.contains(earlier.dot),
        Some(Flaw::KeepsTheSeen) => false,
        Some(Flaw::KeepsTheReceived) => is_read && earlier.dot.by == write.dot.by,
        // Bug: concurrent writes overwrite each other, in a different order on each node.
        Some(Flaw::LastArrivalWins) => true,
        _ => is_read,
    }
}

/// Returns the values for a reply, as computed by the configured conflict resolver. Picking the smallest value instead
/// would be wrong, because it need not be the one that was written last.
pub(super) fn resolved_values(siblings: &Siblings, config: &Config) -> Vec<u64> {
    let values = config.resolve.values(siblings);
    if config.flaw == Some(Flaw::ShowsTheSmallest) && values.len() == 1 {
        return siblings.iter().filter_map(|write| write.value).min().into_iter().collect();
    }
    values
}

/// Called before each reply. A correct node leaves `siblings` unchanged, because all concurrent writes must be kept
/// until a later write replaces them.
pub(super) fn keep_conflict(siblings: &mut Siblings, config: &Config) {
    if config.flaw == Some(Flaw::StoresTheResult) && siblings.has_conflict() {
        let value = config.resolve.values(siblings).pop();
        siblings.collapse_to(value);
    }
}

impl CausalMemory {
    fn has_flaw(&self, flaw: Flaw) -> bool {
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
        is_written && !self.has_flaw(Flaw::WritesAgain)
    }

    /// Returns whether a request must wait for this node to receive the writes in `past`. Without waiting, the client
    /// could miss data that it wrote or read at another node.
    #[track_caller]
    pub(super) fn must_wait(&self, cx: &mut Context<Self>, past: &VersionVector) -> bool {
        let is_behind = !self.known.covers(past);
        if is_behind {
            cx.reached("behind");
        }
        is_behind && !self.has_flaw(Flaw::ServesBehind)
    }

    /// Makes a write durable before it is broadcast, so that this node cannot reuse the write's ID after a crash.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if !self.has_flaw(Flaw::TellsBeforeItStores) {
            cx.flush();
        }
    }

    /// Returns whether this node may be shut down, which requires a remaining node to have all of its writes.
    pub(super) fn may_retire(&self) -> bool {
        self.is_retired() || self.has_flaw(Flaw::RetiresAtOnce)
    }

    /// Returns whether `node` was certainly still accepting writes when it reported the version vector `theirs`.
    ///
    /// The caller has checked that `theirs` includes this node's retirement. Two retiring nodes therefore cannot hand
    /// their writes over to each other, because each would have had to start retiring before the other.
    pub(super) fn is_staying(&self, node: NodeId, theirs: &VersionVector) -> bool {
        // If we are missing any of that node's writes, one of them could be its retirement.
        let is_certain = theirs.latest(node) == self.known.latest(node);
        is_certain && !self.retiring.contains(node) || self.has_flaw(Flaw::TrustsTheRetiring)
    }
}
