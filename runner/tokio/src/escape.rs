//! Detects calls that leave the simulation: writing real files, using real sockets, starting threads or processes, and
//! blocking. Detection needs Linux with glibc.
//!
//! With the feature `strict`, such a call fails and the run is inconclusive. Without it, the call goes ahead and the verdict
//! has a warning. The run is then inconclusive only if the call could have changed its result.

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

use sim_core::check::fail_node;
use sim_core::process::host::{Caveat, Host};
use sim_tokio_system::{Address, DETECTS_ESCAPES, Escape, Fatal, print_error, terminate};

pub(crate) use self::blocking::block_on;
pub(crate) use self::message::Kind;
use crate::kernel::with;

/// Lets this node write the real file or directory tree at `path`, until the node restarts.
///
/// Use it for output that the service never reads, such as a log. All runs share these files, and crashes do not affect
/// them.
///
/// # Panics
/// Outside of a node.
pub fn allow_path(path: impl AsRef<Path>) {
    let path = normalised(path.as_ref());
    // Open files are known by their paths without symbolic links.
    let resolved = path.ancestors().find_map(|existing| {
        Some(existing.canonicalize().ok()?.join(path.strip_prefix(existing).ok()?))
    });
    let paths = resolved.into_iter().chain([path]).filter(|path| path.is_absolute());
    with(|kernel| kernel.guard.allowed.borrow_mut().extend(paths));
}

/// Overrides the feature `strict` for this node, until it restarts.
///
/// # Panics
/// Outside of a node.
pub fn set_strict(is_strict: bool) {
    with(|kernel| kernel.guard.is_strict.set(is_strict));
}

/// Whether any node has started a real thread, for which a blocking call might be waiting. Threads outlive their runs.
static HAS_THREADS: AtomicBool = AtomicBool::new(false);

/// This many sleeps without an `.await` are an endless loop.
const MOST_SLEEPS: u32 = 10_000;

/// The exit code of an inconclusive verdict.
const INCONCLUSIVE: i32 = 3;

thread_local! {
    static LATEST_RUN: RefCell<Option<Rc<Run>>> = const { RefCell::new(None) };
}

/// What the nodes of one run have done outside the simulation.
#[derive(Default)]
struct Run {
    host: Option<Rc<Host>>,
    /// The first call of each kind. Only that one is described, because finding the caller is slow.
    first: RefCell<BTreeMap<Kind, String>>,
    /// The nodes that have written real files.
    writers: RefCell<BTreeSet<String>>,
    read: RefCell<BTreeSet<PathBuf>>,
    written: RefCell<BTreeSet<PathBuf>>,
    has_read_back: Cell<bool>,
}

impl Run {
    fn current() -> Rc<Self> {
        let Some(host) = Host::current() else { return Rc::default() };
        LATEST_RUN.with_borrow_mut(|latest| {
            latest.take_if(|run| !run.host.as_ref().is_some_and(|it| Rc::ptr_eq(it, &host)));
            Rc::clone(
                latest.get_or_insert_with(|| Rc::new(Self { host: Some(host), ..Self::default() })),
            )
        })
    }

    fn report(&self, caveat: Caveat) {
        match &self.host {
            Some(host) => host.caveats.borrow_mut().push(caveat),
            None => print_error(&format!("warning: {}\n", caveat.text)),
        }
    }
}

const fn warning(text: String) -> Caveat {
    Caveat { text, can_hide_violation: false, can_cause_violation: false }
}

/// The payload that unwinds a task whose node cannot continue.
struct Stopped;

/// Watches the calls of one node's process.
pub(crate) struct Guard {
    run: Rc<Run>,
    node: String,
    is_strict: Cell<bool>,
    allowed: RefCell<Vec<PathBuf>>,
    /// Why the run must end. A function of C cannot unwind, so this waits until the task yields.
    refusal: RefCell<Option<String>>,
    /// Output that is not in the trace yet.
    output: RefCell<Vec<u8>>,
    sleeps: Cell<u32>,
    /// Whether the process has exited or crashed. Its destructors still run, which they would not on a real machine.
    has_ended: Cell<bool>,
}

