//! The rules on which the memory rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_causal_store::VersionVector;
use sim_protocol_parts::prelude::*;

use super::siblings::Siblings;
use super::{CausalMemory, Config, Flaw, Write};

/// The writes that led to a new one: all that its client knows. Other nodes show the write after them.
pub(super) fn causes(past: VersionVector, flaw: Option<Flaw>) -> VersionVector {
    if flaw == Some(Flaw::ForgetsTheCauses) { VersionVector::default() } else { past }
}

/// Whether a node can show a write: it has all writes that led to this one, and the earlier ones of its node.
pub(super) fn is_due(write: &Write, known: &VersionVector, flaw: Option<Flaw>) -> bool {
    let is_next = write.dot.number == known.latest(write.dot.by) + 1;
    match flaw {
        // The writes of other nodes that led to this one may be missing.
        Some(Flaw::OrdersEachNode) => is_next,
        // The vector then covers earlier writes too, and the node takes them for old when they come.
        Some(Flaw::ShowsAtOnce) => true,
        _ => is_next && known.covers(&write.after),
    }
}

/// Whether a write replaces an earlier one of its key: if its client had read that.
pub(super) fn replaces(write: &Write, earlier: &Write, flaw: Option<Flaw>) -> bool {
    let is_read = write.over.contains(&earlier.dot);
    match flaw {
        // A client can depend on a write, by way of another key, without having read it.
        Some(Flaw::ReplacesItsPast) => write.after.contains(earlier.dot),
        Some(Flaw::KeepsTheSeen) => false,
        Some(Flaw::KeepsTheReceived) => is_read && earlier.dot.by == write.dot.by,
        // Concurrent writes take each other's places, on each node in another order.
        Some(Flaw::LastArrivalWins) => true,
        _ => is_read,
    }
}

/// The values that a client gets for concurrent writes: those that the scenario asks for. The order of the values says
/// nothing about that of the writes.
pub(super) fn shown(siblings: &Siblings, config: &Config) -> Vec<u64> {
    let values = config.resolve.values(siblings);
    if config.flaw == Some(Flaw::ShowsTheSmallest) && values.len() == 1 {
        return siblings.iter().filter_map(|write| write.value).min().into_iter().collect();
    }
    values
}

/// Replying to a client changes no copy: of concurrent writes, all stay until a later one replaces them.
pub(super) fn keep_conflict(siblings: &mut Siblings, config: &Config) {
    if config.flaw == Some(Flaw::StoresTheResult) && siblings.are_several() {
        let value = config.resolve.values(siblings).pop();
        siblings.settle(value);
    }
}

impl CausalMemory {
    fn has(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// Whether this node has executed a write. It does not again: a retry would bring back a value that may have been
    /// replaced since.
    #[track_caller]
    pub(super) fn is_written(&self, cx: &mut Context<Self>, id: RequestId) -> bool {
        let is_written = self.written.get(&id.client).is_some_and(|last| *last >= id.number);
        if is_written {
            cx.reached("asked_again");
        }
        is_written && !self.has(Flaw::WritesAgain)
    }

    /// Whether a client has to wait until this node has all writes that it knows. Else it would not find what it has written
    /// or read at another node.
    #[track_caller]
    pub(super) fn must_wait(&self, cx: &mut Context<Self>, past: &VersionVector) -> bool {
        let is_behind = !self.known.covers(past);
        if is_behind {
            cx.reached("behind");
        }
        is_behind && !self.has(Flaw::ServesBehind)
    }

    /// A write is durable before others hear of it: after a crash, its dot would be given to another one.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Context<Self>) {
        if !self.has(Flaw::TellsBeforeItStores) {
            cx.flush();
        }
    }

    /// Whether this node may be shut down: another one that stays has its last writes.
    pub(super) fn may_retire(&self) -> bool {
        self.is_retired() || self.has(Flaw::RetiresAtOnce)
    }

    /// Whether another node took writes when it had these.
    ///
    /// It had the retirement of this node by then. So of two nodes that rely on each other's copies, each would have
    /// retired before the other one.
    pub(super) fn stays(&self, node: NodeId, theirs: &VersionVector) -> bool {
        // A write of that node which is not here yet may be its retirement.
        let is_certain = theirs.latest(node) == self.known.latest(node);
        is_certain && !self.retiring.contains(node) || self.has(Flaw::TrustsTheRetiring)
    }
}
