//! Defines every kind of open file, and the operations that are common to all of them.

mod reopening;

use std::collections::BTreeMap;
use std::ops::Range;

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::Rng as _;
use sim_core::internal::hash::content;
use sim_core::internal::rng::RngKey;
use sim_core::{Duration, Time};

use self::reopening::NamedEnd;
use crate::console::{ConsoleLineBuffers, OutputStream};
use crate::disk::FileEvent;
use crate::external::ExternalFile;
use crate::journal::EffectLog;
use crate::locks::{LockMode, LockOwner, RecordLock};
use crate::pipe::Pipe;
use crate::poll::PollRegistration;
use crate::wait_queues::{Vertex, WaitQueues};
use crate::{
    Device, DirEntry, Effect, Errno, FileKind, FileSystem, InodeId, Metadata, OpenOptions,
    ResourceLimit, Result, START_DATE, SyncTicket,
};

/// A reference to an open file description. Duplicated file descriptors refer to the same description.
///
/// A handle is valid until its last reference is [released](Machine::release). Methods panic if given an invalid
/// handle.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct FileHandle(u64);

/// The access mode and status flags of an open file.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct OpenFlags {
    /// The file is open for reading.
    pub read: bool,
    /// The file is open for writing.
    pub write: bool,
    /// Writes go to the end of the file.
    pub append: bool,
    /// `O_NONBLOCK`: an operation that would block should return [`Errno::Again`] to the program instead.
    pub nonblocking: bool,
    /// `O_SYNC`: the caller should [sync](Machine::sync) the file after each write.
    pub synchronous: bool,
}

/// The flags of an open file that most front ends do not have.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct OpenMode {
    /// `O_DSYNC` without `O_SYNC`.
    pub syncs_data_only: bool,
    /// `O_DIRECT`: transfers must be aligned. Writes only reach the device's volatile cache.
    pub is_direct: bool,
    /// `O_PATH`: the handle only identifies the file.
    pub is_path: bool,
}

/// The position that a seek is relative to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SeekOrigin {
    /// The start of the file.
    Start,
    /// The current position.
    Current,
    /// The end of the file.
    End,
}

/// The state of an open file, which all duplicates of a descriptor share.
pub(crate) struct OpenFileDescription {
    pub(crate) object: KernelObject,
    flags: OpenFlags,
    pub(crate) mode: OpenMode,
    pub(crate) last_write: Range<u64>,
    /// The file's count of write errors when it was opened or last synced.
    pub(crate) reported_errors: u64,
    named_end: Option<NamedEnd>,
    references: u32,
}

/// The kernel object that an open file description refers to.
pub(crate) enum KernelObject {
    /// A file or a directory. The position of a directory is an index into `listing`.
    File {
        ino: InodeId,
        position: u64,
        listing: Vec<DirEntry>,
        lock: Option<LockMode>,
    },
    Device(Device),
    Console(OutputStream),
    /// The reading end of a pipe. If it was opened for writing too, it also counts as a writing end.
    Reader(PipeId),
    Writer(PipeId),
    /// One end of a pair of connected Unix stream sockets.
    Socket {
        incoming: PipeId,
        outgoing: PipeId,
    },
    External(ExternalFile),
    Counter(EventFd),
    Poller(Vec<PollRegistration>),
}

impl KernelObject {
    /// Returns the pipes that the object reads or writes.
    fn pipes(&self) -> impl Iterator<Item = PipeId> + use<> {
        let pipes = match *self {
            Self::Reader(pipe) | Self::Writer(pipe) => [Some(pipe), None],
            Self::Socket { incoming, outgoing } => [Some(incoming), Some(outgoing)],
            Self::File { .. }
            | Self::Device(_)
            | Self::Console(_)
            | Self::External(_)
            | Self::Counter(_)
            | Self::Poller(_) => [None, None],
        };
        pipes.into_iter().flatten()
    }
}

/// The state of an `eventfd`.
pub(crate) struct EventFd {
    pub(crate) value: u64,
    is_semaphore: bool,
    pub(crate) reads: u64,
    pub(crate) writes: u64,
}

pub(crate) type PipeId = u64;

/// The ID of the pipe that is used for standard input. The simulation keeps both ends of this pipe open.
const INPUT: PipeId = 0;

