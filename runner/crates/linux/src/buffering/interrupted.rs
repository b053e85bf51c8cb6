//! Decides from what an interrupted process did, and from its memory, whether it had output in a buffer.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::io;

use libc::STDERR_FILENO;
use sim_os::FileSystem;

use super::memory::MemoryCopy;
use super::sources::Sources;
use super::{UnflushedSearch, UnflushedText, python, texts};
use crate::process::Process;

/// How much output of one process is kept. It is far more than a buffer holds.
const MAX_OUTPUT: usize = 16 << 20;

/// One process of the experiment.
pub(super) struct Interrupted {
    executable: String,
    /// The memory before the first signal.
    memory: MemoryCopy,
    sources: Sources,
    writes: Vec<Write>,
    written_bytes: usize,
    /// Whether it has read from a pipe during the experiment, as a filter does.
    pub(super) has_new_input: bool,
    /// The signal with which it has tried to end itself.
    pub(super) raised_signal: Option<i32>,
    pub(super) outcome: Outcome,
}

/// What has become of a process in the experiment.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Outcome {
    Running,
    /// It has ended by itself, and so has had the chance to flush.
    Exited,
    Killed,
}

/// Output that a process has written during the experiment.
struct Write {
    descriptor: i32,
    /// Whether the process may only be passing on what another has written during the experiment.
    follows_input: bool,
    /// The address and the contents of each buffer.
    buffers: Vec<(u64, Vec<u8>)>,
}

impl Interrupted {
    pub(super) fn new(process: &Process) -> io::Result<Self> {
        Ok(Self {
            executable: process.executable.clone(),
            memory: MemoryCopy::of(process).map_err(|end| io::Error::other(end.to_string()))?,
            sources: Sources::of(process),
            writes: Vec::new(),
            written_bytes: 0,
            has_new_input: false,
            raised_signal: None,
            outcome: Outcome::Running,
        })
    }

    pub(super) fn add_write(&mut self, descriptor: i32, buffers: Vec<(u64, Vec<u8>)>) {
        self.written_bytes += buffers.iter().map(|(_, bytes)| bytes.len()).sum::<usize>();
        if self.written_bytes <= MAX_OUTPUT {
            self.writes.push(Write { descriptor, follows_input: self.has_new_input, buffers });
        }
    }

    /// The signal itself can cause a wanted line, such as Python's "Traceback". A line therefore only counts if the memory
    /// already had it, or if it is in the first write to a stream, as the contents of a buffer would be. The latter does not
    /// apply to standard error, where runtimes report the signal.
    pub(super) fn find(
        &self,
        UnflushedSearch { is_wanted, trusts_shutdowns }: UnflushedSearch<'_>,
        fs: &mut FileSystem,
    ) -> io::Result<Option<UnflushedText>> {
        let found = |text: &str, was_written| UnflushedText {
            executable: self.executable.clone(),
            text: text.trim_end().into(),
            was_written,
        };
        let (mut streams, mut has_other_line) = (BTreeSet::from([STDERR_FILENO]), false);
        for write in &self.writes {
            let is_first = streams.insert(write.descriptor) && !write.follows_input;
            for (address, line) in write.lines() {
                let text = String::from_utf8_lossy(line);
                if !is_wanted(&text) {
                    continue;
                }
                if is_first || self.memory.had_stored(address, line)? {
                    return Ok(Some(found(&text, true)));
                }
                has_other_line |= write.descriptor != STDERR_FILENO;
            }
        }
        let is_output_clean = !has_other_line && self.written_bytes <= MAX_OUTPUT;
        if is_output_clean && trusts_shutdowns && self.outcome != Outcome::Killed {
            return Ok(None);
        }
        let has_flushed = is_output_clean && self.outcome == Outcome::Exited;
        Ok(self.search_memory(is_wanted, has_flushed, fs)?.map(|text| found(&text, false)))
    }

    /// An exit is good evidence, so with `has_flushed`, only a complete line in what looks like a buffer counts.
    fn search_memory(
        &self,
        is_wanted: &dyn Fn(&str) -> bool,
        has_flushed: bool,
        fs: &mut FileSystem,
    ) -> io::Result<Option<String>> {
        let (regions, sources) = (self.memory.regions()?, LazyCell::new(|| self.sources.load(fs)));
        let is_output = |text: &&str| {
            (text.ends_with('\n') || !has_flushed) && is_wanted(text) && !sources.contain_code(text)
        };
        let find =
            |contents: &str| contents.split_inclusive('\n').find(is_output).map(String::from);
        for (address, contents) in texts::buffer_contents(&regions) {
            if let Some(text) = find(&contents)
                && !self.memory.is_constant(address, contents.as_bytes())?
            {
                return Ok(Some(text));
            }
        }
        let read = |address, length| self.memory.read(address, length);
        if let Some(text) = python::pending_texts(&regions, &read).find_map(|it| find(&it)) {
            return Ok(Some(text));
        }
        if has_flushed {
            return Ok(None);
        }
        let is_new = |line: &&str| is_wanted(line) && !sources.contain_constant(line);
        Ok(texts::lines(&regions).find(is_new).map(String::from))
    }
}

impl Write {
    /// Returns each line with the address from which it was written.
    fn lines(&self) -> impl Iterator<Item = (u64, &[u8])> {
        self.buffers.iter().flat_map(|(start, bytes)| {
            bytes.split_inclusive(|byte| *byte == b'\n').scan(*start, |address, line| {
                Some((std::mem::replace(address, *address + line.len() as u64), line))
            })
        })
    }
}
