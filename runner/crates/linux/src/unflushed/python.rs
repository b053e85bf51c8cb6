//! Reads the text that is pending in CPython's text and binary streams.
//!
//! A `TextIOWrapper` keeps it in `pending_bytes`, which is a string, a `bytes` or a list of those, and the next field holds
//! their total length (see `Modules/_io/textio.c`). Other memory hardly ever has such a pair soon after the chunk size.

use super::buffers::Buffer;
use super::memory::Reader;
use super::texts::{Span, bytes_at, word_at};
use crate::python_objects::{contents, list_items};

/// A wrapper passes its text on once it has this much. The value is in its field `chunk_size`.
const CHUNK_SIZE: u64 = 8_192;

/// The maximum distance in words from that field to `pending_bytes`.
const WRAPPER_WORDS: usize = 20;

/// The fields `ok` and `detached` of a usable binary stream, read as one word.
const INITIALISED: u64 = 1;

/// Returns the pending text of each stream. That of a wrapper has no address of its own, so it gets the wrapper's.
pub(super) fn buffers(regions: &[Span<'_>], read: Reader<'_>) -> Vec<Buffer<'static>> {
    let mut buffers = Vec::new();
    for region in regions {
        let words: &[[u8; 8]] = region.bytes.as_chunks().0;
        for (index, word) in words.iter().enumerate() {
            if u64::from_le_bytes(*word) == CHUNK_SIZE
                && let mut pairs = words[index..].windows(2).take(WRAPPER_WORDS)
                && let Some(text) = pairs.find_map(|it| pending_text(regions, it, read))
            {
                let address = region.start + 8 * index as u64;
                buffers.push(Buffer::of_stream(address, text));
            } else if u64::from_le_bytes(*word) == INITIALISED {
                buffers.extend(binary_stream(regions, &words[index..]));
            }
        }
    }
    buffers
}

/// Reads the struct `buffered` of `Modules/_io/bufferedio.c`, from its field `ok`. The fields are distinctive enough for the
/// buffer to have any size and any contents.
fn binary_stream(regions: &[Span<'_>], words: &[[u8; 8]]) -> Option<Buffer<'static>> {
    let is_writable = matches!(words.get(1)?, [0 | 1, 0, 0, 0, 1, 0, 0, 0]);
    let [_, _, _, _, address, position, _, _, _, end, _, _, size, mask] =
        words.first_chunk().filter(|_| is_writable)?.map(u64::from_le_bytes);
    if position != end || !(1..=size).contains(&end) || ![0, size - 1].contains(&mask) {
        return None;
    }
    Some(Buffer::of_stream(address, bytes_at(regions, address).get(..end as usize)?.into()))
}

fn pending_text(regions: &[Span<'_>], pair: &[[u8; 8]], read: Reader<'_>) -> Option<Vec<u8>> {
    let [object, total] = [pair[0], pair[1]].map(u64::from_le_bytes);
    if !(1..=CHUNK_SIZE).contains(&total) || word_at(regions, object).is_none() {
        return None;
    }
    let items = list_items(object, read).unwrap_or_else(|| vec![object]);
    let bytes =
        items.into_iter().map(|it| contents(it, read)).collect::<Option<Vec<_>>>()?.concat();
    (bytes.len() as u64 == total).then_some(bytes)
}
