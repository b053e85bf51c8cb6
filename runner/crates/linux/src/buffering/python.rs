//! Reads the text that CPython has not yet passed to a buffer of bytes.
//!
//! A `TextIOWrapper` keeps it in `pending_bytes`, which is a string, a `bytes` or a list of those, and the next field holds
//! their total length (see `Modules/_io/textio.c`). Other memory hardly ever has such a pair, so the wrapper need not be found.

use super::texts::{Region, bytes_at};

/// The offsets of `ob_type` and of the length in an object, of `ob_item` in a list, and of `tp_name` in a type.
const TYPE: u64 = 8;
const LENGTH: u64 = 16;
const ITEMS: u64 = 24;
const TYPE_NAME: u64 = 24;

/// Where the contents of a `bytes` and of an ASCII string begin. Before Python 3.12, a null pointer precedes the latter.
const BYTES_CONTENTS: u64 = 32;
const STRING_CONTENTS: u64 = 40;

/// A wrapper passes its text on once it has a chunk, which is 8 KiB by default.
const LONGEST_TEXT: u64 = 1 << 16;

/// Reads bytes from any address of the process. The regions are not enough, because they only contain modified pages, and
/// type objects and one-character strings may be in unmodified ones.
pub(super) type Reader<'a> = &'a dyn Fn(u64, usize) -> Option<Vec<u8>>;

/// Returns the pending text of each wrapper.
pub(super) fn pending_texts(regions: &[Region], read: Reader<'_>) -> impl Iterator<Item = String> {
    let pairs = regions.iter().flat_map(|it| it.bytes.as_chunks().0.windows(2));
    pairs.filter_map(move |pair| {
        let [object, total] = [pair[0], pair[1]].map(u64::from_le_bytes);
        if !(1..=LONGEST_TEXT).contains(&total) {
            return None;
        }
        let size = word(regions, object.checked_add(LENGTH)?)?;
        let items = (2..=total).contains(&size).then(|| items(regions, object, size)).flatten();
        let bytes = match items {
            Some(items) if has_type(object, "list", read) => {
                items.into_iter().map(|it| contents(it, read)).collect::<Option<Vec<_>>>()?.concat()
            }
            _ if size == total => contents(object, read)?,
            _ => return None,
        };
        (bytes.len() as u64 == total).then(|| String::from_utf8_lossy(&bytes).into())
    })
}

/// Returns the items of what may be a list.
fn items(regions: &[Region], list: u64, count: u64) -> Option<Vec<u64>> {
    let first = word(regions, list + ITEMS)?;
    (0..count)
        .map(|index| word(regions, first.checked_add(8 * index)?).filter(|it| *it != 0))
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
    let length = field(object, LENGTH, read).filter(|it| *it <= LONGEST_TEXT)?;
    read(object + offset, length as usize)
}

fn has_type(object: u64, name: &str, read: Reader<'_>) -> bool {
    let address = field(object, TYPE, read).and_then(|it| field(it, TYPE_NAME, read));
    let found = address.and_then(|it| read(it, name.len() + 1));
    found.is_some_and(|it| it.strip_suffix(b"\0") == Some(name.as_bytes()))
}

fn field(object: u64, offset: u64, read: Reader<'_>) -> Option<u64> {
    Some(u64::from_le_bytes(read(object.checked_add(offset)?, 8)?.try_into().ok()?))
}

fn word(regions: &[Region], address: u64) -> Option<u64> {
    bytes_at(regions, address).first_chunk().copied().map(u64::from_le_bytes)
}
