//! The rules on which the text rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::positions::Positions;
use super::text::Text;
use super::wire::{Change, Edit, Message, Name, Record, Side};
use super::{Configures, SharedText, Spread};

/// Edits.
impl<C: Configures> SharedText<C> {
    /// An edit is on disk before other nodes hear of it: after a crash, this node must not give its name to another letter.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, edits: Record) {
        cx.write(edits);
        if self.flaw != Some(Flaw::TellsBeforeItStores) {
            cx.flush();
        }
    }

    /// Sends edits again that another node lacks: the first message may be lost.
    #[track_caller]
    pub(super) fn tell_again(&self, cx: &mut Context<Self>, to: NodeId, edits: Vec<Edit>) {
        if self.flaw != Some(Flaw::TellsOnce) {
            cx.reached("told_again");
            cx.send(to, Message::Edits(edits.into()));
        }
    }

    /// Merges the edits of another node, or its whole state, into the own ones, which it may lack.
    #[track_caller]
    pub(super) fn merge(&mut self, cx: &mut Context<Self>, edits: &[Edit]) {
        if self.flaw == Some(Flaw::ReplacesTheState) && self.settings().spread == Spread::State {
            self.text = Text::new(false, None);
            self.edits.clear();
            self.known.fill(0);
        }
        self.on_edits(cx, edits);
    }

    /// A copy of a known edit changes nothing. Returns the number of known edits of its node.
    pub(super) fn known_after_copy(&self, known: u32) -> u32 {
        if self.flaw == Some(Flaw::CountsCopies) { known + 1 } else { known }
    }

    /// The edits of a node are applied in their order: one that is skipped would never be sent again.
    pub(super) fn is_next(&self, number: u32, known: u32) -> bool {
        number == known + 1 || self.flaw == Some(Flaw::TakesTheLatest)
    }

    /// Changes the text, if all letters that the edit refers to are known: an erasure may arrive before its letter. Returns
    /// whether the edit is done.
    pub(super) fn change(&mut self, edit: &Edit) -> bool {
        if self.knows_letters_of(edit) {
            self.text.change(edit);
            return true;
        }
        self.flaw == Some(Flaw::DropsEarlyErasures) && matches!(edit.change, Change::Erase(_))
    }

    /// Drops the erased letters that no edit can refer to any more, so that the text does not grow for ever.
    #[track_caller]
    pub(super) fn clean_up(&mut self, cx: &mut Context<Self>) {
        if self.flaw != Some(Flaw::KeepsTombstones) {
            self.collect(cx);
        }
    }
}

/// The order of the letters: a tree, in which a word is one branch. Sorted by paths, as in Logoot, words that were typed at
/// one place interleave, and without its node in each step, a path may stand for two letters.
pub(super) fn paths(flaw: Option<Flaw>) -> Option<Positions> {
    match flaw {
        Some(Flaw::PositionPaths) => Some(Positions::new(true)),
        Some(Flaw::NoSiteInPath) => Some(Positions::new(false)),
        _ => None,
    }
}

impl Text {
    /// Hides an erased letter. It keeps its place, because a user who does not know of the erasure may be typing beside it.
    pub(super) fn hide(&mut self, index: u32) {
        if self.order.has(index) {
            self.order.hide(index);
        }
        if self.flaw == Some(Flaw::ForgetsErased) && index != 0 {
            self.take_out(index);
        }
    }

    /// The parent of a letter, and its side: the letter that it is typed after, or the next one.
    pub(super) fn parent(&self, after: Name, before: Option<Name>, side: Side) -> (Name, Side) {
        match (side, before) {
            (Side::Before, Some(before)) => (before, side),
            // Each letter of a word is sorted by itself among those of all others.
            (_, None) if self.flaw == Some(Flaw::InterleavesWords) => (Name::BEGINNING, side),
            _ => (after, side),
        }
    }

    /// The place of a letter among its siblings, which were typed concurrently: by name, and so the same on every node.
    pub(super) fn place_among(&self, siblings: &[u32], letter: u32) -> usize {
        let key = self.key(letter);
        let place = siblings.partition_point(|other| self.key(*other) < key);
        if self.flaw == Some(Flaw::TieByArrival) { siblings.len() } else { place }
    }
}
