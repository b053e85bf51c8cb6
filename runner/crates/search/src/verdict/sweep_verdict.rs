//! Fills in a scenario's checklist from the summary of its runs. To pass, the scenario's expectations must be met, and
//! the runs must have exercised enough of the protocol for the result to be meaningful.

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_core::internal::fault::FaultCategory;
use sim_run::measures::estimate::Estimate;
use sim_text::words::{grouped, many};

use crate::verdict::VerdictReasonKind::{
    self, EndedEarly, ExpectedViolation, FaultWithoutRequests, LivenessNotSampled, NoDisk,
    NoProgress, NoViolation, NotApplied, NothingToCheck, OutOfRange, PointMissed,
    PredictionContradicted, TooFewSeeds, Undecided, Variations, ViolationMissing,
};
use crate::verdict::checklist::{CheckStatus, Checklist, ChecklistItem, ExemptionReason};
use crate::verdict::property_results::{ExpectationKind, ExpectationResult, property_results};
use crate::verdict::summary::SweepSummary;
use crate::verdict::tally::{VIOLATED, describe_violations};
use crate::verdict::{Verdict, VerdictKind, VerdictReason, ending};

/// This many seeds of `swarm: all` include several that check liveness.
pub(super) const SEEDS_FOR_LIVENESS: u64 = 100;

const RACE_WITHOUT_VARIATIONS: &str = "one run cannot show that a race is gone; its pauses only fit one build, so use `sim run` \
                                       with `regression.variations` above 0, and without `--seed`, `regression.only` or `matrix`";

impl SweepSummary {
    /// The verdict as far as the summary alone can tell. It assumes that the runs are deterministic and that none is
    /// missing, so commands and tests get theirs from `Sweep::conclude` in `sim-search`.
    #[must_use]
    pub fn verdict(&self) -> Verdict {
        if self.ran == 0 {
            return Verdict::inconclusive(vec![NothingToCheck.with_text("no seed ran")]);
        }
        let mut verdict = self.checklist().conclusion();
        match verdict.kind {
            VerdictKind::Passed => {
                verdict.reasons.insert(0, self.why_passed(verdict.has_exemptions))
            }
            VerdictKind::Failed => verdict.add_reasons(self.violation_reason()),
            VerdictKind::Unmet | VerdictKind::Inconclusive | VerdictKind::Interrupted => {}
        }
        verdict.add_remarks(self.remark_on_older_shards());
        if verdict.kind != VerdictKind::Failed {
            verdict.add_remarks(self.endings.remarks());
            verdict.add_remarks(self.remarks_on_missing_runs());
        }
        verdict
    }

    /// Describes the violations that the scenario does not expect, if there are any.
    pub fn violation_reason(&self) -> Option<VerdictReason> {
        Some(VerdictReasonKind::Violation.with_text(describe_violations(self, false, VIOLATED)?))
    }

    fn why_passed(&self, has_exemptions: bool) -> VerdictReason {
        let runs = many(self.ran, "run");
        match (describe_violations(self, true, VIOLATED), has_exemptions) {
            (Some(expected), _) => ExpectedViolation.with_text(format!("as expected, {expected}")),
            (None, false) => NoViolation.with_text(format!("all expectations met in {runs}")),
            (None, true) => NoViolation.with_text(format!("no violation in {runs}")),
        }
    }

    /// How soon after the last fault a liveness property must become true.
    pub(crate) fn time_limit(&self, property: &str) -> Option<Duration> {
        let mut limits = self.expectations.eventually.iter();
        limits.find(|(name, _)| *name == property).map(|(_, limit)| *limit)
    }

