//! The text as a tree of letters (Weidner and Kleppmann 2023, §3).
//!
//! A letter has children on two sides, before and after it; those on one side are ordered by name.
//! The text is the in-order traversal: at each letter first the children before it, then the
//! letter, then the children after it.

use std::sync::OnceLock;

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::order::Order;
use super::positions::Positions;
use super::rules::paths;
use super::wire::{Change, Edit, Name, Side};

/// The typed letters, each in its place.
#[derive(Clone)]
pub struct Text {
    /// The tree. Letters refer to each other by their index; that of the beginning is 0.
    tree: Vec<Node>,
    indexes: BTreeMap<Name, u32>,
    /// Indexes of dropped letters, for reuse.
    unused: Vec<u32>,
    pub(super) order: Order,
    /// The letters in order, if they were asked for since the last change.
    listed: OnceLock<Vec<Letter>>,
    /// Whether erased letters are dropped some day, so that no new one may depend on them.
    drops_erased: bool,
    pub(super) flaw: Option<Flaw>,
    /// The order by paths, in place of the tree, if the text has such a flaw.
    positions: Option<Positions>,
}

/// A letter of the text.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Letter {
    /// Its name.
    pub name: Name,
    /// The character.
    pub letter: char,
    /// Whether it is hidden.
    pub is_erased: bool,
    /// The letter that it was typed after.
    pub after: Name,
}

/// A letter in the tree.
#[derive(Clone, Debug)]
struct Node {
    letter: Letter,
    parent: (u32, Side),
    /// Its place among its siblings: its own name, or that of a dropped letter that it replaces.
    key: Name,
    children: [Vec<u32>; 2],
    /// The number of letters that were typed after it.
    followers: u32,
    /// Whether no new letter can be typed beside it.
    is_done: bool,
}

const BEGINNING: u32 = 0;

impl Text {
    /// An empty text.
    pub(super) fn new(drops_erased: bool, flaw: Option<Flaw>) -> Self {
        let mut text = Self {
            tree: Vec::new(),
            indexes: BTreeMap::new(),
            unused: Vec::new(),
            order: Order::new(),
            listed: OnceLock::new(),
            drops_erased,
            flaw,
            positions: paths(flaw),
        };
        text.index(Name::BEGINNING);
        text
    }

