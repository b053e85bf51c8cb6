//! The sequence of characters in the text. It is stored in a B-tree that tracks the size of each subtree, so any
//! position can be found in logarithmic time. Each leaf caches its part of the visible text, so the full text can be
//! assembled quickly.

use super::wire::ChildSide;

/// The maximum number of entries in a B-tree node.
const MAX_ENTRIES: usize = 32;

/// The characters of a text, in document order. Each character is identified by a numeric ID that the caller assigns.
#[derive(Clone, Debug)]
pub(super) struct CharacterSequence {
    nodes: Vec<BTreeNode>,
    root: u32,
    /// Indexes of empty nodes that can be reused.
    unused: Vec<u32>,
    /// The location of each letter in the tree.
    locations: Vec<CharacterLocation>,
}

#[derive(Clone, Debug)]
struct BTreeNode {
    parent: Option<u32>,
    is_leaf: bool,
    /// In a leaf, the IDs of its characters. In an internal node, the indexes of its children.
    entries: Vec<u32>,
    below: CharacterCounts,
    /// In a leaf, a cached string of its visible characters.
    text: String,
}

/// The total number of letters in a subtree, and how many of them are visible.
#[derive(Clone, Copy, Default, Debug)]
struct CharacterCounts {
    letters: u32,
    visible: u32,
}

/// Records which B-tree leaf holds a character, and whether the character is visible.
#[derive(Clone, Copy, Default, Debug)]
struct CharacterLocation {
    leaf: Option<u32>,
    /// The character, or `None` if the letter is hidden.
    visible: Option<char>,
}

impl CharacterSequence {
    /// Creates a sequence that contains only letter 0, an invisible marker for the start of the text.
    pub(super) fn new() -> Self {
        let below = CharacterCounts { letters: 1, visible: 0 };
        let leaf =
            BTreeNode { parent: None, is_leaf: true, entries: vec![0], below, text: String::new() };
        let position = CharacterLocation { leaf: Some(0), visible: None };
        Self { nodes: vec![leaf], root: 0, unused: Vec::new(), locations: vec![position] }
    }

    /// Returns the total number of letters and the number of visible letters.
    pub(super) fn size(&self) -> (usize, usize) {
        let CharacterCounts { letters, visible } = self.nodes[self.root as usize].below;
        (letters as usize, visible as usize)
    }

    pub(super) fn contains(&self, letter: u32) -> bool {
        self.leaf(letter).is_some()
    }

    fn leaf(&self, letter: u32) -> Option<u32> {
        self.locations.get(letter as usize).and_then(|position| position.leaf)
    }

    /// Inserts `character` with the ID `letter`. It is placed immediately before or after the letter `beside`,
    /// depending on `side`.
    pub(super) fn insert(&mut self, letter: u32, character: char, side: ChildSide, beside: u32) {
        let leaf = self.leaf(beside).expect("the neighbour is in the sequence");
        let entries = &mut self.nodes[leaf as usize].entries;
        let at = position_of(entries, beside) + usize::from(side == ChildSide::After);
        entries.insert(at, letter);
        let length = self.locations.len().max(letter as usize + 1);
        self.locations.resize(length, CharacterLocation::default());
        self.locations[letter as usize] =
            CharacterLocation { leaf: Some(leaf), visible: Some(character) };
        self.count(leaf, |below| {
            below.letters += 1;
            below.visible += 1;
        });
        let offset = self.text_offset(leaf, at);
        self.nodes[leaf as usize].text.insert(offset, character);
        self.split_if_full(leaf);
    }

    /// Hides a letter without removing it from the sequence.
    pub(super) fn hide(&mut self, letter: u32) {
        let position = &mut self.locations[letter as usize];
        if let Some(leaf) = position.leaf.filter(|_| position.visible.is_some()) {
            position.visible = None;
            self.count(leaf, |below| below.visible -= 1);
            let at = position_of(&self.nodes[leaf as usize].entries, letter);
            let offset = self.text_offset(leaf, at);
            self.nodes[leaf as usize].text.remove(offset);
        }
    }

