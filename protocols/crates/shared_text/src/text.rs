//! Stores the text as a tree with one node per letter (Weidner and Kleppmann 2023, §3).
//!
//! Each letter has left and right children, and the children on each side are sorted by ID. The text is the in-order
//! traversal of the tree: a letter's left subtrees, the letter itself, and then its right subtrees.

use std::sync::OnceLock;

use sim_protocol_parts::prelude::*;
use smallvec::SmallVec;

use super::edit_map::EditMap;
use super::flaw::Flaw;
use super::order::CharacterSequence;
use super::positions::LogootPositions;
use super::rules::paths;
use super::wire::{ChildSide, Edit, EditId, TextChange};

/// A replica of the text, including its tombstones.
#[derive(Clone)]
pub struct Text {
    /// The nodes of the tree, which refer to each other by index. Index 0 is the root, which marks the start of the
    /// text.
    tree: Vec<CharacterNode>,
    indexes: EditMap<u32>,
    /// The indexes in `tree` that were freed when letters were discarded, and can be reused.
    unused: Vec<u32>,
    pub(super) order: CharacterSequence,
    /// A cache for `letters()`, which is cleared on every change.
    letters_cache: OnceLock<Vec<Letter>>,
    /// Whether tombstones are eventually discarded, in which case new letters must not refer to them.
    collects_tombstones: bool,
    pub(super) flaw: Option<Flaw>,
    /// Logoot position identifiers, which replace the tree order when the `LogootInterleaving` or
    /// `PositionsWithoutSiteId` bug is enabled.
    positions: Option<LogootPositions>,
}

/// A letter of the text.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Letter {
    /// The letter's unique ID.
    pub name: EditId,
    /// The character that was typed.
    pub letter: char,
    /// Whether the letter has been erased.
    pub is_erased: bool,
    /// The letter's left neighbour when it was typed.
    pub after: EditId,
}

/// A letter in the tree.
#[derive(Clone, Debug)]
struct CharacterNode {
    letter: Letter,
    parent: (u32, ChildSide),
    /// The key by which this letter is sorted among its siblings. This is the letter's own ID, unless the letter took
    /// the place of a discarded tombstone and inherited its key.
    key: EditId,
    /// Most letters have one child. An allocation for each would slow down restarts, which rebuild the whole tree.
    children: [SmallVec<[u32; 2]>; 2],
    /// The number of letters that had this letter as their left neighbour when they were typed.
    followers: u32,
    /// Whether this letter is a tombstone that can be garbage collected, because no future edit can refer to it.
    is_collectable: bool,
}

const BEGINNING: u32 = 0;

impl Text {
    /// An empty text.
    pub(super) fn new(collects_tombstones: bool, flaw: Option<Flaw>) -> Self {
        let mut text = Self {
            tree: Vec::new(),
            indexes: EditMap::default(),
            unused: Vec::new(),
            order: CharacterSequence::new(),
            letters_cache: OnceLock::new(),
            collects_tombstones,
            flaw,
            positions: paths(flaw),
        };
        text.index(EditId::BEGINNING);
        text
    }

    /// Returns the start marker followed by all letters in order, including tombstones.
    #[must_use]
    pub fn letters(&self) -> &[Letter] {
        self.letters_cache
            .get_or_init(|| self.order.iter().map(|index| self.at(index).letter).collect())
    }

    /// The visible text.
    #[must_use]
    pub fn shown(&self) -> String {
        self.order.text()
    }

    /// The number of visible letters.
    pub(super) fn visible(&self) -> usize {
        self.order.size().1
    }

    /// Returns the number of tombstones.
    pub(super) fn tombstones(&self) -> usize {
        let (letters, visible) = self.order.size();
        letters - visible - 1
    }

    /// Returns the index of `letter` in the text, counting both visible letters and tombstones.
    pub(super) fn position(&self, letter: EditId) -> Option<usize> {
        self.order.index(*self.indexes.get(letter)?)
    }

