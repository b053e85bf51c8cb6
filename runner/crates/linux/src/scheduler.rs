//! Which thread runs next, and how much simulated time passes.
//!
//! Computing takes no simulated time, and each system call takes a microsecond. After a call, the
//! seed may switch to another thread, or stall the thread for up to 8 ms as a busy host would.
//! Stalls make the handling of requests overlap even if they arrive milliseconds apart.

use sim_core::Time;
use sim_core::rng::Key;
use sim_os::Limit;
use sim_text::words::grouped;
use syscalls::Sysno;

use crate::abi::{MICROSECOND, MILLISECOND, SECOND};
use crate::calls::event_files::EventFile;
use crate::end::{Abort, End, Reply, fail};
use crate::guest::{Exit, Guest};
use crate::thread::{Call, Thread, Tid, Wait};
use crate::tracee::Stop;

pub(crate) const CALL_TIME: u64 = MICROSECOND;

/// A step of the simulation is one instant, so the guest's clock runs ahead during it. After this
/// much time, the step ends and the simulation catches up.
const QUANTUM: u64 = 100 * MICROSECOND;

/// Linux lets a timeout expire this much later; see `PR_SET_TIMERSLACK`.
const TIMER_SLACK: u64 = 50 * MICROSECOND;

/// The slack on the machine of a server. Go's runtime sleeps for 20 µs at a time whenever it is busy,
/// which would otherwise account for most of its calls.
const SERVER_TIMER_SLACK: u64 = MILLISECOND;

/// The calls that a guest may make in each second of simulated time.
const MOST_CALLS: u64 = 500_000;

/// A thread that could continue is replaced after one call in this many.
const SWITCH_ODDS: u64 = 8;

/// The odds of a stall after a call. Each process draws one of these, and 0 means never.
const STALL_ODDS: [u64; 3] = [0, 256, 32];

/// The first and the longest delay after a call that yields or polls in vain.
///
/// Each further such call is delayed by a sixteenth more, until the thread waits or transfers data. A
/// loop that waits without blocking therefore costs few calls, and oversleeps by at most a sixteenth.
const FIRST_SPIN: u64 = 100;
const LONGEST_SPIN: u64 = 8 * MILLISECOND;

/// What a thread has done since it last waited or transferred data.
#[derive(Default)]
pub(crate) struct Idleness {
    /// The number of calls. Each is delayed by this many nanoseconds, so that any loop lets time pass.
    calls: u64,
    /// The delay after its last call that yielded or polled in vain.
    spin: u64,
    /// The current call has yielded or polled in vain.
    is_spinning: bool,
}

impl Idleness {
    /// Counts a call, and returns the time until the thread continues.
    fn delay(&mut self) -> u64 {
        self.calls += 1;
        let mut delay = self.calls.min(MILLISECOND);
        if std::mem::take(&mut self.is_spinning) {
            self.spin = (self.spin + self.spin / 16 + FIRST_SPIN).min(LONGEST_SPIN);
            delay = delay.max(self.spin);
        }
        delay / MICROSECOND * MICROSECOND
    }
}

pub(crate) struct Scheduler {
    key: Key,
    stall_odds: u64,
    timer_slack: u64,
    /// The time of the current step, and the number of draws at that time.
    moment: u64,
    draws: u64,
    /// The number of calls in the current second.
    calls: u64,
    /// The current thread has offered the processor to others.
    yields: bool,
    /// The number of waits for a futex so far.
    pub(crate) futex_waits: u64,
}

impl Scheduler {
    pub(crate) fn new(salt: u64, is_server: bool) -> Self {
        let key = Key::new(salt);
        let stall_odds = STALL_ODDS[key.draw().below(STALL_ODDS.len() as u64) as usize];
        let timer_slack = if is_server { SERVER_TIMER_SLACK } else { TIMER_SLACK };
        Self {
            key,
            stall_odds,
            timer_slack,
            moment: 0,
            draws: 0,
            calls: 0,
            yields: false,
            futex_waits: 0,
        }
    }

    pub(crate) const fn begin_step(&mut self, moment: u64) {
        if moment / SECOND != self.moment / SECOND {
            self.calls = 0;
        }
        if moment != self.moment {
            (self.moment, self.draws) = (moment, 0);
        }
    }

    /// A number below `bound`. It depends on the moment and not on earlier steps, so removing a
    /// fault or a request leaves the choices at other moments as they were.
    fn draw(&mut self, bound: u64) -> u64 {
        self.draws += 1;
        self.key.about_both(self.moment, self.draws).draw().below(bound)
    }

    fn stall(&mut self) -> u64 {
        if self.stall_odds == 0 || self.draw(self.stall_odds) > 0 {
            return 0;
        }
        let longest = (16 * MICROSECOND) << self.draw(10);
        self.draw(longest)
    }

    fn count_call(&mut self) -> Result<(), End> {
        self.calls += 1;
        if self.calls <= MOST_CALLS {
            return Ok(());
        }
        Err(End::Failed(format!(
            "it exceeded the limit of {} system calls per simulated second; it appears to loop forever",
            grouped(MOST_CALLS)
        )))
    }
}