/// The operating system state of one node. It is discarded when the node crashes.
pub struct Machine {
    fs: FileSystem,
    pub(crate) console: ConsoleLineBuffers,
    pub(crate) has_separate_server_streams: bool,
    random: ChaCha8Rng,
    wall_deficit: Duration,
    pub(crate) descriptions: BTreeMap<FileHandle, OpenFileDescription>,
    pub(crate) record_locks: Vec<(InodeId, RecordLock)>,
    /// The external files and sockets that have been closed but not yet returned by `next_closed`.
    pub(crate) closed: Vec<FileHandle>,
    pub(crate) pipes: BTreeMap<PipeId, Pipe>,
    /// The last number given to a handle or a pipe. Numbers are never reused.
    last_id: u64,
    pub(crate) last_ticket: u64,
    /// The file that each unfinished sync is for.
    pub(crate) syncing: BTreeMap<SyncTicket, FileHandle>,
    /// The results of completed syncs that have not yet been retrieved with `finish_sync`.
    pub(crate) finished_syncs: BTreeMap<SyncTicket, bool>,
    pub(crate) changes: u64,
    pub(crate) wait_queues: WaitQueues,
}

/// Methods that the simulator calls to drive the machine.
impl Machine {
    /// Creates a machine with the given file system and random number generator.
    #[must_use]
    pub fn new(fs: FileSystem, random: ChaCha8Rng) -> Self {
        fs.start_timers(RngKey::new(content(&random.get_seed())));
        Self {
            fs,
            console: ConsoleLineBuffers::default(),
            has_separate_server_streams: false,
            random,
            wall_deficit: Duration::ZERO,
            descriptions: BTreeMap::new(),
            record_locks: Vec::new(),
            closed: Vec::new(),
            pipes: BTreeMap::from([(INPUT, Pipe::default())]),
            last_id: INPUT,
            last_ticket: 0,
            syncing: BTreeMap::new(),
            finished_syncs: BTreeMap::new(),
            changes: 0,
            wait_queues: WaitQueues::default(),
        }
    }

    /// Sets the node's clocks at the start of a step.
    pub fn set_clocks(&mut self, monotonic: Time, wall: Time) {
        self.journal().usage.advance(monotonic.as_nanos());
        self.journal().now = monotonic.as_nanos();
        let date = START_DATE.saturating_add(wall.as_nanos());
        self.fs.set_date(date.saturating_sub(self.wall_deficit.as_nanos()));
    }

    /// Makes [`set_clocks`](Self::set_clocks) subtract this much from the wall clock, because a `Time` cannot be before the start
    /// of the run.
    pub const fn set_wall_deficit(&mut self, deficit: Duration) {
        self.wall_deficit = deficit;
    }

    /// Appends a line to standard input.
    pub fn push_input(&mut self, line: &str) {
        self.update_pipe(INPUT, |input| {
            input.push(line.as_bytes());
            input.push(b"\n");
        });
    }

    /// Removes and returns the effects, such as output and disk writes, recorded since the last call.
    pub fn take_effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.journal().effects)
    }

    /// Returns whether [`take_effects`](Self::take_effects) would return anything.
    #[must_use]
    pub const fn has_effects(&self) -> bool {
        !self.fs.journal.effects.is_empty()
    }

    /// Emits any buffered server log output that does not end with a newline.
    pub fn flush_server_log(&mut self) {
        self.console.flush(OutputStream::ServerLog, &mut self.fs.journal);
        self.console.flush(OutputStream::ServerErrors, &mut self.fs.journal);
    }

    /// Like [`flush_server_log`](Self::flush_server_log), for a [channel](Device::Channel).
    pub fn flush_channel(&mut self, number: u8) {
        self.console.flush(OutputStream::Channel(number), &mut self.fs.journal);
    }

    /// Like [`flush_server_log`](Self::flush_server_log), for the output and the log of a program that is not a server.
    pub fn flush_standard_streams(&mut self) {
        self.console.flush(OutputStream::Output, &mut self.fs.journal);
        self.console.flush(OutputStream::Log, &mut self.fs.journal);
    }

    /// Reports the result of an [`Effect::Barrier`].
    pub fn complete_sync(&mut self, ticket: SyncTicket, is_durable: bool) {
        self.finished_syncs.insert(ticket, is_durable);
        self.changes += 1;
    }

    /// Returns the text written to standard error since the last newline.
    #[must_use]
    pub fn incomplete_log_line(&self) -> String {
        self.console.incomplete_line(OutputStream::Log)
    }
}

