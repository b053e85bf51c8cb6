//! Shows the current thread to a probe when it pauses or makes a system call.

use sim_probe::{Observation, Pause, SystemCall, ThreadImage};
use syscalls::Sysno;

use super::frames::{self, Frame};
use super::unwind;
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult};
use crate::thread::{Tid, WaitCondition};

struct CurrentThread<'a>(&'a Guest);

impl CurrentThread<'_> {
    fn frames(&self) -> Vec<Frame> {
        let Guest { tracee, debug_info, .. } = self.0;
        unwind::stacks(tracee, &[self.0.thread()], Some(debug_info)).pop().unwrap_or_default()
    }
}

impl ThreadImage for CurrentThread<'_> {
    fn id(&self) -> u32 {
        self.0.current
    }

    fn name(&self) -> &str {
        &self.0.thread().name
    }

    fn brief_stack(&self) -> Vec<String> {
        frames::brief_lines(&self.frames())
    }

    fn caller(&self) -> Option<String> {
        frames::caller(&self.frames())
    }
}

impl Guest {
    pub(crate) fn report_pause(&self, pause: &Pause) {
        if let Some(probe) = &self.probe {
            probe.report(Observation::Paused(&CurrentThread(self), pause));
        }
    }

    pub(crate) fn report_new_thread(&self, child: Tid) {
        if let Some(probe) = &self.probe {
            probe.report(Observation::Started(&CurrentThread(self), child));
        }
    }

    /// Reports the current call, unless it only continues to wait.
    pub(crate) fn report_call(&mut self, reply: &SyscallResult) {
        let Some(probe) = self.probe.clone().filter(|_| self.pauses.have_begun()) else { return };
        let blocks = matches!(reply, Err(SyscallError::Wait(_)));
        let wait = self.thread().call.wait;
        let is_second_part = self.thread().call.is_divided && wait == Some(WaitCondition::Woken);
        let was_blocked = wait.is_some() && !is_second_part;
        if blocks && was_blocked || self.is_in_write() {
            return;
        }
        // The call may have closed its descriptor, which would make the handle that it used invalid.
        let descriptor = self.thread().call.files.first().map(|(descriptor, _)| descriptor);
        let inode =
            descriptor.and_then(|it| self.machine.ino(self.process.descriptors.get(it).ok()?));
        let file = inode.and_then(|inode| self.machine.fs().path_of(inode));
        let has_position = matches!(
            self.call(),
            Some(Sysno::pread64 | Sysno::pwrite64 | Sysno::preadv | Sysno::pwritev)
        );
        let position = self.thread().registers.r10;
        let length = reply.as_ref().ok().filter(|_| has_position);
        let bytes = length.map(|length| position..position.saturating_add(*length));
        let call = SystemCall { name: self.call_name(), file, bytes, blocks, was_blocked };
        probe.report(Observation::Called(&CurrentThread(self), call));
    }
}
