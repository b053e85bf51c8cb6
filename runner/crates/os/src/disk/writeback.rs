//! The ways in which ext4 makes data durable without a sync of its file. Only [`CrashModel::Ext4`] has them.
//!
//! Data first reaches the device's volatile cache in a [`Transfer`], which has one of three causes:
//!
//! - The write is direct.
//! - The file replaces another one, by a rename or a truncation. This is the mount option `auto_da_alloc`.
//! - The file has been dirty for 30 seconds.
//!
//! From there, an overwrite becomes durable when any sync flushes that cache. Data in new blocks also needs a commit of
//! the journal, because nothing on the disk refers to those blocks before. The journal commits every five seconds.
//!
//! Only a fault can observe what is durable, so the timers are not events of the simulation. Instead, the cache catches
//! up with the clock before each request and each fault.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::take;
use std::ops::Range;

use sim_core::files::SECTOR;
use sim_core::internal::files::model::Losses;
use sim_core::internal::rng::RngKey;

use super::cache::PageCache;
use super::journal::Pending;
use super::{Change, CrashModel, PAGE, Sequence, pages_of};
use crate::InodeId;

const MILLISECOND: u64 = 1_000_000;

/// The default of both the mount option `commit` and `vm.dirty_writeback_centisecs`.
const TIMER_PERIOD: u64 = 5_000 * MILLISECOND;

/// The default of `vm.dirty_expire_centisecs`. We assume that a device keeps a write in its cache no longer either.
const EXPIRY: u64 = 30_000 * MILLISECOND;

/// How long the kernel takes to write a file back.
const TRANSFER_TIME: u64 = MILLISECOND;

/// Something that happens to a file, and can send its data to the device.
#[derive(Clone)]
pub(crate) enum FileEvent {
    /// The last write, to these bytes, was direct.
    WrittenDirectly(Range<usize>),
    /// The file is about to be truncated to zero length.
    Emptied,
    /// A file that was emptied is closed.
    Closed,
    /// The file is about to be renamed over another one.
    Replaces,
}

/// The writes to a part of a file that were sent to the device together.
#[derive(Clone)]
struct Transfer {
    ino: InodeId,
    bytes: Range<usize>,
    /// The last request that the transfer includes.
    last: Sequence,
    /// The journal must be committed up to here before it refers to the data.
    position: Sequence,
    completes_at: u64,
}

impl Transfer {
    const fn sectors(&self) -> Range<(InodeId, usize)> {
        (self.ino, self.bytes.start / SECTOR)..(self.ino, self.bytes.end.div_ceil(SECTOR))
    }
}

/// The offsets of the two timers within their period.
#[derive(Clone, Copy)]
struct TimerPhases {
    commit: u64,
    writeback: u64,
}

/// Tracks data between the page cache and the medium. Times are in nanoseconds of the monotonic clock.
#[derive(Clone, Default)]
pub(crate) struct Writeback {
    /// `None` under the other models, and while the power is off.
    phases: Option<TimerPhases>,
    now: u64,
    last_request: Sequence,
    /// The last request after which a commit may have begun.
    last_possible_commit: Sequence,
    /// Whether the timer has anything to commit. Every write counts, because it changes its file's times.
    has_transaction: bool,
    /// When each file was first written since the timer last wrote it back.
    dirty_since: BTreeMap<InodeId, u64>,
    /// The offsets of the dirty pages that have no block yet.
    delayed: BTreeSet<(InodeId, usize)>,
    /// The last truncation of each file, and the shortest length since it had none in the journal.
    truncations: BTreeMap<InodeId, (Sequence, usize)>,
    /// The files that have been emptied but not closed since.
    emptied: BTreeMap<InodeId, Sequence>,
    /// Those of them whose process has just ended. If that was due to a power cut, they are never closed.
    abandoned: BTreeMap<InodeId, Sequence>,
    /// The first and last request of each rewrite of an emptied file that lies within one transaction.
    rewrites: BTreeMap<Sequence, Sequence>,
    /// The lengths that transfers have put in the journal, as empty writes at the end of their files.
    lengths: VecDeque<Pending>,
    in_flight: VecDeque<Transfer>,
    /// The completed transfers since the last flush.
    unflushed: Vec<Transfer>,
    /// The completed transfers that no commit has covered, by position.
    uncommitted: BTreeMap<Sequence, Vec<Transfer>>,
}

impl Writeback {
    /// Draws when the timers fire, unless they are already running because the machine has not rebooted.
    pub(crate) fn start_timers(&mut self, key: RngKey) {
        let mut draw = key.draw();
        let [commit, writeback] = [(); 2].map(|()| draw.below(TIMER_PERIOD));
        self.phases.get_or_insert(TimerPhases { commit, writeback });
    }

    /// Lets the timers fire together with those of `other`, unless they are already running.
    pub(super) fn share_timers(&mut self, other: &Self) {
        self.phases = self.phases.or(other.phases);
    }

