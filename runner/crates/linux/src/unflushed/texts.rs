//! Finds text among other data.

use std::ops::Range;

use super::keywords::Keywords;

/// Only the end of a longer line is examined.
const LONGEST_LINE: usize = 1 << 16;

/// A buffer that fills whole pages may directly follow another, whose text would hide the start of its first line.
const PAGE: u64 = crate::abi::PAGE;

/// Bytes from the memory of a process, and their address.
#[derive(Clone, Copy)]
pub(super) struct Span<'a> {
    pub(super) start: u64,
    pub(super) bytes: &'a [u8],
}

impl<'a> Span<'a> {
    pub(super) const fn end(self) -> u64 {
        self.start + self.bytes.len() as u64
    }

    pub(super) fn part(self, range: Range<usize>) -> Self {
        Self { start: self.start + range.start as u64, bytes: &self.bytes[range] }
    }

    /// Returns the bytes from `address`, which must be in this span.
    pub(super) fn starting_at(self, address: u64) -> Self {
        self.part((address - self.start) as usize..self.bytes.len())
    }

    /// Returns each stretch of text that has a keyword, up to the other data on both sides.
    pub(super) fn texts_with(self, keywords: &Keywords) -> impl Iterator<Item = Self> {
        let mut end = 0;
        std::iter::from_fn(move || {
            let rest = &self.bytes[end..];
            let (before, after) = rest.split_at(keywords.find(rest)?);
            let keyword = end + before.len();
            let start = keyword - before.iter().rev().take_while(|it| is_text(**it)).count();
            end = keyword + 1 + after[1..].iter().take_while(|it| is_text(**it)).count();
            Some(self.part(start..end))
        })
    }

    /// Returns the lines of a text with their newlines. The last line may have none.
    pub(super) fn lines(self) -> impl Iterator<Item = Self> {
        self.bytes.split_inclusive(|it| *it == b'\n').scan(self.start, |next, bytes| {
            Some(Self { start: std::mem::replace(next, *next + bytes.len() as u64), bytes })
        })
    }

    /// Returns the complete lines of a text whose true start is not known.
    pub(super) fn possible_lines(self) -> impl Iterator<Item = Span<'a>> {
        self.lines().filter(|it| it.bytes.len() > 1 && it.bytes.ends_with(b"\n")).flat_map(|line| {
            let valid = line.bytes.utf8_chunks().last().map_or(0, |it| it.valid().len());
            let start = line.end() - valid.min(LONGEST_LINE) as u64;
            let page = Some((line.end() - 1) / PAGE * PAGE).filter(|page| *page > start);
            [start].into_iter().chain(page).map(move |it| line.starting_at(it))
        })
    }
}

/// Returns the bytes from `address` to the end of its span. `spans` must be in the order of their addresses.
pub(super) fn bytes_at<'a>(spans: &[Span<'a>], address: u64) -> &'a [u8] {
    let span = spans[..spans.partition_point(|it| it.start <= address)].last();
    span.and_then(|it| it.bytes.get((address - it.start) as usize..)).unwrap_or_default()
}

pub(super) fn word_at(spans: &[Span<'_>], address: u64) -> Option<u64> {
    bytes_at(spans, address).first_chunk().copied().map(u64::from_le_bytes)
}

pub(super) const fn is_text(byte: u8) -> bool {
    !byte.is_ascii_control() || matches!(byte, b'\t' | b'\n' | b'\r' | 0x1b)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(bytes: &[u8]) -> Vec<(u64, &str)> {
        let keywords = Keywords::of(&["one"]);
        let lines = Span { start: 0, bytes }.texts_with(&keywords).flat_map(Span::possible_lines);
        lines.map(|it| (it.start, str::from_utf8(it.bytes).unwrap())).collect()
    }

    #[test]
    fn lines_are_found_between_other_data() {
        let memory = b"name\n\x01one\n\ntwo\xff\xfe\x1b[1mgr\xc3\xbcn\r\n\0done";
        assert_eq!(lines(memory), [(6, "one\n"), (16, "\x1b[1mgrün\r\n")]);
        let memory = [&[b'x'; PAGE as usize][..], b"one\n"].concat();
        assert_eq!(lines(&memory).last(), Some(&(PAGE, "one\n")));
    }
}
