//! Events that do not end a job, but that the verdict must mention.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use nix::errno::Errno;
use sim_os::net::FAILURE_DELAY;
use sim_text::words::grouped;
use syscalls::Sysno;

use crate::guest::{Guest, JobId};
use crate::image::{APP, HOME};
use crate::procfs::TERMINAL_MULTIPLEXER;
use crate::termination::{SyscallError, SyscallResult, Termination};
use crate::thread::Tid;

/// An event that does not end a job, but that the verdict must mention.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Notice {
    /// A process other than the job's main process died of a fault or aborted.
    ChildCrashed {
        /// The job that the process belonged to.
        job: JobId,
        /// The path of the program that it was running.
        executable: String,
        /// How it ended.
        end: Termination,
        /// The stack of the thread that crashed, as lines to append to a message.
        stack: String,
    },
    /// A call failed as on a real system that lacks an optional feature. The text names the call and the error.
    Declined(String),
    /// A program wrote an assertion of Antithesis's SDKs or looked for their files, but this machine does not receive them.
    MissingSdkLibrary,
    /// The machine's connections or lookups have failed so quickly that further failures are slowed down.
    BusyLoop {
        /// The name of the machine.
        host: String,
        /// The failures per second until then.
        rate: u64,
    },
}

impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Declined(call) => write!(f, "the simulated kernel declined {call}"),
            Self::MissingSdkLibrary => {
                write!(f, "a program uses an SDK of Antithesis, but its assertions are not checked")
            }
            Self::BusyLoop { host, rate } => {
                // Runs whose rates hardly differ then share their warning.
                let unit = 10_u64.pow(rate.checked_ilog10().unwrap_or(0));
                write!(
                    f,
                    "connections or name lookups of {host} failed about {} times a second, as in a retry loop \
                     without a delay; each further failure took {FAILURE_DELAY}, until one succeeded",
                    grouped((rate + unit / 2) / unit * unit)
                )
            }
            Self::ChildCrashed { executable, end, .. } => {
                write!(f, "a child process ({executable}) crashed: {end}")
            }
        }
    }
}

/// The notices of a guest.
#[derive(Default)]
pub(crate) struct Notices {
    unreported: Vec<Notice>,
    /// The calls that have been declined. Each is reported once for each job.
    declined: BTreeSet<(Tid, String)>,
    /// The calls that were declined since each job last read input, by the ID of its main process.
    suspects: BTreeMap<Tid, BTreeSet<String>>,
    /// See [`Guest::treat_as_test`].
    test: Option<Tid>,
    /// The state of each interpreter that the test uses, by the path of its executable.
    interpreters: BTreeMap<String, Interpreter>,
    /// See [`Guest::missing_features`].
    missing_features: BTreeSet<String>,
    /// See [`Guest::take_declined_calls`].
    recent: BTreeSet<(JobId, String)>,
}

/// The state of a program that a test runs, but that is not among the test's own files.
enum Interpreter {
    /// The program has not read a file of the test yet. The set holds its declined calls so far.
    Starting(BTreeSet<String>),
    /// The program has read a file of the test. Later reads do not show that it can do without a declined call, because
    /// Python, for example, reads its source to print a traceback.
    Started,
}

impl Notices {
    /// Makes the failure of a job inconclusive if a declined call may have caused it.
    ///
    /// A program that cannot do without a feature gives up when it learns that the feature is missing. One that goes on
    /// to read a request or its own data has found another way, so that a later failure is its own.
    pub(crate) fn qualify(&mut self, job: JobId, end: Termination) -> Termination {
        match self.suspects.remove(&job.0) {
            Some(calls) if end.is_crash() || matches!(end, Termination::Exited(1..)) => {
                Termination::Unsupported(format!(
                    "{end}, possibly because the simulated kernel declined {}",
                    Vec::from_iter(calls).join(", ")
                ))
            }
            _ => end,
        }
    }

    /// Discards the declined calls of an earlier job with this ID.
    pub(crate) fn forget(&mut self, job: JobId) {
        self.declined.retain(|(other, _)| *other != job.0);
        self.acquit(job);
    }

    /// Stops suspecting a job's declined calls, because something else explains its failure better.
    pub(crate) fn acquit(&mut self, job: JobId) {
        self.suspects.remove(&job.0);
    }

    pub(crate) fn push(&mut self, notice: Notice) {
        self.unreported.push(notice);
    }
}

