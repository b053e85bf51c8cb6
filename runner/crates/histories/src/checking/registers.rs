//! Determines the initial values of registers. The values are given by the user, assumed by convention, or inferred
//! from the first reads in the history.

use std::collections::BTreeMap;

use super::{CheckReport, CheckSettings, ConsistencyGuarantee, abbreviated_list, uncommitted};
use crate::initial::{self, InitialValues};
use crate::linearizability::LinearizabilityChecker;
use crate::symbols::Symbol;
use crate::transactions;
use crate::{Consistency, Format, HistoryError, Model, RecordedHistory, ShouldContinue, Verdict};

pub(super) const fn has_registers(model: Model) -> bool {
    matches!(model, Model::CasRegister | Model::RwRegister)
}

/// Checks the operations of a built-in data type.
pub(super) fn check(
    history: &mut RecordedHistory,
    settings: &CheckSettings,
    should_continue: ShouldContinue<'_>,
) -> Result<CheckReport, HistoryError> {
    let model = settings.model;
    let specified = settings.initial.as_ref().map(|text| history.symbols.read(text)).transpose()?;
    let history = &*history;
    let mut checker = LinearizabilityChecker::new(history, model, settings.budget, should_continue);
    let (mut checked, initial) = decide(history, settings, specified, &mut |initial| {
        run(history, settings, &mut checker, initial, should_continue)
    })?;
    if settings.lists_anomalies && checked.is_violated() {
        checked.anomalies = match settings.guarantee {
            ConsistencyGuarantee::Consistency(Consistency::Linearizable) => {
                checker.anomalies(&initial)?
            }
            ConsistencyGuarantee::Consistency(level) => {
                let read = transactions::read(history, model, &initial)?;
                transactions::anomalies(history, &read, level, settings.budget, should_continue)
            }
            ConsistencyGuarantee::ReadUncommitted => Vec::new(),
        };
    }
    Ok(checked)
}

/// Returns the report to show, and the initial values on which it is based.
///
/// By convention, either all registers start as `nil` or all start as 0. If the history only passes the check with
/// different initial values, the verdict is unknown. The cause could be a real bug or just data left over from an
/// earlier test, and only the user can tell which.
fn decide(
    history: &RecordedHistory,
    settings: &CheckSettings,
    specified: Option<Symbol>,
    check_from: &mut dyn FnMut(&mut InitialValues) -> Result<CheckReport, HistoryError>,
) -> Result<(CheckReport, InitialValues), HistoryError> {
    let model = settings.model;
    if !has_registers(model) {
        let mut initial = InitialValues::default();
        return Ok((check_from(&mut initial)?, initial));
    }
    let mut starting_as = |value: Symbol, source: &str| {
        let mut initial = InitialValues::of(history, model, Some(value));
        let text = format!("every register starts as {} ({source})", history.symbols.brief(value));
        Ok::<_, HistoryError>((check_from(&mut initial)?.assuming("initial", text), initial))
    };
    if let Some(value) = specified {
        return starting_as(value, "from --initial");
    }
    let usual = if history.format == Format::Plume { Symbol::ZERO } else { Symbol::NIL };
    let conventional = starting_as(usual, "change this with --initial")?;
    // In sim's own history format, reading an empty register returns null, so the initial values do not need to be
    // guessed.
    let is_settled = history.format == Format::History && !settings.infers_initial;
    if !conventional.0.is_violated() || is_settled {
        return Ok(conventional);
    }
    let mut from_zero = None;
    if usual == Symbol::NIL && initial::may_be_zero(history) {
        let zero = starting_as(Symbol::ZERO, "inferred; change this with --initial")?;
        if !zero.0.is_violated() {
            return Ok(zero);
        }
        from_zero = Some(zero);
    }
    let mut initial = InitialValues::inferred(history);
    let mut inferred = check_from(&mut initial)?;
    // A value that is first read after a write has completed is more likely garbage than an initial value.
    let has_no_early_value = history.has_times && from_zero.is_none() && initial.are_nil();
    if has_no_early_value && inferred.is_violated() {
        return Ok(conventional);
    }
    let guesses = initial.guesses(history);
    if guesses.is_empty() && inferred.verdict != Verdict::Holds {
        return Ok(conventional);
    }
    // If the history fails either way, report the check that assumes an initial value of 0. That check describes a late
    // read of 0 as a stale read, rather than as a read of a value that was never written.
    let are_zero = guesses.values().all(|value| *value == Symbol::ZERO);
    if let Some(zero) = from_zero.filter(|_| are_zero && inferred.is_violated()) {
        return Ok(zero);
    }
    let values = describe_guesses(history, &guesses);
    if inferred.verdict == Verdict::Holds && !settings.infers_initial {
        let mut all = guesses.values();
        let same = all.next().filter(|first| all.all(|other| other == *first));
        let accept = match same {
            Some(value) => format!(
                "--initial {} if every register started with that value, or --infer-initial to accept any initial values",
                history.symbols.brief(*value)
            ),
            None => "--infer-initial to accept these values".to_owned(),
        };
        let why = format!(
            "the history passes only if {values}. Pass {accept}. If the registers started as {empty}, pass \
             --initial {empty} to see the violation",
            empty = history.symbols.show(usual)
        );
        inferred.verdict = Verdict::Unknown(why);
        return Ok((inferred, initial));
    }
    let text = format!("{values} (inferred from the first reads)");
    Ok((inferred.assuming("initial", text), initial))
}

/// Describes the guessed initial values, as in `the register starts as 3`.
fn describe_guesses(history: &RecordedHistory, guesses: &BTreeMap<Symbol, Symbol>) -> String {
    let one = |(register, value): (&Symbol, &Symbol)| {
        let value = history.symbols.brief(*value);
        match *register {
            Symbol::NIL => format!("the register starts as {value}"),
            name => format!("register {} starts as {value}", history.symbols.brief(name)),
        }
    };
    if guesses.is_empty() {
        return "some registers are not empty at the start".to_owned();
    }
    abbreviated_list(guesses.iter().map(one))
}

/// Runs the checker for the requested guarantee, assuming the given initial values.
fn run(
    history: &RecordedHistory,
    settings: &CheckSettings,
    checker: &mut LinearizabilityChecker<'_>,
    initial: &mut InitialValues,
    should_continue: ShouldContinue<'_>,
) -> Result<CheckReport, HistoryError> {
    let CheckSettings { model, budget, .. } = *settings;
    let mut checked;
    match settings.guarantee {
        ConsistencyGuarantee::Consistency(Consistency::Linearizable) => {
            checked = CheckReport::new(checker.check(initial)?);
            if settings.lists_order && checked.verdict == Verdict::Holds {
                match checker.order(initial)? {
                    Some(order) => checked.order = order,
                    None => checked.verdict = Verdict::Exhausted,
                }
            }
        }
        ConsistencyGuarantee::Consistency(level) => {
            let read = transactions::read(history, model, initial)?;
            checked = CheckReport::new(transactions::check(
                history,
                &read,
                level,
                budget,
                should_continue,
            ));
        }
        ConsistencyGuarantee::ReadUncommitted => {
            // Convert the history to transactions only to validate it, and discard the result. The conversion rejects
            // operations that the model does not support.
            transactions::read(history, model, initial)?;
            checked = CheckReport::new(uncommitted::check(history, model, initial)?);
        }
    }
    Ok(checked)
}
