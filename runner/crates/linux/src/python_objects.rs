//! Reads the objects of CPython from the memory of a process.

use crate::abi;
use crate::unflushed::{Reader, read_word};

/// The offsets of `ob_type` and of the length in an object, and of `tp_name` in a type.
const TYPE: u64 = 8;
pub(crate) const LENGTH: u64 = 16;
const TYPE_NAME: u64 = 24;

/// Where the contents of a `bytes` and of an ASCII string begin. Before Python 3.12, a null pointer precedes the latter.
const BYTES_CONTENTS: u64 = 32;
const STRING_CONTENTS: u64 = 40;

/// The greatest number of bytes that are read from one object.
const MAX_LENGTH: u64 = 8_192;

/// Returns the contents of a `bytes` or of an ASCII string.
pub(crate) fn contents(object: u64, read: Reader<'_>) -> Option<Vec<u8>> {
    let offset = if has_type(object, "bytes", read) {
        BYTES_CONTENTS
    } else if has_type(object, "str", read) {
        STRING_CONTENTS + if field(object, STRING_CONTENTS, read)? == 0 { 8 } else { 0 }
    } else {
        return None;
    };
    let length = field(object, LENGTH, read).filter(|it| *it <= MAX_LENGTH)?;
    read(object + offset, length as usize)
}

/// Returns the text of a string. Unless it is ASCII, its characters begin at the offset `unicode_contents`.
/// `Include/cpython/unicodeobject.h` has the layout.
pub(crate) fn text(object: u64, unicode_contents: u64, read: Reader<'_>) -> Option<String> {
    const STATE: u64 = 32;
    const IS_ASCII: u64 = 1 << 6;
    let state = field(object, STATE, read).filter(|_| has_type(object, "str", read))?;
    if state & IS_ASCII != 0 {
        return String::from_utf8(contents(object, read)?).ok();
    }
    let width = Some(state as usize >> 2 & 7).filter(|it| it.is_power_of_two())?;
    let length = field(object, LENGTH, read).filter(|it| *it <= MAX_LENGTH)?;
    let bytes = read(object + unicode_contents, length as usize * width)?;
    bytes.chunks(width).map(|it| char::from_u32(abi::field(it, 0, width) as u32)).collect()
}

/// Whether a tuple has the ASCII string `item`.
pub(crate) fn tuple_contains(tuple: u64, item: &str, read: Reader<'_>) -> bool {
    let length = field(tuple, LENGTH, read).unwrap_or(0).min(MAX_LENGTH);
    // The items follow the length. Since Python 3.14, a hash comes first.
    let mut items = (1..=length + 1).filter_map(|index| field(tuple, LENGTH + 8 * index, read));
    items.any(|it| contents(it, read).is_some_and(|it| it == item.as_bytes()))
}

pub(crate) fn has_type(object: u64, name: &str, read: Reader<'_>) -> bool {
    let address = field(object, TYPE, read).and_then(|it| field(it, TYPE_NAME, read));
    let found = address.and_then(|it| read(it, name.len() + 1));
    found.is_some_and(|it| it.strip_suffix(b"\0") == Some(name.as_bytes()))
}

pub(crate) fn field(object: u64, offset: u64, read: Reader<'_>) -> Option<u64> {
    read_word(object.checked_add(offset)?, read)
}
