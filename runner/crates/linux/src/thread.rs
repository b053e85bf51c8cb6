//! The threads of guest programs. Each is represented by a set of saved registers, and has no host thread of its own.

use std::cell::RefCell;

use sim_os::{DescriptorTable, FileHandle, Machine, SyncTicket};

use crate::address_space::{MemoryBacking, MemoryLocation};
use crate::calls::settings::ThreadSettings;
use crate::calls::signals::ThreadSignals;
use crate::pauses::ThreadPauses;
use crate::scheduler::BusyWaitBackoff;
use crate::tracee::Registers;

/// A thread ID. The main thread's ID is also the process ID.
pub(crate) type Tid = u32;

pub(crate) struct Thread {
    /// The ID of the owning process.
    pub(crate) pid: Tid,
    pub(crate) registers: Registers,
    /// The saved floating-point and vector registers, valid while another thread is running.
    pub(crate) extended: Vec<u8>,
    /// The state of the system call in progress.
    pub(crate) call: SyscallState,
    /// The number and the first argument of the thread's previous system call.
    pub(crate) previous_call: Option<(u64, u64)>,
    /// Whether the latest attempt of that call has joined any wait queues.
    pub(crate) is_in_wait_queues: bool,
    /// The thread does not run before this time, as if the host had descheduled it.
    pub(crate) not_before: u64,
    /// Until this time, not even a timeout wakes the thread.
    pub(crate) paused_until: u64,
    pub(crate) backoff: BusyWaitBackoff,
    /// The time that the thread has spent in system calls and busy waiting. Computing takes no time.
    pub(crate) cpu_time: u64,
    /// The futex to clear and wake when the thread exits, or 0.
    pub(crate) exit_futex: u64,
    /// The address of the list of robust mutexes that the thread holds, or 0.
    pub(crate) robust_list: u64,
    /// Whether the thread has waited for a mutex that it held itself, until another thread unlocked it.
    pub(crate) has_relocked_mutex: bool,
    /// How many of its calls of `sched_yield` have not counted as spinning.
    pub(crate) free_yields: u32,
    pub(crate) settings: ThreadSettings,
    pub(crate) pauses: ThreadPauses,
    pub(crate) name: String,
    pub(crate) signals: ThreadSignals,
}

impl Thread {
    pub(crate) fn new(pid: Tid, registers: Registers, name: String) -> Self {
        Self {
            pid,
            registers,
            extended: Vec::new(),
            call: SyscallState::default(),
            previous_call: None,
            is_in_wait_queues: false,
            not_before: 0,
            paused_until: 0,
            backoff: BusyWaitBackoff::default(),
            cpu_time: 0,
            exit_futex: 0,
            robust_list: 0,
            has_relocked_mutex: false,
            free_yields: 0,
            settings: ThreadSettings::default(),
            pauses: ThreadPauses::default(),
            name,
            signals: ThreadSignals::default(),
        }
    }

    /// Returns the name under which stack traces show this thread.
    pub(crate) fn label(&self, tid: Tid) -> String {
        format!("thread {tid} ({})", self.name)
    }

    /// Whether `pthread_join` waits for this thread on `futex`.
    pub(crate) fn wakes_on_exit(&self, futex: MemoryLocation) -> bool {
        futex.backing == MemoryBacking::Private(self.pid) && futex.offset == self.exit_futex
    }
}

/// The state that a system call keeps between attempts. A blocked call is executed again from the start whenever it may
/// be able to complete.
#[derive(Default)]
pub(crate) struct SyscallState {
    /// The event that the call is blocked on. This is `None` during the first attempt, and while the thread is not in a
    /// call.
    pub(crate) wait: Option<WaitCondition>,
    /// The monotonic time at which the call times out.
    pub(crate) deadline: Option<u64>,
    /// The date from which `deadline` is derived, if the program gave one.
    pub(crate) date: Option<u64>,
    /// The number of bytes written so far, to a file or into the buffers of a read with `MSG_WAITALL`.
    pub(crate) written: u64,
    /// Whether the call is a write to a file that happens in two parts, and has done the first.
    pub(crate) is_divided: bool,
    /// Identifies the disk sync that this call has started, if any.
    pub(crate) ticket: Option<SyncTicket>,
    /// Whether the call waits for a mutex that its own thread holds.
    pub(crate) awaits_own_mutex: bool,
    /// The thread or process that the call has created.
    pub(crate) child: Option<Tid>,
    /// The call's path arguments, if tracing is enabled.
    pub(crate) paths: Vec<String>,
    pub(crate) files: CallFiles,
    /// The file of `/proc` that the call has looked for, if that file is not simulated.
    pub(crate) missing_file: Option<String>,
}

/// The open files that a system call has looked up. A blocked call keeps them, even if another thread closes or reuses
/// their descriptors; see the notes in close(2).
#[derive(Default)]
pub(crate) struct CallFiles {
    by_descriptor: RefCell<Vec<(u32, FileHandle)>>,
    /// The call owns a reference to this many of the first files.
    retained: usize,
    /// The end of a named pipe that the call owns while it waits for the other end.
    pub(crate) opening: Option<FileHandle>,
}

impl CallFiles {
    /// Returns the file that `descriptor` referred to when the call first used it.
    pub(crate) fn get(
        &self,
        table: &DescriptorTable,
        descriptor: u32,
    ) -> sim_os::Result<FileHandle> {
        let mut files = self.by_descriptor.borrow_mut();
        match files.iter().find(|(known, _)| *known == descriptor) {
            Some((_, handle)) => Ok(*handle),
            None => table.get(descriptor).inspect(|handle| files.push((descriptor, *handle))),
        }
    }

    /// Returns the first descriptor that the call has used, and its file.
    pub(crate) fn first(&self) -> Option<(u32, FileHandle)> {
        self.by_descriptor.borrow().first().copied()
    }

    /// Keeps the files open while other threads run.
    pub(crate) fn retain(&mut self, machine: &mut Machine) {
        let files = self.by_descriptor.get_mut();
        files[self.retained..].iter().for_each(|(_, handle)| machine.retain(*handle));
        self.retained = files.len();
    }

    pub(crate) fn release(self, machine: &mut Machine) {
        self.opening.into_iter().for_each(|pipe| machine.release(pipe));
        let files = self.by_descriptor.into_inner();
        files[..self.retained].iter().for_each(|(_, handle)| machine.release(*handle));
    }
}

/// The event that a blocked thread is waiting for. The wait may also end because of a timeout or a signal.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum WaitCondition {
    /// Waits only for the deadline or a signal.
    Time,
    /// Waits until a file wakes the thread through [its wait queue](sim_os::Machine::wait_for).
    Files,
    /// Waits until the machine's [change counter](sim_os::Machine::changes) differs from this value. The thread may be in
    /// wait queues as well.
    Change(u64),
    /// Waits for a disk sync. This is like `Change`, but signals cannot interrupt it.
    Disk(u64),
    /// Waits for one of the signals in this set, even if it is masked.
    Signals(u64),
    /// Waits for a futex wake-up whose bit set overlaps `bits`. Waiters are woken in order of `arrival`.
    Futex { location: MemoryLocation, bits: u32, arrival: u64 },
    /// Waits for a child process to exit.
    Child,
    /// Waits until the given `vfork` child calls `execve` or exits. Signals cannot interrupt this.
    Vfork(Tid),
    /// The wait is over: the event that the thread was waiting for has occurred.
    Woken,
}
