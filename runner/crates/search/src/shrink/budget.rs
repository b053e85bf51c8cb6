//! Limits a search by wall-clock time and by number of runs.

use crate::budget::Deadline;

/// The maximum number of runs to reserve for the last stage of shrinking, which replaces the values in the scenario
/// with round numbers.
const MAX_RESERVED: u64 = 500;

/// Limits the time and the number of runs spent on shrinking a failure, and counts the runs used so far.
pub(super) struct ShrinkBudget<'a> {
    pub(super) deadline: Deadline<'a>,
    /// The number of runs that may be used.
    runs: u64,
    /// Additional runs reserved for the last stage of shrinking, which replaces the values in the scenario with round
    /// numbers.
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

    /// Returns whether the budget is exhausted. Each worker thread checks this before it runs a candidate scenario.
    pub(super) fn is_over(&self) -> bool {
        self.spent >= self.runs.min(self.pass_ends) || self.deadline.is_over()
    }

    /// Deducts `runs` from the budget, and returns `false` if the budget is now exceeded. Runs that other threads
    /// perform speculatively are not deducted, so `--runs` has the same effect with any number of threads.
    pub(super) const fn take(&mut self, runs: u64) -> bool {
        self.spent = self.spent.saturating_add(runs);
        self.spent <= self.runs
    }

    /// The number of runs that may still be used.
    pub(super) const fn left(&self) -> u64 {
        self.runs.saturating_sub(self.spent)
    }

    /// The number of runs that were used.
    pub(super) fn spent(&self) -> u64 {
        self.spent.min(self.runs)
    }
}