    /// Removes a hidden letter.
    pub(super) fn remove(&mut self, letter: u32) {
        let Some(leaf) = self.locations[letter as usize].leaf.take() else { return };
        self.count(leaf, |below| below.letters -= 1);
        let (mut node, mut entry) = (leaf, letter);
        loop {
            let BTreeNode { parent, entries, .. } = &mut self.nodes[node as usize];
            entries.remove(position_of(entries, entry));
            let Some(parent) = parent.filter(|_| entries.is_empty()) else { break };
            self.unused.push(node);
            (node, entry) = (parent, node);
        }
        // While the root has only one child, make that child the root. This reduces the tree's height as the text
        // shrinks.
        while let BTreeNode { is_leaf: false, entries, .. } = &self.nodes[self.root as usize]
            && let &[only] = entries.as_slice()
        {
            self.unused.push(self.root);
            self.root = only;
            self.nodes[only as usize].parent = None;
        }
    }

    /// Returns the `nth` visible letter, counting from zero.
    pub(super) fn visible(&self, nth: usize) -> Option<u32> {
        self.find(nth, |count| count.visible)
    }

    /// Returns the `nth` letter, counting from zero and including hidden letters.
    pub(super) fn letter(&self, nth: usize) -> Option<u32> {
        self.find(nth, |count| count.letters)
    }

    fn find(&self, nth: usize, of: impl Fn(CharacterCounts) -> u32) -> Option<u32> {
        let mut left = u32::try_from(nth).ok()?;
        let mut node = &self.nodes[self.root as usize];
        loop {
            let entry = node.entries.iter().copied().find(|&entry| {
                let here = of(self.below(node.is_leaf, entry));
                let is_here = left < here;
                left -= if is_here { 0 } else { here };
                is_here
            })?;
            if node.is_leaf {
                return Some(entry);
            }
            node = &self.nodes[entry as usize];
        }
    }

    /// Returns the position of `letter`, including hidden letters in the count.
    pub(super) fn index(&self, letter: u32) -> Option<usize> {
        let (mut entry, mut at) = (letter, self.leaf(letter));
        let mut before = 0;
        while let Some(index) = at {
            let node = &self.nodes[index as usize];
            let earlier = &node.entries[..position_of(&node.entries, entry)];
            let letters = earlier.iter().map(|&entry| self.nodes[entry as usize].below.letters);
            before += if node.is_leaf { earlier.len() } else { letters.sum::<u32>() as usize };
            (entry, at) = (index, node.parent);
        }
        self.contains(letter).then_some(before)
    }

    /// All letters in order.
    pub(super) fn iter(&self) -> impl Iterator<Item = u32> {
        self.leaves().flat_map(|leaf| leaf.entries.iter().copied())
    }

    /// Returns the visible text.
    pub(super) fn text(&self) -> String {
        let mut text = String::with_capacity(self.size().1);
        text.extend(self.leaves().map(|leaf| leaf.text.as_str()));
        text
    }

    fn leaves(&self) -> impl Iterator<Item = &BTreeNode> {
        let mut levels = vec![std::slice::from_ref(&self.root).iter()];
        std::iter::from_fn(move || {
            loop {
                match levels.last_mut()?.next() {
                    Some(&node) => match &self.nodes[node as usize] {
                        leaf if leaf.is_leaf => return Some(leaf),
                        node => levels.push(node.entries.iter()),
                    },
                    None => drop(levels.pop()),
                }
            }
        })
    }

    /// Returns the byte offset of entry `at` in the cached text of a leaf.
    fn text_offset(&self, leaf: u32, at: usize) -> usize {
        let earlier = self.nodes[leaf as usize].entries[..at].iter();
        earlier
            .filter_map(|letter| self.locations[*letter as usize].visible)
            .map(char::len_utf8)
            .sum()
    }

    /// Rebuilds the cached text of a leaf.
    fn rebuild_text(&mut self, leaf: u32) {
        let BTreeNode { entries, text, .. } = &mut self.nodes[leaf as usize];
        text.clear();
        text.extend(entries.iter().filter_map(|letter| self.locations[*letter as usize].visible));
    }

    fn below(&self, is_letter: bool, entry: u32) -> CharacterCounts {
        if is_letter {
            let visible = self.locations[entry as usize].visible.is_some().into();
            CharacterCounts { letters: 1, visible }
        } else {
            self.nodes[entry as usize].below
        }
    }

    /// Applies `change` to the counts of `node` and all of its ancestors.
    fn count(&mut self, node: u32, change: impl Fn(&mut CharacterCounts)) {
        let mut next = Some(node);
        while let Some(node) = next {
            let node = &mut self.nodes[node as usize];
            change(&mut node.below);
            next = node.parent;
        }
    }

