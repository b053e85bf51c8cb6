//! Standard input, output and error: lines in, and lines out.

use std::collections::VecDeque;

use super::errno::{AGAIN, Errno, OK};
use super::memory::Memory;
use super::{Deed, Returned, Stop, Waits};

/// The standard streams of a process.
pub(super) struct Streams {
    input: VecDeque<u8>,
    /// The lines that are not yet complete: of standard output, and of standard error.
    unfinished: [Vec<u8>; 2],
    /// Whether a read without input waits. Otherwise it fails, and the program waits with `poll_oneoff`.
    pub(super) is_blocking: bool,
}

/// The longest line that is kept as one. A program that never ends its line would fill the memory.
const LONGEST_LINE: usize = 1 << 24;

impl Streams {
    pub(super) fn new(is_blocking: bool) -> Self {
        Self { input: VecDeque::new(), unfinished: [const { Vec::new() }; 2], is_blocking }
    }

    pub(super) fn hear(&mut self, line: &str) {
        self.input.extend(line.as_bytes());
        self.input.push_back(b'\n');
    }

    pub(super) fn has_input(&self) -> bool {
        !self.input.is_empty()
    }

    pub(super) fn input_length(&self) -> u64 {
        self.input.len() as u64
    }

    /// Reads what there is; `None` if there is nothing.
    pub(super) fn read(
        &mut self,
        memory: &mut Memory<'_>,
        list: u64,
        count: u64,
        length: u64,
    ) -> Result<Option<Errno>, Stop> {
        let buffers = memory.buffers(list, count)?;
        let has_room = buffers.iter().any(|(_, room)| *room > 0);
        if self.input.is_empty() && has_room {
            return Ok(None);
        }
        let mut read = 0;
        for (at, room) in buffers {
            let size = self.input.len().min(usize::try_from(room).unwrap_or(usize::MAX));
            let bytes: Vec<u8> = self.input.drain(..size).collect();
            memory.put(at, &bytes)?;
            read += u32::try_from(size).unwrap_or(u32::MAX);
        }
        memory.put_u32(length, read)?;
        Ok(Some(OK))
    }

    /// Writes to standard output or, if `is_error`, to standard error; returns the lines that are complete.
    pub(super) fn write(&mut self, is_error: bool, bytes: &[u8], deeds: &mut Vec<Deed>) {
        let unfinished = &mut self.unfinished[usize::from(is_error)];
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            unfinished.extend(part);
            if part.ends_with(b"\n") || unfinished.len() > LONGEST_LINE {
                let line = String::from_utf8_lossy(unfinished).trim_end().to_owned();
                unfinished.clear();
                deeds.push(if is_error { Deed::Logged(line) } else { Deed::Said(line) });
            }
        }
    }
}

/// The read of standard input by a program for which it waits, or which is told to try again.
pub(super) fn read(
    streams: &mut Streams,
    memory: &mut Memory<'_>,
    [list, count, length]: [u64; 3],
) -> Returned {
    match streams.read(memory, list, count, length)? {
        Some(done) => Ok(done),
        None if streams.is_blocking => Err(Stop::Waits(Waits::Input { list, count, length })),
        None => Ok(AGAIN),
    }
}
