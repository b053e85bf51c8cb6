//! The aggregated results of a sweep.

mod assertions;
mod evidence;
mod message_pattern;
mod missing_coverage;
mod repeated_failures;
mod service;
pub mod shard;
mod shared_conditions;
mod warning_keys;

use std::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use sim_core::Time;
use sim_core::internal::check::Violation;
use sim_core::internal::counters::RunCounters;
use sim_core::internal::hash::Fingerprint;
use sim_core::internal::report::{Warning, WarningKind};
use sim_run::evidence::SweepEvidence;
use sim_run::files::file_parts::StoredViolation;
use sim_run::measures::coverage::{Coverage, HitCounts};
use sim_run::measures::estimate::Estimate;
use sim_run::measures::histogram::Histogram;
use sim_run::measures::operations::AvailabilitySamples;
use sim_run::measures::over_time::{RunTimeSeries, TimeSeries};
use sim_run::measures::service::Recovery;
use sim_run::measures::throughput::Throughput;
use sim_run::report::RunReport;
use sim_run::report::service::SweepService;
use sim_run::report::signature::FailureGroupKey;
use sim_run::scenario::RunnableScenario;
use sim_run::scenario::expectations::{Expectations, VerdictContext};
use sim_scenario::quantity::ExpectedRange;
use sim_scenario::rules::DefaultLimit;
use sim_text::words::hex;

pub use self::shared_conditions::{Condition, SharedCondition};
use crate::verdict::VerdictReasonKind;
use crate::verdict::ending::EndingTally;
use crate::verdict::unchecked::UncheckedTally;

/// Whether a warning is about a coverage point that has been reached after all.
pub(super) fn is_refuted(
    kind: WarningKind,
    topic: &str,
    is_reached: impl Fn(&str) -> bool,
) -> bool {
    matches!(kind, WarningKind::UnreachedPoint | WarningKind::AttemptedPoint) && is_reached(topic)
}

/// The aggregated results of a sweep's runs.
#[derive(Clone, Debug)]
pub struct SweepSummary {
    /// The expectations of the scenario.
    pub expectations: Expectations,
    /// The seeds of the sweep.
    pub seeds: Range<u64>,
    /// The number of seeds that have run, counting from the start of `seeds`.
    pub ran: u64,
    /// The total simulated time of all runs, in nanoseconds. This is a `u128` because a large sweep can simulate more
    /// than the 584 years that fit in a `u64`.
    pub simulated_ns: u128,
    /// A hash over every run's fingerprint, in the order of the seeds.
    pub fingerprint: u64,
    /// The counters of all runs, added up.
    pub totals: RunCounters,
    /// The hit counts of each coverage point.
    pub reached: BTreeMap<&'static str, HitCounts>,
    /// For each property, the number of runs in which it was fully checked and found to hold.
    pub checked: BTreeMap<&'static str, u64>,
    /// Which inputs each role handled and which role changes occurred, or `None` if coverage was not recorded.
    pub coverage: Option<Coverage>,
    /// For each decision in the scenario's `schedule` section, the number of runs in which it was applied.
    pub taken: Vec<u64>,
    /// The estimates of the measured quantities.
    pub estimates: Vec<Estimate>,
    /// The latencies of answered operations.
    pub latencies: Histogram,
    /// The number of operations that definitely had no effect.
    pub refused: u64,
    /// The number of operations that may or may not have taken effect.
    pub unknown: u64,
    /// How much of the time with a pending request the system spent answering.
    pub served: AvailabilitySamples,
    /// The replies that arrived while the clients were sending.
    pub throughput: Throughput,
    /// For each violated property, the seeds whose runs violated it, in ascending order.
    pub failures: BTreeMap<&'static str, FailingSeeds>,
    /// For each property, the seeds for which the checker could not decide whether the property held.
    pub undecided: BTreeMap<&'static str, UndecidedSeeds>,
    /// The maximum number of failing or undecided seeds to store for each property. Further seeds are only counted.
    remembered: usize,
    /// The expected values of measured quantities.
    expected: Vec<ExpectedRange>,
    pub(crate) conditions: VerdictContext,
    /// The text of the first warning that a run raised on each topic.
    warning_topics: BTreeMap<(WarningKind, String), String>,
    /// Why runs did not check each property.
    pub(crate) unchecked: UncheckedTally,
    /// The remarks of the runs' endings.
    pub(crate) endings: EndingTally,
    /// Whether a request met each written fault in some run.
    pub(crate) met_faults: Vec<bool>,
    /// The number of runs from shards before schema 4, which had no ending and lack the three tallies above.
    pub(crate) runs_without_ending: u64,
    /// The kinds of faults that a shard has included in the count of another kind.
    pub(crate) uncounted_faults: BTreeSet<String>,
    /// If another build ran the seeds, the failures that this build has repeated, by seed.
    repeated_failures: Option<BTreeMap<u64, Failure>>,
    /// For each property in `undecided`, the kind of reason that its lowest seed gave.
    pub(crate) undecided_kinds: BTreeMap<&'static str, VerdictReasonKind>,
    /// The lowest seed on which a control run has cast doubt, and the last instant that the two runs have in common.
    pub failed_control_run: Option<(u64, Time)>,
    /// For each property of the client history, its violations grouped by the kind of anomaly.
    anomalies: BTreeMap<&'static str, BTreeMap<String, FailureGroup>>,
    /// For each property, its violations grouped by the pattern of their message.
    messages: BTreeMap<&'static str, BTreeMap<String, FailureGroup>>,
    /// Time series of requests and faults, for the runs that recorded them.
    over_time: TimeSeries,
    /// What the requests show about whether the system worked.
    evidence: SweepEvidence,
    /// How many requests succeeded, and when and where they did not.
    service: SweepService,
}

