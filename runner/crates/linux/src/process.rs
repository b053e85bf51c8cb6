//! The life cycle of a guest's processes.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::iter::once;
use std::rc::Rc;

use sim_os::{DescriptorTable, InodeId, Machine};

use crate::abi::CStructBuilder;
use crate::address_space::AddressSpace;
use crate::buffering::TerminalQueries;
use crate::calls::aio::AioContext;
use crate::calls::credentials::Credentials;
use crate::calls::signals::{ProcessSignals, signal_info};
use crate::calls::timers::ProcessTimers;
use crate::children::EndedProcess;
use crate::guest::{Guest, JobExit, JobId, USER, USUAL_OWNER};
use crate::notices::Notice;
use crate::start::RepeatableStart;
use crate::termination::Termination;
use crate::thread::{Tid, WaitCondition};
use crate::tracee::Tracee;

/// The ID of the init process, which is the parent of each job's main process and of all orphaned processes. It has no
/// threads and no mapped memory. If a container needs this ID for its own program, the init process has the ID 0.
pub(crate) const INIT: Tid = 1;

/// The state that the threads of a process share.
pub(crate) struct Process {
    pub(crate) pid: Tid,
    pub(crate) parent: Tid,
    pub(crate) group: Tid,
    pub(crate) session: Tid,
    pub(crate) job: JobId,
    /// The path of the executable.
    pub(crate) executable: String,
    pub(crate) arguments: Vec<String>,
    /// The variables with which the program was started.
    pub(crate) environment: Rc<[String]>,
    pub(crate) tracee: Rc<Tracee>,
    pub(crate) memory: Rc<RefCell<AddressSpace>>,
    /// Whether the process shares its parent's memory and tracee (the traced host process). This is the case after
    /// `vfork`.
    pub(crate) borrows_memory: bool,
    pub(crate) descriptors: DescriptorTable,
    pub(crate) terminal_queries: TerminalQueries,
    pub(crate) directory: InodeId,
    pub(crate) umask: u32,
    pub(crate) credentials: Credentials,
    /// Whether the process sees the host's programs and libraries, rather than those of a container's image.
    pub(crate) sees_host: bool,
    pub(crate) signals: ProcessSignals,
    /// The signal to deliver when the parent exits; see `PR_SET_PDEATHSIG`.
    pub(crate) orphan_signal: Option<i32>,
    pub(crate) timers: ProcessTimers,
    /// The processor time of all threads, including those that have exited.
    pub(crate) cpu_time: u64,
    pub(crate) aio: BTreeMap<u64, AioContext>,
    /// The resource limits that the process has changed, as `[soft, hard]`.
    pub(crate) limits: BTreeMap<u32, [u64; 2]>,
    pub(crate) start: Option<RepeatableStart>,
}

/// A process that has exited but has not been reaped.
#[derive(Clone)]
pub(crate) struct Zombie {
    pub(crate) pid: Tid,
    pub(crate) parent: Tid,
    pub(crate) group: Tid,
    pub(crate) session: Tid,
    pub(crate) credentials: Credentials,
    /// The name of its main thread.
    pub(crate) name: String,
    /// The exit status, as `wait` reports it.
    pub(crate) status: i32,
}

impl Zombie {
    /// Returns the `siginfo` for `SIGCHLD`.
    pub(crate) fn info(&self) -> CStructBuilder {
        let (code, value) = if libc::WIFEXITED(self.status) {
            (libc::CLD_EXITED, libc::WEXITSTATUS(self.status))
        } else {
            (libc::CLD_KILLED, libc::WTERMSIG(self.status))
        };
        signal_info(libc::SIGCHLD, code).u32(self.pid).u32(USER).u32(value.cast_unsigned())
    }
}

impl Process {
    pub(crate) fn init(
        pid: Tid,
        machine: &mut Machine,
        tracee: Rc<Tracee>,
        directory: InodeId,
    ) -> Self {
        machine.fs().retain(directory);
        Self {
            pid,
            parent: 0,
            group: pid,
            session: pid,
            job: JobId(pid),
            executable: String::new(),
            arguments: Vec::new(),
            environment: Rc::default(),
            tracee,
            memory: Rc::default(),
            borrows_memory: false,
            descriptors: DescriptorTable::default(),
            terminal_queries: TerminalQueries::default(),
            directory,
            umask: 0o022,
            credentials: Credentials::new(USUAL_OWNER, &[]),
            sees_host: true,
            signals: ProcessSignals::default(),
            orphan_signal: None,
            timers: ProcessTimers::default(),
            aio: BTreeMap::new(),
            limits: BTreeMap::new(),
            cpu_time: 0,
            start: None,
        }
    }

    /// Creates a child that shares this process's memory.
    pub(crate) fn vfork(&self, machine: &mut Machine, pid: Tid) -> Self {
        machine.fs().retain(self.directory);
        Self {
            pid,
            parent: self.pid,
            executable: self.executable.clone(),
            arguments: self.arguments.clone(),
            environment: self.environment.clone(),
            tracee: self.tracee.clone(),
            memory: self.memory.clone(),
            borrows_memory: true,
            descriptors: self.descriptors.fork(machine, pid),
            signals: self.signals.fork(),
            orphan_signal: None,
            timers: ProcessTimers::default(),
            aio: BTreeMap::new(),
            limits: self.limits.clone(),
            credentials: self.credentials.clone(),
            cpu_time: 0,
            start: None,
            ..*self
        }
    }

