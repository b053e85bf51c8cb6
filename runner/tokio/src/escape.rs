//! Detects *escapes*: calls that bypass the simulation by writing real files, looking for simulated files on the real
//! disk, using real sockets, starting threads or processes, or blocking. Detection needs Linux with glibc.
//!
//! If the `strict` feature is enabled, such a call fails and the run is reported as inconclusive. Otherwise, the call
//! proceeds and a warning is added to the verdict. In that case, the run is only inconclusive if the call could have
//! changed the run's result.

mod blocking;
mod caller;
mod message;

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::panic::resume_unwind;
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::{fmt, thread};

use sim_core::internal::process::host::HostEnvironment;
use sim_core::internal::report::{Warning, stop_run, warn};
use sim_core::report::{Reason, ReasonKind};
use sim_tokio_system::{
    DETECTS_ESCAPES, FatalCall, RealSocketAddress, SimulationEscape, print_error, terminate,
};

pub(crate) use self::blocking::block_on;
pub(crate) use self::message::SimulationEscapeKind;
use crate::kernel::with;

/// Allows this node to use the real file or directory tree at `path`. The permission lasts until the node
/// restarts.
///
/// Use it for output that the service never reads, such as a log. All runs share these files, and crashes do not affect
/// them.
///
/// # Panics
/// Panics if called outside a node.
pub fn allow_path(path: impl AsRef<Path>) {
    let path = normalised(path.as_ref());
    // Also allow the canonical form of the path, because writes to already open files are checked by their canonical
    // paths.
    let resolved = path.ancestors().find_map(|existing| {
        Some(existing.canonicalize().ok()?.join(path.strip_prefix(existing).ok()?))
    });
    let paths = resolved.into_iter().chain([path]).filter(|path| path.is_absolute());
    with(|kernel| kernel.escape_monitor.allowed.borrow_mut().extend(paths));
}

/// Sets whether this node's calls fail when they bypass the simulation, overriding the `strict` feature. The setting
/// lasts until the node restarts.
///
/// # Panics
/// Panics if called outside a node.
pub fn set_strict(is_strict: bool) {
    with(|kernel| kernel.escape_monitor.is_strict.set(is_strict));
}

/// Whether any node has started a real thread. If so, a blocking call might be waiting for that thread instead of being
/// deadlocked. The flag is global, because a thread can outlive the run that started it.
static HAS_THREADS: AtomicBool = AtomicBool::new(false);

/// A task that sleeps this many times without an `.await` is assumed to be in an infinite loop.
const MAX_SLEEPS: u32 = 10_000;

/// The exit code of an inconclusive verdict.
const INCONCLUSIVE: i32 = 3;

thread_local! {
    static LATEST_RUN: RefCell<Option<Rc<SimulationEscapeLog>>> = const { RefCell::new(None) };
}

/// Records the calls that bypassed the simulation, across all nodes of one run.
#[derive(Default)]
struct SimulationEscapeLog {
    host: Option<Rc<HostEnvironment>>,
    /// For each kind of escape, a description of the first call that caused it. Later calls are not recorded, because
    /// describing a call requires a backtrace, which is slow to capture.
    first: RefCell<BTreeMap<SimulationEscapeKind, String>>,
    /// The nodes that have written real files.
    writers: RefCell<BTreeSet<String>>,
    read: RefCell<BTreeSet<PathBuf>>,
    written: RefCell<BTreeSet<PathBuf>>,
    has_read_back: Cell<bool>,
}

impl SimulationEscapeLog {
    fn current() -> Rc<Self> {
        let Some(host) = HostEnvironment::current() else { return Rc::default() };
        LATEST_RUN.with_borrow_mut(|latest| {
            latest.take_if(|run| !run.host.as_ref().is_some_and(|it| Rc::ptr_eq(it, &host)));
            Rc::clone(
                latest.get_or_insert_with(|| Rc::new(Self { host: Some(host), ..Self::default() })),
            )
        })
    }

    fn report(&self, warning: Warning) {
        match &self.host {
            Some(_) => warn(warning),
            None => print_error(&format!("warning: {}\n", warning.text)),
        }
    }
}