    /// Notes that a commit may begin now. It does not wait for the transfers in flight, because the default option
    /// `dioread_nolock` gives them unwritten extents. Those read as zeros until a later transaction converts them.
    pub(super) fn begin_commit(&mut self) {
        self.last_possible_commit = self.last_request;
        self.in_flight.iter_mut().for_each(|it| it.position = self.last_request + 1);
    }

    pub(super) fn end_process(&mut self) {
        self.abandoned.append(&mut self.emptied);
    }

    /// Notes that the pages that start within `bytes` no longer wait for blocks.
    pub(super) fn clear_delayed(&mut self, ino: InodeId, bytes: Range<usize>) {
        while let Some(&page) = self.delayed.range((ino, bytes.start)..(ino, bytes.end)).next() {
            self.delayed.remove(&page);
        }
    }

    fn is_idle(&self) -> bool {
        !self.has_transaction
            && self.dirty_since.is_empty()
            && self.in_flight.is_empty()
            && self.unflushed.is_empty()
    }

    const fn next_firing(&self, phase: u64) -> u64 {
        self.now + TIMER_PERIOD - (self.now + TIMER_PERIOD - phase) % TIMER_PERIOD
    }

    fn complete(&mut self, transfer: Transfer) {
        self.uncommitted.entry(transfer.position).or_default().push(transfer.clone());
        self.unflushed.push(transfer);
    }
}

/// Sending data to the device.
impl PageCache {
    pub(super) fn begin_request(&mut self, sequence: Sequence, now: u64) {
        self.advance(now);
        self.writeback.last_request = sequence;
    }

    /// Does everything that the kernel would have done in the background until `now`.
    pub(super) fn advance(&mut self, now: u64) {
        let Some(phases) = self.writeback.phases else { return };
        while self.writeback.now < now {
            for (ino, emptied) in take(&mut self.writeback.abandoned) {
                self.finish_rewrite(ino, emptied);
            }
            let [commit, writeback] =
                [phases.commit, phases.writeback].map(|it| self.writeback.next_firing(it));
            let next = if self.writeback.is_idle() { now } else { now.min(commit).min(writeback) };
            self.writeback.now = next;
            self.complete_transfers(next);
            if next == commit {
                self.commit_periodically();
            }
            if next == writeback {
                self.write_back_expired();
            }
        }
    }

    /// Call this before the change is visible.
    pub(super) fn note_change(&mut self, pending: &Pending) {
        if self.model != CrashModel::Ext4 {
            return;
        }
        let state = &mut self.writeback;
        state.has_transaction = true;
        match pending.change {
            Change::Write { ino, at, ref bytes } => {
                state.dirty_since.entry(ino).or_insert(state.now);
                let reserved = self.visible.inodes.get(&ino).map_or(0, |it| it.attributes.reserved);
                let pages = pages_of(&(at..at + bytes.len())).step_by(PAGE);
                let new = pages.filter(|it| *it >= reserved && !self.visible.is_written(ino, *it));
                state.delayed.extend(new.map(|page| (ino, page)));
            }
            Change::Length { ino, length } if length < self.visible.length(ino) => {
                state.clear_delayed(ino, length..usize::MAX);
                let shortest = state.truncations.get(&ino).map_or(length, |it| it.1.min(length));
                state.truncations.insert(ino, (pending.sequence, shortest));
            }
            _ => {}
        }
    }

    pub(super) fn note_event(&mut self, ino: InodeId, event: FileEvent) {
        let state = &mut self.writeback;
        match event {
            FileEvent::WrittenDirectly(bytes) => {
                state.clear_delayed(ino, pages_of(&bytes));
                let (last, completes_at) = (state.last_request - 1, state.now);
                state.complete(Transfer { ino, bytes, last, position: last, completes_at });
            }
            FileEvent::Emptied => drop(state.emptied.insert(ino, state.last_request)),
            FileEvent::Closed => {
                if let Some(emptied) = state.emptied.remove(&ino) {
                    self.finish_rewrite(ino, emptied);
                }
            }
            FileEvent::Replaces => self.allocate_delayed(ino),
        }
    }

    fn finish_rewrite(&mut self, ino: InodeId, emptied: Sequence) {
        if self.writeback.last_possible_commit < emptied {
            self.writeback.rewrites.insert(emptied, self.writeback.last_request);
        }
        self.allocate_delayed(ino);
    }

    /// Like `ext4_alloc_da_blocks`, this does nothing for a file that has all its blocks, such as a preallocated one.
    fn allocate_delayed(&mut self, ino: InodeId) {
        if self.writeback.delayed.range((ino, 0)..(ino, usize::MAX)).next().is_some() {
            self.start_transfer(ino, self.writeback.last_request);
        }
    }

    fn write_back_expired(&mut self) {
        for (ino, since) in take(&mut self.writeback.dirty_since) {
            if since + EXPIRY <= self.writeback.now {
                self.start_transfer(ino, self.writeback.last_request + 1);
            } else {
                self.writeback.dirty_since.insert(ino, since);
            }
        }
    }

