//! Looks for failures that a program has printed, but that have not left its buffers.
//!
//! A buffer is lost when its process exits, executes another program or is killed, and when its machine crashes. The memory of
//! the process is searched at each of these moments, in a way that the run cannot notice. The processes that outlast the run
//! are also interrupted, which makes most of them flush.
//!
//! | module | job |
//! |---|---|
//! | `experiment`, `interrupted` | interrupts the processes after a run, and examines what they write |
//! | `search` | decides which texts in the memory of a process may be output |
//! | `memory`, `keywords`, `texts` | reads that memory, and finds the texts that matter |
//! | `buffers`, `stdio`, `python`, `jvm`, `v8` | recognises buffers, and how full they are |
//! | `transfers`, `sources`, `runtime` | explains a text as input, as earlier output, or as a part of the program or its runtime |

mod buffers;
mod experiment;
mod interrupted;
mod jvm;
mod keywords;
mod memory;
mod python;
mod runtime;
mod search;
mod sources;
mod stdio;
mod texts;
mod transfers;
mod v8;

use std::collections::BTreeSet;
use std::io;

use sim_os::FileHandle;

pub(crate) use self::experiment::InterruptedProcesses;
use self::keywords::Keywords;
use self::memory::ProcessMemory;
pub(crate) use self::memory::{Reader, read_word};
use self::search::{Depth, Search};
pub(crate) use self::sources::Origin;
use self::transfers::Transfers;
use crate::buffering::is_shell;
use crate::guest::{Guest, JobId};
use crate::process::Process;
use crate::termination::Termination;

/// Decides which lines report a failure. A line that is passed to its methods may end with a newline.
pub trait FailureMatcher {
    /// Returns regular expressions, of which every failure matches at least one. They only serve to skip other text quickly.
    fn patterns(&self) -> Vec<&str>;

    /// Whether the line must not appear in the log.
    fn is_forbidden(&self, line: &str) -> bool;

    /// Whether the line has a record of the SDKs that reports a violation.
    fn is_false_assertion(&self, line: &str) -> bool;
}

/// A failure that a process may have printed without flushing it.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct UnflushedText {
    /// The path of the program that the process was running.
    pub executable: String,
    /// The text, without a newline.
    pub text: String,
    /// Where and when the text was found.
    pub discovery: Discovery,
}

impl UnflushedText {
    fn new(executable: &str, text: &str, discovery: Discovery) -> Self {
        Self { executable: executable.into(), text: text.trim_end().into(), discovery }
    }
}

/// Where and when an [`UnflushedText`] was found.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Discovery {
    /// The process wrote it when it was interrupted after the run.
    Written,
    /// It was in the memory of the process after the run.
    AfterRun,
    /// It was in the memory of the process when a signal or a crash ended the process.
    AtKill,
    /// It was in a buffer when the process exited.
    AtExit,
    /// It was in a buffer when the process executed another program.
    AtExec,
    /// It was in a pipe that the process had not read.
    InPipe,
    /// The process had written it to a pipe whose reader had not passed it on.
    HeldBack,
}

/// The result of a search. After an error, a failure may have been missed.
type Finding = io::Result<Option<UnflushedText>>;

/// The state of a guest whose buffers are being watched.
pub(crate) struct BufferWatch {
    matcher: Box<dyn FailureMatcher>,
    keywords: Keywords,
    has_clients: bool,
    /// The jobs that must not log a forbidden line.
    logging_jobs: BTreeSet<JobId>,
    /// The jobs that have opened an output file of the SDKs.
    asserting_jobs: BTreeSet<JobId>,
    /// When one of these jobs is killed, only the filled parts of its buffers are searched.
    pending_only_jobs: BTreeSet<JobId>,
    transfers: Transfers,
    /// The first finding is enough to prevent a pass, so it ends the searches.
    finding: Finding,
}

impl BufferWatch {
    fn covers(&self, job: JobId) -> bool {
        matches!(self.finding, Ok(None))
            && (self.logging_jobs.contains(&job) || self.asserting_jobs.contains(&job))
    }

    /// Whether the process is likely to have many texts that only resemble failures.
    fn is_server(&self, process: &Process) -> bool {
        self.has_clients && process.signals.handles_request_to_terminate()
    }

    fn is_failure(&self, job: JobId, line: &str) -> bool {
        self.keywords.find(line.as_bytes()).is_some()
            && (self.logging_jobs.contains(&job) && self.matcher.is_forbidden(line)
                || self.asserting_jobs.contains(&job) && self.matcher.is_false_assertion(line))
    }
}

impl Guest {
    /// Begins to look for false assertions in buffers, and for the forbidden lines of the jobs of [`Self::watch_log_of`].
    ///
    /// The memory of a large server has many texts that resemble failures, so `has_clients` makes the search more selective.
    pub fn watch_buffers(&mut self, matcher: Box<dyn FailureMatcher>, has_clients: bool) {
        self.buffer_watch = Some(BufferWatch {
            keywords: Keywords::of(&matcher.patterns()),
            matcher,
            has_clients,
            logging_jobs: BTreeSet::new(),
            asserting_jobs: BTreeSet::new(),
            pending_only_jobs: BTreeSet::new(),
            transfers: Transfers::default(),
            finding: Ok(None),
        });
    }

    /// Sets whether a forbidden line in the buffers of a job is a finding.
    pub fn watch_log_of(&mut self, job: JobId, is_watched: bool) {
        let Some(watch) = &mut self.buffer_watch else { return };
        if is_watched {
            watch.logging_jobs.insert(job);
        } else {
            watch.logging_jobs.remove(&job);
        }
    }

