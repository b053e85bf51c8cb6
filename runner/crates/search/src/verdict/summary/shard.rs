//! Serializes the summary of a shard (one part of a sweep's seed range), and merges it into the summary of the
//! preceding shards.
//!
//! Integer totals, the lowest seeds and the shortest failures can be merged directly from the shard summaries. The
//! sweep's fingerprint and its floating-point sums cannot, because they depend on the order in which runs are added.
//! They are recomputed from each run's [`PerRunData`] instead.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Context as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use sim_core::Time;
use sim_core::internal::check;
use sim_core::internal::counters::RunCounters;
use sim_core::internal::fault::FaultCategory;
use sim_run::evidence::SweepEvidence;
use sim_run::files::file_parts::StoredViolation;
use sim_run::measures::coverage::{Coverage, HitCounts};
use sim_run::measures::histogram::Histogram;
use sim_run::measures::operations::AvailabilitySamples;
use sim_run::measures::over_time::TimeSeries;
use sim_run::measures::throughput::Throughput;
use sim_run::report::RunReport;
use sim_run::report::service::{Successes, SweepService};
use sim_run::report::signature::FailureGroupKey;

use super::{Failure, FailureGroup, SweepSummary, add_to_group};
use crate::verdict::VerdictReasonKind;
use crate::verdict::ending::EndingTally;
use crate::verdict::summary::warning_keys::{self, warning_from_text};
use crate::verdict::unchecked::UncheckedTally;

/// The serializable summary of one shard. A field with a default is a measurement that a shard may lack, in which case the merged
/// sweep does not report it.
#[derive(Serialize, Deserialize)]
pub struct ShardSummary {
    ran: u64,
    simulated_ns: u128,
    #[serde(with = "SerdeCounters")]
    totals: RunCounters,
    reached: BTreeMap<InternedName, HitCounts>,
    #[serde(rename = "judged")]
    checked: BTreeMap<InternedName, u64>,
    coverage: Option<StoredCoverage>,
    taken: Vec<u64>,
    lengths: Vec<Histogram>,
    latencies: Histogram,
    refused: u64,
    unknown: u64,
    served: AvailabilitySamples,
    failures: BTreeMap<InternedName, StoredFailures>,
    undecided: BTreeMap<InternedName, (u64, Vec<(u64, String)>)>,
    #[serde(default)]
    over_time: TimeSeries,
    #[serde(default)]
    evidence: SweepEvidence,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    warning_topics: BTreeMap<String, String>,
    #[serde(default)]
    unchecked: UncheckedTally,
    #[serde(default)]
    endings: EndingTally,
    #[serde(default)]
    met_faults: Vec<bool>,
    #[serde(default)]
    throughput: Throughput,
    #[serde(default)]
    service: SweepService,
    #[serde(default)]
    runs_without_ending: u64,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    uncounted_faults: BTreeSet<String>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    undecided_kinds: BTreeMap<InternedName, VerdictReasonKind>,
    /// A seed, and a time in nanoseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    failed_control_run: Option<(u64, u64)>,
}

/// The results of one run that a shard file stores individually, because they must be accumulated in seed order.
#[derive(PartialEq, Debug)]
pub struct PerRunData {
    /// The fingerprint of the run.
    pub fingerprint: u64,
    /// The numerator and denominator of each measured quantity.
    pub(crate) terms: Vec<[f64; 2]>,
}

/// An interned name, such as a property name. The string is leaked, which is harmless because shard files contain few
/// distinct names.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct InternedName(&'static str);

