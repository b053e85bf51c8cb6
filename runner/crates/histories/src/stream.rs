//! A file as a stream of forms or lines: only the one that is being read is in memory.

use std::io::{self, Read};
use std::ops::Range;

use super::notation::{End, Form, Notation, skip_blanks};
use super::{Mistake, Wrong};

/// How much is read at once.
const BLOCK: usize = 1 << 18;

pub(super) struct Stream<'a> {
    /// Not a type parameter: this would be compiled in the crate that calls it, which a release build need not optimise.
    source: &'a mut dyn Read,
    buffer: Vec<u8>,
    /// The first byte that has not been read as part of a form.
    at: usize,
    /// In which line the buffer begins, counted from one, and up to where its lines are counted.
    line: u64,
    counted: usize,
    is_over: bool,
    /// The line in which the list begins that encloses all forms.
    within: Option<u64>,
}

impl<'a> Stream<'a> {
    pub(super) fn new(source: &'a mut dyn Read) -> io::Result<Self> {
        let (buffer, at, line, counted) = (Vec::new(), 0, 1, 0);
        let mut stream = Self { source, buffer, at, line, counted, is_over: false, within: None };
        stream.more()?;
        if stream.buffer.starts_with(b"\xef\xbb\xbf") {
            stream.at = 3;
        }
        Ok(stream)
    }

    /// The beginning of the file.
    pub(super) fn beginning(&self) -> &[u8] {
        &self.buffer[self.at..]
    }

    /// The text of which a form is a part.
    pub(super) fn text(&self) -> &[u8] {
        &self.buffer
    }

    /// The line that a byte is in.
    pub(super) fn line_of(&mut self, at: usize) -> u64 {
        if at >= self.counted {
            self.line += newlines(&self.buffer[self.counted..at]);
            self.counted = at;
            return self.line;
        }
        self.line - newlines(&self.buffer[at..self.counted])
    }

    /// Reads the next form; `false` if there is none.
    pub(super) fn next(&mut self, form: &mut Form, notation: Notation) -> Result<bool, Wrong> {
        loop {
            let end = form.read(&self.buffer, self.at, notation, !self.is_over);
            match end.map_err(|mistake| self.wrong(mistake))? {
                End::Whole(end) => {
                    self.at = end;
                    return Ok(true);
                }
                End::CutOff(_) | End::Blank if !self.is_over => self.more()?,
                End::CutOff(from) => {
                    let what = "the file ends in the middle of this value";
                    return Err(self.wrong(Mistake::at(from..from + 1, what, CUT_OFF)));
                }
                End::Blank => {
                    let Some(line) = self.within else { return Ok(false) };
                    let end = self.buffer.len();
                    let what = format!("the list that starts on line {line} is never closed");
                    return Err(self.wrong(Mistake::at(end..end, what, CUT_OFF)));
                }
                End::Closed(at) if self.within.is_some() => {
                    self.within = None;
                    self.at = at + 1;
                    if !self.goes_on(notation)? {
                        return Ok(false);
                    }
                }
                End::Closed(at) => {
                    let what = "this closing bracket has no opening bracket";
                    return Err(self.wrong(Mistake::at(at..at + 1, what, "delete it")));
                }
            }
        }
    }

    /// Enters the list that encloses all forms, if there is one.
    pub(super) fn enter(&mut self, notation: Notation) {
        let at = skip_blanks(&self.buffer, self.at, notation);
        if matches!(self.buffer.get(at), Some(b'[' | b'(')) {
            self.within = Some(self.line_of(at));
            self.at = at + 1;
        }
    }

    /// Whether another list follows the one that encloses all forms, as where several files were joined. Nothing else may.
    fn goes_on(&mut self, notation: Notation) -> Result<bool, Wrong> {
        loop {
            self.at = skip_blanks(&self.buffer, self.at, notation);
            if self.at < self.buffer.len() {
                self.enter(notation);
                if self.within.is_some() {
                    return Ok(true);
                }
                let what = "unexpected text after the list of operations";
                let mistake = Mistake::at(
                    self.at..self.at + 1,
                    what,
                    "delete it, or move it to a separate file",
                );
                return Err(self.wrong(mistake));
            }
            if self.is_over {
                return Ok(false);
            }
            self.more()?;
        }
    }

    /// The next line, without its end; `None` if there is none.
    pub(super) fn next_line(&mut self) -> Result<Option<Range<usize>>, Wrong> {
        let mut searched = self.at;
        loop {
            if let Some(length) = newline(&self.buffer[searched..]) {
                let line = self.at..searched + length;
                self.at = line.end + 1;
                return Ok(Some(line));
            }
            if self.is_over {
                let line = self.at..self.buffer.len();
                self.at = line.end;
                return Ok(Some(line).filter(|line| !line.is_empty()));
            }
            let searched_now = self.buffer.len() - self.at;
            self.more()?;
            searched = self.at + searched_now;
        }
    }

    /// Forgets what has been read, and reads on.
    fn more(&mut self) -> io::Result<()> {
        self.line = self.line_of(self.at);
        self.buffer.drain(..self.at);
        (self.at, self.counted) = (0, 0);
        // A form that is larger than a block is begun again, so each block is as large as all before it.
        let wanted = BLOCK.max(self.buffer.len()) as u64;
        let read = (&mut *self.source).take(wanted).read_to_end(&mut self.buffer)?;
        self.is_over = read == 0;
        Ok(())
    }

    /// A mistake in the text, with the line that it is in.
    pub(super) fn wrong(&mut self, mistake: Mistake) -> Wrong {
        let Mistake { span, what, help } = mistake;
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
        Wrong::Text { number, text, span, what, help }
    }
}

const CUT_OFF: &str = "the file may be truncated: copy it again, or delete the incomplete part";

/// How many lines end in a text.
fn newlines(text: &[u8]) -> u64 {
    // A sum of 255 bytes fits in a byte, and many such sums are made at once.
    let count = |sum: u8, byte: &u8| sum.wrapping_add(u8::from(*byte == b'\n'));
    text.chunks(255).map(|part| u64::from(part.iter().fold(0, count))).sum()
}

/// Where the first line of a text ends. Lines are short, so eight bytes are looked at in one step.
fn newline(text: &[u8]) -> Option<usize> {
    const ONES: u64 = u64::MAX / 255;
    let (words, rest) = text.as_chunks::<8>();
    for (place, word) in words.iter().enumerate() {
        // The lowest byte that becomes zero has its highest bit set.
        let differs = u64::from_le_bytes(*word) ^ (ONES * b'\n' as u64);
        let zeros = differs.wrapping_sub(ONES) & !differs & (ONES << 7);
        if zeros != 0 {
            return Some(8 * place + zeros.trailing_zeros() as usize / 8);
        }
    }
    let found = rest.iter().position(|byte| *byte == b'\n');
    found.map(|place| text.len() - rest.len() + place)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_end_where_they_end() {
        for length in 0..40 {
            let mut text = vec![b'\n' + 1; length];
            assert_eq!((newline(&text), newlines(&text)), (None, 0));
            for place in (0..length).rev() {
                text[place] = b'\n';
                assert_eq!(newline(&text), Some(place));
                assert_eq!(newlines(&text), (length - place) as u64);
            }
        }
        assert_eq!(newlines(&[b'\n'; 1000]), 1000);
    }
}
