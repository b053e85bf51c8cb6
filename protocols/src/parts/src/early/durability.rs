//! Checks that a node's state is durable whenever the node sends a message or a reply.

use sim_core::check::UpcomingStep;
use sim_core::hash::Fingerprint;
use sim_core::protocol::{RecoveredEntry, SyncOutcome, Tag};
use sim_core::trace::HandlerInput;

use crate::prelude::*;
use crate::rows::grow_to;

/// A protocol that declares which parts of its state must survive a restart, so that [`DurabilityChecker`] can check
/// them.
///
/// To avoid rereading the whole disk, the checker calls [`Protocol::restore`] repeatedly on the same process, passing
/// only the records written since the previous call. `restore` must not panic when it is used this way. If restoring
/// incrementally gives a different state than restoring all the records at once, the check is slower but still correct.
pub trait DurableProtocol: Protocol {
    /// Adds to `state` every value that must survive a restart. The values must always be added in the same order. For
    /// a long log, it is enough to add its length and a digest.
    fn must_survive(&self, state: &mut DurableStateCollector);

    /// Returns whether it is safe to lose `record` in a crash. If so, messages may be sent before the record is synced.
    /// If the record does survive a crash, the state must still be restored correctly from it.
    fn may_lose(&self, record: &Self::Record) -> bool {
        let _ = record;
        false
    }

    /// Returns whether a message or reply may be sent before `record` is synced. Defaults to `false`.
    fn may_overtake(effect: &Effect<Self>, record: &Self::Record) -> bool {
        let _ = (effect, record);
        false
    }

    /// Returns whether the process treats `record` as already synced to disk. Only protocols that sync asynchronously
    /// need to override this.
    fn considers_synced(&self, record: &Self::Record) -> bool {
        let _ = record;
        false
    }
}

/// Collects the parts of a state that must survive a restart.
#[derive(Default, Debug)]
pub struct DurableStateCollector {
    hasher: CountingHasher,
    /// The name, hash and `Debug` output of each part of the state. These are only collected when a mismatch has been
    /// found and needs an error message.
    parts: Option<Vec<(&'static str, u64, String)>>,
}

impl DurableStateCollector {
    /// Adds a value that must survive a restart. `name` identifies it in error messages.
    #[inline]
    pub fn part<T: Hash + fmt::Debug + ?Sized>(&mut self, name: &'static str, value: &T) {
        match &mut self.parts {
            None => value.hash(&mut self.hasher),
            Some(parts) => Self::describe(parts, name, value),
        }
    }

    #[cold]
    fn describe<T: Hash + fmt::Debug + ?Sized>(
        parts: &mut Vec<(&'static str, u64, String)>,
        name: &'static str,
        value: &T,
    ) {
        parts.push((name, content(value), format!("{value:?}")));
    }

    /// Returns the hash of the durable state and the number of values hashed.
    fn hash(process: &impl DurableProtocol) -> (u64, u64) {
        let mut state = Self::default();
        process.must_survive(&mut state);
        (state.hasher.finish(), state.hasher.values)
    }

    fn parts(process: &impl DurableProtocol) -> Vec<(&'static str, u64, String)> {
        let mut state = Self { parts: Some(Vec::new()), ..Self::default() };
        process.must_survive(&mut state);
        state.parts.unwrap_or_default()
    }
}

/// A hasher that also counts the values it is given, as a measure of the cost of hashing.
#[derive(Default, Debug)]
struct CountingHasher {
    hash: Fingerprint,
    values: u64,
}

impl Hasher for CountingHasher {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            self.write_u64(chunk.iter().fold(0, |word, byte| word << 8 | u64::from(*byte)));
        }
    }

    #[inline]
    fn write_u32(&mut self, value: u32) {
        self.write_u64(value.into());
    }

    #[inline]
    fn write_u64(&mut self, value: u64) {
        self.values = self.values.wrapping_add(1);
        self.hash.absorb(value);
    }

    #[inline]
    fn write_u128(&mut self, value: u128) {
        self.write_u64(value as u64);
        self.write_u64((value >> 64) as u64);
    }

    #[inline]
    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }

    fn finish(&self) -> u64 {
        self.hash.value()
    }
}

/// The average number of values that the checker may hash for each step that sends a message or reply. States with more
/// values than this are not checked on every such step, so the total cost stays linear in the length of the run.
const VALUES_PER_STEP: u64 = 32;

/// `state_is_durable`: whenever a node sends a message or a reply, a restart would restore the state that must survive.
///
/// This invariant checks two things. First, no message or reply is sent while an earlier write is still unsynced.
/// Second, a copy of the process that is restored from the written records has the same [durable
/// state](DurableProtocol::must_survive) as the running process. If the state has more than 32 values, the second check
/// runs proportionally less often.
///
/// After a failed sync, the contents of the disk are unknown, so the process is not checked again until its next
/// checkpoint.
#[derive(CustomDebug, Described)]
#[debug("DurabilityChecker")]
pub struct DurabilityChecker<P: DurableProtocol> {
    disks: Vec<Option<DiskModel<P>>>,
}