/// A copy of the definition of [`RunCounters`]. Serde needs it in order to serialize `RunCounters`, which is defined in
/// another crate.
#[derive(Serialize, Deserialize)]
#[serde(remote = "RunCounters")]
struct SerdeCounters {
    events: u64,
    steps: u64,
    sent: u64,
    delivered: u64,
    lost: u64,
    cut: u64,
    duplicated: u64,
    held: u64,
    to_the_down: u64,
    timers: u64,
    syncs: u64,
    sprung: Vec<u64>,
    #[serde(with = "faults")]
    faults: [u64; FaultCategory::ALL.len()],
    cut_steps: u64,
    kinds: Vec<u64>,
    #[serde(with = "points")]
    reached: Vec<(&'static str, u64)>,
}

/// Coverage counts, as stored in a shard file.
#[derive(Serialize, Deserialize)]
struct StoredCoverage {
    handled: Vec<(InternedName, String, HitCounts)>,
    turns: Vec<(InternedName, InternedName, String, HitCounts)>,
}

/// The failures of one property, as stored in a shard file.
#[derive(Serialize, Deserialize)]
struct StoredFailures {
    count: u64,
    lowest: Vec<StoredViolation>,
    ways: Vec<(StoredFailureGroupKey, u64, StoredViolation)>,
    #[serde(default)]
    anomalies: Vec<(String, u64, StoredViolation)>,
    /// The size and the shortest run of each group of similar messages.
    #[serde(default)]
    messages: Vec<(u64, StoredViolation)>,
}

/// The serializable form of [`FailureGroupKey`].
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum StoredFailureGroupKey {
    Steps(Vec<String>),
    Roles(Vec<InternedName>),
    Panic(String),
}

impl ShardSummary {
    /// Converts a summary to its serializable form.
    pub fn of(summary: &SweepSummary) -> Self {
        let failures = summary.failures.iter().map(|(property, failures)| {
            let way = |(signature, way): (&FailureGroupKey, &FailureGroup)| {
                (StoredFailureGroupKey::of(signature), way.count, way.cheapest.stored())
            };
            let lowest = failures.lowest.iter().map(Failure::stored).collect();
            let ways = failures.ways.iter().map(way).collect();
            let anomalies = summary.anomalies.get(property).into_iter().flatten();
            let anomalies = anomalies
                .map(|(name, way)| (name.clone(), way.count, way.cheapest.stored()))
                .collect();
            let messages = summary.messages.get(property).into_iter().flat_map(BTreeMap::values);
            let messages = messages.map(|way| (way.count, way.cheapest.stored())).collect();
            (
                InternedName(property),
                StoredFailures { count: failures.count, lowest, ways, anomalies, messages },
            )
        });
        let undecided = summary.undecided.iter();
        Self {
            ran: summary.ran,
            simulated_ns: summary.simulated_ns,
            totals: summary.totals.clone(),
            reached: summary
                .reached
                .iter()
                .map(|(&name, reached)| (InternedName(name), *reached))
                .collect(),
            checked: summary
                .checked
                .iter()
                .map(|(&name, runs)| (InternedName(name), *runs))
                .collect(),
            coverage: summary.coverage.as_ref().map(StoredCoverage::of),
            taken: summary.taken.clone(),
            lengths: summary.estimates.iter().map(|estimate| estimate.lengths.clone()).collect(),
            latencies: summary.latencies.clone(),
            refused: summary.refused,
            unknown: summary.unknown,
            served: summary.served,
            throughput: summary.throughput,
            failures: failures.collect(),
            undecided: undecided
                .map(|(&name, found)| (InternedName(name), (found.count, found.lowest.clone())))
                .collect(),
            over_time: summary.over_time.clone(),
            evidence: summary.evidence.clone(),
            warnings: summary.warnings().to_vec(),
            warning_topics: summary
                .warning_topics
                .iter()
                .map(|((kind, topic), text)| (warning_keys::encode(*kind, topic), text.clone()))
                .collect(),
            unchecked: summary.unchecked.clone(),
            endings: summary.endings.clone(),
            met_faults: summary.met_faults.clone(),
            service: summary.service.clone(),
            runs_without_ending: summary.runs_without_ending,
            uncounted_faults: summary.uncounted_faults.clone(),
            failed_control_run: summary
                .failed_control_run
                .map(|(seed, end)| (seed, end.as_nanos())),
            undecided_kinds: summary
                .undecided_kinds
                .iter()
                .map(|(property, kind)| (InternedName(property), *kind))
                .collect(),
        }
    }

    /// The number of runs.
    pub(crate) const fn ran(&self) -> u64 {
        self.ran
    }

