//! Determines whether open files are ready for I/O, and implements `epoll` instances, which are called pollers here.

use crate::machine::KernelObject;
use crate::wait_queues::Vertex;
use crate::{Errno, FileHandle, FileKind, Machine, Result};

/// A set of readiness flags, with the same bits as Linux's `poll` and `epoll`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Readiness(pub u32);

impl Readiness {
    /// The empty set.
    pub const NONE: Self = Self(0);
    /// A read would not block.
    pub const READ: Self = Self(0x1 | 0x40);
    /// A write would not block.
    pub const WRITE: Self = Self(0x4 | 0x100);
    /// A write would fail.
    pub const ERROR: Self = Self(0x8);
    /// The other end is closed.
    pub const HANG_UP: Self = Self(0x10);
    /// The peer has shut down the writing half of its connection.
    pub const READ_HANG_UP: Self = Self(0x2000);

    /// Restricts the set to `wanted`, plus errors and hang-ups, which are always reported.
    #[must_use]
    pub const fn reported(self, wanted: Self) -> Self {
        Self(self.0 & (wanted.0 | Self::ERROR.0 | Self::HANG_UP.0))
    }

    /// Returns whether the two sets have any flag in common.
    #[must_use]
    pub const fn intersects(self, other: Self) -> bool {
        self.0 & other.0 != 0
    }

    /// Adds the flags in `other` if `condition` is true.
    #[must_use]
    pub const fn with(self, other: Self, condition: bool) -> Self {
        if condition { Self(self.0 | other.0) } else { self }
    }
}

/// Determines when an `epoll` instance reports that a file is ready.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TriggerMode {
    /// Level-triggered: the file is reported whenever it is ready.
    Level,
    /// Edge-triggered (`EPOLLET`): the file is reported once after each change.
    Edge,
    /// One-shot (`EPOLLONESHOT`): the file is reported once, and then not until it is rearmed.
    Once,
}

/// Specifies which events an `epoll` instance watches for on a file, and how it reports them.
#[derive(Clone, Copy, Debug)]
pub struct PollInterest {
    /// The conditions to report.
    pub wanted: Readiness,
    /// The trigger mode.
    pub trigger: TriggerMode,
    /// User data that is returned with each event.
    pub token: u64,
}

/// A file that is registered with an `epoll` instance. As on Linux, it is identified by both its descriptor and its
/// open file description.
#[derive(Clone, Copy)]
pub(crate) struct PollRegistration {
    descriptor: u32,
    pub(crate) file: FileHandle,
    interest: PollInterest,
    /// The value of the file's readiness event counter when `epoll` last reported the file as ready. This is `None` if
    /// the file has not been reported since it was registered or rearmed.
    reported_at: Option<u64>,
    /// Whether the file is on what Linux calls the ready list. Such files are in the order in which they joined it.
    is_queued: bool,
}

impl PollRegistration {
    const fn new((descriptor, file): (u32, FileHandle), interest: PollInterest) -> Self {
        Self { descriptor, file, interest, reported_at: None, is_queued: false }
    }
}

impl Machine {
    /// Returns the current readiness of an open file.
    #[must_use]
    pub fn readiness(&self, handle: FileHandle) -> Readiness {
        let none = Readiness::default();
        match &self.description(handle).object {
            KernelObject::File { .. } | KernelObject::Device(_) => {
                Readiness(Readiness::READ.0 | Readiness::WRITE.0)
            }
            KernelObject::Console(_) => Readiness::WRITE,
            KernelObject::Reader(pipe) => {
                let pipe = &self.pipes[pipe];
                none.with(Readiness::READ, pipe.len() > 0)
                    .with(Readiness::WRITE, self.flags(handle).write && pipe.has_room())
                    .with(Readiness::HANG_UP, pipe.writer_closed && !self.awaits_other_end(handle))
            }
            KernelObject::Writer(pipe) => {
                let pipe = &self.pipes[pipe];
                none.with(Readiness::WRITE, pipe.has_room())
                    .with(Readiness::ERROR, pipe.reader_closed)
            }
            KernelObject::Socket { incoming, outgoing } => {
                let (incoming, outgoing) = (&self.pipes[incoming], &self.pipes[outgoing]);
                let has_ended = incoming.writer_closed || incoming.reader_closed;
                let is_shut = outgoing.writer_closed || outgoing.reader_closed;
                none.with(Readiness::READ, incoming.len() > 0 || has_ended)
                    .with(Readiness::WRITE, outgoing.has_room() || outgoing.reader_closed)
                    .with(Readiness::READ_HANG_UP, has_ended)
                    .with(Readiness::HANG_UP, has_ended && is_shut)
            }
            KernelObject::External(file) => file.ready,
            KernelObject::Counter(counter) => none
                .with(Readiness::READ, counter.value > 0)
                .with(Readiness::WRITE, counter.value < u64::MAX - 1),
            KernelObject::Poller(watches) => {
                none.with(Readiness::READ, watches.iter().any(|watch| self.event(watch).is_some()))
            }
        }
    }

