//! Timers that send signals: `alarm`, `setitimer` and `timer_create`.

use std::collections::BTreeMap;

use super::signals::{FIRST_REAL_TIME, ProcessSignals, signal_info};
use super::time::{ClockReading, CpuClock, is_wall_clock};
use crate::abi::{CStructBuilder, MICROSECOND, MILLISECOND, SECOND, field, int};
use crate::guest::Guest;
use crate::names;
use crate::termination::{SyscallResult, fail, unsupported};

/// The maximum number of timers per process. Linux limits them through `RLIMIT_SIGPENDING`.
const MAX_TIMERS: usize = 1_000;

/// The timers of a process.
#[derive(Default)]
pub(crate) struct ProcessTimers {
    alarm: IntervalTimer,
    created: BTreeMap<i32, PosixTimer>,
    next_id: i32,
}

struct PosixTimer {
    countdown: IntervalTimer,
    clock: i32,
    /// If this is set, its reading takes the place of the node's monotonic time for `countdown`.
    cpu_clock: Option<CpuClock>,
    signal: i32,
    /// User data that is passed to the signal handler.
    value: u64,
}

impl PosixTimer {
    fn fire(&mut self, id: i32, now: ClockReading, signals: &mut ProcessSignals) {
        if self.countdown.take_expiries(now) > 0 {
            let overruns = 0;
            let info = signal_info(self.signal, libc::SI_TIMER).u32(id.cast_unsigned());
            signals.send(self.signal, info.u32(overruns).u64(self.value));
        }
    }
}

/// The next expiry and the repeat interval of a timer.
#[derive(Default)]
pub(super) struct IntervalTimer {
    /// The next expiry, or `None` if the timer is disarmed.
    due: Option<u64>,
    /// Whether `due` is a date rather than a monotonic time.
    is_dated: bool,
    /// The interval at which the timer repeats, or 0 for a one-shot timer.
    interval: u64,
}

impl IntervalTimer {
    /// Creates a timer that first expires after `delay`. If `delay` is 0, the timer is disarmed.
    fn new(now: ClockReading, delay: u64, interval: u64) -> Self {
        Self { due: None, is_dated: false, interval }.armed(now, delay)
    }

    fn armed(&self, now: ClockReading, delay: u64) -> Self {
        let due = self.own_time(now).checked_add(delay).filter(|_| delay > 0);
        Self { due, interval: due.map_or(0, |_| self.interval), ..*self }
    }

    const fn own_time(&self, now: ClockReading) -> u64 {
        if self.is_dated { now.date } else { now.time }
    }

    fn left(&self, now: ClockReading) -> u64 {
        self.due.map_or(0, |due| due.saturating_sub(self.own_time(now)))
    }

    /// Returns the monotonic time of the next expiry, or `None` if the timer is disarmed.
    pub(super) fn deadline(&self, now: ClockReading) -> Option<u64> {
        self.due.map(|due| if self.is_dated { now.time_of(due) } else { due })
    }

    pub(super) const fn awaits_date(&self) -> bool {
        self.is_dated && self.due.is_some()
    }

    /// Encodes the timer's interval and remaining time. The result is an `itimerspec` if `unit` is one nanosecond, or
    /// an `itimerval` if `unit` is one microsecond.
    pub(super) fn describe(&self, now: ClockReading, unit: u64) -> CStructBuilder {
        CStructBuilder::default().time(self.interval, unit).time(self.left(now), unit)
    }

    /// Returns how many times the timer has expired since the last call, and schedules its next expiry.
    pub(super) fn take_expiries(&mut self, now: ClockReading) -> u64 {
        let Some(late) = self.due.and_then(|due| self.own_time(now).checked_sub(due)) else {
            return 0;
        };
        let delay = late.checked_rem(self.interval).map_or(0, |past| self.interval - past);
        *self = self.armed(now, delay);
        1 + late.checked_div(self.interval).unwrap_or(0)
    }
}

impl ProcessTimers {
    /// Returns the time at which the process's next timer expires, or `None` if no timer is armed.
    pub(crate) fn next(&self, now: ClockReading) -> Option<u64> {
        let timers = self.created.values().filter(|timer| timer.cpu_clock.is_none());
        timers.filter_map(|timer| timer.countdown.deadline(now)).chain(self.alarm.due).min()
    }

    pub(super) fn awaits_date(&self) -> bool {
        self.created.values().any(|timer| timer.countdown.awaits_date())
    }

    /// Deletes the POSIX timers on `execve`. Only the `alarm` timer is preserved.
    pub(crate) fn exec(&mut self) {
        self.created.clear();
    }

    fn fire(&mut self, now: ClockReading, signals: &mut ProcessSignals) {
        if self.alarm.take_expiries(now) > 0 {
            signals.send(libc::SIGALRM, signal_info(libc::SIGALRM, libc::SI_KERNEL));
        }
        for (id, timer) in self.created.iter_mut().filter(|(_, it)| it.cpu_clock.is_none()) {
            timer.fire(*id, now, signals);
        }
    }

    fn get(&mut self, id: i32) -> SyscallResult<&mut PosixTimer> {
        self.created.get_mut(&id).map_or(fail(libc::EINVAL), Ok)
    }
}

impl Guest {
    /// Implements `alarm`. Returns the seconds remaining on the previous alarm, or 0 if none was set.
    pub(super) fn alarm(&mut self, seconds: u32) -> u64 {
        let now = self.clock.read();
        let new = IntervalTimer::new(now, u64::from(seconds) * SECOND, 0);
        let left = std::mem::replace(&mut self.process.timers.alarm, new).left(now);
        ((left + 500 * MILLISECOND) / SECOND).max((left > 0).into())
    }