/// Creating and closing files.
impl Machine {
    /// Opens a path, relative to a directory.
    pub fn open(&mut self, base: InodeId, path: &str, options: OpenOptions) -> Result<FileHandle> {
        let ino = self.fs.open(base, path, options)?;
        Ok(self.open_inode(ino, options.flags))
    }

    /// Opens an inode, without checking that it allows the access in `flags`.
    pub fn open_inode(&mut self, ino: InodeId, flags: OpenFlags) -> FileHandle {
        if (flags.read || flags.write) && self.fs.metadata(ino).kind == FileKind::Pipe {
            self.fs.note_use(ino, crate::VolumeUse::Pipe);
            return self.open_named_pipe(ino, flags);
        }
        let object = match self.fs.device(ino) {
            Some(device) => KernelObject::Device(device),
            None => {
                self.fs.retain(ino);
                KernelObject::File { ino, position: 0, listing: Vec::new(), lock: None }
            }
        };
        let handle = self.add(object, flags);
        self.description_mut(handle).reported_errors = self.fs.write_errors(ino);
        handle
    }

    pub(crate) fn standard_streams(&mut self) -> [FileHandle; 3] {
        [
            self.add(KernelObject::Reader(INPUT), READ),
            self.add(KernelObject::Console(OutputStream::Output), WRITE),
            self.add(KernelObject::Console(OutputStream::Log), WRITE),
        ]
    }

    pub(crate) fn logged_streams(&mut self, log: OutputStream) -> [FileHandle; 3] {
        let is_separate = log == OutputStream::ServerLog && self.has_separate_server_streams;
        let errors = if is_separate { OutputStream::ServerErrors } else { log };
        [
            self.add(KernelObject::Device(Device::Null), READ),
            self.add(KernelObject::Console(log), WRITE),
            self.add(KernelObject::Console(errors), WRITE),
        ]
    }

    /// Creates a pipe, and returns its read and write ends.
    pub fn pipe(&mut self) -> [FileHandle; 2] {
        let pipe = self.add_pipe(Pipe::default());
        [self.add(KernelObject::Reader(pipe), READ), self.add(KernelObject::Writer(pipe), WRITE)]
    }

    /// Creates a pair of connected stream sockets. The existing external file `socket` becomes one end, and the other
    /// end is returned.
    pub fn pair_up(&mut self, socket: FileHandle) -> FileHandle {
        let (incoming, outgoing) =
            (self.add_pipe(Pipe::of_socket()), self.add_pipe(Pipe::of_socket()));
        self.description_mut(socket).object = KernelObject::Socket { incoming, outgoing };
        self.subscribe_to_pipes(socket);
        self.wake_waiters(socket);
        self.add(KernelObject::Socket { incoming: outgoing, outgoing: incoming }, BOTH)
    }

    /// Creates a counter that behaves as an `eventfd`.
    pub fn counter(&mut self, value: u64, is_semaphore: bool) -> FileHandle {
        self.add(KernelObject::Counter(EventFd { value, is_semaphore, reads: 0, writes: 0 }), BOTH)
    }

    /// Creates an empty `epoll` instance.
    pub fn poller(&mut self) -> FileHandle {
        self.add(KernelObject::Poller(Vec::new()), BOTH)
    }

    /// Adds a reference to an open file.
    pub fn retain(&mut self, handle: FileHandle) {
        self.description_mut(handle).references += 1;
    }

