//! Converts recorded transactions and register operations to the transaction checker's input format, and runs the
//! checker.

use std::collections::BTreeSet;

use sim_core::internal::check::consistency::{
    Access as CheckerAccess, TransactionHistory, Verdict as CheckerVerdict,
};

use super::calls::CallError;
use super::initial::InitialValues;
use super::model::Model;
use super::symbols::Symbol;
use super::verdict::{Consistency, ShouldContinue, Verdict, ViolationExplanation};
use super::{
    AccessKind, CallBody, HistoryError, Outcome, RecordedHistory, TransactionAccess,
    explain_transactions,
};

/// Converts a history to the checker's representation.
pub(crate) fn read(
    recorded: &RecordedHistory,
    model: Model,
    initial: &InitialValues,
) -> Result<TransactionHistory, HistoryError> {
    let mut history = TransactionHistory::default();
    let emptied = set_initial_values(recorded, initial, &mut history)?;
    let mut accesses: Vec<TransactionAccess> = Vec::new();
    let mut lists: Vec<u32> = Vec::new();
    // For each access, the index in `lists` at which its elements end.
    let mut ends: Vec<usize> = Vec::new();
    for call in &recorded.calls {
        accesses.clear();
        recorded.accesses_of(call, &mut accesses).map_err(|error| call.error(recorded, error))?;
        lists.clear();
        ends.clear();
        for access in &accesses {
            if model == Model::ListAppend {
                let add = add_list(recorded, call.outcome, access, &mut lists);
                add.map_err(|error| call.error(recorded, error))?;
            }
            ends.push(lists.len());
        }
        let mut begins = 0;
        let converted =
            accesses.iter().zip(&ends).map(|(&TransactionAccess { kind, key, value }, &end)| {
                let (object, is_list) = (key.bits(), model == Model::ListAppend);
                let values = &lists[std::mem::replace(&mut begins, end)..end];
                let is_there = value != Symbol::NIL && value != initial.get(key)
                    || !emptied.is_empty() && emptied.contains(&key);
                match kind {
                    AccessKind::Read if is_list => CheckerAccess::ReadList { object, values },
                    AccessKind::Read => {
                        CheckerAccess::Read { object, value: is_there.then_some(value.bits()) }
                    }
                    AccessKind::Write => CheckerAccess::Write { object, value: value.bits() },
                    AccessKind::Append => CheckerAccess::Append { object, value: value.bits() },
                }
            });
        match (call.outcome, call.body, &converted.collect::<Vec<_>>()[..]) {
            // Outside a transaction, only a `cas` both reads and writes.
            (
                Outcome::Unknown,
                CallBody::One { .. },
                &[CheckerAccess::Read { object, value }, CheckerAccess::Write { value: new, .. }],
            ) => history.add_unknown_cas(call.process, call.open(), object, value, new),
            (.., accesses) => history.add(call.process, call.status(), call.open(), accesses),
        }
    }
    Ok(history)
}

/// Passes the known initial values to the checker. Returns the registers that the history later clears or sets back to
/// their initial value.
fn set_initial_values(
    recorded: &RecordedHistory,
    initial: &InitialValues,
    history: &mut TransactionHistory,
) -> Result<BTreeSet<Symbol>, HistoryError> {
    let mut again = BTreeSet::new();
    let mut known: Vec<Symbol> = Vec::new();
    let mut accesses: Vec<TransactionAccess> = Vec::new();
    for call in &recorded.calls {
        accesses.clear();
        recorded.accesses_of(call, &mut accesses).map_err(|error| call.error(recorded, error))?;
        for TransactionAccess { kind, key, value } in &accesses {
            let is_first = *value == Symbol::NIL || *value == initial.get(*key);
            if *kind == AccessKind::Write && is_first {
                again.insert(*key);
            }
            if initial.known_value(*key).is_some() && known.last() != Some(key) {
                known.push(*key);
            }
        }
    }
    known.sort_unstable();
    known.dedup();
    known.iter().for_each(|register| history.begins(register.bits(), None));
    for register in &again {
        history.begins(register.bits(), Some(initial.get(*register).bits()));
    }
    Ok(again)
}

/// If `access` reads a list, appends the elements that it returned to `lists`.
fn add_list(
    recorded: &RecordedHistory,
    outcome: Outcome,
    access: &TransactionAccess,
    lists: &mut Vec<u32>,
) -> Result<(), CallError> {
    match access.kind {
        AccessKind::Write => {
            return Err((
                "this transaction writes a register, but others append to lists".into(),
                "check the two kinds in separate files".into(),
            ));
        }
        AccessKind::Read if outcome == Outcome::Ok && access.value != Symbol::NIL => {
            let Some(items) = recorded.symbols.items(access.value) else {
                let value = recorded.symbols.brief(access.value);
                return Err((
                    format!("{value} is not a list"),
                    "a read must return a list such as [1 2 3]".into(),
                ));
            };
            lists.extend(items.iter().map(|item| item.bits()));
        }
        AccessKind::Read | AccessKind::Append => {}
    }
    Ok(())
}

/// Checks a history, searching for at most `budget` steps.
pub(crate) fn check(
    recorded: &RecordedHistory,
    history: &TransactionHistory,
    consistency: Consistency,
    budget: u64,
    should_continue: ShouldContinue<'_>,
) -> Verdict {
    let (level, required_order) = consistency.level();
    match history.check_while(level, required_order, budget, should_continue) {
        CheckerVerdict::Holds => Verdict::Holds,
        CheckerVerdict::Exhausted => Verdict::Exhausted,
        CheckerVerdict::Unknown(why) => Verdict::Unknown(why),
        CheckerVerdict::Violated(found) => {
            Verdict::Violated(explain_transactions::explanation(recorded, &found, required_order))
        }
    }
}

/// Returns all anomalies that the consistency model forbids.
pub(crate) fn anomalies(
    recorded: &RecordedHistory,
    history: &TransactionHistory,
    consistency: Consistency,
    budget: u64,
    should_continue: ShouldContinue<'_>,
) -> Vec<ViolationExplanation> {
    let (level, required_order) = consistency.level();
    let found = history.anomalies(level, required_order, budget, should_continue);
    found
        .iter()
        .map(|found| explain_transactions::explanation(recorded, found, required_order))
        .collect()
}
