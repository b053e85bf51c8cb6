//! What the endings of a sweep's runs contribute to its verdict.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sim_core::Time;
use sim_core::internal::check::builtin;
use sim_core::report::{PropertyResult, Reason};
use sim_run::report::RunReport;
use sim_run::report::ending::{EndingRemark, EndingReport, LastingFault, Needs, NeedsOrigin};
use sim_text::durations::length;
use sim_text::words::{grouped, listed, many};

use super::summary::{SweepSummary, is_refuted};
use super::{VerdictReason, VerdictReasonKind};

/// The properties that an ending checks, even if the scenario does not list them.
pub(super) const PROPERTIES: [&str; 2] = [builtin::STILL_WORKS, builtin::DURABLE];

/// The remarks of the endings of a sweep, by kind. Shard files store this.
#[derive(Clone, Default, Debug, Serialize, Deserialize)]
pub(crate) struct EndingTally(BTreeMap<VerdictReasonKind, RemarkCount>);

#[derive(Clone, Debug, Serialize, Deserialize)]
struct RemarkCount {
    runs: u64,
    /// The lowest seed with this remark.
    seed: u64,
    text: String,
}

impl EndingTally {
    /// Adds a run. Runs must be added in seed order.
    pub(crate) fn add(&mut self, report: &RunReport) {
        if report.ending.remarks.is_empty() {
            return;
        }
        let count =
            |VerdictReason { kind, text }| (kind, RemarkCount { runs: 1, seed: report.seed, text });
        self.merge(Self(described_remarks(&report.ending).map(count).collect()));
    }

    /// Adds the tally of later seeds.
    pub(crate) fn merge(&mut self, later: Self) {
        for (kind, more) in later.0 {
            self.0.entry(kind).and_modify(|count| count.runs += more.runs).or_insert(more);
        }
    }

    pub(super) fn remarks(&self) -> impl Iterator<Item = VerdictReason> {
        self.0.iter().map(|(kind, RemarkCount { runs, seed, text })| {
            kind.with_text(format!("{text} ({}, first on seed {seed})", many(*runs, "run")))
        })
    }
}

fn described_remarks(ending: &EndingReport) -> impl Iterator<Item = VerdictReason> {
    ending.remarks.iter().map(|remark| match remark {
            EndingRemark::Overloaded => VerdictReasonKind::Overloaded.with_text(
                "the system was overloaded, and only answered under a lighter load or with shorter delays",
            ),
            EndingRemark::CutShort => VerdictReasonKind::EndingCutShort.with_text(
                "the ending was cut short, because the backlog of requests would have cost far more than the run; \
                 lower the load, or raise `run.ending.limit` and `limits.search`",
            ),
            EndingRemark::UnavailableUnderFault => VerdictReasonKind::UnavailableUnderFault.with_text(
                ending.lasting_fault.as_deref().map_or_else(
                    || "the system was unavailable under a lasting fault".into(),
                    describe_lasting_fault,
                ),
            ),
            EndingRemark::DamagedDisks => VerdictReasonKind::DamagedDisks.with_text(format!(
                "requests failed or data was missing after a fault had destroyed data on the disk of {}",
                ending.damaged_node.as_deref().unwrap_or("a node")
            )),
        })
}

/// The remarks to show with the result of this run alone.
pub fn remarks(report: &RunReport) -> Vec<VerdictReason> {
    let is_reached = |topic: &str| report.counters.reached.iter().any(|(it, _)| *it == topic);
    let warnings = report.warnings.iter().filter(|it| !is_refuted(it.kind, &it.topic, is_reached));
    let warnings = warnings.map(|it| VerdictReasonKind::Warning.with_text(&it.text));
    described_remarks(&report.ending).chain(warnings).collect()
}

/// The properties that were not checked because the system was stuck or lost data, and the reasons.
pub fn system_failures(report: &RunReport) -> impl Iterator<Item = (&'static str, &Reason)> {
    report.results.iter().filter_map(|(property, result)| match result {
        PropertyResult::NotChecked(reason)
            if VerdictReasonKind::from(reason.kind).is_system_failure() =>
        {
            Some((*property, reason))
        }
        _ => None,
    })
}

fn describe_lasting_fault(lasting: &LastingFault) -> String {
    let LastingFault { fault, missing, survives_sole_loss, needs, needed, cluster_size } = lasting;
    let without = match missing.len() {
        0 => String::new(),
        1..=3 => format!(" without {}", listed(missing)),
        count => format!(" without {}", many(count as u64, "node")),
    };
    let cause = fault.map(|(kind, at)| {
        format!(" after the `{}` at {}", kind.name(), length(at.since(Time::ZERO)))
    });
    let declaration = match needs {
        Needs::Undeclared => "nothing declares which nodes are enough".into(),
        Needs::Nodes { count, origin, .. } => {
            let nodes = match (*count, &needed[..]) {
                (count, _) if count >= *cluster_size => "every node".into(),
                (0, named) => listed(named),
                (count, []) => many(count as u64, "node"),
                (count, named) => format!("{count} nodes, including {}", listed(named)),
            };
            match origin {
                NeedsOrigin::Scenario => format!("the scenario needs {nodes}"),
                NeedsOrigin::FaultModel => format!("its fault model needs {nodes}"),
                NeedsOrigin::MembershipChange => format!("a membership change needs {nodes}"),
            }
        }
    };
    let exception = if *survives_sole_loss { " unless one loss is the only fault" } else { "" };
    let fix = match cluster_size - missing.len() {
        0 => String::new(),
        rest => format!("; to make it a failure, set `run.ending.needs: {rest}`"),
    };
    format!(
        "the system was unavailable{without}{}; that is allowed because {declaration}{exception}{fix}",
        cause.unwrap_or_default()
    )
}

