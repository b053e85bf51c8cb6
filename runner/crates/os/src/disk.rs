//! The part of a machine that outlives its processes: the disk, the page cache and shared memory.
//!
//! A program runs ahead of the simulation, which applies its effects afterwards and can cut the power between any two.
//! The [`FileSystem`](crate::FileSystem) therefore queues each [`Request`] here, and emits a [`FileOperation`] that
//! represents it in the trace and the fingerprint. The request is executed when the engine reaches that operation.

mod cache;
mod crash;
pub(crate) mod encoding;
mod journal;
mod losses;
mod model;
mod tree;
mod volume;
mod writeback;

use std::any::Any;
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use sim_core::files::FileOperation;
use sim_core::internal::files::model::{Completion, FileSystemModel, Losses, MountPoint};
use sim_core::internal::hash::content;
use sim_core::internal::report::{Warning, WarningKind, warn};
use sim_core::{Duration, Time};
use sim_probe::{Observation, Probe};

use self::cache::PageCache;
pub(crate) use self::cache::SyncRequest;
use self::losses::RequestHistory;
pub use self::model::CrashModel;
pub use self::tree::Snapshot;
pub(crate) use self::tree::{Attributes, Body, Change, Entry, Parent, StoredInode};
pub(crate) use self::volume::{Rollback, VolumeCache, VolumeSync};
pub(crate) use self::writeback::FileEvent;
use crate::fs::WritableVolume;
use crate::{InodeId, SharedVolume};

pub(crate) const PAGE: usize = 4_096;

/// Extends a range of bytes to whole pages.
pub(crate) const fn pages_of(bytes: &Range<usize>) -> Range<usize> {
    bytes.start - bytes.start % PAGE..bytes.end.div_ceil(PAGE).saturating_mul(PAGE)
}

/// What each change counts towards the limits on written and unsynced bytes, on top of its data.
const CHANGE_OVERHEAD: u64 = 64;

/// The position of a request among all requests to a disk, counted from 1.
pub(crate) type Sequence = u64;

/// A node's disk. Clones refer to the same disk.
///
/// The default disk is empty and not connected to a simulation, so it discards what is written to it.
#[derive(Clone, Default)]
pub struct Disk {
    shared: Arc<SharedState>,
    mount_point: Option<Arc<MountPoint>>,
}

#[derive(Default)]
struct SharedState(Mutex<State>);

#[derive(Default)]
pub(crate) struct State {
    pub(crate) cache: PageCache,
    /// The requests that the engine has not reached yet.
    queue: VecDeque<Queued>,
    queued_bytes: u64,
    pub(crate) last_sequence: Sequence,
    /// The monotonic clock at the last request or fault, in nanoseconds.
    pub(crate) now: u64,
    /// How far the machine's clock is ahead of the engine's, in nanoseconds.
    head_start: u64,
    /// Whether the last process ended in the middle of a step, so that some of its requests were never made.
    has_discarded_requests: bool,
    is_attached: bool,
    pub(crate) power: Power,
    /// Flat files that the first mount has to import.
    pub(crate) imports: Vec<FileOperation>,
    /// Whether a write needed space while the disk was full, and was accepted anyway.
    pub(crate) is_overcommitted: bool,
    /// Determines the order of directory listings. Like ext4's hash seed, it is chosen once for each disk.
    pub(crate) hash_seed: Option<u64>,
    /// The contents of `/dev/shm` when the last process was killed.
    pub(crate) shared_memory: Snapshot,
    kernel_memory: Option<Box<dyn Any + Send>>,
    notes: Option<Box<dyn Any + Send>>,
    has_rotted: bool,
    /// The shared volumes that a power cut of this machine can affect.
    pub(crate) volumes: Vec<WritableVolume>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Power {
    #[default]
    Off,
    Running,
    /// The machine is up, but its processes were killed.
    Idle,
}

#[derive(Clone)]
pub(crate) enum Request {
    /// Adds an inode that has no name yet.
    Create(InodeId, StoredInode),
    /// Adds an entry of a container's image, given with its path there, as if it had always been on the disk.
    Copy(InodeId, Box<(StoredInode, Entry, String)>),
    /// Reports that an inode has no name and is no longer open.
    Release(InodeId),
    Change {
        change: Change,
        date: u64,
    },
    Event(InodeId, FileEvent),
    Sync(SyncRequest),
    SyncVolume(SharedVolume, VolumeSync),
}

#[derive(Clone)]
struct Queued {
    sequence: Sequence,
    time: u64,
    request: Request,
    /// The hash of the operation that represents the request. A request without one directly follows its predecessor.
    operation: Option<u64>,
}

impl Request {
    pub(crate) fn cost(&self) -> u64 {
        match self {
            Self::Change { change, .. } => change.cost(),
            Self::Create(..)
            | Self::Copy(..)
            | Self::Release(_)
            | Self::Event(..)
            | Self::Sync(_)
            | Self::SyncVolume(..) => 0,
        }
    }
}

impl Disk {
    /// Returns the disk at `mount_point`. If it has no file system yet, it gets the files that `calls` create.
    #[must_use]
    pub fn with_files(mount_point: Option<Arc<MountPoint>>, calls: Vec<FileOperation>) -> Self {
        Self::attach(mount_point, || State { imports: calls, ..State::default() })
    }

