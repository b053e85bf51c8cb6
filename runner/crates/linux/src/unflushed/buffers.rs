//! Recognises buffers in the memory of a process by the fields that describe them.
//!
//! The owner of a buffer keeps its address, its capacity and its fill level close together. It stores each of the last two
//! either as a size or as the address of the end. The usual streams are also recognised by the order of these fields.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use super::texts::{Span, bytes_at, is_text, word_at};
use crate::abi::PAGE;

/// The sizes that buffers have. A greater number is more likely an address.
const CAPACITIES: RangeInclusive<u64> = 512..=16 << 20;

/// A smaller allocation is more likely a string than a buffer.
const SMALLEST_ALLOCATION: u64 = 64;

/// The addresses at which a program can have code or data.
const ADDRESSES: RangeInclusive<u64> = 1 << 16..=1 << 47;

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
        let capacities = self.near(SHORT_DISTANCE).chain(usual).filter(|it| self.is_capacity(*it));
        if let Some(capacity) = capacities.max() {
            let pending = self.near(DISTANCE).filter(|it| *it < capacity && ends_line(*it)).max();
            return Some(buffer(length.min(capacity), pending.unwrap_or(0), false));
        }
        // Any string has a length, so with any other capacity, this is too little evidence that the text is pending.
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
        let are_pointers = |offsets: [isize; 2]| {
            offsets.map(field).iter().all(|it| ADDRESSES.contains(it) && it.is_multiple_of(8))
        };
        // Each row has a condition, the fill level and the capacity. A layout with few fields is only believed if its
        // capacity is plausible.
        let layouts = [
            // Rust's `Vec`, which is at least half full if it has grown by itself.
            (field(1) < field(-1) / 2 && self.is_capacity(field(-1)), field(1), field(-1)),
            // Go's `bufio.Writer`, which begins with a nil error and ends with its destination.
            (
                field(1) == field(2)
                    && (self.is_capacity(field(2))
                        || field(-2) | field(-1) == 0 && are_pointers([4, 5])),
                field(3),
                field(2),
            ),
            // Perl's `PerlIOBuf`.
            (distance(1) == 0 && is_usual_capacity(field(4)), distance(2), field(4)),
            // Ruby's `rb_io_buffer_t`, with fields of 32 bits.
            (
                low_half(field(1)) == 0 && is_usual_capacity(low_half(field(2))),
                field(1) >> 32,
                low_half(field(2)),
            ),
            // `std::streambuf`, which has a vtable, an empty area for reading, one for writing, and a locale.
            (
                (field(-1) == 0 || distance(-1) == 0)
                    && (is_usual_capacity(distance(2))
                        || distance(1) < distance(2)
                            && [field(-3), field(-2)] == [field(-1); 2]
                            && are_pointers([-4, 3])),
                distance(1),
                distance(2),
            ),
            // musl's `FILE`, which repeats the address and the capacity in `buf` and `buf_size`.
            (
                field(-1) == 0 && distance(4) == 0 && field(5) == distance(-3),
                distance(-2),
                distance(-3),
            ),
        ];
        layouts.into_iter().find_map(|(fits, level, capacity)| {
            (fits && (1..=capacity).contains(&level) && capacity <= u32::MAX.into())
                .then_some(level)
        })
    }

    fn is_capacity(&self, size: u64) -> bool {
        is_usual_capacity(size) || size >= SMALLEST_ALLOCATION && self.is_allocation_of(size)
    }

    /// Whether the text begins a block for which glibc's `malloc` was asked for `size` bytes. The word before a block holds its
    /// padded size and three flags, of which the second marks a block of whole pages.
    fn is_allocation_of(&self, size: u64) -> bool {
        word_at(self.regions, self.address.wrapping_sub(8)).is_some_and(|header| {
            let padding = if header & 2 == 0 { 8..40 } else { 16..PAGE + 32 };
            u32::try_from(header).is_ok() && padding.contains(&(header & !7).wrapping_sub(size))
        })
    }

    /// Returns each size that the words within `distance` could stand for.
    fn near(&self, distance: usize) -> impl Iterator<Item = u64> {
        let end = self.words.len().min(self.index + distance + 1);
        let words = self.words[self.index.saturating_sub(distance)..end].iter();
        let others = words.map(|it| u64::from_le_bytes(*it)).filter(|it| *it != self.address);
        others.flat_map(|word| {
            // Many C programs keep two sizes of 32 bits in a word.
            let halves = [word >> 32, low_half(word)];
            let is_pair = halves[0] > 0
                && halves.iter().all(|it| *it <= LARGEST_HALF)
                && bytes_at(self.regions, word).is_empty();
            if is_pair { halves } else { [word, word.wrapping_sub(self.address)] }
        })
    }
}

const fn low_half(word: u64) -> u64 {
    word & u32::MAX as u64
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
    const TEXT: u64 = START + 128;

    /// Returns the text of each buffer, with a bar at its fill level.
    fn buffers<const N: usize>(words: [u64; N], text: &[u8]) -> Vec<String> {
        let bytes = [words.map(u64::to_le_bytes).as_flattened(), text].concat();
        let region = Span { start: TEXT - 8 * N as u64, bytes: &bytes };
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
    fn a_known_stream_may_have_any_capacity() {
        for size in [100, 777, 1 << 25] {
            let (level, end) = (TEXT + 3, TEXT + size);
            let go = [0, 0, TEXT, size, size, 3, START, START, 0];
            let cpp = [START, TEXT, TEXT, TEXT, TEXT, level, end, START, 0];
            let musl = [end, level, 0, TEXT, 0, START, START, TEXT, size];
            let rust = [0, 0, 0, 0, 0, size, TEXT, 3, (size + 8).next_multiple_of(16) + 1];
            for words in [go, cpp, musl, rust] {
                assert_eq!(buffers(words, b"onend"), ["one|"], "{words:?}");
            }
            let snprintf = [0xfbad_8001, TEXT, TEXT, TEXT, TEXT, level, TEXT + 99, TEXT];
            assert_eq!(buffers(snprintf, b"onend"), [""; 0]);
            assert_eq!(buffers([size, TEXT, 3, 33], b"onend"), [""; 0]);
        }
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