/// Running.
impl Guest {
    /// Runs the guest until all of its threads wait, the step's time is used up, or a job ends. It must
    /// not be called again after an error.
    pub fn run(&mut self) -> Result<Option<Exit>, End> {
        let (end, mut exit) = (self.clock.now + QUANTUM, None);
        self.settle()?;
        while exit.is_none()
            && let Some(next) = self.deadline().map(Time::as_nanos).filter(|next| *next < end)
        {
            self.clock.now = next;
            self.fire_timers();
            if let Some(tid) = self.choose_thread() {
                self.current = tid;
                self.switch_to(self.thread().pid);
                if let Err(end) = self.step() {
                    exit = self.end_process(end)?;
                }
            }
            self.settle()?;
        }
        self.sockets.network.plan_timer();
        // A kill must keep what was written to mapped files. As long as nothing has left the machine,
        // nobody can tell that from a slightly earlier kill, so the comparison can wait until then.
        if self.machine.has_effects() || !self.sockets.outgoing.is_empty() {
            self.write_back_mappings()?;
        }
        Ok(exit)
    }

    /// Carries out the consequences of a call, a packet or a timer.
    fn settle(&mut self) -> Result<(), End> {
        while let Some(handle) = self.machine.next_closed() {
            self.event_files.remove(&handle);
            self.sockets.close(&mut self.machine, handle);
        }
        self.sockets.settle(&mut self.machine, Time::from_nanos(self.clock.now));
        self.refresh_event_files();
        self.release_unmapped()
    }

    /// The time at which the guest continues if it receives nothing before then.
    #[must_use]
    pub fn deadline(&self) -> Option<Time> {
        let threads = self.threads.iter().filter_map(|(tid, thread)| self.ready_at(*tid, thread));
        let timers = self.processes().filter_map(|process| process.timers.next());
        let files = self.event_files.values().filter_map(EventFile::deadline);
        let network = self.sockets.network.timer().map(Time::as_nanos);
        let next = threads.chain(timers).chain(files).chain(network).min()?;
        Some(Time::from_nanos(next.max(self.clock.now)))
    }

    /// The time from which a thread can run, unless it needs something else to happen first.
    fn ready_at(&self, tid: Tid, thread: &Thread) -> Option<u64> {
        let is_interrupted = || self.due_signals_of(tid, thread) != 0;
        let is_over = match thread.call.wait {
            None | Some(Wait::Woken) => true,
            Some(Wait::Disk(seen)) => seen != self.machine.changes(),
            Some(Wait::Change(seen)) => seen != self.machine.changes() || is_interrupted(),
            Some(Wait::Signals(set)) => self.pending_signals(tid) & set != 0 || is_interrupted(),
            Some(Wait::Time | Wait::Child | Wait::Futex { .. }) => is_interrupted(),
            Some(Wait::Vfork(_)) => false,
        };
        if is_over { Some(thread.not_before) } else { thread.call.deadline }
    }

    fn choose_thread(&mut self) -> Option<Tid> {
        let is_ready = |(tid, thread): &(&Tid, &Thread)| {
            self.ready_at(**tid, thread).is_some_and(|at| at <= self.clock.now)
        };
        let mut ready: Vec<Tid> = self.threads.iter().filter(is_ready).map(|it| *it.0).collect();
        let yields = std::mem::take(&mut self.scheduler.yields);
        if ready.len() < 2 {
            return ready.pop();
        }
        if ready.contains(&self.current) && !yields && self.scheduler.draw(SWITCH_ODDS) > 0 {
            return Some(self.current);
        }
        ready.retain(|tid| *tid != self.current);
        Some(ready[self.scheduler.draw(ready.len() as u64) as usize])
    }

    /// Retries the call in which the current thread waits, or runs it to its next one.
    fn step(&mut self) -> Result<(), End> {
        if self.process.signals.is_killed() {
            return Err(End::Killed(libc::SIGKILL));
        }
        if self.thread().call.wait.is_some() {
            return self.attempt_call();
        }
        self.load_thread()?;
        self.deliver_signals()?;
        self.update_vdso()?;
        loop {
            self.scheduler.count_call()?;
            let thread = self.threads.get_mut(&self.current).expect("it was chosen");
            match self.tracee.run(&mut thread.registers)? {
                Stop::Call => {}
                Stop::Fault { signal, code, address } => {
                    self.clock.now += CALL_TIME;
                    if !(signal == libc::SIGSEGV && self.emulate_instruction()) {
                        self.deliver_fault(signal, code, address)?;
                    }
                    self.delay_thread();
                    return Ok(());
                }
            }
            // How often an allocator asks for memory depends on details such as the length of a
            // path. So that these do not change the schedule, such calls are invisible to it.
            let is_invisible = matches!(
                Sysno::new(thread.registers.orig_rax as usize),
                Some(Sysno::brk | Sysno::mmap | Sysno::munmap | Sysno::mremap | Sysno::mprotect)
            );
            if !is_invisible {
                self.clock.now += CALL_TIME;
                return self.attempt_call();
            }
            let reply = self.dispatch();
            self.finish_call(reply)?;
        }
    }

