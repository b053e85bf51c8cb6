//! The rules of `state_is_restored`, which do not depend on a protocol's types.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

use super::fields::{Difference, differences, is_within};
use super::value_kind::kind_of;
use super::{Exemption, excerpts};
use crate::values::debug_tree::DebugTree;
use crate::values::id::NodeId;
use crate::values::report::{PropertyResult, ReasonKind};

// A comparison takes time in proportion to the state and the disk. Each machine therefore has a budget, in bytes of
// `Debug` output, which grows with its steps. That keeps the total linear in the length of the run.

/// The initial budget, with which a short run, such as a shrunk one, is compared at every step that sends something.
const INITIAL_BYTES: usize = 8_192;
/// What each step that sends something adds to the budget.
const BYTES_PER_STEP: usize = 32;
/// What it costs to restore one record.
const BYTES_PER_RECORD: usize = 8;

/// What `state_is_restored` has seen in one run.
#[derive(Default, Debug)]
pub struct RestoreAudit {
    exemptions: Exemptions,
    machines: Vec<Machine>,
    /// The fields that `restore` has changed in some twin. That is the evidence that they are meant to be durable.
    restored_fields: BTreeSet<String>,
    has_restored_records: bool,
    /// Whether something was sent after the sync of a record that is not exempt.
    has_verified_sync: bool,
}

#[derive(Default, Debug)]
struct Machine {
    /// The cost of the comparisons that the steps have not paid for yet. A restart does not reset it.
    debt: usize,
    /// The number of the latest write of each kind of record that is unsynced.
    unsynced: BTreeMap<String, usize>,
    /// The kinds of records that a failed sync covered, and that have not been written since.
    lost: BTreeSet<String>,
    /// The number of the last write of a checkpoint that is unsynced.
    unsynced_checkpoint: Option<usize>,
    /// Whether an exempt record may or may not be on the disk, so that there is no single twin to compare with.
    is_disk_unknown: bool,
    has_required_write: bool,
}

/// Something that leaves a node.
#[derive(Clone, Copy)]
pub(super) enum Outgoing<'a> {
    Message(&'a dyn Debug),
    Reply(&'a dyn Debug),
}

impl Outgoing<'_> {
    fn kind(self) -> String {
        match self {
            Self::Message(message) => kind_of(message),
            Self::Reply(_) => "reply".into(),
        }
    }

    fn describe(self) -> String {
        let (verb, value) = match self {
            Self::Message(message) => ("sent", message),
            Self::Reply(reply) => ("replied", reply),
        };
        format!("{verb} `{}`", excerpts(&format!("{value:?}"), "").0)
    }
}

/// What a step has sent so far. Finding the kinds takes time, so that waits until the step writes a record.
#[derive(Default)]
pub(super) struct SentInStep<'a> {
    pub(super) recent: Vec<Outgoing<'a>>,
    kinds: BTreeMap<String, Outgoing<'a>>,
}

/// A running process, and its twin before and after `restore`.
pub(super) struct TwinStates<'a> {
    pub(super) initial: &'a str,
    pub(super) restored: &'a dyn Debug,
    pub(super) running: &'a dyn Debug,
    pub(super) records: usize,
}

impl RestoreAudit {
    /// The line of a violation's message that introduces the exemptions which would accept it.
    pub const ADVICE: &str = "if that is safe, write this under `expect`:";

    /// Creates the audit of a run that has not begun.
    #[must_use]
    pub fn new(exemptions: Vec<Exemption>) -> Self {
        let exemptions = Exemptions { listed: exemptions, used: BTreeSet::new() };
        Self { exemptions, ..Self::default() }
    }

    /// Returns the result of a run that did not violate the property.
    #[must_use]
    pub fn result(&self) -> PropertyResult {
        let is_exempt = |path: &String| self.exemptions.listed.iter().any(|it| covers(it, path));
        let reason = if !self.has_restored_records {
            "no node sent enough messages or replies after writing a record"
        } else if self.restored_fields.is_empty() {
            "`restore` changed nothing that the node's `Debug` output shows"
        } else if !self.has_verified_sync && self.restored_fields.iter().all(is_exempt) {
            "`may_lose` exempts every field and record"
        } else {
            return PropertyResult::Held;
        };
        PropertyResult::not_checked(ReasonKind::NothingToCheck, reason)
    }

