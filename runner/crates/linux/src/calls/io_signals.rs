//! Signal-driven I/O: a file with `O_ASYNC` sends `SIGIO` to its owner when it becomes ready; see fcntl(2).

use sim_os::FileHandle;

use crate::guest::Guest;
use crate::termination::{SyscallResult, fail, unsupported};
use crate::thread::Tid;

/// Whether an open file sends signals, and to whom.
#[derive(Clone, Copy, Default)]
pub(crate) struct IoSignal {
    /// The process that receives them, or 0.
    pub(super) owner: Tid,
    /// If `O_ASYNC` is set, the number of the file's readiness events that have been handled.
    pub(super) seen_events: Option<u64>,
}

impl Guest {
    pub(super) fn io_signal(&self, handle: FileHandle) -> IoSignal {
        self.io_signals.get(&handle).copied().unwrap_or_default()
    }

    pub(super) fn set_owner(&mut self, handle: FileHandle, owner: i32) -> SyscallResult {
        let Ok(owner) = Tid::try_from(owner) else {
            return unsupported("with F_SETOWN for a process group");
        };
        if owner != 0 && self.find_process(owner).is_none() {
            return fail(libc::ESRCH);
        }
        self.io_signals.entry(handle).or_default().owner = owner;
        Ok(0)
    }

    pub(super) fn set_async(&mut self, handle: FileHandle, is_on: bool) {
        if is_on != self.io_signal(handle).seen_events.is_some() {
            let events = self.machine.stream_events(handle).filter(|_| is_on);
            self.io_signals.entry(handle).or_default().seen_events = events;
        }
    }

    /// Signals the owners of the files that have become ready, and forgets the files that are closed.
    pub(crate) fn send_io_signals(&mut self) {
        let mut owners = Vec::new();
        self.io_signals.retain(|handle, signal| {
            let events = self.machine.stream_events(*handle);
            if let (Some(seen), Some(events)) = (&mut signal.seen_events, events)
                && std::mem::replace(seen, events) != events
            {
                owners.push(signal.owner);
            }
            events.is_some()
        });
        owners.into_iter().for_each(|owner| self.signal_from_kernel(owner, libc::SIGIO));
    }
}
