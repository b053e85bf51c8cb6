//! Clocks and sleeping.

use sim_core::{Duration, Time};
use sim_os::START_DATE;

use crate::abi::{CStructBuilder, MICROSECOND, SECOND};
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult, fail};
use crate::thread::{Tid, WaitCondition};

/// The machine's uptime when its first program starts. It is not 0, because some runtimes treat a time of 0 as unset.
const UPTIME: u64 = 1_000 * SECOND;

/// The number of clock ticks per second. The `times` system call reports its results in these ticks.
pub(crate) const TICKS_PER_SECOND: u64 = 100;

/// The simulated clocks that a guest reads.
#[derive(Default)]
pub(crate) struct GuestClock {
    /// The node's monotonic time in nanoseconds, including the time that system calls have taken in the current
    /// simulation step.
    pub(crate) now: u64,
    /// The difference between the wall-clock time and the monotonic time, in nanoseconds, modulo 2^64.
    wall_offset: u64,
    /// See [`Guest::set_wall_deficit`].
    wall_deficit: u64,
    /// How far the date was ahead of `now` when the clocks were last set, modulo 2^64.
    date_lead: Option<u64>,
    /// The node's monotonic time when the machine was switched on.
    pub(crate) booted_at: Option<u64>,
    /// How far the clocks of the current process are behind, modulo 2^64; see [`Self::set_back`].
    monotonic_lag: u64,
    date_lag: u64,
}

/// The node's monotonic time and the date at one moment.
#[derive(Clone, Copy)]
pub(crate) struct ClockReading {
    pub(crate) time: u64,
    pub(crate) date: u64,
}

impl ClockReading {
    /// Returns the monotonic time at which `date` is reached, unless the wall clock is stepped before then.
    pub(crate) const fn time_of(self, date: u64) -> u64 {
        self.time.saturating_add(date.saturating_sub(self.date))
    }
}

/// Whether a clock shows the date, so that it can be stepped.
pub(super) const fn is_wall_clock(clock: i32) -> bool {
    matches!(clock, libc::CLOCK_REALTIME | libc::CLOCK_REALTIME_COARSE | libc::CLOCK_TAI)
}

impl GuestClock {
    /// Returns whether the wall clock has been stepped since the previous call.
    pub(crate) fn set(&mut self, monotonic: Time, wall: Time) -> bool {
        self.now = self.now.max(monotonic.as_nanos());
        self.booted_at.get_or_insert(self.now);
        self.wall_offset = wall.as_nanos().wrapping_sub(monotonic.as_nanos());
        let lead = self.date().wrapping_sub(self.now);
        self.date_lead.replace(lead).is_some_and(|earlier| earlier != lead)
    }

    pub(crate) const fn read(&self) -> ClockReading {
        ClockReading { time: self.now, date: self.date() }
    }

    /// Makes the clocks show that `elapsed` has passed since the machine booted at `date`.
    pub(crate) const fn set_back(&mut self, date: u64, elapsed: u64) {
        self.catch_up();
        self.monotonic_lag = self.monotonic().saturating_sub(UPTIME + elapsed);
        self.date_lag = self.date().wrapping_sub(date + elapsed);
    }

    /// Makes the clocks show the node's time again.
    pub(crate) const fn catch_up(&mut self) {
        (self.monotonic_lag, self.date_lag) = (0, 0);
    }

    pub(crate) const fn monotonic(&self) -> u64 {
        match self.booted_at {
            Some(booted_at) => UPTIME + (self.now - booted_at) - self.monotonic_lag,
            None => UPTIME,
        }
    }

    pub(crate) const fn date(&self) -> u64 {
        START_DATE
            .saturating_add(self.now.wrapping_add(self.wall_offset))
            .saturating_sub(self.wall_deficit)
            .wrapping_sub(self.date_lag)
    }
}

/// A clock of the processor time that a process or thread has used.
#[derive(Clone, Copy)]
pub(super) enum CpuClock {
    Process(Tid),
    Thread(Tid),
}

impl Guest {
    /// Subtracts this much from the wall clock that [`set_clocks`](Self::set_clocks) sets next, because a `Time` cannot be before
    /// the start of the run.
    pub fn set_wall_deficit(&mut self, deficit: Duration) {
        self.machine.set_wall_deficit(deficit);
        self.clock.wall_deficit = deficit.as_nanos();
    }

