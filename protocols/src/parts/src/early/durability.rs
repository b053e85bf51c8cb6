//! Checks that a node's state is durable whenever the node sends a message or a reply.

use sim_core::check::{HandlerInput, UpcomingStep};
use sim_core::internal::check::durability::{DiskMirror, excerpts};
use sim_core::internal::hash::Fingerprint;
use sim_core::protocol::SyncOutcome;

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
/// The records that a failed sync covered count as lost, even if a later sync succeeds. Before the process relies on them,
/// it must write them again or undo their effect on its state.
#[derive(CustomDebug, Described)]
#[debug("DurabilityChecker")]
pub struct DurabilityChecker<P: DurableProtocol> {
    disks: Vec<Option<DiskModel<P>>>,
}

/// What the checker knows about one process's disk.
struct DiskModel<P: Protocol> {
    mirror: DiskMirror<P>,
    /// The records that have not been synced yet, each paired with the sequence number of its write.
    unsynced: VecDeque<(usize, P::Record)>,
    /// The records that failed syncs have lost, until the process is found to have made up for them.
    lost: Vec<P::Record>,
    twin: Option<Twin<P>>,
    /// A countdown to the next state comparison, so that larger states are compared less often. Each comparison resets
    /// the countdown to the number of values hashed, and each step that sends something subtracts `VALUES_PER_STEP`.
    debt: u64,
}

/// A second instance of a process, used to compute the state that the real process would have after a restart. It is
/// restored from the disk, but never started. `records` counts the disk records that have been restored so far.
struct Twin<P> {
    process: P,
    records: usize,
    /// The number of writes when `hash` was computed.
    written: Option<usize>,
    hash: u64,
}

impl<P: DurableProtocol> DiskModel<P> {
    const fn new(mirror: DiskMirror<P>) -> Self {
        Self { mirror, unsynced: VecDeque::new(), lost: Vec::new(), twin: None, debt: 0 }
    }

    fn on_sync(&mut self, process: &P, done: SyncOutcome) {
        self.mirror.on_sync(done, &mut |record| {
            // The twin keeps a record that may be lost, because the state of the process still reflects it.
            let keeps = process.may_lose(record);
            if !keeps {
                self.lost.push(record.clone());
            }
            keeps
        });
        self.unsynced.retain(|(write, _)| *write > self.mirror.settled());
        if let SyncOutcome::Failed(_) = done {
            self.twin = None;
        }
    }

    /// Applies a step's effects to the disk model. Returns whether the step relied on the state being recoverable.
    fn apply(&mut self, node: NodeId, process: &P, effects: &[Effect<P>]) -> Result<bool, String> {
        let mut relies_on_disk = false;
        for effect in effects {
            for record in self.mirror.apply(effect) {
                if !process.may_lose(record) {
                    self.unsynced.push_back((self.mirror.written(), record.clone()));
                }
            }
            match effect {
                Effect::Checkpoint { .. } => {
                    self.twin = None;
                    self.lost.clear();
                }
                Effect::Flush => self.unsynced.clear(),
                Effect::Send { .. } | Effect::Reply { .. } => {
                    let is_needed = |record: &P::Record| !P::may_overtake(effect, record);
                    relies_on_disk |= self.lost.is_empty() || self.lost.iter().any(is_needed);
                    if let Some(record) = self.find_unsynced(is_needed) {
                        return Err(format!(
                            "{node} sent `{effect:?}` before {record:?} was synced"
                        ));
                    }
                }
                _ => {}
            }
        }
        if self.unsynced.is_empty() && self.lost.is_empty() {
            return Ok(relies_on_disk);
        }
        let is_trusted = |record: &P::Record| process.considers_synced(record);
        match self.find_unsynced(is_trusted) {
            Some(record) => Err(format!("{node} takes {record:?} for synced, but it is not")),
            None => Ok(relies_on_disk || self.lost.iter().any(is_trusted)),
        }
    }

    fn find_unsynced(&self, is_wanted: impl Fn(&P::Record) -> bool) -> Option<&P::Record> {
        self.unsynced.iter().map(|(_, record)| record).find(|record| is_wanted(record))
    }

    /// Returns a copy of the process as it would be after a restart, first restoring any disk records that the copy has
    /// not seen yet.
    fn restored(&mut self) -> &Twin<P> {
        let new = || Twin { process: self.mirror.new_twin(), records: 0, written: None, hash: 0 };
        let twin = self.twin.get_or_insert_with(new);
        let written = self.mirror.written();
        if twin.written.replace(written) != Some(written) {
            twin.records = self.mirror.restore(&mut twin.process, twin.records);
            twin.hash = DurableStateCollector::hash(&twin.process).0;
        }
        twin
    }

    fn compare(&mut self, node: NodeId, process: &P) -> Result<(), String> {
        self.debt = self.debt.saturating_sub(VALUES_PER_STEP);
        if self.debt > 0 {
            return Ok(());
        }
        let lost = std::mem::take(&mut self.lost);
        let hash;
        (hash, self.debt) = DurableStateCollector::hash(process);
        if self.restored().hash == hash {
            return Ok(());
        }
        // Confirm the mismatch by recovering from the whole disk at once, as a real restart would.
        self.twin = None;
        let twin = self.restored();
        if twin.hash == hash {
            return Ok(());
        }
        let difference = difference(
            node,
            &DurableStateCollector::parts(process),
            &DurableStateCollector::parts(&twin.process),
        );
        Err(match lost.first() {
            Some(record) => format!("{difference}, since a failed sync may have lost {record:?}"),
            None => difference,
        })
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

impl<P: DurableProtocol> Invariant<P> for DurabilityChecker<P> {
    fn observes_inputs(&self) -> bool {
        true
    }

    fn before_step(&mut self, step: &UpcomingStep<'_, P>) {
        match step.cause {
            HandlerInput::Start { found } => {
                let disk = DiskModel::new(DiskMirror::new(step.node, step.cluster, found));
                *grow_to(&mut self.disks, step.machine.index()) = Some(disk);
            }
            HandlerInput::Disk { done } => {
                if let Some(Some(disk)) = self.disks.get_mut(step.machine.index()) {
                    disk.on_sync(step.state, done);
                }
            }
            _ => {}
        }
    }

    fn observe(&mut self, step: &Step<'_, P>) -> Result<(), String> {
        let (Some(process), Some(Some(disk))) =
            (step.state, self.disks.get_mut(step.machine.index()))
        else {
            return Ok(());
        };
        if disk.apply(step.node, process, step.effects)? {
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
        // Processes are not required to implement `Clone`, so leave the twin out of the copy. It is rebuilt
        // when it is next needed.
        let copy = |disk: &DiskModel<P>| DiskModel {
            mirror: disk.mirror.clone(),
            unsynced: disk.unsynced.clone(),
            lost: disk.lost.clone(),
            twin: None,
            ..*disk
        };
        Self { disks: self.disks.iter().map(|disk| disk.as_ref().map(copy)).collect() }
    }
}

impl<P: DurableProtocol> Hash for DurabilityChecker<P> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        for disk in self.disks.iter().flatten() {
            (&disk.mirror, &disk.unsynced, &disk.lost, disk.debt).hash(state);
        }
    }
}