    /// The beginning, and behind it all letters in order, with the erased ones that are kept.
    #[must_use]
    pub fn letters(&self) -> &[Letter] {
        self.listed.get_or_init(|| self.order.iter().map(|index| self.at(index).letter).collect())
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

    /// The number of erased letters that are kept.
    pub(super) fn tombstones(&self) -> usize {
        let (letters, visible) = self.order.size();
        letters - visible - 1
    }

    /// The place of a letter, behind so many others.
    pub(super) fn place(&self, letter: Name) -> Option<usize> {
        self.order.index(*self.indexes.get(&letter)?)
    }

    /// Whether letters were typed after the one at a place, and another one stands behind it.
    pub(super) fn is_torn(&self, place: usize) -> bool {
        let letter = |place| self.order.letter(place).map(|index| self.at(index));
        let (Some(left), Some(right)) = (letter(place), letter(place + 1)) else { return false };
        left.followers > 0 && right.letter.after != left.letter.name
    }

    fn at(&self, index: u32) -> &Node {
        &self.tree[index as usize]
    }

    /// Whether a place has more than one child: they were typed concurrently.
    pub(super) fn is_contested(&self, after: Name, before: Option<Name>, side: Side) -> bool {
        let (parent, side) = self.parent(after, before, side);
        let parent = self.indexes.get(&parent);
        parent.is_some_and(|parent| self.at(*parent).children[side as usize].len() > 1)
    }

    /// Whether a letter is hidden.
    pub(super) fn is_erased(&self, letter: Name) -> bool {
        let index = self.indexes.get(&letter);
        letter != Name::BEGINNING && index.is_none_or(|index| self.at(*index).letter.is_erased)
    }

    /// The neighbours of a letter that is typed after so many visible ones.
    pub(super) fn gap(&self, at: u32) -> (Name, Option<Name>) {
        let at = self.visible().min(at as usize);
        let left = at.checked_sub(1).and_then(|left| self.order.visible(left)).unwrap_or(BEGINNING);
        let right = if self.drops_erased {
            self.order.visible(at)
        } else {
            self.order.index(left).and_then(|left| self.order.letter(left + 1))
        };
        let name = |index| self.at(index).letter.name;
        (name(left), right.map(name))
    }

    /// The side on which a new letter becomes a child: after the letter that it is typed after, so
    /// that a word is one branch; or, if that one has children there already, before the next
    /// letter.
    pub(super) fn side(&self, after: Name, before: Option<Name>) -> Side {
        let index = |name| self.indexes.get(&name).copied();
        let after = index(after).unwrap_or(BEGINNING);
        if self.at(after).children[Side::After as usize].is_empty() {
            return Side::After;
        }
        // The next letter is the next visible one, and erased ones may be between the two. If it is
        // in the branch after the first letter, so are these; otherwise the whole branch is erased.
        let is_below = |before| self.is_below(before, after);
        let is_last = self.drops_erased && !before.and_then(index).is_some_and(is_below);
        if is_last { Side::After } else { Side::Before }
    }

    /// Whether a visible letter is a descendant of the visible letter before it.
    fn is_below(&self, mut letter: u32, last: u32) -> bool {
        while letter != BEGINNING {
            let (parent, side) = self.at(letter).parent;
            if parent == last {
                return true;
            }
            // A visible letter that stands before this one stands before `last`, too.
            if side == Side::After && !self.at(parent).letter.is_erased {
                return false;
            }
            letter = parent;
        }
        false
    }

    /// So many visible letters, behind the first `at`.
    pub(super) fn shown_from(&self, at: u32, letters: u32) -> impl Iterator<Item = Name> {
        let shown =
            (at..at.saturating_add(letters)).map_while(|at| self.order.visible(at as usize));
        shown.map(|index| self.at(index).letter.name)
    }

    /// Applies an edit that refers to known letters only.
    pub(super) fn change(&mut self, edit: &Edit) {
        self.listed.take();
        match edit.change {
            Change::Type { letter, after, before, side } => {
                let index = self.index(edit.name);
                let (side, beside) = if let Some(positions) = &mut self.positions {
                    let last = positions.insert(edit.name, after, before);
                    (Side::After, self.index(last))
                } else {
                    let (parent, side) = self.parent(after, before, side);
                    let parent = self.index(parent);
                    self.attach(index, (parent, side))
                };
                // The beginning stays first, even if a flawed text has forgotten this letter's
                // parent.
                if beside == BEGINNING || !self.order.has(beside) {
                    self.order.insert(index, letter, Side::After, BEGINNING);
                } else {
                    self.order.insert(index, letter, side, beside);
                }
                self.tree[index as usize].letter =
                    Letter { name: edit.name, letter, is_erased: false, after };
                let after = self.index(after);
                self.tree[after as usize].followers += 1;
            }
            Change::Erase(name) => {
                let index = self.index(name);
                self.tree[index as usize].letter.is_erased = true;
                self.hide(index);
            }
        }
    }

    /// The index of a letter. Only flawed texts ask for unknown ones, which have no place in the
    /// text.
    fn index(&mut self, name: Name) -> u32 {
        if let Some(index) = self.indexes.get(&name) {
            return *index;
        }
        let letter = Letter { name, letter: ' ', is_erased: true, after: Name::BEGINNING };
        let (parent, children) = ((BEGINNING, Side::After), [Vec::new(), Vec::new()]);
        let node = Node { letter, parent, key: name, children, followers: 0, is_done: false };
        let index = if let Some(unused) = self.unused.pop() {
            self.tree[unused as usize] = node;
            unused
        } else {
            self.tree.push(node);
            u32::try_from(self.tree.len() - 1).expect("a name has 32 bits")
        };
        self.indexes.insert(name, index);
        index
    }

    /// The name by which a letter is sorted among its siblings.
    pub(super) fn key(&self, letter: u32) -> Name {
        self.at(letter).key
    }

    /// Adds a letter to its parent, and returns the letter beside which it stands in the text.
    fn attach(&mut self, letter: u32, (parent, side): (u32, Side)) -> (Side, u32) {
        let siblings = &self.at(parent).children[side as usize];
        let nth = self.place_among(siblings, letter);
        let next = siblings.get(nth).copied();
        let last = nth.checked_sub(1).map(|nth| siblings[nth]);
        self.tree[parent as usize].children[side as usize].insert(nth, letter);
        self.tree[letter as usize].parent = (parent, side);
        match (next, side) {
            (Some(next), _) => (Side::Before, self.outermost(next, Side::Before)),
            (None, Side::Before) => (Side::Before, parent),
            (None, Side::After) => {
                (Side::After, last.map_or(parent, |last| self.outermost(last, Side::After)))
            }
        }
    }

    /// The first or the last letter of a branch.
    fn outermost(&self, mut letter: u32, side: Side) -> u32 {
        loop {
            let children = &self.at(letter).children[side as usize];
            let outer = if side == Side::Before { children.first() } else { children.last() };
            let Some(outer) = outer else { return letter };
            letter = *outer;
        }
    }

    /// Drops an erased letter beside which no new one can be typed, as soon as it has one child at
    /// most, which takes its place. A letter that is kept joins two branches, and each branch ends
    /// with a visible letter, so fewer are kept than there are visible ones.
    pub(super) fn forget(&mut self, name: Name) -> bool {
        let Some(&letter) = self.indexes.get(&name) else { return false };
        self.listed.take();
        self.tree[letter as usize].is_done = true;
        let (mut next, mut is_dropped) = (letter, false);
        while self.at(next).is_done
            && self.at(next).children.iter().map(Vec::len).sum::<usize>() < 2
        {
            let Node { letter: Letter { name, .. }, parent: (parent, side), key, .. } =
                *self.at(next);
            let heir = self.at(next).children.iter().flatten().next().copied();
            let siblings = &mut self.tree[parent as usize].children[side as usize];
            // An order by paths has no tree.
            if let Some(nth) = siblings.iter().position(|sibling| *sibling == next) {
                siblings.splice(nth..=nth, heir);
            }
            if let Some(heir) = heir {
                // Other nodes may still have the dropped letter, and sort its siblings by its name.
                let heir = &mut self.tree[heir as usize];
                (heir.parent, heir.key) = ((parent, side), key);
            }
            if let Some(positions) = &mut self.positions {
                positions.remove(name);
            }
            self.take_out(next);
            self.indexes.remove(&name);
            self.unused.push(next);
            (next, is_dropped) = (parent, true);
        }
        is_dropped
    }

    /// Removes an erased letter from the order.
    pub(super) fn take_out(&mut self, letter: u32) {
        if self.order.has(letter) {
            self.order.remove(letter);
            if let Some(&after) = self.indexes.get(&self.at(letter).letter.after) {
                self.tree[after as usize].followers -= 1;
            }
        }
    }
}

/// A name stands for one edit, so texts with the same letters have the same tree.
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
    use sim_core::id::NodeId;
    use sim_core::rng::Key;

