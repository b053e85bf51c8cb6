//! The sections of the terminal report that show the result of each property and the measured quantities.

use std::collections::BTreeMap;

use anstyle::Style;
use sim_core::internal::check::builtin;
use sim_run::measures::measure::QuantityKind;
use sim_search::verdict::checklist::CheckStatus;
use sim_search::verdict::property_results::{ExpectationKind, ExpectationResult, property_results};
use sim_search::verdict::summary::SweepSummary;
use sim_search::verdict::tally::Tally;
use sim_search::verdict::{VerdictKind, VerdictReasonKind};
use sim_text::table::{Cell, aligned};
use sim_text::words::{WIDTH, grouped, many};

use super::layout::{Layout, columns};
use super::{INDENT, labelled, paragraph};
use crate::report::SweepReport;
use crate::report::figures::EstimateReport;
use crate::terminal::{BAD, DOUBTFUL};

/// Formats the result of each expectation. Unless the report is verbose, those with the same result share a line.
pub(super) fn properties(report: &SweepReport<'_>, layout: Layout) -> Vec<String> {
    let (summary, invariants) = (report.summary, report.prepared.invariants());
    let results = property_results(summary);
    if layout.is_verbose {
        return table(&results, summary, &invariants);
    }
    // The verdict has the tally of a single violated property, unless it has a different problem to report.
    let is_in_verdict = |row: &ExpectationResult| {
        let is_decided = matches!(report.verdict.kind(), VerdictKind::Passed | VerdictKind::Failed);
        is_decided
            && summary.failures.len() == 1
            && row.broken > 0
            && Tally::of(row, summary).is_some()
    };
    // A failure ends runs early, so the coverage points that they reached mean little.
    let is_irrelevant = |row: &ExpectationResult| {
        summary.has_failed()
            && matches!(row.kind, ExpectationKind::Sometimes | ExpectationKind::Often)
    };
    let (mut own_rows, mut shared) = (Vec::new(), BTreeMap::<SharedResult, Vec<String>>::new());
    for row in results {
        match SharedResult::of(&row, summary, &invariants) {
            Some(result) => shared.entry(result).or_default().push(name_of(&row, summary)),
            None if is_in_verdict(&row) || is_irrelevant(&row) => {}
            None => own_rows.push(row),
        }
    }
    let shared =
        shared.into_iter().flat_map(|(result, names)| result.describe(&names, summary, layout));
    shared.chain(table(&own_rows, summary, &invariants)).collect()
}

/// A result that needs no row of its own, in the order in which the report lists them.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum SharedResult {
    /// The property held in every run that checked it. `reasons` says why the others did not.
    Held { unchecked: u64, reasons: Vec<String> },
    /// The property held in a sweep that failed, where one line is enough for all such properties.
    HeldInFailedSweep,
    /// The invariant held in every run until another property failed.
    Unfinished,
    /// Another property failed in every run before this one could be checked.
    Preempted,
    /// No run of a failed sweep checked the property, not even those that passed.
    Unchecked,
}

impl SharedResult {
    fn of(row: &ExpectationResult, summary: &SweepSummary, invariants: &[&str]) -> Option<Self> {
        use ExpectationKind::{Always, Eventually};
        let all_failed = summary.ran > 0 && summary.broken_runs() == summary.ran;
        Some(match (row.kind, &row.status) {
            (Always | Eventually, CheckStatus::Held) if summary.has_failed() => {
                Self::HeldInFailedSweep
            }
            (Always | Eventually, CheckStatus::Held) => Self::Held {
                unchecked: summary.ran.saturating_sub(row.runs),
                reasons: why_partly_checked(row, summary),
            },
            (Always | Eventually, CheckStatus::NotChecked(_) | CheckStatus::Exempt(_))
                if all_failed =>
            {
                if invariants.contains(&row.property) {
                    Self::Unfinished
                } else {
                    Self::Preempted
                }
            }
            (Always | Eventually, CheckStatus::NotChecked(_) | CheckStatus::Exempt(_))
                if summary.has_failed() && row.undecided == 0 =>
            {
                Self::Unchecked
            }
            _ => return None,
        })
    }

    fn describe(self, names: &[String], summary: &SweepSummary, layout: Layout) -> Vec<String> {
        let list = |label, lead: &str| {
            let text = format!("{lead}{}", names.join(", "));
            let mut items = names.to_vec();
            items[0].insert_str(0, lead);
            // Keep a name such as `reply within 2s` on one line, if the first one leaves room for its comma.
            if INDENT + columns(&items[0]) < WIDTH {
                paragraph(label, &items)
            } else {
                labelled(label, &text)
            }
        };
        let held = |lead: &str, may_wrap: bool| match list("held", lead) {
            lines if may_wrap || lines.len() == 1 || names.len() == 1 => lines,
            _ => labelled("held", &format!("{lead}{} properties (see --verbose)", names.len())),
        };
        match self {
            Self::Held { unchecked, reasons } => {
                let runs = many(summary.ran - unchecked, "run");
                let lead = match unchecked {
                    0 => format!("in {runs}: "),
                    _ => format!("in {runs}, not checked in {}: ", grouped(unchecked)),
                };
                let mut lines = held(&lead, layout.names_results);
                lines.extend(reasons);
                lines
            }
            Self::HeldInFailedSweep => held("wherever checked: ", false),
            Self::Unfinished => list("unfinished", "no violation before the runs stopped: "),
            Self::Preempted => list("not checked", "because another property failed: "),
            Self::Unchecked => list("not checked", "in any run: "),
        }
    }
}