    /// The number of measured quantities.
    pub(crate) const fn quantities(&self) -> usize {
        self.lengths.len()
    }

    /// Merges this shard and its per-run data into the summary of all preceding seeds.
    pub fn add_to(
        self,
        summary: &mut SweepSummary,
        runs: impl Iterator<Item = anyhow::Result<PerRunData>>,
    ) -> anyhow::Result<()> {
        for run in runs {
            let PerRunData { fingerprint, terms } = run?;
            summary.absorb(summary.seeds.start + summary.ran, fingerprint);
            summary.ran += 1;
            for (estimate, terms) in summary.estimates.iter_mut().zip(terms) {
                estimate.add_terms(terms);
            }
        }
        summary.simulated_ns += self.simulated_ns;
        summary.totals.add(&self.totals);
        for (InternedName(point), reached) in self.reached {
            summary.reached.entry(point).or_default().add(reached);
        }
        for (InternedName(property), runs) in self.checked {
            *summary.checked.entry(property).or_default() += runs;
        }
        if let Some(covered) = self.coverage {
            summary.coverage.get_or_insert_default().add(&covered.coverage());
        }
        summary.taken.iter_mut().zip(self.taken).for_each(|(runs, more)| *runs += more);
        for (estimate, lengths) in summary.estimates.iter_mut().zip(&self.lengths) {
            estimate.lengths.merge(lengths);
        }
        let (latencies, served, throughput) =
            (self.latencies.clone(), self.served, self.throughput);
        let replies = (summary.replies(), Successes { latencies, served, throughput });
        summary.service.merge(self.service, replies);
        summary.latencies.merge(&self.latencies);
        summary.refused += self.refused;
        summary.unknown += self.unknown;
        summary.served.of += self.served.of;
        summary.served.tenths += self.served.tenths;
        summary.throughput.merge(self.throughput);
        summary.over_time.merge(self.over_time);
        summary.evidence.merge(&self.evidence);
        let mut warnings = Vec::new();
        for text in &self.warnings {
            let stored = self.warning_topics.iter().find(|(_, first)| *first == text);
            warnings.push(stored.map_or_else(
                || warning_from_text(text),
                |(key, _)| warning_keys::decode(key, text),
            ));
        }
        summary.add_warnings(&warnings, self.ran);
        summary.drop_refuted_warnings();
        summary.unchecked.merge(self.unchecked);
        summary.endings.merge(self.endings);
        summary.add_met_faults(&self.met_faults);
        summary.runs_without_ending += self.runs_without_ending;
        summary.uncounted_faults.extend(self.uncounted_faults);
        let control_run = self.failed_control_run.map(|(seed, end)| (seed, Time::from_nanos(end)));
        summary.failed_control_run = summary.failed_control_run.or(control_run);
        for (InternedName(property), (count, lowest)) in self.undecided {
            let kind = self.undecided_kinds.get(&InternedName(property)).copied();
            let kind = kind.unwrap_or(VerdictReasonKind::Undecided);
            summary.undecided_kinds.entry(property).or_insert(kind);
            let undecided = summary.undecided.entry(property).or_default();
            undecided.count += count;
            let room = summary.remembered.saturating_sub(undecided.lowest.len());
            undecided.lowest.extend(lowest.into_iter().take(room));
        }
        for (InternedName(property), failed) in self.failures {
            failed.add_to(summary, property)?;
        }
        Ok(())
    }
}

impl StoredFailures {
    fn add_to(self, summary: &mut SweepSummary, property: &'static str) -> anyhow::Result<()> {
        let failures = summary.failures.entry(property).or_default();
        failures.count += self.count;
        let room = summary.remembered.saturating_sub(failures.lowest.len());
        for violation in self.lowest.into_iter().take(room) {
            failures.lowest.push(failure(property, violation)?);
        }
        let mut by_message = Vec::new();
        for (shape, count, cheapest) in self.ways {
            let group = FailureGroup { count, cheapest: failure(property, cheapest)? };
            // Without groups of messages, each signature stands for one.
            by_message.extend(self.messages.is_empty().then(|| group.clone()));
            add_to_group(&mut failures.ways, shape.signature(), group);
        }
        for (count, cheapest) in self.messages {
            by_message.push(FailureGroup { count, cheapest: failure(property, cheapest)? });
        }
        by_message.into_iter().for_each(|group| summary.add_by_message(group));
        for (name, count, cheapest) in self.anomalies {
            let cheapest = failure(property, cheapest)?;
            add_to_group(
                summary.anomalies.entry(property).or_default(),
                name,
                FailureGroup { count, cheapest },
            );
        }
        Ok(())
    }
}

fn failure(property: &'static str, violation: StoredViolation) -> anyhow::Result<Failure> {
    let fingerprint = u64::from_str_radix(&violation.fingerprint, 16);
    Ok(Failure {
        seed: violation.seed()?,
        fingerprint: fingerprint.context("its fingerprint is not a hexadecimal number")?,
        culprit: violation.node,
        violation: check::Violation {
            property,
            time: Time::from_nanos(violation.time_ns),
            event: violation.event,
            machine: None,
            message: violation.message,
        },
    })
}

impl PerRunData {
    pub(crate) fn of(outcome: &RunReport) -> Self {
        let terms = outcome.readings.iter().map(|reading| reading.terms()).collect();
        Self { fingerprint: outcome.fingerprint, terms }
    }
}

impl StoredCoverage {
    fn of(coverage: &Coverage) -> Self {
        let handled = coverage.handled.iter();
        let turns = coverage.turns.iter();
        Self {
            handled: handled
                .map(|((by, input), seen)| (InternedName(by), input.clone(), *seen))
                .collect(),
            turns: turns
                .map(|((from, into, by), seen)| {
                    (InternedName(from), InternedName(into), by.clone(), *seen)
                })
                .collect(),
        }
    }

