//! The processes of a guest, from their creation to their end.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::iter::once;
use std::rc::Rc;

use sim_os::{Descriptors, Ino, Machine};

use crate::abi::Struct;
use crate::address_space::AddressSpace;
use crate::calls::signals::{ProcessSignals, signal_info};
use crate::calls::timers::Timers;
use crate::end::End;
use crate::guest::{Exit, Guest, Job, USER};
use crate::thread::{Tid, Wait};
use crate::tracee::Tracee;

/// The parent of jobs and orphans. It has no thread, and its memory is empty.
pub(crate) const INIT: Tid = 1;

/// What the threads of a process share.
pub(crate) struct Process {
    pub(crate) pid: Tid,
    pub(crate) parent: Tid,
    pub(crate) group: Tid,
    pub(crate) session: Tid,
    pub(crate) job: Job,
    /// The path of its program.
    pub(crate) executable: String,
    pub(crate) tracee: Rc<Tracee>,
    pub(crate) memory: Rc<RefCell<AddressSpace>>,
    /// Its tracee and memory are those of its parent, as after `vfork`.
    pub(crate) borrows_memory: bool,
    pub(crate) descriptors: Descriptors,
    pub(crate) directory: Ino,
    pub(crate) umask: u32,
    pub(crate) signals: ProcessSignals,
    /// The signal that it gets when its parent ends.
    pub(crate) orphan_signal: Option<i32>,
    pub(crate) timers: Timers,
    /// The resource limits that it has changed, each as its soft and its hard value.
    pub(crate) limits: BTreeMap<u32, [u64; 2]>,
}

/// A process that has ended, until its parent has waited for it.
#[derive(Clone, Copy)]
pub(crate) struct Zombie {
    pub(crate) pid: Tid,
    pub(crate) parent: Tid,
    pub(crate) group: Tid,
    /// Its end, as `wait` reports it.
    pub(crate) status: i32,
}

impl Zombie {
    /// The `siginfo` that reports its end.
    pub(crate) fn info(self) -> Struct {
        let (code, value) = if libc::WIFEXITED(self.status) {
            (libc::CLD_EXITED, libc::WEXITSTATUS(self.status))
        } else {
            (libc::CLD_KILLED, libc::WTERMSIG(self.status))
        };
        signal_info(libc::SIGCHLD, code).u32(self.pid).u32(USER).u32(value.cast_unsigned())
    }
}

impl Process {
    pub(crate) fn init(machine: &mut Machine, tracee: Rc<Tracee>, directory: Ino) -> Self {
        machine.fs().retain(directory);
        Self {
            pid: INIT,
            parent: 0,
            group: INIT,
            session: INIT,
            job: Job(INIT),
            executable: String::new(),
            tracee,
            memory: Rc::default(),
            borrows_memory: false,
            descriptors: Descriptors::default(),
            directory,
            umask: 0o022,
            signals: ProcessSignals::default(),
            orphan_signal: None,
            timers: Timers::default(),
            limits: BTreeMap::new(),
        }
    }

    /// A child that borrows the memory of this process.
    pub(crate) fn vfork(&self, machine: &mut Machine, pid: Tid) -> Self {
        machine.fs().retain(self.directory);
        Self {
            pid,
            parent: self.pid,
            executable: self.executable.clone(),
            tracee: self.tracee.clone(),
            memory: self.memory.clone(),
            borrows_memory: true,
            descriptors: self.descriptors.fork(machine, pid),
            signals: self.signals.fork(),
            orphan_signal: None,
            timers: Timers::default(),
            limits: self.limits.clone(),
            ..*self
        }
    }

    /// A child with a copy of the memory of this process.
    pub(crate) fn fork(&self, machine: &mut Machine, pid: Tid) -> Result<Self, End> {
        let (tracee, memory) =
            (Rc::new(self.tracee.fork()?), Rc::new(RefCell::clone(&self.memory)));
        Ok(Self { tracee, memory, borrows_memory: false, ..self.vfork(machine, pid) })
    }
}

