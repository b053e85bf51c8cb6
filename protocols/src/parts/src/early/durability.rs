//! Durability: what a process tells others, it would still know after a restart.

use sim_core::check::Upcoming;
use sim_core::hash::Fingerprint;
use sim_core::protocol::{DiskDone, Found, Tag};
use sim_core::trace::Cause;

use crate::prelude::*;
use crate::rows::grow_to;

/// A protocol that names the state that must survive a restart.
///
/// So that the check need not read the whole disk each time, it calls [`Protocol::restore`] repeatedly on the same
/// process, with the records that were written since the last call. That must not panic. If it gives a different result
/// than a single call, the check is only slower.
pub trait Durable: Protocol {
    /// Names the parts of the state that a restart must restore, in the same order each time. For a long log, its length
    /// and a digest are enough.
    fn must_survive(&self, state: &mut Survey);

    /// Whether the protocol can afford to lose this record in a crash, so that nothing need wait for its sync. The
    /// record must still restore the state if it does survive.
    fn may_lose(&self, record: &Self::Record) -> bool {
        let _ = record;
        false
    }

    /// Whether this message or reply may leave before this record is synced. By default none may.
    fn may_overtake(effect: &Effect<Self>, record: &Self::Record) -> bool {
        let _ = (effect, record);
        false
    }

    /// Whether the process takes this record for synced. For protocols that do not wait for their disk.
    fn considers_synced(&self, record: &Self::Record) -> bool {
        let _ = record;
        false
    }
}

/// Collects the parts of a state that must survive a restart.
#[derive(Default, Debug)]
pub struct Survey {
    hasher: CountingHasher,
    /// The name, the hash and the text of each part. They are collected only to explain a difference.
    parts: Option<Vec<(&'static str, u64, String)>>,
}

impl Survey {
    /// Names one part of the state.
    #[inline]
    pub fn part<T: Hash + fmt::Debug + ?Sized>(&mut self, name: &'static str, value: &T) {
        match &mut self.parts {
            None => value.hash(&mut self.hasher),
            Some(parts) => parts.push((name, content(value), format!("{value:?}"))),
        }
    }

    /// The hash of the parts, and the number of values that it took in.
    fn hash(process: &impl Durable) -> (u64, u64) {
        let mut survey = Self::default();
        process.must_survive(&mut survey);
        (survey.hasher.finish(), survey.hasher.values)
    }

    fn parts(process: &impl Durable) -> Vec<(&'static str, u64, String)> {
        let mut survey = Self { parts: Some(Vec::new()), ..Self::default() };
        process.must_survive(&mut survey);
        survey.parts.unwrap_or_default()
    }
}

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
    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }

    fn finish(&self) -> u64 {
        self.hash.value()
    }
}

/// The number of values that the check may hash for each step that sends something. A larger state is compared less
/// often, so that the time of a run stays linear in its length.
const VALUES_PER_STEP: u64 = 32;

/// `state_is_durable`: whenever a node sends a message or a reply, a restart would restore the state that must survive.
///
/// The invariant has two halves. No message or reply leaves while an earlier write is unsynced, and a second process that
/// is restored from the written records has the same [parts](Durable::must_survive) as the running one. Parts of more
/// than 32 values in total are compared at proportionally fewer steps. After a failed sync the content of the disk is
/// unknown, so the process is not checked until its next checkpoint.
#[derive(CustomDebug, Described)]
#[debug("StateIsDurable")]
pub struct StateIsDurable<P: Durable> {
    disks: Vec<Option<Disk<P>>>,
}

/// What one process has found on its disk and written to it.
struct Disk<P: Protocol> {
    cluster: Cluster<P::Config>,
    records: Vec<Found<P::Record>>,
    /// The number of writes so far, of which a checkpoint is one.
    writes: u64,
    /// The records that must be synced and are not yet, each with the number of its write.
    unsynced: VecDeque<(u64, P::Record)>,
    /// The syncs in progress, each with the last write that it covers.
    syncs: VecDeque<(Tag, u64)>,
    /// Whether a sync has failed since the last checkpoint.
    is_unknown: bool,
    double: Option<Double<P>>,
    /// The number of values that the last comparison has hashed beyond its allowance.
    debt: u64,
}

/// A process that was restored from the first records of a disk, and never started.
struct Double<P> {
    process: P,
    records: usize,
    hash: u64,
}

impl<P: Durable> Disk<P> {
    fn new(cluster: Cluster<P::Config>, records: Vec<Found<P::Record>>) -> Self {
        let (unsynced, syncs) = (VecDeque::new(), VecDeque::new());
        Self {
            cluster,
            records,
            writes: 0,
            unsynced,
            syncs,
            is_unknown: false,
            double: None,
            debt: 0,
        }
    }

    fn write(&mut self, process: &P, records: &[P::Record]) {
        // The next write overwrites a torn record.
        self.records.pop_if(|last| matches!(last, Found::Torn));
        self.writes += 1;
        for record in records {
            self.records.push(Found::Record(record.clone()));
            if !process.may_lose(record) {
                self.unsynced.push_back((self.writes, record.clone()));
            }
        }
    }

