//! The report of a command that could not run its sweep, for example because the scenario is invalid.

use anstream::adapter::strip_str;
use serde_json::json;
use sim_core::Duration;
use sim_run::files::file_parts::BuildInfo;
use sim_run::process::stopwatch::Stopwatch;
use sim_search::verdict::{Verdict, VerdictReason, VerdictReasonKind};

use super::format::ReportFormat;
use super::human;
use super::json::SCHEMA;
use super::scenario_report::{ScenarioReport, UnmetExpectation};
use super::suite::SuiteReport;

/// Builds an inconclusive report about the input at `path`. The first line of `why` is the reason in the verdict, and
/// any further lines are details. `found` is what the part of the sweep that did run has shown.
pub fn report(
    path: &str,
    kind: VerdictReasonKind,
    why: &str,
    found: Option<VerdictReason>,
    exit_code: u8,
) -> ScenarioReport {
    let why = strip_str(why).to_string();
    let (reason, details) = why.split_once('\n').unwrap_or((&why, ""));
    let verdict =
        Verdict::inconclusive([kind.with_text(reason)].into_iter().chain(found).collect());
    let lines = details.lines().map(String::from).chain(human::verdict(&verdict, false));
    let text: String = lines.map(|line| line + "\n").collect();
    let json = json!({
        "schema": SCHEMA,
        "build": BuildInfo::this(),
        "verdict": verdict.kind().name(),
        "why": verdict.why(),
        "reasons": verdict.reasons(),
        "remarks": verdict.remarks(),
        "exit_code": exit_code,
    });
    ScenarioReport {
        facts: Vec::new(),
        path: path.into(),
        name: path.into(),
        seeds: 0,
        ran: String::from("no seeds"),
        elapsed: Duration::ZERO,
        summary: text.clone(),
        brief: text,
        json: format!("{json:#}\n"),
        broken: vec![UnmetExpectation { line: 1, title: verdict.kind().name().into(), text: why }],
        details: None,
        grid: None,
        table: None,
        verdict,
    }
}

/// Formats a file that contains only this report.
pub fn text(report: ScenarioReport, format: ReportFormat) -> String {
    format.text(&SuiteReport {
        reports: &[report],
        scenarios: 1,
        is_quiet: false,
        is_verbose: false,
        elapsed: Duration::ZERO,
        date: Stopwatch::start().date(),
    })
}
