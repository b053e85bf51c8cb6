//! The sections of the terminal report that show the result of each property and the measured quantities.

use anstyle::Style;
use sim_core::check::builtin;

use super::{INDENT, paragraph};
use crate::report::figures::EstimateReport;
use crate::report::tally::Tally;
use crate::terminal::{BAD, DOUBTFUL};
use sim_record::checklist::CheckStatus;
use sim_record::measure::QuantityKind;
use sim_record::property_results::{ExpectationKind, PropertyResult, property_results};
use sim_record::summary::SweepSummary;
use sim_text::table::{Cell, aligned};
use sim_text::words::{WIDTH, grouped, many};

/// Formats a table with the result of each property that the scenario checks.
pub(super) fn properties(summary: &SweepSummary, invariants: &[&str]) -> Vec<String> {
    let results = property_results(summary);
    let names: Vec<String> = results.iter().map(|row| name_of(row, summary)).collect();
    let widest = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
    let room = WIDTH.saturating_sub(INDENT + widest + 2);
    let (mut rows, mut notes, mut before) = (Vec::new(), Vec::new(), None);
    for (index, (row, name)) in results.iter().zip(names).enumerate() {
        let label =
            if before.replace(row.tense) == Some(row.tense) { "" } else { row.tense.name() };
        // Pad the label column, so that this table lines up with the next section.
        let mut heading = [Cell::from(label).at_least(INDENT - 2), name.into()];
        let cells = match Tally::of(row, summary) {
            Some(tally) => fitted(property_result(row, tally, summary, invariants), room),
            None => vec![expectation_result(row, summary)],
        };
        for cell in cells {
            let [label, name] = std::mem::take(&mut heading);
            rows.push([label, name, cell]);
        }
        let note = why_partly_checked(row, summary);
        if results[index + 1..].iter().all(|later| why_partly_checked(later, summary) != note) {
            notes.extend(note.map(|note| (rows.len(), note)));
        }
    }
    let mut lines = aligned(&rows);
    for (line, note) in notes.into_iter().rev() {
        lines.insert(line, format!("{:INDENT$}({note})", ""));
    }
    lines
}

fn name_of(row: &PropertyResult, summary: &SweepSummary) -> String {
    let name = summary.renames().expectation(row.property);
    match (row.within, row.tense) {
        (Some(within), _) => format!("{name} within {within}"),
        (None, ExpectationKind::Measured) => format!("{name} {}", summary.compared(row.property).0),
        (None, ExpectationKind::Often) => format!("{name} in {}", summary.least(row.property)),
        (None, _) if name == builtin::SCRIPT => "script expectations".into(),
        (None, _) => name.into(),
    }
}

/// Explains why some runs of a sweep without violations did not check a property.
fn why_partly_checked(row: &PropertyResult, summary: &SweepSummary) -> Option<&'static str> {
    let why = match row.tense {
        ExpectationKind::Eventually => "only runs that end in a long fault-free period check this",
        ExpectationKind::Always => "only complete runs with a reply check the client history",
        _ => return None,
    };
    let is_partly_checked = row.status == CheckStatus::Held && row.runs < summary.ran;
    (is_partly_checked && summary.broken_runs() == 0).then_some(why)
}

/// Joins phrases into one cell, or returns a cell for each if they need more than `room` columns.
fn fitted((phrases, style): (Vec<String>, Style), room: usize) -> Vec<Cell> {
    let separator = if phrases.join(", ").len() <= room { ", " } else { ",\n" };
    phrases.join(separator).lines().map(|line| Cell::styled(line, style)).collect()
}

