//! Recognises the streams of C and C++ whose buffers have an unusual size, or hold wide characters.
//!
//! A stream has three adjacent pointers: to the start of its pending text, to the end of that, and to the end of the buffer.
//! In glibc's `FILE`, they begin four words after `_flags`.

use super::buffers::{Buffer, is_usual_capacity};
use super::texts::{Span, bytes_at};
use crate::buffering::GLIBC_MAGIC;

/// Returns the pending text of each such stream.
pub(super) fn buffers<'a>(regions: &[Span<'a>]) -> Vec<Buffer<'a>> {
    let mut buffers = Vec::new();
    for region in regions {
        let mut words: &[[u8; 8]] = region.bytes.as_chunks().0;
        while let [flags, _, _, _, start, level, end, ..] = words {
            words = &words[1..];
            let (start, level) = (u64::from_le_bytes(*start), u64::from_le_bytes(*level));
            if start == 0 || level <= start {
                continue;
            }
            let size = u64::from_le_bytes(*end).wrapping_sub(start);
            let pending = || bytes_at(regions, start).get(..(level - start) as usize);
            let text = if u64::from_le_bytes(*flags) as u32 >> 16 == GLIBC_MAGIC {
                pending().map(Vec::from)
            } else if level - start <= size && is_usual_capacity(size / 4) {
                pending().and_then(decode_wide)
            } else {
                None
            };
            buffers.extend(text.map(|text| Buffer::of_stream(start, text)));
        }
    }
    buffers
}

fn decode_wide(bytes: &[u8]) -> Option<Vec<u8>> {
    let characters = bytes.as_chunks().0.iter().map(|it| char::from_u32(u32::from_le_bytes(*it)));
    characters.collect::<Option<String>>().map(String::into_bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_and_wide_buffers_are_read() {
        let pending = |flags: u64, size: u64, text: &[u8]| {
            let words = [flags, 0, 0, 0, 56, 56 + text.len() as u64, 56 + size];
            let bytes = [words.map(u64::to_le_bytes).as_flattened(), text].concat();
            Vec::from_iter(
                buffers(&[Span { start: 0, bytes: &bytes }]).iter().map(|it| it.text.to_vec()),
            )
        };
        assert_eq!(pending(0xfbad_2887, 99, b"no"), [b"no"]);
        assert_eq!(pending(0, 4 * 8_191, b"n\0\0\0o\0\0\0"), [b"no"]);
        assert_eq!(pending(0, 99, b"no"), [b""; 0]);
    }
}
