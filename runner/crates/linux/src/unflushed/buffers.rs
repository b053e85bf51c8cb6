//! Recognises buffers in the memory of a process by the fields that describe them.
//!
//! The owner of a buffer keeps its address, its capacity and its fill level close together. It stores each of the last two
//! either as a size or as the address of the end. The usual streams are also recognised by the order of these fields.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use super::texts::{Span, bytes_at, is_text};

/// The sizes that buffers have. A greater number is more likely an address.
const CAPACITIES: RangeInclusive<u64> = 512..=16 << 20;

/// The maximum distance in words between the address of a buffer and its other fields.
const DISTANCE: usize = 8;

/// The same for a capacity that is not a power of two, and so is less conspicuous.
const SHORT_DISTANCE: usize = 3;

/// If either half of a word is greater, the word is taken as one number.
const LARGEST_HALF: u64 = 1 << 16;

/// Something that looks like a buffer.
pub(super) struct Buffer<'a> {
    pub(super) address: u64,
    /// The text with which the buffer begins, in UTF-8.
    pub(super) text: Cow<'a, [u8]>,
    /// How many bytes of that text are below the fill level, or 0 if none was recognised.
    pub(super) pending: usize,
    /// Whether the owner has the layout of a known kind of stream. Otherwise, this may just be a string that has grown.
    pub(super) is_stream: bool,
}

impl Buffer<'_> {
    /// Creates the buffer of a stream from its pending text.
    pub(super) fn of_stream(address: u64, text: Vec<u8>) -> Self {
        Self { address, pending: text.len(), text: text.into(), is_stream: true }
    }
}

/// Returns the buffers that begin in one of `texts`. Both lists must be in the order of their addresses.
pub(super) fn find<'a>(regions: &[Span<'a>], texts: &[Span<'a>]) -> Vec<Buffer<'a>> {
    let Some((first, last)) = texts.first().zip(texts.last()) else { return Vec::new() };
    let (lowest, highest) = (first.start, last.end());
    let mut buffers: BTreeMap<u64, Buffer<'_>> = BTreeMap::new();
    let rank = |it: &Buffer<'_>| (it.is_stream, it.pending, it.text.len());
    for region in regions {
        let (words, _) = region.bytes.as_chunks::<8>();
        for (index, word) in words.iter().enumerate() {
            let address = u64::from_le_bytes(*word);
            if address < lowest || address >= highest {
                continue;
            }
            let text = bytes_at(texts, address);
            if !text.is_empty()
                && let Some(new) = (Owner { regions, words, index, address, text }).buffer()
                && buffers.get(&address).is_none_or(|known| rank(known) < rank(&new))
            {
                buffers.insert(address, new);
            }
        }
    }
    buffers.into_values().collect()
}

/// Returns the buffers of streams that hold one of `texts` among a few other bytes, such as those of a binary key.
pub(super) fn find_mixed<'a>(regions: &[Span<'a>], texts: &[Span<'a>]) -> Vec<Buffer<'a>> {
    let mut widened: Vec<Span<'a>> = Vec::new();
    for text in texts {
        let region = regions[regions.partition_point(|it| it.start <= text.start) - 1];
        let earliest = widened.last().map_or(0, |it| it.end()).max(region.start);
        if text.start >= earliest {
            let rest = region.starting_at(earliest);
            let (before, after) = rest.bytes.split_at((text.start - earliest) as usize);
            let (back, forth) = (mostly_text(before.iter().rev()), mostly_text(after.iter()));
            widened.push(rest.part(before.len() - back..before.len() + forth));
        }
    }
    find(regions, &widened).into_iter().filter(|it| it.is_stream).collect()
}

/// Returns the length of the prefix that is mostly text. The other bytes may make up an eighth of it, plus one short key.
fn mostly_text<'a>(bytes: impl Iterator<Item = &'a u8>) -> usize {
    const KEY_LENGTH: usize = 16;
    let mut others = 0;
    let is_within = |(index, byte): &(usize, &u8)| {
        others += usize::from(!is_text(**byte));
        others <= KEY_LENGTH + index / 8
    };
    bytes.enumerate().take_while(is_within).count()
}

/// The words around `words[index]`, which holds the address of `text`.
struct Owner<'a, 'b> {
    regions: &'b [Span<'a>],
    words: &'a [[u8; 8]],
    index: usize,
    address: u64,
    text: &'a [u8],
}