    /// Returns whether concurrent edits are interleaved at `position`. This means that an unrelated letter has come
    /// between the letter at `position` and the letters that were typed directly after it.
    pub(super) fn is_interleaved(&self, position: usize) -> bool {
        let letter = |position| self.order.letter(position).map(|index| self.at(index));
        let (Some(left), Some(right)) = (letter(position), letter(position + 1)) else {
            return false;
        };
        left.followers > 0 && right.letter.after != left.letter.name
    }

    fn at(&self, index: u32) -> &CharacterNode {
        &self.tree[index as usize]
    }

    /// Returns whether several letters were typed concurrently at this position. Such letters are siblings in the tree.
    pub(super) fn is_contested(
        &self,
        after: EditId,
        before: Option<EditId>,
        side: ChildSide,
    ) -> bool {
        let (parent, side) = self.parent(after, before, side);
        let parent = self.indexes.get(parent);
        parent.is_some_and(|parent| self.at(*parent).children[side as usize].len() > 1)
    }

    /// Returns whether a letter has been erased. A letter that is not in the tree counts as erased.
    pub(super) fn is_erased(&self, letter: EditId) -> bool {
        let index = self.indexes.get(letter);
        letter != EditId::BEGINNING && index.is_none_or(|index| self.at(*index).letter.is_erased)
    }

    /// Returns the left and right neighbours for an insertion at visible position `at`.
    pub(super) fn gap(&self, at: u32) -> (EditId, Option<EditId>) {
        let at = self.visible().min(at as usize);
        let left = at.checked_sub(1).and_then(|left| self.order.visible(left)).unwrap_or(BEGINNING);
        let right = if self.collects_tombstones {
            self.order.visible(at)
        } else {
            self.order.index(left).and_then(|left| self.order.letter(left + 1))
        };
        let name = |index| self.at(index).letter.name;
        (name(left), right.map(name))
    }

    /// Decides where in the tree to attach a letter typed between `after` and `before`. The letter normally becomes a
    /// right child of `after`, so that a word forms one subtree. If `after` already has right children, the letter
    /// becomes a left child of `before` instead.
    pub(super) fn side(&self, after: EditId, before: Option<EditId>) -> ChildSide {
        let index = |name| self.indexes.get(name).copied();
        let after = index(after).unwrap_or(BEGINNING);
        if self.at(after).children[ChildSide::After as usize].is_empty() {
            return ChildSide::After;
        }
        // When tombstones are garbage collected, `before` is the next visible letter and is not necessarily a
        // descendant of `after`. If it is a descendant, the new letter becomes the left child of `before` as usual.
        // Otherwise, the whole right subtree of `after` has been erased, so the new letter can become another right
        // child of `after`.
        let is_descendant = |before| self.is_descendant(before, after);
        let is_last =
            self.collects_tombstones && !before.and_then(index).is_some_and(is_descendant);
        if is_last { ChildSide::After } else { ChildSide::Before }
    }

    /// Returns whether `letter` is a descendant of `last`. Both must be visible, and `last` must be the visible letter
    /// immediately before `letter`.
    fn is_descendant(&self, mut letter: u32, last: u32) -> bool {
        while letter != BEGINNING {
            let (parent, side) = self.at(letter).parent;
            if parent == last {
                return true;
            }
            // Stop early at a visible ancestor that comes before `letter` in the text. That ancestor must also come
            // before `last`, so `last` cannot be further up the tree.
            if side == ChildSide::After && !self.at(parent).letter.is_erased {
                return false;
            }
            letter = parent;
        }
        false
    }

    /// Returns the IDs of up to `letters` visible letters, starting at position `at`.
    pub(super) fn shown_from(&self, at: u32, letters: u32) -> impl Iterator<Item = EditId> {
        let shown =
            (at..at.saturating_add(letters)).map_while(|at| self.order.visible(at as usize));
        shown.map(|index| self.at(index).letter.name)
    }

