//! Reads a file one value or line at a time, without loading all of it into memory.

use std::io::{self, Read};
use std::ops::Range;

use super::notation::{Notation, ParseStatus, SyntaxTree, skip_blanks, too_deep};
use super::{HistoryError, ParseError};

/// The number of bytes to read at a time.
const BLOCK: usize = 1 << 18;

/// A buffered reader that yields values or lines, and tracks line numbers for error messages.
pub(super) struct HistoryReader<'a> {
    /// The underlying reader. This is a trait object rather than a type parameter, because generic code is compiled as
    /// part of the calling crate, which may be built without optimisations.
    source: &'a mut dyn Read,
    buffer: Vec<u8>,
    /// The offset of the first unparsed byte.
    at: usize,
    /// The one-based line number at the byte offset `counted`.
    line: u64,
    counted: usize,
    is_at_eof: bool,
    /// If the file wraps its operations in a top-level list, the line on which that list starts.
    list_start_line: Option<u64>,
}

impl<'a> HistoryReader<'a> {
    pub(super) fn new(source: &'a mut dyn Read) -> io::Result<Self> {
        let (buffer, at, line, counted) = (Vec::new(), 0, 1, 0);
        let mut stream =
            Self { source, buffer, at, line, counted, is_at_eof: false, list_start_line: None };
        stream.refill()?;
        if stream.buffer.starts_with(b"\xef\xbb\xbf") {
            stream.at = 3;
        }
        Ok(stream)
    }

    /// Returns the first block of the file.
    pub(super) fn beginning(&self) -> &[u8] {
        &self.buffer[self.at..]
    }

    /// Returns the read buffer. The byte ranges stored in the most recently parsed value are offsets into this buffer.
    pub(super) fn text(&self) -> &[u8] {
        &self.buffer
    }

    /// Returns the line number at a byte offset in the buffer.
    pub(super) fn line_of(&mut self, at: usize) -> u64 {
        if at >= self.counted {
            self.line += newlines(&self.buffer[self.counted..at]);
            self.counted = at;
            return self.line;
        }
        self.line - newlines(&self.buffer[at..self.counted])
    }

    /// Parses the next EDN or JSON value into `form`. Returns `false` at the end of the file.
    pub(super) fn next(
        &mut self,
        form: &mut SyntaxTree,
        notation: Notation,
    ) -> Result<bool, HistoryError> {
        loop {
            let end = form.read(&self.buffer, self.at, notation, !self.is_at_eof);
            match end.map_err(|error| self.error(error))? {
                ParseStatus::Complete(end) => {
                    self.at = end;
                    return Ok(true);
                }
                ParseStatus::Incomplete(_) | ParseStatus::Blank if !self.is_at_eof => {
                    self.refill()?
                }
                ParseStatus::Incomplete(from) => {
                    let what = "the file ends in the middle of this value";
                    return Err(self.error(ParseError::at(from..from + 1, what, CUT_OFF)));
                }
                ParseStatus::Blank => {
                    let Some(line) = self.list_start_line else { return Ok(false) };
                    let end = self.buffer.len();
                    let what = format!("the list that starts on line {line} is never closed");
                    return Err(self.error(ParseError::at(end..end, what, CUT_OFF)));
                }
                ParseStatus::TooDeep(at) => return Err(self.error(too_deep(at))),
                ParseStatus::UnmatchedBracket(at) if self.list_start_line.is_some() => {
                    self.list_start_line = None;
                    self.at = at + 1;
                    if !self.enter_next_list(notation)? {
                        return Ok(false);
                    }
                }
                ParseStatus::UnmatchedBracket(at) => {
                    let what = "this closing bracket has no opening bracket";
                    return Err(self.error(ParseError::at(at..at + 1, what, "delete it")));
                }
            }
        }
    }

    /// Consumes the opening bracket if the file wraps all its operations in one top-level list.
    pub(super) fn enter(&mut self, notation: Notation) {
        let at = skip_blanks(&self.buffer, self.at, notation);
        if matches!(self.buffer.get(at), Some(b'[' | b'(')) {
            self.list_start_line = Some(self.line_of(at));
            self.at = at + 1;
        }
    }