    /// Drops a reference to an open file. Dropping the last one closes the file.
    pub fn release(&mut self, handle: FileHandle) {
        let description = self.description_mut(handle);
        description.references -= 1;
        if description.references > 0 {
            return;
        }
        self.release_reopened(handle);
        self.changes += 1;
        self.wake_waiters(handle);
        self.wait_queues.remove(Vertex::File(handle));
        let object = self.descriptions.remove(&handle).expect("the handle is valid").object;
        // Regular files cannot be added to an `epoll` instance, so the cleanup below is skipped for them.
        if let KernelObject::File { ino, .. } = object {
            self.drop_record_locks(ino, LockOwner::File(handle));
            self.fs.store_event(ino, FileEvent::Closed);
            return self.fs.release(ino);
        }
        // Closing a pipe makes `epoll` instances examine their files, so they must forget this one first.
        let mut used = vec![INPUT];
        for description in self.descriptions.values_mut() {
            used.extend(description.object.pipes());
            if let KernelObject::Poller(watches) = &mut description.object {
                watches.retain(|watch| watch.file != handle);
            }
        }
        match object {
            KernelObject::External(_) => self.closed.push(handle),
            KernelObject::Reader(pipe) if pipe != INPUT => {
                self.update_pipe(pipe, Pipe::close_reader)
            }
            KernelObject::Writer(pipe) => self.update_pipe(pipe, Pipe::close_writer),
            KernelObject::Socket { incoming, outgoing } => {
                self.update_pipe(incoming, Pipe::close_reader);
                self.update_pipe(outgoing, Pipe::close_writer);
                let has_unread_data = self.pipes[&incoming].len() > 0;
                self.update_pipe(outgoing, |pipe| pipe.is_reset = has_unread_data);
                self.closed.push(handle);
            }
            _ => {}
        }
        used.sort_unstable();
        self.pipes.retain(|pipe, _| used.binary_search(pipe).is_ok());
    }

    pub(crate) fn add(&mut self, object: KernelObject, flags: OpenFlags) -> FileHandle {
        self.last_id += 1;
        let handle = FileHandle(self.last_id);
        let description = OpenFileDescription {
            object,
            flags,
            mode: OpenMode::default(),
            last_write: 0..0,
            reported_errors: 0,
            named_end: None,
            references: 1,
        };
        self.descriptions.insert(handle, description);
        self.subscribe_to_pipes(handle);
        handle
    }

    fn subscribe_to_pipes(&mut self, handle: FileHandle) {
        for pipe in self.description(handle).object.pipes() {
            self.wait_queues.subscribe(Vertex::File(handle), Vertex::Pipe(pipe));
        }
    }

    fn add_pipe(&mut self, pipe: Pipe) -> PipeId {
        self.last_id += 1;
        self.pipes.insert(self.last_id, pipe);
        self.last_id
    }
}

const READ: OpenFlags =
    OpenFlags { read: true, write: false, append: false, nonblocking: false, synchronous: false };
const WRITE: OpenFlags = OpenFlags { read: false, write: true, ..READ };
pub(crate) const BOTH: OpenFlags = OpenFlags { write: true, ..READ };

/// Reading and writing.
impl Machine {
    /// Reads up to `max_len` bytes from the current position.
    pub fn read(&mut self, handle: FileHandle, max_len: usize) -> Result<Vec<u8>> {
        let OpenFileDescription { object, flags, .. } = self.description_mut(handle);
        match object {
            _ if !flags.read => Err(Errno::BadF.into()),
            &mut KernelObject::File { position, .. } => {
                let bytes = self.read_at(handle, position, max_len)?;
                self.set_position(handle, position + bytes.len() as u64);
                Ok(bytes)
            }
            KernelObject::Device(Device::Random) => self.random_bytes(max_len),
            KernelObject::Device(Device::Zero) => Ok(vec![0; max_len]),
            KernelObject::Device(_) | KernelObject::Console(_) => Ok(Vec::new()),
            &mut (KernelObject::Reader(pipe) | KernelObject::Socket { incoming: pipe, .. }) => {
                self.change_pipe(pipe, |pipe| pipe.read(max_len))
            }
            KernelObject::Counter(counter) if max_len >= 8 && counter.value > 0 => {
                let taken = if counter.is_semaphore { 1 } else { counter.value };
                counter.value -= taken;
                counter.reads += 1;
                self.note_change_of(Vertex::File(handle));
                Ok(taken.to_le_bytes().into())
            }
            KernelObject::Counter(_) if max_len >= 8 => Err(Errno::Again.into()),
            KernelObject::Counter(_)
            | KernelObject::Writer(_)
            | KernelObject::Poller(_)
            | KernelObject::External(_) => Err(Errno::Inval.into()),
        }
    }

    /// Reads from a socket without consuming the bytes.
    pub fn peek(&self, handle: FileHandle, max_len: usize) -> Result<Vec<u8>> {
        self.pipes[&self.socket_pipes(handle)?.0].peek(max_len)
    }

