//! Schedules threads, and advances simulated time.
//!
//! Computation takes no simulated time, and each system call takes one microsecond. After a system call, the scheduler
//! may randomly switch to another thread, or stall the current thread for up to 8 ms to mimic a busy host. These stalls
//! allow two requests to be handled concurrently even if they arrive milliseconds apart.

mod computation;
mod endless;
mod run_queue;
mod step;

use std::collections::BTreeSet;

use sim_core::Time;
use sim_core::internal::hash::content;
use sim_core::internal::rng::RngKey;
use sim_os::{FileHandle, ResourceLimit};
use sim_text::words::grouped;

pub(crate) use self::endless::EndlessSteps;
pub(crate) use self::run_queue::ThreadTable;
use crate::abi::{MICROSECOND, MILLISECOND, SECOND};
use crate::guest::{Guest, JobExit};
use crate::names;
use crate::termination::{SyscallError, SyscallResult, Termination, fail};
use crate::thread::{Thread, Tid, WaitCondition};

pub(crate) const CALL_TIME: u64 = MICROSECOND;

/// The maximum time that a guest program may run in one simulation step. During a step, the guest's clock advances but
/// the simulation's clock does not, so this also limits how far the two clocks can diverge.
const QUANTUM: u64 = 100 * MICROSECOND;

/// The delay that is added to every timeout. This is Linux's default timer slack; see `PR_SET_TIMERSLACK`.
const TIMER_SLACK: u64 = 50 * MICROSECOND;

/// The delay that is added to every timeout in a server. It is larger than the default because a busy Go runtime
/// repeatedly sleeps for 20 µs, and those sleeps would otherwise make up most of its system calls.
const SERVER_TIMER_SLACK: u64 = MILLISECOND;

/// The maximum number of system calls per second of simulated time.
const MAX_CALLS: u64 = 500_000;

/// The number of seconds over which a server's calls are averaged. RabbitMQ exceeds the limit while it loads its modules.
const SERVER_CALL_WINDOW: u64 = 4;

/// After each system call, the running thread is preempted with probability `1 / SWITCH_ODDS`.
const SWITCH_ODDS: u64 = 8;

/// After each system call, a thread stalls with probability 1/N. Each guest picks its N at random from this list, where
/// 0 means that its threads never stall.
const STALL_ODDS: [u64; 3] = [0, 256, 32];

/// The initial and maximum delay for a thread that yields, or that polls and finds nothing ready.
///
/// The delay grows by 1/16 each time, and is reset when the thread blocks or transfers data. A busy-wait loop therefore
/// makes few system calls, and waits at most 1/16 longer than necessary.
const FIRST_SPIN: u64 = 100;
const LONGEST_SPIN: u64 = 8 * MILLISECOND;

/// A thread that shares no memory and only yields is not waiting for another. Free-threaded Python 3.13 does so thousands of times
/// while it imports modules. The number is limited, because a thread could be waiting for a signal or for the clock.
const FREE_YIELDS: u32 = 20_000;

/// The delay to which spinning threads return when their process looks up a new path.
const HAND_OVER_SPIN: u64 = 100 * MICROSECOND;

/// The last delay for a thread that spins without a system call. Together with the earlier ones, it makes two seconds.
const LONGEST_PREEMPTION: u64 = 1_024 * MILLISECOND;

/// Describes a thread that has spun for as long as it may.
pub(crate) fn endless_loop() -> Termination {
    let why = "it stayed in a loop without a system call for two simulated seconds; the loop is \
               infinite, or should sleep while it waits for another thread";
    Termination::Unsupported(why.into())
}

/// Slows down a thread that keeps running without blocking or transferring data.
#[derive(Default)]
pub(crate) struct BusyWaitBackoff {
    /// The number of system calls since the backoff was last reset. Each call is delayed by this many nanoseconds, so
    /// that simulated time keeps advancing while a thread loops.
    calls: u64,
    /// The delay after the last yield or unsuccessful poll.
    spin: u64,
    /// Whether the current call is a yield or an unsuccessful poll.
    is_spinning: bool,
    /// How often the thread has been found in a loop since its last system call.
    preemptions: u32,
    /// The time that the thread has spent at the traps of loops.
    pub(crate) loop_time: u64,
    /// The hashes of the paths that the thread has looked up.
    paths: BTreeSet<u64>,
    computation: computation::ComputationEstimate,
}

