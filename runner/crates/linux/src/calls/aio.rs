//! Native asynchronous I/O; see io_submit(2).
//!
//! A direct read or write transfers its data after a random delay, so requests complete in any order, and a sync does not
//! cover those that are still in flight. As on Linux, a buffered one is performed by `io_submit` itself. A request that
//! must be durable, such as a write with `O_DSYNC`, then also waits for its sync.

mod direct;

use std::collections::{BTreeMap, VecDeque};

use bytemuck::{Pod, Zeroable};
use sim_core::internal::rng::RngKey;
use sim_os::{Errno, Error, FileHandle, Machine, SyncScope, SyncTicket};

use self::direct::{DirectTransfer, Direction};
use super::io::{IoBuffers, flagged, non_negative};
use crate::abi::{GuestPtr, MICROSECOND, PAGE};
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult, Termination, fail, unsupported};
use crate::thread::WaitCondition;
use crate::tracee::Tracee;

/// A direct transfer takes between this time and `2 ^ DELAY_DOUBLINGS` times as long, which is about 2 ms. That covers
/// both a local SSD and a network volume.
const SHORTEST_DELAY: u64 = 16 * MICROSECOND;
const DELAY_DOUBLINGS: u64 = 7;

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
    /// The requests that have yet to transfer their data, by when they do and by their number.
    in_flight: BTreeMap<(u64, u64), (RunningRequest, DirectTransfer)>,
    last_number: u64,
    /// The requests that at most wait for a sync.
    running: Vec<RunningRequest>,
    completed: VecDeque<Event>,
}

struct RunningRequest {
    event: Event,
    ticket: Option<SyncTicket>,
    /// The `eventfd` to signal, to which the request holds a reference.
    eventfd: Option<FileHandle>,
}

/// How far `io_submit` has taken a request.
enum Progress {
    /// It has this result.
    Performed(u64),
    InFlight(DirectTransfer),
}

impl AioContext {
    fn unfinished(&self) -> usize {
        self.in_flight.len() + self.running.len()
    }

    /// Performs the transfers that are due at `now`.
    fn transfer(
        &mut self,
        now: u64,
        machine: &mut Machine,
        tracee: &Tracee,
    ) -> Result<(), Termination> {
        while let Some(next) = self.in_flight.first_entry().filter(|it| it.key().0 <= now) {
            let (mut request, transfer) = next.remove();
            (request.event.result, request.ticket) = match transfer.perform(machine, tracee) {
                Ok((length, ticket)) => (length.cast_signed(), ticket),
                Err(SyscallError::Errno(errno)) => ((-errno).into(), None),
                Err(other) => {
                    return Err(other
                        .into_termination(|it| format!("an asynchronous request failed ({it})")));
                }
            };
            self.running.push(request);
        }
        Ok(())
    }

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

    pub(crate) fn close(mut self, machine: &mut Machine) {
        for (request, transfer) in self.in_flight.into_values() {
            transfer.finish_orphaned(machine);
            self.running.push(request);
        }
        self.running.iter().filter_map(|it| it.eventfd).for_each(|it| machine.release(it));
        machine.note_change();
    }
}

impl Guest {
    pub(crate) fn settle_aio(&mut self) -> Result<(), Termination> {
        for process in self.other_processes.values_mut().chain([&mut self.process]) {
            for context in process.aio.values_mut() {
                context.transfer(self.clock.now, &mut self.machine, &process.tracee)?;
                context.settle(&mut self.machine);
            }
        }
        Ok(())
    }

    /// Returns when the next direct transfer is due.
    pub(crate) fn aio_deadline(&self) -> Option<u64> {
        let contexts = self.processes().flat_map(|process| process.aio.values());
        contexts.filter_map(|it| it.in_flight.keys().next()).map(|(due, _)| *due).min()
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
        if self.aio_context(id)?.unfinished() > 0 {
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
        if context.unfinished() + context.completed.len() >= MAX_REQUESTS as usize {
            return fail(libc::EAGAIN);
        }
        let request = self.tracee.load(at)?;
        let eventfd = (request.flags & IOCB_FLAG_RESFD != 0)
            .then(|| self.handle(request.eventfd.into()))
            .transpose()?;
        let file = self.opened(request.descriptor.into())?;
        let progress = match request.command {
            IOCB_CMD_POLL => unsupported("with IOCB_CMD_POLL"),
            _ if self.machine.ino(file).is_none() => unsupported("on something other than a file"),
            IOCB_CMD_PREAD | IOCB_CMD_PREADV => self.aio_transfer(file, Direction::Read, &request),
            IOCB_CMD_PWRITE | IOCB_CMD_PWRITEV => {
                self.aio_transfer(file, Direction::Write, &request)
            }
            IOCB_CMD_FSYNC => self.sync(file, SyncScope::ALL).map(Progress::Performed),
            IOCB_CMD_FDSYNC => self.sync(file, SyncScope::DATA).map(Progress::Performed),
            _ => return fail(libc::EINVAL),
        };
        // Where the ordinary call would block, the request takes over its state.
        let call = &mut self.thread_mut().call;
        let (written, ticket) = (std::mem::take(&mut call.written), call.ticket.take());
        let (result, ticket, transfer) = match progress {
            Ok(Progress::Performed(result)) => (result.cast_signed(), None, None),
            Ok(Progress::InFlight(transfer)) => (0, None, Some(transfer)),
            Err(SyscallError::Wait(_)) => (written.cast_signed(), ticket, None),
            Err(SyscallError::Errno(errno)) if errno != libc::EBADF => {
                ((-errno).into(), None, None)
            }
            Err(error) => return Err(error),
        };
        eventfd.inspect(|it| self.machine.retain(*it));
        let event = Event { data: request.data, request: at.address, result, unused: 0 };
        let running = RunningRequest { event, ticket, eventfd };
        match transfer {
            Some(transfer) => {
                let due = self.clock.now + self.draw_aio_delay();
                let context = self.aio_context(id)?;
                context.last_number += 1;
                context.in_flight.insert((due, context.last_number), (running, transfer));
            }
            None => self.aio_context(id)?.running.push(running),
        }
        Ok(())
    }

    fn aio_transfer(
        &mut self,
        file: FileHandle,
        direction: Direction,
        request: &Request,
    ) -> SyscallResult<Progress> {
        let buffers = match request.command {
            IOCB_CMD_PREADV | IOCB_CMD_PWRITEV => IoBuffers::Many(request.buffer, request.length),
            _ => IoBuffers::One(request.buffer, request.length),
        };
        // Submitting never waits, so `RWF_NOWAIT` changes nothing.
        let options =
            flagged(non_negative(request.offset)?, request.transfer_flags & !libc::RWF_NOWAIT)?;
        // Appends take their places in the order of their submission, and ext4 waits for each.
        let appends = direction == Direction::Write
            && (self.machine.flags(file).append || request.transfer_flags & libc::RWF_APPEND != 0);
        if self.machine.mode(file).is_direct && !appends {
            return self
                .prepare_direct_transfer(file, direction, buffers, options)
                .map(Progress::InFlight);
        }
        Ok(Progress::Performed(match direction {
            Direction::Read => self.read_with(file, buffers, options)?,
            Direction::Write => self.write_with(file, buffers, options)?,
        }))
    }

    fn draw_aio_delay(&mut self) -> u64 {
        let mut draw = RngKey::new(self.scheduler.random_word()).draw();
        let least = SHORTEST_DELAY << draw.below(DELAY_DOUBLINGS);
        least + draw.below(least)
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