/// A model of one process's disk: the records it recovered at startup and those it has written since.
struct DiskModel<P: Protocol> {
    cluster: Cluster<P::Config>,
    records: Vec<RecoveredEntry<P::Record>>,
    /// The number of writes so far. A checkpoint counts as one write.
    writes: u64,
    /// The records that have not been synced yet, each paired with the sequence number of its write.
    unsynced: VecDeque<(u64, P::Record)>,
    /// The syncs in progress, each paired with the sequence number of the last write that it will make durable.
    syncs: VecDeque<(Tag, u64)>,
    /// Whether a sync has failed since the last checkpoint.
    is_unknown: bool,
    shadow: Option<ShadowProcess<P>>,
    /// A countdown to the next state comparison, so that larger states are compared less often. Each comparison resets
    /// the countdown to the number of values hashed, and each step that sends something subtracts `VALUES_PER_STEP`.
    debt: u64,
}

/// A second instance of a process, used to compute the state that the real process would have after a restart. It is
/// restored from the disk, but never started. `records` counts the disk records that have been restored so far.
struct ShadowProcess<P> {
    process: P,
    records: usize,
    hash: u64,
}

impl<P: DurableProtocol> DiskModel<P> {
    fn new(cluster: Cluster<P::Config>, records: Vec<RecoveredEntry<P::Record>>) -> Self {
        let (unsynced, syncs) = (VecDeque::new(), VecDeque::new());
        Self {
            cluster,
            records,
            writes: 0,
            unsynced,
            syncs,
            is_unknown: false,
            shadow: None,
            debt: 0,
        }
    }

    fn write(&mut self, process: &P, records: &[P::Record]) {
        // If the last record was only partially written before a crash, this write replaces it.
        self.records.pop_if(|last| matches!(last, RecoveredEntry::Torn));
        self.writes += 1;
        for record in records {
            self.records.push(RecoveredEntry::Record(record.clone()));
            if !process.may_lose(record) {
                self.unsynced.push_back((self.writes, record.clone()));
            }
        }
    }

    fn on_sync(&mut self, done: SyncOutcome) {
        let (SyncOutcome::Synced(tag) | SyncOutcome::Failed(tag)) = done;
        let position = self.syncs.iter().position(|(begun, _)| *begun == tag);
        let sync = position.and_then(|position| self.syncs.remove(position));
        match (done, sync) {
            (SyncOutcome::Failed(_), _) => self.is_unknown = true,
            (SyncOutcome::Synced(_), Some((_, last))) => {
                self.unsynced.retain(|(write, _)| *write > last)
            }
            (SyncOutcome::Synced(_), None) => {}
        }
    }

    /// Applies a step's effects to the disk model. Returns whether the step sent a message or a reply.
    fn apply(&mut self, node: NodeId, process: &P, effects: &[Effect<P>]) -> Result<bool, String> {
        let mut has_sent = false;
        for effect in effects {
            match effect {
                Effect::Write { record } => self.write(process, std::slice::from_ref(record)),
                Effect::Checkpoint { records } => {
                    self.records.clear();
                    (self.shadow, self.is_unknown) = (None, false);
                    self.write(process, records);
                }
                Effect::Flush => self.unsynced.clear(),
                Effect::Sync { tag } => self.syncs.push_back((*tag, self.writes)),
                Effect::Send { .. } | Effect::Reply { .. } if !self.is_unknown => {
                    has_sent = true;
                    if let Some(record) =
                        self.find_unsynced(|record| !P::may_overtake(effect, record))
                    {
                        return Err(format!(
                            "{node} sent `{effect:?}` before {record:?} was synced"
                        ));
                    }
                }
                _ => {}
            }
        }
        if self.unsynced.is_empty() {
            return Ok(has_sent);
        }
        match self.find_unsynced(|record| !self.is_unknown && process.considers_synced(record)) {
            Some(record) => Err(format!("{node} takes {record:?} for synced, but it is not")),
            None => Ok(has_sent),
        }
    }

    fn find_unsynced(&self, is_wanted: impl Fn(&P::Record) -> bool) -> Option<&P::Record> {
        self.unsynced.iter().map(|(_, record)| record).find(|record| is_wanted(record))
    }

