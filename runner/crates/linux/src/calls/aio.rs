//! Native asynchronous I/O; see io_submit(2).
//!
//! Data is transferred when a request is submitted. A request that must reach the disk, such as a write with `O_DSYNC`,
//! completes later, when its sync does.

use std::collections::VecDeque;

use bytemuck::{Pod, Zeroable};
use sim_os::{Errno, Error, FileHandle, Machine, SyncScope, SyncTicket};

use super::io::IoBuffers;
use crate::abi::{GuestPtr, PAGE};
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult, fail, unsupported};
use crate::thread::WaitCondition;

/// The default of `fs.aio-max-nr`.
const MAX_REQUESTS: u32 = 65_536;

const IOCB_CMD_PREAD: u16 = 0;
const IOCB_CMD_PWRITE: u16 = 1;
const IOCB_CMD_FSYNC: u16 = 2;
const IOCB_CMD_FDSYNC: u16 = 3;
const IOCB_CMD_POLL: u16 = 5;
const IOCB_CMD_PREADV: u16 = 7;
const IOCB_CMD_PWRITEV: u16 = 8;
const IOCB_FLAG_RESFD: u32 = 1;

/// `struct iocb`.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C)]
struct Request {
    data: u64,
    key: u32,
    transfer_flags: i32,
    command: u16,
    priority: i16,
    descriptor: u32,
    buffer: u64,
    length: u64,
    offset: u64,
    reserved: u64,
    flags: u32,
    eventfd: u32,
}

/// `struct io_event`.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C)]
pub(super) struct Event {
    data: u64,
    request: u64,
    result: i64,
    unused: i64,
}

/// A queue that `io_setup` has created.
#[derive(Default)]
pub(crate) struct AioContext {
    running: Vec<RunningRequest>,
    completed: VecDeque<Event>,
}

struct RunningRequest {
    event: Event,
    ticket: Option<SyncTicket>,
    /// The `eventfd` to signal, to which the request holds a reference.
    eventfd: Option<FileHandle>,
}

impl AioContext {
    /// Completes the requests that no longer wait for the disk.
    fn settle(&mut self, machine: &mut Machine) {
        self.running.retain_mut(|request| {
            match request.ticket.map_or(Ok(()), |ticket| machine.finish_sync(ticket)) {
                Err(Error::Errno(Errno::Again)) => return true,
                Err(_) => request.event.result = (-libc::EIO).into(),
                Ok(()) => {}
            }
            if let Some(eventfd) = request.eventfd {
                // This only fails if the counter is full, and so already readable.
                let _ = machine.write(eventfd, &1_u64.to_le_bytes());
                machine.release(eventfd);
            }
            self.completed.push_back(request.event);
            machine.note_change();
            false
        });
    }

    pub(crate) fn close(self, machine: &mut Machine) {
        self.running.iter().filter_map(|it| it.eventfd).for_each(|it| machine.release(it));
        machine.note_change();
    }
}

impl Guest {
    pub(crate) fn settle_aio(&mut self) {
        for process in self.other_processes.values_mut().chain([&mut self.process]) {
            process.aio.values_mut().for_each(|context| context.settle(&mut self.machine));
        }
    }

    pub(super) fn aio_setup(&mut self, capacity: u32, to: GuestPtr<u64>) -> SyscallResult {
        if self.tracee.load(to)? != 0 || capacity == 0 {
            return fail(libc::EINVAL);
        }
        if capacity > MAX_REQUESTS {
            return fail(libc::EAGAIN);
        }
        // The ID is the address of a ring of events. Libraries that find no magic number there call `io_getevents`.
        let id = self.map_zeros(self.choose_address(0, PAGE, 0)?, PAGE, libc::PROT_READ)?;
        self.process.aio.insert(id, AioContext::default());
        self.tracee.store(to, id)
    }

    pub(super) fn aio_destroy(&mut self, id: u64) -> SyscallResult {
        if !self.aio_context(id)?.running.is_empty() {
            return Err(SyscallError::Wait(WaitCondition::Disk(self.machine.changes())));
        }
        self.process.aio.remove(&id);
        self.machine.note_change();
        self.munmap(id, PAGE)
    }

