//! Checks that a node's state is durable whenever the node sends a message or a reply.

use std::collections::VecDeque;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Range;

use super::durable_state::{DurableProtocol, DurableStateCollector};
use super::{DiskMirror, excerpts};
use crate::check::{HandlerInput, Invariant, Step, UpcomingStep};
use crate::contract::context::{Destination, Effect};
use crate::contract::protocol::{Protocol, SyncOutcome};
use crate::values::id::{NodeId, RequestId};

/// The average number of values that a check may hash or restore each time that it applies. A larger state is checked less
/// often, so the total cost stays linear in the length of the run.
const VALUES_PER_STEP: u64 = 32;

/// The invariant `state_is_durable`: whenever a node sends a message or a reply, a restart would restore the state that must
/// survive.
///
/// It checks three things, each less often the larger the state is:
/// 1. Nothing is sent while a record that changes the [durable state](DurableProtocol::must_survive) is unsynced.
/// 2. With [`WRITES_FIRST`](DurableProtocol::WRITES_FIRST), a step writes the first such record before it answers the
///    sender of its input or, if it does not answer, before its last message or reply.
/// 3. A copy of the process that is restored from the written records has the same durable state as the running process.
///
/// The records that a failed sync covered count as lost, even if a later sync succeeds. Before the process relies on them,
/// it must write them again or undo their effect on its state.
pub struct DurabilityChecker<P: DurableProtocol> {
    disks: Vec<Option<DiskModel<P>>>,
}

/// What the checker knows about one process's disk.
struct DiskModel<P: Protocol> {
    mirror: DiskMirror<P>,
    /// The records that have not been synced yet, each with the writes of its effect. Only a checkpoint has several.
    unsynced: VecDeque<(Range<usize>, P::Record)>,
    /// The records that failed syncs have lost, until the process is found to have made up for them.
    lost: Vec<P::Record>,
    twin: Option<Twin<P>>,
    /// Who caused the current step.
    sender: Option<Sender>,
    /// The budgets of the three checks are separate, so that one cannot starve another.
    unsynced_budget: Budget,
    late_write_budget: Budget,
    comparison_budget: Budget,
}

#[derive(Clone, Copy, PartialEq)]
enum Sender {
    Node(NodeId),
    Client(RequestId),
}

/// The number of values that a check has used and not yet paid for.
#[derive(Clone, Copy, Default, Hash)]
struct Budget(u64);

impl Budget {
    /// Counts an occasion for the check, and returns whether to make it.
    const fn is_due(&mut self) -> bool {
        self.0 = self.0.saturating_sub(VALUES_PER_STEP);
        self.0 == 0
    }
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
    fn new(mirror: DiskMirror<P>) -> Self {
        Self {
            mirror,
            unsynced: VecDeque::new(),
            lost: Vec::new(),
            twin: None,
            sender: None,
            unsynced_budget: Budget::default(),
            late_write_budget: Budget::default(),
            comparison_budget: Budget::default(),
        }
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
        self.unsynced.retain(|(writes, _)| writes.end > self.mirror.settled());
        if let SyncOutcome::Failed(_) = done {
            self.twin = None;
        }
    }

