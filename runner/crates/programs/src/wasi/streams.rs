//! Standard input, output and error: lines in, and lines out.

use std::collections::VecDeque;

use sim_core::Time;

use super::errno::{AGAIN, Errno, OK};
use super::log::Log;
use super::memory::Memory;
use super::polling::{A_LOOK_NS, MOST_LOOKS};
use super::{Deed, Returned, Stop, Waits};
use crate::limits::{Limit, Usage};

/// The standard streams of a process.
pub(super) struct Streams {
    input: VecDeque<u8>,
    /// The lines that are not yet complete: of standard output, and of standard error.
    unfinished: [Vec<u8>; 2],
    mode: Mode,
    /// The number of non-blocking reads that found nothing since the program last slept or received input.
    empty_reads: u32,
    log: Log,
}

/// What a read of standard input does if there is no input.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    /// It waits.
    Blocking,
    /// It fails with `EAGAIN`, because the program asked for that.
    NonBlocking,
    /// It always fails with `EAGAIN`, and the program's runtime then waits with `poll_oneoff`.
    Polled,
}

/// The longest line that is kept as one. A program that never ends its line would fill the memory.
const LONGEST_LINE: usize = 1 << 24;

impl Streams {
    pub(super) fn new(is_blocking: bool) -> Self {
        Self {
            input: VecDeque::new(),
            unfinished: [const { Vec::new() }; 2],
            mode: if is_blocking { Mode::Blocking } else { Mode::Polled },
            empty_reads: 0,
            log: Log::default(),
        }
    }

    pub(super) fn is_blocking(&self) -> bool {
        self.mode == Mode::Blocking
    }

    pub(super) fn set_blocking(&mut self, is_blocking: bool) {
        if self.mode != Mode::Polled {
            self.mode = if is_blocking { Mode::Blocking } else { Mode::NonBlocking };
        }
    }

    /// The program continues after this wait.
    pub(super) fn resumed(&mut self, waited: &Waits) {
        self.log.survived();
        if !matches!(waited, Waits::Retry(_)) {
            self.empty_reads = 0;
        }
    }

    /// The log, including a last line that has no line break.
    pub(super) fn log(&self) -> Log {
        let mut log = self.log.clone();
        log.add(String::from_utf8_lossy(&self.unfinished[1]).trim_end());
        log
    }

    pub(super) fn hear(&mut self, line: &str) {
        self.input.extend(line.as_bytes());
        self.input.push_back(b'\n');
        self.empty_reads = 0;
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

    /// Writes to standard output or, if `is_error`, to standard error; adds the lines that are complete to `deeds`.
    pub(super) fn write(
        &mut self,
        is_error: bool,
        bytes: &[u8],
        deeds: &mut Vec<Deed>,
        usage: &mut Usage,
    ) -> Result<(), Limit> {
        let (lines, size) = match is_error {
            true => (Limit::LogLines, Limit::LogBytes),
            false => (Limit::Messages, Limit::MessageBytes),
        };
        usage.add(size, bytes.len() as u64)?;
        let unfinished = &mut self.unfinished[usize::from(is_error)];
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            unfinished.extend(part);
            if part.ends_with(b"\n") || unfinished.len() > LONGEST_LINE {
                usage.add(lines, 1)?;
                let line = String::from_utf8_lossy(unfinished).trim_end().to_owned();
                unfinished.clear();
                if is_error {
                    self.log.add(&line);
                }
                deeds.push(if is_error { Deed::Logged(line) } else { Deed::Said(line) });
            }
        }
        Ok(())
    }
}

/// A read of standard input at the time `now`. Without input, it waits or tells the program to try again.
pub(super) fn read(
    streams: &mut Streams,
    memory: &mut Memory<'_>,
    [list, count, length]: [u64; 3],
    now: u64,
) -> Returned {
    if let Some(done) = streams.read(memory, list, count, length)? {
        return Ok(done);
    }
    match streams.mode {
        Mode::Blocking => Err(Stop::Waits(Waits::Input { list, count, length })),
        // As with a busy loop around `poll_oneoff`, time must pass for input to arrive.
        Mode::NonBlocking if streams.empty_reads == MOST_LOOKS => {
            Err(Stop::Waits(Waits::Retry(Time::from_nanos(now.saturating_add(A_LOOK_NS)))))
        }
        Mode::NonBlocking => {
            streams.empty_reads += 1;
            Ok(AGAIN)
        }
        Mode::Polled => Ok(AGAIN),
    }
}