    fn split_if_full(&mut self, full: u32) {
        let BTreeNode { parent, is_leaf, entries, below, .. } = &mut self.nodes[full as usize];
        if entries.len() <= MAX_ENTRIES {
            return;
        }
        let (is_leaf, entries, all) = (*is_leaf, entries.split_off(MAX_ENTRIES / 2), *below);
        let parent = match *parent {
            Some(parent) => parent,
            None => {
                let (entries, text) = (vec![full], String::new());
                self.root =
                    self.add(BTreeNode { parent: None, is_leaf: false, entries, below: all, text });
                self.nodes[full as usize].parent = Some(self.root);
                self.root
            }
        };
        let mut below = CharacterCounts::default();
        for &entry in &entries {
            let count = self.below(is_leaf, entry);
            below.letters += count.letters;
            below.visible += count.visible;
        }
        let text = String::new();
        let new = self.add(BTreeNode { parent: Some(parent), is_leaf, entries, below, text });
        for at in 0..self.nodes[new as usize].entries.len() {
            let entry = self.nodes[new as usize].entries[at] as usize;
            if is_leaf {
                self.locations[entry].leaf = Some(new);
            } else {
                self.nodes[entry].parent = Some(new);
            }
        }
        let rest = &mut self.nodes[full as usize].below;
        rest.letters -= below.letters;
        rest.visible -= below.visible;
        if is_leaf {
            self.rebuild_text(full);
            self.rebuild_text(new);
        }
        let siblings = &mut self.nodes[parent as usize].entries;
        siblings.insert(position_of(siblings, full) + 1, new);
        self.split_if_full(parent);
    }

    fn add(&mut self, node: BTreeNode) -> u32 {
        if let Some(unused) = self.unused.pop() {
            self.nodes[unused as usize] = node;
            return unused;
        }
        self.nodes.push(node);
        u32::try_from(self.nodes.len() - 1).expect("fewer nodes than letters")
    }
}

fn position_of(entries: &[u32], entry: u32) -> usize {
    entries.iter().position(|other| *other == entry).expect("an entry is listed in its parent node")
}

#[cfg(test)]
mod tests {
    use sim_core::internal::rng::RngKey;

    use super::*;

    #[test]
    fn it_agrees_with_a_plain_list_through_all_changes() {
        let mut draw = RngKey::new(1).draw();
        let mut order = CharacterSequence::new();
        let mut list = vec![(0, false)];
        let mut letters = 1;
        let read = |letter| char::from_u32(u32::from('a') + letter % 100).expect("a letter");
        // Grow the sequence to about a thousand letters and shrink it back to a few, and then repeat this once more.
        for step in 0..8_000 {
            let at =
                usize::try_from(draw.below(list.len() as u64)).expect("the index fits in usize");
            let is_growing = step / 2_000 % 2 == 0;
            if draw.below(10) < if is_growing { 8 } else { 1 } || list.len() == 1 {
                let side = if at == 0 || draw.below(2) == 0 {
                    ChildSide::After
                } else {
                    ChildSide::Before
                };
                order.insert(letters, read(letters), side, list[at].0);
                list.insert(at + usize::from(side == ChildSide::After), (letters, true));
                letters += 1;
            } else if at > 0 {
                order.hide(list[at].0);
                order.hide(list[at].0);
                list[at].1 = false;
                if draw.below(3) > 0 {
                    order.remove(list.remove(at).0);
                }
            }
            let at = at.min(list.len() - 1);
            assert_eq!(order.letter(at), Some(list[at].0));
            assert_eq!(order.index(list[at].0), Some(at));
            if step % 100 == 0 {
                assert!(order.iter().eq(list.iter().map(|(letter, _)| *letter)));
                let visible: Vec<u32> =
                    list.iter().filter(|entry| entry.1).map(|entry| entry.0).collect();
                assert_eq!(order.size(), (list.len(), visible.len()));
                assert_eq!(order.text(), visible.iter().copied().map(read).collect::<String>());
                assert!(
                    (0..=visible.len()).all(|at| order.visible(at) == visible.get(at).copied())
                );
            }
        }
        assert!(letters > 3_000 && list.len() < 1_000, "{letters} letters, {} left", list.len());
    }
}