/// The panic payload used to unwind a task whose node cannot continue.
struct TaskUnwindPayload;

/// Monitors one node for calls that bypass the simulation, such as real file or network I/O, and reports them.
pub(crate) struct SimulationEscapeMonitor {
    run: Rc<SimulationEscapeLog>,
    node: String,
    is_strict: Cell<bool>,
    allowed: RefCell<Vec<PathBuf>>,
    /// If a call was rejected, the reason for rejecting it. We cannot unwind out of an intercepted C function, so the
    /// reason is stored here, and the run is stopped the next time the task yields.
    refusal: RefCell<Option<String>>,
    /// Text that the service has printed, and that has not been added to the trace yet.
    output: RefCell<Vec<u8>>,
    sleeps: Cell<u32>,
    /// Whether the simulated process has exited or crashed. Its destructors still run afterwards, which would not
    /// happen on a real machine, so any calls or output from then on must not be reported.
    has_ended: Cell<bool>,
}

impl SimulationEscapeMonitor {
    pub(crate) fn new(node: String) -> Self {
        let run = SimulationEscapeLog::current();
        if !DETECTS_ESCAPES && run.host.is_some() {
            run.report(Warning::new("undetected escapes", message::UNDETECTED));
        }
        if run.writers.borrow().contains(&node) {
            let first = &run.first.borrow()[&SimulationEscapeKind::File];
            let text = format!("a crash could not affect a node's files: {first}");
            let mut warning = Warning::new("files that survive crashes", text);
            warning.can_hide_violation = true;
            run.report(warning);
        }
        Self {
            run,
            node,
            is_strict: cfg!(feature = "strict").into(),
            allowed: RefCell::default(),
            refusal: RefCell::default(),
            output: RefCell::default(),
            sleeps: Cell::new(0),
            has_ended: Cell::new(false),
        }
    }

    pub(crate) fn host(&self) -> Option<&HostEnvironment> {
        self.run.host.as_deref()
    }

    /// Adds a line to the trace, if this run is being traced.
    pub(crate) fn note(&self, line: fmt::Arguments<'_>) {
        if let Some(note) = self.host().and_then(|host| host.note) {
            note(line);
        }
    }

    /// Reports that the node called the libc function `function`, and returns whether the call may proceed.
    /// `is_simulated` says whether a path concerns the node's data on its simulated disk.
    pub(crate) fn allows(
        &self,
        function: &str,
        escape: SimulationEscape<'_>,
        is_simulated: impl Fn(&Path) -> bool,
    ) -> bool {
        let allows = |kind, target: &dyn fmt::Display| {
            self.allows_kind(kind, format_args!("`{function}`{target}"))
        };
        match escape {
            SimulationEscape::Read(path)
            | SimulationEscape::Lookup(path)
            | SimulationEscape::Sync(path)
                if !self.has_ended.get()
                    && !self.is_exempt(&normalised(path))
                    && is_simulated(path) =>
            {
                allows(SimulationEscapeKind::SimulatedFile, &format_args!(" for {path:?}"))
            }
            SimulationEscape::Lookup(_) => true,
            SimulationEscape::Read(path) => {
                self.track(normalised(path), &self.run.read, &self.run.written);
                true
            }
            SimulationEscape::Write(path) | SimulationEscape::Sync(path) => {
                self.allows_write(function, path)
            }
            SimulationEscape::Bind(at @ RealSocketAddress::Internet(address))
                if address.port() != 0 =>
            {
                allows(SimulationEscapeKind::Listener, &format_args!(" for {at}"))
            }
            SimulationEscape::Bind(address) | SimulationEscape::Send(address) => {
                allows(SimulationEscapeKind::Socket, &format_args!(" for {address}"))
            }
            SimulationEscape::Thread => {
                let is_allowed = allows(SimulationEscapeKind::Thread, &"");
                HAS_THREADS.fetch_or(is_allowed, Ordering::Relaxed);
                is_allowed
            }
            SimulationEscape::Process(Some(program)) => {
                allows(SimulationEscapeKind::Process, &format_args!(" for {program:?}"))
            }
            SimulationEscape::Process(None) => allows(SimulationEscapeKind::Process, &""),
            SimulationEscape::Sleep => {
                self.sleeps.set(self.sleeps.get() + 1);
                if self.sleeps.get() > MAX_SLEEPS {
                    let call = format_args!("`{function}` {MAX_SLEEPS} times without yielding");
                    self.terminate(&SimulationEscapeKind::Blocking.describe(&self.node, call).text);
                }
                allows(SimulationEscapeKind::Blocking, &"") && self.may_wait_for_thread()
            }
            _ => unreachable!("every kind of escape is listed"),
        }
    }

