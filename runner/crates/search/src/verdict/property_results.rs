//! Computes each property's overall result across the runs of a sweep. These results determine both the rows of the
//! report and the final verdict.

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_run::measures::coverage::HitCounts;
use sim_run::measures::estimate::Estimate;
use sim_scenario::quantity::ExpectedRange;

use crate::verdict::checklist::{CheckStatus, ChecklistItem};
use crate::verdict::summary::{FailingSeeds, SweepSummary};

/// The result of one expectation over all runs of a sweep.
#[derive(Clone, Debug)]
pub struct ExpectationResult {
    /// The name of the property, coverage point or quantity.
    pub property: &'static str,
    /// The kind of expectation.
    pub kind: ExpectationKind,
    /// Whether the expectation was met.
    pub status: CheckStatus,
    /// For a liveness property, how soon after the last fault it must become true. This is `None` for any other kind of
    /// property.
    pub within: Option<Duration>,
    /// The number of runs in which the property was checked and held, or in which the coverage point was reached.
    pub runs: u64,
    /// The number of runs that violated the property.
    pub broken: u64,
    /// The number of runs in which the checker gave up.
    pub undecided: u64,
    /// For a coverage point, the total number of times that it was reached.
    pub times: u64,
}

/// The kind of expectation that a scenario has for a property, coverage point or quantity.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExpectationKind {
    /// The property must hold in every run.
    Always,
    /// The property must become true within a time limit after the last fault.
    Eventually,
    /// At least one run must reach this coverage point.
    Sometimes,
    /// A minimum number or share of runs must reach this coverage point.
    Often,
    /// At least one run must violate the property.
    Violated,
    /// The measured value must lie in a range.
    Measured,
}

impl ExpectationKind {
    /// The key under which a scenario's `expect` section lists this kind of expectation.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Always => "always",
            Self::Eventually => "eventually",
            Self::Sometimes => "sometimes",
            Self::Often => "often",
            Self::Violated => "violated",
            Self::Measured => "measured",
        }
    }
}

impl ExpectationResult {
    /// The name of the status in JSON output.
    pub const fn status_name(&self) -> &'static str {
        match self.status {
            CheckStatus::Held => "held",
            CheckStatus::Violated => "broken",
            CheckStatus::Unmet(_) => "unmet",
            CheckStatus::NotChecked(_) if self.undecided > 0 => "undecided",
            CheckStatus::NotChecked(_) | CheckStatus::Exempt(_) => "not_judged",
        }
    }
}

/// Returns the result of each property, in the order in which the scenario lists them.
pub fn property_results(summary: &SweepSummary) -> Vec<ExpectationResult> {
    use ExpectationKind::{Always, Eventually, Often, Sometimes, Violated};
    let expectations = &summary.expectations;
    let liveness_checks =
        || expectations.eventually.iter().filter(|(liveness, _)| !summary.is_lesson(liveness));
    let mut rows: Vec<ExpectationResult> = Vec::new();
    rows.extend(expectations.always.iter().map(|property| of_property(summary, Always, property)));
    // The script's expected results and the built-in properties are always checked, so they may need a row even if the
    // scenario does not list them.
    let listed = |property: &str| {
        expectations.always.contains(&property)
            || summary.is_lesson(property)
            || liveness_checks().any(|(liveness, _)| *liveness == property)
    };
    let script = (expectations.scripted > 0).then_some(builtin::SCRIPT);
    let undecided = summary.undecided.keys().filter(|name| !summary.failures.contains_key(*name));
    let found = summary.failures.keys().chain(undecided).copied();
    let found = found.filter(|property| Some(*property) != script);
    let unasked = script.into_iter().chain(found).filter(|property| !listed(property));
    rows.extend(unasked.map(|property| of_property(summary, Always, property)));
    rows.extend(liveness_checks().map(|&(liveness, _)| of_property(summary, Eventually, liveness)));
    rows.extend(
        expectations
            .sometimes
            .iter()
            .map(|point| of_point(summary, Sometimes, point, |runs| runs > 0)),
    );
    rows.extend(expectations.often.iter().map(|&(point, least)| {
        of_point(summary, Often, point, |runs| least.is_met(runs, summary.ran))
    }));
    rows.extend(
        expectations.violated.iter().map(|property| of_property(summary, Violated, property)),
    );
    rows.extend(summary.expected().map(|(values, found)| of_quantity(summary, values, found)));
    rows
}