    /// Returns the exemptions that the run did not need.
    pub fn unused_exemptions(&self) -> impl Iterator<Item = &Exemption> {
        let Exemptions { listed, used } = &self.exemptions;
        (0..listed.len()).filter(|index| !used.contains(index)).map(|index| &listed[index])
    }

    pub(super) fn on_start(&mut self, machine: usize) {
        self.machines.resize_with(self.machines.len().max(machine + 1), Machine::default);
        let machine = &mut self.machines[machine];
        *machine = Machine { debt: machine.debt, ..Machine::default() };
    }

    pub(super) fn on_write(&mut self, machine: usize, number: usize, record: &dyn Debug) {
        let (machine, kind) = (&mut self.machines[machine], kind_of(record));
        machine.has_required_write = machine.has_required_write
            || !self.exemptions.listed.contains(&Exemption::Record(kind.clone()));
        // Whether this write really replaces the lost ones shows in the next comparison.
        machine.lost.remove(&kind);
        machine.unsynced.insert(kind, number);
    }

    pub(super) fn on_checkpoint(&mut self, machine: usize, number: usize) {
        let machine = &mut self.machines[machine];
        machine.lost.clear();
        machine.is_disk_unknown = false;
        machine.unsynced_checkpoint = Some(number);
    }

    /// Notes a record that a failed sync covered.
    pub(super) fn on_lost(&mut self, machine: usize, record: &dyn Debug) {
        let (machine, kind) = (&mut self.machines[machine], kind_of(record));
        if self.exemptions.apply(|it| matches!(it, Exemption::FailedSync(lost) if *lost == kind)) {
            machine.is_disk_unknown = true;
        } else {
            machine.lost.insert(kind);
        }
    }

    /// Notes that the first `settled` writes are no longer waiting for a sync.
    pub(super) fn on_settled(&mut self, machine: usize, settled: usize) {
        let machine = &mut self.machines[machine];
        machine.unsynced.retain(|_, number| *number > settled);
        machine.unsynced_checkpoint.take_if(|number| *number <= settled);
        // A checkpoint that was written during a failed sync has already replaced the lost records.
        if machine.unsynced_checkpoint.is_some() {
            machine.lost.clear();
        }
    }

    /// Checks that everything that the node has written is durable.
    pub(super) fn check_send(
        &mut self,
        machine: usize,
        node: NodeId,
        outgoing: Outgoing<'_>,
    ) -> Result<(), String> {
        let machine = &self.machines[machine];
        if let Some(kind) = machine.lost.first() {
            return Err(format!(
                "{node} {} after a failed sync, without writing {} again; a second sync does not bring it back\n{}",
                outgoing.describe(),
                describe_record(kind),
                self.exemptions.advice([Exemption::FailedSync(kind.clone())]),
            ));
        }
        for kind in machine.unsynced.keys() {
            self.exemptions.allow_early_send(node, outgoing, kind)?;
        }
        self.has_verified_sync |= machine.has_required_write && machine.unsynced.is_empty();
        Ok(())
    }

    /// Checks a record that a step writes after it has `sent` something. A crash in between loses only the record.
    pub(super) fn check_late_write(
        &mut self,
        node: NodeId,
        sent: &mut SentInStep<'_>,
        record: &dyn Debug,
    ) -> Result<(), String> {
        sent.kinds.extend(sent.recent.drain(..).map(|outgoing| (outgoing.kind(), outgoing)));
        (sent.kinds.values())
            .try_for_each(|it| self.exemptions.allow_early_send(node, *it, &kind_of(record)))
    }