/// The seeds that violated one property.
#[derive(Clone, Default, Debug)]
pub struct FailingSeeds {
    /// The number of failing seeds.
    pub count: u64,
    /// The failures with the lowest seeds.
    pub lowest: Vec<Failure>,
    /// The failures, grouped by their probable cause.
    pub ways: BTreeMap<FailureGroupKey, FailureGroup>,
    /// What the seeds have in common. This is only known once the sweep has been concluded.
    pub shared: Vec<SharedCondition>,
    /// The default limit that the reported failure missed, if that seed passes with the limit's settings. This is only
    /// known once the sweep has been concluded.
    pub sufficient_limit: Option<DefaultLimit>,
}

/// Failures of one property that happened in the same way, and so probably come from the same bug.
#[derive(Clone, Debug)]
pub struct FailureGroup {
    /// The number of failing seeds in the group.
    pub count: u64,
    /// The failing run with the fewest events. If several runs are equally short, this is the one with the lowest seed.
    pub cheapest: Failure,
}

impl FailingSeeds {
    /// Returns the failure groups, largest first. Groups of equal size are ordered by the length of their shortest run,
    /// and then by that run's seed.
    #[must_use]
    pub fn ways(&self) -> Vec<(&FailureGroupKey, &FailureGroup)> {
        commonest_first(&self.ways)
    }

    /// Chooses which failures to save, up to a limit of `most`. First takes the shortest run from each failure group,
    /// starting with the largest group. Then adds the remaining failures with the lowest seeds.
    #[must_use]
    pub fn to_keep(&self, most: usize) -> Vec<&Failure> {
        self.cheapest_then_lowest(self.ways().into_iter().map(|(_, way)| way), most)
    }

    fn cheapest_then_lowest<'a>(
        &'a self,
        ways: impl Iterator<Item = &'a FailureGroup>,
        most: usize,
    ) -> Vec<&'a Failure> {
        let mut kept: Vec<&Failure> = ways.map(|way| &way.cheapest).take(most).collect();
        for failure in &self.lowest {
            if kept.len() < most && kept.iter().all(|other| other.seed != failure.seed) {
                kept.push(failure);
            }
        }
        kept
    }

    /// The most representative failure, which is the shortest run in the largest failure group.
    #[must_use]
    pub fn shown(&self) -> Option<&Failure> {
        self.to_keep(1).pop()
    }
}