impl SweepSummary {
    /// Describes the runs in which the system was stuck or lost data, although that violated no property. Each reason
    /// comes with its lowest seed.
    pub fn system_failures(&self) -> impl Iterator<Item = (u64, VerdictReason)> {
        self.undecided.keys().flat_map(|property| self.system_failures_of(property))
    }

    pub(super) fn system_failures_of(
        &self,
        property: &str,
    ) -> impl Iterator<Item = (u64, VerdictReason)> {
        self.unchecked.of(property).iter().filter_map(move |group| {
            let what = match group.kind {
                VerdictReasonKind::Stuck => "was stuck",
                VerdictReasonKind::DataLoss => "lost data",
                _ => return None,
            };
            let (seed, runs, all) = (group.seed?, grouped(group.runs), many(self.ran, "run"));
            let text = format!(
                "the system {what} in {runs} of {all}, first on seed {seed} ({property}): {}",
                group.text
            );
            Some((seed, group.kind.with_text(text)))
        })
    }

    /// The seed of the undecided run that is most worth replaying. A failure of the system comes before a limit of `sim`.
    pub fn undecided_seed(&self) -> Option<u64> {
        let lowest = self.undecided.values().filter_map(|runs| Some(runs.lowest.first()?.0));
        self.system_failures().next().map(|(seed, _)| seed).or_else(|| lowest.min())
    }

    /// Returns a remark if some runs had no ending because an earlier release ran them.
    pub(super) fn remark_on_older_shards(&self) -> Option<VerdictReason> {
        (self.runs_without_ending > 0).then(|| {
            VerdictReasonKind::OlderShards.with_text(format!(
                "shards of an earlier release ran {} without an ending; run them again to check that the system \
                 still works and has its data",
                many(self.runs_without_ending, "seed")
            ))
        })
    }
}

#[cfg(test)]
mod tests {
    use sim_core::report::{Evidence, FailureKind, ReasonKind};

    use super::*;
    use crate::verdict::VerdictKind;
    use sim_run::scenario::expectations::Expectations;

    /// Returns a sweep of 100 runs in which the properties in `always` hold, except that `change` is applied to seed 7.
    fn sweep(always: &[&'static str], change: impl Fn(&mut RunReport)) -> SweepSummary {
        let expectations = Expectations { always: always.to_vec(), ..Expectations::default() };
        let mut summary = SweepSummary::new(expectations, 0..100, 1);
        for seed in 0..100 {
            let mut report = RunReport { seed, ..RunReport::example(always, None) };
            if seed == 7 {
                change(&mut report);
            }
            summary.add(&report);
        }
        summary
    }

    #[test]
    fn one_run_that_is_stuck_or_loses_data_prevents_a_pass() {
        for always in [&["a"][..], &["a", builtin::STILL_WORKS, builtin::DURABLE]] {
            assert_eq!(sweep(always, |_| {}).verdict().kind(), VerdictKind::Passed);
            let summary = sweep(always, |report| {
                report.results.truncate(1);
                let results = [ReasonKind::Stuck, ReasonKind::DataLoss]
                    .map(|it| PropertyResult::not_checked(it, "x"));
                report.results.extend(PROPERTIES.into_iter().zip(results));
            });
            let verdict = summary.verdict();
            assert_eq!(
                (verdict.kind(), summary.undecided_seed()),
                (VerdictKind::Inconclusive, Some(7))
            );
            let expected = [
                VerdictReasonKind::DataLoss.with_text(
                    "the system lost data in 1 of 100 runs, first on seed 7 (durable): x",
                ),
                VerdictReasonKind::Stuck.with_text(
                    "the system was stuck in 1 of 100 runs, first on seed 7 (still_works): x",
                ),
            ];
            assert_eq!(verdict.reasons(), expected);
        }
    }

    #[test]
    fn a_violation_counts_even_if_the_property_is_not_listed() {
        let stuck = || (builtin::STILL_WORKS, Evidence::new(FailureKind::Stuck, "x").into());
        let verdict = sweep(&["a"], |report| report.results.push(stuck())).verdict();
        assert_eq!(verdict.kind(), VerdictKind::Failed);
        assert_eq!(verdict.headline(), "still_works was violated in 1 of 100 runs");
    }

    #[test]
    fn a_remark_has_its_own_kind_and_leaves_the_verdict_line_alone() {
        let verdict =
            sweep(&["a"], |report| report.ending.remarks.push(EndingRemark::Overloaded)).verdict();
        assert_eq!(verdict.headline(), "all expectations met in 100 runs");
        let [remark] = verdict.remarks() else { panic!("{verdict:?}") };
        assert_eq!(remark.kind, VerdictReasonKind::Overloaded);
        assert!(remark.text.ends_with("(1 run, first on seed 7)"), "{remark:?}");
    }
}
