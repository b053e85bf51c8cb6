//! Detects jobs that can never run again.

mod lock_cycles;

use std::collections::BTreeSet;

use sim_core::{NodeId, Time};
use sim_os::{FileHandle, FileKind, Readiness};

use crate::address_space::{MemoryBacking, MemoryLocation};
use crate::buffering::is_shell;
use crate::guest::{Guest, JobId};
use crate::process::Process;
use crate::thread::{Thread, Tid, WaitCondition};
use crate::tracee::Registers;

impl Guest {
    /// Returns whether each thread of a job waits forever, either on a futex that only its own process can wake, or for
    /// a child process or an earlier stage of its pipeline, which is then stuck too.
    #[must_use]
    pub fn is_deadlocked(&self, job: JobId) -> bool {
        self.find_process(job.0).is_some() && self.members(job).all(|it| self.is_stuck(it))
    }

    /// Returns whether a job can never run again, although none of its threads has chosen to sleep or to wait for a signal.
    /// Unlike [`is_deadlocked`](Self::is_deadlocked), this covers locks and pipes that processes share, but only if nothing at
    /// all can happen on the machine.
    #[must_use]
    pub fn is_blocked(&self, job: JobId) -> bool {
        let is_idle = |thread: &Thread| {
            matches!(thread.call.wait, Some(WaitCondition::Time | WaitCondition::Signals(_)))
        };
        let awaits_disk =
            |thread: &Thread| matches!(thread.call.wait, Some(WaitCondition::Disk(_)));
        self.find_process(job.0).is_some()
            && self.deadline().is_none()
            && !self.sockets.has_internet_socket()
            && !self.threads.values().any(awaits_disk)
            && !self.threads_of(job).any(is_idle)
    }

    /// Returns whether data or a connection is waiting for a job, on standard input or on a socket.
    #[must_use]
    pub fn has_unread_input(&self, job: JobId) -> bool {
        self.members(job).any(|process| self.has_input(process))
    }

    /// Returns how many threads of a job wait on a futex.
    #[must_use]
    pub fn futex_waiters(&self, job: JobId) -> usize {
        self.awaited_futexes(job).count()
    }

    /// Returns whether a thread of a job waits for another thread to end, as in `pthread_join`.
    #[must_use]
    pub fn awaits_own_thread(&self, job: JobId) -> bool {
        self.awaited_futexes(job)
            .any(|futex| self.threads_of(job).any(|it| it.wakes_on_exit(futex)))
    }

    /// Returns whether a signal from outside could wake a thread of a job that waits on a futex, because its process has a
    /// handler that may post a semaphore.
    #[must_use]
    pub fn may_be_woken_by_signal(&self, job: JobId) -> bool {
        self.threads_of(job).any(|thread| {
            matches!(thread.call.wait, Some(WaitCondition::Futex { .. }))
                && self
                    .find_process(thread.pid)
                    .is_some_and(|it| it.signals.handles_external_signal())
        })
    }

    /// Returns whether a job has chosen to do nothing more: each thread is in `pause`, or sleeps beyond `horizon`, and
    /// no process has a handler for a signal that could give it more work.
    #[must_use]
    pub fn is_parked(&self, job: JobId, horizon: Time) -> bool {
        self.find_process(job.0).is_some()
            && self.members(job).all(|process| self.has_parked(process, horizon))
    }

    /// Like [`is_parked`](Self::is_parked), but also accepts wrappers, such as a shell and the `tee` behind its child. They
    /// may only wait for processes that are parked or are such wrappers themselves, which rules out a cycle.
    #[must_use]
    pub fn is_parked_with_wrappers(&self, job: JobId, horizon: Time) -> bool {
        let mut parked = BTreeSet::new();
        while let Some(next) = self.members(job).find(|it| {
            !parked.contains(&it.pid)
                && (self.has_parked(it, horizon) || self.only_awaits(it, &parked))
        }) {
            parked.insert(next.pid);
        }
        !parked.is_empty() && parked.len() == self.members(job).count()
    }

    fn has_parked(&self, process: &Process, horizon: Time) -> bool {
        let is_asleep = |thread: &Thread| {
            thread.call.wait == Some(WaitCondition::Time)
                && thread.call.deadline.is_none_or(|at| at > horizon.as_nanos())
        };
        !process.signals.awaits_notification()
            && self.threads.values().filter(|it| it.pid == process.pid).all(is_asleep)
    }

    /// Whether a process only waits for processes in `others`, either for their output on its standard input or, if it is a
    /// shell, for their exit.
    fn only_awaits(&self, process: &Process, others: &BTreeSet<Tid>) -> bool {
        let are_others = |awaited: Vec<&Process>| {
            !awaited.is_empty() && awaited.iter().all(|it| others.contains(&it.pid))
        };
        let mut threads = self.threads.iter().filter(|(_, thread)| thread.pid == process.pid);
        process.timers.next(self.clock.read()).is_none()
            && threads.all(|(tid, thread)| {
                let awaited = match thread.call.wait {
                    Some(WaitCondition::Child) if is_shell(process) => {
                        self.processes().filter(|it| it.parent == process.pid).collect()
                    }
                    Some(WaitCondition::Files)
                        if thread.registers.rdi == 0
                            && self.reads_from_own_job(process, thread) =>
                    {
                        self.writers_of(process, 0)
                    }
                    _ => Vec::new(),
                };
                are_others(awaited) && self.ready_at(*tid, thread).is_none()
            })
    }

