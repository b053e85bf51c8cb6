//! The report formats of `sim run`.

use anstream::adapter::strip_str;

use super::scenario_report::ScenarioReport;
use super::suite::SuiteReport;
use super::{github, html, junit, markdown, suite};
use sim_text::outputs;

/// A report format.
#[derive(Clone, Copy, PartialEq, Eq, Debug, clap::ValueEnum)]
pub enum ReportFormat {
    /// A human-readable summary
    Human,
    /// A JSON object for each scenario
    Json,
    /// JUnit XML, with one test case per scenario
    Junit,
    /// The human-readable summary, plus GitHub Actions annotations that mark each failed expectation
    Github,
    /// A Markdown report for a CI job summary. It is appended to the file
    Markdown,
    /// A self-contained HTML report, with charts of success rate and latency over simulated time
    Html,
}

impl ReportFormat {
    /// The [origin](outputs) of files in this format.
    pub const fn origin(self) -> &'static str {
        match self {
            Self::Human | Self::Github => "text report",
            Self::Json => "json report",
            Self::Junit => "junit report",
            Self::Markdown => "markdown report",
            Self::Html => outputs::HTML,
        }
    }

    /// Formats the output that is printed each time a scenario finishes.
    pub fn of_one(self, report: &ScenarioReport, among: &SuiteReport<'_>) -> String {
        match self {
            Self::Human => suite::of_one(report, among),
            Self::Github => {
                github::plain(&suite::of_one(report, among)) + &github::annotations(report)
            }
            Self::Json => report.json.clone(),
            Self::Junit | Self::Markdown | Self::Html => String::new(),
        }
    }

    /// Formats the output that is printed after all scenarios have finished.
    pub fn of_all(self, suite: &SuiteReport<'_>) -> String {
        match self {
            Self::Human => suite::of_all(suite),
            Self::Github => github::plain(&suite::of_all(suite)),
            Self::Json => String::new(),
            Self::Junit => junit::text(suite),
            Self::Markdown => markdown::text(suite),
            Self::Html => html::text(suite),
        }
    }

    /// Formats the complete report without colour codes, so that it can be written to a file.
    pub fn text(self, suite: &SuiteReport<'_>) -> String {
        let each = suite.reports.iter().map(|report| self.of_one(report, suite));
        strip_str(&(each.collect::<String>() + &self.of_all(suite))).to_string()
    }
}
