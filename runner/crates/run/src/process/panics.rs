//! The panic hook, which distinguishes panics inside a run from bugs in the simulator.
//!
//! A panic inside a run is not printed, but is reported as a violation of the `no_panic` property. The violation
//! message gives the source location. It also says whether the panic came from a handler, from another part of the run
//! (an invariant, a workload or the engine), or from a history checker. A panic in a built-in checker makes the run
//! inconclusive instead.
//!
//! Any other panic is a bug in the simulator. It is printed as usual, along with a command to replay the seed.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::io::Write;
use std::sync::{Mutex, OnceLock, PoisonError};

thread_local! {
    /// Whether panic output is suppressed on this thread, because the caller catches and reports panics itself.
    static QUIET: Cell<bool> = const { Cell::new(false) };
    /// The location of the last suppressed panic, such as `protocols/crates/raft/src/log.rs:112`.
    static PLACE: RefCell<Option<String>> = const { RefCell::new(None) };
    /// The seed that this thread is running.
    static SEED: Cell<Option<u64>> = const { Cell::new(None) };
}

/// Builds the command that replays a seed.
static HINT: Mutex<Option<ReplayCommandFn>> = Mutex::new(None);

/// A function to call before a panic is printed. The terminal debugger uses it to restore the screen.
static BEFORE_PRINTING: OnceLock<fn()> = OnceLock::new();

/// A function that takes a seed and returns the command line for replaying it.
type ReplayCommandFn = Box<dyn Fn(u64) -> String + Send + Sync>;

/// Installs the panic hook. The hook suppresses the output of panics inside a run. It prints any other panic, followed
/// by a command to replay the seed. On Unix, a run that crashes the process names its seed too.
pub fn install() {
    #[cfg(unix)]
    crate::process::crashes::install_handler();
    let usual = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        if QUIET.get() {
            let place = panic.location().map(|place| format!("{}:{}", place.file(), place.line()));
            PLACE.set(place);
        } else {
            if let Some(callback) = BEFORE_PRINTING.get() {
                callback();
            }
            usual(panic);
            add_hint();
        }
    }));
}

/// Registers a function that builds the replay command for a seed. The command is printed if the simulator itself
/// panics.
pub fn hint_with(hint: impl Fn(u64) -> String + Send + Sync + 'static) {
    *HINT.lock().unwrap_or_else(PoisonError::into_inner) = Some(Box::new(hint));
}

/// Registers a function to call before an internal panic is printed.
pub fn before_printing(what: fn()) {
    // It is safe to ignore calls after the first, because every caller registers the same function for restoring the
    // terminal.
    let _ = BEFORE_PRINTING.set(what);
}

/// Runs a closure with panic output suppressed. The closure must catch its own panics. Returns the closure's result,
/// and the source location of the last panic if there was one.
pub fn quietly<T>(run: impl FnOnce() -> T) -> (T, Option<String>) {
    PLACE.set(None);
    QUIET.set(true);
    let result = run();
    QUIET.set(false);
    (result, PLACE.take())
}

/// Records that this thread is running `seed`, until the guard is dropped.
pub(crate) fn enter_seed(seed: u64) -> SeedGuard {
    SeedGuard(SEED.replace(Some(seed)))
}

/// The seed that this thread is running.
pub(crate) fn seed() -> Option<u64> {
    SEED.get()
}

/// Restores the thread's previous seed when dropped.
pub(crate) struct SeedGuard(Option<u64>);

impl Drop for SeedGuard {
    fn drop(&mut self) {
        SEED.set(self.0);
    }
}

fn add_hint() {
    let Some(seed) = SEED.get() else { return };
    let hint = HINT.lock().unwrap_or_else(PoisonError::into_inner);
    let line = hint.as_ref().map(|hint| format!("\nto replay it:\n{}", hint(seed)));
    let line = line.unwrap_or_default();
    // Ignore write errors, since there is nowhere else to print the hint.
    let _ = writeln!(
        std::io::stderr(),
        "this is a bug in the simulator, triggered by seed {seed}{line}"
    );
}

/// Extracts the message from a panic payload.
pub fn payload_message(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("no message")
}
