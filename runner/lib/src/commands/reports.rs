//! Prints or saves the results of `sim run` and `sim merge` in the requested formats.

use std::cell::RefCell;
use std::fs;
use std::io::Write as _;
use std::path::Path;

use anyhow::Context as _;
use sim_run::catalogue::Catalogue;
use sim_run::process::stopwatch::Stopwatch;
use sim_search::sweep::SummaryDetail;
use sim_search::verdict::VerdictKind;
use sim_search::verdict::summary::SweepSummary;
use sim_text::{outputs, paths};
use sim_view::report::format::ReportFormat;
use sim_view::report::scenario_report::{ReportOptions, ScenarioReport};
use sim_view::report::suite::SuiteReport;
use sim_view::terminal::ColorMode;

use crate::args::FormatArg;
use crate::console::{EXIT_ERROR, print, report_error};

/// Collects the report of each scenario, and writes it in the requested formats.
pub(super) struct ReportWriter<'a> {
    formats: &'a [FormatArg<ReportFormat>],
    is_quiet: bool,
    is_verbose: bool,
    color: ColorMode,
    /// The total number of scenarios to run, including any that have not run yet.
    scenarios: usize,
    clock: Stopwatch,
    reports: RefCell<Vec<ScenarioReport>>,
    /// The errors that occurred while writing result files. They are printed after the verdict.
    deferred_errors: RefCell<Vec<anyhow::Error>>,
}

impl<'a> ReportWriter<'a> {
    pub(super) fn new(
        formats: &'a [FormatArg<ReportFormat>],
        is_quiet: bool,
        color: ColorMode,
        scenarios: usize,
    ) -> Self {
        let (reports, deferred_errors) = (RefCell::default(), RefCell::default());
        Self {
            formats,
            is_quiet,
            is_verbose: false,
            color,
            scenarios,
            clock: Stopwatch::start(),
            reports,
            deferred_errors,
        }
    }

    /// Sets whether terminal reports include every detail.
    pub(super) fn verbose(self, is_verbose: bool) -> Self {
        Self { is_verbose, ..self }
    }

    /// Selects the optional parts of the next sweep's report. Timelines are large, so a suite only has one for each of
    /// its first few failed scenarios.
    pub(super) fn options<'c>(
        &self,
        catalogue: &'c Catalogue,
        summary: &SweepSummary,
    ) -> ReportOptions<'c> {
        const DRAWN_RUNS: usize = 3;
        let reports = self.reports.borrow();
        let failed = reports.iter().filter(|report| report.verdict.kind() == VerdictKind::Failed);
        let drawn_runs = match (self.has_html(), self.is_single_scenario()) {
            (false, _) => 0,
            (true, true) => DRAWN_RUNS,
            (true, false) => usize::from(summary.has_failed() && failed.count() < DRAWN_RUNS),
        };
        ReportOptions { is_verbose: self.is_verbose, drawn_runs, deadline: None, catalogue }
    }

    fn has_html(&self) -> bool {
        self.formats.iter().any(|export| export.format == ReportFormat::Html)
    }

    /// Prints the number of scenarios, if there are several and the output is human-readable.
    pub(super) fn announce(&self) -> anyhow::Result<()> {
        if !self.is_single_scenario() && !self.is_quiet && self.printed() == ReportFormat::Human {
            print(&format!("Running {} scenarios\n", self.scenarios), self.color)?;
        }
        Ok(())
    }

    /// Returns how much detail a sweep must collect for the requested report formats.
    pub(super) fn detail(&self) -> SummaryDetail {
        match self.has_html() {
            true => SummaryDetail::OverTime,
            false => SummaryDetail::Totals,
        }
    }

    /// Whether only one scenario is being run.
    pub(super) const fn is_single_scenario(&self) -> bool {
        self.scenarios == 1
    }

    /// Formats the progress through the list of scenarios, such as `3 of 78`.
    pub(super) fn place(&self) -> String {
        format!("{} of {}", self.reports.borrow().len() + 1, self.scenarios)
    }

    /// Adds and prints the result of a scenario.
    pub(super) fn add(&self, report: ScenarioReport) -> anyhow::Result<()> {
        let format = self.printed();
        self.reports.borrow_mut().push(report);
        let reports = self.reports.borrow();
        let text = reports.last().map(|report| format.of_one(report, &self.suite(&reports)));
        print(&text.unwrap_or_default(), self.color).map(drop)
    }

    /// Saves an error to print after the verdict.
    pub(super) fn defer_error(&self, error: anyhow::Error) {
        self.deferred_errors.borrow_mut().push(error);
    }

    /// Returns whether to skip the remaining scenarios. This is the case if the last scenario was interrupted, or if it
    /// failed and `--fail-fast` is set.
    pub(super) fn should_stop(&self, fail_fast: bool) -> bool {
        let reports = self.reports.borrow();
        let last = reports.last().map(|report| report.verdict.kind());
        last == Some(VerdictKind::Interrupted) || fail_fast && last == Some(VerdictKind::Failed)
    }

    /// Prints the closing summary and writes the report files. Returns the exit code of the worst verdict.
    pub(super) fn finish(&self) -> anyhow::Result<u8> {
        let reports = self.reports.borrow();
        let suite = self.suite(&reports);
        let printed = print(&self.printed().of_all(&suite), self.color);
        for FormatArg { format, file } in self.formats {
            let Some(file) = file else { continue };
            if let Err(error) = write_file(file, *format, &format.text(&suite)) {
                self.defer_error(error);
            }
        }
        let deferred_errors = self.deferred_errors.borrow();
        deferred_errors.iter().for_each(|error| report_error(self.color, error));
        // Returning this error would replace the reports that were just written.
        if let Err(error) = printed {
            report_error(self.color, &error);
            return Ok(EXIT_ERROR);
        }
        let word = suite.verdict().kind();
        Ok(if !deferred_errors.is_empty() && word != VerdictKind::Interrupted {
            EXIT_ERROR
        } else {
            word.exit_code()
        })
    }

    /// Returns the report format to use for standard output.
    fn printed(&self) -> ReportFormat {
        let printed = self.formats.iter().find(|export| export.file.is_none());
        printed.map_or(ReportFormat::Human, |export| export.format)
    }

    fn suite<'r>(&self, reports: &'r [ScenarioReport]) -> SuiteReport<'r> {
        SuiteReport {
            reports,
            scenarios: self.scenarios,
            is_quiet: self.is_quiet,
            is_verbose: self.is_verbose,
            elapsed: self.clock.elapsed(),
            date: self.clock.date(),
        }
    }
}

/// Writes a report file. Markdown is appended, because all commands in a CI step share one job summary.
pub(crate) fn write_file(file: &Path, format: ReportFormat, text: &str) -> anyhow::Result<()> {
    if format != ReportFormat::Markdown {
        return outputs::write(file, format.origin(), text);
    }
    fs::create_dir_all(paths::folder_of(file))
        .and_then(|()| fs::File::options().append(true).create(true).open(file))
        .and_then(|mut file| file.write_all(text.as_bytes()))
        .with_context(|| format!("cannot write {}", file.display()))
}
