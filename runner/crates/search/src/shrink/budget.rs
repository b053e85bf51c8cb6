//! Limits a search by wall-clock time and by number of runs.

use crate::budget::Deadline;

/// The maximum number of runs that are set aside for rounding the numbers in the final scenario.
const MAX_RESERVED: u64 = 500;

/// The time and number of runs that shrinking may use, and the runs that it has used so far.
pub(super) struct ShrinkBudget<'a> {
    pub(super) deadline: Deadline<'a>,
    /// The number of runs that may be used.
    runs: u64,
    /// Additional runs that are set aside for rounding the numbers in the final scenario.
    reserve: u64,
    spent: u64,
    /// The value of `spent` at which the current pass must stop, or `u64::MAX` if the pass has no limit.
    pass_ends: u64,
}

impl<'a> ShrinkBudget<'a> {
    pub(super) const fn new(deadline: Deadline<'a>, runs: u64) -> Self {
        let reserve = if runs / 10 < MAX_RESERVED { runs / 10 } else { MAX_RESERVED };
        Self { deadline, runs: runs - reserve, reserve, spent: 0, pass_ends: u64::MAX }
    }

    /// Makes the reserved runs available, and extends the deadline.
    pub(super) fn release_reserve(&mut self, deadline: Deadline<'a>) {
        let spent = self.spent();
        *self = Self { deadline, runs: self.runs + self.reserve, reserve: 0, spent, ..*self };
    }

    /// Limits the current pass to about `runs` more runs. `None` removes the limit.
    pub(super) fn limit_pass(&mut self, runs: Option<u64>) {
        self.pass_ends = runs.map_or(u64::MAX, |runs| self.spent.saturating_add(runs));
    }

    /// Whether the budget is exhausted. Every thread checks this before it tries a candidate.
    pub(super) fn is_over(&self) -> bool {
        self.spent >= self.runs.min(self.pass_ends) || self.deadline.is_over()
    }

    /// Charges `runs` to the budget, and returns false if that exceeds it. Speculative runs on other threads are not
    /// charged, so the effect of `--runs` does not depend on the number of threads.
    pub(super) const fn take(&mut self, runs: u64) -> bool {
        self.spent = self.spent.saturating_add(runs);
        self.spent <= self.runs
    }

    /// The number of runs that were used.
    pub(super) fn spent(&self) -> u64 {
        self.spent.min(self.runs)
    }
}