    /// Returns a checklist of all the checks that the scenario asks for, with no results filled in.
    pub fn requested(&self) -> Checklist {
        let expect = &self.expectations;
        let script = (expect.scripted > 0 && !expect.always.contains(&builtin::SCRIPT))
            .then_some(builtin::SCRIPT);
        let safety =
            expect.always.iter().copied().chain(script).map(|name| (ExpectationKind::Always, name));
        let liveness =
            expect.eventually.iter().map(|(name, _)| (ExpectationKind::Eventually, *name));
        let items = safety
            .chain(liveness)
            .filter(|(_, name)| !self.is_lesson(name))
            .chain(expect.sometimes.iter().map(|name| (ExpectationKind::Sometimes, *name)))
            .chain(expect.often.iter().map(|(name, _)| (ExpectationKind::Often, *name)))
            .chain(expect.violated.iter().map(|name| (ExpectationKind::Violated, *name)))
            .chain(self.expected().map(|(expected, _)| (ExpectationKind::Measured, expected.name)));
        let mut checklist = Checklist::new(items);
        for property in &self.conditions.inapplicable {
            checklist.record(
                (ExpectationKind::Always, property),
                CheckStatus::Exempt(ExemptionReason::NoRequests),
            );
        }
        checklist
    }

    /// The scenario's checklist, filled in with the results of the runs.
    pub(crate) fn checklist(&self) -> Checklist {
        let mut checklist = self.requested();
        if let Some(why) = self.simulator_limitation() {
            checklist.doubt([why.clone()]);
            for item in checklist.open() {
                checklist.record(item, CheckStatus::NotChecked(why.clone()));
            }
            return checklist;
        }
        // These come first, because they are often the cause of the other doubts.
        checklist.doubt(self.system_failures().map(|(_, reason)| reason));
        checklist.doubt(self.nothing_exercised());
        checklist.qualify(self.faults_without_requests());
        match (self.conditions.is_schedule_optional, self.idle().count() as u64) {
            (true, idle @ 1..) => checklist.qualify([NotApplied
                .with_text(format!("no run applied {} of the schedule", many(idle, "decision")))]),
            _ => checklist.doubt(self.idle().map(|text| NotApplied.with_text(text))),
        }
        checklist.doubt(self.estimates.iter().filter_map(contradicted_prediction));
        if self.conditions.is_schedule_optional && self.broken_runs() == 0 {
            checklist.qualify(self.unfired_triggers());
        } else if !self.checks_sometimes() && self.broken_runs() == 0 {
            let enough = grouped(self.expectations.enough_seeds);
            checklist.qualify(self.unfired_triggers().map(|VerdictReason { kind, text }| {
                kind.with_text(format!(
                    "{text} (this is only enforced with {enough} or more seeds)"
                ))
            }));
        }
        for mut row in property_results(self) {
            if row.status == CheckStatus::Held
                && matches!(row.kind, ExpectationKind::Always | ExpectationKind::Eventually)
            {
                checklist.qualify(self.remark_on_faulty_runs(row.property));
                if self.conditions.is_race_without_variations && self.broken_runs() == 0 {
                    row.status =
                        CheckStatus::NotChecked(Variations.with_text(RACE_WITHOUT_VARIATIONS));
                }
            }
            checklist.record((row.kind, row.property), row.status);
        }
        self.record_evidence(&mut checklist);
        self.record_assertions(&mut checklist);
        checklist
    }

    /// The name and explanation of each unmet expectation.
    pub fn unmet(&self, rows: &[ExpectationResult]) -> Vec<(&'static str, String)> {
        let unmet = rows.iter().filter_map(|row| match &row.status {
            CheckStatus::Unmet(why) => Some((row.property, why.text.clone())),
            _ => None,
        });
        unmet.collect()
    }

    pub(crate) fn why_unmet(&self, (kind, property): ChecklistItem) -> VerdictReason {
        match kind {
            ExpectationKind::Violated => ViolationMissing
                .with_text(format!("expected a violation of {property}, but found none")),
            ExpectationKind::Often => PointMissed.with_text(format!(
                "`often` point {property} needs {}, but was reached in {} of {}",
                self.least(property),
                grouped(self.reached.get(property).map_or(0, |hits| hits.seeds)),
                grouped(self.ran)
            )),
            ExpectationKind::Measured => {
                let (values, is) = self.compared(property);
                OutOfRange
                    .with_text(format!("{property} is {is}, but the scenario expects {values}"))
            }
            _ => PointMissed.with_text(format!("`sometimes` point {property} was never reached")),
        }
    }