impl BusyWaitBackoff {
    /// Returns how long to suspend a thread that spins without a system call. Finding such a loop takes a long time on
    /// the host, so the delay doubles each time.
    fn preempt(&mut self) -> Result<u64, Termination> {
        self.preemptions += 1;
        match MILLISECOND << self.preemptions {
            delay @ ..=LONGEST_PREEMPTION => Ok(delay),
            _ => Err(endless_loop()),
        }
    }

    /// Records a system call, and returns how long the thread must wait before it continues.
    fn delay(&mut self) -> u64 {
        self.calls += 1;
        let mut delay = self.calls.min(MILLISECOND).max(self.computation.take_charge());
        if std::mem::take(&mut self.is_spinning) {
            self.spin = (self.spin + self.spin / 16 + FIRST_SPIN).min(LONGEST_SPIN);
            delay = delay.max(self.spin);
        }
        delay / MICROSECOND * MICROSECOND
    }
}

/// The state of a guest's deterministic thread scheduler.
pub(crate) struct Scheduler {
    key: RngKey,
    stall_odds: u64,
    pub(crate) timer_slack: u64,
    /// The time of the current simulation step, and how many random numbers have been drawn at that time.
    moment: u64,
    draws: u64,
    /// The number of system calls made in the current window of simulated time, and that window's length in seconds.
    calls: u64,
    call_window: u64,
    /// Whether the current thread has called `sched_yield`.
    yields: bool,
    /// The number of futex waits so far, which is used to wake waiters in FIFO order.
    pub(crate) futex_waits: u64,
    /// Whether a step ends as soon as the machine has had an effect.
    stops_after_effect: bool,
}

impl Scheduler {
    pub(crate) fn new(salt: u64, is_server: bool) -> Self {
        let key = RngKey::new(salt);
        let stall_odds = STALL_ODDS[key.draw().below(STALL_ODDS.len() as u64) as usize];
        let timer_slack = if is_server { SERVER_TIMER_SLACK } else { TIMER_SLACK };
        Self {
            key,
            stall_odds,
            timer_slack,
            moment: 0,
            draws: 0,
            calls: 0,
            call_window: if is_server { SERVER_CALL_WINDOW } else { 1 },
            yields: false,
            futex_waits: 0,
            stops_after_effect: false,
        }
    }

    pub(crate) const fn begin_step(&mut self, moment: u64) {
        let window = self.call_window * SECOND;
        if moment / window != self.moment / window {
            self.calls = 0;
        }
        if moment != self.moment {
            (self.moment, self.draws) = (moment, 0);
        }
    }

    /// Returns a random number below `bound`. The number is derived from the current time and not from the random
    /// numbers used in earlier steps, so removing an earlier fault or request does not change it.
    pub(crate) fn draw(&mut self, bound: u64) -> u64 {
        self.draws += 1;
        self.key.about_both(self.moment, self.draws).draw().below(bound)
    }

    /// Returns a random number without advancing `draw`, since it is only used if the thread turns out to spin.
    fn spin_choice(&self, now: u64) -> u64 {
        self.key.about_both(now, 0).draw().below(u32::MAX.into())
    }

    /// Returns the result of `rdrand`.
    pub(crate) fn random_word(&mut self) -> u64 {
        self.draw(u64::MAX)
    }

    fn stall(&mut self) -> u64 {
        if self.stall_odds == 0 || self.draw(self.stall_odds) > 0 {
            return 0;
        }
        let longest = (16 * MICROSECOND) << self.draw(10);
        self.draw(longest)
    }

    fn count_call(&mut self) -> Result<(), Termination> {
        self.calls += 1;
        if self.calls <= self.call_window * MAX_CALLS {
            return Ok(());
        }
        Err(Termination::Failed(format!(
            "it exceeded the limit of {} system calls per simulated second; it appears to loop forever",
            grouped(MAX_CALLS)
        )))
    }
}

/// The main loop that runs the guest's threads.
impl Guest {
    /// Runs the guest until all of its threads are blocked, its time slice for this step expires, a job exits, or a write is
    /// half done. Do not call this method again after it has returned an error.
    pub fn run(&mut self) -> Result<Option<JobExit>, Termination> {
        let (end, mut exit) = (self.clock.now + QUANTUM, None);
        self.settle()?;
        while exit.is_none()
            && let Some(next) = self.deadline().map(Time::as_nanos).filter(|next| *next < end)
        {
            self.clock.now = next;
            self.fire_timers();
            exit = self.end_overdue_job();
            if exit.is_none()
                && let Some(tid) = self.choose_thread()
            {
                self.current = tid;
                self.switch_to(self.thread().pid);
                if let Err(end) = self.with_own_clocks(Self::step) {
                    exit = self.end_process(end)?;
                }
            }
            self.settle()?;
            if self.is_in_write() || self.scheduler.stops_after_effect && self.has_effects() {
                break;
            }
        }
        debug_assert!(self.is_run_queue_exact());
        self.machine.fs().set_caller(None);
        self.sockets.network.plan_timer();
        // Copy changes in memory-mapped files to the file system, because they must survive if the process is killed.
        // This can be put off until the machine has an externally visible effect. Until then, losing the changes is
        // indistinguishable from the process having been killed slightly earlier.
        if self.has_effects() {
            self.write_back_mappings()?;
        }
        Ok(exit)
    }

