//! Collects the results of a grid's cells, and writes and reports them. `sim run` and `sim merge` both do that here.

use std::path::PathBuf;
use std::sync::atomic::AtomicBool;

use sim_core::Duration;
use sim_run::catalogue::Catalogue;
use sim_run::process::stopwatch::Stopwatch;
use sim_scenario::ScenarioSource;
use sim_search::budget::TimeBudget;
use sim_search::conclusion::Conclusion;
use sim_search::verdict::VerdictReasonKind::Interrupted;
use sim_search::verdict::summary::SweepSummary;
use sim_search::verdict::{Verdict, VerdictKind};
use sim_text::paths;
use sim_text::words::many;
use sim_view::invocation::CommandPrefix;
use sim_view::report::cell_report::{self, CellReport};
use sim_view::report::fault_table::{self, FaultTableView};
use sim_view::report::figures::EstimateReport;
use sim_view::report::grid::{self, MatrixRow};
use sim_view::report::html::{GridDetails, Violations};
use sim_view::report::no_effect::NoEffect;
use sim_view::report::plot::{self, Plot};
use sim_view::report::scenario_report::{
    self, ReportOptions, ScenarioReport, TableReport, UnmetExpectation,
};
use sim_view::report::service::ServiceMetrics;
use sim_view::report::{ExecutionDetails, SweepReport, human};

use super::Grid;
use crate::commands::reports::ReportWriter;
use crate::commands::run::stopped_by_budget;
use crate::results::{self, FirstFailures, ResultsFolder};

/// How many failing rows get a timeline in the HTML report. Each takes another run, and up to several megabytes.
const DRAWN_ROWS: usize = 6;

/// What the command says about the results.
pub(in crate::commands) struct GridOptions<'a> {
    pub(in crate::commands) catalogue: &'a Catalogue,
    /// The scenario of the whole grid, and its text without overrides.
    pub(in crate::commands) scenario: (&'a ScenarioSource, &'a str),
    pub(in crate::commands) out: ResultsFolder,
    pub(in crate::commands) max_failures: usize,
    pub(in crate::commands) prune: bool,
    pub(in crate::commands) fail_fast: bool,
    pub(in crate::commands) is_verbose: bool,
    pub(in crate::commands) jobs: usize,
    /// The command's budget and its flag for interruptions, which also limit the runs that a report repeats.
    pub(in crate::commands) budget: Option<(TimeBudget, &'a AtomicBool)>,
    pub(in crate::commands) reports: &'a ReportWriter<'a>,
    pub(in crate::commands) invocation: &'a CommandPrefix,
}

/// The results of the cells so far.
pub(in crate::commands) struct GridResults<'a> {
    grid: Grid<'a>,
    options: GridOptions<'a>,
    /// The name of each cell's folder.
    folders: Vec<String>,
    first_failures: Vec<FirstFailures>,
    rows: Vec<MatrixRow<'a>>,
    cell_reports: Vec<CellReport>,
    /// The expectations that at least one cell did not meet, without duplicates.
    broken: Vec<UnmetExpectation>,
    /// Whether the rows are those that an interrupted table had begun.
    is_interrupted: bool,
}

impl<'a> GridResults<'a> {
    /// Removes the results of an earlier run. `clock` has been running since the work on the scenario began.
    pub(in crate::commands) fn new(
        grid: Grid<'a>,
        options: GridOptions<'a>,
        clock: Stopwatch,
    ) -> anyhow::Result<Self> {
        let (source, _) = options.scenario;
        let cells = grid.matrix.cells.iter().enumerate();
        let folders =
            Vec::from_iter(cells.map(|(place, it)| grid::folder(&source.name, place, &it.labels)));
        results::clear_previous_matrix(&options.out, source, &folders, options.prune)?;
        results::withdraw_pass(&options.out);
        // A grid can take long although each of its cells is quick.
        let first_failures = (grid.cells.iter())
            .map(|(_, it)| {
                FirstFailures::new(options.max_failures, it.runs_natively()).counting_from(clock)
            })
            .collect();
        let (rows, cell_reports, broken) = Default::default();
        Ok(Self {
            grid,
            options,
            folders,
            first_failures,
            rows,
            cell_reports,
            broken,
            is_interrupted: false,
        })
    }

    /// Keeps a table from passing, even if each of its rows does.
    pub(super) const fn interrupt(&mut self) {
        self.is_interrupted = true;
    }

