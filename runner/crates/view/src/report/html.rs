//! Generates the HTML report for one or more sweeps. The report is rendered in the browser by `html/report.js`.
//!
//! The report contains only aggregated results and a few failing runs, so its size does not depend on the number of seeds.

mod details;
mod drawn_run;
mod grid;

use anstream::adapter::strip_str;
use serde::Serialize;
use sim_run::files::file_parts::BuildInfo;
use sim_search::verdict::Verdict;
use sim_search::verdict::lines::ListLength;
use sim_text::durations::spent;

use super::scenario_report::ScenarioReport;
use super::suite::{self, SuiteReport};
use crate::document::{HtmlDocument, escaped};

pub use details::{SweepStatistics, Violations};
pub use grid::GridDetails;

const STYLES: [&str; 1] = [include_str!("html/report.css")];
const SCRIPTS: [&str; 6] = [
    include_str!("html/fault_table.js"),
    include_str!("html/over_time.js"),
    include_str!("html/operations.js"),
    include_str!("html/timelines.js"),
    include_str!("html/report.js"),
    "showAddress(readData());",
];

/// The report's data. Keep this in sync with `html/report.d.ts`.
#[derive(Serialize)]
struct ReportData<'a> {
    verdict: VerdictData,
    build: String,
    scenarios: Vec<ScenarioData<'a>>,
}

/// A verdict and its reasons, as embedded in the HTML report.
#[derive(Serialize)]
struct VerdictData {
    word: &'static str,
    headline: String,
    list: Vec<String>,
}

/// The results of one scenario, as embedded in the HTML report.
#[derive(Serialize)]
struct ScenarioData<'a> {
    path: &'a str,
    verdict: VerdictData,
    ran: &'a str,
    elapsed: String,
    /// The text version of the report, as printed in a terminal.
    text: String,
    details: Option<&'a SweepStatistics>,
    grid: Option<&'a GridDetails>,
}

pub(super) fn text(suite: &SuiteReport<'_>) -> String {
    let verdict = suite.verdict();
    let data = ReportData {
        verdict: VerdictData::of(&verdict),
        build: BuildInfo::this().to_string(),
        scenarios: suite.reports.iter().map(ScenarioData::of).collect(),
    };
    let title = match suite.reports {
        [alone] => format!("{}: {}", alone.path, verdict.kind().name()),
        reports => format!("{} scenarios: {}", reports.len(), verdict.kind().name()),
    };
    // Include a plain-text version of the report, because some CI systems serve artifacts with JavaScript disabled.
    // When JavaScript is enabled, the full report replaces this text.
    let each = suite.reports.iter().map(|report| suite::of_one(report, suite));
    let plain = each.collect::<String>() + &suite::of_all(suite);
    let body = format!("<pre id=\"plain\">{}</pre>\n", escaped(&strip_str(&plain).to_string()));
    let document = HtmlDocument {
        title: &title,
        styles: &STYLES,
        body: &body,
        scripts: &SCRIPTS,
        is_module: true,
    };
    let mut file = Vec::new();
    document.write(&data, &mut file).expect("writing to memory cannot fail");
    String::from_utf8(file).expect("all parts are UTF-8")
}

impl VerdictData {
    fn of(verdict: &Verdict) -> Self {
        Self {
            word: verdict.kind().name(),
            headline: verdict.headline(),
            list: verdict.list(ListLength::Bounded),
        }
    }
}

impl<'a> ScenarioData<'a> {
    fn of(report: &'a ScenarioReport) -> Self {
        Self {
            path: &report.path,
            verdict: VerdictData::of(&report.verdict),
            ran: &report.ran,
            elapsed: spent(report.elapsed),
            text: strip_str(&report.summary).to_string(),
            details: report.details.as_ref(),
            grid: report.grid.as_ref(),
        }
    }
}
