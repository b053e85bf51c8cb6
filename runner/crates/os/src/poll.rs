//! Readiness: whether an operation would wait, and pollers that watch many files as `epoll` does.

use crate::machine::Object;
use crate::{Errno, Handle, Kind, Machine, Result};

/// A set of readiness flags, with the same bits as Linux's `poll` and `epoll`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Ready(pub u32);

impl Ready {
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
    /// The peer has shut down writing.
    pub const READ_HANG_UP: Self = Self(0x2000);

    /// Restricts the set to `wanted`, plus errors and hang-ups, which are always reported.
    #[must_use]
    pub const fn reported(self, wanted: Self) -> Self {
        Self(self.0 & (wanted.0 | Self::ERROR.0 | Self::HANG_UP.0))
    }

    /// Whether the sets have a condition in common.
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

/// When a poller reports a file that is ready.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Trigger {
    /// Whenever the file is ready.
    Level,
    /// Once after each change.
    Edge,
    /// Once, until the interest is renewed.
    Once,
}

/// The events that a poller watches a file for.
#[derive(Clone, Copy, Debug)]
pub struct Interest {
    /// The conditions to report.
    pub wanted: Ready,
    /// The trigger mode.
    pub trigger: Trigger,
    /// User data that is returned with each event.
    pub token: u64,
}

/// An entry of a poller. As on Linux, it is identified by the descriptor and the open file together.
#[derive(Clone, Copy)]
pub(crate) struct Watch {
    descriptor: u32,
    pub(crate) file: Handle,
    interest: Interest,
    /// The file's edge count when it was last reported.
    reported_at: Option<u64>,
}

impl Machine {
    /// Returns the current readiness of an open file.
    #[must_use]
    pub fn readiness(&self, handle: Handle) -> Ready {
        let none = Ready::default();
        match &self.description(handle).object {
            Object::File { .. } | Object::Device(_) => Ready(Ready::READ.0 | Ready::WRITE.0),
            Object::Console(_) => Ready::WRITE,
            Object::Reader(pipe) => {
                let pipe = &self.pipes[pipe];
                none.with(Ready::READ, pipe.len() > 0).with(Ready::HANG_UP, pipe.writer_left)
            }
            Object::Writer(pipe) => {
                let pipe = &self.pipes[pipe];
                none.with(Ready::WRITE, pipe.has_room()).with(Ready::ERROR, pipe.reader_left)
            }
            Object::Socket { incoming, outgoing } => {
                let (incoming, outgoing) = (&self.pipes[incoming], &self.pipes[outgoing]);
                let has_ended = incoming.writer_left || incoming.reader_left;
                let is_shut = outgoing.writer_left || outgoing.reader_left;
                none.with(Ready::READ, incoming.len() > 0 || has_ended)
                    .with(Ready::WRITE, outgoing.has_room() || outgoing.reader_left)
                    .with(Ready::READ_HANG_UP, has_ended)
                    .with(Ready::HANG_UP, has_ended && is_shut)
            }
            Object::External(file) => file.ready,
            Object::Counter(counter) => none
                .with(Ready::READ, counter.value > 0)
                .with(Ready::WRITE, counter.value < u64::MAX - 1),
            Object::Poller(watches) => {
                none.with(Ready::READ, watches.iter().any(|watch| self.event(watch).is_some()))
            }
        }
    }

    /// Returns a counter that increases on each readiness event relevant to `wanted`.
    fn edges(&self, handle: Handle, wanted: Ready) -> u64 {
        let select = |read: u64, write: u64| {
            read * u64::from(wanted.intersects(Ready::READ))
                + write * u64::from(wanted.intersects(Ready::WRITE))
        };
        match &self.description(handle).object {
            Object::File { .. } | Object::Device(_) | Object::Console(_) => 0,
            Object::External(file) => select(file.reader_edges, file.writer_edges),
            Object::Reader(pipe) => self.pipes[pipe].reader_edges,
            Object::Writer(pipe) => self.pipes[pipe].writer_edges,
            Object::Socket { incoming, outgoing } => {
                let (incoming, outgoing) = (&self.pipes[incoming], &self.pipes[outgoing]);
                let hang_ups = u64::from(incoming.writer_left) + u64::from(incoming.reader_left);
                select(incoming.reader_edges, outgoing.writer_edges) + hang_ups
            }
            Object::Counter(counter) => select(counter.writes, counter.reads),
            Object::Poller(watches) => {
                watches.iter().map(|watch| 1 + self.edges(watch.file, watch.interest.wanted)).sum()
            }
        }
    }