    /// Decodes the ID of a clock, if it is one of processor time.
    pub(super) fn cpu_clock(&self, clock: i32) -> Option<CpuClock> {
        // A negative ID is the processor clock of a particular process, or with this bit, of a thread.
        const OF_THREAD: i32 = 4;
        let owner = |own| if clock < -8 { (!clock >> 3).cast_unsigned() } else { own };
        match clock {
            libc::CLOCK_PROCESS_CPUTIME_ID => Some(CpuClock::Process(self.process.pid)),
            libc::CLOCK_THREAD_CPUTIME_ID => Some(CpuClock::Thread(self.current)),
            ..0 if clock & OF_THREAD != 0 => Some(CpuClock::Thread(owner(self.current))),
            ..0 => Some(CpuClock::Process(owner(self.process.pid))),
            _ => None,
        }
    }

    /// Reads a clock of processor time, unless its owner has ended.
    pub(super) fn cpu_time(&self, clock: CpuClock) -> Option<u64> {
        match clock {
            CpuClock::Process(pid) => self.find_process(pid).map(|it| it.cpu_time),
            CpuClock::Thread(tid) => self.threads.get(&tid).map(|it| it.cpu_time),
        }
    }

    pub(super) fn read_clock(&self, clock: i32) -> SyscallResult {
        let time = match clock {
            _ if is_wall_clock(clock) => Some(self.clock.date()),
            libc::CLOCK_MONOTONIC
            | libc::CLOCK_MONOTONIC_RAW
            | libc::CLOCK_MONOTONIC_COARSE
            | libc::CLOCK_BOOTTIME => Some(self.clock.monotonic()),
            _ => self.cpu_clock(clock).and_then(|it| self.cpu_time(it)),
        };
        time.map_or(fail(libc::EINVAL), Ok)
    }

    pub(super) fn clock_gettime(&mut self, clock: i32, to: u64) -> SyscallResult {
        self.note_clock_call(clock);
        self.tracee
            .write(to, &CStructBuilder::default().time(self.read_clock(clock)?, 1).0)
            .map(|()| 0)
    }

    pub(super) fn clock_getres(&self, clock: i32, to: u64) -> SyscallResult {
        self.read_clock(clock)?;
        self.tracee.put(to, CStructBuilder::default().time(1, 1))
    }

    pub(super) fn gettimeofday(&mut self, to: u64, zone: u64) -> SyscallResult {
        self.note_date_call();
        self.put_zeros(zone, 8)?;
        self.tracee.put(to, CStructBuilder::default().time(self.clock.date(), MICROSECOND))
    }

    pub(super) fn time(&mut self, to: u64) -> SyscallResult {
        self.note_date_call();
        let seconds = self.clock.date() / SECOND;
        self.tracee.put(to, CStructBuilder::default().u64(seconds)).map(|_| seconds)
    }

    pub(super) fn times(&self, to: u64) -> SyscallResult {
        let tick = SECOND / TICKS_PER_SECOND;
        self.tracee
            .put(to, CStructBuilder::default().words([self.process.cpu_time / tick, 0, 0, 0]))?;
        Ok(self.clock.monotonic() / tick)
    }

    pub(super) fn getrusage(&self, to: u64) -> SyscallResult {
        let usage = CStructBuilder::default().time(self.process.cpu_time, MICROSECOND);
        self.tracee.put(to, usage.pad_to(size_of::<libc::rusage>()))
    }

    /// Converts the absolute time at which the current call times out into the duration for [`sleep`](Self::sleep). If it is a
    /// date, the deadline follows later steps of the clock.
    pub(super) fn timeout_at(&mut self, clock: i32, end: u64) -> SyscallResult {
        if is_wall_clock(clock) {
            self.thread_mut().call.date.get_or_insert(end);
        }
        Ok(end.saturating_sub(self.read_clock(clock)?))
    }

    pub(super) fn nanosleep(
        &mut self,
        clock: i32,
        flags: i32,
        request: u64,
        remaining: u64,
    ) -> SyscallResult {
        self.read_clock(clock)?;
        // A sleep that is over does not need its request, and reading it would cost a call on the host.
        if self.thread().call.deadline.is_some_and(|deadline| deadline <= self.clock.now) {
            return self.sleep(WaitCondition::Time, None).map(|()| 0);
        }
        let Some(time) = self.tracee.read_time(request, 1)? else { return fail(libc::EFAULT) };
        let is_absolute = flags & libc::TIMER_ABSTIME != 0;
        let duration = if is_absolute { self.timeout_at(clock, time)? } else { time };
        let result = self.sleep(WaitCondition::Time, Some(duration));
        if matches!(result, Err(SyscallError::Errno(libc::EINTR))) && !is_absolute {
            self.tracee.put(
                remaining,
                CStructBuilder::default().time(self.time_left().unwrap_or(time), 1),
            )?;
        }
        result.map(|()| 0)
    }
}