    /// Applies an edit. Every letter that the edit refers to must already have been inserted.
    pub(super) fn change(&mut self, edit: &Edit) {
        self.letters_cache.take();
        match edit.change {
            TextChange::Type { letter, after, before, side } => {
                let index = self.index(edit.name);
                let (side, beside) = if let Some(positions) = &mut self.positions {
                    let last = positions.insert(edit.name, after, before);
                    (ChildSide::After, self.index(last))
                } else {
                    let (parent, side) = self.parent(after, before, side);
                    let parent = self.index(parent);
                    self.attach(index, (parent, side))
                };
                // Insert directly after the start marker in two cases: when `beside` is the marker itself, which must
                // stay first, and when `beside` has been removed by a deliberate bug.
                if beside == BEGINNING || !self.order.contains(beside) {
                    self.order.insert(index, letter, ChildSide::After, BEGINNING);
                } else {
                    self.order.insert(index, letter, side, beside);
                }
                self.tree[index as usize].letter =
                    Letter { name: edit.name, letter, is_erased: false, after };
                let after = self.index(after);
                self.tree[after as usize].followers += 1;
            }
            TextChange::Erase(name) => {
                let index = self.index(name);
                self.tree[index as usize].letter.is_erased = true;
                self.hide(index);
            }
        }
    }

    /// Returns the index in `tree` of the letter with ID `name`. If the letter is unknown, first allocates a node for
    /// it that is not yet attached to a parent.
    fn index(&mut self, name: EditId) -> u32 {
        if let Some(index) = self.indexes.get(name) {
            return *index;
        }
        let letter = Letter { name, letter: ' ', is_erased: true, after: EditId::BEGINNING };
        let (parent, children) = ((BEGINNING, ChildSide::After), Default::default());
        let node = CharacterNode {
            letter,
            parent,
            key: name,
            children,
            followers: 0,
            is_collectable: false,
        };
        let index = if let Some(unused) = self.unused.pop() {
            self.tree[unused as usize] = node;
            unused
        } else {
            self.tree.push(node);
            u32::try_from(self.tree.len() - 1).expect("the number of letters fits in 32 bits")
        };
        self.indexes.get_or_insert(name, index);
        index
    }

    /// Returns the ID by which a letter is sorted among its siblings.
    pub(super) fn key(&self, letter: u32) -> EditId {
        self.at(letter).key
    }

    /// Attaches a letter to its parent in the tree. Returns `(side, neighbour)`, meaning that the letter belongs on
    /// that side of `neighbour` in the text.
    fn attach(&mut self, letter: u32, (parent, side): (u32, ChildSide)) -> (ChildSide, u32) {
        let siblings = &self.at(parent).children[side as usize];
        let nth = self.sibling_position(siblings, letter);
        let next = siblings.get(nth).copied();
        let last = nth.checked_sub(1).map(|nth| siblings[nth]);
        self.tree[parent as usize].children[side as usize].insert(nth, letter);
        self.tree[letter as usize].parent = (parent, side);
        match (next, side) {
            (Some(next), _) => (ChildSide::Before, self.outermost(next, ChildSide::Before)),
            (None, ChildSide::Before) => (ChildSide::Before, parent),
            (None, ChildSide::After) => (
                ChildSide::After,
                last.map_or(parent, |last| self.outermost(last, ChildSide::After)),
            ),
        }
    }

    /// Returns the first or last letter of the subtree rooted at `letter`.
    fn outermost(&self, mut letter: u32, side: ChildSide) -> u32 {
        loop {
            let children = &self.at(letter).children[side as usize];
            let outer = if side == ChildSide::Before { children.first() } else { children.last() };
            let Some(outer) = outer else { return letter };
            letter = *outer;
        }
    }

