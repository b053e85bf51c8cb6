//! Transactions and single operations on registers, as the checker of consistency takes them.

use std::collections::BTreeSet;

use sim_core::check::consistency::{Access as Judged, Transactions, Verdict as Found};

use super::calls::Misfit;
use super::initial::Initial;
use super::model::Model;
use super::symbols::Symbol;
use super::verdict::{Consistency, Explanation, GoesOn, Verdict};
use super::{Access, AccessKind, Outcome, Recorded, Wrong, reasons};

/// The operations of a history, in their order.
pub(crate) fn read(
    recorded: &Recorded,
    model: Model,
    initial: &Initial,
) -> Result<Transactions, Wrong> {
    let mut history = Transactions::default();
    let emptied = begin(recorded, initial, &mut history)?;
    let mut accesses: Vec<Access> = Vec::new();
    let mut lists: Vec<u32> = Vec::new();
    // Where the list ends that each access reads.
    let mut ends: Vec<usize> = Vec::new();
    for call in &recorded.calls {
        accesses.clear();
        recorded.accesses_of(call, &mut accesses).map_err(|misfit| call.wrong(misfit))?;
        lists.clear();
        ends.clear();
        for access in &accesses {
            if model == Model::ListAppend {
                let add = add_list(recorded, call.outcome, access, &mut lists);
                add.map_err(|misfit| call.wrong(misfit))?;
            }
            ends.push(lists.len());
        }
        let mut begins = 0;
        let judged = accesses.iter().zip(&ends).map(|(&Access { kind, key, value }, &end)| {
            let (object, is_list) = (key.bits(), model == Model::ListAppend);
            let values = &lists[std::mem::replace(&mut begins, end)..end];
            let is_there = value != Symbol::NIL && value != initial.get(key)
                || !emptied.is_empty() && emptied.contains(&key);
            match kind {
                AccessKind::Read if is_list => Judged::ReadList { object, values },
                AccessKind::Read => {
                    Judged::Read { object, value: is_there.then_some(value.bits()) }
                }
                AccessKind::Write => Judged::Write { object, value: value.bits() },
                AccessKind::Append => Judged::Append { object, value: value.bits() },
            }
        });
        history.add(call.process, call.fate(), call.open(), &judged.collect::<Vec<_>>());
    }
    Ok(history)
}

/// Says what the registers held at first, as far as that is known. Returns those that are like that again later, because
/// they are emptied or the value is written to them.
fn begin(
    recorded: &Recorded,
    initial: &Initial,
    history: &mut Transactions,
) -> Result<BTreeSet<Symbol>, Wrong> {
    let mut again = BTreeSet::new();
    let mut told: Vec<Symbol> = Vec::new();
    let mut accesses: Vec<Access> = Vec::new();
    for call in &recorded.calls {
        accesses.clear();
        recorded.accesses_of(call, &mut accesses).map_err(|misfit| call.wrong(misfit))?;
        for Access { kind, key, value } in &accesses {
            let is_first = *value == Symbol::NIL || *value == initial.get(*key);
            if *kind == AccessKind::Write && is_first {
                again.insert(*key);
            }
            if initial.told(*key).is_some() && told.last() != Some(key) {
                told.push(*key);
            }
        }
    }
    told.sort_unstable();
    told.dedup();
    told.iter().for_each(|register| history.begins(register.bits(), None));
    for register in &again {
        history.begins(register.bits(), Some(initial.get(*register).bits()));
    }
    Ok(again)
}

/// Adds the elements of the list that a transaction read.
fn add_list(
    recorded: &Recorded,
    outcome: Outcome,
    access: &Access,
    lists: &mut Vec<u32>,
) -> Result<(), Misfit> {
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

/// Judges a history. The budget is a number of steps.
pub(crate) fn judge(
    recorded: &Recorded,
    history: &Transactions,
    consistency: Consistency,
    budget: u64,
    goes_on: GoesOn<'_>,
) -> Verdict {
    let (level, keeps) = consistency.level();
    match history.judge_while(level, keeps, budget, goes_on) {
        Found::Holds => Verdict::Holds,
        Found::Exhausted => Verdict::Exhausted,
        Found::Unknown(why) => Verdict::Unknown(why),
        Found::Violated(found) => Verdict::Violated(reasons::explanation(recorded, &found, keeps)),
    }
}

/// All anomalies of a history that the promise rules out.
pub(crate) fn anomalies(
    recorded: &Recorded,
    history: &Transactions,
    consistency: Consistency,
    budget: u64,
    goes_on: GoesOn<'_>,
) -> Vec<Explanation> {
    let (level, keeps) = consistency.level();
    let found = history.anomalies(level, keeps, budget, goes_on);
    found.iter().map(|found| reasons::explanation(recorded, found, keeps)).collect()
}