    fn event(&self, watch: &Watch) -> Option<Ready> {
        let Interest { wanted, trigger, .. } = watch.interest;
        let is_armed = match trigger {
            Trigger::Level => true,
            Trigger::Edge => watch.reported_at != Some(self.edges(watch.file, wanted)),
            Trigger::Once => watch.reported_at.is_none(),
        };
        let ready = self.readiness(watch.file).reported(wanted);
        (is_armed && ready.0 != 0).then_some(ready)
    }

    fn watches(&mut self, poller: Handle) -> Result<&mut Vec<Watch>> {
        match &mut self.description_mut(poller).object {
            Object::Poller(watches) => Ok(watches),
            _ => Err(Errno::Inval.into()),
        }
    }

    /// The position of a file among the entries of a poller, if it is watched.
    fn position(&mut self, poller: Handle, descriptor: u32, file: Handle) -> Result<Option<usize>> {
        if matches!(self.metadata(file).kind, Kind::File | Kind::Directory | Kind::Device) {
            return Err(Errno::Perm.into());
        }
        if poller == file {
            return Err(Errno::Inval.into());
        }
        let is_it = |watch: &Watch| (watch.descriptor, watch.file) == (descriptor, file);
        Ok(self.watches(poller)?.iter().position(is_it))
    }

    /// Whether `file` is a poller that watches `target`, directly or through other pollers.
    fn reaches(&self, file: Handle, target: Handle) -> bool {
        let Object::Poller(watches) = &self.description(file).object else { return false };
        watches.iter().any(|watch| watch.file == target || self.reaches(watch.file, target))
    }

    /// Adds a file to a poller.
    pub fn watch(
        &mut self,
        poller: Handle,
        (descriptor, file): (u32, Handle),
        interest: Interest,
    ) -> Result<()> {
        if self.position(poller, descriptor, file)?.is_some() {
            return Err(Errno::Exist.into());
        }
        if self.reaches(file, poller) {
            return Err(Errno::Loop.into());
        }
        self.watches(poller)?.push(Watch { descriptor, file, interest, reported_at: None });
        self.changes += 1;
        Ok(())
    }

    /// Replaces a poller's interest in a file, or removes the file if `interest` is `None`.
    pub fn rewatch(
        &mut self,
        poller: Handle,
        (descriptor, file): (u32, Handle),
        interest: Option<Interest>,
    ) -> Result<()> {
        let position = self.position(poller, descriptor, file)?.ok_or(Errno::NoEnt)?;
        let watches = self.watches(poller)?;
        match interest {
            Some(interest) => {
                watches[position] = Watch { descriptor, file, interest, reported_at: None };
            }
            None => drop(watches.remove(position)),
        }
        self.changes += 1;
        Ok(())
    }

    /// Takes at most this many events from a poller, each with its token.
    pub fn take_events(&mut self, poller: Handle, most: usize) -> Result<Vec<(Ready, u64)>> {
        let (mut events, mut others, mut reported) = (Vec::new(), Vec::new(), Vec::new());
        for watch in self.watches(poller)?.clone() {
            match self.event(&watch).filter(|_| events.len() < most) {
                Some(ready) => {
                    events.push((ready, watch.interest.token));
                    let reported_at = Some(self.edges(watch.file, watch.interest.wanted));
                    reported.push(Watch { reported_at, ..watch });
                }
                None => others.push(watch),
            }
        }
        // Files that were reported go to the back, so that a small buffer cannot starve the others.
        others.append(&mut reported);
        *self.watches(poller)? = others;
        Ok(events)
    }
}
