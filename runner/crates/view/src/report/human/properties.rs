//! The sections of the terminal report that show the result of each property and the measured quantities.

use sim_core::check::builtin;

use super::{INDENT, paragraph};
use crate::report::figures::EstimateReport;
use crate::terminal::{BAD, DOUBTFUL};
use sim_record::measure::QuantityKind;
use sim_record::property_results::{
    ExpectationKind, ExpectationStatus, PropertyResult, property_results,
};
use sim_record::summary::SweepSummary;
use sim_text::table::{Cell, aligned};
use sim_text::words::{grouped, many};

/// Formats a table with the result of each property that the scenario checks.
pub(super) fn properties(summary: &SweepSummary, invariants: &[&str]) -> Vec<String> {
    let mut before = None;
    let row = |row: &PropertyResult| {
        let label =
            if before.replace(row.tense) == Some(row.tense) { "" } else { row.tense.name() };
        let name = match row.within {
            Some(within) => format!("{} within {within}", row.property),
            None if row.tense == ExpectationKind::Measured => {
                format!("{} {}", row.property, summary.compared(row.property).0)
            }
            None if row.tense == ExpectationKind::Often => {
                format!("{} in {}", row.property, summary.least(row.property))
            }
            None if row.property == builtin::SCRIPT => "script expectations".into(),
            None => row.property.into(),
        };
        [
            format!("{label:INDENT$}").trim_end().into(),
            name.into(),
            result_cell(row, summary, invariants),
        ]
    };
    let mut rows: Vec<[Cell; 3]> = property_results(summary).iter().map(row).collect();
    if let Some(row) = rows.first_mut() {
        // Pad the label column, so that this table lines up with the next section.
        let label = std::mem::take(&mut row[0]);
        row[0] = label.at_least(INDENT - 2);
    }
    let mut lines = aligned(&rows);
    if summary.broken_runs() > 0 {
        return lines;
    }
    let results = property_results(summary);
    // Insert the lower note first, so that the index of the upper one stays valid.
    for (kind, why) in [
        (
            ExpectationKind::Eventually,
            "(only runs that end in a long fault-free period check this)",
        ),
        (ExpectationKind::Always, "(only complete runs with a reply check the client history)"),
    ] {
        let is_partly_checked = |row: &PropertyResult| {
            row.tense == kind && row.how == ExpectationStatus::Held && row.runs < summary.ran
        };
        if let Some(last) = results.iter().rposition(is_partly_checked) {
            lines.insert(last + 1, format!("{:INDENT$}{why}", ""));
        }
    }
    lines
}

/// Formats the result of one property, such as `held in 100 runs`.
fn result_cell(row: &PropertyResult, summary: &SweepSummary, invariants: &[&str]) -> Cell {
    let runs = many(row.runs, "run");
    let of = many(summary.ran, "run");
    let broken = grouped(row.broken);
    match (row.tense, row.how) {
        (ExpectationKind::Violated, ExpectationStatus::Held) => {
            format!("violated in {broken} of {of}, as expected").into()
        }
        (ExpectationKind::Violated, ExpectationStatus::Unmet) => {
            Cell::styled(format!("NOT VIOLATED in {of}"), BAD)
        }
        (_, ExpectationStatus::Broken) => {
            Cell::styled(format!("VIOLATED in {broken} of {of}"), BAD)
        }
        (ExpectationKind::Measured, how) => {
            let (_, value) = summary.compared(row.property);
            match how {
                ExpectationStatus::Unmet => Cell::styled(format!("OUT OF RANGE: {value}"), BAD),
                ExpectationStatus::Held => format!("in range: {value}").into(),
                _ if value.is_empty() => Cell::styled("NEVER MEASURED", DOUBTFUL),
                _ => {
                    let enough = grouped(summary.expectations.enough_seeds);
                    Cell::styled(format!("{value}: OUT OF RANGE, run {enough} seeds"), DOUBTFUL)
                }
            }
        }
        (ExpectationKind::Often, ExpectationStatus::Unmet) => {
            Cell::styled(format!("REACHED IN ONLY {runs}"), BAD)
        }
        (ExpectationKind::Sometimes | ExpectationKind::Often, ExpectationStatus::Held) => {
            let times = if row.times == 1 { "once".into() } else { many(row.times, "time") };
            format!("reached in {} of {of} ({times})", grouped(row.runs)).into()
        }
        (ExpectationKind::Sometimes, ExpectationStatus::Unmet) => {
            Cell::styled(format!("NEVER REACHED in {of}"), BAD)
        }
        (ExpectationKind::Often, _) => {
            let enough = grouped(summary.expectations.enough_seeds);
            format!("only {runs} (enforced with {enough}+ seeds)").into()
        }
        (ExpectationKind::Sometimes, _) => {
            let enough = grouped(summary.expectations.enough_seeds);
            format!("not reached (an error with {enough}+ seeds)").into()
        }
        (_, ExpectationStatus::Undecided) => {
            let undecided = many(row.undecided, "run");
            Cell::styled(
                format!("UNDECIDED in {undecided}, held in {}", grouped(row.runs)),
                DOUBTFUL,
            )
        }
        // Every run ended early because a different property was violated. If this property is an invariant, it held
        // until then, but that is not enough evidence to report it as passed.
        (_, ExpectationStatus::NotJudged)
            if summary.broken_runs() == summary.ran && summary.ran > 0 =>
        {
            match row.property {
                property if invariants.contains(&property) => {
                    "no violation before the runs stopped"
                }
                builtin::SCRIPT => "unfinished: another property failed",
                _ => "not checked: another property failed",
            }
            .into()
        }
        (_, ExpectationStatus::NotJudged) => Cell::styled("NEVER CHECKED", DOUBTFUL),
        (kind, _)
            if row.runs < summary.ran
                && (kind == ExpectationKind::Eventually || summary.broken_runs() == 0) =>
        {
            let others = grouped(summary.ran - row.runs);
            format!("held in {runs}, not checked in {others}").into()
        }
        _ => format!("held in {runs}").into(),
    }
}

/// Formats the measured quantities and any theoretical predictions.
pub(super) fn measured(summary: &SweepSummary) -> Vec<String> {
    let (mut rows, mut lengths): (Vec<[Cell; 4]>, Vec<String>) = (Vec::new(), Vec::new());
    for figures in summary.estimates.iter().map(EstimateReport::of) {
        let label = Cell::from(if rows.is_empty() { "measured" } else { "" }).at_least(INDENT - 2);
        let shown = figures.shown();
        let interval =
            shown.interval.map(|interval| format!("(95% CI: {interval})")).unwrap_or_default();
        rows.push([label, figures.name.into(), shown.value.into(), interval.into()]);
        if let Some((source, law)) = figures.law.map(|law| law.source).zip(shown.law) {
            let sigmas = shown.sigmas.unwrap_or_default();
            rows.push(["".into(), format!("  {source}").into(), law.into(), sigmas.into()]);
        }
        let Some([p50, p99, all]) = shown.lengths else { continue };
        let what =
            if figures.sort == QuantityKind::Point { " first reached at" } else { " distribution" };
        let p50 = format!("{}{what}: p50 {p50}", figures.name);
        lengths.extend(paragraph("", &[p50, format!("p99 {p99}"), format!("max {all}")]));
    }
    let mut lines = aligned(&rows);
    lines.extend(lengths);
    if !lines.is_empty() {
        lines.push(String::new());
    }
    lines
}