    /// Starts writing a whole file back.
    fn start_transfer(&mut self, ino: InodeId, position: Sequence) {
        let (state, length) = (&mut self.writeback, self.visible.length(ino));
        state.clear_delayed(ino, 0..usize::MAX);
        let Some(inode) = self.visible.inodes.get(&ino) else { return };
        let (last, completes_at) = (state.last_request, state.now + TRANSFER_TIME);
        state.in_flight.push_back(Transfer { ino, bytes: 0..length, last, position, completes_at });
        let change = Change::Write { ino, at: length, bytes: Vec::new() };
        state.lengths.push_back(Pending {
            sequence: last,
            date: inode.attributes.modified,
            change,
        });
    }

    fn complete_transfers(&mut self, until: u64) {
        while self.writeback.in_flight.front().is_some_and(|it| it.completes_at <= until)
            && let Some(transfer) = self.writeback.in_flight.pop_front()
        {
            let mut writes = self.dirty.range(transfer.sectors()).flat_map(|(_, writes)| writes);
            self.writeback.has_transaction |= writes.any(|it| !self.is_overwrite(it));
            self.writeback.complete(transfer);
        }
    }
}

/// Making the data on the device durable.
impl PageCache {
    fn commit_periodically(&mut self) {
        let state = &mut self.writeback;
        if take(&mut state.has_transaction) {
            state.begin_commit();
            self.commit(self.writeback.last_request + 1);
            self.flush_device();
        } else if state.unflushed.first().is_some_and(|it| it.completes_at + EXPIRY <= state.now) {
            self.flush_device();
        }
    }

    /// Commits the prefix of the journal that survives a power cut although nothing had to commit it.
    pub(super) fn commit_surviving_prefix(&mut self, losses: &mut dyn Losses) {
        let changes: Vec<Sequence> = self.journal.iter().map(|it| it.sequence).collect();
        if changes.is_empty() {
            return;
        }
        let kept = losses.choose(changes.len() as u64, false).kept;
        if let Some((_, last)) = (0..kept).zip(changes).last() {
            // Only a sync or the timer overtakes a transfer, and either has already moved it to a later position.
            self.complete_transfers(u64::MAX);
            self.commit(last);
        }
    }

    fn commit(&mut self, last: Sequence) {
        self.last_commit = self.last_commit.max(last);
        let covered = self.take_commit(last);
        self.settle(covered, None);
    }

    /// Removes the changes that a commit of the journal up to `last` makes durable. A commit flushes the device's cache
    /// before it writes its last block, so these include all earlier transfers.
    pub(super) fn take_commit(&mut self, mut last: Sequence) -> Vec<Pending> {
        while let Some(rewrite) =
            self.writeback.rewrites.first_entry().filter(|it| *it.key() <= last)
        {
            last = last.max(rewrite.remove());
        }
        let mut covered = self.journal.take_prefix(last);
        for Pending { sequence, change, .. } in &covered {
            if self.writeback.truncations.get(&change.ino()).is_some_and(|it| it.0 == *sequence) {
                self.writeback.truncations.remove(&change.ino());
            }
        }
        while let Some(transfers) =
            self.writeback.uncommitted.first_entry().filter(|it| *it.key() <= last)
        {
            for transfer in transfers.remove() {
                covered.extend(self.take_transferred(&transfer, |_, _| true));
            }
        }
        let count = self.writeback.lengths.partition_point(|it| it.sequence <= last);
        covered.extend(self.writeback.lengths.drain(..count));
        covered
    }

    /// Makes the overwrites in the device's cache durable.
    pub(super) fn flush_device(&mut self) {
        for transfer in take(&mut self.writeback.unflushed) {
            let covered = self.take_transferred(&transfer, Self::is_overwrite);
            self.settle(covered, None);
        }
    }

    /// Whether the durable metadata already refers to the place that a write went to.
    fn is_overwrite(&self, write: &Pending) -> bool {
        let Change::Write { ino, at, ref bytes } = write.change else { return false };
        let kept = self.writeback.truncations.get(&ino).map_or(usize::MAX, |it| it.1);
        at + bytes.len() <= self.durable.length(ino).min(kept) && self.durable.is_written(ino, at)
    }

    /// Removes the writes of a transfer, in each sector up to the first one that is not `wanted`.
    fn take_transferred(
        &mut self,
        transfer: &Transfer,
        wanted: fn(&Self, &Pending) -> bool,
    ) -> Vec<Pending> {
        let is_taken = |it: &&Pending| it.sequence <= transfer.last && wanted(self, it);
        let sectors = self.dirty.range(transfer.sectors());
        let counts: Vec<_> = sectors
            .map(|(sector, writes)| (*sector, writes.iter().take_while(is_taken).count()))
            .collect();
        let mut taken = Vec::new();
        for (sector, count) in counts {
            let writes = self.dirty.get_mut(&sector).expect("the sector is dirty");
            taken.extend(writes.drain(..count));
            if writes.is_empty() {
                self.dirty.remove(&sector);
            }
        }
        taken
    }
}
