//! A persistent (copy-on-write) bit set. The bits are stored in chunks that are shared between copies, so it is cheap
//! to make a copy with one member added or removed.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use super::super::symbols::Symbol;

/// A set of values.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct ValueSet {
    /// The sum of the members' hashes. It is kept up to date so that hashing the set takes constant time.
    sum: u64,
    /// The non-empty chunks, sorted by chunk index.
    chunks: Rc<Vec<(u32, Rc<Chunk>)>>,
}

/// A bitmap for 1,024 consecutive symbols.
type Chunk = [u64; 16];

/// The number of low bits in a symbol that select its position within a chunk.
const BITS: u32 = 10;

impl Hash for ValueSet {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.sum.hash(state);
    }
}

impl ValueSet {
    pub(super) fn with(&self, element: Symbol) -> Self {
        self.changed(element, true)
    }

    pub(super) fn without(&self, element: Symbol) -> Self {
        self.changed(element, false)
    }

    fn changed(&self, element: Symbol, is_member: bool) -> Self {
        let (chunk, word, bit) = index(element);
        let found = self.chunks.binary_search_by_key(&chunk, |(chunk, _)| *chunk);
        let mut bits = found.map_or([0; 16], |index| *self.chunks[index].1);
        if (bits[word] & bit != 0) == is_member {
            return self.clone();
        }
        bits[word] ^= bit;
        let mut chunks = Vec::clone(&self.chunks);
        match found {
            Ok(index) if bits == [0; 16] => drop(chunks.remove(index)),
            Ok(index) => chunks[index].1 = Rc::new(bits),
            Err(index) => chunks.insert(index, (chunk, Rc::new(bits))),
        }
        let weight = u64::from(element.bits()).wrapping_add(1).wrapping_mul(0x9E37_79B9_7F4A_7C15);
        let weight = weight ^ weight >> 32;
        let sum =
            if is_member { self.sum.wrapping_add(weight) } else { self.sum.wrapping_sub(weight) };
        Self { sum, chunks: chunks.into() }
    }

    /// Returns the first member of `other` that is not in `self`.
    pub(super) fn lacks(&self, other: &Self) -> Option<Symbol> {
        other.chunks.iter().find_map(|(chunk, bits)| {
            let own = self.chunks.binary_search_by_key(chunk, |(chunk, _)| *chunk);
            let own = own.map_or([0; 16], |index| *self.chunks[index].1);
            let missing = |(word, bits): (u32, (&u64, u64))| {
                let missing = bits.0 & !bits.1;
                (missing != 0).then(|| (chunk << BITS) | (64 * word) | missing.trailing_zeros())
            };
            let found = (0..).zip(bits.iter().zip(own)).find_map(missing);
            found.map(Symbol::from_bits)
        })
    }

    /// Iterates over the members in ascending order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = Symbol> {
        self.chunks.iter().flat_map(|(chunk, bits)| {
            let is_member = |bit: &u32| bits[(bit / 64) as usize] & 1 << (bit % 64) != 0;
            (0..1 << BITS).filter(is_member).map(move |bit| Symbol::from_bits(chunk << BITS | bit))
        })
    }
}

fn index(element: Symbol) -> (u32, usize, u64) {
    let bits = element.bits();
    let within = bits & ((1 << BITS) - 1);
    (bits >> BITS, (within / 64) as usize, 1 << (within % 64))
}

impl FromIterator<Symbol> for ValueSet {
    fn from_iter<I: IntoIterator<Item = Symbol>>(elements: I) -> Self {
        let mut elements: Vec<Symbol> = elements.into_iter().collect();
        elements.sort_unstable();
        elements.into_iter().fold(Self::default(), |members, element| members.with(element))
    }
}

impl fmt::Debug for ValueSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("#{")?;
        for (position, member) in self.iter().enumerate() {
            let gap = if position > 0 { " " } else { "" };
            write!(f, "{gap}{member:?}")?;
        }
        f.write_str("}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sets_are_equal_if_their_members_are() {
        let of =
            |members: &[u32]| members.iter().copied().map(Symbol::from_bits).collect::<ValueSet>();
        let set = of(&[5, 1, 70_000, 5]);
        assert_eq!(set, of(&[70_000, 5, 1]));
        assert_eq!(set.iter().map(Symbol::bits).collect::<Vec<_>>(), [1, 5, 70_000]);
        let less = set.without(Symbol::from_bits(70_000)).without(Symbol::from_bits(3));
        assert!(less == of(&[1, 5]) && less != set);
        assert_eq!([less.lacks(&set), set.lacks(&less)], [Some(Symbol::from_bits(70_000)), None]);
        assert_eq!(less.without(Symbol::from_bits(1)).without(Symbol::from_bits(5)), of(&[]));
    }
}
