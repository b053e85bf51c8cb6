//! The result of running one scenario, already rendered in every report format. The scenario may be a single sweep or a
//! matrix of sweeps.

use sim_core::Duration;
use sim_run::catalogue::Catalogue;
use sim_scenario::lines::line_of;
use sim_search::budget::Deadline;
use sim_search::verdict::property_results::{groups, property_results};
use sim_search::verdict::tally::violation_sentence;
use sim_search::verdict::{Verdict, VerdictKind};

use super::cell_report::CellReport;
use super::html::{GridDetails, SweepStatistics};
use super::json::JsonSweepReport;
use super::{ExecutionDetails, SweepReport, human};

/// Selects the optional parts of a sweep's report.
#[derive(Clone, Copy)]
pub struct ReportOptions<'a> {
    /// Whether the terminal report includes the totals, and a row for each property.
    pub is_verbose: bool,
    /// The number of failing runs that the HTML report may draw. Each of them is run again.
    pub drawn_runs: usize,
    /// When the drawing of those runs must stop, if the command has a budget.
    pub deadline: Option<Deadline<'a>>,
    /// The available protocols, which describe the properties and flaws of a drawn run.
    pub catalogue: &'a Catalogue,
}

/// The result of a scenario.
pub struct ScenarioReport {
    /// The scenario's path or built-in name, as the user typed it.
    pub path: String,
    /// The scenario's name, which is also the name of its results folder.
    pub name: String,
    /// The verdict, with its reasons.
    pub verdict: Verdict,
    /// The number of seeds that ran.
    pub seeds: u64,
    /// A description of the seeds that ran, including their range.
    pub ran: String,
    /// The elapsed wall-clock time.
    pub elapsed: Duration,
    /// The full terminal report, which is printed when this is the only scenario being run.
    pub summary: String,
    /// A short terminal report with only the violations and the verdict.
    pub brief: String,
    /// The lines that say how the system did.
    pub facts: Vec<super::facts::Fact>,
    /// The JSON report, with a trailing newline.
    pub json: String,
    /// The expectations that were not met.
    pub broken: Vec<UnmetExpectation>,
    /// The statistics for the HTML report. This is `None` for a scenario matrix.
    pub details: Option<SweepStatistics>,
    /// The tables and plots for the HTML report of a scenario matrix.
    pub grid: Option<GridDetails>,
    /// The rows, if the scenario has `faults: each`.
    pub table: Option<TableReport>,
}

/// The rows of `faults: each`, for the reports that CI shows.
pub struct TableReport {
    /// The table, as the terminal shows it.
    pub text: String,
    /// The rows that have run.
    pub rows: Vec<CellReport>,
    /// The labels of the remaining rows.
    pub not_run: Vec<String>,
}

impl ScenarioReport {
    /// Renders the result of a sweep. `written` is the text of the scenario before any overrides were applied, and
    /// `seeds` describes the seeds that were run.
    pub fn of_sweep(
        report: SweepReport<'_>,
        session: &ExecutionDetails<'_>,
        written: &str,
        seeds: String,
        options: ReportOptions<'_>,
    ) -> serde_json::Result<Self> {
        let summary = report.summary;
        let json = serde_json::to_string_pretty(
            &JsonSweepReport::new(&report).with_session(&report, session),
        )?;
        Ok(Self {
            path: report.path.into(),
            name: report.name.into(),
            seeds: summary.ran,
            ran: match summary.failures.keys().any(|property| summary.is_lesson(property)) {
                true => format!("violated as expected, {seeds}"),
                false => seeds,
            },
            elapsed: session.elapsed,
            summary: human::summary(&report, session, options.is_verbose),
            brief: human::brief(&report, session, options.is_verbose),
            facts: super::facts::of_sweep(summary),
            json: json + "\n",
            broken: broken(&report, session, written),
            details: Some(SweepStatistics::of(&report, session, options)),
            grid: None,
            table: None,
            verdict: report.verdict,
        })
    }
}

/// An expectation that was not met.
#[derive(Clone, Debug)]
pub struct UnmetExpectation {
    /// The 1-based line of the expectation in the scenario file.
    pub line: usize,
    /// A one-line summary of what went wrong.
    pub title: String,
    /// The full explanation of what went wrong, which may span several lines.
    pub text: String,
}

/// Returns the expectations that a sweep did not meet. `written` must be the original text of the scenario, because
/// applying overrides can change its line numbers.
pub fn broken(
    report: &SweepReport<'_>,
    session: &ExecutionDetails<'_>,
    written: &str,
) -> Vec<UnmetExpectation> {
    let summary = report.summary;
    let mut broken = Vec::new();
    for (property, _) in groups(summary) {
        let Some(shown) = summary.shown(property).filter(|_| !summary.is_lesson(property)) else {
            continue;
        };
        let mut text: Vec<String> = human::example(shown);
        text.push(session.replay(report, shown.seed));
        broken.push(UnmetExpectation {
            line: line_of(written, property),
            title: violation_sentence(summary, property),
            text: text.iter().map(|line| line.trim()).collect::<Vec<_>>().join("\n"),
        });
    }
    let title = || report.verdict.kind().name().to_owned();
    match report.verdict.kind() {
        VerdictKind::Passed | VerdictKind::Failed => {}
        VerdictKind::Unmet => {
            let unmet = summary.unmet(&property_results(summary)).into_iter();
            let unmet = unmet.map(|(name, text)| (line_of(written, name), text));
            broken.extend(unmet.map(|(line, text)| UnmetExpectation {
                line,
                title: title(),
                text,
            }));
        }
        VerdictKind::Inconclusive | VerdictKind::Interrupted => {
            let mut text = report.verdict.why();
            text.extend(summary.undecided_seed().map(|seed| session.replay(report, seed)));
            let line = line_of(written, "expect");
            broken.push(UnmetExpectation { line, title: title(), text: text.join("\n") });
        }
    }
    broken
}
