//! Counts why runs did not check a property, and whether any run with a fault did.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use sim_core::report::{PropertyResult, ReasonKind};
use sim_run::report::RunReport;
use sim_run::scenario::expectations::Expectations;
use sim_text::words::{clipped, many};

use super::VerdictReasonKind::{
    self, EndedEarly, MissingEvidence, NotCheckedUnderFaults, NothingToCheck, OlderShards,
    OtherViolation,
};
use super::checklist::CheckStatus;
use super::property_results::ExpectationResult;
use super::summary::SweepSummary;
use super::sweep_verdict::SEEDS_FOR_LIVENESS;
use super::tally::Tally;
use super::{VerdictReason, ending};

/// The runs that did not check a property for the same kind of reason.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct UncheckedRuns {
    /// The kind of reason.
    pub kind: VerdictReasonKind,
    /// The number of runs.
    pub runs: u64,
    /// The lowest seed of these runs, if it is known.
    pub seed: Option<u64>,
    /// The reason that the first of these runs gave.
    pub text: String,
}

impl UncheckedRuns {
    /// Describes the runs briefly, as in `3 runs, such as seed 5: no request was answered`.
    #[must_use]
    pub fn describe(&self) -> String {
        const MAX_LENGTH: usize = 200;
        let text = clipped(self.text.lines().next().unwrap_or_default(), MAX_LENGTH);
        match (self.runs, self.seed) {
            (1, Some(seed)) => format!("seed {seed}: {text}"),
            (runs, Some(seed)) => format!("{}, such as seed {seed}: {text}", many(runs, "run")),
            (runs, None) => format!("{}: {text}", many(runs, "run")),
        }
    }
}

/// Which runs of a sweep checked each property. Shard files store this.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(crate) struct UncheckedTally {
    /// For each property, one entry for each kind of reason, in the order of their lowest seeds.
    reasons: BTreeMap<String, Vec<UncheckedRuns>>,
    /// The properties that held in some run with a fault.
    held_under_faults: BTreeSet<String>,
    /// The number of runs with a fault.
    faulty_runs: u64,
    /// The number of runs with a fault and a violation.
    violated_faulty_runs: u64,
}

impl UncheckedTally {
    /// Adds a run. Runs must be added in seed order.
    pub(crate) fn add(&mut self, report: &RunReport, expectations: &Expectations) {
        let (has_fault, is_violated) = (report.has_fault(), report.violated().is_some());
        self.faulty_runs += u64::from(has_fault);
        self.violated_faulty_runs += u64::from(has_fault && is_violated);
        for property in report.held().filter(|_| has_fault) {
            if !self.held_under_faults.contains(property) {
                self.held_under_faults.insert(property.into());
            }
        }
        let limitation =
            report.undecided().map(|(_, why)| why).filter(|why| why.kind.is_simulator_limitation());
        for (property, result) in &report.results {
            let PropertyResult::NotChecked(reason) = result else { continue };
            let is_liveness = expectations.eventually.iter().any(|(name, _)| name == property);
            // A checker only knows that the run ended early, but the rest of the report says why.
            let (kind, text) = match (reason.kind, limitation) {
                _ if is_violated => (OtherViolation, "the run violated another property"),
                (ReasonKind::EndedEarly, Some(why)) => (why.kind.into(), &*why.text),
                (ReasonKind::EndedEarly, None) if is_liveness => {
                    (EndedEarly, "too little was tested after the last fault")
                }
                (kind, _) => (kind.into(), &*reason.text),
            };
            self.count(property, kind, 1, Some(report.seed), text);
        }
    }

    /// Adds the tally of later seeds.
    pub(crate) fn merge(&mut self, later: Self) {
        for (property, groups) in &later.reasons {
            for UncheckedRuns { kind, runs, seed, text } in groups {
                self.count(property, *kind, *runs, *seed, text);
            }
        }
        self.held_under_faults.extend(later.held_under_faults);
        self.faulty_runs += later.faulty_runs;
        self.violated_faulty_runs += later.violated_faulty_runs;
    }