fn commonest_first<K>(ways: &BTreeMap<K, FailureGroup>) -> Vec<(&K, &FailureGroup)> {
    let mut ways: Vec<_> = ways.iter().collect();
    ways.sort_by_key(|(_, way)| (Reverse(way.count), way.cheapest.cost()));
    ways
}

/// Merges `more` into the failure group for `key`, creating that group if necessary.
fn add_to_group<K: Ord>(ways: &mut BTreeMap<K, FailureGroup>, key: K, more: FailureGroup) {
    match ways.entry(key) {
        Entry::Occupied(mut known) => {
            let way = known.get_mut();
            way.count += more.count;
            if more.cheapest.cost() < way.cheapest.cost() {
                way.cheapest = more.cheapest;
            }
        }
        Entry::Vacant(none) => drop(none.insert(more)),
    }
}

impl Failure {
    /// Converts the failure into the form that result files store.
    pub fn stored(&self) -> StoredViolation {
        let violation = &self.violation;
        StoredViolation {
            seed: self.seed.to_string(),
            fingerprint: hex(self.fingerprint),
            time_ns: violation.time.as_nanos(),
            event: violation.event,
            node: self.culprit.clone(),
            message: violation.message.clone(),
        }
    }

    fn new(run: &RunReport, violation: Violation) -> Self {
        Self {
            seed: run.seed,
            fingerprint: run.fingerprint,
            culprit: run.culprit.clone(),
            violation,
        }
    }

    /// A sort key that prefers shorter runs, which are easier to debug.
    const fn cost(&self) -> (u64, u64) {
        (self.violation.event, self.seed)
    }
}

/// One run with a violation.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The failing seed.
    pub seed: u64,
    /// The hash of the run's events, used to verify that a replay is identical.
    pub fingerprint: u64,
    /// The name of the node at which the violation was detected, if it was detected at a node.
    pub culprit: Option<String>,
    /// The violated property, with the time of the violation and the checker's message.
    pub violation: Violation,
}

/// The seeds for which a checker could not decide whether a property held.
#[derive(Clone, Default, Debug)]
pub struct UndecidedSeeds {
    /// The number of undecided seeds.
    pub count: u64,
    /// The lowest undecided seeds, each with its reason.
    pub lowest: Vec<(u64, String)>,
}

impl SweepSummary {
    /// Creates an empty summary for a sweep of `scenario` over `seeds`. See [`new`](Self::new).
    pub fn of(scenario: &RunnableScenario, seeds: Range<u64>, remembered: usize) -> Self {
        let summary = Self::new(scenario.expectations(), seeds, remembered);
        summary.expecting(scenario.compiled().measured.clone()).under(scenario.conditions())
    }

    /// Creates an empty summary that keeps up to `remembered` individual failures per property.
    #[must_use]
    pub fn new(expectations: Expectations, seeds: Range<u64>, remembered: usize) -> Self {
        let taken = vec![0; expectations.schedule.len()];
        let estimates = expectations.measures.iter().cloned().map(Estimate::new).collect();
        Self {
            expectations,
            taken,
            estimates,
            seeds,
            ran: 0,
            simulated_ns: 0,
            fingerprint: Fingerprint::default().value(),
            totals: RunCounters::default(),
            reached: BTreeMap::new(),
            checked: BTreeMap::new(),
            coverage: None,
            latencies: Histogram::default(),
            refused: 0,
            unknown: 0,
            served: AvailabilitySamples::default(),
            throughput: Throughput::default(),
            failures: BTreeMap::new(),
            undecided: BTreeMap::new(),
            remembered,
            expected: Vec::new(),
            conditions: VerdictContext::default(),
            warning_topics: BTreeMap::new(),
            unchecked: UncheckedTally::default(),
            endings: EndingTally::default(),
            met_faults: Vec::new(),
            runs_without_ending: 0,
            uncounted_faults: BTreeSet::new(),
            repeated_failures: None,
            undecided_kinds: BTreeMap::new(),
            failed_control_run: None,
            anomalies: BTreeMap::new(),
            messages: BTreeMap::new(),
            over_time: TimeSeries::default(),
            evidence: SweepEvidence::default(),
            service: SweepService::default(),
        }
    }