    /// Returns the disk at `mount_point`. If it has no file system yet, it gets a copy of `snapshot`.
    #[must_use]
    pub fn with_snapshot(mount_point: Option<Arc<MountPoint>>, snapshot: &Snapshot) -> Self {
        let format = || State { cache: PageCache::new(snapshot.clone()), ..State::default() };
        Self::attach(mount_point, format)
    }

    fn attach(mount_point: Option<Arc<MountPoint>>, format: impl FnOnce() -> State) -> Self {
        let format = |is_attached| {
            let mut state = State { is_attached, ..format() };
            state.cache.history = Probe::current().map(RequestHistory::new);
            SharedState(Mutex::new(state))
        };
        let shared = match &mount_point {
            Some(mount_point) => mount_point.attach(|| format(true)),
            None => Arc::new(format(false)),
        };
        Self { shared, mount_point }
    }

    /// Executes an operation that the machine has made before the engine's time began. It cannot fail.
    pub fn execute_before_start(&self, operation: &FileOperation) {
        self.shared.execute(operation, Completion::Succeeds);
    }

    /// Records for how long the machine ran before the engine's time began.
    pub fn set_head_start(&self, time: Duration) {
        self.state().head_start = time.as_nanos();
    }

    /// Whether a fault has filled the disk.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.mount_point.as_ref().is_some_and(|it| it.is_full())
    }

    /// If this disk has lost changes, makes a failure of the run name the model that allowed that.
    pub fn warn_of_losses(&self) {
        if let Some(model) = self.state().cache.lost_under {
            let text =
                format!("a failing run lost unsynced data under the {} disk model", model.name());
            warn(Warning::new("disk model", text).with_kind(WarningKind::ViolationContext));
        }
    }

    /// Keeps a front end's state after its processes were killed, until the next process starts or the power is cut.
    pub fn keep_in_memory(&self, value: impl Any + Send) {
        let mut state = self.state();
        if state.power == Power::Idle {
            state.kernel_memory = Some(Box::new(value));
        }
    }

    /// Takes the value passed to [`keep_in_memory`](Self::keep_in_memory), unless the machine has rebooted since.
    #[must_use]
    pub fn take_from_memory<T: Any>(&self) -> Option<T> {
        self.state().kernel_memory.take()?.downcast().ok().map(|value| *value)
    }

    /// Gives access to what a supervisor records about the data on this disk. Programs cannot see it. It survives power
    /// cuts, and a wipe removes it together with that data.
    ///
    /// # Panics
    ///
    /// Panics if an earlier call used another type.
    pub fn with_notes<T: Any + Send + Default, R>(&self, access: impl FnOnce(&mut T) -> R) -> R {
        let mut state = self.state();
        let notes = state.notes.get_or_insert_with(|| Box::new(T::default()));
        access(notes.downcast_mut().expect("a machine has one supervisor"))
    }

    /// Whether a fault has wiped the disk while the machine was running. The machine then still sees its old files.
    #[must_use]
    pub fn is_wiped(&self) -> bool {
        self.mount_point.is_some() && !self.state().is_attached
    }

    /// Whether a fault can ever reach the disk.
    pub(crate) const fn is_simulated(&self) -> bool {
        self.mount_point.is_some()
    }

    /// Whether a fault has corrupted a sector.
    #[must_use]
    pub fn has_rotted(&self) -> bool {
        self.state().has_rotted
    }

    /// Returns the disk as the engine sees it.
    #[cfg(test)]
    pub(crate) fn model(&self) -> &dyn FileSystemModel {
        &*self.shared
    }

    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        self.shared.lock()
    }
}

impl State {
    pub(crate) fn format(&mut self, snapshot: Snapshot) {
        self.cache.reset(snapshot);
    }