    pub(crate) const fn has_faulty_runs(&self) -> bool {
        self.faulty_runs > 0
    }

    /// The runs that recorded why they did not check `property`.
    pub(crate) fn of(&self, property: &str) -> &[UncheckedRuns] {
        self.reasons.get(property).map_or(&[], Vec::as_slice)
    }

    /// The first runs that did not check `property` although they had no violation.
    pub(crate) fn first_without_violation(&self, property: &str) -> Option<&UncheckedRuns> {
        self.of(property).iter().find(|group| group.kind != OtherViolation)
    }

    /// Why the first run that gave no occasion to check `property` did not.
    pub(crate) fn why_no_occasion(&self, property: &str) -> Option<&str> {
        Some(&self.of(property).iter().find(|group| group.kind == NothingToCheck)?.text)
    }

    fn count(
        &mut self,
        property: &str,
        kind: VerdictReasonKind,
        runs: u64,
        seed: Option<u64>,
        text: &str,
    ) {
        let mut groups = self.reasons.get_mut(property).into_iter().flatten();
        match groups.find(|group| group.kind == kind) {
            Some(group) => group.runs += runs,
            None => {
                let group = UncheckedRuns { kind, runs, seed, text: text.into() };
                self.reasons.entry(property.into()).or_default().push(group);
            }
        }
    }
}

impl SweepSummary {
    /// Groups all runs that did not check a property by their kind of reason.
    pub fn unchecked_runs(&self, row: &ExpectationResult) -> Vec<UncheckedRuns> {
        let Some(tally) = Tally::of(row, self) else { return Vec::new() };
        let mut groups = self.unchecked.of(row.property).to_vec();
        let recorded = groups.iter().map(|group| group.runs).sum();
        let mut rest = tally.not_checked().saturating_sub(recorded);
        let held = self.checked.get(row.property).copied().unwrap_or(0);
        let without_result = match ending::PROPERTIES.contains(&row.property) {
            true => "the run had no ending that checked this",
            false => "the run ended earlier",
        };
        for (kind, limit, text) in [
            (
                MissingEvidence,
                held.saturating_sub(row.runs),
                "the sweep lacks evidence that the system worked",
            ),
            (
                OlderShards,
                self.runs_without_ending,
                "shards of an earlier release do not record the reason",
            ),
            (EndedEarly, u64::MAX, without_result),
        ] {
            let runs = rest.min(limit);
            rest -= runs;
            groups.push(UncheckedRuns { kind, runs, seed: None, text: text.into() });
        }
        groups.retain(|group| group.runs > 0);
        if self.conditions.samples_liveness && row.status == CheckStatus::Held {
            let short = groups.iter_mut().filter(|group| group.kind == EndedEarly);
            short.for_each(|group| group.text = "by design, most seeds check only safety".into());
        }
        groups
    }

    /// Returns the status of a property that held in some runs. The faults are what a scenario tests, so it is not
    /// enough that the property held in the runs that had none.
    pub(super) fn status_under_faults(&self, property: &str) -> CheckStatus {
        if !self.held_only_without_faults(property)
            || self.excuse_for_faulty_runs(property).is_some()
        {
            return CheckStatus::Held;
        }
        let first = self.unchecked.first_without_violation(property);
        CheckStatus::NotChecked(NotCheckedUnderFaults.with_text(format!(
            "{property} was checked in no run with a fault; leave more time and requests after the faults, or run more seeds{}",
            first.map(|group| format!(" ({})", group.describe())).unwrap_or_default(),
        )))
    }

    /// Returns a remark if a property passes although no run with a fault checked it.
    pub(super) fn remark_on_faulty_runs(&self, property: &str) -> Option<VerdictReason> {
        let why = self.excuse_for_faulty_runs(property)?;
        self.held_only_without_faults(property).then(|| {
            NotCheckedUnderFaults
                .with_text(format!("{property} was checked in no run with a fault, because {why}"))
        })
    }

    /// A sweep in which no fault occurred at all has a reason of its own.
    fn held_only_without_faults(&self, property: &str) -> bool {
        self.unchecked.faulty_runs > 0
            && self.runs_without_ending == 0
            && !self.has_failed()
            && !self.is_lesson(property)
            && !self.unchecked.held_under_faults.contains(property)
    }