    /// Returns a message for each entry in the scenario's `schedule` that was not applied in any run. The message
    /// includes the entry's line number.
    pub fn idle(&self) -> impl Iterator<Item = String> + '_ {
        let decisions = self.expectations.schedule.iter().zip(&self.taken);
        let idle = decisions.filter(|(_, runs)| **runs == 0);
        idle.map(|((line, anchor), _)| {
            format!(
                "the scheduled decision `{anchor}` (line {line} of the scenario) was never applied"
            )
        })
    }

    /// Describes each conditional fault (a fault with `when`) that no run triggered.
    pub(super) fn unfired_triggers(&self) -> impl Iterator<Item = VerdictReason> + '_ {
        let sprung =
            |trigger: usize| self.totals.sprung.get(trigger).is_some_and(|&times| times > 0);
        let triggers = self.expectations.triggers.iter().enumerate();
        triggers.filter(move |(trigger, _)| !sprung(*trigger)).map(|(_, (line, what))| {
            NotApplied.with_text(format!(
                "the fault `{what}` (line {line} of the scenario) was never triggered"
            ))
        })
    }

    /// Describes each written fault that no request met. A violation may have ended the runs before a request could.
    fn faults_without_requests(&self) -> impl Iterator<Item = VerdictReason> + '_ {
        let is_known = self.broken_runs() == 0 && self.runs_without_ending == 0;
        let faults = self.conditions.fault_windows.iter().zip(&self.met_faults);
        faults.filter(move |(_, is_met)| is_known && !**is_met).map(|(fault, _)| {
            FaultWithoutRequests.with_text(format!("no request met {} in any run", fault.name))
        })
    }

    /// If the simulator could not complete any run, returns the first reason. This lets the report mention it once,
    /// instead of once per property.
    fn simulator_limitation(&self) -> Option<VerdictReason> {
        let stopped_every_run = |property: &&str| {
            self.undecided.get(property).is_some_and(|runs| runs.count == self.ran)
        };
        let property =
            [builtin::NO_PANIC, builtin::NO_RUNAWAY].into_iter().find(stopped_every_run)?;
        let (_, why) = self.undecided[property].lowest.first()?;
        Some(self.undecided_kind(property).with_text(why))
    }

    pub(crate) fn why_undecided(&self, property: &'static str, runs: u64) -> VerdictReason {
        if let Some((_, reason)) = self.system_failures_of(property).next() {
            return reason;
        }
        let first = self.undecided.get(property).and_then(|found| found.lowest.first());
        let first = first.map(|(seed, why)| format!("; seed {seed}: {why}")).unwrap_or_default();
        let runs = many(runs, "run");
        self.undecided_kind(property)
            .with_text(format!("{property} could not be decided in {runs}{first}"))
    }

    /// The field `undecided` is public, so it can have entries whose kind is not known.
    fn undecided_kind(&self, property: &str) -> VerdictReasonKind {
        self.undecided_kinds.get(property).copied().unwrap_or(Undecided)
    }

    /// Returns the status of an expectation that was not checked in any run. This is `Exempt` if skipping the check is
    /// acceptable, and otherwise `NotChecked` with the reason.
    pub(crate) fn unchecked_status(&self, item @ (kind, property): ChecklistItem) -> CheckStatus {
        let enough = self.expectations.enough_seeds;
        if let Some(point) =
            sim_scenario::required_point(self.expectations.words.protocol, property)
            && !self.reached.contains_key(point)
        {
            return CheckStatus::NotChecked(NothingToCheck.with_text(format!(
                "{property} was never checked, because no run reached the coverage point `{point}`"
            )));
        }
        let is_of_ending = ending::PROPERTIES.contains(&property);
        let no_occasion = match is_of_ending {
            true => self.unchecked.first_without_violation(property).map(|group| &*group.text),
            false => self.unchecked.why_no_occasion(property),
        };
        if let (ExpectationKind::Eventually, Some(why)) = (kind, no_occasion) {
            // If many runs requested a change and none began, the system may be ignoring the requests.
            return match self.conditions.tests_administration && self.ran >= SEEDS_FOR_LIVENESS {
                true => CheckStatus::NotChecked(
                    NothingToCheck
                        .with_text(format!("{property} was never checked, because {why}")),
                ),
                false => CheckStatus::Exempt(ExemptionReason::NoOccasion),
            };
        }
        let lacks_ending = is_of_ending && no_occasion.is_none();
        CheckStatus::NotChecked(match kind {
            ExpectationKind::Sometimes if self.has_only_failed_attempts(property) => {
                NoProgress.with_text(format!("`{property}` was not tested"))
            }
            ExpectationKind::Sometimes | ExpectationKind::Often => {
                return CheckStatus::Exempt(ExemptionReason::FewerSeedsThan(enough));
            }
            ExpectationKind::Measured if self.compared(property).1.is_empty() => {
                NothingToCheck.with_text(format!("{property} was never measured"))
            }
            ExpectationKind::Measured => TooFewSeeds.with_text(format!(
                "{}; run {} seeds to find out whether that is due to chance",
                self.why_unmet(item).text,
                grouped(enough)
            )),
            _ if self.conditions.may_end_early
                && (kind == ExpectationKind::Eventually || property == builtin::SCRIPT)
                && self.broken_runs() < self.ran =>
            {
                EndedEarly.with_text(format!("{property} was never fully checked, because `run.until` ended the runs first"))
            }
            _ if (kind == ExpectationKind::Eventually || lacks_ending)
                    && self.conditions.samples_liveness
                    && self.ran < SEEDS_FOR_LIVENESS
                    && self.broken_runs() < self.ran =>
            {
                let why = self.why_liveness_was_not_sampled();
                LivenessNotSampled.with_text(format!("{property} was never checked: {why}"))
            }
            ExpectationKind::Eventually if self.broken_runs() < self.ran => {
                let within = self.time_limit(property).unwrap_or(Duration::ZERO);
                let why = format!("no run continues for more than {within} after its last fault");
                let remedy = if property == builtin::REPLY {
                    ", or no request is answered in that time; extend the run, or let clients send requests until it ends"
                } else {
                    "; extend the run"
                };
                EndedEarly.with_text(format!("{property} was never checked: {why}{remedy}"))
            }
            _ if self.conditions.inapplicable.contains(&property) => {
                return CheckStatus::Exempt(ExemptionReason::NoRequests);
            }
            _ if self.broken_runs() < self.ran => match no_occasion {
                Some(why) => NothingToCheck.with_text(format!("{property} was never checked, because {why}")),
                None if lacks_ending => {
                    EndedEarly.with_text(format!("{property} was never checked, because no run had an ending that checks it"))
                }
                None if self.latencies.count() == 0 => {
                    NoProgress.with_text(format!("{property} was never checked, because no request was answered"))
                }
                None => NothingToCheck.with_text(format!("{property} was never checked")),
            },
            // This is the implicit check of the script's expected replies. Allow it to be skipped, because a violation
            // that the scenario expects may end every run before the script finishes.
            ExpectationKind::Always if !self.expectations.always.contains(&property) => {
                return CheckStatus::Exempt(ExemptionReason::CutShort);
            }
            _ => EndedEarly.with_text(format!(
                "{property} was never fully checked: every run ended with another violation; check it in \
                 a scenario that does not have that violation"
            )),
        })
    }

    /// Describes runs in which the nodes only started. Nodes that stay idle for a second or more may be meant to do all
    /// their work when they start, unless they wait for requests. A single run is exempt, because it may be a shrunk case.
    fn ended_before_any_input(&self) -> Option<VerdictReason> {
        let totals = &self.totals;
        let is_short = self.simulated_ns
            < u128::from(self.ran) * u128::from(Duration::from_secs(1).as_nanos());
        let has_input = totals.timers + totals.delivered + totals.syncs > 0
            || totals.faults.iter().any(|count| *count > 0);
        if self.ran <= 1 || has_input || self.expectations.has_clients || !self.reached.is_empty() {
            return None;
        }
        if is_short {
            return Some(EndedEarly.with_text(
                "every run ended before a timer fired or a message arrived; make the runs longer",
            ));
        }
        self.conditions.awaits_requests.then(|| {
            NothingToCheck.with_text(
                "the nodes had nothing to do; send requests with `clients` or a `script`",
            )
        })
    }

    /// Returns a reason for each scheduled kind of fault that affected no run, or a single one if no fault did.
    fn missing_faults(&self) -> Vec<VerdictReason> {
        let (planned, words) = (&self.expectations.planned, &self.expectations.words);
        let lacks_disk = |category: &FaultCategory| category.is_disk_fault() && !words.has_disk;
        let took_place = |category: &FaultCategory| {
            !lacks_disk(category)
                && (self.totals.faults[*category as usize] > 0
                    || self.uncounted_faults.contains(category.name()))
        };
        let reason = |category: FaultCategory| match (lacks_disk(&category), category.name()) {
            (true, name) => NoDisk.with_text(format!(
                "the scenario's {name} fault has no effect, because `{}` has no disk",
                words.protocol
            )),
            (false, name) => {
                NotApplied.with_text(format!("the scenario's {name} fault was never injected"))
            }
        };
        if !planned.is_empty() && !planned.iter().any(took_place) {
            let diskless = planned.iter().copied().find(lacks_disk);
            return vec![
                diskless.map_or_else(|| NotApplied.with_text("no fault was injected"), reason),
            ];
        }
        let is_missing = |category: &FaultCategory| {
            self.conditions.scheduled.contains(category) && !took_place(category)
        };
        FaultCategory::ALL.into_iter().filter(is_missing).map(reason).collect()
    }

    /// Checks whether the runs exercised too little of the protocol to count as a pass, for example because no request
    /// was answered. Returns a message for each such problem.
    fn nothing_exercised(&self) -> Vec<VerdictReason> {
        let mut reasons = Vec::new();
        // If any run found a violation, the runs evidently exercised the protocol.
        if self.broken_runs() > 0 {
            return reasons;
        }
        if self.totals.steps == 0 {
            reasons.push(NoProgress.with_text("no process took a step"));
        } else {
            reasons.extend(self.ended_before_any_input());
        }
        if self.expectations.has_clients && self.latencies.count() == 0 {
            reasons.push(NoProgress.with_text("no request was answered"));
        }
        reasons.extend(self.missing_faults());
        if !self.conditions.is_schedule_optional {
            let actions = self.conditions.required_actions.iter();
            reasons.extend(actions.filter(|name| !self.reached.contains_key(*name)).map(|name| {
                NotApplied.with_text(format!(
                    "the scripted action `{name}` took effect in no run; if that is intended, give \
                     it `expect: not_ok`"
                ))
            }));
        }
        if self.checks_sometimes() && !self.conditions.is_schedule_optional {
            reasons.extend(self.unfired_triggers());
        }
        reasons
    }
}

