//! Limits the work that the search for a valid order may do.

/// Limits the number of steps that a search may take, where a step is a few nanoseconds of work. It also holds a
/// callback that can cancel the search early.
#[derive(Clone, Copy)]
pub(super) struct WorkBudget<'a> {
    left: u64,
    /// The number of steps since `should_continue` last allowed the search to continue.
    since: u64,
    should_continue: &'a dyn Fn() -> bool,
}

impl<'a> WorkBudget<'a> {
    pub(super) const fn new(steps: u64, should_continue: &'a dyn Fn() -> bool) -> Self {
        Self { left: steps, since: 0, should_continue }
    }

    /// Returns a copy of this budget that allows at most `steps` more steps.
    pub(super) fn at_most(self, steps: u64) -> Self {
        Self { left: self.left.min(steps), ..self }
    }

    /// Returns a copy of the budget with no step limit, for use by algorithms that run in polynomial time. The
    /// `should_continue` callback can still cancel the work.
    pub(super) fn unbounded(self) -> Self {
        Self { left: u64::MAX, ..self }
    }

    /// Returns whether the caller has cancelled the check. Building a graph and preparing a search are slow on a large
    /// history, but do not count as steps, so each of those phases calls this first.
    pub(super) fn is_cancelled(self) -> bool {
        !(self.should_continue)()
    }

    /// Deducts `steps` from the remaining budget. Returns `None` if the budget is exhausted or the search was
    /// cancelled.
    pub(super) fn spend(&mut self, steps: u64) -> Option<()> {
        self.left = self.left.checked_sub(steps)?;
        self.since += steps;
        if self.since >= CANCEL_CHECK_INTERVAL {
            if self.is_cancelled() {
                return None;
            }
            self.since = 0;
        }
        Some(())
    }
}

/// The number of steps between checks for cancellation, which amounts to a few milliseconds.
const CANCEL_CHECK_INTERVAL: u64 = 1 << 18;
