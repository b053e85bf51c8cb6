//! Makes the waits for a date follow a step of the wall clock, as clock_settime(3p) requires.
//!
//! Only an absolute time on the wall clock is a date. A duration elapses on the monotonic clock, whichever clock the call
//! names (`__hrtimer_init` in Linux's kernel/time/hrtimer.c).

use super::event_files::SignalOrTimerFd;
use crate::guest::Guest;

impl Guest {
    /// Whether a step of the wall clock would affect a thread or a timer. If so, the guest must run at the moment of the step.
    #[must_use]
    pub fn awaits_date(&self) -> bool {
        self.threads.values().any(|thread| thread.call.date.is_some())
            || self.processes().any(|process| process.timers.awaits_date())
            || self.event_files.values().any(SignalOrTimerFd::awaits_date)
    }

    /// Call this after a step of the wall clock. A wait that had ended by the monotonic time `earlier` stays over.
    pub(crate) fn follow_clock_step(&mut self, earlier: u64) {
        let (now, slack) = (self.clock.read(), self.scheduler.timer_slack);
        let waiters = self.threads.select_mut(|_, thread| {
            thread.call.date.is_some() && thread.call.deadline.is_some_and(|at| at > earlier)
        });
        for call in waiters.map(|thread| &mut thread.call) {
            call.deadline = call.date.map(|date| now.time_of(date).saturating_add(slack));
        }
        self.event_files.values_mut().for_each(SignalOrTimerFd::on_clock_step);
    }
}