    fn coverage(self) -> Coverage {
        let (handled, turns) = (self.handled.into_iter(), self.turns.into_iter());
        Coverage {
            handled: handled.map(|(by, input, seen)| ((by.0, input), seen)).collect(),
            turns: turns.map(|(from, into, by, seen)| ((from.0, into.0, by), seen)).collect(),
        }
    }
}

impl StoredFailureGroupKey {
    fn of(signature: &FailureGroupKey) -> Self {
        match signature {
            FailureGroupKey::Steps(steps) => Self::Steps(steps.clone()),
            FailureGroupKey::Roles(roles) => {
                Self::Roles(roles.iter().copied().map(InternedName).collect())
            }
            FailureGroupKey::Panic(place) => Self::Panic(place.clone()),
        }
    }

    fn signature(self) -> FailureGroupKey {
        match self {
            Self::Steps(steps) => FailureGroupKey::Steps(steps),
            Self::Roles(roles) => {
                FailureGroupKey::Roles(roles.into_iter().map(|role| role.0).collect())
            }
            Self::Panic(place) => FailureGroupKey::Panic(place),
        }
    }
}

impl InternedName {
    fn new(text: &str) -> Self {
        Self(sim_text::intern::intern(text))
    }
}

impl Serialize for InternedName {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.0)
    }
}

impl<'de> Deserialize<'de> for InternedName {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer).map(|text| Self::new(&text))
    }
}

/// Serializes the counts of faults in [`RunCounters`] by name, so that the kinds of faults can change.
mod faults {
    use serde::de::Error as _;

    use super::{BTreeMap, Deserialize, Deserializer, FaultCategory, Serializer};

    type Counts = [u64; FaultCategory::ALL.len()];

    pub(super) fn serialize<S: Serializer>(
        counts: &Counts,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_map(FaultCategory::ALL.map(|kind| (kind.name(), counts[kind as usize])))
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Counts, D::Error> {
        let mut named = BTreeMap::<String, u64>::deserialize(deserializer)?;
        let counts = FaultCategory::ALL.map(|kind| named.remove(kind.name()).unwrap_or(0));
        match named.keys().next() {
            Some(name) => Err(D::Error::custom(format!("it counts the unknown fault `{name}`"))),
            None => Ok(counts),
        }
    }
}

/// Serializes the coverage points in [`RunCounters`].
mod points {
    use super::{Deserialize, Deserializer, InternedName, Serialize, Serializer};