impl Guest {
    /// Makes a process the one that system calls apply to.
    pub(crate) fn switch_to(&mut self, pid: Tid) {
        if pid != self.process.pid {
            let next = self.other_processes.remove(&pid).expect("the process is alive");
            let previous = std::mem::replace(&mut self.process, next);
            self.other_processes.insert(previous.pid, previous);
            self.tracee = self.process.tracee.clone();
        }
    }

    pub(crate) fn processes(&self) -> impl Iterator<Item = &Process> {
        once(&self.process).chain(self.other_processes.values())
    }

    pub(crate) fn processes_mut(&mut self) -> impl Iterator<Item = &mut Process> {
        once(&mut self.process).chain(self.other_processes.values_mut())
    }

    pub(crate) fn find_process(&self, pid: Tid) -> Option<&Process> {
        if pid == self.process.pid { Some(&self.process) } else { self.other_processes.get(&pid) }
    }

    pub(crate) fn find_process_mut(&mut self, pid: Tid) -> Option<&mut Process> {
        if pid == self.process.pid {
            Some(&mut self.process)
        } else {
            self.other_processes.get_mut(&pid)
        }
    }

    /// Gives the current process a real process of its own, if it has borrowed that of its parent.
    pub(crate) fn stop_borrowing_memory(&mut self) -> Result<(), End> {
        if std::mem::take(&mut self.process.borrows_memory) {
            self.tracee.loaded.set(None);
            self.tracee = Rc::new(self.other_processes[&INIT].tracee.fork()?);
            self.process.tracee = self.tracee.clone();
            self.wake_threads(self.process.parent, Wait::Vfork(self.process.pid));
        }
        Ok(())
    }

    /// Ends the current process, and with the first process of a job also the others. An `end` that
    /// concerns the whole guest is returned as the error.
    pub(crate) fn end_process(&mut self, end: End) -> Result<Option<Exit>, End> {
        let status = match end {
            End::Exited(code) => libc::W_EXITCODE(code.into(), 0),
            End::Killed(signal) => libc::W_EXITCODE(0, signal),
            End::Failed(_) | End::Unsupported(_) => return Err(end),
        };
        let Process { pid, job, .. } = self.process;
        self.remove_process(pid, status);
        Ok((job.0 == pid).then(|| {
            self.kill_job(job);
            Exit { job, end }
        }))
    }

    /// Kills all processes of a job. No [`Exit`] is reported for it.
    pub fn kill_job(&mut self, job: Job) {
        let members: Vec<Tid> =
            self.processes().filter(|it| it.job == job).map(|it| it.pid).collect();
        members.into_iter().for_each(|pid| self.remove_process(pid, libc::SIGKILL));
    }

    fn remove_process(&mut self, pid: Tid, status: i32) {
        self.switch_to(INIT);
        let mut process = self.other_processes.remove(&pid).expect("the process is alive");
        self.threads.retain(|_, thread| thread.pid != pid);
        process.descriptors.close_all(&mut self.machine);
        self.machine.fs().release(process.directory);
        self.shared_memory.may_be_unmapped = true;

        self.zombies.retain(|_, zombie| zombie.parent != pid);
        for orphan in self.processes_mut().filter(|it| it.parent == pid) {
            orphan.parent = INIT;
            if let Some(signal) = orphan.orphan_signal {
                orphan.signals.send(signal, signal_info(signal, libc::SI_USER).u32(pid).u32(USER));
            }
        }
        // `INIT` is now the current process, so its children leave no zombie.
        let Some(parent) = self.other_processes.get_mut(&process.parent) else { return };
        let zombie = Zombie { pid, parent: process.parent, group: process.group, status };
        parent.signals.send(libc::SIGCHLD, zombie.info());
        if parent.signals.keeps_zombies() {
            self.zombies.insert(pid, zombie);
        }
        self.wake_threads(process.parent, Wait::Child);
        self.wake_threads(process.parent, Wait::Vfork(pid));
    }

    fn wake_threads(&mut self, pid: Tid, wait: Wait) {
        let waiters =
            self.threads.values_mut().filter(|it| it.pid == pid && it.call.wait == Some(wait));
        waiters.for_each(|thread| thread.call.wait = Some(Wait::Woken));
    }
}