    /// Sets the expected ranges of the measured quantities.
    pub(crate) fn expecting(self, expected: Vec<ExpectedRange>) -> Self {
        Self { expected, ..self }
    }

    /// Sets the scenario details that affect the verdict.
    pub(crate) fn under(mut self, conditions: VerdictContext) -> Self {
        for estimate in &mut self.estimates {
            estimate.is_maximum = conditions.maximised.contains(&estimate.measure.name);
        }
        Self { conditions, ..self }
    }

    /// Returns the sweep's warnings. They report scenario settings that were ignored or replaced, and calls by a
    /// service that bypassed the simulation.
    #[must_use]
    pub fn warnings(&self) -> &[String] {
        &self.conditions.warnings
    }

    /// Adds warnings about settings that turned out to have no effect in any run.
    pub fn add_setting_warnings(&mut self, warnings: Vec<String>) {
        self.conditions.warnings.extend(warnings);
    }

    /// The quantities that have an expected range, with their estimates.
    pub(crate) fn expected(&self) -> impl Iterator<Item = (&ExpectedRange, &Estimate)> {
        let estimate = |name| self.estimates.iter().find(|estimate| estimate.measure.name == name);
        self.expected.iter().filter_map(move |range| Some((range, estimate(range.name)?)))
    }

    /// Adds one run to the summary. Runs must be added in seed order.
    pub fn add(&mut self, outcome: &RunReport) {
        self.ran += 1;
        self.evidence.merge(&outcome.evidence);
        self.add_warnings(&outcome.warnings, 1);
        self.simulated_ns += u128::from(outcome.ended.as_nanos());
        self.absorb(outcome.seed, outcome.fingerprint);
        self.totals.add(&outcome.counters);
        for (point, times) in &outcome.counters.reached {
            let reached = self.reached.entry(point).or_default();
            reached.times += times;
            reached.seeds += 1;
        }
        self.drop_refuted_warnings();
        if let Some(coverage) = &outcome.coverage {
            self.coverage.get_or_insert_default().add(coverage);
        }
        for property in outcome.held() {
            *self.checked.entry(property).or_default() += 1;
        }
        for (runs, taken) in self.taken.iter_mut().zip(&outcome.taken) {
            *runs += u64::from(*taken);
        }
        for (estimate, reading) in self.estimates.iter_mut().zip(&outcome.readings) {
            estimate.add(reading);
        }
        self.add_service(outcome);
        outcome.operations.latencies.iter().for_each(|&latency| self.latencies.add(latency));
        self.refused += outcome.operations.refused;
        self.unknown += outcome.operations.unknown;
        self.served.of += outcome.operations.served.of;
        self.served.tenths += outcome.operations.served.tenths;
        self.throughput.merge(outcome.throughput);
        self.unchecked.add(outcome, &self.expectations);
        self.endings.add(outcome);
        self.add_met_faults(&outcome.met_faults);
        match outcome.violation() {
            Some(violation) => self.add_failure(outcome, &violation),
            None => self.add_undecided(outcome),
        }
    }

    fn add_met_faults(&mut self, met: &[bool]) {
        self.met_faults.resize(met.len().max(self.met_faults.len()), false);
        self.met_faults.iter_mut().zip(met).for_each(|(known, is_met)| *known |= is_met);
    }

    /// Records the property that makes a run inconclusive, and each other one for which the system is to blame.
    fn add_undecided(&mut self, outcome: &RunReport) {
        let Some(deciding) = outcome.undecided() else { return };
        let control_run = outcome.failed_control_run.map(|end| (outcome.seed, end));
        self.failed_control_run = self.failed_control_run.or(control_run);
        let others =
            super::ending::system_failures(outcome).filter(|(property, _)| *property != deciding.0);
        for (property, reason) in others.chain([deciding]) {
            self.undecided_kinds.entry(property).or_insert_with(|| reason.kind.into());
            let undecided = self.undecided.entry(property).or_default();
            undecided.count += 1;
            if undecided.lowest.len() < self.remembered {
                undecided.lowest.push((outcome.seed, reason.text.clone()));
            }
        }
    }

