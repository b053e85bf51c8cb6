//! A checker's copy of a process's disk.

use std::collections::VecDeque;
use std::fmt;
use std::hash::{Hash, Hasher};

use crate::contract::context::Effect;
use crate::contract::protocol::{
    Cluster, Protocol, RecoveredEntry, RecoveredRecords, SyncOutcome, Tag,
};
use crate::values::id::NodeId;

/// What a process may assume about its disk: the records that it recovered, and those that it has written since.
///
/// The simulated disk would not do for this purpose. It may have kept a write by luck, or lost one through a fault that
/// the process cannot notice.
///
/// ```
/// use sim_core::internal::check::durability::DiskMirror;
/// use sim_core::protocol::Effect;
/// # use sim_core::internal::example::MaxGossipNode;
/// # use sim_core::protocol::Cluster;
/// # use sim_core::{Duration, NodeId};
/// # let cluster = Cluster::new(vec![Duration::from_millis(10)]);
///
/// let mut disk = DiskMirror::<MaxGossipNode>::new(NodeId(0), &cluster, None);
/// disk.apply(&Effect::Write { record: 7 });
/// assert_eq!((disk.written(), disk.settled()), (1, 0));
///
/// let mut twin = disk.new_twin();
/// disk.restore(&mut twin, 0);
/// assert_eq!(twin.seen, 7);
/// ```
pub struct DiskMirror<P: Protocol> {
    node: NodeId,
    cluster: Cluster<P::Config>,
    durable: Vec<RecoveredEntry<P::Record>>,
    /// The writes after the first `settled`. `None` begins a checkpoint, which discards everything before it.
    buffered: VecDeque<Option<P::Record>>,
    settled: usize,
    /// The number of writes up to and including the beginning of the latest checkpoint.
    checkpoint: usize,
    /// The syncs in progress, each with the number of writes that it covers.
    syncs: VecDeque<(Tag, usize)>,
}

impl<P: Protocol> DiskMirror<P> {
    /// Creates the mirror of a process that is starting. `found` is `None` on the node's first start.
    #[must_use]
    pub fn new(
        node: NodeId,
        cluster: &Cluster<P::Config>,
        found: Option<&RecoveredRecords<P::Record>>,
    ) -> Self {
        let durable = match found {
            Some(found) => found.found().to_vec(),
            None => {
                P::initial_disk(node, cluster).into_iter().map(RecoveredEntry::Record).collect()
            }
        };
        let (buffered, syncs) = (VecDeque::new(), VecDeque::new());
        Self { node, cluster: cluster.clone(), durable, buffered, settled: 0, checkpoint: 0, syncs }
    }

    /// The number of writes so far.
    #[must_use]
    pub fn written(&self) -> usize {
        self.settled + self.buffered.len()
    }

    /// The number of writes that are no longer waiting for a sync, because one has succeeded or failed.
    #[must_use]
    pub const fn settled(&self) -> usize {
        self.settled
    }