/// Describes the result of a property, such as `held in 100 runs`.
fn property_result(
    row: &PropertyResult,
    tally: Tally,
    summary: &SweepSummary,
    invariants: &[&str],
) -> (Vec<String>, Style) {
    let mut phrases = tally.phrases();
    let style = match row.status {
        CheckStatus::Held => {
            if row.tense == ExpectationKind::Violated {
                phrases[0].push_str(", as expected");
            }
            Style::new()
        }
        CheckStatus::Violated => {
            phrases[0] = format!("VIOLATED in {}", tally.share());
            BAD
        }
        CheckStatus::Unmet(_) => {
            phrases[0] = format!("NOT VIOLATED in {}", many(row.runs, "run"));
            BAD
        }
        CheckStatus::NotChecked(_) if row.undecided > 0 => {
            phrases.push(format!("of which {} UNDECIDED", grouped(row.undecided)));
            DOUBTFUL
        }
        // Every run ended early because a different property was violated. If this property is an invariant, it held
        // until then, but that is not enough evidence to report it as passed.
        _ if summary.broken_runs() == summary.ran && summary.ran > 0 => {
            phrases[0] = String::from(match row.property {
                property if invariants.contains(&property) => {
                    "no violation before the runs stopped"
                }
                builtin::SCRIPT => "unfinished: another property failed",
                _ => "not checked: another property failed",
            });
            Style::new()
        }
        CheckStatus::NotChecked(_) | CheckStatus::Exempt(_) => {
            phrases[0] = format!("NOT CHECKED in {}", many(summary.ran, "run"));
            DOUBTFUL
        }
    };
    (phrases, style)
}

/// Formats the result of a coverage point or a quantity.
fn expectation_result(row: &PropertyResult, summary: &SweepSummary) -> Cell {
    let runs = many(row.runs, "run");
    let of = many(summary.ran, "run");
    match (row.tense, &row.status) {
        (ExpectationKind::Measured, status) => {
            let (_, value) = summary.compared(row.property);
            match status {
                CheckStatus::Unmet(_) => Cell::styled(format!("OUT OF RANGE: {value}"), BAD),
                CheckStatus::Held => format!("in range: {value}").into(),
                _ if value.is_empty() => Cell::styled("NEVER MEASURED", DOUBTFUL),
                _ => {
                    let enough = grouped(summary.expectations.enough_seeds);
                    Cell::styled(format!("{value}: OUT OF RANGE, run {enough} seeds"), DOUBTFUL)
                }
            }
        }
        (ExpectationKind::Often, CheckStatus::Unmet(_)) => {
            Cell::styled(format!("REACHED IN ONLY {runs}"), BAD)
        }
        (ExpectationKind::Sometimes | ExpectationKind::Often, CheckStatus::Held) => {
            let times = if row.times == 1 { "once".into() } else { many(row.times, "time") };
            format!("reached in {} of {of} ({times})", grouped(row.runs)).into()
        }
        (ExpectationKind::Sometimes, CheckStatus::Unmet(_)) => {
            Cell::styled(format!("NEVER REACHED in {of}"), BAD)
        }
        (ExpectationKind::Often, _) => {
            let enough = grouped(summary.expectations.enough_seeds);
            format!("only {runs} (enforced with {enough}+ seeds)").into()
        }
        _ => {
            let enough = grouped(summary.expectations.enough_seeds);
            format!("not reached (an error with {enough}+ seeds)").into()
        }
    }
}

/// Formats the measured quantities and any theoretical predictions.
pub(super) fn measured(summary: &SweepSummary) -> Vec<String> {
    let (mut rows, mut lengths): (Vec<[Cell; 4]>, Vec<String>) = (Vec::new(), Vec::new());
    for figures in summary.estimates.iter().map(EstimateReport::of) {
        let label = Cell::from(if rows.is_empty() { "measured" } else { "" }).at_least(INDENT - 2);
        let (name, shown) = (summary.renames().point(figures.name), figures.shown());
        let interval =
            shown.interval.map(|interval| format!("(95% CI: {interval})")).unwrap_or_default();
        rows.push([label, name.into(), shown.value.into(), interval.into()]);
        if let Some((source, law)) = figures.law.map(|law| law.source).zip(shown.law) {
            let sigmas = shown.sigmas.unwrap_or_default();
            rows.push(["".into(), format!("  {source}").into(), law.into(), sigmas.into()]);
        }
        let Some([p50, p99, all]) = shown.lengths else { continue };
        let what =
            if figures.sort == QuantityKind::Point { " first reached at" } else { " distribution" };
        let p50 = format!("{}{what}: p50 {p50}", name);
        lengths.extend(paragraph("", &[p50, format!("p99 {p99}"), format!("max {all}")]));
    }
    let mut lines = aligned(&rows);
    lines.extend(lengths);
    if !lines.is_empty() {
        lines.push(String::new());
    }
    lines
}
