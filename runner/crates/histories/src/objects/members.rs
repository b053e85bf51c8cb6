//! The members of a set, in pieces that sets share: a set that has one member more costs little.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use super::super::symbols::Symbol;

/// A set of values.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Members {
    /// A sum over all members, so that a set need not be read to be found in a table.
    sum: u64,
    /// Sorted by the first member that each can have. None is empty.
    pieces: Rc<Vec<(u32, Rc<Piece>)>>,
}

/// A bit for each of so many symbols.
type Piece = [u64; 16];

/// How many bits a place in a piece has.
const BITS: u32 = 10;

impl Hash for Members {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.sum.hash(state);
    }
}

impl Members {
    pub(super) fn with(&self, element: Symbol) -> Self {
        self.changed(element, true)
    }

    pub(super) fn without(&self, element: Symbol) -> Self {
        self.changed(element, false)
    }

    fn changed(&self, element: Symbol, is_member: bool) -> Self {
        let (piece, word, bit) = place(element);
        let found = self.pieces.binary_search_by_key(&piece, |(piece, _)| *piece);
        let mut bits = found.map_or([0; 16], |place| *self.pieces[place].1);
        if (bits[word] & bit != 0) == is_member {
            return self.clone();
        }
        bits[word] ^= bit;
        let mut pieces = Vec::clone(&self.pieces);
        match found {
            Ok(place) if bits == [0; 16] => drop(pieces.remove(place)),
            Ok(place) => pieces[place].1 = Rc::new(bits),
            Err(place) => pieces.insert(place, (piece, Rc::new(bits))),
        }
        let weight = u64::from(element.bits()).wrapping_add(1).wrapping_mul(0x9E37_79B9_7F4A_7C15);
        let weight = weight ^ weight >> 32;
        let sum =
            if is_member { self.sum.wrapping_add(weight) } else { self.sum.wrapping_sub(weight) };
        Self { sum, pieces: pieces.into() }
    }

    /// The first member of another set that is not in this one.
    pub(super) fn lacks(&self, other: &Self) -> Option<Symbol> {
        other.pieces.iter().find_map(|(piece, bits)| {
            let own = self.pieces.binary_search_by_key(piece, |(piece, _)| *piece);
            let own = own.map_or([0; 16], |place| *self.pieces[place].1);
            let missing = |(word, bits): (u32, (&u64, u64))| {
                let missing = bits.0 & !bits.1;
                (missing != 0).then(|| (piece << BITS) | (64 * word) | missing.trailing_zeros())
            };
            let found = (0..).zip(bits.iter().zip(own)).find_map(missing);
            found.map(Symbol::from_bits)
        })
    }

    /// The members, in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = Symbol> {
        self.pieces.iter().flat_map(|(piece, bits)| {
            let is_member = |bit: &u32| bits[(bit / 64) as usize] & 1 << (bit % 64) != 0;
            (0..1 << BITS).filter(is_member).map(move |bit| Symbol::from_bits(piece << BITS | bit))
        })
    }
}

fn place(element: Symbol) -> (u32, usize, u64) {
    let bits = element.bits();
    let within = bits & ((1 << BITS) - 1);
    (bits >> BITS, (within / 64) as usize, 1 << (within % 64))
}

impl FromIterator<Symbol> for Members {
    fn from_iter<I: IntoIterator<Item = Symbol>>(elements: I) -> Self {
        let mut elements: Vec<Symbol> = elements.into_iter().collect();
        elements.sort_unstable();
        elements.into_iter().fold(Self::default(), |members, element| members.with(element))
    }
}

impl fmt::Debug for Members {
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
            |members: &[u32]| members.iter().copied().map(Symbol::from_bits).collect::<Members>();
        let set = of(&[5, 1, 70_000, 5]);
        assert_eq!(set, of(&[70_000, 5, 1]));
        assert_eq!(set.iter().map(Symbol::bits).collect::<Vec<_>>(), [1, 5, 70_000]);
        let less = set.without(Symbol::from_bits(70_000)).without(Symbol::from_bits(3));
        assert!(less == of(&[1, 5]) && less != set);
        assert_eq!([less.lacks(&set), set.lacks(&less)], [Some(Symbol::from_bits(70_000)), None]);
        assert_eq!(less.without(Symbol::from_bits(1)).without(Symbol::from_bits(5)), of(&[]));
    }
}
