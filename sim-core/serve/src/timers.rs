//! A process's timers, each of which has at most one deadline (rule 5 of the engine's contract).

use std::collections::BTreeMap;

use sim_core::Time;

/// A deadline, and a number that orders equal deadlines by when they were set (rule 7).
type Expiry = (Time, u64);

pub(crate) struct Timers<T> {
    by_name: BTreeMap<T, Expiry>,
    by_expiry: BTreeMap<Expiry, T>,
    settings: u64,
}

impl<T: Copy + Ord> Timers<T> {
    pub(crate) const fn new() -> Self {
        Self { by_name: BTreeMap::new(), by_expiry: BTreeMap::new(), settings: 0 }
    }

    pub(crate) fn set(&mut self, timer: T, deadline: Time) {
        self.cancel(timer);
        self.settings += 1;
        self.by_name.insert(timer, (deadline, self.settings));
        self.by_expiry.insert((deadline, self.settings), timer);
    }

    pub(crate) fn cancel(&mut self, timer: T) {
        if let Some(expiry) = self.by_name.remove(&timer) {
            self.by_expiry.remove(&expiry);
        }
    }

    /// Returns the timer that expires first, with its deadline.
    pub(crate) fn first(&self) -> Option<(T, Time)> {
        self.by_expiry.first_key_value().map(|(&(deadline, _), &timer)| (timer, deadline))
    }
}