/// Returns a message if a measured value contradicts its theoretical prediction.
fn contradicted_prediction(estimate: &Estimate) -> Option<VerdictReason> {
    let deviation = estimate.contradiction()?;
    let (_, source) = estimate.measure.prediction?;
    let side = if deviation < 0.0 { "below" } else { "above" };
    let (name, far) = (estimate.measure.name, deviation.abs());
    Some(PredictionContradicted.with_text(format!(
        "{name} is {far:.1}σ {side} the value predicted by {source}: the runs may be too short for an \
         asymptotic result, or the scenario may not meet its assumptions"
    )))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::verdict::property_results::groups;
    use sim_core::Time;
    use sim_core::report::{Evidence, FailureKind, PropertyResult, ReasonKind};
    use sim_run::measures::measure::{MeasuredQuantity, MeasuredValue, QuantityKind};
    use sim_run::report::RunReport;
    use sim_run::scenario::expectations::Expectations;
    use sim_scenario::quantity::ExpectedRange;

    fn broken(property: &'static str) -> Option<(&'static str, PropertyResult)> {
        Some((property, Evidence::new(FailureKind::WrongReply, "").into()))
    }

    #[track_caller]
    fn assert_passes(verdict: Verdict) {
        assert_eq!(verdict.kind, VerdictKind::Passed, "{verdict:?}");
    }

    fn says(expectations: Expectations, reports: &[RunReport]) -> Verdict {
        let mut summary = SweepSummary::new(expectations, 0..reports.len() as u64, 3);
        reports.iter().for_each(|report| summary.add(report));
        summary.verdict()
    }

    fn reason(verdict: Verdict) -> String {
        assert_eq!(verdict.kind, VerdictKind::Inconclusive, "{verdict:?}");
        verdict.why().join("; ")
    }

    fn kinds(verdict: &Verdict) -> (VerdictKind, Vec<VerdictReasonKind>) {
        (verdict.kind, verdict.reasons.iter().map(|reason| reason.kind).collect())
    }

    #[test]
    fn contradicting_a_prediction_is_inconclusive() {
        let measures = |prediction| {
            vec![MeasuredQuantity {
                name: "share",
                sort: QuantityKind::Point,
                prediction: Some((prediction, "the law")),
            }]
        };
        let says = |prediction, runs| {
            let reached = |seed| RunReport {
                readings: vec![MeasuredValue::Reached((seed % 2 == 0).then_some(Time::ZERO))],
                ..RunReport::example(&["a"], None)
            };
            let always = Expectations {
                always: vec!["a"],
                measures: measures(prediction),
                ..Expectations::default()
            };
            says(always, &(0..runs).map(reached).collect::<Vec<_>>())
        };
        // Half of them, 3.2σ above.
        assert_passes(says(0.45, 1_000));
        // 20 runs are too few to contradict a prediction.
        assert_passes(says(0.1, 20));
        let why = reason(says(0.6, 1_000));
        assert!(why.starts_with("share is 6.5σ below the value predicted by the law: "), "{why}");
    }

    #[test]
    fn a_value_that_the_scenario_does_not_expect_is_unmet() {
        let measures =
            vec![MeasuredQuantity { name: "share", sort: QuantityKind::Point, prediction: None }];
        let says = |values: &str, runs: u64| {
            let expectations = Expectations {
                measures: measures.clone(),
                enough_seeds: 10,
                ..Expectations::default()
            };
            let expected =
                ExpectedRange::read("share", QuantityKind::Point, values).expect("a range");
            let mut summary = SweepSummary::new(expectations, 0..runs, 3).expecting(vec![expected]);
            for seed in 0..runs {
                let reached = MeasuredValue::Reached((seed % 2 == 0).then_some(Time::ZERO));
                summary
                    .add(&RunReport { readings: vec![reached], ..RunReport::example(&[], None) });
            }
            summary.verdict()
        };
        assert_passes(says("45%..55%", 10));
        assert_eq!(kinds(&says("60%..70%", 4)), (VerdictKind::Inconclusive, vec![TooFewSeeds]));
        let unmet = says("60%..70%", 10);
        assert_eq!(kinds(&unmet), (VerdictKind::Unmet, vec![OutOfRange]));
        assert_eq!(unmet.why(), ["share is 50%, but the scenario expects 60%..70%"]);
        let why = "share is 50%, but the scenario expects 60%..70%; run 10 seeds to find out whether that is due to chance";
        assert_eq!(reason(says("60%..70%", 4)), why);
    }

    #[test]
    fn an_unchecked_property_prevents_a_pass() {
        let always = |always: &[&'static str]| Expectations {
            always: always.to_vec(),
            ..Expectations::default()
        };
        let passed = || RunReport::example(&["a"], None);
        assert_passes(says(always(&["a"]), &[passed()]));
        assert_eq!(
            reason(says(always(&["a", "b"]), &[passed()])),
            "b was never checked, because no request was answered"
        );
        assert_eq!(reason(says(always(&["a"]), &[])), "no seed ran");
        assert_eq!(reason(says(Expectations::default(), &[passed()])), "nothing was checked");
        let liveness =
            Expectations { eventually: vec![("g", Duration::from_secs(2))], ..always(&["a"]) };
        let why = "g was never checked: no run continues for more than 2s after its last fault; extend \
                   the run";
        assert_eq!(reason(says(liveness, &[passed()])), why);
    }

    #[test]
    fn a_missed_point_only_fails_with_enough_seeds() {
        let expectations =
            || Expectations { sometimes: vec!["x"], enough_seeds: 2, ..Expectations::default() };
        let passed = || RunReport::example(&[], None);
        let short = says(expectations(), &[passed()]);
        let why = "coverage point x was missed (coverage is only enforced with 2 or more seeds)";
        assert_eq!(short.remarks(), [TooFewSeeds.with_text(why)]);
        assert_eq!(reason(short), "nothing was checked");
        let unmet = says(expectations(), &[passed(), passed()]);
        assert_eq!(kinds(&unmet), (VerdictKind::Unmet, vec![PointMissed]));
        let mut reached = passed();
        reached.counters.reached.push(("x", 1));
        assert_passes(says(expectations(), &[reached]));
    }

    #[test]
    fn an_expected_liveness_violation_must_occur() {
        let lesson = || Expectations {
            eventually: vec![("g", Duration::from_secs(2))],
            violated: vec!["g"],
            ..Expectations::default()
        };
        assert_passes(says(lesson(), &[RunReport::example(&[], broken("g"))]));
        let kept = says(lesson(), &[RunReport::example(&["g"], None)]);
        assert_eq!(kinds(&kept), (VerdictKind::Unmet, vec![ViolationMissing]));
        let scripted = Expectations { scripted: 1, ..lesson() };
        assert_passes(says(scripted, &[RunReport::example(&[], broken("g"))]));
        let more = Expectations { always: vec!["a"], ..lesson() };
        let why = reason(says(more, &[RunReport::example(&[], broken("g"))]));
        assert!(
            why.starts_with("a was never fully checked: every run ended with another"),
            "{why}"
        );
    }

    #[test]
    fn every_property_has_one_row_in_the_order_of_the_scenario() {
        let expectations = Expectations {
            always: vec!["z", "script", "a"],
            scripted: 2,
            ..Expectations::default()
        };
        let mut summary = SweepSummary::new(expectations, 0..3, 3);
        for property in ["a", "no_panic", "z"] {
            summary.add(&RunReport::example(&["script"], broken(property)));
        }
        let rows: Vec<&str> = property_results(&summary).iter().map(|row| row.property).collect();
        assert_eq!(rows, ["z", "script", "a", "no_panic"]);
        let groups = groups(&summary);
        let groups: Vec<&str> = groups.iter().map(|(property, _)| *property).collect();
        assert_eq!(groups, ["z", "a", "no_panic"]);
    }

    #[test]
    fn the_verdict_keeps_the_kind_of_an_undecided_run() {
        for (property, of_run, expected) in [
            ("h", ReasonKind::CheckerBudget, VerdictReasonKind::CheckerBudget),
            (builtin::NO_PANIC, ReasonKind::Unsupported, VerdictReasonKind::Unsupported),
        ] {
            let run =
                RunReport::example(&[], Some((property, PropertyResult::not_checked(of_run, "x"))));
            let verdict =
                says(Expectations { always: vec!["h"], ..Expectations::default() }, &[run]);
            assert_eq!(kinds(&verdict), (VerdictKind::Inconclusive, vec![expected]));
        }
    }

    #[test]
    fn undecided_counts_are_formatted() {
        let why = String::from("too much");
        let open = || {
            let why = why.clone();
            RunReport::example(
                &[],
                Some(("h", PropertyResult::not_checked(ReasonKind::Undecided, why))),
            )
        };
        let expectations = || Expectations { always: vec!["h"], ..Expectations::default() };
        let one = reason(says(expectations(), &[open()]));
        assert_eq!(one, "h could not be decided in 1 run; seed 0: too much");
        let many = reason(says(expectations(), &vec![open(); 1_200]));
        assert!(many.starts_with("h could not be decided in 1,200 runs"), "{many}");
    }

    #[test]
    fn a_decision_that_no_run_took_prevents_a_pass() {
        let expectations = || Expectations {
            always: vec!["a"],
            schedule: vec![(7, "choice: A#1".into()), (9, "choice: A#2".into())],
            ..Expectations::default()
        };
        let took = |taken: [bool; 2]| RunReport {
            taken: taken.to_vec(),
            ..RunReport::example(&["a"], None)
        };
        let both = [took([true, false]), took([false, true])];
        // Each was taken once.
        assert_passes(says(expectations(), &both));
        let why = reason(says(expectations(), &[took([true, false])]));
        assert_eq!(
            why,
            "the scheduled decision `choice: A#2` (line 9 of the scenario) was never applied"
        );
    }

    #[test]
    fn simulated_time_adds_up_beyond_what_one_run_can_last() {
        let mut summary = SweepSummary::new(Expectations::default(), 0..2, 3);
        (0..2).for_each(|_| summary.add(&RunReport::example(&[], None)));
        assert_eq!(summary.simulated_ns, 2 * u128::from(u64::MAX));
    }
}
