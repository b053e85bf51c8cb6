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

/// The text with which an array begins.
struct Array<'a> {
    text: Cow<'a, [u8]>,
    /// Whether the elements are UTF-16.
    is_wide: bool,
    length: u32,
    pending: usize,
    /// Whether an owner keeps the length just before the fill level, as `BufferedWriter` does.
    is_stream: bool,
}

/// Returns the buffers that contain a keyword.
pub(super) fn buffers<'a>(regions: &[Span<'a>], keywords: &Keywords) -> Vec<Buffer<'a>> {
    let mut arrays: BTreeMap<u64, Array<'_>> = BTreeMap::new();
    for region in regions {
        for (index, field) in region.bytes.as_chunks().0.iter().enumerate() {
            let (length, offset) = (u32::from_le_bytes(*field), 4 * (index + 1));
            if is_round_capacity(length.into())
                && let array = Array::decode(&region.bytes[offset..], length)
                && keywords.find(&array.text).is_some()
            {
                arrays.insert(region.start + offset as u64, array);
            }
        }
    }
    read_fill_levels(regions, &mut arrays);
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
            // HotSpot puts the numbers of a class before its references.
            let near = &fields[index.saturating_sub(DISTANCE)..index];
            // The position of a reader that has consumed its buffer equals the fill level.
            let levels = near.chunk_by(|a, b| a == b).filter(|same| same.len() == 1);
            let levels = levels.filter_map(|it| array.bytes_below(u32::from_le_bytes(it[0])));
            array.pending = levels.fold(array.pending, usize::max);
            let after_length = near.windows(2).filter(|it| it[0] == array.length.to_le_bytes());
            let mut levels =
                after_length.filter_map(|it| array.bytes_below(u32::from_le_bytes(it[1])));
            let is_writer = levels.any(|it| it > 0);
            array.is_stream |= is_writer;
        }
    }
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
        (is_end && !is_round_capacity(level.into())).then_some(length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