/// Formats a table with a row for each result.
fn table(
    results: &[ExpectationResult],
    summary: &SweepSummary,
    invariants: &[&str],
) -> Vec<String> {
    let names: Vec<String> = results.iter().map(|row| name_of(row, summary)).collect();
    let widest = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
    let room = WIDTH.saturating_sub(INDENT + widest + 2);
    let (mut rows, mut notes, mut before) = (Vec::new(), Vec::new(), None);
    for (index, (row, name)) in results.iter().zip(names).enumerate() {
        let label = if before.replace(row.kind) == Some(row.kind) { "" } else { row.kind.name() };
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
        if results.get(index + 1).is_none_or(|later| why_partly_checked(later, summary) != note) {
            notes.extend(note.into_iter().map(|line| (rows.len(), line)));
        }
    }
    let mut lines = aligned(&rows);
    for (line, note) in notes.into_iter().rev() {
        lines.insert(line, note);
    }
    lines.into_iter().flat_map(narrowed).collect()
}

/// Makes a row of a table fit, by removing the padding before its last cell or moving that cell to the next line.
fn narrowed(row: String) -> Vec<String> {
    let Some((start, last)) = row.rsplit_once("  ").filter(|_| columns(&row) > WIDTH) else {
        return vec![row];
    };
    let (start, room) = (start.trim_end(), WIDTH.saturating_sub(columns(last)));
    match columns(start) + 2 <= room {
        true => vec![format!("{start:room$}{last}")],
        false => vec![start.into(), format!("{:INDENT$}  {last}", "")],
    }
}

fn name_of(row: &ExpectationResult, summary: &SweepSummary) -> String {
    let name = row.property;
    match (row.within, row.kind) {
        (Some(within), _) => format!("{name} within {within}"),
        (None, ExpectationKind::Measured) => format!("{name} {}", summary.compared(row.property).0),
        (None, ExpectationKind::Often) => format!("{name} in {}", summary.least(row.property)),
        (None, _) if name == builtin::SCRIPT => "script expectations".into(),
        (None, _) => name.into(),
    }
}

/// Formats what a property that held has left out: its exemptions, and the reasons why some runs did not check it.
/// Violations have a section of their own.
fn why_partly_checked(row: &ExpectationResult, summary: &SweepSummary) -> Vec<String> {
    if row.status != CheckStatus::Held || row.broken > 0 || summary.has_failed() {
        return Vec::new();
    }
    let groups = summary.unchecked_runs(row).into_iter();
    let groups = groups.filter(|group| group.kind != VerdictReasonKind::OtherViolation);
    let exemptions = summary.exemptions();
    let exempt = (row.property == builtin::STATE_IS_RESTORED && !exemptions.is_empty())
        .then(|| format!("except for {}", exemptions.join(", ")));
    let notes = exempt.into_iter().chain(groups.map(|group| group.describe()));
    notes.flat_map(|note| labelled("", &format!("({note})"))).collect()
}

/// Joins phrases into one cell, or returns a cell for each if they need more than `room` columns.
fn fitted((phrases, style): (Vec<String>, Style), room: usize) -> Vec<Cell> {
    let separator = if phrases.join(", ").len() <= room { ", " } else { ",\n" };
    phrases.join(separator).lines().map(|line| Cell::styled(line, style)).collect()
}

/// Describes the result of a property, such as `held in 100 runs`.
fn property_result(
    row: &ExpectationResult,
    tally: Tally,
    summary: &SweepSummary,
    invariants: &[&str],
) -> (Vec<String>, Style) {
    let mut phrases = tally.phrases();
    let style = match row.status {
        CheckStatus::Held => {
            if row.kind == ExpectationKind::Violated {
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
        CheckStatus::NotChecked(_) if row.runs > 0 => {
            phrases.push(String::from("NOT CHECKED under faults"));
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
fn expectation_result(row: &ExpectationResult, summary: &SweepSummary) -> Cell {
    let runs = many(row.runs, "run");
    let of = many(summary.ran, "run");
    match (row.kind, &row.status) {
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
        let (name, shown) = (figures.name, figures.shown());
        let interval =
            shown.interval.map(|interval| format!("(95% CI: {interval})")).unwrap_or_default();
        rows.push([label, name.into(), shown.value.into(), interval.into()]);
        if let Some((source, prediction)) =
            figures.prediction.map(|prediction| prediction.source).zip(shown.prediction)
        {
            let sigmas = shown.sigmas.unwrap_or_default();
            rows.push(["".into(), format!("  {source}").into(), prediction.into(), sigmas.into()]);
        }
        let Some([p50, p99, all]) = shown.lengths else { continue };
        let what =
            if figures.sort == QuantityKind::Point { " first reached at" } else { " distribution" };
        let p50 = format!("{}{what}: p50 {p50}", name);
        lengths.extend(paragraph("", &[p50, format!("p99 {p99}"), format!("max {all}")]));
    }
    let mut lines = aligned(&rows);
    lines.extend(lengths);
    lines
}
