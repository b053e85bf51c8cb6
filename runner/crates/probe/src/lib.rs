//! Lets a tool look inside the simulated machines on which programs run.
//!
//! The engine knows nothing about inodes, logs or processes, so a machine reports them directly to a [`Listener`]. It
//! keeps the [`Probe`] that is current when it boots. That handover needs a thread-local, because the engine's `Context`
//! has no room for a tool's data. Sweeps have no listener, and listening never changes a run.
//!
//! No verdict depends on a listener. What a verdict needs is in the [report of each machine](machine), which the runner gets
//! from the engine.
//!
//! This crate is an implementation detail of `sim-runner`.

#![forbid(unsafe_code)]

pub mod assertions;
pub mod endless;
pub mod machine;
pub mod programs;
pub mod progress;
pub mod server;
pub mod stalls;
pub mod test_kind;
pub mod test_load;
mod threads;

use std::cell::RefCell;
use std::fs::File;
use std::io;
use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use sim_core::Time;
use sim_core::internal::files::SparseFileContents;

pub use self::threads::{CodeSite, Pause, SourceLine, SystemCall, ThreadImage};

thread_local! {
    /// The probe of the node that is taking a step.
    static CURRENT: RefCell<Option<Probe>> = const { RefCell::new(None) };
    static OF_INSTALLATIONS: RefCell<Option<Arc<dyn Listener>>> = const { RefCell::new(None) };
}