    /// Limits the search of a job that is about to be killed, because the caller has better evidence of what it would have printed.
    pub fn search_only_pending_lines_of(&mut self, job: JobId) {
        if let Some(watch) = &mut self.buffer_watch {
            watch.pending_only_jobs.insert(job);
        }
    }

    /// Records that the current process has opened `handle`.
    pub(crate) fn note_open(&mut self, handle: FileHandle) {
        if self.is_sdk_file(handle)
            && let Some(watch) = &mut self.buffer_watch
        {
            watch.asserting_jobs.insert(self.process.job);
        }
    }

    /// Searches the remaining processes as if they were being killed, stops watching, and returns the first finding.
    pub fn finish_watching_buffers(&mut self) -> io::Result<Option<UnflushedText>> {
        let jobs: BTreeSet<JobId> = self.processes().map(|it| it.job).collect();
        jobs.into_iter().for_each(|job| self.search_buffers_of(job));
        self.take_finding()
    }

    /// Whether a server has something like a failure in its memory. Outside a buffer, that is too little evidence for a finding.
    #[must_use]
    pub fn may_hold_failure(&self) -> bool {
        let Some(watch) = &self.buffer_watch else { return false };
        self.processes().filter(|it| watch.covers(it.job) && watch.is_server(it)).any(|server| {
            !matches!(
                self.search_process(watch, server, Depth::WithoutConstants, Discovery::AtKill),
                Ok(None)
            )
        })
    }

    fn take_finding(&mut self) -> Finding {
        self.buffer_watch.take().map_or(Ok(None), |watch| watch.finding)
    }

    /// Searches the processes of a job as if they were being killed.
    pub fn search_buffers_of(&mut self, job: JobId) {
        self.search_with(job, |guest, watch| {
            guest.members(job).find_map(|it| guest.search_killed(watch, it).transpose()).transpose()
        });
    }

    /// Searches the current process, which is about to end.
    pub(crate) fn search_before_end(&mut self, end: &Termination) {
        self.search_with(self.process.job, |guest, watch| match end {
            Termination::Exited(_) => guest.search_current(watch, Discovery::AtExit),
            // This is the usual end of a program in front of `head`, which has seen all the output that it wants.
            Termination::Killed(libc::SIGPIPE) => guest.search_current(watch, Discovery::AtKill),
            _ => guest.search_killed(watch, &guest.process),
        });
    }

    /// Searches the current process, which is about to execute another program.
    pub(crate) fn search_before_exec(&mut self) {
        self.search_with(self.process.job, |guest, watch| {
            guest.search_current(watch, Discovery::AtExec)
        });
    }

    /// A search only gets a shared reference, because it must not change the run.
    fn search_with(&mut self, job: JobId, search: impl FnOnce(&Self, &BufferWatch) -> Finding) {
        if self.interrupted.is_none()
            && let Some(mut watch) = self.buffer_watch.take_if(|it| it.covers(job))
        {
            watch.finding = search(self, &watch);
            self.buffer_watch = Some(watch);
        }
    }

    fn search_current(&self, watch: &BufferWatch, discovery: Discovery) -> Finding {
        self.search_process(watch, &self.process, Depth::Pending, discovery)
    }

    fn search_killed(&self, watch: &BufferWatch, process: &Process) -> Finding {
        let is_selective =
            watch.is_server(process) || watch.pending_only_jobs.contains(&process.job);
        let depth = if is_selective { Depth::Pending } else { Depth::Everything };
        let found = self.search_process(watch, process, depth, Discovery::AtKill)?;
        Ok(found.or_else(|| self.search_pipes(watch, process)))
    }

    fn search_process(
        &self,
        watch: &BufferWatch,
        process: &Process,
        depth: Depth,
        discovery: Discovery,
    ) -> Finding {
        if !may_buffer(process) {
            return Ok(None);
        }
        let memory = ProcessMemory::of(process)?;
        // A forked child must leave the buffers that it has inherited to its parent.
        let parent = self
            .find_process(process.parent)
            .filter(|it| it.memory.borrow().origin.id == memory.origin.id);
        let search = Search { watch, job: process.job, memory: &memory, depth };
        let text = search.find(self.machine.file_system(), parent)?;
        Ok(text.map(|text| UnflushedText::new(&process.executable, &text, discovery)))
    }

    fn search_pipes(&self, watch: &BufferWatch, process: &Process) -> Option<UnflushedText> {
        // The helpers of a server may well report errors to it in this way.
        if let Some(line) = watch.transfers.held_output_of(process).filter(|_| !watch.has_clients) {
            return Some(UnflushedText::new(&process.executable, line, Discovery::HeldBack));
        }
        let table = &process.descriptors;
        table.open().find_map(|descriptor| {
            let bytes = self.machine.pipe_contents(table.get(descriptor).ok()?)?;
            let text = String::from_utf8_lossy(&bytes);
            let line = text.lines().find(|it| watch.is_failure(process.job, it))?;
            Some(UnflushedText::new(&process.executable, line, Discovery::InPipe))
        })
    }
}

/// A shell writes the output of each command at once. The other exceptions have not run any of their own code yet.
fn may_buffer(process: &Process) -> bool {
    !is_shell(process)
        && !process.executable.is_empty()
        && !process.borrows_memory
        && !process.tracee.is_starting()
}
