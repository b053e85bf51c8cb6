//! Infers the initial values of registers.
//!
//! Few tests record the initial values of their registers, and most databases do not start empty. If a read returns a
//! value before any write of that value has been invoked, it must be the initial value. If several initial values are
//! possible, each is tried in turn.
//!
//! For this purpose, a failed write still counts as a write, because its value may have been read anyway. A failed
//! compare-and-set does not count, because it usually means that the comparison failed and nothing was written.

use std::collections::{BTreeMap, BTreeSet};

use super::model::Model;
use super::symbols::{LookupTable, Symbol};
use super::{
    AccessKind, Call, CallBody, CallResult, Format, Outcome, RecordedHistory, TransactionAccess,
};

/// The initial value of each register.
#[derive(Default)]
pub(crate) struct InitialValues {
    /// The initial value of all registers, if the user specified one.
    specified: Option<Symbol>,
    /// The value that represents an empty register in this file format.
    empty_value: Option<Symbol>,
    known: LookupTable<Symbol, Symbol>,
    /// The candidate values for each register whose initial value is unknown.
    pub(crate) candidates: BTreeMap<Symbol, Vec<Symbol>>,
}

/// A read that started before any write to its register had completed.
struct InitialValueRead {
    register: Symbol,
    value: Symbol,
    returned: u64,
}

impl InitialValues {
    /// Determines the initial values of the registers. Uses `specified` if the user provided it, and otherwise infers
    /// the values from the reads in the history.
    pub(crate) fn of(recorded: &RecordedHistory, model: Model, specified: Option<Symbol>) -> Self {
        let initial = Self { specified, ..Self::default() };
        let is_open = match recorded.format {
            Format::Jepsen | Format::Log => specified.is_none() && recorded.has_times,
            // In Plume's format, registers start at 0.
            Format::Plume => {
                return Self { empty_value: Some(Symbol::ZERO), ..initial };
            }
            // These formats record reads of empty registers explicitly, so nothing needs to be inferred.
            Format::History | Format::Awdit => false,
        };
        let has_registers = matches!(model, Model::CasRegister | Model::RwRegister);
        if is_open && has_registers { initial.infer_from_reads(recorded) } else { initial }
    }

    /// Infers the initial value of each register from its earliest reads, even if the file format defines a default.
    pub(crate) fn inferred(recorded: &RecordedHistory) -> Self {
        let empty_value = (recorded.format == Format::Plume).then_some(Symbol::ZERO);
        let initial = Self { empty_value, ..Self::default() };
        if recorded.has_times { initial.infer_from_reads(recorded) } else { initial }
    }

    /// Returns the non-empty initial values that are assumed when the history is checked. If this module inferred no
    /// value for a register, the transaction checker takes a value that was read but never written to be the initial
    /// value.
    pub(crate) fn guesses(&self, recorded: &RecordedHistory) -> BTreeMap<Symbol, Symbol> {
        let mut written: BTreeSet<(Symbol, Symbol)> = BTreeSet::new();
        for_each_access(recorded, &recorded.calls, |_, access| {
            written.extend(is_write(access).then_some((access.key, access.value)))
        });
        let mut guesses = BTreeMap::new();
        for_each_access(recorded, &recorded.calls, |call, access| {
            let TransactionAccess { key, value, .. } = *access;
            let is_guess = self
                .known_value(key)
                .map_or_else(|| !written.contains(&(key, value)), |it| it == value);
            if is_guess && call.is_ok() && value != self.empty_value.unwrap_or(Symbol::NIL) {
                guesses.entry(key).or_insert(value);
            }
        });
        guesses
    }

    /// Returns a register's initial value, which defaults to empty.
    pub(crate) fn get(&self, register: Symbol) -> Symbol {
        self.known_value(register).or(self.empty_value).unwrap_or(Symbol::NIL)
    }

    /// Returns a register's initial value, if it was specified or inferred.
    pub(crate) fn known_value(&self, register: Symbol) -> Option<Symbol> {
        self.specified.or_else(|| self.known.get(&register).copied())
    }

    /// Whether every register starts as `nil`.
    pub(crate) fn are_nil(&self) -> bool {
        let values = self.specified.iter().chain(&self.empty_value).chain(self.known.values());
        values.copied().all(|value| value == Symbol::NIL)
    }