    fn may_wait_for_thread(&self) -> bool {
        !self.is_strict.get() && HAS_THREADS.load(Ordering::Relaxed)
    }

    /// Whether the node may use the real file at this absolute path.
    fn is_exempt(&self, whole: &Path) -> bool {
        let is_stream = ["/dev/null", "/dev/stdout", "/dev/stderr", "/dev/tty", "/dev/pts"]
            .iter()
            .any(|stream| whole.starts_with(stream));
        is_stream || self.allowed.borrow().iter().any(|allowed| whole.starts_with(allowed))
    }

    fn allows_write(&self, function: &str, path: &Path) -> bool {
        let whole = normalised(path);
        if self.is_exempt(&whole) {
            return true;
        }
        let is_allowed =
            self.allows_kind(SimulationEscapeKind::File, format_args!("`{function}` for {path:?}"));
        if is_allowed && !self.has_ended.get() {
            self.run.writers.borrow_mut().insert(self.node.clone());
            self.track(whole, &self.run.written, &self.run.read);
        }
        is_allowed
    }

    /// Records that a real file was read or written, by adding its path to `set`. `other` is the set for the opposite
    /// kind of access. A path that is in both sets is reported, because such a file can leak data between runs.
    fn track(
        &self,
        path: PathBuf,
        set: &RefCell<BTreeSet<PathBuf>>,
        other: &RefCell<BTreeSet<PathBuf>>,
    ) {
        if other.borrow().contains(&path) && !self.run.has_read_back.replace(true) {
            let first = &self.run.first.borrow()[&SimulationEscapeKind::File];
            let text = format!("the service reads files that other runs write too: {first}");
            let mut warning = Warning::new("files shared between runs", text);
            warning.can_cause_violation = true;
            self.run.report(warning);
        }
        set.borrow_mut().insert(path);
    }

    /// Reports a call that bypasses the simulation, and returns whether the call is allowed to proceed.
    pub(crate) fn allows_kind(&self, kind: SimulationEscapeKind, call: fmt::Arguments<'_>) -> bool {
        if self.has_ended.get() {
            return !self.is_strict.get();
        }
        if self.is_strict.get() {
            self.refuse(|| kind.describe(&self.node, call));
            return false;
        }
        if !self.run.first.borrow().contains_key(&kind) {
            let mut warning = kind.describe(&self.node, call);
            self.note(format_args!("{}", warning.text));
            self.run.first.borrow_mut().insert(kind, warning.text.clone());
            // Listening on a real port makes the verdict unreliable in both directions. It can hide a violation,
            // because simulated network faults do not affect the port. It can also cause a violation, because parallel
            // runs compete for the port. Likewise, a node that misses its own files loses data, and skips its recovery.
            let is_unreliable = matches!(
                kind,
                SimulationEscapeKind::Listener | SimulationEscapeKind::SimulatedFile
            );
            (warning.can_hide_violation, warning.can_cause_violation) =
                (is_unreliable, is_unreliable);
            warning.can_wake_tasks = kind == SimulationEscapeKind::Thread;
            self.run.report(warning);
        }
        true
    }

    fn refuse(&self, why: impl FnOnce() -> Warning) {
        if self.refusal.borrow().is_none() {
            let mut warning = why();
            (warning.can_hide_violation, warning.can_cause_violation) = (true, true);
            self.refusal.replace(Some(warning.text.clone()));
            self.run.report(warning);
        }
    }