    /// Puts the current thread's extended registers into the processor.
    pub(crate) fn load_thread(&mut self) -> Result<(), End> {
        let previous = self.tracee.loaded.replace(Some(self.current));
        if previous == Some(self.current) {
            return Ok(());
        }
        if let Some(previous) = previous.and_then(|tid| self.threads.get_mut(&tid)) {
            previous.extended = self.tracee.extended_state()?;
        }
        self.tracee.set_extended_state(&self.thread().extended)
    }

    fn attempt_call(&mut self) -> Result<(), End> {
        let reply = self.dispatch();
        if self.finish_call(reply)? {
            self.delay_thread();
        }
        Ok(())
    }

    /// Gives the current thread the result of its call, and says whether the thread continues.
    fn finish_call(&mut self, reply: Reply) -> Result<bool, End> {
        if self.options.trace_calls {
            self.trace_call(&reply);
        }
        let thread = self.thread_mut();
        thread.registers.rax = match reply {
            Ok(value) => value,
            Err(Abort::Errno(errno)) => i64::from(-errno).cast_unsigned(),
            Err(Abort::Restart) => {
                // The length of the `syscall` instruction.
                thread.registers.rip -= 2;
                thread.registers.orig_rax
            }
            Err(Abort::Wait(wait)) => {
                (thread.call.wait, thread.idleness) = (Some(wait), Idleness::default());
                return Ok(false);
            }
            Err(Abort::ThreadExit) => {
                self.threads.remove(&self.current);
                return Ok(false);
            }
            Err(Abort::Unsupported(option)) => {
                let call = format!("`{}` {option}", self.call_name());
                return Err(End::Unsupported(format!(
                    "it called {}, which is not simulated",
                    call.trim_end()
                )));
            }
            Err(Abort::End(end)) => return Err(end),
        };
        thread.call = Call::default();
        self.restore_mask_unless_interrupted();
        Ok(true)
    }

    /// Decides when the current thread continues after a call.
    fn delay_thread(&mut self) {
        let stall = if self.threads.len() > 1 { self.scheduler.stall() } else { 0 };
        let now = self.clock.now;
        let thread = self.thread_mut();
        thread.not_before = now + stall + thread.idleness.delay();
    }
}

/// Waiting, for the implementations of calls.
impl Guest {
    /// The wait of a call that depends on an open file.
    pub(crate) const fn any_change(&self) -> Wait {
        Wait::Change(self.machine.changes())
    }

    /// Waits without a timeout, in a call that a handler with `SA_RESTART` resumes.
    pub(crate) fn block(&self, wait: Wait) -> Abort {
        match self.interrupting_handler_restarts() {
            None => Abort::Wait(wait),
            Some(true) => Abort::Restart,
            Some(false) => Abort::Errno(libc::EINTR),
        }
    }

    /// Waits in a call that is never resumed after a signal. Returns `Ok` once the timeout, which
    /// counts from the first attempt, has passed.
    pub(crate) fn sleep(&mut self, wait: Wait, timeout: Option<u64>) -> Reply<()> {
        let (now, slack) = (self.clock.now, self.scheduler.timer_slack);
        if self.thread().call.wait.is_none() {
            if timeout == Some(0) && self.due_signals() == 0 {
                self.polled_in_vain();
                return Ok(());
            }
            // A century is as good as forever, and later times would overflow.
            let timeout = timeout.filter(|timeout| *timeout < 100 * 365 * 86_400 * SECOND);
            self.thread_mut().call.deadline = timeout.map(|timeout| now + timeout + slack);
        }
        if self.thread().call.deadline.is_some_and(|deadline| deadline <= now) {
            return Ok(self.machine.charge(Limit::WakeUps, 1)?);
        }
        if self.due_signals() == 0 { Err(Abort::Wait(wait)) } else { fail(libc::EINTR) }
    }

    /// The time until the current call times out.
    pub(crate) fn time_left(&self) -> Option<u64> {
        let deadline = self.thread().call.deadline?;
        Some(deadline.saturating_sub(self.clock.now + self.scheduler.timer_slack))
    }

    /// Records that the current thread found nothing to do, and did not wait.
    pub(crate) fn polled_in_vain(&mut self) {
        self.thread_mut().idleness.is_spinning = true;
    }

    pub(crate) fn sched_yield(&mut self) -> Reply {
        self.scheduler.yields = true;
        self.polled_in_vain();
        Ok(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spinning_costs_few_calls_and_does_not_slow_the_work_after_it() {
        let (mut idleness, mut waited, mut calls) = (Idleness::default(), 0, 0);
        while waited < SECOND {
            idleness.is_spinning = true;
            let delay = idleness.delay();
            assert!(delay <= waited / 16 + 20 * MICROSECOND, "{delay} after {waited}");
            (waited, calls) = (waited + delay, calls + 1);
        }
        assert!(calls < 300, "{calls}");
        assert_eq!(idleness.delay(), 0);
    }
}
