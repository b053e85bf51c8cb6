//! Implements `signalfd` and `timerfd`, which deliver signals and timer expiries through file descriptors.

use libc::{O_CLOEXEC, O_NONBLOCK};
use sim_os::{FileHandle, FileKind, Readiness};

use super::check_flags;
use super::signals::{UNBLOCKABLE, first};
use super::time::{ClockReading, is_wall_clock};
use super::timers::IntervalTimer;
use crate::abi::{CStructBuilder, int};
use crate::guest::Guest;
use crate::termination::{SyscallResult, fail, unsupported};
use crate::thread::Tid;

const SIGNAL_SIZE: usize = size_of::<libc::signalfd_siginfo>();

/// An open `signalfd` or `timerfd`.
pub(crate) struct SignalOrTimerFd {
    source: SignalOrTimerState,
    /// The readiness that the machine has recorded for the file.
    is_readable: bool,
}

/// The state of a `signalfd` or `timerfd`.
enum SignalOrTimerState {
    /// A `signalfd`. On Linux, it reports the signals of whichever thread uses it. The simulator instead treats it as
    /// readable when `reader` has a pending signal. `reader` is the thread that most recently created, changed or read
    /// the file.
    Signals {
        mask: u64,
        reader: Tid,
    },
    Timer {
        clock: i32,
        countdown: IntervalTimer,
        expiries: u64,
        cancellation: Cancellation,
    },
}

/// What a step of the wall clock does to a `timerfd`; see `TFD_TIMER_CANCEL_ON_SET` in timerfd_create(2).
#[derive(Clone, Copy, PartialEq, Eq)]
enum Cancellation {
    Off,
    Armed,
    /// The clock has been stepped, and the program has not been told yet.
    Pending,
}

impl SignalOrTimerFd {
    /// Returns the time at which a `timerfd` will become readable. Returns `None` if the timer is disarmed or already
    /// readable, or if this is a `signalfd`.
    pub(crate) fn deadline(&self, now: ClockReading) -> Option<u64> {
        match &self.source {
            SignalOrTimerState::Timer { countdown, expiries: 0, .. } => countdown.deadline(now),
            _ => None,
        }
    }

    pub(super) fn awaits_date(&self) -> bool {
        matches!(&self.source, SignalOrTimerState::Timer { countdown, cancellation, .. }
            if countdown.awaits_date() || *cancellation == Cancellation::Armed)
    }

    pub(super) fn on_clock_step(&mut self) {
        if let SignalOrTimerState::Timer { cancellation, .. } = &mut self.source
            && *cancellation == Cancellation::Armed
        {
            *cancellation = Cancellation::Pending;
        }
    }
}

impl Guest {
    pub(super) fn signalfd(&mut self, descriptor: u64, mask: u64, flags: i32) -> SyscallResult {
        let [mask] = self.tracee.read_words(mask)?;
        let new = SignalOrTimerState::Signals { mask: mask & !UNBLOCKABLE, reader: self.current };
        if int(descriptor) == -1 {
            return self.add_event_file(new, flags);
        }
        let old @ SignalOrTimerState::Signals { .. } = self.source(self.handle(descriptor)?)?
        else {
            return fail(libc::EINVAL);
        };
        *old = new;
        Ok((descriptor as u32).into())
    }

    pub(super) fn timerfd(&mut self, clock: i32, flags: i32) -> SyscallResult {
        if ![libc::CLOCK_REALTIME, libc::CLOCK_MONOTONIC, libc::CLOCK_BOOTTIME].contains(&clock) {
            return fail(libc::EINVAL);
        }
        let (countdown, cancellation) = (IntervalTimer::default(), Cancellation::Off);
        self.add_event_file(
            SignalOrTimerState::Timer { clock, countdown, expiries: 0, cancellation },
            flags,
        )
    }

    /// Writes the timer's current setting to `old`, and applies `new` if given.
    pub(super) fn set_timerfd(
        &mut self,
        descriptor: u64,
        flags: i32,
        new: Option<u64>,
        old: u64,
    ) -> SyscallResult {
        const CANCELLABLE: i32 = libc::TFD_TIMER_ABSTIME | libc::TFD_TIMER_CANCEL_ON_SET;
        check_flags(flags, CANCELLABLE)?;
        let (handle, now) = (self.handle(descriptor)?, self.clock.read());
        let SignalOrTimerState::Timer { clock, ref countdown, cancellation, .. } =
            *self.source(handle)?
        else {
            return fail(libc::EINVAL);
        };
        let before = countdown.describe(now, 1);
        if let Some(new) = new {
            let countdown = self.read_countdown(new, clock, flags, now)?;
            let is_cancellable = flags == CANCELLABLE && is_wall_clock(clock);
            // Linux reports a step that has not been read, but still arms the timer (`timerfd_setup` in fs/timerfd.c).
            let reports_step =
                is_cancellable && cancellation == Cancellation::Pending && countdown.awaits_date();
            let cancellation = if is_cancellable { Cancellation::Armed } else { Cancellation::Off };
            *self.source(handle)? =
                SignalOrTimerState::Timer { clock, countdown, expiries: 0, cancellation };
            if reports_step {
                return fail(libc::ECANCELED);
            }
        }
        self.tracee.put(old, before)
    }