/// Returns the failures grouped by property, in the order in which the scenario lists the properties.
pub fn groups(summary: &SweepSummary) -> Vec<(&'static str, &FailingSeeds)> {
    // Skip coverage points and quantities, because one of them could have the same name as a failed property.
    let is_point = |row: &ExpectationResult| {
        matches!(
            row.kind,
            ExpectationKind::Sometimes | ExpectationKind::Often | ExpectationKind::Measured
        )
    };
    let broken = |row: ExpectationResult| Some((row.property, summary.failures.get(row.property)?));
    property_results(summary).into_iter().filter(|row| !is_point(row)).filter_map(broken).collect()
}

/// Returns the result of a safety or liveness property.
fn of_property(
    summary: &SweepSummary,
    kind: ExpectationKind,
    property: &'static str,
) -> ExpectationResult {
    let is_unproven = !summary.is_lesson(property) && summary.unproven().contains(&property);
    let runs = summary.checked.get(property).copied().filter(|_| !is_unproven).unwrap_or(0);
    let broken = summary.failures.get(property).map_or(0, |failures| failures.count);
    let undecided = summary.undecided.get(property).map_or(0, |undecided| undecided.count);
    let expects_violation = kind == ExpectationKind::Violated;
    let status = match (broken, undecided, runs) {
        (1.., ..) if expects_violation => CheckStatus::Held,
        (1.., ..) => CheckStatus::Violated,
        (_, 1.., _) => CheckStatus::NotChecked(summary.why_undecided(property, undecided)),
        (_, _, 0) => summary.unchecked_status((kind, property)),
        _ if expects_violation => CheckStatus::Unmet(summary.why_unmet((kind, property))),
        _ => summary.status_under_faults(property),
    };
    let within = summary.time_limit(property).filter(|_| kind != ExpectationKind::Always);
    ExpectationResult { property, kind, status, within, runs, broken, undecided, times: 0 }
}

/// Returns the result of a coverage point. `is_enough` is given the number of runs that reached it.
fn of_point(
    summary: &SweepSummary,
    kind: ExpectationKind,
    point: &'static str,
    is_enough: impl FnOnce(u64) -> bool,
) -> ExpectationResult {
    let HitCounts { times, seeds } = summary.reached.get(point).copied().unwrap_or_default();
    ExpectationResult { times, ..of_sample(summary, (kind, point), seeds, Some(is_enough(seeds))) }
}

/// Checks that a measured value is in its expected range.
fn of_quantity(
    summary: &SweepSummary,
    expected: &ExpectedRange,
    found: &Estimate,
) -> ExpectationResult {
    let is_met = found.value().map(|value| expected.includes(value));
    let item = (ExpectationKind::Measured, expected.name);
    let mut result = of_sample(summary, item, summary.ran, is_met);
    // More seeds cannot lower a maximum.
    let is_exceeded = |value| expected.is_exceeded_by(value) || summary.is_lower_bound(found);
    if found.is_maximum && found.value().is_some_and(is_exceeded) {
        result.status = CheckStatus::Unmet(summary.why_unmet(item));
    }
    result
}

/// Returns the result of an expectation that a small sweep can miss by chance, and that is therefore only unmet if
/// enough seeds were run. `is_met` is `None` if there is no sample.
fn of_sample(
    summary: &SweepSummary,
    item @ (kind, property): ChecklistItem,
    runs: u64,
    is_met: Option<bool>,
) -> ExpectationResult {
    let status = match is_met {
        Some(true) => CheckStatus::Held,
        Some(false) if summary.checks_sometimes() => CheckStatus::Unmet(summary.why_unmet(item)),
        Some(false) | None => summary.unchecked_status(item),
    };
    ExpectationResult {
        property,
        kind,
        status,
        within: None,
        runs,
        broken: 0,
        undecided: 0,
        times: 0,
    }
}