    /// Returns whether a running job has listened for TCP connections.
    #[must_use]
    pub fn has_listened(&self, job: JobId) -> bool {
        self.listening_jobs.contains(&job)
    }

    /// Returns whether any program is listening for TCP connections, or has chosen a UDP port.
    #[must_use]
    pub fn has_open_port(&self) -> bool {
        self.sockets.has_open_port()
    }

    /// Returns whether any program has accepted a connection, or has chosen a UDP port.
    #[must_use]
    pub fn may_have_served(&self) -> bool {
        self.sockets.network.has_accepted() || self.sockets.has_udp_port()
    }

    /// Returns whether a server has neither answered nor cancelled a request whose client has left.
    #[must_use]
    pub fn has_abandoned_request(&self) -> bool {
        self.sockets.network.has_abandoned_request()
    }

    /// Makes [`has_abandoned_request`](Self::has_abandoned_request) disregard what has been sent to `peer` so far.
    pub fn forget_replies_to(&mut self, peer: NodeId) {
        self.sockets.network.forget_replies_to(peer);
    }

    /// Makes each connection whose peer has disappeared fail within seconds.
    pub fn detect_dead_connections(&mut self) {
        self.sockets.network.detect_dead_connections();
    }

    fn awaited_futexes(&self, job: JobId) -> impl Iterator<Item = MemoryLocation> {
        self.threads_of(job).filter_map(|thread| match thread.call.wait {
            Some(WaitCondition::Futex { location, .. }) => Some(location),
            _ => None,
        })
    }

    fn threads_of(&self, job: JobId) -> impl Iterator<Item = &Thread> {
        let is_member = move |pid| self.find_process(pid).is_some_and(|it| it.job == job);
        self.threads.values().filter(move |thread| is_member(thread.pid))
    }

    pub(crate) fn members(&self, job: JobId) -> impl Iterator<Item = &Process> {
        self.processes().filter(move |process| process.job == job)
    }

    fn is_stuck(&self, process: &Process) -> bool {
        let mut threads = self.threads.iter().filter(|(_, thread)| thread.pid == process.pid);
        process.timers.next(self.clock.read()).is_none()
            && threads.all(|(tid, thread)| {
                let waits_within_job = match thread.call.wait {
                    Some(WaitCondition::Futex { location, .. }) => {
                        matches!(location.backing, MemoryBacking::Private(_))
                    }
                    Some(WaitCondition::Child) => true,
                    Some(WaitCondition::Files) => self.reads_from_own_job(process, thread),
                    _ => false,
                };
                waits_within_job && self.ready_at(*tid, thread).is_none()
            })
    }

    /// Whether a thread is reading from an earlier stage of its pipeline, as `tee` does.
    fn reads_from_own_job(&self, process: &Process, thread: &Thread) -> bool {
        let Registers { orig_rax, rdi, .. } = thread.registers;
        orig_rax == libc::SYS_read as u64 && self.is_fed_by_own_job(process, rdi as u32)
    }

    /// Whether a descriptor is an unnamed pipe that other processes of the job can write to, and no others.
    pub(crate) fn is_fed_by_own_job(&self, process: &Process, descriptor: u32) -> bool {
        let writers = self.writers_of(process, descriptor);
        !writers.is_empty()
            && writers.iter().all(|it| it.job == process.job && it.pid != process.pid)
    }

    /// If a descriptor is an unnamed pipe, returns the processes that can write to it.
    fn writers_of(&self, process: &Process, descriptor: u32) -> Vec<&Process> {
        let pipe_of = |handle: FileHandle| {
            self.pipe_of(handle).filter(|_| self.machine.named_inode(handle).is_none())
        };
        let Some(pipe) = process.descriptors.get(descriptor).ok().and_then(pipe_of) else {
            return Vec::new();
        };
        let can_write = |other: &&Process| {
            let mut handles =
                other.descriptors.open().filter_map(|it| other.descriptors.get(it).ok());
            handles.any(|handle| self.machine.flags(handle).write && pipe_of(handle) == Some(pipe))
        };
        self.processes().filter(can_write).collect()
    }

    fn has_input(&self, process: &Process) -> bool {
        process.descriptors.open().any(|descriptor| {
            let handle = process.descriptors.get(descriptor).expect("the descriptor is open");
            matches!(
                (descriptor, self.machine.metadata(handle).kind),
                (0, FileKind::Pipe) | (_, FileKind::Socket)
            ) && self.machine.readiness(handle).intersects(Readiness::READ)
        })
    }
}
