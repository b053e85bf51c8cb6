//! The budget of a search: real time and runs.

use crate::budget::Deadline;

/// The most runs that are kept back for rounding.
const MOST_RESERVED: u64 = 500;

/// The limits of a search, and what it has used.
pub(super) struct Budget<'a> {
    pub(super) deadline: Deadline<'a>,
    /// The number of runs that may be used.
    runs: u64,
    /// Further runs that are kept back for rounding the result.
    reserve: u64,
    spent: u64,
    /// The number of runs at which the current pass ends, if it has a limit of its own.
    pass_ends: u64,
}

impl<'a> Budget<'a> {
    pub(super) const fn new(deadline: Deadline<'a>, runs: u64) -> Self {
        let reserve = if runs / 10 < MOST_RESERVED { runs / 10 } else { MOST_RESERVED };
        Self { deadline, runs: runs - reserve, reserve, spent: 0, pass_ends: u64::MAX }
    }

    /// Allows the runs that were kept back, until a later deadline.
    pub(super) fn release_reserve(&mut self, deadline: Deadline<'a>) {
        let spent = self.spent();
        *self = Self { deadline, runs: self.runs + self.reserve, reserve: 0, spent, ..*self };
    }

    /// Ends the current pass after about this many further runs, or removes that limit.
    pub(super) fn limit_pass(&mut self, runs: Option<u64>) {
        self.pass_ends = runs.map_or(u64::MAX, |runs| self.spent.saturating_add(runs));
    }

    /// Whether no further trial may begin. Every thread checks it.
    pub(super) fn is_over(&self) -> bool {
        self.spent >= self.runs.min(self.pass_ends) || self.deadline.is_over()
    }

    /// Uses this many runs; false if fewer are left. Only runs that were needed count, not those that other threads
    /// tried beyond them, so `--runs` does not depend on the number of threads.
    pub(super) const fn take(&mut self, runs: u64) -> bool {
        self.spent = self.spent.saturating_add(runs);
        self.spent <= self.runs
    }

    /// The number of runs that were used.
    pub(super) fn spent(&self) -> u64 {
        self.spent.min(self.runs)
    }
}