    pub(crate) fn takes_output(&self, bytes: &[u8]) -> bool {
        // A panic message should not be captured as service output.
        let takes = self.host().is_some_and(|host| host.captures_output)
            && (self.has_ended.get() || !thread::panicking());
        if takes && !self.has_ended.get() {
            self.output.borrow_mut().extend_from_slice(bytes);
        }
        takes
    }

    fn flush_output(&self) {
        let output = self.output.take();
        String::from_utf8_lossy(&output).lines().for_each(|line| self.note(format_args!("{line}")));
    }

    /// Handles a call to `exit` by stopping the node with `halt` and unwinding the current task. This only returns if
    /// the task cannot be unwound.
    pub(crate) fn exit(&self, code: i32, halt: impl FnOnce()) {
        if thread::panicking() || self.has_ended.replace(true) {
            return;
        }
        let warning =
            SimulationEscapeKind::Exit.describe(&self.node, format_args!("`exit({code})`"));
        self.flush_output();
        self.note(format_args!("the process exits with code {code}"));
        self.run.report(warning);
        halt();
        resume_unwind(Box::new(TaskUnwindPayload));
    }

    /// Runs the destructors of a task that was killed by a crash.
    pub(crate) fn clean_up(&self, destructors: impl FnOnce()) {
        let before = self.has_ended.replace(true);
        destructors();
        self.has_ended.set(before);
    }

    /// Does the bookkeeping that follows each poll of a task. Adds the task's output to the trace, and ends the run if
    /// the simulator rejected one of the task's calls.
    pub(crate) fn after_poll(&self) {
        self.sleeps.set(0);
        if !self.output.borrow().is_empty() {
            self.flush_output();
        }
        if let Some(why) = &*self.refusal.borrow() {
            let text = format!("sim cannot simulate this service, because {why}");
            stop_run(Reason::new(ReasonKind::Escape, text));
        }
    }

    /// Handles a panic in a task. If the simulator had rejected one of the task's calls, the run ends for that reason
    /// instead. Otherwise, the panic is propagated, unless the simulated process has already exited.
    pub(crate) fn after_panic(&self, panic: Box<dyn Any + Send>) {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
        if text.is_some_and(|text| text.starts_with("there is no reactor running")) {
            self.refuse(|| Warning::new("real tokio", message::REAL_TOKIO));
        }
        self.after_poll();
        if !self.has_ended.get() {
            resume_unwind(panic);
        }
    }

    pub(crate) fn fail(&self, call: FatalCall) {
        // Print the service's buffered output first. It usually explains the failure, and includes any message from the
        // standard library.
        if let Ok(output) = self.output.try_borrow() {
            print_error(&String::from_utf8_lossy(&output));
        }
        match call {
            FatalCall::Blocked(time) => {
                let call = format_args!("`futex` and waited for {time:?} of real time");
                self.terminate(&SimulationEscapeKind::Blocking.describe(&self.node, call).text)
            }
            FatalCall::Exit(code) => self.terminate(
                &SimulationEscapeKind::FatalExit
                    .describe(&self.node, format_args!("`exit({code})`"))
                    .text,
            ),
            _ => {
                print_error(&format!("node {} aborted the process{}\n", self.node, self.in_seed()))
            }
        }
    }

    fn in_seed(&self) -> String {
        self.host()
            .and_then(|host| host.seed)
            .map(|seed| format!(" in seed {seed}"))
            .unwrap_or_default()
    }

    fn terminate(&self, why: &str) -> ! {
        // If an earlier call was refused, report that instead, because it is probably the root cause.
        let refusal = self.refusal.borrow();
        let (seed, why) = (self.in_seed(), refusal.as_deref().unwrap_or(why));
        terminate(&format!("\nINCONCLUSIVE: sim had to stop{seed}, because {why}\n"), INCONCLUSIVE)
    }
}

/// Makes a path absolute and resolves `..`, so that `starts_with` can tell whether it is inside a directory.
fn normalised(path: &Path) -> PathBuf {
    let mut result = PathBuf::new();
    for component in std::path::absolute(path).as_deref().unwrap_or(path).components() {
        match component {
            Component::ParentDir => drop(result.pop()),
            other => result.push(other),
        }
    }
    result
}