    pub(super) fn serialize<S: Serializer>(
        points: &[(&'static str, u64)],
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        points.serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Vec<(&'static str, u64)>, D::Error> {
        let points = Vec::<(InternedName, u64)>::deserialize(deserializer)?;
        Ok(points.into_iter().map(|(point, times)| (point.0, times)).collect())
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Duration;
    use sim_core::chance::KeyedRng;
    use sim_core::internal::rng::RngKey;
    use sim_core::report::{Evidence, PropertyResult, ReasonKind};

    use super::*;
    use sim_run::measures::measure::{MeasuredQuantity, MeasuredValue, QuantityKind};
    use sim_run::measures::operations::OperationStats;
    use sim_run::report::DetectionPoint;
    use sim_run::report::ending::EndingRemark;
    use sim_run::scenario::expectations::Expectations;

    const POINTS: [&str; 3] = ["elected", "cut_off", "compacted"];

    fn some(draw: &mut KeyedRng) -> Vec<Duration> {
        (0..draw.below(4)).map(|_| Duration::from_nanos(draw.below(1 << 40))).collect()
    }

    /// Generates a random outcome that exercises every field.
    fn outcome(seed: u64) -> RunReport {
        let mut draw = RngKey::new(seed).draw();
        let property = ["agreement", "linearizable"][draw.below(2) as usize];
        let role = ["leader", "follower"][draw.below(2) as usize];
        let mut detected = DetectionPoint { time: Time::ZERO, event: 0, machine: None };
        let (result, signature) = match draw.below(4) {
            0 => {
                (detected.time, detected.event) = (Time::from_nanos(draw.word()), draw.below(5));
                let anomaly = ["lost element", "duplicate"][draw.below(2) as usize];
                let message = format!("{anomaly}: of seed {seed}");
                let signature = match draw.below(3) {
                    0 => FailureGroupKey::Steps(vec![format!("{role} Vote")]),
                    1 => FailureGroupKey::Roles(vec![role]),
                    _ => FailureGroupKey::Panic(String::from("lock.rs:80")),
                };
                (Some(Evidence::anomaly(anomaly, message).into()), Some(signature))
            }
            1 => {
                let kind = [ReasonKind::CheckerBudget, ReasonKind::Unsupported, ReasonKind::Stuck]
                    [seed as usize % 3];
                (Some(PropertyResult::not_checked(kind, format!("seed {seed}"))), None)
            }
            _ => (None, None),
        };
        let mut coverage = Coverage::default();
        let seen = HitCounts { times: draw.below(9), seeds: 1 };
        coverage.handled.insert((role, String::from("Vote")), seen);
        coverage.turns.insert((role, "candidate", String::from("Election")), seen);
        let mut counters = RunCounters {
            events: draw.below(1_000),
            kinds: (0..draw.below(4)).collect(),
            sprung: (0..draw.below(3)).collect(),
            ..RunCounters::default()
        };
        counters.faults[draw.below(5) as usize] = 7;
        for _ in 0..draw.below(3) {
            let point = POINTS[draw.below(3) as usize];
            counters.reached.retain(|(other, _)| *other != point);
            counters.reached.push((point, 1 + draw.below(5)));
        }
        let mut report = RunReport {
            seed,
            met_faults: vec![seed.is_multiple_of(50), false],
            throughput: Throughput { replies: seed % 9, sending_ns: seed.into() },
            fingerprint: draw.word(),
            detected,
            culprit: (draw.below(2) == 0).then(|| String::from("B")),
            signature,
            coverage: Some(coverage),
            ended: Time::from_nanos(draw.word()),
            counters,
            operations: OperationStats {
                latencies: some(&mut draw),
                refused: draw.below(3),
                unknown: draw.below(3),
                served: AvailabilitySamples { of: 9, tenths: draw.below(9) },
            },
            readings: vec![
                MeasuredValue::Reached(
                    (draw.below(2) == 0).then(|| Time::from_nanos(draw.below(99))),
                ),
                MeasuredValue::Ratio(draw.word() >> 8, draw.word() >> 8),
                MeasuredValue::Lengths(some(&mut draw)),
            ],
            taken: vec![draw.below(2) == 0, false],
            ..RunReport::example(&[property], result.map(|result| (property, result)))
        };
        report.service.requests.failed = draw.below(3);
        report.service.successes = (seed % 90 == 70).then(Box::default);
        let mut outage = sim_run::measures::outage::OutageMeter::default();
        outage.add(Time::ZERO, Time::from_nanos(draw.below(40)), false);
        report.service.outages = outage.finish(&[]);
        report.ending.remarks.extend((seed % 7 == 3).then_some(EndingRemark::Overloaded));
        report
    }

    fn expectations() -> Expectations {
        let measure = |sort| MeasuredQuantity { name: "it", sort, prediction: None };
        Expectations {
            measures: [QuantityKind::Point, QuantityKind::Share, QuantityKind::Lengths]
                .map(measure)
                .into(),
            schedule: vec![(1, String::new()), (2, String::new())],
            ..Expectations::default()
        }
    }

    fn sweep(seeds: std::ops::Range<u64>) -> SweepSummary {
        let mut summary = SweepSummary::new(expectations(), seeds.clone(), 5);
        seeds.for_each(|seed| summary.add(&outcome(seed)));
        summary
    }

    #[test]
    fn a_part_without_anomalies_is_grouped_by_its_signatures() {
        let mut added = SweepSummary::new(expectations(), 0..200, 5);
        let mut add = |seeds: std::ops::Range<u64>, text: &str| {
            let runs = seeds.map(|seed| Ok(PerRunData::of(&outcome(seed))));
            let part: ShardSummary = serde_json::from_str(text).expect("the shard summary parses");
            part.add_to(&mut added, runs).expect("the shard matches the sweep");
        };
        let text = |seeds| {
            serde_json::to_string(&ShardSummary::of(&sweep(seeds))).expect("the summary serializes")
        };
        add(0..100, &text(0..100).replace("\"anomalies\"", "\"unknown\""));
        add(100..200, &text(100..200));
        let whole = sweep(0..200);
        assert_eq!(whole.anomalies("linearizable").len(), 2);
        assert!(added.anomalies("linearizable").is_empty());
        let seeds =
            |kept: Vec<&Failure>| kept.iter().map(|failure| failure.seed).collect::<Vec<_>>();
        let by_signature = whole.failures["linearizable"].to_keep(5);
        assert_eq!(seeds(added.to_keep("linearizable", 5)), seeds(by_signature));
    }

    #[test]
    fn a_shard_without_kinds_of_reasons_is_still_undecided() {
        let text = serde_json::to_string(&ShardSummary::of(&sweep(0..50))).unwrap();
        let shard: ShardSummary =
            serde_json::from_str(&text.replace("undecided_kinds", "other")).unwrap();
        let mut merged = SweepSummary::new(expectations(), 0..50, 5);
        shard.add_to(&mut merged, (0..50).map(|seed| Ok(PerRunData::of(&outcome(seed))))).unwrap();
        assert_eq!(merged.undecided_kinds["agreement"], VerdictReasonKind::Undecided);
    }

    #[test]
    fn any_parts_add_up_to_the_whole() {
        for case in 0..50 {
            let mut draw = RngKey::new(case).draw();
            let seeds = 1_000 * case..1_000 * case + draw.below(200);
            let whole = sweep(seeds.clone());
            let mut added = SweepSummary::new(expectations(), seeds.clone(), 5);
            let mut from = seeds.start;
            while from < seeds.end {
                let to = from + draw.below(seeds.end - from + 1);
                let text = serde_json::to_string(&ShardSummary::of(&sweep(from..to)))
                    .expect("the summary serializes");
                let part: ShardSummary = serde_json::from_str(&text).expect("the JSON round-trips");
                let runs = (from..to).map(|seed| Ok(PerRunData::of(&outcome(seed))));
                part.add_to(&mut added, runs).expect("the shard matches the sweep");
                from = to;
            }
            assert_eq!(format!("{added:?}"), format!("{whole:?}"), "case {case}");
        }
    }
}
