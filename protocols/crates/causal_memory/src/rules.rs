//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_causal_store::VersionVector;
use sim_protocol_parts::prelude::*;

use super::siblings::Siblings;
use super::{CausalMemoryNode, Config, Flaw, Write};

/// Returns the dependencies of a new write, which are all the writes that its client has seen. Other nodes must apply
/// the dependencies before they apply the new write.
pub(super) fn dependencies(past: VersionVector, flaw: Option<Flaw>) -> VersionVector {
    if flaw != Some(Flaw::NoCrossKeyDependencies) { past } else { VersionVector::default() }
}

/// Returns whether `write` can be applied: the node must have its dependencies and all earlier writes from the same
/// origin.
pub(super) fn is_ready(write: &Write, known: &VersionVector, flaw: Option<Flaw>) -> bool {
    let is_next = write.dot.number == known.latest(write.dot.by) + 1;
    let is_ready = is_next && known.covers(&write.after);
    match flaw {
        // Bug: the write is applied even if its dependencies from other nodes are missing.
        Some(Flaw::FifoOrderOnly) => is_next,
        // Bug: apply the write even if earlier writes are missing. The version vector then claims to include the
        // missing writes, so they are discarded as duplicates when they finally arrive.
        Some(Flaw::AppliesBeforeDependencies) => true,
        _ => is_ready,
    }
}

/// Returns whether `write` replaces `earlier`, a previous write to the same key. It does so only if the client that
/// issued `write` had read the value of `earlier`.
pub(super) fn replaces(write: &Write, earlier: &Write, flaw: Option<Flaw>) -> bool {
    let is_read = write.over.contains(&earlier.dot);
    match flaw {
        // Bug: replace every write that the new write depends on. This replaces too much, because a client can depend
        // on a write indirectly, through another key, without ever having read it.
        Some(Flaw::OverwritesUnreadValues) => write.after.contains(earlier.dot),
        Some(Flaw::KeepsResolvedSiblings) => false,
        Some(Flaw::KeepsOverwrittenRemoteValues) => is_read && earlier.dot.by == write.dot.by,
        // Bug: concurrent writes overwrite each other, in a different order on each node.
        Some(Flaw::LastArrivalWins) => true,
        _ => is_read,
    }
}

/// Returns the values to send to a client, as chosen by the configured conflict resolver. The `SmallestValueWins` flaw
/// returns the smallest value instead, which is not necessarily the value that was written last.
pub(super) fn resolved_values(siblings: &Siblings, config: &Config) -> Vec<u64> {
    let values = config.resolve.values(siblings);
    if config.flaw == Some(Flaw::SmallestValueWins) && values.len() == 1 {
        return siblings.iter().filter_map(|write| write.value).min().into_iter().collect();
    }
    values
}

/// Called before each reply. A correct node leaves `siblings` unchanged, because all concurrent writes must be kept
/// until a later write replaces them.
pub(super) fn keep_conflict(siblings: &mut Siblings, config: &Config) {
    if config.flaw == Some(Flaw::ResolutionReusesWriteId) && siblings.has_conflict() {
        let value = config.resolve.values(siblings).pop();
        siblings.collapse_to(value);
    }
}

impl CausalMemoryNode {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// Returns whether this write was already executed. Repeating it could restore a value that has since been
    /// overwritten.
    #[track_caller]
    pub(super) fn is_written(&self, cx: &mut Context<Self>, id: RequestId) -> bool {
        let is_written = self.written.get(&id.client).is_some_and(|last| *last >= id.number);
        if is_written {
            cx.reached("duplicate_request");
        }
        is_written && !self.has_flaw(Flaw::RetryNotDeduplicated)
    }

    /// Returns whether a request must wait for this node to receive the writes in `past`. Without waiting, the client
    /// could miss data that it wrote or read at another node.
    #[track_caller]
    pub(super) fn must_wait(&self, cx: &mut Context<Self>, past: &VersionVector) -> bool {
        let is_behind = !self.known.covers(past);
        if is_behind {
            cx.reached("replica_behind_client");
        }
        is_behind && !self.has_flaw(Flaw::NoSessionGuarantees)
    }

    /// Makes a write durable before it is broadcast, so that this node cannot reuse the write's ID after a crash.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if !self.has_flaw(Flaw::SendsBeforeSync) {
            cx.flush();
        }
    }

    /// Returns whether this node may be shut down. That is only safe once all of its writes have reached a node that is
    /// staying in the cluster.
    pub(super) fn may_retire(&self) -> bool {
        self.is_retired() || self.has_flaw(Flaw::RetiresWithoutHandoff)
    }

    /// Returns `true` if we can be sure that `node` had not started to retire when it sent the version vector `theirs`.
    ///
    /// The caller has already checked that `theirs` includes this node's retirement announcement. Together, the two
    /// checks prevent two retiring nodes from handing their writes over to each other: for that to happen, each node
    /// would have to have started retiring before the other.
    pub(super) fn is_staying(&self, node: NodeId, theirs: &VersionVector) -> bool {
        // We can only be sure if we have all of `node`'s writes, because a missing write could be its retirement
        // announcement.
        let is_certain = theirs.latest(node) == self.known.latest(node);
        is_certain && !self.retiring.contains(node) || self.has_flaw(Flaw::HandsOffToRetiringNode)
    }
}