    /// Reads up to `max_len` bytes from a file at `offset`, without changing its position.
    pub fn read_at(&mut self, handle: FileHandle, offset: u64, max_len: usize) -> Result<Vec<u8>> {
        if matches!(self.description(handle).object, KernelObject::Device(_)) {
            return self.read(handle, max_len);
        }
        let ino = self.ino(handle).ok_or(Errno::SPipe)?;
        if !self.flags(handle).read {
            return Err(Errno::BadF.into());
        }
        self.fs.read(ino, offset, max_len)
    }

    /// Writes at the current position, and returns how many bytes were written.
    pub fn write(&mut self, handle: FileHandle, bytes: &[u8]) -> Result<usize> {
        let OpenFileDescription { object, flags, .. } = self.description_mut(handle);
        let appends = flags.append;
        match object {
            _ if !flags.write => Err(Errno::BadF.into()),
            &mut KernelObject::File { ino, position, .. } => {
                let offset = if appends { self.fs.metadata(ino).length } else { position };
                self.write_at(handle, offset, bytes)?;
                self.set_position(handle, offset + bytes.len() as u64);
                Ok(bytes.len())
            }
            &mut KernelObject::Device(Device::Channel(number)) => {
                self.console.write(OutputStream::Channel(number), bytes, &mut self.fs.journal)?;
                Ok(bytes.len())
            }
            KernelObject::Device(_) => Ok(bytes.len()),
            &mut KernelObject::Console(stream) => {
                self.console.write(stream, bytes, &mut self.fs.journal)?;
                Ok(bytes.len())
            }
            &mut (KernelObject::Reader(pipe)
            | KernelObject::Writer(pipe)
            | KernelObject::Socket { outgoing: pipe, .. }) => {
                self.change_pipe(pipe, |pipe| pipe.write(bytes))
            }
            KernelObject::Counter(counter) => {
                let added = bytes.first_chunk().copied().map(u64::from_le_bytes);
                let added = added.filter(|added| *added < u64::MAX).ok_or(Errno::Inval)?;
                let sum = counter.value.checked_add(added).filter(|sum| *sum < u64::MAX);
                counter.value = sum.ok_or(Errno::Again)?;
                counter.writes += 1;
                self.note_change_of(Vertex::File(handle));
                Ok(8)
            }
            KernelObject::Poller(_) | KernelObject::External(_) => Err(Errno::Inval.into()),
        }
    }

    /// Whether a file is a pipe or a socket, no write to which takes more than [`SOCKET_CAPACITY`](crate::SOCKET_CAPACITY) bytes.
    #[must_use]
    pub fn has_bounded_buffer(&self, handle: FileHandle) -> bool {
        use KernelObject::{External, Reader, Socket, Writer};
        matches!(
            self.description(handle).object,
            Reader(_) | Writer(_) | Socket { .. } | External(_)
        )
    }

    /// Writes all bytes to a file at an offset.
    pub fn write_at(&mut self, handle: FileHandle, offset: u64, bytes: &[u8]) -> Result<()> {
        if matches!(self.description(handle).object, KernelObject::Device(_)) {
            return self.write(handle, bytes).map(drop);
        }
        let ino = self.ino(handle).ok_or(Errno::SPipe)?;
        if !self.flags(handle).write {
            return Err(Errno::BadF.into());
        }
        self.fs.write(ino, offset, bytes)?;
        if self.mode(handle).is_direct && !bytes.is_empty() {
            let at = offset as usize;
            self.fs.store_event(ino, FileEvent::WrittenDirectly(at..at + bytes.len()));
        }
        self.description_mut(handle).last_write = offset..offset + bytes.len() as u64;
        Ok(())
    }

    /// Returns whether the disk has room for a write of `length` bytes at `offset`, or at the current position. See
    /// [`FileSystem::claim_space`].
    pub fn claim_space(&mut self, handle: FileHandle, offset: Option<u64>, length: usize) -> bool {
        let OpenFileDescription { object, flags, .. } = self.description(handle);
        let &KernelObject::File { ino, position, .. } = object else { return true };
        let start =
            if flags.append { self.fs.metadata(ino).length } else { offset.unwrap_or(position) };
        !flags.write || self.fs.claim_space(ino, start..start.saturating_add(length as u64))
    }