    /// Returns a counter that increases on each readiness event of a pipe or socket, or `None` if `handle` is closed or
    /// is another kind of file.
    #[must_use]
    pub fn stream_events(&self, handle: FileHandle) -> Option<u64> {
        self.descriptions.get(&handle)?;
        matches!(self.metadata(handle).kind, FileKind::Pipe | FileKind::Socket)
            .then(|| self.edges(handle, Readiness(Readiness::READ.0 | Readiness::WRITE.0)))
    }

    /// Returns a counter that increases on each readiness event relevant to `wanted`.
    fn edges(&self, handle: FileHandle, wanted: Readiness) -> u64 {
        let select = |read: u64, write: u64| {
            read * u64::from(wanted.intersects(Readiness::READ))
                + write * u64::from(wanted.intersects(Readiness::WRITE))
        };
        match &self.description(handle).object {
            KernelObject::File { .. } | KernelObject::Device(_) | KernelObject::Console(_) => 0,
            KernelObject::External(file) => select(file.reader_edges, file.writer_edges),
            KernelObject::Reader(pipe) if self.flags(handle).write => {
                select(self.pipes[pipe].reader_edges, self.pipes[pipe].writer_edges)
            }
            KernelObject::Reader(pipe) => self.pipes[pipe].reader_edges,
            KernelObject::Writer(pipe) => self.pipes[pipe].writer_edges,
            KernelObject::Socket { incoming, outgoing } => {
                let (incoming, outgoing) = (&self.pipes[incoming], &self.pipes[outgoing]);
                let hang_ups =
                    u64::from(incoming.writer_closed) + u64::from(incoming.reader_closed);
                select(incoming.reader_edges, outgoing.writer_edges) + hang_ups
            }
            KernelObject::Counter(counter) => select(counter.writes, counter.reads),
            KernelObject::Poller(watches) => {
                watches.iter().map(|watch| 1 + self.edges(watch.file, watch.interest.wanted)).sum()
            }
        }
    }

    fn event(&self, watch: &PollRegistration) -> Option<Readiness> {
        let PollInterest { wanted, trigger, .. } = watch.interest;
        let is_armed = match trigger {
            TriggerMode::Level => true,
            TriggerMode::Edge => watch.reported_at != Some(self.edges(watch.file, wanted)),
            TriggerMode::Once => watch.reported_at.is_none(),
        };
        is_armed.then(|| self.readiness(watch.file).reported(wanted)).filter(|ready| ready.0 != 0)
    }

    fn watches(&mut self, poller: FileHandle) -> Result<&mut Vec<PollRegistration>> {
        match &mut self.description_mut(poller).object {
            KernelObject::Poller(watches) => Ok(watches),
            _ => Err(Errno::Inval.into()),
        }
    }