    /// Sets whether [`run`](Self::run) returns after each system call that has an effect, so that a fault can fall between any two.
    pub const fn stop_after_each_effect(&mut self, stops: bool) {
        self.scheduler.stops_after_effect = stops;
    }

    fn has_effects(&self) -> bool {
        self.machine.has_effects() || !self.sockets.outgoing.is_empty()
    }

    /// Brings sockets, event files and shared memory up to date after a system call, an incoming packet or a timer
    /// expiry.
    fn settle(&mut self) -> Result<(), Termination> {
        // Files that arrived on a Unix socket are closed if the receiver did not ask for them.
        self.sockets.received_files.drain(..).for_each(|file| self.machine.release(file));
        self.close_released_files();
        self.sockets.settle(&mut self.machine, Time::from_nanos(self.clock.now));
        self.refresh_event_files();
        self.send_io_signals();
        self.settle_aio()?;
        self.wake_file_waiters();
        self.release_unmapped()
    }

    /// Closes the sockets and event files that have lost their last descriptor.
    pub(crate) fn close_released_files(&mut self) {
        while let Some(handle) = self.machine.next_closed() {
            self.event_files.remove(&handle);
            self.sockets.close(&mut self.machine, handle);
        }
    }

    fn wake_file_waiters(&mut self) {
        while let Some(tid) = self.machine.next_woken() {
            self.machine.stop_waiting(tid);
            if let Some(thread) = self.threads.get_mut(&tid)
                && let Some(wait @ (WaitCondition::Files | WaitCondition::Change(_))) =
                    &mut thread.call.wait
            {
                *wait = WaitCondition::Woken;
            }
        }
    }

    /// Returns when the guest next needs to run if it receives no input, or `None` if it is blocked indefinitely.
    #[must_use]
    pub fn deadline(&self) -> Option<Time> {
        let threads = self.run_queue().next_time(self.clock.now);
        if threads == Some(self.clock.now) || self.machine.has_woken() {
            return Some(Time::from_nanos(self.clock.now));
        }
        let threads = threads.into_iter();
        let now = self.clock.read();
        let timers = self.processes().filter_map(|process| process.timers.next(now));
        let files = self.event_files.values().filter_map(|file| file.deadline(now));
        let network = self.sockets.network.timer().map(Time::as_nanos);
        let others = files.chain(network).chain(self.aio_deadline()).chain(self.child_deadline());
        let next = threads.chain(timers).chain(others).min()?;
        Some(Time::from_nanos(next.max(self.clock.now)))
    }

    /// Returns the time at which a thread becomes runnable, or `None` if it is blocked indefinitely.
    pub(crate) fn ready_at(&self, tid: Tid, thread: &Thread) -> Option<u64> {
        let is_interrupted = || self.due_signals_of(tid, thread) != 0;
        let is_over = match thread.call.wait {
            None | Some(WaitCondition::Woken) => true,
            Some(WaitCondition::Disk(seen)) => seen != self.machine.changes(),
            Some(WaitCondition::Change(seen)) => seen != self.machine.changes() || is_interrupted(),
            Some(WaitCondition::Signals(set)) => {
                self.pending_signals(tid) & set != 0 || is_interrupted()
            }
            Some(
                WaitCondition::Time
                | WaitCondition::Files
                | WaitCondition::Child
                | WaitCondition::Futex { .. },
            ) => is_interrupted(),
            Some(WaitCondition::Vfork(_)) => false,
        };
        let ready = if is_over { Some(thread.not_before) } else { thread.call.deadline };
        ready.map(|at| at.max(thread.paused_until))
    }