    /// Changes the position of an open file, and returns the new position.
    pub fn seek(&mut self, handle: FileHandle, from: SeekOrigin, distance: i64) -> Result<u64> {
        let origin = match (&self.description(handle).object, from) {
            (KernelObject::File { .. }, SeekOrigin::Start) => 0,
            (KernelObject::File { position, .. }, SeekOrigin::Current) => *position,
            (KernelObject::File { ino, .. }, SeekOrigin::End) => self.fs.metadata(*ino).length,
            (KernelObject::Device(_) | KernelObject::Counter(_) | KernelObject::Poller(_), _) => {
                return Ok(0);
            }
            _ => return Err(Errno::SPipe.into()),
        };
        let position = origin.checked_add_signed(distance).filter(|it| it.cast_signed() >= 0);
        let position = position.ok_or(Errno::Inval)?;
        self.set_position(handle, position);
        Ok(position)
    }

    /// Changes the length of a file.
    pub fn truncate(&mut self, handle: FileHandle, length: u64) -> Result<()> {
        // A channel takes the place of an output file, which a program may empty first.
        if matches!(self.description(handle).object, KernelObject::Device(Device::Channel(_))) {
            return Ok(());
        }
        let ino = self.ino(handle).filter(|_| self.flags(handle).write).ok_or(Errno::Inval)?;
        self.fs.truncate(ino, length)
    }

    /// Returns a directory's entries, starting at index `from`. A call with `from` set to 0 takes a snapshot of the
    /// directory, and later calls read from that snapshot. This ensures that no entry is skipped if entries are removed
    /// during iteration.
    ///
    /// As on ext4, the entries of a writable directory are ordered by a hash of their names, which depends on the seed.
    pub fn list(&mut self, handle: FileHandle, from: u64) -> Result<&[DirEntry]> {
        let description = self.descriptions.get_mut(&handle).expect("the handle is valid");
        let KernelObject::File { ino, listing, .. } = &mut description.object else {
            return Err(Errno::NotDir.into());
        };
        if from == 0 || listing.is_empty() {
            *listing = self.fs.list(*ino)?;
            if self.fs.is_writable(*ino) {
                let mut disk = self.fs.disk().state();
                let seed = *disk.hash_seed.get_or_insert_with(|| content(&self.random.get_seed()));
                listing[2..].sort_by_cached_key(|entry| content(&(seed, &entry.name)));
            }
        }
        Ok(listing.get(usize::try_from(from).unwrap_or(usize::MAX)..).unwrap_or_default())
    }

    /// Shuts down a socket for reading, writing or both.
    pub fn shut_down(&mut self, handle: FileHandle, reading: bool, writing: bool) -> Result<()> {
        let (incoming, outgoing) = self.socket_pipes(handle)?;
        if reading {
            self.update_pipe(incoming, Pipe::close_reader);
        }
        if writing {
            self.update_pipe(outgoing, Pipe::close_writer);
        }
        Ok(())
    }

    /// Returns pseudorandom bytes that are derived from the run's seed.
    pub fn random_bytes(&mut self, length: usize) -> Result<Vec<u8>> {
        self.charge(ResourceLimit::ReadBytes, length as u64)?;
        let mut bytes = vec![0; length];
        self.random.fill_bytes(&mut bytes);
        Ok(bytes)
    }

    fn socket_pipes(&self, handle: FileHandle) -> Result<(PipeId, PipeId)> {
        match self.description(handle).object {
            KernelObject::Socket { incoming, outgoing } => Ok((incoming, outgoing)),
            _ => Err(Errno::NotSock.into()),
        }
    }

    fn set_position(&mut self, handle: FileHandle, new: u64) {
        if let KernelObject::File { position, .. } = &mut self.description_mut(handle).object {
            *position = new;
        }
    }

    /// Applies `operation` to a pipe, and wakes blocked calls if it succeeds. A failed operation leaves the pipe
    /// unchanged, so there is no need to wake them.
    fn change_pipe<T>(
        &mut self,
        pipe: PipeId,
        operation: impl FnOnce(&mut Pipe) -> Result<T>,
    ) -> Result<T> {
        let result = operation(self.pipes.get_mut(&pipe).expect("an open file uses the pipe"))?;
        self.note_change_of(Vertex::Pipe(pipe));
        Ok(result)
    }