    /// A run is excused if it ended at another violation, or was short by design.
    fn excuse_for_faulty_runs(&self, property: &str) -> Option<String> {
        if self.unchecked.violated_faulty_runs == self.unchecked.faulty_runs {
            return Some("the expected violation ended those runs".into());
        }
        let is_sampled = self.conditions.samples_liveness
            && (self.time_limit(property).is_some() || ending::PROPERTIES.contains(&property));
        (is_sampled && self.ran < SEEDS_FOR_LIVENESS).then(|| self.why_liveness_was_not_sampled())
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Duration;
    use sim_core::internal::fault::FaultCategory;
    use sim_core::report::{Evidence, FailureKind};

    use super::*;
    use crate::verdict::VerdictKind::{Inconclusive, Passed};
    use crate::verdict::property_results::property_results;

    /// A run in which the property `a` held, or was not checked for the given reason.
    fn run(crashes: u64, reason: Option<ReasonKind>) -> RunReport {
        let result =
            reason.map_or(PropertyResult::Held, |it| PropertyResult::not_checked(it, "why"));
        let mut report = RunReport::example(&[], Some(("a", result)));
        report.counters.faults[FaultCategory::Crash as usize] = crashes;
        report
    }

    fn sweep(expectations: Expectations, runs: Vec<RunReport>) -> SweepSummary {
        let mut summary = SweepSummary::new(expectations, 0..runs.len() as u64, 1);
        (0..).zip(runs).for_each(|(seed, run)| summary.add(&RunReport { seed, ..run }));
        summary
    }

    fn always() -> Expectations {
        Expectations { always: vec!["a"], ..Expectations::default() }
    }

    #[test]
    fn each_unchecked_run_is_counted_under_its_own_reason() {
        let (idle, short) = (Some(ReasonKind::NothingToCheck), Some(ReasonKind::EndedEarly));
        let summary =
            sweep(always(), vec![run(1, None), run(1, idle), run(0, short), run(0, idle)]);
        let groups = summary.unchecked_runs(&property_results(&summary)[0]);
        let groups: Vec<_> = groups.iter().map(|it| (it.kind, it.runs, it.seed)).collect();
        assert_eq!(groups, [(NothingToCheck, 2, Some(1)), (EndedEarly, 1, Some(2))]);
        assert_eq!(summary.verdict().kind(), Passed);
    }

    #[test]
    fn a_property_must_be_checked_in_a_run_with_a_fault() {
        let runs = vec![run(0, None), run(1, Some(ReasonKind::NothingToCheck))];
        let verdict = sweep(always(), runs).verdict();
        assert_eq!(
            (verdict.kind(), verdict.reasons()[0].kind),
            (Inconclusive, NotCheckedUnderFaults)
        );
    }

    #[test]
    fn an_expected_violation_excuses_the_runs_that_it_ended() {
        let mut violated = run(1, Some(ReasonKind::EndedEarly));
        violated.results.push(("b", Evidence::new(FailureKind::Invariant, "").into()));
        let expectations = Expectations { violated: vec!["b"], ..always() };
        let verdict = sweep(expectations, vec![run(0, None), violated]).verdict();
        assert_eq!((verdict.kind(), verdict.remarks()[0].kind), (Passed, NotCheckedUnderFaults));
    }

    #[test]
    fn sampling_excuses_liveness_only_in_a_short_sweep() {
        for (is_sampled, seeds, kind) in
            [(true, 8, Passed), (true, 100, Inconclusive), (false, 8, Inconclusive)]
        {
            let mut runs = vec![run(0, None)];
            runs.resize(seeds, run(1, Some(ReasonKind::EndedEarly)));
            let eventually = vec![("a", Duration::from_secs(1))];
            let mut summary = sweep(Expectations { eventually, ..Expectations::default() }, runs);
            summary.conditions.samples_liveness = is_sampled;
            assert_eq!(summary.verdict().kind(), kind, "{is_sampled}, {seeds}");
        }
    }
}