    fn choose_thread(&mut self) -> Option<Tid> {
        if let Some(tid) = self.divided_write.take()
            && self.run_queue().ready.contains(&tid)
        {
            return Some(tid);
        }
        let yields = std::mem::take(&mut self.scheduler.yields);
        let (count, own) = match &self.run_queue().ready[..] {
            [] => return None,
            [only] => return Some(*only),
            ready => (ready.len(), ready.binary_search(&self.current).ok()),
        };
        let queue = self.run_queue();
        let candidates = queue.ready.iter().filter(|tid| !yields || **tid != self.current);
        if let Some(tid) = self.pauses.most_urgent(candidates.copied()) {
            return Some(tid);
        }
        drop(queue);
        if own.is_some() && !yields && self.scheduler.draw(SWITCH_ODDS) > 0 {
            return Some(self.current);
        }
        // Choose among the other threads.
        let index = self.scheduler.draw((count - usize::from(own.is_some())) as u64) as usize;
        Some(self.run_queue().ready[index + usize::from(own.is_some_and(|own| own <= index))])
    }

    /// Loads the current thread's floating-point and vector registers into the traced process, saving those of the
    /// previous thread.
    pub(crate) fn load_thread(&mut self) -> Result<(), Termination> {
        let previous = self.tracee.loaded.replace(Some(self.current));
        if previous == Some(self.current) {
            return Ok(());
        }
        let saved = self.tracee.swap_extended_state(&self.thread().extended)?;
        if let Some(previous) = previous.and_then(|tid| self.threads.get_mut(&tid)) {
            previous.extended = saved;
        }
        Ok(())
    }

    fn attempt_call(&mut self) -> Result<(), Termination> {
        self.leave_wait_queues();
        let reply = self.dispatch();
        if self.finish_call(reply)? {
            self.leave_wait_queues();
            self.delay_thread();
        }
        Ok(())
    }

    fn leave_wait_queues(&mut self) {
        if std::mem::take(&mut self.thread_mut().is_in_wait_queues) {
            self.machine.stop_waiting(self.current);
        }
    }

    /// Passes the result of a system call to the current thread. Returns `false` if the thread has blocked or exited.
    fn finish_call(&mut self, reply: SyscallResult) -> Result<bool, Termination> {
        if self.options.trace_calls {
            self.trace_call(&reply);
        }
        self.report_call(&reply);
        self.note_reply(&reply);
        let thread = self.threads.get_mut(&self.current).expect("the current thread exists");
        if !matches!(reply, Err(SyscallError::Wait(_))) {
            thread.previous_call = Some((thread.registers.orig_rax, thread.registers.rdi));
        }
        thread.registers.rax = match reply {
            Ok(value) => value,
            Err(SyscallError::Errno(errno) | SyscallError::Declined(errno, _)) => {
                i64::from(-errno).cast_unsigned()
            }
            Err(SyscallError::Restart) => {
                // Rewind over the two-byte `syscall` instruction, so that it is executed again.
                thread.registers.rip -= 2;
                thread.registers.orig_rax
            }
            Err(SyscallError::Wait(wait)) => {
                (thread.call.wait, thread.backoff) = (Some(wait), BusyWaitBackoff::default());
                thread.call.files.retain(&mut self.machine);
                return Ok(false);
            }
            Err(SyscallError::ThreadExit) => {
                self.threads.remove(&self.current);
                return Ok(false);
            }
            Err(SyscallError::Unsupported(option)) => return Err(self.not_simulated(&option)),
            Err(SyscallError::UnsupportedFlags(flags)) => {
                return Err(self.not_simulated(&names::with_flags(self.call(), flags)));
            }
            Err(SyscallError::Termination(end)) => return Err(end),
        };
        std::mem::take(&mut thread.call).files.release(&mut self.machine);
        self.restore_mask_unless_interrupted();
        Ok(true)
    }

    /// Sets the time at which the current thread may resume after a system call. The delay consists of an occasional
    /// random stall plus the thread's busy-wait backoff.
    fn delay_thread(&mut self) {
        // A stall would act like a further change of priority.
        let may_stall = self.threads.len() > 1 && !self.pauses.has_priorities();
        let stall = if may_stall { self.scheduler.stall() } else { 0 };
        let now = self.clock.now;
        let thread = self.thread_mut();
        let busy = thread.backoff.delay();
        thread.not_before = now + stall + busy;
        thread.cpu_time += CALL_TIME + busy;
        self.process.cpu_time += CALL_TIME + busy;
        self.fire_cpu_timers();
    }
}

/// Blocking helpers for system call implementations.
impl Guest {
    /// Adds the current thread to the wait queues of `files`, and returns the condition with which its call must block.
    pub(crate) fn change_of(&mut self, files: &[FileHandle]) -> WaitCondition {
        self.thread_mut().is_in_wait_queues = true;
        files.iter().for_each(|file| self.machine.wait_for(self.current, *file));
        WaitCondition::Files
    }

