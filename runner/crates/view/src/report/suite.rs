//! The terminal report for a suite of scenarios. It prints one line as each scenario finishes, and ends with the
//! failures, the slowest scenarios and an overall verdict.

use std::cmp::Reverse;

use sim_core::Duration;
use sim_search::verdict::lines::{ListLength, remark_entries, wrapped_entry};
use sim_search::verdict::{Verdict, VerdictKind};
use sim_text::durations::spent;
use sim_text::paths::visible;
use sim_text::words::{WIDTH, many};

use super::human::{paragraph, verdict, word};
use super::scenario_report::ScenarioReport;

/// The results of all scenarios in one invocation of `sim run`.
pub struct SuiteReport<'a> {
    /// The results of the scenarios that have finished so far.
    pub reports: &'a [ScenarioReport],
    /// The total number of scenarios, including those that have not run yet.
    pub scenarios: usize,
    /// Whether to hide progress output and the results of passing scenarios.
    pub is_quiet: bool,
    /// Whether to print the full report of every scenario.
    pub is_verbose: bool,
    /// The elapsed wall-clock time.
    pub elapsed: Duration,
    /// The date and time at which the suite started.
    pub date: String,
}

impl SuiteReport<'_> {
    /// Returns the overall verdict for the suite.
    pub fn verdict(&self) -> Verdict {
        match self.reports {
            [alone] if self.scenarios == 1 => alone.verdict.clone(),
            reports => {
                let verdicts: Vec<_> = reports
                    .iter()
                    .map(|report| (visible(&report.path).to_string(), &report.verdict))
                    .collect();
                Verdict::combine(&verdicts, self.scenarios, "scenario")
            }
        }
    }

    /// The scenarios that did not pass.
    pub(crate) fn failed(&self) -> impl Iterator<Item = &ScenarioReport> {
        self.reports.iter().filter(|report| report.verdict.kind() != VerdictKind::Passed)
    }

    /// Summarises the size of the suite, as in `12 scenarios, 6,000 seeds in 1min 02s`.
    pub(crate) fn size(&self) -> String {
        let seeds = self.reports.iter().map(|report| report.seeds).sum();
        let scenarios = many(self.reports.len() as u64, "scenario");
        format!("{scenarios}, {} in {}", many(seeds, "seed"), spent(self.elapsed))
    }

    /// Returns a description of each of the slowest scenarios, including how long it took.
    pub(crate) fn slowest(&self) -> Vec<String> {
        const NAMED: usize = 3;
        let mut reports: Vec<&ScenarioReport> = self.reports.iter().collect();
        reports.sort_by_key(|report| Reverse(report.elapsed));
        let slowest = reports.into_iter().take(NAMED);
        slowest
            .map(|report| format!("{} {}", visible(&report.path), spent(report.elapsed)))
            .collect()
    }
}

/// Formats the result of one scenario. This is a full report if it is the only scenario in the suite, and a status line
/// otherwise.
pub(super) fn of_one(report: &ScenarioReport, among: &SuiteReport<'_>) -> String {
    match among {
        SuiteReport { scenarios: 1, is_quiet: true, .. } if report.details.is_some() => {
            report.brief.clone()
        }
        SuiteReport { scenarios: 1, .. } => report.summary.clone(),
        SuiteReport { is_verbose: true, .. } => format!("\n{}", report.summary),
        SuiteReport { is_quiet: true, .. } if report.verdict.kind() == VerdictKind::Passed => {
            String::new()
        }
        _ => {
            let (word, style) = word(report.verdict.kind());
            let ScenarioReport { path, ran, elapsed, .. } = report;
            let path = visible(path);
            let ran = format!("{ran} in {}", spent(*elapsed));
            let fits = 14 + path.chars().count() + 2 + ran.chars().count() <= WIDTH;
            let gap = if fits { " ".into() } else { format!("\n{:14}", "") };
            let line = format!("{style}{word:12}{style:#}  {path}:{gap}{ran}\n");
            let line = report.facts.iter().fold(line, |text, it| text + &it.indented() + "\n");
            // `Unmet` and `Inconclusive` alone do not say what went wrong.
            let notes = match report.verdict.kind() {
                VerdictKind::Unmet | VerdictKind::Inconclusive => vec![report.verdict.headline()],
                _ => remark_entries(report.verdict.remarks(), ListLength::Bounded),
            };
            let notes = notes.iter().flat_map(|note| wrapped_entry(note, WIDTH - 14));
            notes.fold(line, |text, line| format!("{text}{:14}{line}\n", ""))
        }
    }
}

/// Formats the closing summary when there are several scenarios.
pub(super) fn of_all(suite: &SuiteReport<'_>) -> String {
    if suite.scenarios == 1 {
        return String::new();
    }
    let mut text = String::new();
    for report in suite.failed() {
        text += &format!("\n{}:\n{}", visible(&report.path), report.brief);
    }
    let mut lines = Vec::new();
    if !suite.is_quiet {
        lines.extend([String::new(), suite.size()]);
        lines.extend(paragraph("slowest", &suite.slowest()));
    }
    if !suite.is_quiet || !text.is_empty() {
        lines.push(String::new());
    }
    lines.extend(verdict(&suite.verdict(), suite.is_verbose));
    text + &lines.iter().map(|line| format!("{line}\n")).collect::<String>()
}
