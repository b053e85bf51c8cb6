//! Recognises the buffers of Java's streams and writers in the heap of HotSpot.
//!
//! The elements of an array follow a header that ends with their number. The owner of the array refers to that header, and
//! keeps the fill level in a field of 32 bits.

use std::borrow::Cow;
use std::collections::BTreeMap;

use super::buffers::{Buffer, is_round_capacity};
use super::keywords::Keywords;
use super::texts::{Span, is_text};

/// The number of fields before the reference that are searched for the fill level. `ByteBuffer` needs the most.
const DISTANCE: usize = 6;

/// A smaller value is a number, because the heap never begins that low.
const LOWEST_REFERENCE: u32 = 1 << 16;

/// The text with which an array begins.
struct Array<'a> {
    text: Cow<'a, [u8]>,
    /// Whether the elements are UTF-16.
    is_wide: bool,
    length: u32,
    pending: usize,
    /// Whether an owner has the layout of a stream.
    is_stream: bool,
}

/// Returns the buffers that contain a keyword.
pub(super) fn buffers<'a>(regions: &[Span<'a>], keywords: &Keywords) -> Vec<Buffer<'a>> {
    let mut arrays: BTreeMap<u64, Array<'_>> = BTreeMap::new();
    for region in regions {
        let (fields, _) = region.bytes.as_chunks();
        for (index, field) in fields.iter().enumerate() {
            let (length, offset) = (u32::from_le_bytes(*field), 4 * (index + 1));
            if length > 0
                && (is_round_capacity(length.into()) || ends_with_header(&fields[..index]))
                && let array = Array::decode(&region.bytes[offset..], length)
                && keywords.find(&array.text).is_some()
            {
                arrays.insert(region.start + offset as u64, array);
            }
        }
    }
    read_fill_levels(regions, &mut arrays);
    // Any string has such an array.
    arrays.retain(|_, it| it.is_stream || is_round_capacity(it.length.into()));
    let buffer = |(address, Array { text, pending, is_stream, .. })| Buffer {
        address,
        text,
        pending,
        is_stream,
    };
    arrays.into_iter().map(buffer).collect()
}

