//! Reads the lines that `console.log` has left in the queue of a stream of Node.js, as it does in a busy worker.
//!
//! V8 does not copy a string to append a newline. It creates a `ConsString`, which refers to both parts, and only joins them when
//! the line is written. A string begins with its map and a word that ends with its length. Its characters or its two parts follow.

use std::ops::Range;

use super::buffers::Buffer;
use super::memory::{Reader, read_word};
use super::texts::{Span, word_at};

/// The offsets of the length's word and of the contents from a reference, which is an address plus one.
const LENGTH: u64 = 7;
const CONTENTS: u64 = 15;

/// V8 copies a shorter string, and a longer one is not taken for a line.
const LENGTHS: Range<u64> = 13..1 << 12;

/// Returns each string whose second part is a newline.
pub(super) fn buffers(regions: &[Span<'_>], read: Reader<'_>) -> Vec<Buffer<'static>> {
    let mut buffers = Vec::new();
    for region in regions {
        for (index, words) in region.bytes.as_chunks().0.windows(3).enumerate() {
            let [header, first, second] = [words[0], words[1], words[2]].map(u64::from_le_bytes);
            if LENGTHS.contains(&(header >> 32))
                && first % 8 == 1
                && word_at(regions, first.wrapping_add(LENGTH))
                    .is_some_and(|it| it >> 32 == (header >> 32) - 1)
                && length_of(second, regions, read) == Some(1)
                && read(second + CONTENTS, 1).is_some_and(|it| it == b"\n")
                && let Some(text) = join([first, second], regions, read)
            {
                // The garbage collector leaves old copies behind, so a write of the same line explains this one.
                buffers.push(Buffer {
                    is_stream: false,
                    ..Buffer::of_stream(region.start + 8 * index as u64, text)
                });
            }
        }
    }
    buffers
}

/// The strings of one character can be in read-only memory, which is not among the regions.
fn length_of(string: u64, regions: &[Span<'_>], read: Reader<'_>) -> Option<u64> {
    let address = string.checked_add(LENGTH).filter(|it| it.is_multiple_of(8))?;
    Some(word_at(regions, address).or_else(|| read_word(address, read))? >> 32)
}

fn join([first, second]: [u64; 2], regions: &[Span<'_>], read: Reader<'_>) -> Option<Vec<u8>> {
    let (mut text, mut rest) = (Vec::new(), vec![second, first]);
    // Other data may look like a cycle of strings.
    for _ in 0..LENGTHS.end {
        let Some(string) = rest.pop() else { return Some(text) };
        let length = length_of(string, regions, read)?;
        let part = |offset: u64| {
            let part = word_at(regions, string + CONTENTS + offset)?;
            Some((part, length_of(part, regions, read)?))
        };
        match part(0).zip(part(8)) {
            Some(((first, left), (second, right))) if left + right == length => {
                rest.extend([second, first])
            }
            _ => text.extend(read(string + CONTENTS, length as usize)?),
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_parts_of_a_line_are_joined() {
        let lines = |last: u8| {
            let flat = |length: u64, text: [u8; 8]| [0, length << 32, u64::from_le_bytes(text), 0];
            let strings = [
                flat(8, *b"lost row"),
                flat(5, *b"s: 12..."),
                flat(1, [last; 8]),
                [0, 13 << 32, 1, 33],
                [0, 14 << 32, 97, 65],
            ];
            let bytes: &[u8] = bytemuck::cast_slice(&strings);
            let read = |address: u64, length: usize| {
                Some(bytes.get(address as usize..)?.get(..length)?.to_vec())
            };
            Vec::from_iter(
                buffers(&[Span { start: 0, bytes }], &read).iter().map(|it| it.text.to_vec()),
            )
        };
        assert_eq!(lines(b'\n'), [b"lost rows: 12\n"]);
        assert_eq!(lines(b'!'), [b""; 0]);
    }
}
