//! Panics, in runs and elsewhere.
//!
//! A panic in a run is that seed's violation of `no_panic`: nothing is printed, and the message gets the place. It also
//! names the source: a handler, the run around it (an invariant, a workload, the engine itself), or the judge of a
//! history. Any other panic is a bug in the tool, and is printed as usual, with the command that replays the seed.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::io::Write;
use std::sync::{Mutex, OnceLock, PoisonError};

thread_local! {
    /// Whether the caller reports panics itself.
    static QUIET: Cell<bool> = const { Cell::new(false) };
    /// Where the last quiet panic was: `protocols/crates/raft/src/log.rs:112`.
    static PLACE: RefCell<Option<String>> = const { RefCell::new(None) };
    /// The seed that this thread runs.
    static SEED: Cell<Option<u64>> = const { Cell::new(None) };
}

/// The command that replays a seed.
static HINT: Mutex<Option<Hint>> = Mutex::new(None);

/// Called before a panic is printed, because the debugger may own the screen.
static FIRST: OnceLock<fn()> = OnceLock::new();

type Hint = Box<dyn Fn(u64) -> String + Send + Sync>;

/// Installs the panic hook described above.
pub fn install() {
    let usual = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        if QUIET.get() {
            let place = panic.location().map(|place| format!("{}:{}", place.file(), place.line()));
            PLACE.set(place);
        } else {
            if let Some(first) = FIRST.get() {
                first();
            }
            usual(panic);
            add_hint();
        }
    }));
}

/// Sets the command that is printed with a bug in the tool.
pub fn hint_with(hint: impl Fn(u64) -> String + Send + Sync + 'static) {
    *HINT.lock().unwrap_or_else(PoisonError::into_inner) = Some(Box::new(hint));
}

/// Calls this before a bug in the tool is printed.
pub fn first(what: fn()) {
    // There is one screen, and one way to restore it.
    let _ = FIRST.set(what);
}

/// Runs a closure that catches its own panics; returns its result, and the place of the last panic.
pub fn quietly<T>(run: impl FnOnce() -> T) -> (T, Option<String>) {
    PLACE.set(None);
    QUIET.set(true);
    let result = run();
    QUIET.set(false);
    (result, PLACE.take())
}

/// Marks that this thread runs a seed, until the result is dropped.
pub(crate) fn about(seed: u64) -> About {
    About(SEED.replace(Some(seed)))
}

/// The seed that this thread runs.
pub(crate) fn seed() -> Option<u64> {
    SEED.get()
}

/// While this lives, the thread runs a seed.
pub(crate) struct About(Option<u64>);

impl Drop for About {
    fn drop(&mut self) {
        SEED.set(self.0);
    }
}

fn add_hint() {
    let Some(seed) = SEED.get() else { return };
    let hint = HINT.lock().unwrap_or_else(PoisonError::into_inner);
    let line = hint.as_ref().map(|hint| format!("\nto replay it:\n{}", hint(seed)));
    let line = line.unwrap_or_default();
    // If standard error is closed, the hint is lost.
    let _ = writeln!(
        std::io::stderr(),
        "this is a bug in the simulator, triggered by seed {seed}{line}"
    );
}

/// The message of a panic.
pub fn said_by(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("no message")
}