fn read_fill_levels(regions: &[Span<'_>], arrays: &mut BTreeMap<u64, Array<'_>>) {
    let by_reference: BTreeMap<u32, u64> =
        arrays.keys().flat_map(|array| references_to(*array).map(|it| (it, *array))).collect();
    for region in regions.iter().filter(|_| !by_reference.is_empty()) {
        let (fields, _) = region.bytes.as_chunks();
        for (index, field) in fields.iter().enumerate() {
            let address = by_reference.get(&u32::from_le_bytes(*field));
            let Some(array) = address.and_then(|it| arrays.get_mut(it)) else { continue };
            // HotSpot usually puts the numbers of a class before its references.
            let near = &fields[index.saturating_sub(DISTANCE)..index];
            // The position of a reader that has consumed its buffer equals the fill level.
            let levels = near.chunk_by(|a, b| a == b).filter(|same| same.len() == 1);
            let levels = levels
                .map(|it| u32::from_le_bytes(it[0]))
                .filter(|it| !is_round_capacity((*it).into()));
            let levels = levels.filter_map(|it| array.bytes_below(it));
            array.pending = levels.fold(array.pending, usize::max);
            let levels = levels_of_streams(fields, index, array.length);
            if let Some(pending @ 1..) = levels.filter_map(|it| array.bytes_below(it)).max() {
                (array.pending, array.is_stream) = (array.pending.max(pending), true);
            }
        }
    }
}

/// Returns the fill level of each kind of stream that the owner of the reference `fields[index]` may be. The offsets are those
/// that `Unsafe.objectFieldOffset` reports in Java 17, 21 and 25.
fn levels_of_streams(fields: &[[u8; 4]], index: usize, length: u32) -> impl Iterator<Item = u32> {
    let field = move |offset: isize| {
        let bytes = index.checked_add_signed(offset).and_then(|it| fields.get(it));
        bytes.map_or(0, |it| u32::from_le_bytes(*it))
    };
    // `BufferedWriter` keeps the length just before the fill level. So can a reader, but its next field is then -1.
    let writers = [-2, -3, 2]
        .into_iter()
        .filter(move |level| field(level - 1) == length && field(level + 1) != u32::MAX);
    // `BufferedOutputStream` begins with a flag that it is closed, its destination and a lock.
    let streams = [(-4, -1), (-6, -3), (-3, 1)].into_iter().filter(move |&(flag, _)| {
        let follows_header = field(flag - 1) != 0 && !is_mark(field(flag - 1));
        follows_header
            && field(flag) == 0
            && field(flag + 1).min(field(flag + 2)) >= LOWEST_REFERENCE
    });
    writers.chain(streams.map(|(_, level)| level)).map(field).filter(move |level| *level < length)
}

/// Whether the next field can be the first of an object, after a usual or a compact header.
fn ends_with_header(fields: &[[u8; 4]]) -> bool {
    fields
        .len()
        .checked_sub(2 + fields.len() % 2)
        .is_some_and(|it| is_mark(u32::from_le_bytes(fields[it])))
}

/// Whether a header without a hash or a lock can begin with this field. The bits that are ignored hold the age of the object.
const fn is_mark(field: u32) -> bool {
    field & !0x7c == 1
}

/// Returns the low halves of the references to the array with these elements. The header has 16 bytes, or 12 if it is
/// compact, and a compressed reference may count in units of 8 bytes.
const fn references_to(elements: u64) -> [u32; 2] {
    let header = (elements - 12) / 8;
    [header as u32, (header * 8) as u32]
}

impl<'a> Array<'a> {
    fn decode(bytes: &'a [u8], length: u32) -> Self {
        let is_wide = matches!(bytes, [_, 0, _, 0, ..]);
        let text = if is_wide {
            let units =
                bytes.as_chunks().0.iter().take(length as usize).map(|it| u16::from_le_bytes(*it));
            let units = units.take_while(|it| u8::try_from(*it).map_or(true, is_text));
            String::from_iter(char::decode_utf16(units).map_while(Result::ok)).into_bytes().into()
        } else {
            bytes[..bytes.iter().take(length as usize).take_while(|it| is_text(**it)).count()]
                .into()
        };
        Self { text, is_wide, length, pending: 0, is_stream: false }
    }

    /// Converts a number of elements to one of bytes, if a line or the text ends there.
    fn bytes_below(&self, level: u32) -> Option<usize> {
        let mut length = level as usize;
        if self.is_wide {
            let units = Vec::from_iter(String::from_utf8_lossy(&self.text).encode_utf16());
            length = String::from_utf16_lossy(units.get(..length)?).len();
        }
        let is_end = length == self.text.len() || self.text.get(..length)?.ends_with(b"\n");
        is_end.then_some(length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_stream_may_have_any_capacity() {
        const START: u32 = 0xf000_0000;
        let (class, array, other) = (0x12_3400, START + 40, START + 800);
        for (owner, count) in [
            // `BufferedOutputStream` in Java 17, 21 and 25, and after a flush.
            ([0, other, other, 4, array, 0, 0], 1),
            ([0, other, other, 4, 777, other, array], 1),
            ([0, other, other, array, 4, 777, 0], 1),
            ([0, other, other, array, 0, 777, 0], 0),
            // `BufferedWriter` and `BufferedReader` in Java 25, and `StringBuilder`.
            ([0, other, other, array, 777, 4, 777], 1),
            ([other, 0, other, array, 777, 4, u32::MAX], 0),
            ([4, 0, array, 0, 0, 0, 0], 0),
        ] {
            let fields = [&[1, 0, class], &owner[..], &[1, 0, 7, 777]].concat();
            let bytes = [bytemuck::cast_slice(&fields), &b"one\n\0"[..]].concat();
            let region = Span { start: START.into(), bytes: &bytes };
            assert_eq!(buffers(&[region], &Keywords::of(&["on"])).len(), count, "{owner:?}");
        }
    }

    #[test]
    fn only_a_writer_has_pending_text() {
        const START: u32 = 0xf000_0000;
        let pending = |[first, second]: [u32; 2]| {
            let fields = [first, second, START + 16, 0, 1, 0, 7, 8_192].map(u32::to_le_bytes);
            let bytes = [fields.as_flattened(), b"o\0n\0\xe9\0\n\0x\0\0\0"].concat();
            let region = Span { start: START.into(), bytes: &bytes };
            let [buffer] = &buffers(&[region], &Keywords::of(&["on"]))[..] else { panic!() };
            String::from_utf8(buffer.text[..buffer.pending].into()).unwrap()
        };
        assert_eq!([[8_192, 4], [8_192, 0], [4, 4]].map(pending), ["oné\n", "", ""]);
    }
}
