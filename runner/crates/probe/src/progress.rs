//! Lets the command line show the progress of an installation, which happens while a scenario is loaded, and the output of
//! a test that is still running.

use std::cell::RefCell;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

/// A status line, which disappears when it is dropped. It only calls its argument when an update is due.
pub type StatusDisplay = Box<dyn FnMut(&dyn Fn() -> String)>;

/// This is global because standard error is, and because any thread may load a scenario.
static OPEN: OnceLock<fn() -> StatusDisplay> = OnceLock::new();

/// Makes each later installation show its progress on a line that `open` creates. Only the first call has an effect.
pub fn enable(open: fn() -> StatusDisplay) {
    OPEN.get_or_init(|| open);
}

/// Creates a status line, if [`enable`] has been called.
#[must_use]
pub fn open() -> Option<StatusDisplay> {
    OPEN.get().map(|open| open())
}

/// The last line that a test has logged in one thread's current run. Other threads can read it. No result depends on it.
#[derive(Clone, Default, Debug)]
pub struct LatestOutput(Arc<Mutex<String>>);

thread_local! {
    static OUTPUT: RefCell<Option<LatestOutput>> = const { RefCell::new(None) };
}

impl LatestOutput {
    /// Receives the lines of this thread's runs from now on.
    pub fn listen(&self) {
        OUTPUT.set(Some(self.clone()));
    }

    /// Returns the line, which is empty if there has been none.
    #[must_use]
    pub fn line(&self) -> String {
        self.lock().clone()
    }

    fn lock(&self) -> MutexGuard<'_, String> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Replaces this thread's [`LatestOutput`], if it has one. An empty line clears it.
pub fn show_output(line: &str) {
    OUTPUT.with_borrow(|output| output.iter().for_each(|it| line.clone_into(&mut it.lock())));
}
