//! Lets simulated time pass while a thread computes.
//!
//! A runtime such as Go's preempts a busy task after 10 ms. If computing were free, that would take minutes on the
//! host. MinIO has such a task: during its shutdown, it keeps calling `Accept` on a closed listener, which allocates an
//! error and makes no system call.
//!
//! The host's CPU time is not deterministic, but the number of clock reads is, and garbage collectors read the clock as
//! they work. The vDSO turns every 50th consecutive read into a system call, which is counted here.

use crate::abi::MICROSECOND;
use crate::guest::Guest;

/// The number of calls that are free, so that short waits for the clock stay precise.
const FREE_CALLS: u64 = 16;

/// How much more each further call costs than the one before it.
const INCREMENT: u64 = 10 * MICROSECOND;

/// This amounts to 5 µs between two reads. Much more would make useful work look like a stall.
const LARGEST_CHARGE: u64 = 250 * MICROSECOND;

/// After this many calls, the number of reads between two calls varies.
const REGULAR_CALLS: u64 = 200;

/// How much a thread has computed since it last blocked or transferred data.
#[derive(Default)]
pub(super) struct ComputationEstimate {
    clock_calls: u64,
    /// The calls of `gettimeofday` and `time`, which garbage collectors do not use.
    date_calls: u64,
    charge: u64,
}

impl ComputationEstimate {
    fn count_clock_call(&mut self) {
        self.clock_calls += 1;
        self.charge = (self.clock_calls.saturating_sub(FREE_CALLS) * INCREMENT).min(LARGEST_CHARGE);
    }

    /// Returns how long the thread must wait after its current call.
    pub(super) fn take_charge(&mut self) -> u64 {
        std::mem::take(&mut self.charge)
    }
}

impl Guest {
    /// Whether the current thread's next clock call comes one read early.
    ///
    /// Nearly all time passes at the calls. If they were always 50 reads apart, a loop that compares pairs of reads, as
    /// MariaDB's does to measure a timer, might never see a tick. Three calls take 149 reads instead, which is prime.
    pub(crate) fn is_clock_call_early(&self) -> bool {
        let estimate = &self.thread().backoff.computation;
        let calls = estimate.clock_calls + estimate.date_calls;
        calls > REGULAR_CALLS && calls.is_multiple_of(3)
    }

    /// Records a call of `gettimeofday` or `time`.
    pub(crate) fn note_date_call(&mut self) {
        self.thread_mut().backoff.computation.date_calls += 1;
    }

    /// Records that the current thread reads a clock with a system call.
    pub(crate) fn note_clock_call(&mut self, clock: i32) {
        // For the other clocks, every read is a call, so it says little about the work in between.
        if matches!(clock, libc::CLOCK_REALTIME | libc::CLOCK_MONOTONIC) {
            self.thread_mut().backoff.computation.count_clock_call();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::abi::MILLISECOND;

    #[test]
    fn a_short_computation_is_free_and_a_long_one_soon_uses_up_a_time_slice() {
        let mut estimate = ComputationEstimate::default();
        let mut cost = |calls| {
            let charges = (0..calls).map(|_| {
                estimate.count_clock_call();
                estimate.take_charge()
            });
            charges.sum::<u64>()
        };
        assert_eq!(cost(16), 0);
        assert_eq!(cost(52), 10 * MILLISECOND);
        assert_eq!(estimate.take_charge(), 0);
    }
}