    pub(crate) fn set(&mut self, register: Symbol, value: Symbol) {
        self.known.insert(register, value);
    }

    fn infer_from_reads(mut self, recorded: &RecordedHistory) -> Self {
        // Only the reads invoked before the first write to a register returned can see its initial value. Calls are sorted
        // by invocation, so any write that precedes a read is visited before it.
        let mut overwritten: LookupTable<Symbol, u64> = LookupTable::default();
        let mut early: Vec<InitialValueRead> = Vec::new();
        for_each_access(recorded, &recorded.calls, |call, access| {
            let Some(returned) = call.ended.filter(|_| call.is_ok()) else { return };
            let TransactionAccess { key: register, value, .. } = *access;
            let until = overwritten.entry(register).or_insert(u64::MAX);
            if is_write(access) {
                *until = returned.min(*until);
            } else if call.invoked < *until {
                early.push(InitialValueRead { register, value, returned });
            }
        });
        let read: BTreeSet<(Symbol, Symbol)> =
            early.iter().map(|it| (it.register, it.value)).collect();
        let mut written: BTreeMap<(Symbol, Symbol), u64> = BTreeMap::new();
        let last_return = early.iter().map(|it| it.returned).max();
        let concurrent = recorded.calls.partition_point(|call| Some(call.invoked) <= last_return);
        for_each_access(recorded, &recorded.calls[..concurrent], |call, access| {
            let what = (access.key, access.value);
            if is_write(access) && read.contains(&what) {
                // Calls are sorted by invocation, so this keeps the earliest write of each value.
                written.entry(what).or_insert(call.invoked);
            }
        });
        for InitialValueRead { register, value, returned } in &early {
            if written.get(&(*register, *value)).is_none_or(|invoked| returned < invoked) {
                let known = self.known.entry(*register).or_insert(*value);
                // A register can only have one initial value. If the reads suggest two different values and one of them
                // is `nil`, choose `nil`.
                if *value == Symbol::NIL {
                    *known = *value;
                }
            }
        }
        for (register, value) in read {
            if !self.known.contains_key(&register) && value != Symbol::NIL {
                self.candidates.entry(register).or_default().push(value);
            }
        }
        self
    }
}

/// Returns whether it is plausible that every register started at 0. This is the case if some read returned 0 and no
/// operation found a register empty.
///
/// The exception is Jepsen's independent-registers test, which Maelstrom's `lin-kv` workload uses. Its registers start
/// as `nil`, and it writes small numbers. This function returns `false` if such a history contains a write of 0,
/// because an apparent initial 0 could then be data left over from an earlier test run.
pub(crate) fn may_be_zero(recorded: &RecordedHistory) -> bool {
    let (mut has_zero, mut has_nil) = (false, recorded.has_missing_keys);
    let mut may_be_left = false;
    for_each_access(recorded, &recorded.calls, |call, access| {
        let is_read = call.is_ok() && !is_write(access);
        may_be_left |= recorded.has_tuples && is_write(access) && access.value == Symbol::ZERO;
        has_zero |= is_read && access.value == Symbol::ZERO;
        has_nil |= is_read && access.value == Symbol::NIL;
    });
    let is_nil_read = |call: &Call| {
        recorded
            .decode_single(call)
            .is_ok_and(|it| it.function == "read" && it.result == CallResult::Unknown)
    };
    has_zero
        && !has_nil
        && !may_be_left
        && !recorded.calls.iter().filter(|call| call.is_ok()).any(is_nil_read)
}

fn is_write(access: &TransactionAccess) -> bool {
    access.kind != AccessKind::Read
}

/// Calls `visit` for every register access of `calls`. Malformed calls are skipped here and reported elsewhere.
fn for_each_access(
    recorded: &RecordedHistory,
    calls: &[Call],
    mut visit: impl FnMut(&Call, &TransactionAccess),
) {
    let mut accesses = Vec::new();
    let is_cas = |call: &Call| match call.body {
        CallBody::One { function, .. } => recorded.symbols.written(function) == "cas",
        CallBody::Transaction { .. } => false,
    };
    for call in calls {
        if call.outcome == Outcome::Failed && is_cas(call) {
            continue;
        }
        accesses.clear();
        if recorded.accesses_of(call, &mut accesses).is_ok() {
            accesses.iter().for_each(|access| visit(call, access));
        }
    }
}