    /// Enters the next top-level list, and returns whether there was one. The input can have several lists if it was
    /// made by concatenating files. Returns an error if anything other than a list follows.
    fn enter_next_list(&mut self, notation: Notation) -> Result<bool, HistoryError> {
        loop {
            self.at = skip_blanks(&self.buffer, self.at, notation);
            if self.at < self.buffer.len() {
                self.enter(notation);
                if self.list_start_line.is_some() {
                    return Ok(true);
                }
                let what = "unexpected text after the list of operations";
                let error = ParseError::at(
                    self.at..self.at + 1,
                    what,
                    "delete it, or move it to a separate file",
                );
                return Err(self.error(error));
            }
            if self.is_at_eof {
                return Ok(false);
            }
            self.refill()?;
        }
    }

    /// Returns the range of the next line without its newline, or `None` at the end of the file.
    pub(super) fn next_line(&mut self) -> Result<Option<Range<usize>>, HistoryError> {
        let mut searched = self.at;
        loop {
            if let Some(length) = newline(&self.buffer[searched..]) {
                let line = self.at..searched + length;
                self.at = line.end + 1;
                return Ok(Some(line));
            }
            if self.is_at_eof {
                let line = self.at..self.buffer.len();
                self.at = line.end;
                return Ok(Some(line).filter(|line| !line.is_empty()));
            }
            let searched_now = self.buffer.len() - self.at;
            self.refill()?;
            searched = self.at + searched_now;
        }
    }

    /// Discards the parsed input and refills the buffer.
    fn refill(&mut self) -> io::Result<()> {
        self.line = self.line_of(self.at);
        self.buffer.drain(..self.at);
        (self.at, self.counted) = (0, 0);
        // If a value does not fit in the buffer, it is parsed again from its start after each refill. Doubling the
        // buffer each time keeps the total parsing time linear.
        let wanted = BLOCK.max(self.buffer.len()) as u64;
        let read = (&mut *self.source).take(wanted).read_to_end(&mut self.buffer)?;
        self.is_at_eof = read == 0;
        Ok(())
    }

    /// Adds the line number and the text of the line to a parse error.
    pub(super) fn error(&mut self, error: ParseError) -> HistoryError {
        let ParseError { span, what, help } = error;
        let from = span.start.min(self.buffer.len());
        let number = self.line_of(from);
        let is_newline = |byte: &u8| *byte == b'\n';
        let begins = self.buffer[..from].iter().rposition(is_newline).map_or(0, |at| at + 1);
        let length = self.buffer[from..].iter().position(is_newline);
        let ends = length.map_or(self.buffer.len(), |length| from + length);
        let column =
            |at: usize| String::from_utf8_lossy(&self.buffer[begins..at.clamp(begins, ends)]).len();
        let span = column(span.start)..column(span.end);
        let text = String::from_utf8_lossy(&self.buffer[begins..ends]).into_owned();
        HistoryError::Text { number, text, span, what, help }
    }
}

const CUT_OFF: &str = "the file may be truncated: copy it again, or delete the incomplete part";

/// Counts the newlines in `text`.
fn newlines(text: &[u8]) -> u64 {
    // Count in chunks of 255 bytes, so that each chunk's count fits in a `u8`. This lets the compiler vectorise the
    // loop.
    let count = |sum: u8, byte: &u8| sum.wrapping_add(u8::from(*byte == b'\n'));
    text.chunks(255).map(|part| u64::from(part.iter().fold(0, count))).sum()
}

/// Finds the first newline. Lines are short, so this simply scans eight bytes at a time.
fn newline(text: &[u8]) -> Option<usize> {
    const ONES: u64 = u64::MAX / 255;
    let (words, rest) = text.as_chunks::<8>();
    for (index, word) in words.iter().enumerate() {
        // The XOR turns each newline into a zero byte. The lowest set bit of `zeros` then gives the position of the
        // first newline.
        let differs = u64::from_le_bytes(*word) ^ (ONES * b'\n' as u64);
        let zeros = differs.wrapping_sub(ONES) & !differs & (ONES << 7);
        if zeros != 0 {
            return Some(8 * index + zeros.trailing_zeros() as usize / 8);
        }
    }
    let found = rest.iter().position(|byte| *byte == b'\n');
    found.map(|index| text.len() - rest.len() + index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn newlines_are_found_at_every_offset() {
        for length in 0..40 {
            let mut text = vec![b'\n' + 1; length];
            assert_eq!((newline(&text), newlines(&text)), (None, 0));
            for index in (0..length).rev() {
                text[index] = b'\n';
                assert_eq!(newline(&text), Some(index));
                assert_eq!(newlines(&text), (length - index) as u64);
            }
        }
        assert_eq!(newlines(&[b'\n'; 1000]), 1000);
    }
}
