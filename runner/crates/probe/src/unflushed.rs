//! Collects the failures that stay in the buffers of programs.

use std::cell::{OnceCell, RefCell};
use std::rc::{Rc, Weak};

use crate::collector;
use crate::programs::Programs;

thread_local! {
    static CURRENT: RefCell<Option<Weak<BufferCheck>>> = const { RefCell::new(None) };
}

/// The search for unflushed failures in one run.
///
/// A machine reports when it is dropped, which may be during another run. It therefore keeps a weak reference to the check
/// that was current when it booted.
#[derive(Default, Debug)]
pub struct BufferCheck {
    finding: OnceCell<String>,
}

impl BufferCheck {
    /// Returns the check of the run on this thread, if that has one.
    #[must_use]
    pub fn current() -> Option<Rc<Self>> {
        collector::access(&CURRENT, |check| check.upgrade())?
    }

    /// Makes `check` the current one during `run`. With `None`, the machines that boot meanwhile are not searched.
    pub fn scope<T>(check: Option<&Rc<Self>>, run: impl FnOnce() -> T) -> T {
        let check = check.map(Rc::downgrade).unwrap_or_default();
        let run = || {
            collector::access(&CURRENT, |current| *current = check);
            run()
        };
        collector::collect(&CURRENT, run).0
    }

    /// Calls `search`, unless there already is a finding. `search` returns why the run cannot pass.
    pub fn search(&self, search: impl FnOnce() -> Option<String>) {
        if self.finding.get().is_none()
            && let Some(text) = search()
        {
            self.finding.get_or_init(|| text);
        }
    }

    /// Searches the machines that are still up, which ends their programs, and returns the first finding of the run.
    #[must_use]
    pub fn finish(&self, programs: &Programs) -> Option<String> {
        programs.machines().for_each(|machine| self.search(|| machine.find_unflushed_line()));
        self.finding()
    }

    /// Returns the first finding so far.
    #[must_use]
    pub fn finding(&self) -> Option<String> {
        self.finding.get().cloned()
    }
}
