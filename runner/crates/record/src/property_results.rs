//! Computes each property's overall result across the runs of a sweep. These results determine both the rows of the
//! report and the final verdict.

use sim_core::Duration;
use sim_core::check::builtin;

use crate::estimate::Estimate;
use crate::summary::{FailingSeeds, SweepSummary};
use sim_scenario::CoverageThreshold;
use sim_scenario::quantity::ExpectedRange;

/// The result of one property.
#[derive(Clone, Debug)]
pub struct PropertyResult {
    /// The name of the property, coverage point or quantity.
    pub property: &'static str,
    /// The kind of expectation.
    pub tense: ExpectationKind,
    /// Whether the expectation was met.
    pub how: ExpectationStatus,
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

/// Whether an expectation was met.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExpectationStatus {
    /// The expectation was met.
    Held,
    /// A run violated the property.
    Broken,
    /// An expected event never happened.
    Unmet,
    /// The property was checked in too few runs to draw a conclusion.
    NotJudged,
    /// The checker gave up in some runs, and found no violation in the others.
    Undecided,
}

impl ExpectationStatus {
    /// The name of this status in JSON output.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Held => "held",
            Self::Broken => "broken",
            Self::Unmet => "unmet",
            Self::NotJudged => "not_judged",
            Self::Undecided => "undecided",
        }
    }
}

/// Returns the result of each property, in the order in which the scenario lists them.
pub fn property_results(summary: &SweepSummary) -> Vec<PropertyResult> {
    let expectations = &summary.expectations;
    let goals = || expectations.eventually.iter().filter(|(goal, _)| !summary.is_lesson(goal));
    let mut rows: Vec<PropertyResult> = Vec::new();
    rows.extend(expectations.always.iter().map(|property| always(summary, property)));
    // The script's expected results and the built-in properties are always checked, so they may need a row even if the
    // scenario does not list them.
    let listed = |property: &str| {
        expectations.always.contains(&property)
            || summary.is_lesson(property)
            || goals().any(|(goal, _)| *goal == property)
    };
    let script = (expectations.scripted > 0).then_some(builtin::SCRIPT);
    let undecided = summary.undecided.keys().filter(|name| !summary.failures.contains_key(*name));
    let found = summary.failures.keys().chain(undecided).copied();
    let found = found.filter(|property| Some(*property) != script);
    let unasked = script.into_iter().chain(found).filter(|property| !listed(property));
    rows.extend(unasked.map(|property| always(summary, property)));
    rows.extend(goals().map(|&(property, within)| {
        let (tense, within) = (ExpectationKind::Eventually, Some(within));
        PropertyResult { tense, within, ..always(summary, property) }
    }));
    rows.extend(expectations.sometimes.iter().map(|point| sometimes(summary, point)));
    rows.extend(expectations.often.iter().map(|&(point, least)| often(summary, point, least)));
    rows.extend(expectations.violated.iter().map(|property| violated(summary, property)));
    rows.extend(summary.expected().map(|(values, found)| measured(summary, values, found)));
    rows
}

/// Returns the failures grouped by property, in the order in which the scenario lists the properties.
pub fn groups(summary: &SweepSummary) -> Vec<(&'static str, &FailingSeeds)> {
    // Skip coverage points and quantities, because one of them could have the same name as a failed property.
    let is_point = |row: &PropertyResult| {
        matches!(
            row.tense,
            ExpectationKind::Sometimes | ExpectationKind::Often | ExpectationKind::Measured
        )
    };
    let broken = |row: PropertyResult| Some((row.property, summary.failures.get(row.property)?));
    property_results(summary).into_iter().filter(|row| !is_point(row)).filter_map(broken).collect()
}

fn always(summary: &SweepSummary, property: &'static str) -> PropertyResult {
    let broken = summary.failures.get(property).map_or(0, |failures| failures.count);
    let undecided = summary.undecided.get(property).map_or(0, |undecided| undecided.count);
    let is_unproven = !summary.is_lesson(property) && summary.unproven().contains(&property);
    let runs = summary.judged.get(property).copied().filter(|_| !is_unproven).unwrap_or(0);
    let how = match (broken, undecided, runs) {
        (1.., ..) => ExpectationStatus::Broken,
        (_, 1.., _) => ExpectationStatus::Undecided,
        (_, _, 0) => ExpectationStatus::NotJudged,
        _ => ExpectationStatus::Held,
    };
    PropertyResult {
        property,
        tense: ExpectationKind::Always,
        how,
        within: None,
        runs,
        broken,
        undecided,
        times: 0,
    }
}

fn sometimes(summary: &SweepSummary, point: &'static str) -> PropertyResult {
    let reached = summary.reached.get(point).copied().unwrap_or_default();
    let how = match (reached.seeds, summary.judges_sometimes()) {
        (0, true) => ExpectationStatus::Unmet,
        (0, false) => ExpectationStatus::NotJudged,
        _ => ExpectationStatus::Held,
    };
    let (runs, times) = (reached.seeds, reached.times);
    PropertyResult { tense: ExpectationKind::Sometimes, how, runs, times, ..always(summary, point) }
}

/// Checks that enough runs reached a coverage point. If too few did, the expectation is reported as unmet only if the
/// sweep was large enough to draw that conclusion.
fn often(summary: &SweepSummary, point: &'static str, least: CoverageThreshold) -> PropertyResult {
    let row = sometimes(summary, point);
    let how = match (least.is_met(row.runs, summary.ran), summary.judges_sometimes()) {
        (true, _) => ExpectationStatus::Held,
        (false, true) => ExpectationStatus::Unmet,
        (false, false) => ExpectationStatus::NotJudged,
    };
    PropertyResult { tense: ExpectationKind::Often, how, ..row }
}

/// Checks that a measured value is in its expected range. Estimates from small sweeps are imprecise, so an out-of-range
/// value fails the expectation only if enough seeds were run.
fn measured(summary: &SweepSummary, expected: &ExpectedRange, found: &Estimate) -> PropertyResult {
    let how = match found.value() {
        Some(value) if expected.includes(value) => ExpectationStatus::Held,
        Some(_) if summary.judges_sometimes() => ExpectationStatus::Unmet,
        Some(_) | None => ExpectationStatus::NotJudged,
    };
    PropertyResult {
        tense: ExpectationKind::Measured,
        how,
        runs: summary.ran,
        ..always(summary, expected.name)
    }
}

fn violated(summary: &SweepSummary, property: &'static str) -> PropertyResult {
    let row = always(summary, property);
    let how = match row.how {
        ExpectationStatus::Broken => ExpectationStatus::Held,
        ExpectationStatus::Held => ExpectationStatus::Unmet,
        other => other,
    };
    let goals = &summary.expectations.eventually;
    let within = goals.iter().find(|(goal, _)| *goal == property).map(|&(_, within)| within);
    PropertyResult { tense: ExpectationKind::Violated, how, within, ..row }
}