    /// Saves the failures of a cell that is still running, and returns the text that announces them, if any are new.
    pub(super) fn save_failures(&self, place: usize, summary: &SweepSummary) -> Option<String> {
        let first = &self.first_failures[place];
        let saved = first
            .are_due(summary)
            .then(|| self.with_interim(place, summary, |out, it| first.save(out, it)));
        Some(format!("{}: {}", self.grid.label(place), saved?))
    }

    pub(super) fn save_interim(&self, place: usize, summary: &SweepSummary) {
        self.with_interim(place, summary, results::write_interim);
    }

    fn with_interim<T>(
        &self,
        place: usize,
        summary: &SweepSummary,
        save: impl FnOnce(&ResultsFolder, &SweepReport<'_>) -> T,
    ) -> T {
        let ((source, scenario), name) = (&self.grid.cells[place], &self.folders[place]);
        let path = paths::shown(&source.path);
        let report = SweepReport { name, ..SweepReport::interim(&path, source, scenario, summary) };
        save(&self.options.out.cell(name), &report)
    }

    /// Saves and adds the results of the next cell.
    pub(in crate::commands) fn add(
        &mut self,
        conclusion: &Conclusion,
        elapsed: Duration,
    ) -> anyhow::Result<()> {
        let GridOptions { catalogue, scenario: (_, written), jobs, invocation, .. } = self.options;
        let (place, Conclusion { summary, unfinished, .. }) = (self.rows.len(), conclusion);
        let ((source, scenario), name) = (&self.grid.cells[place], &self.folders[place]);
        let (path, label, faults) =
            (paths::shown(&source.path), self.grid.label(place), self.grid.faults);
        let mut report =
            SweepReport { name, ..SweepReport::new(&path, source, scenario, conclusion) };
        let results = results::write(
            catalogue,
            &self.options.out.cell(name),
            &mut report,
            self.options.max_failures,
            self.options.prune,
            self.first_failures[place].provisional_files(),
        )?;
        report.verdict.add_remarks(unfinished.stopped().as_deref().map(stopped_by_budget));
        let session = ExecutionDetails { elapsed, jobs, invocation, results };
        for one in scenario_report::broken(&report, &session, written) {
            if self.broken.iter().all(|known| known.line != one.line) {
                self.broken
                    .push(UnmetExpectation { text: format!("{label}: {}", one.text), ..one });
            }
        }
        let has_passed = report.verdict.kind() == VerdictKind::Passed;
        let violations =
            self.timeline_options(summary).map(|it| Violations::of(&report, &session, it));
        let GridOptions { is_verbose, budget, .. } = self.options;
        let deadline = budget.and_then(|(budget, stop)| budget.report_deadline(stop));
        let failure = faults
            .and_then(|_| cell_report::program_failure(&report, &session, is_verbose, deadline));
        let (text, causes) = match failure {
            Some(text) => (Some(text), String::new()),
            None => (
                (!has_passed).then(|| human::brief(&report, &session, is_verbose)),
                human::causes(&label, &report, &session),
            ),
        };
        let first = self.rows.first().and_then(|row| row.facts.as_ref());
        let no_effect =
            faults.and_then(|it| NoEffect::of(it.subjects[place], first, summary.service()));
        self.cell_reports.push(CellReport {
            no_effect,
            verdict: report.verdict.clone(),
            elapsed,
            text,
            causes,
            violations,
            label,
        });
        let seeds = |point: &&'static str| summary.reached.get(point).map_or(0, |hits| hits.seeds);
        let required = summary.required_assertions().filter(|_| faults.is_some());
        self.rows.push(MatrixRow {
            cell: &self.grid.matrix.cells[place],
            verdict: report.verdict,
            seeds: summary.ran,
            service: ServiceMetrics::of(summary),
            successes: ServiceMetrics::of_successes(summary),
            facts: summary.service().cloned(),
            disabled_checks: faults
                .map_or_else(|| summary.disabled_checks(), |it| &it.disabled_checks)
                .to_vec(),
            figures: summary.estimates.iter().map(EstimateReport::of).collect(),
            reached: summary
                .expectations
                .sometimes
                .iter()
                .map(|point| (*point, seeds(point)))
                .collect(),
            expected_violations: grid::expected_violations(summary),
            assertions: required.map(|(name, is_met)| (name.into(), is_met)).collect(),
            file: faults.map(|_| paths::anywhere(&source.path)),
            no_effect,
        });
        Ok(())
    }

    /// Returns the options for the HTML report of a row that has failed, if there is such a report.
    fn timeline_options(&self, summary: &SweepSummary) -> Option<ReportOptions<'a>> {
        let options = self.options.reports.options(self.options.catalogue, summary);
        let drawn = self.cell_reports.iter().filter(|it| it.violations.is_some()).count();
        (self.grid.faults.is_some() && summary.has_failed() && options.drawn_runs > 0)
            .then_some(ReportOptions { drawn_runs: usize::from(drawn < DRAWN_ROWS), ..options })
    }