impl Guest {
    /// Keeps track of declined calls, given the result of the current call.
    pub(crate) fn note_reply(&mut self, reply: &SyscallResult) {
        let job = self.process.job.0;
        let (call, errno) = match (reply, &self.thread().call.missing_file) {
            (Err(SyscallError::Declined(errno, option)), _) => (self.describe_call(option), *errno),
            (Err(SyscallError::Errno(libc::ENOENT)), Some(path)) => (path.clone(), libc::ENOENT),
            // An error of the disk is a better explanation for whatever follows.
            (Err(SyscallError::Errno(errno @ (libc::EIO | libc::ENOSPC))), _) => {
                // The program may ignore the error, so that nothing else in the trace shows it.
                let errno = Errno::from_raw(*errno);
                tracing::warn!(target: "kernel", "`{}` fails with {errno:?}", self.call_name());
                self.notices.acquit(JobId(job));
                return;
            }
            _ => {
                if reply.is_ok() && self.notices.suspects.contains_key(&job) && self.reads_input() {
                    self.notices.suspects.remove(&job);
                }
                if reply.is_ok() && self.is_interpreter_of_test() && self.reads_file_of_test() {
                    self.acquit_start_of_interpreter();
                }
                return;
            }
        };
        let call = format!("{call} ({:?})", Errno::from_raw(errno));
        self.notices.recent.insert((JobId(job), format!("{call} in {}", self.process.executable)));
        // A call that is declined again, as in a periodic probe, did not end the program the first time.
        if self.notices.declined.insert((job, call.clone())) {
            if self.notices.test == Some(job) && self.needs_missing_feature() {
                self.notices.missing_features.insert(call.clone());
            } else if !self.thread().signals.is_in_handler() {
                // A handler that collects diagnostics after a crash has not caused that crash.
                self.notices.suspects.entry(job).or_default().insert(call.clone());
                self.note_probe_of_interpreter(&call);
            }
            // This is a request for huge pages. Linux refuses it too, unless an administrator has reserved some
            // (`hugetlb_reserve_pages` in mm/hugetlb.c), so a program that carries on does so in production as well.
            if errno != libc::ENOMEM {
                self.notices.push(Notice::Declined(call));
            }
        }
    }

    /// Whether the current process belongs to the test, but runs a program from elsewhere.
    fn is_interpreter_of_test(&self) -> bool {
        self.notices.test == Some(self.process.job.0)
            && !matches!(self.process.executable.split('/').nth(1), Some(APP | HOME))
    }

    fn note_probe_of_interpreter(&mut self, call: &str) {
        if !self.is_interpreter_of_test() {
            return;
        }
        let entry = self.notices.interpreters.entry(self.process.executable.clone());
        let interpreter = entry.or_insert_with(|| Interpreter::Starting(BTreeSet::new()));
        if let Interpreter::Starting(calls) = interpreter {
            calls.insert(call.into());
        }
    }

    /// An interpreter that goes on to read the test has done without the calls that it tried first. Node.js 26, for
    /// example, tries `io_uring` in every run.
    fn acquit_start_of_interpreter(&mut self) {
        let Notices { interpreters, suspects, .. } = &mut self.notices;
        let (executable, job) = (&self.process.executable, self.process.job.0);
        if matches!(interpreters.get(executable), Some(Interpreter::Started)) {
            return;
        }
        let earlier = interpreters.insert(executable.clone(), Interpreter::Started);
        if let (Some(Interpreter::Starting(calls)), Some(left)) = (earlier, suspects.get_mut(&job))
        {
            left.retain(|call| !calls.contains(call));
            if left.is_empty() {
                suspects.remove(&job);
            }
        }
    }

    /// Whether the current call asks for `inotify` or a terminal. Every ordinary Linux has both, so a test need not cope
    /// without them. Runtimes probe for the other declined calls in every run.
    fn needs_missing_feature(&self) -> bool {
        matches!(self.call(), Some(Sysno::inotify_init | Sysno::inotify_init1))
            || self.thread().call.missing_file.as_deref() == Some(TERMINAL_MULTIPLEXER)
    }

    /// Declares that a job is the machine's test runner, which goes on to its next test after one has failed.
    pub const fn treat_as_test(&mut self, job: JobId) {
        self.notices.test = Some(job.0);
    }

    /// Returns the declined calls that can explain the failure of [the test](Self::treat_as_test), whatever it has read since.
    /// They do not affect its [`JobExit`](crate::JobExit).
    #[must_use]
    pub const fn missing_features(&self) -> &BTreeSet<String> {
        &self.notices.missing_features
    }

    fn is_read(&self) -> bool {
        matches!(self.call(), Some(Sysno::read | Sysno::readv | Sysno::pread64 | Sysno::preadv))
    }

    /// Returns whether the current call reads standard input, the network, or a file on the simulated disk.
    fn reads_input(&mut self) -> bool {
        use Sysno::{accept, accept4, recvfrom, recvmsg};
        let Some((descriptor, file)) = self.thread().call.files.first() else { return false };
        let receives = matches!(self.call(), Some(recvfrom | recvmsg | accept | accept4));
        (receives || self.is_read())
            && (descriptor == 0
                || self.sockets.get(file).is_ok_and(|it| it.protocol.family() == libc::AF_INET)
                || self.machine.ino(file).is_some_and(|ino| self.machine.fs().is_writable(ino)))
    }

    /// Returns whether the current call reads one of the files that the scenario gives to the test.
    fn reads_file_of_test(&mut self) -> bool {
        let Some((_, file)) = self.thread().call.files.first() else { return false };
        self.is_read()
            && self.machine.ino(file).is_some_and(|ino| {
                let path = self.machine.fs().image_path(ino);
                path.is_some_and(|path| path.split('/').next() == Some(APP))
            })
    }

    /// Removes and returns the calls that have been declined since the last time, even those that have had a notice.
    /// Each text names the call, the error and the executable.
    pub fn take_declined_calls(&mut self) -> BTreeSet<(JobId, String)> {
        std::mem::take(&mut self.notices.recent)
    }

    /// Removes and returns the notices that have arisen since the last call.
    pub fn take_notices(&mut self) -> Vec<Notice> {
        if let Some(rate) = self.sockets.network.take_failure_rate() {
            let host = self.options.hosts.get(self.options.node as usize);
            let host = host.map_or("a program", String::as_str).into();
            self.notices.push(Notice::BusyLoop { host, rate });
        }
        std::mem::take(&mut self.notices.unreported)
    }
}