    pub(crate) fn submit(
        &mut self,
        request: Request,
        operation: Option<&FileOperation>,
    ) -> Sequence {
        let sequence = self.next_sequence();
        // The destructors of a tokio service can still use its files after its process has ended.
        if self.is_attached && self.power == Power::Running {
            self.queued_bytes += request.cost();
            let operation = operation.map(content);
            self.queue.push_back(Queued { sequence, time: self.now, request, operation });
        }
        sequence
    }

    /// Executes a request that the kernel had accepted before its process was killed.
    pub(crate) fn finish_after_kill(&mut self, request: Request) {
        if self.is_attached && self.power == Power::Idle && !self.has_discarded_requests {
            let queued =
                Queued { sequence: self.next_sequence(), time: self.now, request, operation: None };
            self.cache.execute(queued, Completion::Interrupted);
        }
    }

    fn next_sequence(&mut self) -> Sequence {
        self.cache.history.iter_mut().for_each(RequestHistory::add_request);
        self.last_sequence += 1;
        self.last_sequence
    }

    /// Returns the size of all changes that are not durable.
    pub(crate) const fn unsynced_bytes(&self) -> u64 {
        self.queued_bytes + self.cache.unsynced_bytes()
    }

    /// Executes the next request if it is represented by `operation`.
    fn execute_next(&mut self, operation: Option<u64>, completion: Completion<'_>) -> bool {
        let is_next = self.queue.front().is_some_and(|next| next.operation == operation);
        if is_next && let Some(queued) = self.queue.pop_front() {
            self.queued_bytes -= queued.request.cost();
            match &queued.request {
                Request::SyncVolume(volume, sync) => {
                    volume.with_cache(|it| it.sync(sync, completion))
                }
                _ => self.cache.execute(queued, completion),
            }
        }
        is_next
    }

    /// Returns the cache as it will be after the next `calls` operations, if all syncs succeed.
    fn cache_after(&self, mut calls: usize) -> PageCache {
        let mut cache = self.cache.clone();
        for queued in &self.queue {
            if calls == 0 {
                break;
            }
            calls -= usize::from(queued.operation.is_some());
            cache.execute(queued.clone(), Completion::Succeeds);
        }
        cache
    }

    fn clear_queue(&mut self) {
        self.queue.clear();
        self.queued_bytes = 0;
    }
}

impl SharedState {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for SharedState {
    fn drop(&mut self) {
        let state = self.lock();
        if let Some(history) = state.cache.history.as_ref().filter(|_| state.is_attached) {
            let list = || state.cache_after(usize::MAX).visible.list();
            history.probe.report(Observation::DroppedDisk(&list));
        }
    }
}

impl FileSystemModel for SharedState {
    fn execute(&self, call: &FileOperation, completion: Completion<'_>) -> bool {
        let mut state = self.lock();
        while state.execute_next(None, Completion::Interrupted) {}
        state.execute_next(Some(content(call)), completion)
    }

    fn set_clock(&self, monotonic: Time) {
        let mut state = self.lock();
        state.now = monotonic.as_nanos() + state.head_start;
    }

    fn end_process(&self) {
        let mut state = self.lock();
        while state.execute_next(None, Completion::Interrupted) {}
        state.has_discarded_requests = !state.queue.is_empty();
        state.clear_queue();
        let now = state.now;
        state.cache.advance(now);
        state.cache.writeback.end_process();
        state.cache.release_unnamed();
        state.power = Power::Idle;
    }

    fn crash(&self, losses: &mut dyn Losses) {
        let mut state = self.lock();
        state.cache.crash(losses);
        let State { volumes, cache, now, .. } = &mut *state;
        for rollback in volumes.iter_mut().filter_map(|it| it.cut_power(*now, losses)) {
            cache.lost_under = cache.lost_under.or(rollback.lost_under);
        }
        state.power = Power::Off;
        state.is_overcommitted = false;
        state.shared_memory = Snapshot::default();
        state.kernel_memory = None;
    }

    fn detach(&self) {
        let mut state = self.lock();
        state.is_attached = false;
        state.clear_queue();
    }

    fn files(&self) -> Vec<FileOperation> {
        self.lock().cache.visible.files()
    }

    fn sectors_after(&self, calls: usize) -> usize {
        self.lock().cache_after(calls).durable.sectors()
    }

    fn has_reserved_space(&self) -> bool {
        let state = self.lock();
        state.cache.model.has_journal() && !state.is_overcommitted
    }

    fn rot(&self, sector: usize) -> bool {
        let mut state = self.lock();
        let has_rotted = state.cache.rot(sector);
        state.has_rotted |= has_rotted;
        has_rotted
    }
}

#[cfg(test)]
mod tests;
