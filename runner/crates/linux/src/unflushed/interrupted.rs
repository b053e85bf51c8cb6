//! Decides from what an interrupted process did, and from its memory, whether it had output in a buffer.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use libc::STDERR_FILENO;
use sim_os::FileSystem;

use super::memory::ProcessMemory;
use super::runtime::without_signal_reports;
use super::search::{Depth, Search};
use super::texts::Span;
use super::{BufferWatch, Discovery, Finding, UnflushedText};
use crate::guest::JobId;
use crate::process::Process;
use crate::thread::Tid;

/// How much output of one process is kept. It is far more than a buffer holds.
const MAX_OUTPUT: usize = 16 << 20;

/// One process of the experiment.
pub(super) struct Interrupted {
    executable: String,
    pub(super) job: JobId,
    /// The memory before the first signal.
    memory: ProcessMemory,
    writes: Vec<Write>,
    written_bytes: usize,
    /// Whether it has read from a pipe during the experiment, as a filter does.
    pub(super) has_new_input: bool,
    /// Whether all that it writes now is a result of the test. The shutdown of a server has errors of its own, and so has a
    /// program that continues without its network.
    pub(super) is_reporting: bool,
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
    thread: Tid,
    descriptor: i32,
    /// Whether the process may only be passing on what another has written during the experiment.
    follows_input: bool,
    /// Whether every line counts; see [`Interrupted::is_reporting`].
    is_report: bool,
    /// The address and the contents of each buffer.
    buffers: Vec<(u64, Vec<u8>)>,
}

impl Interrupted {
    pub(super) fn new(process: &Process, is_reporting: bool) -> io::Result<Self> {
        Ok(Self {
            executable: process.executable.clone(),
            job: process.job,
            memory: ProcessMemory::copy_of(process)?,
            writes: Vec::new(),
            written_bytes: 0,
            has_new_input: false,
            is_reporting,
            raised_signal: None,
            outcome: Outcome::Running,
        })
    }

    pub(super) fn add_write(&mut self, thread: Tid, descriptor: i32, buffers: Vec<(u64, Vec<u8>)>) {
        self.written_bytes += buffers.iter().map(|(_, bytes)| bytes.len()).sum::<usize>();
        if self.written_bytes <= MAX_OUTPUT {
            self.writes.push(Write {
                thread,
                descriptor,
                follows_input: self.has_new_input,
                is_report: self.is_reporting && !self.has_new_input,
                buffers,
            });
        }
    }

    /// The signal itself can cause a forbidden line, such as Python's "Traceback". A line therefore only counts if the memory
    /// already had it, or if it is in the first write to a stream, as the contents of a buffer would be. The latter does not
    /// apply to standard error, where runtimes report the signal. A program that is the test has a stricter rule; see
    /// [`Self::reported_failure`].
    pub(super) fn find(&self, watch: &BufferWatch, fs: &FileSystem) -> Finding {
        let (mut streams, mut has_other_line) = (BTreeSet::from([STDERR_FILENO]), false);
        for write in &self.writes {
            let is_first = streams.insert(write.descriptor) && !write.follows_input;
            let buffers = write.buffers.iter().map(|(start, bytes)| Span { start: *start, bytes });
            for line in buffers.flat_map(Span::lines) {
                let text = String::from_utf8_lossy(line.bytes);
                if !watch.is_failure(self.job, &text) {
                    continue;
                }
                if is_first || self.memory.had_stored(line.start, line.bytes) {
                    return Ok(Some(UnflushedText::new(
                        &self.executable,
                        &text,
                        Discovery::Written,
                    )));
                }
                has_other_line |= write.descriptor != STDERR_FILENO;
            }
        }
        if let Some(text) = self.reported_failure(watch) {
            return Ok(Some(UnflushedText::new(&self.executable, &text, Discovery::Written)));
        }
        let is_output_clean = !has_other_line && self.written_bytes <= MAX_OUTPUT;
        // A server may never finish its shutdown without its peers. A test may well exit on the signal without flushing.
        let has_flushed = watch.has_clients && self.outcome != Outcome::Killed;
        let depth = if is_output_clean && has_flushed { Depth::Pending } else { Depth::Everything };
        let text = Search { watch, job: self.job, memory: &self.memory, depth }.find(fs, None)?;
        Ok(text.map(|text| UnflushedText::new(&self.executable, &text, Discovery::AfterRun)))
    }

    /// A test may keep its failures in any form until it ends, so each line counts except the runtime's report of the signal.
    fn reported_failure(&self, watch: &BufferWatch) -> Option<String> {
        let mut streams: BTreeMap<(Tid, i32), Vec<u8>> = BTreeMap::new();
        for write in self.writes.iter().filter(|it| it.is_report) {
            streams
                .entry((write.thread, write.descriptor))
                .or_default()
                .extend(write.buffers.iter().flat_map(|(_, bytes)| bytes));
        }
        streams.values().find_map(|bytes| {
            let output = String::from_utf8_lossy(bytes);
            let mut lines = without_signal_reports(&output).into_iter();
            lines.find(|it| watch.is_failure(self.job, it)).map(String::from)
        })
    }
}