    /// Returns a wait condition for the events that have no wait queue: a change of a lock, a completed sync, the last
    /// close of a file, and [`note_change`](sim_os::Machine::note_change).
    pub(crate) const fn any_change(&self) -> WaitCondition {
        WaitCondition::Change(self.machine.changes())
    }

    /// Blocks the current system call with no timeout. If a signal interrupts the call and the signal's handler was
    /// installed with `SA_RESTART`, the call is restarted.
    pub(crate) fn block(&self, wait: WaitCondition) -> SyscallError {
        match self.interrupting_handler_restarts() {
            None => SyscallError::Wait(wait),
            Some(true) => SyscallError::Restart,
            Some(false) => SyscallError::Errno(libc::EINTR),
        }
    }

    /// Blocks the current system call, and returns `Ok` once the optional timeout expires. The timeout is measured from
    /// when the call first blocked. If a signal interrupts the call, it always fails with `EINTR`, even if the handler
    /// was installed with `SA_RESTART`.
    pub(crate) fn sleep(&mut self, wait: WaitCondition, timeout: Option<u64>) -> SyscallResult<()> {
        let (now, slack) = (self.clock.now, self.scheduler.timer_slack);
        if self.thread().call.wait.is_none() {
            if timeout == Some(0) && self.due_signals() == 0 {
                self.note_empty_poll();
                return Ok(());
            }
            // Treat a timeout of a century or more as infinite, so that the deadline cannot overflow.
            let timeout = timeout.filter(|timeout| *timeout < 100 * 365 * 86_400 * SECOND);
            self.thread_mut().call.deadline = timeout.map(|timeout| now + timeout + slack);
        }
        if self.thread().call.deadline.is_some_and(|deadline| deadline <= now) {
            return Ok(self.machine.charge(ResourceLimit::WakeUps, 1)?);
        }
        if self.due_signals() == 0 { Err(SyscallError::Wait(wait)) } else { fail(libc::EINTR) }
    }

    /// Returns the number of nanoseconds until the current system call times out, or `None` if it has no timeout.
    pub(crate) fn time_left(&self) -> Option<u64> {
        let deadline = self.thread().call.deadline?;
        Some(deadline.saturating_sub(self.clock.now + self.scheduler.timer_slack))
    }

    /// Records that the current thread polled without finding anything ready.
    pub(crate) fn note_empty_poll(&mut self) {
        self.thread_mut().backoff.is_spinning = true;
    }

    /// Records that the current thread looks up a path. A new path is progress, whereas a repeated one may be a poll.
    ///
    /// Erlang hands each lookup to another thread, and both yield while they wait. With the full delay for every
    /// hand-over, searching a long code path would take half a minute.
    pub(crate) fn note_lookup(&mut self, path: &str) {
        if self.thread_mut().backoff.paths.insert(content(path)) {
            let slowed = self
                .threads
                .select_mut(|_, it| it.pid == self.process.pid && it.backoff.spin > HAND_OVER_SPIN);
            slowed.for_each(|thread| thread.backoff.spin = HAND_OVER_SPIN);
        }
    }

    pub(crate) fn sched_yield(&mut self) -> SyscallResult {
        self.scheduler.yields = true;
        let previous = self.thread().previous_call.map(|(number, _)| number.cast_signed());
        if previous == Some(libc::SYS_sched_yield)
            && self.thread().free_yields < FREE_YIELDS
            && !self.shares_memory()
        {
            self.thread_mut().free_yields += 1;
        } else {
            self.note_empty_poll();
        }
        Ok(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_may_be_busy_for_a_while_but_not_forever() {
        let busy_seconds = |is_server| {
            let mut scheduler = Scheduler::new(0, is_server);
            (0..8).position(|second| {
                scheduler.begin_step(second * SECOND);
                (0..SECOND / CALL_TIME).any(|_| scheduler.count_call().is_err())
            })
        };
        assert_eq!([false, true].map(busy_seconds), [Some(0), Some(2)]);
    }

    #[test]
    fn spinning_costs_few_calls_and_does_not_slow_the_work_after_it() {
        let (mut backoff, mut waited, mut calls) = (BusyWaitBackoff::default(), 0, 0);
        while waited < SECOND {
            backoff.is_spinning = true;
            let delay = backoff.delay();
            assert!(delay <= waited / 16 + 20 * MICROSECOND, "{delay} after {waited}");
            (waited, calls) = (waited + delay, calls + 1);
        }
        assert!(calls < 300, "{calls}");
        assert_eq!(backoff.delay(), 0);
    }
}
