//! Ends a guest process that runs for too long without making a system call, or that uses too much of the host's
//! memory.
//!
//! CPU time and memory use cannot be measured deterministically, so whether a program hits these limits depends on the
//! host. If it does, we report that the run could not be simulated, and do not count it as a failure of the program.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread::{Builder, JoinHandle};
use std::time::Duration;
use std::{fs, io};

use nix::sys::signal::{Signal, kill};
use nix::time::clock_getcpuclockid;
use nix::unistd::Pid;

use crate::abi::PAGE;
use crate::cpu_time::CpuAccount;

const INTERVAL: Duration = Duration::from_millis(100);

/// The signal that asks the simulator to look whether a process spins.
pub(super) const INTERRUPT: Signal = Signal::SIGURG;

/// The processor time after which a computation is first interrupted. The time doubles with each interruption.
const FIRST_INTERRUPT: Duration = Duration::from_millis(50);

/// The processor time that a guest may use between two system calls.
const MAX_TIME: Duration = Duration::from_secs(5);

/// The maximum resident memory of each guest process, in MiB.
const MAX_MEMORY_MIB: u64 = 2_048;

/// What the simulator and the watchdog's thread tell each other.
#[derive(Default)]
struct Flags {
    has_stopped: AtomicBool,
    is_overdue: AtomicBool,
}

/// Ends a guest process that uses too much of the host's CPU time or memory.
pub(super) struct Watchdog {
    flags: Arc<Flags>,
    /// The watchdog's background thread. Dropping the `Sender` tells the thread to exit.
    thread: Option<(Sender<()>, JoinHandle<Option<String>>)>,
}

impl Watchdog {
    /// Creates an inactive watchdog, for a process that is not running yet.
    pub(super) fn idle() -> Self {
        Self { flags: Arc::default(), thread: None }
    }

    pub(super) fn start(pid: Pid) -> io::Result<Self> {
        let (sender, receiver) = mpsc::channel();
        let flags = Arc::<Flags>::default();
        let shared = Arc::clone(&flags);
        let account = CpuAccount::of_this_thread();
        let thread = Builder::new().name("watchdog".into()).spawn(move || {
            let reason = watch(pid, &shared, &account, &receiver)?;
            kill(pid, Signal::SIGKILL).ok().map(|()| reason)
        })?;
        Ok(Self { flags, thread: Some((sender, thread)) })
    }

    /// Tells the watchdog that the guest has returned control to the simulator, for example by making a system call.
    /// This resets the guest's CPU time allowance.
    pub(super) fn feed(&self) {
        self.flags.has_stopped.store(true, Ordering::Relaxed);
    }

    /// Describes the time limit if the process has exceeded it. The watchdog only interrupts such a process, so that its
    /// stack can still be read.
    pub(super) fn overdue(&self) -> Option<String> {
        self.flags.is_overdue.load(Ordering::SeqCst).then(|| {
            format!(
                "it computed for {} s without a system call; it is in an infinite loop, or spins \
                 while it waits for another thread (if so, let the loop sleep or call `sched_yield`)",
                MAX_TIME.as_secs()
            )
        })
    }

    /// Stops watching. If the watchdog has killed the process, returns the reason.
    pub(super) fn stop(self) -> Option<String> {
        let (sender, thread) = self.thread?;
        drop(sender);
        thread.join().ok()?
    }
}

/// Polls the process until it exceeds its memory limit, and returns a description of that limit. Returns `None` if the process
/// exits or the watchdog is stopped.
fn watch(pid: Pid, flags: &Flags, account: &CpuAccount, end: &Receiver<()>) -> Option<String> {
    let clock = clock_getcpuclockid(pid).ok()?;
    let (mut at_last_stop, mut patience) = (Duration::ZERO, FIRST_INTERRUPT);
    let mut at_last_check = Duration::ZERO;
    while end.recv_timeout(INTERVAL) == Err(RecvTimeoutError::Timeout) {
        let used = Duration::from(clock.now().ok()?);
        account.add(used.saturating_sub(at_last_check));
        if flags.has_stopped.swap(false, Ordering::Relaxed) {
            (at_last_stop, patience) = (used, FIRST_INTERRUPT);
        }
        let computed = used.saturating_sub(at_last_stop);
        flags.is_overdue.store(computed > MAX_TIME, Ordering::SeqCst);
        if computed > patience {
            patience = MAX_TIME.min(2 * patience);
            kill(pid, INTERRUPT).ok()?;
        }
        // Most processes are idle, and reading their memory use is the expensive part.
        let has_run = std::mem::replace(&mut at_last_check, used) != used;
        if has_run && resident_pages(pid).is_some_and(|pages| (pages * PAGE) >> 20 > MAX_MEMORY_MIB)
        {
            return Some(format!("it uses more than {} GiB of memory", MAX_MEMORY_MIB >> 10));
        }
    }
    None
}

pub(super) fn resident_pages(pid: Pid) -> Option<u64> {
    fs::read_to_string(format!("/proc/{pid}/statm")).ok()?.split(' ').nth(1)?.parse().ok()
}