    /// Returns the index of a file in an `epoll` instance's list of registrations, or `None` if the file is not
    /// registered.
    fn position(
        &mut self,
        poller: FileHandle,
        descriptor: u32,
        file: FileHandle,
    ) -> Result<Option<usize>> {
        if matches!(
            self.metadata(file).kind,
            FileKind::File | FileKind::Directory | FileKind::Device
        ) {
            return Err(Errno::Perm.into());
        }
        if poller == file {
            return Err(Errno::Inval.into());
        }
        let is_match =
            |watch: &PollRegistration| (watch.descriptor, watch.file) == (descriptor, file);
        Ok(self.watches(poller)?.iter().position(is_match))
    }

    /// Returns whether `file` is an `epoll` instance that watches `target`, either directly or through nested `epoll`
    /// instances.
    fn reaches(&self, file: FileHandle, target: FileHandle) -> bool {
        let KernelObject::Poller(watches) = &self.description(file).object else { return false };
        watches.iter().any(|watch| watch.file == target || self.reaches(watch.file, target))
    }

    /// If `poller` is an `epoll` instance for which `file` has become ready, adds that file to the end of its ready list.
    pub(crate) fn enqueue(&mut self, poller: FileHandle, file: FileHandle) {
        while let KernelObject::Poller(watches) = &self.description(poller).object
            && let Some(index) = (watches.iter())
                .position(|it| it.file == file && !it.is_queued && self.event(it).is_some())
            && let Ok(watches) = self.watches(poller)
        {
            watches[index].is_queued = true;
            watches[index..].rotate_left(1);
        }
    }

    /// Registers a file with an `epoll` instance.
    pub fn watch(
        &mut self,
        poller: FileHandle,
        (descriptor, file): (u32, FileHandle),
        interest: PollInterest,
    ) -> Result<()> {
        if self.position(poller, descriptor, file)?.is_some() {
            return Err(Errno::Exist.into());
        }
        if self.reaches(file, poller) {
            return Err(Errno::Loop.into());
        }
        self.watches(poller)?.push(PollRegistration::new((descriptor, file), interest));
        self.enqueue(poller, file);
        self.wait_queues.subscribe(Vertex::File(poller), Vertex::File(file));
        self.note_change_of(Vertex::File(poller));
        Ok(())
    }

    /// Changes the events that an `epoll` instance watches for on a file. If `interest` is `None`, the file is
    /// unregistered.
    pub fn rewatch(
        &mut self,
        poller: FileHandle,
        (descriptor, file): (u32, FileHandle),
        interest: Option<PollInterest>,
    ) -> Result<()> {
        let position = self.position(poller, descriptor, file)?.ok_or(Errno::NoEnt)?;
        let watches = self.watches(poller)?;
        match interest {
            Some(interest) => {
                let watch = &mut watches[position];
                (watch.interest, watch.reported_at) = (interest, None);
                self.enqueue(poller, file);
            }
            None => {
                watches.remove(position);
                self.wait_queues.unsubscribe(Vertex::File(poller), Vertex::File(file));
            }
        }
        self.note_change_of(Vertex::File(poller));
        Ok(())
    }

    /// Collects up to `max_events` ready events from an `epoll` instance, each with its user data.
    pub fn take_events(
        &mut self,
        poller: FileHandle,
        max_events: usize,
    ) -> Result<Vec<(Readiness, u64)>> {
        let (mut events, mut reported) = (Vec::new(), Vec::new());
        // No instance watches itself, even indirectly, so nothing below reads the list that is taken out.
        let mut others = std::mem::take(self.watches(poller)?);
        others.retain_mut(|watch| {
            if events.len() == max_events {
                return true;
            }
            let Some(ready) = self.event(watch) else {
                watch.is_queued = false;
                return true;
            };
            events.push((ready, watch.interest.token));
            let reported_at = Some(self.edges(watch.file, watch.interest.wanted));
            // A level-triggered file stays on the list until a later call finds it idle (`ep_send_events` in Linux).
            let is_queued = watch.interest.trigger == TriggerMode::Level;
            reported.push(PollRegistration { reported_at, is_queued, ..*watch });
            false
        });
        // Move the files that were just reported to the back of the list. Otherwise, if `max_events` is small, the
        // remaining files might never be reported.
        others.append(&mut reported);
        *self.watches(poller)? = others;
        Ok(events)
    }
}
