//! What the PID namespace of a container, and the init process of `init: true`, mean for its processes.

use libc::{
    SIGABRT, SIGBUS, SIGCHLD, SIGFPE, SIGILL, SIGKILL, SIGSEGV, SIGSTOP, SIGSYS, SIGTRAP, SIGTTIN,
    SIGTTOU,
};

use crate::guest::{FIRST_PID, Guest, JobId};
use crate::termination::{SyscallResult, fail};
use crate::thread::Tid;

/// Docker's init is tini, which leaves these signals alone (`configure_signals` in its `src/tini.c`) or uses them itself. None
/// can end process 1 from within its namespace; see pid_namespaces(7).
const NOT_FORWARDED: [i32; 12] = [
    SIGABRT, SIGBUS, SIGCHLD, SIGFPE, SIGILL, SIGKILL, SIGSEGV, SIGSTOP, SIGSYS, SIGTRAP, SIGTTIN,
    SIGTTOU,
];

impl Guest {
    /// Call this before the main program starts. A container then gets a new PID namespace, whose IDs begin again.
    pub(crate) fn renew_process_ids(&mut self) {
        if self.is_container() {
            self.last_tid = FIRST_PID - 1;
        }
    }

    /// Returns the next free ID. A program from the host can outlive a container, and keeps its own.
    pub(crate) fn next_tid(&mut self) -> Tid {
        loop {
            self.last_tid += 1;
            let id = self.last_tid;
            let is_used = self.is_container()
                && (self.threads.contains_key(&id)
                    || self.zombies.contains_key(&id)
                    || self
                        .processes()
                        .any(|it| [it.pid, it.group, it.session, it.job.0].contains(&id)));
            if !is_used {
                return id;
            }
        }
    }

    /// Discards what is known about an earlier job with this ID.
    pub(crate) fn forget_job(&mut self, job: JobId) {
        self.take_connection_attempts(job);
        self.take_name_lookups(job);
        self.notices.forget(job);
    }

    /// Handles a `kill` of the init process. In a container, that passes the signal on to the main program.
    pub(crate) fn signal_init(&mut self, signal: i32) -> SyscallResult {
        match signal {
            _ if !self.is_container() => return fail(libc::EPERM),
            0 => {}
            1..=64 => {
                if let Some(main) = self.main_job.filter(|_| !NOT_FORWARDED.contains(&signal)) {
                    self.signal_from_kernel(main.0, signal);
                }
            }
            _ => return fail(libc::EINVAL),
        }
        Ok(0)
    }
}
