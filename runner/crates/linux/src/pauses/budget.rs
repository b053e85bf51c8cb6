//! Limits how often traps stop the processes of a machine.

use crate::code::SiteKind;

/// The initial and maximum balance of each account.
const MAX_STOPS: i64 = 1_024;

/// The stops that a search for loops may use. They are never earned back, so a large program soon gets the usual pauses.
const LOOP_SEARCH_STOPS: i64 = 8_192;

/// How many steps of threads earn one stop for each account.
const STEPS_PER_STOP: u64 = 3;

/// The accounts are separate, so that a few busy locks cannot keep all other traps disarmed.
pub(super) struct Budget {
    /// The balance for traps at which threads may pause.
    sampling: i64,
    /// The balance for traps that notice spinning. A pause needs them, so they are armed even if it is negative.
    watching: i64,
    /// What remains for the search for loops, which pays for all stops while it lasts.
    loop_search: i64,
    steps: u64,
}

impl Budget {
    pub(super) const fn new(searches_loops: bool) -> Self {
        let loop_search = if searches_loops { LOOP_SEARCH_STOPS } else { 0 };
        Self { sampling: MAX_STOPS, watching: MAX_STOPS, loop_search, steps: 0 }
    }

    pub(super) fn count_step(&mut self) {
        self.steps += 1;
        if self.steps.is_multiple_of(STEPS_PER_STOP) {
            self.sampling = MAX_STOPS.min(self.sampling + 1);
            self.watching = MAX_STOPS.min(self.watching + 1);
        }
    }

    pub(super) const fn count_stop(&mut self, kind: SiteKind) {
        if self.allows_loop_search() {
            self.loop_search -= 1;
        } else if kind.suggests_waiting() {
            self.watching -= 1;
        } else {
            self.sampling -= 1;
        }
    }

    /// Returns how many traps may be armed in this step. They are only paid for when they are reached, because most of
    /// those in a program's start never are again.
    pub(super) const fn traps_to_arm(&self) -> i64 {
        if self.allows_pause() { self.sampling } else { 0 }
    }

    pub(super) const fn allows_loop_search(&self) -> bool {
        self.loop_search > 0
    }

    pub(super) const fn allows_pause(&self) -> bool {
        self.watching > 0
    }
}
