//! Finds the texts in the memory of a process that may be output, whichever runtime has put them there.
//!
//! Memory is full of names and messages that are never printed. Output differs from them in one of two ways: it ends with a
//! newline, or it begins at the start of something that looks like a buffer.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// The sizes that buffers have. Each runtime's default is a power of two.
const CAPACITIES: RangeInclusive<u64> = 512..=1 << 20;

/// How many words from the address of a buffer its capacity is looked for. In CPython, seven other fields lie between them.
const CAPACITY_DISTANCE: usize = 8;

/// A buffer of another size is only recognised if both its size and its fill level are this close to its address.
const FILL_DISTANCE: usize = 3;

/// A greater number is more likely an address than the size of such a buffer.
const LARGEST_BUFFER: u64 = 16 << 20;

/// Only the end of a longer line is examined.
const LONGEST_LINE: usize = 1 << 16;

/// A buffer that fills whole pages may directly follow another, whose text would hide the start of its first line.
const PAGE: usize = crate::abi::PAGE as usize;

/// The contents of a range of memory, which starts at a page boundary.
pub(super) struct Region {
    pub(super) start: u64,
    pub(super) bytes: Vec<u8>,
}

/// Returns each complete line, with its newline.
pub(super) fn lines(regions: &[Region]) -> impl Iterator<Item = &str> {
    regions.iter().flat_map(|Region { bytes, .. }| {
        memchr::memchr_iter(b'\n', bytes).flat_map(move |newline| {
            let before = bytes[..newline].iter().rev().take(LONGEST_LINE);
            let start = newline - before.take_while(|it| **it != b'\n' && is_text(**it)).count();
            let page = Some(newline - newline % PAGE).filter(|page| *page > start);
            let starts = [start].into_iter().chain(page).filter(move |it| *it < newline);
            starts.filter_map(move |it| Some(bytes[it..=newline].utf8_chunks().last()?.valid()))
        })
    })
}

/// Returns the address of each buffer, and the text there. `regions` must be in the order of their addresses.
pub(super) fn buffer_contents(regions: &[Region]) -> impl Iterator<Item = (u64, String)> {
    let mut buffers = BTreeSet::new();
    for region in regions {
        let (words, _) = region.bytes.as_chunks::<8>();
        for (index, word) in words.iter().enumerate().filter(|(_, word)| **word != [0; 8]) {
            let value = u64::from_le_bytes(*word);
            // An array of the JVM directly follows its length.
            if is_capacity(value >> 32) {
                buffers.insert((region.start + 8 * (index as u64 + 1), value >> 32));
            }
            let text = bytes_at(regions, value);
            if !text.first().is_some_and(|it| is_text(*it)) {
                continue;
            }
            // A runtime stores either a size or an end.
            let sizes = |distance: usize| {
                let near =
                    &words[index.saturating_sub(distance)..words.len().min(index + distance + 1)];
                near.iter()
                    .map(|it| u64::from_le_bytes(*it))
                    .flat_map(|it| [it, it.wrapping_sub(value)])
            };
            let capacity = sizes(CAPACITY_DISTANCE).filter(|it| is_capacity(*it)).max();
            let is_fill_level = |size: &u64| {
                let room = (size + 1).max(*CAPACITIES.start())..=LARGEST_BUFFER;
                text.get(*size as usize - 1) == Some(&b'\n')
                    && sizes(FILL_DISTANCE).any(|it| it != value && room.contains(&it))
            };
            let levels = || sizes(FILL_DISTANCE).filter(|it| (1..=*CAPACITIES.end()).contains(it));
            buffers.extend(capacity.or_else(|| levels().find(is_fill_level)).map(|it| (value, it)));
        }
    }
    buffers.into_iter().map(|(address, size)| (address, decode(bytes_at(regions, address), size)))
}

/// Returns the bytes from `address` to the end of its region.
pub(super) fn bytes_at(regions: &[Region], address: u64) -> &[u8] {
    let region = regions[..regions.partition_point(|it| it.start <= address)].last();
    region.and_then(|it| it.bytes.get((address - it.start) as usize..)).unwrap_or_default()
}

/// Decodes at most `capacity` units of the text with which `bytes` begin. Java's writers hold it in UTF-16.
fn decode(bytes: &[u8], capacity: u64) -> String {
    if let [_, 0, _, 0, ..] = bytes {
        let units = bytes.as_chunks().0.iter().take(capacity as usize);
        let units = units.map(|it| u16::from_le_bytes(*it));
        let units = units.take_while(|it| u8::try_from(*it).map_or(true, is_text));
        return char::decode_utf16(units).map_while(Result::ok).collect();
    }
    let length = bytes.iter().take(capacity as usize).take_while(|it| is_text(**it)).count();
    bytes[..length].utf8_chunks().next().map(|it| it.valid().into()).unwrap_or_default()
}

fn is_capacity(value: u64) -> bool {
    value.is_power_of_two() && CAPACITIES.contains(&value)
}

const fn is_text(byte: u8) -> bool {
    !byte.is_ascii_control() || matches!(byte, b'\t' | b'\n' | b'\r' | 0x1b)
}

#[cfg(test)]
mod tests {
    use super::*;

    const START: u64 = 0x1555_5555_4000;

    fn region(words: &[u64], text: &[u8]) -> Region {
        let bytes = words.iter().flat_map(|it| it.to_le_bytes()).chain(text.iter().copied());
        Region { start: START, bytes: bytes.collect() }
    }

    #[test]
    fn lines_are_found_between_other_data() {
        let memory = [region(&[], b"name\0\x01one\n\ntwo\xff\xfe\x1b[1mgr\xc3\xbcn\r\n\0last")];
        assert_eq!(Vec::from_iter(lines(&memory)), ["one\n", "\x1b[1mgrün\r\n"]);
        let memory = [region(&[], &[&[b'x'; PAGE][..], b"one\n"].concat())];
        assert_eq!(lines(&memory).last(), Some("one\n"));
    }

    #[test]
    fn a_buffer_is_recognised_by_its_capacity() {
        let text = START + 16;
        let contents = |words: &[u64], bytes: &[u8]| {
            Vec::from_iter(buffer_contents(&[region(words, bytes)]).map(|(_, text)| text))
        };
        assert_eq!(contents(&[text, text + 1_024], b"one\0two"), ["one"]);
        assert_eq!(contents(&[4_096, text], b"one\ntwo"), ["one\ntwo"]);
        assert_eq!(contents(&[8_192 << 32], b"o\0n\0e\0\0\0"), ["one"]);
        assert_eq!(contents(&[text, 4], b"one\n"), [""; 0]);
        assert_eq!(contents(&[text + 8, 10_000, 4], b"one\ntwo"), ["one\n"]);
    }
}
