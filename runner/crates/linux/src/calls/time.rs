//! Clocks, sleeping and the interval timer.

use sim_core::Time;
use sim_os::START_DATE;

use crate::abi::{MICROSECOND, MILLISECOND, SECOND, Struct};
use crate::end::{Abort, Reply, fail, unsupported};
use crate::guest::Guest;
use crate::thread::Wait;

/// How long the machine has been up when a run starts. Some runtimes treat a time of 0 as unset.
const UPTIME: u64 = 1_000 * SECOND;

/// The unit of `times`.
pub(crate) const TICKS_PER_SECOND: u64 = 100;

#[derive(Default)]
pub(crate) struct Clock {
    /// The node's monotonic clock, plus the time that the calls of this step have taken.
    pub(crate) now: u64,
    /// The wall clock minus the monotonic one, modulo 2^64.
    wall_offset: u64,
    /// The time of the next `SIGALRM`, and the interval after it, or 0.
    alarm: Option<(u64, u64)>,
}

impl Clock {
    pub(crate) fn set(&mut self, monotonic: Time, wall: Time) {
        self.now = self.now.max(monotonic.as_nanos());
        self.wall_offset = wall.as_nanos().wrapping_sub(monotonic.as_nanos());
    }

    pub(crate) const fn monotonic(&self) -> u64 {
        UPTIME + self.now
    }

    pub(crate) const fn date(&self) -> u64 {
        START_DATE.saturating_add(self.now.wrapping_add(self.wall_offset))
    }

    pub(crate) fn alarm(&self) -> Option<u64> {
        self.alarm.map(|(at, _)| at)
    }

    pub(super) const fn read(&self, clock: i32) -> Reply {
        match clock {
            libc::CLOCK_REALTIME | libc::CLOCK_REALTIME_COARSE | libc::CLOCK_TAI => Ok(self.date()),
            libc::CLOCK_MONOTONIC
            | libc::CLOCK_MONOTONIC_RAW
            | libc::CLOCK_MONOTONIC_COARSE
            | libc::CLOCK_BOOTTIME => Ok(self.monotonic()),
            // Processor time is not simulated, so a process or thread has used as much as the run is
            // old. Negative ids are the clocks of particular processes and threads.
            libc::CLOCK_PROCESS_CPUTIME_ID | libc::CLOCK_THREAD_CPUTIME_ID | ..0 => Ok(self.now),
            _ => fail(libc::EINVAL),
        }
    }

    /// The time until the alarm, and its interval.
    fn timer(&self) -> (u64, u64) {
        self.alarm.map_or((0, 0), |(at, interval)| (at.saturating_sub(self.now), interval))
    }

    fn set_timer(&mut self, delay: u64, interval: u64) {
        self.alarm = self.now.checked_add(delay).filter(|_| delay > 0).map(|at| (at, interval));
    }
}

impl Guest {
    pub(super) fn clock_gettime(&self, clock: i32, to: u64) -> Reply {
        self.tracee.write(to, &Struct::default().time(self.clock.read(clock)?, 1).0).map(|()| 0)
    }

    pub(super) fn clock_getres(&self, clock: i32, to: u64) -> Reply {
        self.clock.read(clock)?;
        self.tracee.put(to, Struct::default().time(1, 1))
    }

    pub(super) fn gettimeofday(&self, to: u64, zone: u64) -> Reply {
        self.put_zeros(zone, 8)?;
        self.tracee.put(to, Struct::default().time(self.clock.date(), MICROSECOND))
    }

    pub(super) fn time(&self, to: u64) -> Reply {
        let seconds = self.clock.date() / SECOND;
        self.tracee.put(to, Struct::default().u64(seconds)).map(|_| seconds)
    }

    pub(super) fn times(&self, to: u64) -> Reply {
        let tick = SECOND / TICKS_PER_SECOND;
        self.tracee.put(to, Struct::default().words([self.clock.now / tick, 0, 0, 0]))?;
        Ok(self.clock.monotonic() / tick)
    }

    pub(super) fn getrusage(&self, to: u64) -> Reply {
        let usage = Struct::default().time(self.clock.now, MICROSECOND);
        self.tracee.put(to, usage.pad_to(size_of::<libc::rusage>()))
    }

    pub(super) fn nanosleep(
        &mut self,
        clock: i32,
        flags: i32,
        request: u64,
        remaining: u64,
    ) -> Reply {
        let now = self.clock.read(clock)?;
        let Some(time) = self.tracee.read_time(request, 1)? else { return fail(libc::EFAULT) };
        let is_absolute = flags & libc::TIMER_ABSTIME != 0;
        let duration = if is_absolute { time.saturating_sub(now) } else { time };
        let result = self.sleep(Wait::Time, Some(duration));
        if matches!(result, Err(Abort::Errno(libc::EINTR))) && !is_absolute {
            self.tracee
                .put(remaining, Struct::default().time(self.time_left().unwrap_or(time), 1))?;
        }
        result.map(|()| 0)
    }

    /// Returns the seconds that the previous alarm had left, which is 0 only if there was none.
    pub(super) fn alarm(&mut self, seconds: u32) -> u64 {
        let (left, _) = self.clock.timer();
        self.clock.set_timer(u64::from(seconds) * SECOND, 0);
        ((left + 500 * MILLISECOND) / SECOND).max((left > 0).into())
    }

    pub(super) fn interval_timer(&mut self, which: i32, new: u64, old: u64) -> Reply {
        if which != libc::ITIMER_REAL {
            return unsupported("with a timer of processor time");
        }
        let (left, interval) = self.clock.timer();
        if let Some(interval) = self.tracee.read_time(new, MICROSECOND)? {
            let delay = self.tracee.read_time(new + 16, MICROSECOND)?.unwrap_or(0);
            self.clock.set_timer(delay, interval);
        }
        self.tracee.put(old, Struct::default().time(interval, MICROSECOND).time(left, MICROSECOND))
    }

    /// Sends `SIGALRM` if it is due.
    pub(crate) fn fire_alarm(&mut self) {
        if let Some((_, interval)) = self.clock.alarm.filter(|(at, _)| *at <= self.clock.now) {
            self.clock.set_timer(interval, interval);
            self.send_signal(None, libc::SIGALRM).expect("a standard signal can always be sent");
        }
    }
}
