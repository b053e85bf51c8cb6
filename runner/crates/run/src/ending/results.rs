//! Adds what the ending shows to the results of a run. It never takes a result back.

use sim_core::internal::check::builtin;
use sim_core::internal::engine::Continuation;
use sim_core::report::{Evidence, PropertyResult, ReasonKind};

use super::stored::name_lost_write;
use super::{EndingOutcome, EndingRule, Results};
use crate::checks::{CheckedRun, PropertyChecks};
use crate::findings::Findings;
use crate::scenario::RunnableScenario;
use crate::scenario::machines::Machines;

/// The results at the scheduled end, with the means to check the run again.
pub(crate) struct RunResults<'a> {
    pub(crate) checks: &'a PropertyChecks<'a>,
    pub(crate) checked: &'a mut CheckedRun,
    has_unfinished_search: bool,
}

/// A search that has already reached a result at the scheduled end may visit this many configurations for each key, and
/// the second number more for each operation. The requests that an overload has left open can make it take hours.
const SEARCH_STEPS: (u64, u64) = (20_000, 20);

impl<'a> RunResults<'a> {
    pub(crate) const fn new(checks: &'a PropertyChecks<'a>, checked: &'a mut CheckedRun) -> Self {
        Self { checks, checked, has_unfinished_search: false }
    }

    /// Gives the run its ending, if it has a `rule` for one and has reached its scheduled end without a violation.
    pub(crate) fn conclude(
        mut self,
        scenario: &RunnableScenario,
        rule: Option<&EndingRule>,
        (run, machines): (&mut dyn Continuation, &Machines),
    ) -> Option<(EndingOutcome, Findings)> {
        let is_complete = run.violation().is_none() && self.violation().is_none();
        let rule = rule.filter(|rule| is_complete && run.now() == rule.end);
        let mut ending = rule.map(|rule| super::run(scenario, rule, (run, machines), &mut self));
        if let Some(evidence) = self.violation() {
            name_lost_write(run, evidence);
        }
        // Whatever has stopped the ending decides the run, but a write that it has found missing explains a violation best.
        if let Some((_, findings)) = ending.as_mut().filter(|(outcome, _)| outcome.was_stopped)
            && let Some(loss) = std::mem::take(findings).loss
            && let Some((_, PropertyResult::Violated(evidence))) = self.checked.results.last_mut()
        {
            *evidence = loss;
        }
        ending
    }

    fn violation(&mut self) -> Option<&mut Evidence> {
        self.checked.results.iter_mut().rev().find_map(|(_, result)| match result {
            PropertyResult::Violated(evidence) => Some(evidence),
            _ => None,
        })
    }

    /// Whether a property is not checked, for a reason that a longer run can remove.
    fn lacks_requests(&self, property: &str) -> bool {
        use ReasonKind::{NoProgress, NothingToCheck, Precondition};
        self.checked.results.iter().any(|(name, result)| match result {
            PropertyResult::NotChecked(reason) if *name == property => {
                matches!(reason.kind, NoProgress | NothingToCheck | Precondition)
            }
            _ => false,
        })
    }

    fn has_unchecked_history(&self) -> bool {
        let mut history = self.checks.of_history.iter();
        history.any(|property| self.covers_ending(property) && self.lacks_requests(property))
    }

    /// Whether the requests of the ending count for a property. Time limits only apply to the scenario's own.
    fn covers_ending(&self, property: &str) -> bool {
        self.checks.of_history.contains(&property) && property != builtin::ANSWERED_WITHIN
    }
}

impl Results for RunResults<'_> {
    fn check_again(&mut self, run: &mut dyn Continuation, panic: Option<String>) -> bool {
        let has_reply = (0..run.operation_count()).any(|index| run.operation(index).is_answered());
        let (least, each) = SEARCH_STEPS;
        let steps =
            (!self.has_unchecked_history()).then(|| least + each * run.operation_count() as u64);
        let later = self.checks.check_within(run, panic, has_reply, steps);
        for (property, verified) in later.verified {
            self.checked.verified.retain(|(known, _)| *known != property);
            self.checked.verified.push((property, verified));
        }
        let stopped_by = run.violation().map(|stop| stop.property);
        let mut failure = None;
        for (property, result) in later.results {
            match result {
                _ if property == builtin::ANSWERED_WITHIN => {}
                PropertyResult::Violated(_) => failure = Some((property, result)),
                _ if stopped_by == Some(property) => failure = Some((property, result)),
                PropertyResult::NotChecked(reason) if reason.kind == ReasonKind::CheckerBudget => {
                    self.has_unfinished_search = true;
                }
                PropertyResult::Held
                    if (self.covers_ending(property) || property == builtin::ASSERTIONS)
                        && self.lacks_requests(property) =>
                {
                    self.checked.set(property, result);
                }
                _ => {}
            }
        }
        let Some((property, result)) = failure else { return true };
        self.checked.set(property, result);
        self.checked.origin = later.origin;
        false
    }

    fn has_unfinished_search(&self) -> bool {
        self.has_unfinished_search
    }

    fn needs_reads(&self) -> bool {
        self.has_unchecked_history()
            || self.checked.verified.iter().any(|(_, it)| it.writes > 0 && !it.has_data())
    }
}