    /// Follows an effect of the process, and returns the records that it writes.
    #[inline]
    pub fn apply<'a>(&mut self, effect: &'a Effect<P>) -> &'a [P::Record] {
        match effect {
            Effect::Write { record } => return self.write(std::slice::from_ref(record)),
            Effect::Checkpoint { records } => {
                self.buffered.push_back(None);
                self.checkpoint = self.written();
                return self.write(records);
            }
            Effect::Flush => self.settle(self.written()),
            Effect::Sync { tag } => self.syncs.push_back((*tag, self.written())),
            _ => {}
        }
        &[]
    }

    fn write<'a>(&mut self, records: &'a [P::Record]) -> &'a [P::Record] {
        // If the last record was only partially written before a crash, this write replaces it.
        self.durable.pop_if(|last| matches!(last, RecoveredEntry::Torn));
        for record in records {
            self.buffered.push_back(Some(record.clone()));
        }
        records
    }

    /// Follows the end of a sync. A failed sync loses every record that it covers, unless `keeps` returns `true` for it.
    pub fn on_sync(&mut self, done: SyncOutcome, keeps: &mut dyn FnMut(&P::Record) -> bool) {
        let Some(covered) = take_sync(&mut self.syncs, done) else { return };
        if let SyncOutcome::Synced(_) = done {
            return self.settle(covered);
        }
        let mut has_lost_checkpoint = false;
        while let Some(write) = self.take_write(covered) {
            match write {
                None => has_lost_checkpoint = true,
                // The records of a checkpoint make no sense on top of those that it was to replace.
                Some(record) if keeps(&record) && !has_lost_checkpoint => {
                    self.durable.push(RecoveredEntry::Record(record));
                }
                Some(_) => {}
            }
        }
    }

    fn settle(&mut self, covered: usize) {
        while let Some(write) = self.take_write(covered) {
            match write {
                Some(record) => self.durable.push(RecoveredEntry::Record(record)),
                None => self.durable.clear(),
            }
        }
    }

    /// Removes the oldest buffered write, if it is one of the first `covered`.
    fn take_write(&mut self, covered: usize) -> Option<Option<P::Record>> {
        if self.settled >= covered {
            return None;
        }
        self.settled += 1;
        self.buffered.pop_front()
    }

    /// Creates a process in the initial state of the one that this mirror follows.
    #[must_use]
    pub fn new_twin(&self) -> P {
        P::new(self.node, &self.cluster)
    }

    /// Restores `twin` from the synced and unsynced records, except for the first `skipped`. Returns how many the next
    /// call may skip, provided that there is no checkpoint or failed sync in between.
    pub fn restore(&self, twin: &mut P, skipped: usize) -> usize {
        let replaced = self.checkpoint.saturating_sub(self.settled);
        let durable = if replaced > 0 { &[] } else { &self.durable[..] };
        let mut entries = durable.get(skipped..).unwrap_or_default().to_vec();
        for index in replaced + skipped.saturating_sub(durable.len())..self.buffered.len() {
            if let Some(record) = &self.buffered[index] {
                entries.push(RecoveredEntry::Record(record.clone()));
            }
        }
        // Do not count a torn final record, because the next write will replace it.
        let is_torn = matches!(entries.last(), Some(RecoveredEntry::Torn));
        let restored = skipped + entries.len() - usize::from(is_torn);
        twin.restore(RecoveredRecords::new(entries));
        restored
    }

    /// Restores `twin` as after a crash that keeps the first `written` writes, which include the settled ones. Returns the
    /// number of records.
    pub(super) fn restore_until(&self, twin: &mut P, written: usize) -> usize {
        let mut entries = self.durable.clone();
        for write in self.buffered.range(..written - self.settled) {
            match write {
                Some(record) => entries.push(RecoveredEntry::Record(record.clone())),
                None => entries.clear(),
            }
        }
        let records = entries.len();
        twin.restore(RecoveredRecords::new(entries));
        records
    }
}

/// Removes the oldest sync with the tag of `done`, and returns the number of writes that it covers.
fn take_sync(syncs: &mut VecDeque<(Tag, usize)>, done: SyncOutcome) -> Option<usize> {
    let (SyncOutcome::Synced(tag) | SyncOutcome::Failed(tag)) = done;
    let position = syncs.iter().position(|(begun, _)| *begun == tag)?;
    syncs.remove(position).map(|(_, covered)| covered)
}

impl<P: Protocol> Clone for DiskMirror<P> {
    fn clone(&self) -> Self {
        Self {
            cluster: self.cluster.clone(),
            durable: self.durable.clone(),
            buffered: self.buffered.clone(),
            syncs: self.syncs.clone(),
            ..*self
        }
    }
}

impl<P: Protocol> Hash for DiskMirror<P> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.durable, &self.buffered, self.settled, &self.syncs).hash(state);
    }
}

impl<P: Protocol> fmt::Debug for DiskMirror<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DiskMirror")
            .field("durable", &self.durable)
            .field("buffered", &self.buffered)
            .finish_non_exhaustive()
    }
}