    /// Marks a tombstone as no longer needed by future edits, and returns whether it was discarded.
    ///
    /// A tombstone is discarded once it has at most one child, and that child takes its place. Any marked tombstone
    /// that remains has at least two subtrees containing visible letters, so there are always fewer of these tombstones
    /// than visible letters.
    pub(super) fn forget(&mut self, name: EditId) -> bool {
        let Some(&letter) = self.indexes.get(name) else { return false };
        self.letters_cache.take();
        self.tree[letter as usize].is_collectable = true;
        let (mut next, mut is_dropped) = (letter, false);
        while self.at(next).is_collectable
            && self.at(next).children.iter().map(SmallVec::len).sum::<usize>() < 2
        {
            let CharacterNode { letter: Letter { name, .. }, parent: (parent, side), key, .. } =
                *self.at(next);
            let only_child = self.at(next).children.iter().flatten().next().copied();
            let siblings = &mut self.tree[parent as usize].children[side as usize];
            // The tombstone may be missing from `siblings`, because letters that are ordered by Logoot paths are never
            // attached to a parent.
            if let Some(nth) = siblings.iter().position(|sibling| *sibling == next) {
                siblings.remove(nth);
                siblings.insert_many(nth, only_child);
            }
            if let Some(only_child) = only_child {
                // Give the child the tombstone's sort key. Replicas that still have the tombstone sort by that key, and
                // all replicas must agree on the order.
                let only_child = &mut self.tree[only_child as usize];
                (only_child.parent, only_child.key) = ((parent, side), key);
            }
            if let Some(positions) = &mut self.positions {
                positions.remove(name);
            }
            self.remove_from_order(next);
            self.indexes.remove(name);
            self.unused.push(next);
            (next, is_dropped) = (parent, true);
        }
        is_dropped
    }

    /// Removes a tombstone from `order`, the linear sequence of letters.
    pub(super) fn remove_from_order(&mut self, letter: u32) {
        if self.order.contains(letter) {
            self.order.remove(letter);
            if let Some(&after) = self.indexes.get(self.at(letter).letter.after) {
                self.tree[after as usize].followers -= 1;
            }
        }
    }
}

/// Compares only the letters and not the tree structure. A letter's ID identifies the edit that inserted it, so texts
/// with equal letters also have equal trees.
impl PartialEq for Text {
    fn eq(&self, other: &Self) -> bool {
        self.letters() == other.letters()
    }
}

impl Eq for Text {}

impl Hash for Text {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.letters().hash(state);
    }
}

impl fmt::Debug for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Text").field("letters", &self.letters()).finish()
    }
}

#[cfg(test)]
mod tests {
    use sim_core::NodeId;
    use sim_core::internal::rng::RngKey;

    use super::*;

    fn empty() -> Text {
        Text::new(false, None)
    }

    const fn name(number: u32, by: u32) -> EditId {
        EditId { number, by: NodeId(by) }
    }

    /// Returns the edits that node `by` would make to type `word` at position `at`. Their sequence numbers start at
    /// `first`.
    fn word(text: &Text, word: &str, at: u32, (first, by): (u32, u32)) -> Vec<Edit> {
        let (mut after, before) = text.gap(at);
        let edits = (first..).zip(word.chars()).map(|(number, letter)| {
            let change = TextChange::Type { letter, after, before, side: text.side(after, before) };
            after = name(number, by);
            Edit { name: after, change }
        });
        edits.collect()
    }

    fn with(mut text: Text, edits: &[Edit]) -> Text {
        edits.iter().for_each(|edit| text.change(edit));
        text
    }

    #[test]
    fn two_words_at_one_place_do_not_interleave_in_any_order_of_arrival() {
        let (hello, plan) =
            (word(&empty(), "Hello", 0, (1, 0)), word(&empty(), "World", 0, (1, 1)));
        let one = with(with(empty(), &hello), &plan);
        let other = with(with(empty(), &plan), &hello);
        assert_eq!((one.shown().as_str(), one), ("HelloWorld", other));
        let flawed = with(with(Text::new(false, Some(Flaw::InterleavesWords)), &hello), &plan);
        assert_eq!(flawed.shown(), "HWeolrllod");
    }

    #[test]
    fn by_position_paths_words_interleave_and_without_sites_letters_have_no_room_between_them() {
        let by_paths = |flaw| Text::new(false, Some(flaw));
        let [hello, plan] =
            [("Hello", 0), ("World", 1)].map(|(letters, by)| word(&empty(), letters, 0, (1, by)));
        for flaw in [Flaw::LogootInterleaving, Flaw::PositionsWithoutSiteId] {
            let one = with(with(by_paths(flaw), &hello), &plan);
            let other = with(with(by_paths(flaw), &plan), &hello);
            assert_eq!((one.shown().as_str(), one), ("HWeolrllod", other));
        }
        let [a, b] = [("a", 0), ("b", 1)].map(|(letters, by)| word(&empty(), letters, 0, (1, by)));
        for (flaw, shown) in
            [(Flaw::LogootInterleaving, "aXb"), (Flaw::PositionsWithoutSiteId, "abX")]
        {
            let text = with(with(by_paths(flaw), &a), &b);
            let x = word(&text, "X", 1, (2, 0));
            assert_eq!(with(text, &x).shown(), shown);
        }
    }