impl Guard {
    pub(crate) fn new(node: String) -> Self {
        let run = Run::current();
        if !DETECTS_ESCAPES && run.host.is_some() {
            run.report(warning(message::UNDETECTED.into()));
        }
        if run.writers.borrow().contains(&node) {
            let first = &run.first.borrow()[&Kind::File];
            let text = format!("a crash could not affect a node's files: {first}");
            run.report(Caveat { can_hide_violation: true, ..warning(text) });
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

    pub(crate) fn host(&self) -> Option<&Host> {
        self.run.host.as_deref()
    }

    /// Adds a line to the trace, if the run has one.
    pub(crate) fn note(&self, line: fmt::Arguments<'_>) {
        if let Some(note) = self.host().and_then(|host| host.note) {
            note(line);
        }
    }

    /// Reports a call, and returns whether it may go ahead.
    pub(crate) fn allows(&self, function: &str, escape: Escape<'_>) -> bool {
        let allows = |kind, target: &dyn fmt::Display| {
            self.allows_kind(kind, format_args!("`{function}`{target}"))
        };
        match escape {
            Escape::Read(path) => {
                self.track(normalised(path), &self.run.read, &self.run.written);
                true
            }
            Escape::Write(path) => self.allows_write(function, path),
            Escape::Bind(at @ Address::Internet(address)) if address.port() != 0 => {
                allows(Kind::Listener, &format_args!(" for {at}"))
            }
            Escape::Bind(address) | Escape::Send(address) => {
                allows(Kind::Socket, &format_args!(" for {address}"))
            }
            Escape::Thread => {
                let is_allowed = allows(Kind::Thread, &"");
                HAS_THREADS.fetch_or(is_allowed, Ordering::Relaxed);
                is_allowed
            }
            Escape::Process(Some(program)) => {
                allows(Kind::Process, &format_args!(" for {program:?}"))
            }
            Escape::Process(None) => allows(Kind::Process, &""),
            Escape::Sleep => {
                self.sleeps.set(self.sleeps.get() + 1);
                if self.sleeps.get() > MOST_SLEEPS {
                    let call = format_args!("`{function}` {MOST_SLEEPS} times without yielding");
                    self.terminate(&Kind::Blocking.describe(&self.node, call));
                }
                allows(Kind::Blocking, &"") && self.may_wait_for_thread()
            }
            _ => unreachable!("every kind of escape is listed"),
        }
    }

    fn may_wait_for_thread(&self) -> bool {
        !self.is_strict.get() && HAS_THREADS.load(Ordering::Relaxed)
    }

    fn allows_write(&self, function: &str, path: &Path) -> bool {
        let whole = normalised(path);
        let is_stream = ["/dev/null", "/dev/stdout", "/dev/stderr", "/dev/tty", "/dev/pts"]
            .iter()
            .any(|stream| whole.starts_with(stream));
        if is_stream || self.allowed.borrow().iter().any(|allowed| whole.starts_with(allowed)) {
            return true;
        }
        let is_allowed = self.allows_kind(Kind::File, format_args!("`{function}` for {path:?}"));
        if is_allowed && !self.has_ended.get() {
            self.run.writers.borrow_mut().insert(self.node.clone());
            self.track(whole, &self.run.written, &self.run.read);
        }
        is_allowed
    }

    /// Adds a path to `set`. A file that is both read and written carries data from one run into another.
    fn track(
        &self,
        path: PathBuf,
        set: &RefCell<BTreeSet<PathBuf>>,
        other: &RefCell<BTreeSet<PathBuf>>,
    ) {
        if other.borrow().contains(&path) && !self.run.has_read_back.replace(true) {
            let first = &self.run.first.borrow()[&Kind::File];
            let text = format!("the service reads files that other runs write too: {first}");
            self.run.report(Caveat { can_cause_violation: true, ..warning(text) });
        }
        set.borrow_mut().insert(path);
    }

    /// Reports a call of this kind, and returns whether it may go ahead.
    pub(crate) fn allows_kind(&self, kind: Kind, call: fmt::Arguments<'_>) -> bool {
        if self.has_ended.get() {
            return !self.is_strict.get();
        }
        if self.is_strict.get() {
            self.refuse(|| kind.describe(&self.node, call));
            return false;
        }
        if !self.run.first.borrow().contains_key(&kind) {
            let text = kind.describe(&self.node, call);
            self.note(format_args!("{text}"));
            self.run.first.borrow_mut().insert(kind, text.clone());
            // Network faults do not reach a real port, and parallel runs compete for it.
            let is_port = kind == Kind::Listener;
            self.run.report(Caveat {
                text,
                can_hide_violation: is_port,
                can_cause_violation: is_port,
            });
        }
        true
    }

    fn refuse(&self, why: impl FnOnce() -> String) {
        if self.refusal.borrow().is_none() {
            let text = why();
            self.refusal.replace(Some(text.clone()));
            self.run.report(Caveat { text, can_hide_violation: true, can_cause_violation: true });
        }
    }

    pub(crate) fn takes_output(&self, bytes: &[u8]) -> bool {
        // The message of a panic is not the service's output.
        let takes = self.host().is_some_and(|host| host.captures_output)
            && (self.has_ended.get() || !thread::panicking());
        if takes && !self.has_ended.get() {
            self.output.borrow_mut().extend_from_slice(bytes);
        }
        takes
    }

    fn flush_output(&self) {
        if !self.output.borrow().is_empty() {
            let output = self.output.take();
            String::from_utf8_lossy(&output)
                .lines()
                .for_each(|line| self.note(format_args!("{line}")));
        }
    }

    /// Ends the node's process with `halt`, and unwinds its task. Returns if the task cannot be unwound.
    pub(crate) fn exit(&self, code: i32, halt: impl FnOnce()) {
        if thread::panicking() || self.has_ended.replace(true) {
            return;
        }
        let text = Kind::Exit.describe(&self.node, format_args!("`exit({code})`"));
        self.flush_output();
        self.note(format_args!("the process exits with code {code}"));
        self.run.report(warning(text));
        halt();
        resume_unwind(Box::new(Stopped));
    }

    /// Runs the destructors of a task that a crash has ended.
    pub(crate) fn clean_up(&self, destructors: impl FnOnce()) {
        let before = self.has_ended.replace(true);
        destructors();
        self.has_ended.set(before);
    }

    /// Ends the run if a call of the task that has just yielded was refused.
    pub(crate) fn after_poll(&self) {
        self.sleeps.set(0);
        self.flush_output();
        if let Some(why) = &*self.refusal.borrow() {
            fail_node(format!("sim cannot simulate this service, because {why}"));
        }
    }

    /// Handles a panic of a task, which is often the result of a refused call. Returns if the process has exited.
    pub(crate) fn after_panic(&self, panic: Box<dyn Any + Send>) {
        let text = panic.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
        if text.is_some_and(|text| text.starts_with("there is no reactor running")) {
            self.refuse(|| message::REAL_TOKIO.into());
        }
        self.after_poll();
        if !self.has_ended.get() {
            resume_unwind(panic);
        }
    }

    pub(crate) fn fail(&self, call: Fatal) {
        // These last words usually say what went wrong. They include those of the standard library.
        if let Ok(output) = self.output.try_borrow() {
            print_error(&String::from_utf8_lossy(&output));
        }
        match call {
            Fatal::Blocked(time) => {
                let call = format_args!("`futex` and waited for {time:?} of real time");
                self.terminate(&Kind::Blocking.describe(&self.node, call))
            }
            Fatal::Exit(code) => self
                .terminate(&Kind::FatalExit.describe(&self.node, format_args!("`exit({code})`"))),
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
        // An earlier refusal is the likely cause.
        let refusal = self.refusal.borrow();
        let (seed, why) = (self.in_seed(), refusal.as_deref().unwrap_or(why));
        terminate(&format!("\nINCONCLUSIVE: sim had to stop{seed}, because {why}\n"), INCONCLUSIVE)
    }
}

/// An absolute path without `..`, so that a prefix means containment.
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