    pub(super) fn interval_timer(&mut self, which: i32, new: u64, old: u64) -> SyscallResult {
        if which != libc::ITIMER_REAL {
            return unsupported("with a timer of processor time");
        }
        let before = self.process.timers.alarm.describe(self.clock.read(), MICROSECOND);
        if let Some([interval, delay]) = self.read_setting(new, MICROSECOND)? {
            self.process.timers.alarm = IntervalTimer::new(self.clock.read(), delay, interval);
        }
        self.tracee.put(old, before)
    }

    pub(super) fn create_timer(&mut self, clock: i32, event: u64, to: u64) -> SyscallResult {
        self.read_clock(clock)?;
        let cpu_clock = self.cpu_clock(clock);
        match (clock, cpu_clock) {
            (_, Some(CpuClock::Process(pid))) if pid != self.process.pid => {
                return unsupported("with the clock of another process");
            }
            (libc::CLOCK_REALTIME | libc::CLOCK_MONOTONIC | libc::CLOCK_BOOTTIME, _)
            | (_, Some(_)) => {}
            _ => return unsupported(names::CLOCKS.with(clock)),
        }
        let id = self.process.timers.next_id;
        let (value, signal, how) = if event == 0 {
            (id as u64, libc::SIGALRM, libc::SIGEV_SIGNAL)
        } else {
            let event = self.tracee.read(event, 16)?;
            (field(&event, 0, 8), int(field(&event, 8, 4)), int(field(&event, 12, 4)))
        };
        if how != libc::SIGEV_SIGNAL || !(1..FIRST_REAL_TIME).contains(&signal) {
            return unsupported("for anything but a standard signal to the process");
        }
        if self.process.timers.created.len() >= MAX_TIMERS || id == i32::MAX {
            return fail(libc::EAGAIN);
        }
        self.tracee.write(to, &id.to_le_bytes())?;
        let timer =
            PosixTimer { countdown: IntervalTimer::default(), clock, cpu_clock, signal, value };
        self.process.timers.created.insert(id, timer);
        self.process.timers.next_id += 1;
        Ok(0)
    }

    pub(super) fn set_timer(&mut self, id: i32, flags: i32, new: u64, old: u64) -> SyscallResult {
        let now = self.timer_time(id)?;
        let PosixTimer { clock, cpu_clock, .. } = *self.process.timers.get(id)?;
        if cpu_clock.is_some() && flags & libc::TIMER_ABSTIME != 0 {
            return unsupported("with an absolute processor time");
        }
        let new = self.read_countdown(new, clock, flags, now)?;
        let before = std::mem::replace(&mut self.process.timers.get(id)?.countdown, new);
        self.tracee.put(old, before.describe(now, 1))
    }

    /// Reads the clock on which a timer counts down.
    fn timer_time(&mut self, id: i32) -> SyscallResult<ClockReading> {
        let now = self.clock.read();
        match self.process.timers.get(id)?.cpu_clock {
            Some(clock) => self
                .cpu_time(clock)
                .map_or(fail(libc::ESRCH), |time| Ok(ClockReading { time, ..now })),
            None => Ok(now),
        }
    }

    /// Reads an `itimerspec`. With `TIMER_ABSTIME`, the first expiry is an absolute time on `clock`.
    pub(super) fn read_countdown(
        &self,
        address: u64,
        clock: i32,
        flags: i32,
        now: ClockReading,
    ) -> SyscallResult<IntervalTimer> {
        let Some([interval, mut delay]) = self.read_setting(address, 1)? else {
            return fail(libc::EINVAL);
        };
        let is_absolute = flags & libc::TIMER_ABSTIME != 0;
        if is_absolute && delay > 0 {
            // If the requested time is already in the past, the timer expires immediately.
            delay = delay.saturating_sub(self.read_clock(clock)?).max(1);
        }
        let is_dated = is_absolute && is_wall_clock(clock);
        Ok(IntervalTimer { due: None, is_dated, interval }.armed(now, delay))
    }

    pub(super) fn get_timer(&mut self, id: i32, to: u64) -> SyscallResult {
        let now = self.timer_time(id)?;
        self.tracee.put(to, self.process.timers.get(id)?.countdown.describe(now, 1))
    }

    pub(super) fn delete_timer(&mut self, id: i32) -> SyscallResult {
        self.process.timers.created.remove(&id).map_or(fail(libc::EINVAL), |_| Ok(0))
    }

    /// Sends a signal for each timer that has expired.
    pub(crate) fn fire_timers(&mut self) {
        let now = self.clock.read();
        self.processes_mut().for_each(|process| process.timers.fire(now, &mut process.signals));
    }

    /// Does the same for the timers of processor time, after the current thread has used some.
    pub(crate) fn fire_cpu_timers(&mut self) {
        let (of_thread, now) = (self.thread().cpu_time, self.clock.read());
        for (id, timer) in &mut self.process.timers.created {
            let time = match timer.cpu_clock {
                Some(CpuClock::Process(_)) => self.process.cpu_time,
                Some(CpuClock::Thread(tid)) if tid == self.current => of_thread,
                _ => continue,
            };
            timer.fire(*id, ClockReading { time, ..now }, &mut self.process.signals);
        }
    }

    /// Reads a timer's repeat interval and initial delay from guest memory. Returns `None` if `address` is null.
    fn read_setting(&self, address: u64, unit: u64) -> SyscallResult<Option<[u64; 2]>> {
        let Some(interval) = self.tracee.read_time(address, unit)? else { return Ok(None) };
        Ok(Some([interval, self.tracee.read_time(address + 16, unit)?.unwrap_or(0)]))
    }
}
