//! The panic hook, which distinguishes panics inside a run from bugs in the simulator.
//!
//! A panic inside a run is not printed. It becomes a violation of `no_panic`, whose message gives the source location
//! and says whether it came from a handler, the surrounding run (an invariant, a workload or the engine) or a history
//! checker. Any other panic is a bug in the simulator, and is printed as usual, along with a command to replay the
//! seed.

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

/// A function that returns the command line that replays a seed.
type ReplayCommandFn = Box<dyn Fn(u64) -> String + Send + Sync>;

/// Installs a panic hook that silences panics inside a run, and adds a replay command to all others.
pub fn install() {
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

/// Sets the function that builds the replay command printed after an internal panic.
pub fn hint_with(hint: impl Fn(u64) -> String + Send + Sync + 'static) {
    *HINT.lock().unwrap_or_else(PoisonError::into_inner) = Some(Box::new(hint));
}

/// Registers a function to call before an internal panic is printed.
pub fn before_printing(what: fn()) {
    // Ignore repeated calls, because they all register the same function, which restores the terminal.
    let _ = BEFORE_PRINTING.set(what);
}

/// Suppresses panic output while running a closure that catches its own panics. Returns the result and the location of
/// the last panic.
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

/// The message of a panic.
pub fn payload_message(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("no message")
}
