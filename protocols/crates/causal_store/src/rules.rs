//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::Record;
use super::{CausalStore, Siblings, VersionVector};

/// Rules for serving requests.
impl CausalStore {
    /// Returns whether a read can be served: the local copy must include everything that the client has written or read
    /// at other nodes.
    pub(super) fn has_seen(&self, local: &Siblings, seen: &VersionVector) -> bool {
        local.seen.covers(seen) || self.config.flaw == Some(Flaw::NoReadYourWrites)
    }

    /// Returns whether this write was already executed. Repeating it could restore a value that has since been
    /// overwritten.
    pub(super) fn is_duplicate(&self, id: RequestId) -> bool {
        let last = self.written.get(&id.client);
        let is_duplicate = last.is_some_and(|(_, write)| write.id.number >= id.number);
        is_duplicate && self.config.flaw != Some(Flaw::RetryNotDeduplicated)
    }

    /// Returns the set of earlier writes that a new write supersedes, which are the writes that its client had seen.
    /// Any other write is concurrent with the new write, so its value is kept as a sibling.
    pub(super) fn replaced(&self, local: &Siblings, seen: &VersionVector) -> VersionVector {
        if self.config.flaw != Some(Flaw::OverwritesConcurrentValues) {
            seen.clone()
        } else {
            local.seen.clone()
        }
    }

    /// Makes a write durable before it is broadcast, so that this node cannot reuse the write's ID after a crash.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, record: Record) {
        cx.write(record);
        if self.config.flaw != Some(Flaw::SendsBeforeSync) {
            cx.flush();
        }
    }
}

/// Rules for storing and merging the values of a key.
impl CausalStore {
    /// Stores the entry for `key`, even if it has no values. An empty entry is a tombstone, which records that the
    /// values were deleted.
    pub(super) fn store(&mut self, key: Key, siblings: Siblings) {
        if self.config.flaw != Some(Flaw::NoTombstone) || !siblings.values.is_empty() {
            self.copies.insert(key, siblings);
        } else {
            self.copies.remove(&key);
        }
    }

    /// Updates the Merkle tree after a client's write. Anti-entropy compares only the trees, so it would not notice a
    /// write that is missing from the tree.
    pub(super) fn update_tree_after_write(&mut self, key: Key) {
        if self.config.flaw != Some(Flaw::MerkleTreeNotUpdated) {
            self.update_tree(key);
        }
    }

    /// Hashes a key together with its values, because nodes with the same keys may hold different values.
    pub(super) fn hash_of_copy(&self, key: Key, siblings: &Siblings) -> u64 {
        let hash = content(&(key, siblings));
        if self.config.flaw == Some(Flaw::MerkleTreeIgnoresValues) { content(&key) } else { hash }
    }

    /// Merges the local copy of a key with a peer's copy. A value is kept unless either copy shows that it has been
    /// overwritten.
    #[track_caller]
    pub(super) fn merge(
        &self,
        cx: &mut Context<Self>,
        ours: &Siblings,
        theirs: &Siblings,
    ) -> Siblings {
        let mut merged = ours.clone();
        merged.merge(theirs);
        let is_gone = |dot| ours.seen.contains(dot) && !ours.values.contains_key(&dot);
        if theirs.values.keys().any(|&dot| is_gone(dot)) {
            cx.reached("obsolete_value_received");
            if self.config.flaw == Some(Flaw::ResurrectsOverwrittenValues) {
                Rc::make_mut(&mut merged.values).extend(theirs.values());
            }
        }
        if merged.values.len() > ours.values.len().max(theirs.values.len()) {
            cx.reached("concurrent_value_received");
            if self.config.flaw == Some(Flaw::MergeDiscardsSmallerHistory) {
                // Bug: only the replica with more writes is kept, although it may lack some of the other replica's
                // writes.
                let knows_more = theirs.seen.len() > ours.seen.len();
                merged.values.clone_from(if knows_more { &theirs.values } else { &ours.values });
            }
        }
        merged
    }
}