    /// Two replicas apply the same edits, but one discards its tombstones much earlier than the other. Their visible
    /// texts must stay equal.
    #[test]
    fn texts_are_equal_whenever_erased_letters_are_dropped() {
        let mut draw = RngKey::new(1).draw();
        let [mut one, mut other] = [(), ()].map(|()| Text::new(true, None));
        let mut erased = Vec::new();
        for number in 1..3_000 {
            let mut below = |most: usize| {
                u32::try_from(draw.below(most as u64)).expect("the number fits in 32 bits")
            };
            let text = [&one, &other][below(2) as usize];
            let at = below(text.visible() + 1);
            let change = match text.shown_from(at, 1).next() {
                Some(letter) if below(100) < 50 => TextChange::Erase(letter),
                _ => {
                    let (after, before) = text.gap(at);
                    let letter = char::from_digit(number % 36, 36).expect("a digit");
                    TextChange::Type { letter, after, before, side: text.side(after, before) }
                }
            };
            let edit = Edit { name: name(number, below(3)), change };
            one.change(&edit);
            other.change(&edit);
            assert_eq!(one.shown(), other.shown());
            if let TextChange::Erase(letter) = change {
                one.forget(letter);
                erased.push(letter);
            }
            if number % 500 == 0 {
                erased.drain(..).for_each(|letter| {
                    other.forget(letter);
                });
            }
            assert!(one.tombstones() < one.visible().max(1), "{one:?}");
        }
        assert!(other.tombstones() > one.tombstones() && one.visible() > 10);
    }

    #[test]
    fn a_letter_typed_beside_an_erased_one_keeps_its_place() {
        let text = with(empty(), &word(&empty(), "abc", 0, (1, 0)));
        let typed = word(&text, "xy", 2, (1, 1));
        let erases =
            |number, erased| Edit { name: name(number, 0), change: TextChange::Erase(erased) };
        let erased = [erases(4, name(2, 0)), erases(5, name(3, 0))];
        let one = with(with(text.clone(), &typed), &erased);
        let other = with(with(text, &erased), &typed);
        assert_eq!((one.shown().as_str(), one), ("axy", other));
    }

    /// Regression test. Three users concurrently type `a`, `m` and `b`, and `y` is inserted before `b`. A user who has
    /// not seen `m` then types `p` between `a` and `y`. `p` used to become a child of `y`, which wrongly placed `m`
    /// between `a` and `p`.
    #[test]
    fn neighbours_may_be_siblings() {
        let empty = empty();
        let [a, m, b] =
            [("a", 0), ("m", 1), ("b", 2)].map(|(letters, by)| word(&empty, letters, 0, (1, by)));
        let y = word(&with(empty.clone(), &b), "y", 0, (2, 2));
        let knows = [a, b, y].concat();
        let text = with(empty, &knows);
        assert_eq!(text.shown(), "ayb");
        let p = word(&text, "p", 1, (1, 3));
        assert_eq!(with(with(text, &p), &m).shown(), "apmyb");
    }

    #[test]
    fn a_letter_appears_where_it_is_typed() {
        let mut text = empty();
        for (number, (at, shown)) in
            (1..).zip([(0, "a"), (0, "ba"), (1, "bca"), (1, "bdca"), (4, "bdcae"), (9, "bdcaef")])
        {
            let letter = char::from_digit(number + 9, 16).expect("a digit");
            let typed = word(&text, &letter.to_string(), at, (number, 0));
            text = with(text, &typed);
            assert_eq!(text.shown(), shown);
        }
    }
}