    /// Whether the verdicts so far have made the remaining cells unnecessary, or one of them was interrupted.
    pub(in crate::commands) fn is_over(&self) -> bool {
        self.has_stopped()
            || self.rows.last().is_some_and(|row| row.verdict.kind() == VerdictKind::Interrupted)
    }

    fn has_stopped(&self) -> bool {
        self.grid
            .faults
            .is_some_and(|it| fault_table::has_stopped(it, &self.rows, self.options.fail_fast))
    }

    fn verdict(&self) -> Verdict {
        match self.grid.faults {
            Some(table) if self.is_interrupted => {
                let mut verdict = fault_table::verdict(table, &self.rows, true);
                let begun = self.rows.iter().filter(|row| row.seeds > 0).count();
                let all = many(self.grid.cells.len() as u64, "row");
                verdict.interrupt(Interrupted.with_text(format!("after trying {begun} of {all}")));
                verdict
            }
            Some(table) => fault_table::verdict(table, &self.rows, self.has_stopped()),
            None => grid::verdict(self.grid.matrix, &self.rows),
        }
    }

    /// Writes the results of the cells that have run so far as CSV, JSON and SVG charts. Returns the output folder,
    /// the JSON text and the charts.
    pub(super) fn save_tables(&self) -> anyhow::Result<(PathBuf, String, Vec<Plot>)> {
        let (Grid { matrix, faults, .. }, rows) = (self.grid, &self.rows);
        let csv = match faults {
            Some(table) => fault_table::csv(table, rows)?,
            None => grid::csv(matrix, rows)?,
        };
        let json = grid::json(self.options.scenario.0, matrix, rows, &self.verdict())?;
        let mut files = vec![("matrix.csv".into(), csv), (results::MATRIX.into(), json.clone())];
        let plots = plot::plots(matrix, rows)?;
        files.extend(plots.iter().map(Plot::file));
        Ok((results::write_matrix_files(&self.options.out, &files)?, json, plots))
    }

    /// Writes the result tables to disk, and returns the combined report for all cells.
    pub(in crate::commands) fn report(&self, elapsed: Duration) -> anyhow::Result<ScenarioReport> {
        let (folder, json, plots) = self.save_tables()?;
        let (Grid { matrix, faults, cells }, rows) = (self.grid, &self.rows);
        let GridOptions { scenario: (source, _), is_verbose, .. } = self.options;
        let (verdict, path) = (self.verdict(), paths::shown(&source.path));
        let last_lines = human::verdict(&verdict, is_verbose).join("\n");
        let failures = cell_report::joined(&self.cell_reports, is_verbose);
        let seeds = rows.iter().map(|row| row.seeds).sum();
        let results = human::results_folder(&folder);
        let about = cells.first().map_or("", |(_, scenario)| scenario.settings().about.as_str());
        let (table, details) = match faults {
            Some(table) => (
                fault_table::terminal_report(&path, table, rows, elapsed),
                GridDetails::of_faults(
                    FaultTableView::new(table, rows),
                    &failures,
                    &self.cell_reports,
                ),
            ),
            None => (
                grid::terminal_report(&path, about, matrix, rows, elapsed),
                GridDetails::new(about, matrix, rows, plots, &failures),
            ),
        };
        Ok(ScenarioReport {
            facts: sim_view::report::facts::of_grid(rows),
            name: source.name.clone(),
            seeds,
            ran: format!("{}, {}", many(rows.len() as u64, self.grid.noun()), many(seeds, "seed")),
            elapsed,
            summary: format!("{table}\n{failures}{results}\n\n{last_lines}\n"),
            brief: format!("{failures}{last_lines}\n"),
            json,
            broken: self.broken.clone(),
            details: None,
            grid: Some(details),
            table: faults.map(|_| TableReport {
                text: table,
                rows: self.cell_reports.clone(),
                not_run: (rows.len()..cells.len()).map(|place| self.grid.label(place)).collect(),
            }),
            verdict,
            path,
        })
    }
}