    /// Returns a copy of the process as it would be after a restart, first restoring any disk records that the copy has
    /// not seen yet.
    fn restored(&mut self, node: NodeId) -> &ShadowProcess<P> {
        let is_new = self.shadow.is_none();
        let new = || ShadowProcess { process: P::new(node, &self.cluster), records: 0, hash: 0 };
        let shadow = self.shadow.get_or_insert_with(new);
        if is_new || shadow.records < self.records.len() {
            shadow.process.restore(RecoveredRecords::new(self.records[shadow.records..].to_vec()));
            // Do not count a torn final record as restored, because the next write will replace it.
            let is_torn = matches!(self.records.last(), Some(RecoveredEntry::Torn));
            shadow.records = self.records.len() - usize::from(is_torn);
            shadow.hash = DurableStateCollector::hash(&shadow.process).0;
        }
        shadow
    }

    fn compare(&mut self, node: NodeId, process: &P) -> Result<(), String> {
        self.debt = self.debt.saturating_sub(VALUES_PER_STEP);
        if self.debt > 0 {
            return Ok(());
        }
        let hash;
        (hash, self.debt) = DurableStateCollector::hash(process);
        if self.restored(node).hash == hash {
            return Ok(());
        }
        // Confirm the mismatch by recovering from the whole disk at once, as a real restart would.
        self.shadow = None;
        let shadow = self.restored(node);
        if shadow.hash == hash {
            return Ok(());
        }
        Err(difference(
            node,
            &DurableStateCollector::parts(process),
            &DurableStateCollector::parts(&shadow.process),
        ))
    }
}

/// Describes the first difference between a process's current state and the state that it would have after a restart.
fn difference(node: NodeId, now: &[(&str, u64, String)], then: &[(&str, u64, String)]) -> String {
    match now.iter().zip(then).find(|(now, then)| (now.0, now.1) != (then.0, then.1)) {
        Some(((name, _, now), (other, _, then))) if name == other => {
            let (now, then) = excerpts(now, then);
            format!(
                "{node} would not recover its {name} after a crash: it has {now}, but would restart with {then}"
            )
        }
        _ => {
            let names = |parts: &[(&str, u64, String)]| parts.iter().map(|part| part.0).join(", ");
            format!("{node} has [{}], but would restart with [{}]", names(now), names(then))
        }
    }
}

/// Shortens both strings to the region around their first difference.
fn excerpts(one: &str, other: &str) -> (String, String) {
    const BEFORE: usize = 40;
    const LENGTH: usize = 100;
    let common = one.chars().zip(other.chars()).take_while(|(one, other)| one == other).count();
    let skipped = common.saturating_sub(BEFORE);
    let excerpt = |text: &str| {
        let mut rest = text.chars().skip(skipped);
        let middle: String = rest.by_ref().take(LENGTH).collect();
        let dots = |is_cut| if is_cut { "…" } else { "" };
        format!("{}{middle}{}", dots(skipped > 0), dots(rest.next().is_some()))
    };
    (excerpt(one), excerpt(other))
}

impl<P: DurableProtocol> Invariant<P> for DurabilityChecker<P> {
    fn observes_inputs(&self) -> bool {
        true
    }

    fn before_step(&mut self, step: &UpcomingStep<'_, P>) {
        match step.cause {
            HandlerInput::Start { found } => {
                let records = found.cloned().into_iter().flatten().collect();
                let disk = DiskModel::new(step.cluster.clone(), records);
                *grow_to(&mut self.disks, step.seat.index()) = Some(disk);
            }
            HandlerInput::Disk { done } => {
                if let Some(Some(disk)) = self.disks.get_mut(step.seat.index()) {
                    disk.on_sync(done);
                }
            }
            _ => {}
        }
    }

    fn observe(&mut self, step: &Step<'_, P>) -> Result<(), String> {
        let (Some(process), Some(Some(disk))) = (step.state, self.disks.get_mut(step.seat.index()))
        else {
            return Ok(());
        };
        if disk.apply(step.node, process, step.effects)? && !disk.is_unknown {
            disk.compare(step.node, process)?;
        }
        Ok(())
    }
}

impl<P: DurableProtocol> Default for DurabilityChecker<P> {
    fn default() -> Self {
        Self { disks: Vec::new() }
    }
}

impl<P: DurableProtocol> Clone for DurabilityChecker<P> {
    fn clone(&self) -> Self {
        // Processes are not required to implement `Clone`, so leave the shadow process out of the copy. It is rebuilt
        // when it is next needed.
        let copy = |disk: &DiskModel<P>| DiskModel {
            cluster: disk.cluster.clone(),
            records: disk.records.clone(),
            unsynced: disk.unsynced.clone(),
            syncs: disk.syncs.clone(),
            shadow: None,
            ..*disk
        };
        Self { disks: self.disks.iter().map(|disk| disk.as_ref().map(copy)).collect() }
    }
}

impl<P: DurableProtocol> Hash for DurabilityChecker<P> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        for disk in self.disks.iter().flatten() {
            (&disk.records, &disk.unsynced, &disk.syncs, disk.is_unknown, disk.debt).hash(state);
        }
    }
}