/// Receives what the machines of a run report.
pub trait Listener: Send + Sync {
    /// Handles a report from the machine called `node`.
    fn observe(&self, node: &str, observation: Observation<'_>);

    /// Returns for how many instructions the listener wants to know [the lines](Observation::Passed) of a thread that is
    /// about to run. Each of them costs about as much as a system call.
    fn instructions_to_trace(&self, _node: &str, _thread: u32) -> u64 {
        0
    }
}

/// A report about one machine.
#[non_exhaustive]
pub enum Observation<'a> {
    /// The machine takes a step at this time, which applies to the observations that follow.
    Step(Time),
    /// A line was added to a log, which has a name such as `server`.
    Log(&'static str, &'a str),
    /// The disk lost changes.
    Loss(DiskLoss),
    /// A process failed, for the given reason.
    Failed(&'a dyn ProcessImage, &'a str),
    /// An assertion failed during the installation. Contains a description.
    FailedInstallation(&'a str),
    /// A thread has started the thread or process with this ID.
    Started(&'a dyn ThreadImage, u32),
    /// A thread pauses between two system calls.
    Paused(&'a dyn ThreadImage, &'a Pause),
    /// A thread that seemed to spin has let the others run, as if it had taken this pause.
    Yielded(&'a Pause),
    /// A thread has made a system call. Calls before the machine's first pause may be left out.
    Called(&'a dyn ThreadImage, SystemCall),
    /// A thread has executed instructions that the listener [wanted to trace](Listener::instructions_to_trace).
    Passed {
        /// The thread's ID.
        thread: u32,
        /// The number of instructions.
        instructions: u64,
        /// Their lines in the program's own code, in chronological order.
        lines: &'a [SourceLine],
    },
    /// The test command with this name is due at the given time. The first command has no time.
    TestCommand(&'a str, Option<Time>),
    /// The test command with this name will run in the ending, if the run gets that far.
    FinalTestCommand(&'a str),
    /// The run's test commands include a driver, so the run only passes if one starts.
    DriverRequired,
    /// The run is over, so whatever is dropped from now on belongs to its final state.
    End,
    /// A process is dropped, because its machine has crashed or the run is over.
    DroppedProcess(&'a dyn ProcessImage),
    /// The disk is dropped. The function lists its contents, parents first.
    DroppedDisk(&'a dyn Fn() -> Vec<DiskEntry>),
}

/// The connection from one machine to a listener.
#[derive(Clone)]
pub struct Probe {
    listener: Arc<dyn Listener>,
    node: Arc<str>,
    /// The time of the current step in nanoseconds, which all probes of a run share.
    now: Arc<AtomicU64>,
}

impl Probe {
    /// Creates a probe for each machine of a run.
    pub fn for_machines<'a>(
        listener: &Arc<dyn Listener>,
        names: impl Iterator<Item = &'a str>,
    ) -> Vec<Self> {
        let now = Arc::new(AtomicU64::new(0));
        names
            .map(|name| Self { listener: listener.clone(), node: name.into(), now: now.clone() })
            .collect()
    }

    /// Reports that the machine takes a step at the time `now`, and makes this probe the current one.
    pub fn enter(&self, now: Time) {
        self.now.store(now.as_nanos(), Ordering::Relaxed);
        self.report(Observation::Step(now));
        CURRENT.set(Some(self.clone()));
    }

    /// Returns the probe of the node that is taking a step, if anyone is listening.
    #[must_use]
    pub fn current() -> Option<Self> {
        // A service's destructors can use its files while the thread-locals are being destroyed.
        CURRENT.try_with(|probe| probe.borrow().clone()).ok()?
    }

    /// Passes an observation to the listener.
    pub fn report(&self, observation: Observation<'_>) {
        self.listener.observe(&self.node, observation);
    }

    /// Returns [how many instructions](Listener::instructions_to_trace) of a thread the listener wants to trace.
    #[must_use]
    pub fn instructions_to_trace(&self, thread: u32) -> u64 {
        self.listener.instructions_to_trace(&self.node, thread)
    }

    /// Reports a line in the machine's log called `name`.
    pub fn log(&self, name: &'static str, line: &str) {
        self.report(Observation::Log(name, line));
    }

    /// Returns the simulated time of the current step. Unlike a node's clocks, it does not drift.
    #[must_use]
    pub fn now(&self) -> Time {
        Time::from_nanos(self.now.load(Ordering::Relaxed))
    }
}

/// Calls `run` without a current probe, and restores the previous one afterwards, even if `run` unwinds.
pub fn scope<T>(run: impl FnOnce() -> T) -> T {
    struct RestoreGuard(Option<Probe>);
    impl Drop for RestoreGuard {
        fn drop(&mut self) {
            CURRENT.set(self.0.take());
        }
    }
    let _outer = RestoreGuard(CURRENT.take());
    run()
}

/// Calls `load`, and lets `listener` observe the servers that it installs while it loads a scenario.
pub fn observe_installations<T>(listener: Arc<dyn Listener>, load: impl FnOnce() -> T) -> T {
    let outer = OF_INSTALLATIONS.replace(Some(listener));
    let result = load();
    OF_INSTALLATIONS.set(outer);
    result
}

/// Returns the listener of the enclosing call to [`observe_installations`].
#[must_use]
pub fn installation_listener() -> Option<Arc<dyn Listener>> {
    OF_INSTALLATIONS.with_borrow(Clone::clone)
}

/// A stopped Linux process.
pub trait ProcessImage {
    /// The process ID that the program sees.
    fn id(&self) -> u32;
    /// The path of the executable on the host, or in the guest if it only exists there.
    fn executable(&self) -> PathBuf;
    /// Formats the stack of every thread.
    fn stacks(&self) -> String;
    /// Formats the most informative stacks, as lines to append to a message.
    fn brief_stacks(&self) -> String;
    /// Writes an ELF core file.
    fn write_core(&self, file: &File) -> io::Result<()>;
}

/// A name on a disk.
pub struct DiskEntry {
    /// The path, without a leading slash.
    pub path: String,
    /// The permission bits.
    pub permissions: u32,
    /// What the name refers to.
    pub kind: EntryKind,
}

/// What a name on a disk refers to.
pub enum EntryKind {
    /// A regular file.
    File(Arc<SparseFileContents>),
    /// A directory.
    Directory,
    /// A symbolic link, with its target.
    Symlink(String),
}

/// What a disk lost in one power cut or failed sync.
#[derive(Clone, Debug)]
pub struct DiskLoss {
    /// The model that allows this loss: `ext4` or `posix`.
    pub model: &'static str,
    /// Whether the cause is a power cut rather than a failed sync.
    pub is_power_cut: bool,
    /// The changes to metadata, such as `rename /data/a to /data/b`, with the times at which they were made.
    pub metadata: Vec<(Time, String)>,
    /// The files that lost data.
    pub files: Vec<FileLoss>,
}

/// The data that one file lost.
#[derive(Clone, Debug)]
pub struct FileLoss {
    /// The file's last path.
    pub path: String,
    /// The lost writes, oldest first. There is at least one.
    pub writes: Vec<LostWrite>,
    /// When the file's last successful sync began.
    pub last_sync: Option<Time>,
    /// When a sync began that has not succeeded, if there was one after `last_sync`.
    pub unfinished_sync: Option<Time>,
}

/// A contiguous part of a write that did not reach the disk.
#[derive(Clone, Debug)]
pub struct LostWrite {
    /// When the program wrote it.
    pub time: Time,
    /// Its position in the file.
    pub offset: usize,
    /// The data.
    pub bytes: Vec<u8>,
}

impl LostWrite {
    /// Returns the offsets that the write covers.
    #[must_use]
    pub const fn range(&self) -> Range<usize> {
        self.offset..self.offset + self.bytes.len()
    }
}
