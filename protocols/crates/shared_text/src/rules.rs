//! The decisions on which the protocol's correctness depends. Each rule gives its rationale and the correct behaviour
//! first, followed by the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::positions::LogootPositions;
use super::text::Text;
use super::wire::{ChildSide, Edit, EditId, Message, Record, TextChange};
use super::{PropagationMode, SharedTextNode};

/// Rules for edits.
impl SharedTextNode {
    /// Makes edits durable before they are broadcast, so that this node cannot reuse their IDs after a crash.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, edits: Record) {
        cx.write(edits);
        if self.config.flaw != Some(Flaw::SendsBeforeSync) {
            cx.flush();
        }
    }

    /// Resends the edits that a peer is missing, because the original broadcast may have been lost.
    #[track_caller]
    pub(super) fn resend(&self, cx: &mut Context<Self>, to: NodeId, edits: Vec<Edit>) {
        if self.config.flaw != Some(Flaw::NoRetransmission) {
            cx.reached("edits_resent");
            cx.send(to, Message::Edits(edits.into()));
        }
    }

    /// Merges a peer's edits or full state. Local edits must be kept, because the peer may not have them.
    #[track_caller]
    pub(super) fn merge(&mut self, cx: &mut Context<Self>, edits: &[Edit]) {
        if self.config.flaw != Some(Flaw::OverwritesInsteadOfMerging)
            || self.config.spread != PropagationMode::State
        {
            return self.on_edits(cx, edits);
        }
        self.text = Text::new(false, None);
        self.edits.clear();
        self.known.fill(0);
        self.on_edits(cx, edits);
    }

    /// Returns the new version vector entry for an edit's author when the edit arrives a second time. A duplicate must
    /// leave the entry unchanged.
    pub(super) fn version_after_duplicate(&self, known: u32) -> u32 {
        if self.config.flaw != Some(Flaw::DuplicateEditsCounted) { known } else { known + 1 }
    }

    /// Returns whether `number` is the next sequence number expected from the edit's author. Edits must be applied in
    /// order, because a skipped edit would never be resent.
    pub(super) fn is_next(&self, number: u32, known: u32) -> bool {
        number == known + 1 || self.config.flaw == Some(Flaw::AcksMissingEdits)
    }

    /// Applies `edit` to the text if this node knows all the letters that the edit refers to. Returns whether the edit
    /// was applied. The check is needed because a deletion can arrive before the letter that it deletes.
    pub(super) fn change(&mut self, edit: &Edit) -> bool {
        if self.knows_letters_of(edit) {
            self.text.change(edit);
            return true;
        }
        self.config.flaw == Some(Flaw::DropsOutOfOrderDeletes)
            && matches!(edit.change, TextChange::Erase(_))
    }

    /// Discards the tombstones that no future edit can refer to, so that memory use does not grow forever.
    #[track_caller]
    pub(super) fn clean_up(&mut self, cx: &mut Context<Self>) {
        if self.config.flaw != Some(Flaw::KeepsTombstones) {
            self.collect(cx);
        }
    }
}

/// Returns an empty Logoot index if `flaw` is one of the bugs that order letters by position identifiers (paths), and
/// `None` otherwise. A correct node instead arranges the letters in a tree, which keeps each word together in a
/// subtree.
///
/// With Logoot's paths, the letters of words typed concurrently at the same position can interleave. If the paths omit
/// node IDs, two letters can also end up with the same path.
pub(super) fn paths(flaw: Option<Flaw>) -> Option<LogootPositions> {
    if !matches!(flaw, Some(Flaw::LogootInterleaving | Flaw::PositionsWithoutSiteId)) {
        return None;
    }
    Some(LogootPositions::new(flaw == Some(Flaw::LogootInterleaving)))
}

impl Text {
    /// Hides an erased letter but keeps its tombstone, because a user who has not seen the deletion may be typing next
    /// to it.
    pub(super) fn hide(&mut self, index: u32) {
        if self.order.contains(index) {
            self.order.hide(index);
        }
        if self.flaw == Some(Flaw::NoTombstone) && index != 0 {
            self.remove_from_order(index);
        }
    }

    /// Chooses where a new letter is attached in the tree. Returns its parent, which is one of its two neighbours in
    /// the text, and the side of the parent on which it goes.
    pub(super) fn parent(
        &self,
        after: EditId,
        before: Option<EditId>,
        side: ChildSide,
    ) -> (EditId, ChildSide) {
        match (side, before) {
            (ChildSide::Before, Some(before)) => (before, side),
            _ if self.flaw != Some(Flaw::InterleavesWords) || before.is_some() => (after, side),
            // Bug: every letter typed at the end of the text becomes a child of the root, so these letters are sorted
            // individually instead of as words.
            _ => (EditId::BEGINNING, side),
        }
    }

    /// Returns the index at which `letter` belongs among its concurrently typed siblings. Sorting by ID gives the same
    /// order on every node.
    pub(super) fn sibling_position(&self, siblings: &[u32], letter: u32) -> usize {
        let key = self.key(letter);
        let position = siblings.partition_point(|other| self.key(*other) < key);
        if self.flaw == Some(Flaw::TiesBrokenByArrival) { siblings.len() } else { position }
    }
}