    /// Adds one run to the time series.
    pub fn add_over_time(&mut self, run: &RunTimeSeries) {
        self.over_time.add(run);
    }

    /// Returns the time series of requests and faults, or `None` if it does not cover every run. That can happen after
    /// merging a shard without one.
    pub fn over_time(&self) -> Option<&TimeSeries> {
        Some(&self.over_time).filter(|series| series.runs() == self.ran && self.ran > 0)
    }

    /// Adds the warnings of the latest `runs` runs, which `self.ran` already includes.
    fn add_warnings(&mut self, warnings: &[Warning], runs: u64) {
        self.warning_topics.retain(|(kind, topic), text| {
            let is_refuted = *kind == WarningKind::Unanimous
                && runs > 0
                && !warnings.iter().any(|it| it.kind == *kind && it.topic == *topic);
            if is_refuted {
                self.conditions.warnings.retain(|other| other != text);
            }
            !is_refuted
        });
        let are_first = self.ran == runs;
        for warning in warnings.iter().filter(|it| are_first || it.kind != WarningKind::Unanimous) {
            self.warn(warning);
        }
    }

    /// Adds a warning, unless there already is one on its topic.
    fn warn(&mut self, Warning { kind, topic, text, .. }: &Warning) {
        let key = (*kind, topic.clone());
        if !self.warning_topics.contains_key(&key) && !self.warnings().contains(text) {
            self.warning_topics.insert(key, text.clone());
            self.conditions.warnings.push(text.clone());
        }
    }

    /// Whether some runs tried to reach a coverage point, and none did.
    pub(crate) fn has_only_failed_attempts(&self, point: &str) -> bool {
        self.warning_topics.contains_key(&(WarningKind::AttemptedPoint, point.to_owned()))
    }

    /// Removes the warnings about coverage points that some run has reached.
    fn drop_refuted_warnings(&mut self) {
        self.warning_topics.retain(|(kind, topic), text| {
            let is_refuted = is_refuted(*kind, topic, |point| self.reached.contains_key(point));
            if is_refuted {
                self.conditions.warnings.retain(|other| other != text);
            }
            !is_refuted
        });
    }

    /// Mixes one run's seed and fingerprint into the fingerprint of the whole sweep.
    fn absorb(&mut self, seed: u64, run: u64) {
        let mut fingerprint = Fingerprint::from_value(self.fingerprint);
        fingerprint.absorb(seed);
        fingerprint.absorb(run);
        self.fingerprint = fingerprint.value();
    }

    fn add_failure(&mut self, outcome: &RunReport, violation: &Violation) {
        let failure = || Failure::new(outcome, violation.clone());
        let way = || FailureGroup { count: 1, cheapest: failure() };
        self.add_by_message(way());
        let failures = self.failures.entry(violation.property).or_default();
        failures.count += 1;
        if failures.lowest.len() < self.remembered {
            failures.lowest.push(failure());
        }
        let Some(signature) = &outcome.signature else { return };
        add_to_group(&mut failures.ways, signature.clone(), way());
        let is_liveness =
            self.expectations.eventually.iter().any(|liveness| liveness.0 == violation.property);
        if let Some(anomaly) = outcome.anomaly().filter(|_| !is_liveness) {
            add_to_group(
                self.anomalies.entry(violation.property).or_default(),
                anomaly.into(),
                way(),
            );
        }
    }

    fn add_by_message(&mut self, group: FailureGroup) {
        let property = group.cheapest.violation.property;
        let pattern = self.message_pattern(&group.cheapest);
        add_to_group(self.messages.entry(property).or_default(), pattern, group);
    }

