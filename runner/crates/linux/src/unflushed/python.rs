//! Reads the text that is pending in CPython's text and binary streams.
//!
//! A `TextIOWrapper` keeps it in `pending_bytes`, which is a string, a `bytes` or a list of those, and the next field holds
//! their total length (see `Modules/_io/textio.c`). Other memory hardly ever has such a pair soon after the chunk size.

use super::buffers::Buffer;
use super::memory::{Reader, read_word};
use super::texts::{Span, bytes_at, word_at};

/// The offsets of `ob_type` and of the length in an object, of `ob_item` in a list, and of `tp_name` in a type.
const TYPE: u64 = 8;
const LENGTH: u64 = 16;
const ITEMS: u64 = 24;
const TYPE_NAME: u64 = 24;

/// Where the contents of a `bytes` and of an ASCII string begin. Before Python 3.12, a null pointer precedes the latter.
const BYTES_CONTENTS: u64 = 32;
const STRING_CONTENTS: u64 = 40;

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
    if !(1..=CHUNK_SIZE).contains(&total) {
        return None;
    }
    let size = word_at(regions, object.checked_add(LENGTH)?)?;
    let items = (2..=total).contains(&size).then(|| items(regions, object, size)).flatten();
    let bytes = match items {
        Some(items) if has_type(object, "list", read) => {
            items.into_iter().map(|it| contents(it, read)).collect::<Option<Vec<_>>>()?.concat()
        }
        _ if size == total => contents(object, read)?,
        _ => return None,
    };
    (bytes.len() as u64 == total).then_some(bytes)
}

/// Returns the items of what may be a list.
fn items(regions: &[Span<'_>], list: u64, count: u64) -> Option<Vec<u64>> {
    let first = word_at(regions, list + ITEMS)?;
    (0..count)
        .map(|index| word_at(regions, first.checked_add(8 * index)?).filter(|it| *it != 0))
        .collect()
}

fn contents(object: u64, read: Reader<'_>) -> Option<Vec<u8>> {
    let offset = if has_type(object, "bytes", read) {
        BYTES_CONTENTS
    } else if has_type(object, "str", read) {
        STRING_CONTENTS + if field(object, STRING_CONTENTS, read)? == 0 { 8 } else { 0 }
    } else {
        return None;
    };
    let length = field(object, LENGTH, read).filter(|it| *it <= CHUNK_SIZE)?;
    read(object + offset, length as usize)
}

fn has_type(object: u64, name: &str, read: Reader<'_>) -> bool {
    let address = field(object, TYPE, read).and_then(|it| field(it, TYPE_NAME, read));
    let found = address.and_then(|it| read(it, name.len() + 1));
    found.is_some_and(|it| it.strip_suffix(b"\0") == Some(name.as_bytes()))
}

fn field(object: u64, offset: u64, read: Reader<'_>) -> Option<u64> {
    read_word(object.checked_add(offset)?, read)
}
