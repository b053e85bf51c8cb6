//! The system calls that wait for any of several file descriptors to become ready: `poll`, `select` and `epoll`.

use sim_os::{FileHandle, PollInterest, Readiness, ResourceLimit, TriggerMode};

use super::check_flags;
use crate::abi::{CStructBuilder, field, int};
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult, fail};

/// The readiness flags that correspond to the read, write and exception sets of `select`. The exception set is always
/// empty, because out-of-band data is not simulated.
const SELECTED: [Readiness; 3] = [
    Readiness(Readiness::READ.0 | Readiness::HANG_UP.0 | Readiness::ERROR.0),
    Readiness(Readiness::WRITE.0 | Readiness::ERROR.0),
    Readiness(0),
];

impl Guest {
    /// Runs a call such as `ppoll` with a temporary signal mask, unless `mask` is null. Reads the timeout from guest
    /// memory, and writes back the remaining time.
    pub(super) fn with_timeout_and_mask(
        &mut self,
        timeout: u64,
        unit: u64,
        mask: u64,
        call: impl FnOnce(&mut Self, Option<u64>) -> SyscallResult,
    ) -> SyscallResult {
        let duration = self.tracee.read_time(timeout, unit)?;
        self.replace_mask_during_call(mask)?;
        let reply = call(self, duration);
        if !matches!(reply, Err(SyscallError::Wait(_)))
            && let Some(left) = self.time_left()
        {
            self.tracee.put(timeout, CStructBuilder::default().time(left, unit))?;
        }
        reply
    }

    /// Blocks the current call until one of `files` changes, and returns `Ok` once the timeout expires.
    fn sleep_on_files(&mut self, files: &[FileHandle], timeout: Option<u64>) -> SyscallResult<()> {
        // Many polls do not wait at all, so only join the queues once it is certain that this one does.
        match self.sleep(self.any_change(), timeout) {
            Err(SyscallError::Wait(_)) => Err(SyscallError::Wait(self.change_of(files))),
            result => result,
        }
    }

    pub(super) fn poll(&mut self, array: u64, count: u64, timeout: Option<u64>) -> SyscallResult {
        if u64::from(count as u32) > ResourceLimit::Descriptors.maximum() {
            return fail(libc::EINVAL);
        }
        let mut entries = self.tracee.read(array, 8 * count as u32 as usize)?;
        let (mut files, mut ready) = (Vec::new(), 0);
        for entry in entries.chunks_mut(8) {
            let (descriptor, wanted) = (field(entry, 0, 4), Readiness(field(entry, 4, 2) as u32));
            // Unlike other calls, `poll` and `select` look up their descriptors again after each wake-up.
            let events = match self.process.descriptors.get(descriptor as u32) {
                _ if int(descriptor) < 0 => 0,
                Ok(handle) => {
                    files.push(handle);
                    self.machine.readiness(handle).reported(wanted).0 as u16
                }
                Err(_) => libc::POLLNVAL.cast_unsigned(),
            };
            entry[6..].copy_from_slice(&events.to_le_bytes());
            ready += u64::from(events != 0);
        }
        if ready == 0 {
            self.sleep_on_files(&files, timeout)?;
        }
        self.tracee.write(array, &entries)?;
        Ok(ready)
    }

    pub(super) fn select(
        &mut self,
        count: u64,
        sets: [u64; 3],
        timeout: Option<u64>,
    ) -> SyscallResult {
        let Ok(count) = usize::try_from(int(count)) else { return fail(libc::EINVAL) };
        let count = count.min(ResourceLimit::Descriptors.maximum() as usize);
        let (mut results, mut files, mut ready) = (Vec::new(), Vec::new(), 0);
        for (address, wanted) in sets.into_iter().zip(SELECTED).filter(|(address, _)| *address != 0)
        {
            let set = self.tracee.read(address, count.div_ceil(64) * 8)?;
            let mut result = vec![0_u8; set.len()];
            for descriptor in (0..count).filter(|it| set[it / 8] >> (it % 8) & 1 == 1) {
                let handle = self.process.descriptors.get(descriptor as u32)?;
                files.push(handle);
                if self.machine.readiness(handle).intersects(wanted) {
                    result[descriptor / 8] |= 1 << (descriptor % 8);
                    ready += 1;
                }
            }
            results.push((address, result));
        }
        if ready == 0 {
            self.sleep_on_files(&files, timeout)?;
        }
        results.iter().try_for_each(|(address, set)| self.tracee.write(*address, set))?;
        Ok(ready)
    }

    pub(super) fn epoll_create(&mut self, flags: i32) -> SyscallResult {
        check_flags(flags, libc::EPOLL_CLOEXEC)?;
        let poller = self.machine.poller();
        self.add_descriptor(poller, flags)
    }

    pub(super) fn epoll_control(
        &mut self,
        epoll: u64,
        operation: i32,
        target: u64,
        event: u64,
    ) -> SyscallResult {
        let (poller, file) = (self.handle(epoll)?, (target as u32, self.handle(target)?));
        match operation {
            libc::EPOLL_CTL_ADD => self.machine.watch(poller, file, self.interest(event)?)?,
            libc::EPOLL_CTL_MOD => {
                self.machine.rewatch(poller, file, Some(self.interest(event)?))?
            }
            libc::EPOLL_CTL_DEL => self.machine.rewatch(poller, file, None)?,
            _ => return fail(libc::EINVAL),
        }
        Ok(0)
    }

    /// Reads an `epoll_event`, which is packed on x86-64.
    fn interest(&self, address: u64) -> SyscallResult<PollInterest> {
        let event = self.tracee.read(address, 12)?;
        let events = int(field(&event, 0, 4));
        let trigger = match events {
            _ if events & libc::EPOLLONESHOT != 0 => TriggerMode::Once,
            _ if events & libc::EPOLLET != 0 => TriggerMode::Edge,
            _ => TriggerMode::Level,
        };
        Ok(PollInterest {
            wanted: Readiness(events.cast_unsigned()),
            trigger,
            token: field(&event, 4, 8),
        })
    }

    pub(super) fn epoll_wait(
        &mut self,
        arguments: [u64; 3],
        timeout: Option<u64>,
        mask: u64,
    ) -> SyscallResult {
        let [epoll, array, max_events] = arguments;
        if int(max_events) <= 0 {
            return fail(libc::EINVAL);
        }
        self.replace_mask_during_call(mask)?;
        let poller = self.handle(epoll)?;
        let events = self.machine.take_events(poller, int(max_events) as usize)?;
        if events.is_empty() {
            self.sleep_on_files(&[poller], timeout)?;
        }
        let add =
            |all: CStructBuilder, (ready, token): &(Readiness, u64)| all.u32(ready.0).u64(*token);
        self.tracee.write(array, &events.iter().fold(CStructBuilder::default(), add).0)?;
        Ok(events.len() as u64)
    }
}