impl<'a> Owner<'a, '_> {
    /// Returns the buffer that these words describe, if any.
    fn buffer(&self) -> Option<Buffer<'a>> {
        let buffer = |length: u64, pending: u64, is_stream: bool| Buffer {
            address: self.address,
            text: self.text[..length as usize].into(),
            pending: pending as usize,
            is_stream,
        };
        let length = self.text.len() as u64;
        if let Some(level) = self.level_of_stream().filter(|it| (1..=length).contains(it)) {
            return Some(buffer(level, level, true));
        }
        let ends_line =
            |size: u64| (1..=length).contains(&size) && self.text[size as usize - 1] == b'\n';
        let usual = self.near(DISTANCE).filter(|it| it.is_power_of_two());
        let round = self.near(SHORT_DISTANCE).chain(usual).filter(|it| is_usual_capacity(*it));
        if let Some(capacity) = round.max() {
            let pending = self.near(DISTANCE).filter(|it| *it < capacity && ends_line(*it)).max();
            return Some(buffer(length.min(capacity), pending.unwrap_or(0), false));
        }
        // Any string has a length, so with an odd capacity, this is too little evidence that the text is pending.
        let room = self.near(SHORT_DISTANCE).filter(|it| CAPACITIES.contains(it)).max()?;
        let level = self.near(SHORT_DISTANCE).find(|it| *it < room && ends_line(*it))?;
        Some(buffer(level, 0, false))
    }

    /// Returns the fill level if the fields are in the order of a known kind of stream. It can be in the middle of a line.
    fn level_of_stream(&self) -> Option<u64> {
        let field = |offset: isize| {
            let word = self.index.checked_add_signed(offset).and_then(|it| self.words.get(it));
            word.map_or(0, |it| u64::from_le_bytes(*it))
        };
        let distance = |offset: isize| field(offset).wrapping_sub(self.address);
        // Each row has a condition, the fill level and the capacity.
        let layouts = [
            // Rust's `Vec`, which is at least half full if it has grown by itself.
            (field(1) < field(-1) / 2, field(1), field(-1)),
            // Go's `bufio.Writer`.
            (field(1) == field(2), field(3), field(2)),
            // Perl's `PerlIOBuf`.
            (distance(1) == 0, distance(2), field(4)),
            // Ruby's `rb_io_buffer_t`, with fields of 32 bits.
            (field(1) as u32 == 0, field(1) >> 32, (field(2) as u32).into()),
            // `std::streambuf`, whose area for reading is empty.
            (field(-1) == 0 || distance(-1) == 0, distance(1), distance(2)),
            // musl's `FILE`.
            (field(-1) == 0, distance(-2), distance(-3)),
        ];
        layouts.into_iter().find_map(|(fits, level, capacity)| {
            (fits && (1..=capacity).contains(&level) && is_usual_capacity(capacity))
                .then_some(level)
        })
    }

    /// Returns each size that the words within `distance` could stand for.
    fn near(&self, distance: usize) -> impl Iterator<Item = u64> {
        let end = self.words.len().min(self.index + distance + 1);
        let words = self.words[self.index.saturating_sub(distance)..end].iter();
        let others = words.map(|it| u64::from_le_bytes(*it)).filter(|it| *it != self.address);
        others.flat_map(|word| {
            // Many C programs keep two sizes of 32 bits in a word.
            let halves = [word >> 32, word & u64::from(u32::MAX)];
            let is_pair = halves[0] > 0
                && halves.iter().all(|it| *it <= LARGEST_HALF)
                && bytes_at(self.regions, word).is_empty();
            if is_pair { halves } else { [word, word.wrapping_sub(self.address)] }
        })
    }
}

/// Whether a programmer or a runtime would choose this size for a buffer.
pub(super) fn is_round_capacity(size: u64) -> bool {
    CAPACITIES.contains(&size) && (size.is_multiple_of(512) || size.is_multiple_of(1_000))
}

/// libstdc++ reserves one byte of a buffer, and musl eight.
pub(super) fn is_usual_capacity(size: u64) -> bool {
    is_round_capacity(size)
        || CAPACITIES.contains(&size) && [size + 1, size + 8].iter().any(|it| it.is_power_of_two())
}

#[cfg(test)]
mod tests {
    use super::super::keywords::Keywords;
    use super::*;

    const START: u64 = 0x1555_5555_4000;
    const TEXT: u64 = START + 24;

    /// Returns the text of each buffer, with a bar at its fill level.
    fn buffers(words: [u64; 3], text: &[u8]) -> Vec<String> {
        let bytes = [words.map(u64::to_le_bytes).as_flattened(), text].concat();
        let region = Span { start: START, bytes: &bytes };
        let texts = Vec::from_iter(region.texts_with(&Keywords::of(&["one"])));
        let show = |it: Buffer<'_>| {
            let (pending, rest) = str::from_utf8(&it.text).unwrap().split_at(it.pending);
            format!("{pending}|{rest}")
        };
        find(&[region], &texts).into_iter().map(show).collect()
    }

    #[test]
    fn a_buffer_is_recognised_by_its_capacity() {
        assert_eq!(buffers([TEXT, TEXT, TEXT + 1_024], b"one\0two"), ["|one"]);
        assert_eq!(buffers([4_096, TEXT, 0], b"one\ntwo"), ["|one\ntwo"]);
        assert_eq!(buffers([TEXT, 777, 4], b"one\ntwo"), ["|one\n"]);
        assert_eq!(buffers([TEXT, 4, 4], b"one\n"), [""; 0]);
    }

    #[test]
    fn text_below_the_fill_level_is_pending() {
        assert_eq!(buffers([TEXT, TEXT + 4, TEXT + 1_024], b"one\n"), ["one\n|"]);
        assert_eq!(buffers([TEXT, 4 << 32, 8_192], b"one\n"), ["one\n|"]);
        assert_eq!(buffers([TEXT, TEXT + 3, TEXT + 1_024], b"onend\n"), ["one|"]);
        assert_eq!(buffers([1_024, TEXT, 3], b"onend\n"), ["one|"]);
        assert_eq!(buffers([TEXT, 10_000, 4], b"one\ntwo\n"), ["one\n|two\n"]);
        assert_eq!(buffers([TEXT, 4_096, 3], b"one\0other"), ["|one"]);
    }
}