    fn aio_context(&mut self, id: u64) -> SyscallResult<&mut AioContext> {
        self.process.aio.get_mut(&id).map_or(fail(libc::EINVAL), Ok)
    }

    pub(super) fn aio_submit(
        &mut self,
        id: u64,
        count: i64,
        requests: GuestPtr<u64>,
    ) -> SyscallResult {
        self.aio_context(id)?;
        for index in 0..usize::try_from(count).or(fail(libc::EINVAL))? {
            match self
                .tracee
                .load(requests.element(index))
                .and_then(|at| self.aio_start(id, at.into()))
            {
                Err(SyscallError::Errno(_)) if index > 0 => return Ok(index as u64),
                result => result?,
            }
        }
        Ok(count.cast_unsigned())
    }

    fn aio_start(&mut self, id: u64, at: GuestPtr<Request>) -> SyscallResult<()> {
        let context = self.aio_context(id)?;
        if context.running.len() + context.completed.len() >= MAX_REQUESTS as usize {
            return fail(libc::EAGAIN);
        }
        let request = self.tracee.load(at)?;
        let eventfd = (request.flags & IOCB_FLAG_RESFD != 0)
            .then(|| self.handle(request.eventfd.into()))
            .transpose()?;
        let (descriptor, offset) = (request.descriptor.into(), Some(request.offset));
        let file = self.opened(descriptor)?;
        let buffers = match request.command {
            IOCB_CMD_PREADV | IOCB_CMD_PWRITEV => IoBuffers::Many(request.buffer, request.length),
            _ => IoBuffers::One(request.buffer, request.length),
        };
        let result = match request.command {
            IOCB_CMD_POLL => unsupported("with IOCB_CMD_POLL"),
            _ if self.machine.ino(file).is_none() => unsupported("on something other than a file"),
            _ if request.transfer_flags & !(libc::RWF_HIPRI | libc::RWF_NOWAIT) != 0 => {
                unsupported("with RWF_DSYNC, RWF_SYNC or RWF_APPEND")
            }
            IOCB_CMD_PREAD | IOCB_CMD_PREADV => self.read(descriptor, buffers, offset),
            IOCB_CMD_PWRITE | IOCB_CMD_PWRITEV => self.write(descriptor, buffers, offset),
            IOCB_CMD_FSYNC => self.sync(file, SyncScope::ALL),
            IOCB_CMD_FDSYNC => self.sync(file, SyncScope::DATA),
            _ => return fail(libc::EINVAL),
        };
        // Where the ordinary call would block, the request takes over its state.
        let call = &mut self.thread_mut().call;
        let (written, ticket) = (std::mem::take(&mut call.written), call.ticket.take());
        let (result, ticket) = match result {
            Err(SyscallError::Wait(_)) => (written.cast_signed(), ticket),
            Err(SyscallError::Errno(errno)) if errno != libc::EBADF => ((-errno).into(), None),
            result => (result?.cast_signed(), None),
        };
        eventfd.inspect(|it| self.machine.retain(*it));
        let event = Event { data: request.data, request: at.address, result, unused: 0 };
        self.aio_context(id)?.running.push(RunningRequest { event, ticket, eventfd });
        Ok(())
    }

    pub(super) fn aio_events(
        &mut self,
        id: u64,
        [least, most]: [i64; 2],
        to: GuestPtr<Event>,
        timeout: Option<u64>,
    ) -> SyscallResult {
        let available = self.aio_context(id)?.completed.len();
        if !(0..=most).contains(&least) {
            return fail(libc::EINVAL);
        }
        if available < least as usize {
            self.sleep(self.any_change(), timeout)?;
        }
        let events: Vec<Event> =
            self.aio_context(id)?.completed.drain(..available.min(most as usize)).collect();
        self.tracee.write(to.address, bytemuck::cast_slice(&events)).map(|()| events.len() as u64)
    }
}
