//! Checks `answered_within`: every request must be answered in time, regardless of faults.

use sim_core::history::Outcome;
use sim_core::internal::engine::{OperationView, Simulator};
use sim_core::report::{Evidence, FailureKind, PropertyResult, ReasonKind};
use sim_core::{Duration, Time};
use sim_text::durations::length;

/// Checks that every operation in a finished run was answered within the time limit. An unanswered operation is allowed
/// if its deadline has not passed yet. Scripted operations that specify an expected result are not checked.
pub(crate) fn check(simulation: &dyn Simulator, within: Duration) -> PropertyResult {
    let late = |text| Evidence::new(FailureKind::LateReply, text);
    let end = simulation.now();
    let (mut overdue, mut has_checked, mut is_stuck) = (None, false, false);
    simulation.operations(&mut |operation| {
        has_checked = has_checked || operation.ended.is_some() && !operation.has_expectation;
        is_stuck |= operation.ended.is_none() && operation.arrived.as_nanos() < end.as_nanos() / 2;
        if overdue.is_none() {
            overdue = deadline_violation(operation, within, end)
                .filter(|_| !operation.has_expectation)
                .map(|text| late(text).with_requests([operation.id]));
        }
    });
    let waits = simulation.waiting().into_iter().map(|arrived| end.since(arrived));
    let overdue = overdue.or_else(|| {
        let longest = waits.max().filter(|&waited| waited > within)?;
        Some(late(format!(
            "a request had been waiting {} for a free client when the run ended",
            length(longest)
        )))
    });
    match overdue {
        Some(evidence) => evidence.into(),
        None if is_stuck && within >= end.since(Time::ZERO) => PropertyResult::not_checked(
            ReasonKind::Precondition,
            format!(
                "a request was pending for most of a run that is too short to exceed {within}; extend the run"
            ),
        ),
        None if has_checked => PropertyResult::Held,
        None => PropertyResult::not_checked(ReasonKind::NothingToCheck, "no request completed"),
    }
}

fn deadline_violation(
    operation: &OperationView<'_>,
    within: Duration,
    end: Time,
) -> Option<String> {
    let OperationView { id, request, arrived, ended, outcome, .. } = operation;
    let took = ended.map_or(end, |ended| ended.time).since(*arrived);
    let is_given_up = ended.is_some() && !matches!(outcome, Outcome::Ok(_));
    if took <= within && !is_given_up {
        return None;
    }
    let time = length(took);
    Some(match (outcome, ended) {
        (Outcome::Ok(_), _) => format!("{id} {request:?} was answered only after {time}"),
        (_, Some(_)) => {
            format!("{id} {request:?} was not answered: its outcome was {outcome} after {time}")
        }
        (_, None) => format!(
            "{id} {request:?} was not answered: it had been waiting {time} when the run ended"
        ),
    })
}
