//! Reads the objects of CPython from the memory of a process.

use crate::abi;
use crate::unflushed::{Reader, read_word};

/// The usual size of the header of an object.
const HEADER_SIZE: u64 = 16;

/// How much longer than usual the header of each object can be. A free-threaded build has two more words there.
pub(crate) const HEADER_EXTENSIONS: [u64; 2] = [0, 16];

/// The offsets of `ob_type` and of the length in an object, and of `tp_name` in a type.
const TYPE: u64 = 8;
const LENGTH: u64 = 16;
const TYPE_NAME: u64 = 24;

/// Where the contents of a `bytes` and of an ASCII string begin. Before Python 3.12, a null pointer precedes the latter.
const BYTES_CONTENTS: u64 = 32;
const STRING_CONTENTS: u64 = 40;

/// The greatest number of bytes or items that are read from one object.
const MAX_LENGTH: u64 = 8_192;

/// An object whose type has been checked.
pub(crate) struct Object<'a> {
    /// The address to which the offsets of fields are added. The offsets assume the usual header, so with a longer one, this is
    /// past the object's own address by the difference.
    base: u64,
    read: Reader<'a>,
}

impl<'a> Object<'a> {
    /// Returns the object at `address`, if there is one whose type has this name.
    pub(crate) fn of_type(name: &str, address: u64, read: Reader<'a>) -> Option<Self> {
        HEADER_EXTENSIONS.into_iter().find_map(|extension| {
            let object = Self { base: address.checked_add(extension)?, read };
            let found =
                read(field(object.field(TYPE)?, extension + TYPE_NAME, read)?, name.len() + 1)?;
            (found.strip_suffix(b"\0") == Some(name.as_bytes())).then_some(object)
        })
    }

    pub(crate) fn field(&self, offset: u64) -> Option<u64> {
        field(self.base, offset, self.read)
    }

    fn length(&self) -> Option<u64> {
        self.field(LENGTH).filter(|it| *it <= MAX_LENGTH)
    }

    /// Returns the elements that begin at `offset`, each of which has `width` bytes.
    fn elements(&self, offset: u64, width: usize) -> Option<Vec<u8>> {
        (self.read)(self.base + offset, self.length()? as usize * width)
    }
}

/// Whether objects with a header of this size can be read.
pub(crate) fn is_known_header(size: u64) -> bool {
    HEADER_EXTENSIONS.iter().any(|extension| HEADER_SIZE + extension == size)
}

/// Returns the contents of a `bytes` or of an ASCII string.
pub(crate) fn contents(address: u64, read: Reader<'_>) -> Option<Vec<u8>> {
    let Some(string) = Object::of_type("str", address, read) else {
        return Object::of_type("bytes", address, read)?.elements(BYTES_CONTENTS, 1);
    };
    string.elements(STRING_CONTENTS + if string.field(STRING_CONTENTS)? == 0 { 8 } else { 0 }, 1)
}

/// Returns the text of a string. Unless it is ASCII, its characters begin at the offset `unicode_contents`.
/// `Include/cpython/unicodeobject.h` has the layout.
pub(crate) fn text(address: u64, unicode_contents: u64, read: Reader<'_>) -> Option<String> {
    const STATE: u64 = 32;
    const WIDTH: u64 = 7;
    const IS_ASCII: u64 = 1 << 4;
    let string = Object::of_type("str", address, read)?;
    let state = string.field(STATE)?;
    // The width is never 0. The field before it has two bits, but a whole byte in free-threaded Python 3.14.
    let flags = [state >> 2, state >> 8].into_iter().find(|it| (it & WIDTH).is_power_of_two())?;
    if flags & IS_ASCII != 0 {
        return String::from_utf8(contents(address, read)?).ok();
    }
    let width = (flags & WIDTH) as usize;
    let bytes = string.elements(unicode_contents, width)?;
    bytes.chunks(width).map(|it| char::from_u32(abi::field(it, 0, width) as u32)).collect()
}

/// Whether a tuple has the ASCII string `item`.
pub(crate) fn tuple_contains(address: u64, item: &str, read: Reader<'_>) -> bool {
    let Some(tuple) = Object::of_type("tuple", address, read) else { return false };
    // The items follow the length. Since Python 3.14, a hash comes first.
    let words = 1..=tuple.length().unwrap_or(0) + 1;
    let mut items = words.filter_map(|index| tuple.field(LENGTH + 8 * index));
    items.any(|it| contents(it, read).is_some_and(|it| it == item.as_bytes()))
}

/// Returns the addresses of the items of a list.
pub(crate) fn list_items(address: u64, read: Reader<'_>) -> Option<Vec<u64>> {
    const ITEMS: u64 = 24;
    let list = Object::of_type("list", address, read)?;
    let bytes = read(list.field(ITEMS)?, 8 * list.length()? as usize)?;
    Some(bytes.as_chunks().0.iter().map(|it| u64::from_le_bytes(*it)).collect())
}

pub(crate) fn field(address: u64, offset: u64, read: Reader<'_>) -> Option<u64> {
    read_word(address.checked_add(offset)?, read)
}