    /// Applies a step's effects to the disk model. Returns whether the step relied on the state being recoverable.
    fn apply(&mut self, node: NodeId, process: &P, effects: &[Effect<P>]) -> Result<bool, String> {
        let mut relies_on_disk = false;
        let mut early =
            if P::WRITES_FIRST { self.early_commitment(process, effects) } else { None };
        for (position, effect) in effects.iter().enumerate() {
            let before = self.mirror.written();
            let records = self.mirror.apply(effect);
            let writes = before..self.mirror.written();
            let mut required = records.iter().filter(|record| !process.may_lose(record));
            self.unsynced.extend(required.clone().map(|record| (writes.clone(), record.clone())));
            if let Some(sent) = early
                && let Some(record) = required
                    .find(|record| position < sent || !P::may_overtake(&effects[sent], record))
                && let Some(part) = changed_part(&self.mirror, writes, &mut self.late_write_budget)
            {
                if position > sent {
                    return Err(format!(
                        "{node} sent `{:?}` and only then wrote {record:?}, which changes its {part}; write the record first",
                        effects[sent]
                    ));
                }
                early = None;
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
                    if let Some(record) = self.find_unsynced_change(is_needed) {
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

    /// Returns the position of the effect by which a step commits the node to its new state, if a record follows it.
    ///
    /// The state at the time of an effect is unknown, and a handler may send something unrelated before it changes the
    /// state. Only the answer to its input, or else the last thing that it sends, is therefore held against it.
    fn early_commitment(&mut self, process: &P, effects: &[Effect<P>]) -> Option<usize> {
        effects.iter().find(|effect| !records_of(effect).is_empty())?;
        let is_answer = |effect: &Effect<P>| match effect {
            Effect::Send { to: Destination::One(to), .. } => self.sender == Some(Sender::Node(*to)),
            Effect::Reply { request, .. } => self.sender == Some(Sender::Client(*request)),
            _ => false,
        };
        let is_sent =
            |effect: &Effect<P>| matches!(effect, Effect::Send { .. } | Effect::Reply { .. });
        let answer = effects.iter().position(is_answer);
        let sent = answer.or_else(|| effects.iter().rposition(is_sent))?;
        let mut later = effects[sent..].iter().flat_map(records_of);
        let is_early =
            later.any(|it| !process.may_lose(it) && !P::may_overtake(&effects[sent], it));
        (is_early && self.late_write_budget.is_due()).then_some(sent)
    }

    /// Returns a needed record that is unsynced and changes the durable state. Forgets the needed records if none does.
    fn find_unsynced_change(
        &mut self,
        is_needed: impl Fn(&P::Record) -> bool,
    ) -> Option<P::Record> {
        let mut needed = self.unsynced.iter().filter(|(_, record)| is_needed(record)).peekable();
        let all = needed.peek()?.0.start..self.mirror.written();
        if !self.unsynced_budget.is_due() {
            return None;
        }
        let mut changes =
            |writes| changed_part(&self.mirror, writes, &mut self.unsynced_budget).is_some();
        if changes(all)
            && let Some((_, record)) = needed.find(|(writes, _)| changes(writes.clone()))
        {
            return Some(record.clone());
        }
        self.unsynced.retain(|(_, record)| !is_needed(record));
        None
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
        if !self.comparison_budget.is_due() {
            return Ok(());
        }
        let lost = std::mem::take(&mut self.lost);
        let hash;
        (hash, self.comparison_budget.0) = DurableStateCollector::hash(process);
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

fn records_of<P: Protocol>(effect: &Effect<P>) -> &[P::Record] {
    match effect {
        Effect::Write { record } => std::slice::from_ref(record),
        Effect::Checkpoint { records } => records,
        _ => &[],
    }
}

/// Restores the process with and without some unsynced writes, and names a part of the durable state that differs.
#[cold]
fn changed_part<P: DurableProtocol>(
    mirror: &DiskMirror<P>,
    writes: Range<usize>,
    budget: &mut Budget,
) -> Option<&'static str> {
    let [(before, old), (after, new)] = [writes.start, writes.end].map(|written| {
        let mut twin = mirror.new_twin();
        let records = mirror.restore_until(&mut twin, written);
        let (hash, values) = DurableStateCollector::hash(&twin);
        budget.0 += records as u64 + values;
        (twin, hash)
    });
    if old == new {
        return None;
    }
    let [before, after] = [&before, &after].map(DurableStateCollector::parts);
    let changed = after.iter().find(|part| !before.contains(part));
    Some(changed.map_or("durable state", |part| part.0))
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
            let names = |parts: &[(&str, u64, String)]| {
                Vec::from_iter(parts.iter().map(|part| part.0)).join(", ")
            };
            format!("{node} has [{}], but would restart with [{}]", names(now), names(then))
        }
    }
}

impl<P: DurableProtocol> Invariant<P> for DurabilityChecker<P> {
    fn observes_inputs(&self) -> bool {
        true
    }

    fn before_step(&mut self, step: &UpcomingStep<'_, P>) {
        let machine = step.machine.index();
        if let HandlerInput::Start { found } = step.cause {
            self.disks.resize_with(self.disks.len().max(machine + 1), || None);
            self.disks[machine] =
                Some(DiskModel::new(DiskMirror::new(step.node, step.cluster, found)));
        }
        let Some(Some(disk)) = self.disks.get_mut(machine) else { return };
        disk.sender = None;
        match step.cause {
            HandlerInput::Message { from, .. } => disk.sender = Some(Sender::Node(NodeId(from.0))),
            HandlerInput::Request { id, .. } => disk.sender = Some(Sender::Client(id)),
            HandlerInput::Disk { done } => disk.on_sync(step.state, done),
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
            (&disk.mirror, &disk.unsynced, &disk.lost).hash(state);
            [disk.unsynced_budget, disk.late_write_budget, disk.comparison_budget].hash(state);
        }
    }
}

impl<P: DurableProtocol> fmt::Debug for DurabilityChecker<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DurabilityChecker")
    }
}
