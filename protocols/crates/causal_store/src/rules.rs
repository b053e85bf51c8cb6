//! The rules on which the store rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::Record;
use super::{CausalStore, Siblings, VersionVector};

/// Clients.
impl CausalStore {
    /// A client reads here what it has written or read at other nodes, so its read waits until this node has that.
    pub(super) fn has_seen(&self, there: &Siblings, seen: &VersionVector) -> bool {
        there.seen.covers(seen) || self.flaw == Some(Flaw::AnswersBehind)
    }

    /// A retried write is not executed again: its value may have been overwritten since.
    pub(super) fn is_done(&self, id: RequestId) -> bool {
        let last = self.written.get(&id.client);
        let is_done = last.is_some_and(|(_, write)| write.id.number >= id.number);
        is_done && self.flaw != Some(Flaw::WritesAgain)
    }

    /// A write replaces the values that its client had seen. Others are concurrent, and stay beside it.
    pub(super) fn replaced(&self, there: &Siblings, seen: &VersionVector) -> VersionVector {
        let by_node = self.flaw == Some(Flaw::OverwritesUnseen);
        if by_node { there.seen.clone() } else { seen.clone() }
    }

    /// A write is on disk before other nodes hear of it: after a crash, this node must not give its dot to another one.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, record: Record) {
        cx.write(record);
        if self.flaw != Some(Flaw::TellsBeforeItStores) {
            cx.flush();
        }
    }
}

/// Copies, and their comparison.
impl CausalStore {
    /// Keeps a copy without values too: it says that they were overwritten, or the key deleted.
    pub(super) fn keep(&mut self, key: Key, siblings: Siblings) {
        if siblings.values.is_empty() && self.flaw == Some(Flaw::ForgetsTheDeleted) {
            self.copies.remove(&key);
        } else {
            self.copies.insert(key, siblings);
        }
    }

    /// Feeds the tree with the new copy of a client's write, as with all others: a comparison finds only what the tree has.
    pub(super) fn feed_write(&mut self, key: Key) {
        if self.flaw != Some(Flaw::TreeNotFed) {
            self.feed(key);
        }
    }

    /// The hash of a copy covers its values: nodes with the same keys may differ in them.
    pub(super) fn hash_of_copy(&self, key: Key, siblings: &Siblings) -> u64 {
        let is_key_alone = self.flaw == Some(Flaw::HashesTheKeys);
        if is_key_alone { content(&key) } else { content(&(key, siblings)) }
    }

    /// Of two copies, the values that neither node knows to be overwritten.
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
            cx.reached("overwritten_again");
            if self.flaw == Some(Flaw::BringsBack) {
                merged.values.extend(&theirs.values);
            }
        }
        if merged.values.len() > ours.values.len().max(theirs.values.len()) {
            cx.reached("met");
            if self.flaw == Some(Flaw::MoreWins) {
                // That node may not know all writes of the other one.
                let knows_more = theirs.seen.len() > ours.seen.len();
                merged.values.clone_from(if knows_more { &theirs.values } else { &ours.values });
            }
        }
        merged
    }
}