    /// Like [`change_pipe`](Self::change_pipe), for a change that cannot fail.
    fn update_pipe(&mut self, pipe: PipeId, change: impl FnOnce(&mut Pipe)) {
        change(self.pipes.get_mut(&pipe).expect("an open file uses the pipe"));
        self.note_change_of(Vertex::Pipe(pipe));
    }
}

/// Inspecting the machine.
impl Machine {
    /// Returns a counter that increases whenever a blocked operation might now succeed, except for the changes that
    /// [wait queues](Self::enable_wait_queues) report.
    #[must_use]
    pub const fn changes(&self) -> u64 {
        self.changes
    }

    /// Returns the machine's file system, which provides the operations that take a path rather than an open file.
    pub const fn fs(&mut self) -> &mut FileSystem {
        &mut self.fs
    }

    /// Adds `amount` to the usage that is counted towards the given per-second resource limit.
    pub const fn charge(
        &mut self,
        limit: ResourceLimit,
        amount: u64,
    ) -> std::result::Result<(), ResourceLimit> {
        self.journal().usage.add(limit, amount)
    }

    /// The flags of an open file.
    #[must_use]
    pub fn flags(&self, handle: FileHandle) -> OpenFlags {
        self.description(handle).flags
    }

    /// Returns a mutable reference to the flags of an open file.
    pub fn flags_mut(&mut self, handle: FileHandle) -> &mut OpenFlags {
        &mut self.description_mut(handle).flags
    }

    /// The further flags of an open file.
    #[must_use]
    pub fn mode(&self, handle: FileHandle) -> OpenMode {
        self.description(handle).mode
    }

    /// Returns a mutable reference to the further flags of an open file.
    pub fn mode_mut(&mut self, handle: FileHandle) -> &mut OpenMode {
        &mut self.description_mut(handle).mode
    }

    /// Returns the inode, if the handle refers to a regular file or directory.
    #[must_use]
    pub fn ino(&self, handle: FileHandle) -> Option<InodeId> {
        match self.description(handle).object {
            KernelObject::File { ino, .. } => Some(ino),
            _ => None,
        }
    }

    /// The metadata of an open file.
    #[must_use]
    pub fn metadata(&self, handle: FileHandle) -> Metadata {
        let (kind, number) = match self.description(handle).object {
            KernelObject::File { ino, .. } => return self.fs.metadata(ino),
            KernelObject::Device(_) => (FileKind::Device, handle.0),
            KernelObject::Reader(pipe) | KernelObject::Writer(pipe) => (FileKind::Pipe, pipe),
            KernelObject::Console(stream @ (OutputStream::Output | OutputStream::Log))
                if self.fs.has_stable_numbers =>
            {
                // No handle has such a large number.
                (FileKind::Pipe, (1 << 39) + u64::from(stream == OutputStream::Log))
            }
            KernelObject::Console(_) => (FileKind::Pipe, handle.0),
            KernelObject::Socket { .. } => (FileKind::Socket, handle.0),
            KernelObject::External(ExternalFile { kind, .. }) => (kind, handle.0),
            KernelObject::Counter(_) | KernelObject::Poller(_) => (FileKind::Anonymous, handle.0),
        };
        // This object has no inode, so report a number that is too large to collide with the inode number of a file.
        let number = number + (1 << 40);
        Metadata { kind, number, permissions: 0o600, links: 1, length: 0, modified: START_DATE }
    }

    /// The number of bytes that can be read without waiting.
    #[must_use]
    pub fn available(&self, handle: FileHandle) -> u64 {
        match &self.description(handle).object {
            KernelObject::File { ino, position, .. } => {
                self.fs.metadata(*ino).length.saturating_sub(*position)
            }
            KernelObject::Reader(pipe)
            | KernelObject::Writer(pipe)
            | KernelObject::Socket { incoming: pipe, .. } => self.pipes[pipe].len() as u64,
            _ => 0,
        }
    }

    pub(crate) fn description(&self, handle: FileHandle) -> &OpenFileDescription {
        &self.descriptions[&handle]
    }

    pub(crate) fn description_mut(&mut self, handle: FileHandle) -> &mut OpenFileDescription {
        self.descriptions.get_mut(&handle).expect("the handle is valid")
    }

    const fn journal(&mut self) -> &mut EffectLog {
        &mut self.fs.journal
    }
}