    fn on_sync(&mut self, done: DiskDone) {
        let (DiskDone::Synced(tag) | DiskDone::Failed(tag)) = done;
        let position = self.syncs.iter().position(|(begun, _)| *begun == tag);
        let sync = position.and_then(|position| self.syncs.remove(position));
        match (done, sync) {
            (DiskDone::Failed(_), _) => self.is_unknown = true,
            (DiskDone::Synced(_), Some((_, last))) => {
                self.unsynced.retain(|(write, _)| *write > last)
            }
            (DiskDone::Synced(_), None) => {}
        }
    }

    /// Takes in the effects of a step. Returns whether one of them is a message or a reply.
    fn apply(&mut self, node: NodeId, process: &P, effects: &[Effect<P>]) -> Result<bool, String> {
        let mut has_sent = false;
        for effect in effects {
            match effect {
                Effect::Write { record } => self.write(process, std::slice::from_ref(record)),
                Effect::Checkpoint { records } => {
                    self.records.clear();
                    (self.double, self.is_unknown) = (None, false);
                    self.write(process, records);
                }
                Effect::Flush => self.unsynced.clear(),
                Effect::Sync { tag } => self.syncs.push_back((*tag, self.writes)),
                Effect::Send { .. } | Effect::Reply { .. } if !self.is_unknown => {
                    has_sent = true;
                    if let Some(record) = self.find_unsynced(|it| !P::may_overtake(effect, it)) {
                        return Err(format!(
                            "{node} sent `{effect:?}` before {record:?} was synced"
                        ));
                    }
                }
                _ => {}
            }
        }
        match self.find_unsynced(|record| !self.is_unknown && process.considers_synced(record)) {
            Some(record) => Err(format!("{node} takes {record:?} for synced, but it is not")),
            None => Ok(has_sent),
        }
    }

    fn find_unsynced(&self, is_wanted: impl Fn(&P::Record) -> bool) -> Option<&P::Record> {
        self.unsynced.iter().map(|(_, record)| record).find(|record| is_wanted(record))
    }

    /// The double, after it has taken in all records.
    fn restored(&mut self, node: NodeId) -> &Double<P> {
        let is_new = self.double.is_none();
        let new = || Double { process: P::new(node, &self.cluster), records: 0, hash: 0 };
        let double = self.double.get_or_insert_with(new);
        if is_new || double.records < self.records.len() {
            double.process.restore(Recovered::new(self.records[double.records..].to_vec()));
            // A torn record is about to be overwritten.
            let is_torn = matches!(self.records.last(), Some(Found::Torn));
            double.records = self.records.len() - usize::from(is_torn);
            double.hash = Survey::hash(&double.process).0;
        }
        double
    }

    fn compare(&mut self, node: NodeId, process: &P) -> Result<(), String> {
        self.debt = self.debt.saturating_sub(VALUES_PER_STEP);
        if self.debt > 0 {
            return Ok(());
        }
        let hash;
        (hash, self.debt) = Survey::hash(process);
        if self.restored(node).hash == hash {
            return Ok(());
        }
        // Only a recovery from the whole disk, as after a real crash, is evidence.
        self.double = None;
        let double = self.restored(node);
        if double.hash == hash {
            return Ok(());
        }
        Err(difference(node, &Survey::parts(process), &Survey::parts(&double.process)))
    }
}

/// Describes the first part in which a running process and its double differ.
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

/// Both texts, shortened to the place at which they begin to differ.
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

impl<P: Durable> Invariant<P> for StateIsDurable<P> {
    fn observes_inputs(&self) -> bool {
        true
    }

    fn before_step(&mut self, step: &Upcoming<'_, P>) {
        match step.cause {
            Cause::Start { found } => {
                let records = found.cloned().into_iter().flatten().collect();
                let disk = Disk::new(step.cluster.clone(), records);
                *grow_to(&mut self.disks, step.seat.index()) = Some(disk);
            }
            Cause::Disk { done } => {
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

impl<P: Durable> Default for StateIsDurable<P> {
    fn default() -> Self {
        Self { disks: Vec::new() }
    }
}

impl<P: Durable> Clone for StateIsDurable<P> {
    fn clone(&self) -> Self {
        // A process need not be `Clone`, and a double is restored again when it is needed.
        let copy = |disk: &Disk<P>| Disk {
            cluster: disk.cluster.clone(),
            records: disk.records.clone(),
            unsynced: disk.unsynced.clone(),
            syncs: disk.syncs.clone(),
            double: None,
            ..*disk
        };
        Self { disks: self.disks.iter().map(|disk| disk.as_ref().map(copy)).collect() }
    }
}

impl<P: Durable> Hash for StateIsDurable<P> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        for disk in self.disks.iter().flatten() {
            (&disk.records, &disk.unsynced, &disk.syncs, disk.is_unknown, disk.debt).hash(state);
        }
    }
}