    /// Returns a failure's message without its names and numbers.
    pub fn message_pattern(&self, failure: &Failure) -> String {
        message_pattern::pattern(&failure.violation.message, &self.conditions.nodes)
    }

    /// Groups a property's violations by their [`message_pattern`](Self::message_pattern), most common first.
    pub fn by_message(&self, property: &str) -> Vec<(&String, &FailureGroup)> {
        self.messages.get(property).map(commonest_first).unwrap_or_default()
    }

    /// Groups a property's violations by consistency anomaly, such as "stale read", most common first.
    ///
    /// Returns an empty list unless every violation has been classified as an anomaly. Invariant violations are never
    /// classified, and neither are violations from a shard that does not record anomalies.
    pub fn anomalies(&self, property: &str) -> Vec<(&String, &FailureGroup)> {
        let runs = self.failures.get(property).map_or(0, |failures| failures.count);
        let known = self.anomalies.get(property);
        let known = known.filter(|ways| ways.values().map(|way| way.count).sum::<u64>() == runs);
        known.map(commonest_first).unwrap_or_default()
    }

    /// Chooses which failures of `property` to save, like [`FailingSeeds::to_keep`]. If every failure has been
    /// classified as a consistency anomaly, the failures are grouped by their kind of anomaly.
    pub fn to_keep(&self, property: &str, most: usize) -> Vec<&Failure> {
        let Some(failures) = self.failures.get(property) else { return Vec::new() };
        match self.anomalies(property) {
            none if none.is_empty() => failures.to_keep(most),
            ways => failures.cheapest_then_lowest(ways.into_iter().map(|(_, way)| way), most),
        }
    }

    /// The most representative failure of a property, for display in a report.
    pub fn shown(&self, property: &str) -> Option<&Failure> {
        self.to_keep(property, 1).pop()
    }

    /// The number of runs with a violation, expected or not.
    #[must_use]
    pub fn broken_runs(&self) -> u64 {
        self.failures.values().map(|failures| failures.count).sum()
    }

    /// Whether the scenario expects this property to be violated.
    #[must_use]
    pub fn is_lesson(&self, property: &str) -> bool {
        self.expectations.violated.contains(&property)
    }

    /// Whether a seed violated a property that must hold.
    #[must_use]
    pub fn has_failed(&self) -> bool {
        self.failures.keys().any(|property| !self.is_lesson(property))
    }

    /// Whether all seeds of the sweep ran.
    #[must_use]
    pub const fn is_complete(&self) -> bool {
        self.ran == self.seeds.end.saturating_sub(self.seeds.start)
    }

    /// Whether the sweep goes on until it is stopped.
    pub const fn is_endless(&self) -> bool {
        self.seeds.end == u64::MAX
    }

    /// Describes how many runs must reach a coverage point, as in `5% of the runs`.
    pub fn least(&self, point: &str) -> String {
        let asked = self.expectations.often.iter().find(|(name, _)| *name == point);
        asked.map_or_else(String::new, |(_, least)| least.to_string())
    }

    /// The expected range and the measured value of a quantity, formatted for display.
    pub fn compared(&self, quantity: &str) -> (&str, String) {
        let row = self.expected().find(|(expected, _)| expected.name == quantity);
        row.map_or(("", String::new()), |(expected, found)| {
            let prefix = if self.is_lower_bound(found) { "more than " } else { "" };
            (&expected.text, format!("{prefix}{found}"))
        })
    }

    /// Whether this is the time of a recovery that some run did not see the end of.
    pub(super) fn is_lower_bound(&self, found: &Estimate) -> bool {
        found.is_maximum
            && found.measure.name == sim_scenario::vocabulary::RECOVERY
            && matches!(self.service.recovery, Some(Recovery::Slow { .. } | Recovery::NotWithin(_)))
    }

    /// Returns whether enough seeds have run for a coverage point that no run reached to count as a failure.
    #[must_use]
    pub const fn checks_sometimes(&self) -> bool {
        self.ran >= self.expectations.enough_seeds
    }
}