    pub(super) fn read_event_file(
        &mut self,
        handle: FileHandle,
        room: usize,
    ) -> SyscallResult<Vec<u8>> {
        match *self.source(handle)? {
            SignalOrTimerState::Timer { .. } if room < 8 => fail(libc::EINVAL),
            SignalOrTimerState::Timer { ref mut expiries, ref mut cancellation, .. }
                if *cancellation == Cancellation::Pending =>
            {
                (*expiries, *cancellation) = (0, Cancellation::Armed);
                fail(libc::ECANCELED)
            }
            SignalOrTimerState::Timer { expiries: 0, .. } => fail(libc::EAGAIN),
            SignalOrTimerState::Timer { ref mut expiries, .. } => {
                Ok(std::mem::take(expiries).to_le_bytes().into())
            }
            SignalOrTimerState::Signals { .. } if room < SIGNAL_SIZE => fail(libc::EINVAL),
            SignalOrTimerState::Signals { mask, reader } => {
                if self.threads.get(&reader).is_some_and(|it| it.pid != self.process.pid) {
                    return unsupported("on the `signalfd` of another process");
                }
                *self.source(handle)? = SignalOrTimerState::Signals { mask, reader: self.current };
                self.read_signals(mask, room)
            }
        }
    }

    fn read_signals(&mut self, mask: u64, room: usize) -> SyscallResult<Vec<u8>> {
        let mut records = Vec::new();
        while records.len() + SIGNAL_SIZE <= room
            && let Some(signal) = first(self.pending_signals(self.current) & mask)
        {
            // Convert the `siginfo` to a `signalfd_siginfo`. Both contain the signal number, code, sender and child
            // status, but at different offsets.
            let info = self.take_signal(signal).pad_to(28).0;
            let record =
                CStructBuilder::default().bytes(&info[..12]).bytes(&info[16..24]).pad_to(40);
            records.extend(record.bytes(&info[24..]).pad_to(SIGNAL_SIZE).0);
        }
        if records.is_empty() { fail(libc::EAGAIN) } else { Ok(records) }
    }

    /// Updates the expiry count of each `timerfd`, and the readiness of each `timerfd` and `signalfd`.
    pub(crate) fn refresh_event_files(&mut self) {
        if self.event_files.is_empty() {
            return;
        }
        let mut files = std::mem::take(&mut self.event_files);
        let (queue, mut changed) = (self.run_queue(), Vec::new());
        for (handle, file) in &mut files {
            let is_readable = match &mut file.source {
                SignalOrTimerState::Signals { mask, reader } => {
                    queue.has_signal(*reader) && self.pending_signals(*reader) & *mask != 0
                }
                SignalOrTimerState::Timer { countdown, expiries, cancellation, .. } => {
                    *expiries += countdown.take_expiries(self.clock.read());
                    *expiries > 0 || *cancellation == Cancellation::Pending
                }
            };
            if std::mem::replace(&mut file.is_readable, is_readable) != is_readable {
                changed.push((*handle, is_readable));
            }
        }
        drop(queue);
        for (handle, is_readable) in changed {
            self.machine.set_readiness(
                handle,
                Readiness::NONE.with(Readiness::READ, is_readable),
                Readiness::NONE,
            );
        }
        self.event_files = files;
    }

    fn add_event_file(&mut self, source: SignalOrTimerState, flags: i32) -> SyscallResult {
        check_flags(flags, O_CLOEXEC | O_NONBLOCK)?;
        let handle = self.machine.external(FileKind::Anonymous);
        self.event_files.insert(handle, SignalOrTimerFd { source, is_readable: false });
        self.add_descriptor(handle, flags)
    }

    /// Returns a mutable reference to the file's state. Also marks the file as not ready, so that edge-triggered
    /// pollers are notified the next time it becomes readable.
    fn source(&mut self, handle: FileHandle) -> SyscallResult<&mut SignalOrTimerState> {
        let Some(file) = self.event_files.get_mut(&handle) else {
            return fail(libc::EINVAL);
        };
        self.machine.set_readiness(handle, Readiness::NONE, Readiness::NONE);
        file.is_readable = false;
        Ok(&mut file.source)
    }
}