    use super::*;

    fn empty() -> Text {
        Text::new(false, None)
    }

    const fn name(number: u32, by: u32) -> Name {
        Name { number, by: NodeId(by) }
    }

    /// The edits that type a word at a node, numbered from `first` on.
    fn word(text: &Text, word: &str, at: u32, (first, by): (u32, u32)) -> Vec<Edit> {
        let (mut after, before) = text.gap(at);
        let edits = (first..).zip(word.chars()).map(|(number, letter)| {
            let change = Change::Type { letter, after, before, side: text.side(after, before) };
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
        let (hello, world) =
            (word(&empty(), "Hello", 0, (1, 0)), word(&empty(), "World", 0, (1, 1)));
        let one = with(with(empty(), &hello), &world);
        let other = with(with(empty(), &world), &hello);
        assert_eq!((one.shown().as_str(), one), ("HelloWorld", other));
        let flawed = with(with(Text::new(false, Some(Flaw::InterleavesWords)), &hello), &world);
        assert_eq!(flawed.shown(), "HWeolrllod");
    }

    #[test]
    fn by_position_paths_words_interleave_and_without_sites_letters_have_no_room_between_them() {
        let by_paths = |flaw| Text::new(false, Some(flaw));
        let [hello, world] =
            [("Hello", 0), ("World", 1)].map(|(it, by)| word(&empty(), it, 0, (1, by)));
        for flaw in [Flaw::PositionPaths, Flaw::NoSiteInPath] {
            let one = with(with(by_paths(flaw), &hello), &world);
            let other = with(with(by_paths(flaw), &world), &hello);
            assert_eq!((one.shown().as_str(), one), ("HWeolrllod", other));
        }
        let [a, b] = [("a", 0), ("b", 1)].map(|(it, by)| word(&empty(), it, 0, (1, by)));
        for (flaw, shown) in [(Flaw::PositionPaths, "aXb"), (Flaw::NoSiteInPath, "abX")] {
            let text = with(with(by_paths(flaw), &a), &b);
            let x = word(&text, "X", 1, (2, 0));
            assert_eq!(with(text, &x).shown(), shown);
        }
    }

    /// Two nodes type and erase, and one of them drops erased letters much earlier.
    #[test]
    fn texts_are_equal_whenever_erased_letters_are_dropped() {
        let mut draw = Key::new(1).draw();
        let [mut one, mut other] = [(), ()].map(|()| Text::new(true, None));
        let mut erased = Vec::new();
        for number in 1..3_000 {
            let mut below = |most: usize| u32::try_from(draw.below(most as u64)).expect("small");
            let text = [&one, &other][below(2) as usize];
            let at = below(text.visible() + 1);
            let change = match text.shown_from(at, 1).next() {
                Some(letter) if below(100) < 50 => Change::Erase(letter),
                _ => {
                    let (after, before) = text.gap(at);
                    let letter = char::from_digit(number % 36, 36).expect("a digit");
                    Change::Type { letter, after, before, side: text.side(after, before) }
                }
            };
            let edit = Edit { name: name(number, below(3)), change };
            one.change(&edit);
            other.change(&edit);
            assert_eq!(one.shown(), other.shown());
            if let Change::Erase(letter) = change {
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
        let erases = |number, erased| Edit { name: name(number, 0), change: Change::Erase(erased) };
        let erased = [erases(4, name(2, 0)), erases(5, name(3, 0))];
        let one = with(with(text.clone(), &typed), &erased);
        let other = with(with(text, &erased), &typed);
        assert_eq!((one.shown().as_str(), one), ("axy", other));
    }

    /// Regression test, found by a sweep: `a`, `m` and `b` were typed in an empty text, `y` before
    /// `b`, and then `p` between `a` and `y` by a user who did not know `m`. `p` became a child of
    /// `y`, as if `y` were a child of `a`, and `m` came between `a` and `p`.
    #[test]
    fn neighbours_may_be_siblings() {
        let empty = empty();
        let [a, m, b] = [("a", 0), ("m", 1), ("b", 2)].map(|(it, by)| word(&empty, it, 0, (1, by)));
        let y = word(&with(empty.clone(), &b), "y", 0, (2, 2));
        let knows = [a, b, y].concat();
        let text = with(empty, &knows);
        assert_eq!(text.shown(), "ayb");
        let p = word(&text, "p", 1, (1, 3));
        assert_eq!(with(with(text, &p), &m).shown(), "apmyb");
    }

    #[test]
    fn a_letter_stands_where_it_is_typed() {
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
