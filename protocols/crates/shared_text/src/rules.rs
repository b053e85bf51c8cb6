//! The decisions on which the protocol's correctness depends. Each rule gives its rationale and the correct behaviour
//! first, followed by the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::positions::LogootPositions;
use super::text::Text;
use super::wire::{ChildSide, Edit, EditId, Message, Record, TextChange};
use super::{NodeConfig, PropagationMode, SharedText};

/// Rules for edits.
impl<C: NodeConfig> SharedText<C> {
    /// Makes edits durable before they are broadcast, so that this node cannot reuse their IDs after a crash.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, edits: Record) {
        cx.write(edits);
        if self.flaw != Some(Flaw::TellsBeforeItStores) {
            cx.flush();
        }
    }

    /// Resends the edits that a peer is missing, because the original broadcast may have been lost.
    #[track_caller]
    pub(super) fn resend(&self, cx: &mut Context<Self>, to: NodeId, edits: Vec<Edit>) {
        if self.flaw != Some(Flaw::TellsOnce) {
            cx.reached("told_again");
            cx.send(to, Message::Edits(edits.into()));
        }
    }

    /// Merges a peer's edits or full state. Local edits must be kept, because the peer may not have them.
    #[track_caller]
    pub(super) fn merge(&mut self, cx: &mut Context<Self>, edits: &[Edit]) {
        if self.flaw != Some(Flaw::ReplacesTheState)
            || self.settings().spread != PropagationMode::State
        {
            return self.on_edits(cx, edits);
        }
        self.text = Text::new(false, None);
        self.edits.clear();
        self.known.fill(0);
        self.on_edits(cx, edits);
    }

    /// Returns the author's version vector entry after a duplicate edit arrives. A duplicate must leave it unchanged.
    pub(super) fn version_after_duplicate(&self, known: u32) -> u32 {
        if self.flaw != Some(Flaw::CountsCopies) { known } else { known + 1 }
    }

    /// Returns whether `number` is the next edit from its node. Edits must be applied in order, because a skipped edit
    /// would never be resent.
    pub(super) fn is_next(&self, number: u32, known: u32) -> bool {
        number == known + 1 || self.flaw == Some(Flaw::TakesTheLatest)
    }

    /// Applies `edit` to the text if all letters that it refers to are known, and returns whether it did. The check is
    /// needed because a deletion can arrive before its letter.
    pub(super) fn change(&mut self, edit: &Edit) -> bool {
        if self.knows_letters_of(edit) {
            self.text.change(edit);
            return true;
        }
        self.flaw == Some(Flaw::DropsEarlyErasures) && matches!(edit.change, TextChange::Erase(_))
    }

    /// Discards the tombstones that no future edit can refer to, so that memory use does not grow forever.
    #[track_caller]
    pub(super) fn clean_up(&mut self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::KeepsTombstones) {
            self.collect(cx);
        }
    }
}

/// Returns an empty Logoot index if `flaw` orders letters by position identifiers. A correct node gets `None` and
/// orders letters by the tree, which keeps each word together in a subtree.
///
/// With Logoot's paths, words typed at the same position interleave. If the paths omit node IDs, two letters can also
/// share a path.
pub(super) fn paths(flaw: Option<Flaw>) -> Option<LogootPositions> {
    if !matches!(flaw, Some(Flaw::PositionPaths | Flaw::NoSiteInPath)) {
        return None;
    }
    Some(LogootPositions::new(flaw == Some(Flaw::PositionPaths)))
}

impl Text {
    /// Hides an erased letter but keeps its tombstone, because a user who has not seen the deletion may be typing next
    /// to it.
    pub(super) fn hide(&mut self, index: u32) {
        if self.order.contains(index) {
            self.order.hide(index);
        }
        if self.flaw == Some(Flaw::ForgetsErased) && index != 0 {
            self.remove_from_order(index);
        }
    }

    /// Returns a new letter's parent, which is one of its two neighbours, and the side on which it is attached.
    pub(super) fn parent(
        &self,
        after: EditId,
        before: Option<EditId>,
        side: ChildSide,
    ) -> (EditId, ChildSide) {
        match (side, before) {
            (ChildSide::Before, Some(before)) => (before, side),
            _ if self.flaw != Some(Flaw::InterleavesWords) || before.is_some() => (after, side),
            // Bug: every letter becomes a child of the root, so letters are sorted individually instead of as words.
            _ => (EditId::BEGINNING, side),
        }
    }

    /// Returns the index at which `letter` belongs among its concurrently typed siblings. Sorting by ID gives the same
    /// order on every node.
    pub(super) fn sibling_position(&self, siblings: &[u32], letter: u32) -> usize {
        let key = self.key(letter);
        let position = siblings.partition_point(|other| self.key(*other) < key);
        if self.flaw == Some(Flaw::TieByArrival) { siblings.len() } else { position }
    }
}