    /// Counts a step that sent something, and returns whether the budget allows a comparison.
    pub(super) fn is_comparison_due(&mut self, machine: usize) -> bool {
        let machine = &mut self.machines[machine];
        machine.debt = machine.debt.saturating_sub(BYTES_PER_STEP);
        machine.debt < INITIAL_BYTES && !machine.is_disk_unknown
    }

    /// Checks that the twin equals the process in each field that `restore` is known to set.
    pub(super) fn compare(
        &mut self,
        machine: usize,
        node: NodeId,
        states: &TwinStates<'_>,
    ) -> Result<(), String> {
        let [restored, running] = [states.restored, states.running].map(|it| format!("{it:#?}"));
        let bytes = states.initial.len() + restored.len() + running.len();
        self.machines[machine].debt += bytes + states.records * BYTES_PER_RECORD;
        let [restored, running] = [&restored, &running].map(|it| DebugTree::parse(it));
        // What `restore` does without any records, such as setting a flag, is no sign of durability.
        if states.records > 0 {
            self.has_restored_records = true;
            let initial = DebugTree::parse(states.initial);
            let changed = differences(&initial, &restored);
            self.restored_fields.extend(changed.into_iter().map(|field| field.path));
        }
        let mut lost = differences(&running, &restored);
        lost.retain(|Difference { path, .. }| {
            // A difference in an outer field, such as another variant of an enum, affects the fields within it.
            self.restored_fields.iter().any(|it| is_within(path, it) || is_within(it, path))
                && !self.exemptions.apply(|exemption| covers(exemption, path))
        });
        if lost.is_empty() {
            return Ok(());
        }
        let mut lines = Vec::new();
        for Difference { path, values: [running, restored] } in &lost {
            let (running, restored) = excerpts(&running.on_one_line(), &restored.on_one_line());
            lines.push(format!(
                "{node} would not recover `{path}` after a crash: it has {running}, but would restart with {restored}"
            ));
        }
        lines.push(self.exemptions.advice(lost.into_iter().map(|it| Exemption::Field(it.path))));
        Err(lines.join("\n"))
    }
}

fn covers(exemption: &Exemption, path: &str) -> bool {
    matches!(exemption, Exemption::Field(outer) if is_within(path, outer))
}

fn describe_record(kind: &str) -> String {
    if kind == "_" { "its record".into() } else { format!("its `{kind}` record") }
}

#[derive(Default, Debug)]
struct Exemptions {
    listed: Vec<Exemption>,
    /// The indexes of those that have prevented a violation.
    used: BTreeSet<usize>,
}

impl Exemptions {
    /// Returns whether an exemption matches, and marks it as used.
    fn apply(&mut self, matches: impl Fn(&Exemption) -> bool) -> bool {
        let index = self.listed.iter().position(matches);
        self.used.extend(index);
        index.is_some()
    }

    /// Fails unless `outgoing` may leave before a record of this kind is synced.
    fn allow_early_send(
        &mut self,
        node: NodeId,
        outgoing: Outgoing<'_>,
        kind: &str,
    ) -> Result<(), String> {
        let is_exempt = self.apply(|exemption| match exemption {
            Exemption::Record(record) => record == kind,
            Exemption::RecordDuring { record, message } => {
                record == kind && *message == outgoing.kind()
            }
            Exemption::Field(_) | Exemption::FailedSync(_) => false,
        });
        if is_exempt {
            return Ok(());
        }
        Err(format!(
            "{node} {} before {} was synced\n{}\nor, to exempt less, list `{}`",
            outgoing.describe(),
            describe_record(kind),
            self.advice([Exemption::Record(kind.into())]),
            Exemption::RecordDuring { record: kind.into(), message: outgoing.kind() },
        ))
    }

    /// Returns the line of a scenario that has these exemptions too.
    fn advice(&self, added: impl IntoIterator<Item = Exemption>) -> String {
        let entries = self.listed.iter().cloned().chain(added);
        let entries: Vec<String> = entries.map(|entry| entry.to_string()).collect();
        format!("{}\n  may_lose: [{}]", RestoreAudit::ADVICE, entries.join(", "))
    }
}