    /// Creates a child with a copy of this process's memory.
    pub(crate) fn fork(&self, machine: &mut Machine, pid: Tid) -> Result<Self, Termination> {
        let (tracee, memory) =
            (Rc::new(self.tracee.fork()?), Rc::new(RefCell::clone(&self.memory)));
        Ok(Self { tracee, memory, borrows_memory: false, ..self.vfork(machine, pid) })
    }
}

impl Guest {
    /// Makes `pid` the current process.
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

    /// After `vfork`, a child runs in its parent's tracee (the traced host process). If the current process is such a
    /// child, this gives it a tracee of its own.
    pub(crate) fn stop_borrowing_memory(&mut self) -> Result<(), Termination> {
        if std::mem::take(&mut self.process.borrows_memory) {
            self.tracee.loaded.set(None);
            self.tracee = Rc::new(self.other_processes[&self.init].tracee.fork()?);
            self.process.tracee = self.tracee.clone();
            self.wake_threads(self.process.parent, WaitCondition::Vfork(self.process.pid));
        }
        Ok(())
    }

    /// Terminates the current process. If that ends its job, the rest of the job is terminated too.
    /// Returns `Err(end)` if `end` is fatal to the whole guest machine.
    pub(crate) fn end_process(&mut self, end: Termination) -> Result<Option<JobExit>, Termination> {
        self.last_stack = self.examine_end(&end);
        let status = match end {
            Termination::Exited(code) => libc::W_EXITCODE(code.into(), 0),
            Termination::Killed(signal) => libc::W_EXITCODE(0, signal),
            Termination::Failed(_) | Termination::Unsupported(_) => return Err(end),
        };
        self.remember_lock_cycle();
        let Process { pid, job, .. } = self.process;
        if job.0 != pid && end.is_crash() {
            let (executable, stack) = (self.process.executable.clone(), self.take_stack());
            self.notices.push(Notice::ChildCrashed { job, executable, end: end.clone(), stack });
        }
        let (was_orphan, executable) =
            (self.is_orphan(&self.process), self.process.executable.clone());
        self.remove_process(pid, status);
        Ok(self.exit_after(EndedProcess { pid, job, was_orphan, executable, end }))
    }

    /// Kills all processes of a job. No [`JobExit`] is reported for it.
    pub fn kill_job(&mut self, job: JobId) {
        self.listening_jobs.remove(&job);
        self.child_waits.remove(&job);
        let members: Vec<Tid> =
            self.processes().filter(|it| it.job == job).map(|it| it.pid).collect();
        members.into_iter().for_each(|pid| self.remove_process(pid, libc::SIGKILL));
    }

    fn remove_process(&mut self, pid: Tid, status: i32) {
        self.switch_to(pid);
        self.release_robust_mutexes_of_process();
        self.switch_to(self.init);
        let mut process = self.other_processes.remove(&pid).expect("the process is alive");
        let name = self.threads.get(&pid).map(|it| it.name.clone()).unwrap_or_default();
        self.remove_threads(pid);
        self.undo_semaphores(pid);
        process.aio.into_values().for_each(|context| context.close(&mut self.machine));
        process.descriptors.close_all(&mut self.machine);
        self.machine.fs().release(process.directory);
        self.shared_memory.may_be_unmapped = true;

        self.zombies.retain(|_, zombie| zombie.parent != pid);
        let adopter = if self.find_process(INIT).is_some() { INIT } else { self.init };
        for orphan in self.processes_mut().filter(|it| it.parent == pid) {
            orphan.parent = adopter;
            if let Some(signal) = orphan.orphan_signal {
                orphan.signals.send(signal, signal_info(signal, libc::SI_USER).u32(pid).u32(USER));
            }
        }
        // Return early if the parent is the init process, so that its children never become zombies. That is the current
        // process at this point, so it is not found in `other_processes`.
        let Some(parent) = self.other_processes.get_mut(&process.parent) else { return };
        let zombie = Zombie {
            pid,
            parent: process.parent,
            group: process.group,
            session: process.session,
            credentials: process.credentials,
            name,
            status,
        };
        parent.signals.send(libc::SIGCHLD, zombie.info());
        if parent.signals.keeps_zombies() {
            self.zombies.insert(pid, zombie);
        }
        self.wake_threads(process.parent, WaitCondition::Child);
        self.wake_threads(process.parent, WaitCondition::Vfork(pid));
    }

    /// Removes the threads of a process, and abandons their blocked calls.
    pub(crate) fn remove_threads(&mut self, pid: Tid) {
        self.semaphores.abandon_waits(pid);
        let own = self.threads.iter().filter(|(_, thread)| thread.pid == pid);
        for tid in own.map(|(tid, _)| *tid).collect::<Vec<_>>() {
            self.machine.stop_waiting(tid);
            let thread = self.threads.remove(&tid).expect("the thread exists");
            thread.call.files.release(&mut self.machine);
        }
    }

    fn wake_threads(&mut self, pid: Tid, wait: WaitCondition) {
        let waiters = self.threads.select_mut(|_, it| it.pid == pid && it.call.wait == Some(wait));
        waiters.for_each(|thread| thread.call.wait = Some(WaitCondition::Woken));
    }
}
