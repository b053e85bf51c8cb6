//! Implements `sim run` for a scenario that has a `matrix`. It runs each combination of settings (called a cell) and
//! presents the results in a table.

use std::ops::ControlFlow;
use std::path::PathBuf;

use sim_core::Duration;

use super::planned::PlannedScenario;
use super::run::{ScenarioJob, plan, stopped_by_budget};
use crate::commands::args::RunArgs;
use crate::commands::results::{self, FirstFailures, ResultsFolder, SaveThrottle};
use sim_record::run::process::stopwatch::Stopwatch;
use sim_record::run::scenario::prepared::PreparedScenario;
use sim_record::verdict::summary::SweepSummary;
use sim_record::verdict::{Verdict, VerdictKind};
use sim_scenario::each::FaultTable;
use sim_scenario::{Matrix, ScenarioSource};
use sim_search::conclusion::Conclusion;
use sim_search::progress::{TaskProgress, so_far};
use sim_search::sweep::{SeedProgress, SummaryDetail, SweepEvent, describe_slow_seeds};
use sim_text::paths;
use sim_text::words::many;
use sim_view::report::cell_report::{self, CellReport};
use sim_view::report::fault_table::{self, FaultTableView};
use sim_view::report::figures::EstimateReport;
use sim_view::report::grid::{self, MatrixRow};
use sim_view::report::html::GridDetails;
use sim_view::report::plot::{self, Plot};
use sim_view::report::scenario_report::{self, ScenarioReport, TableReport, UnmetExpectation};
use sim_view::report::service::ServiceMetrics;
use sim_view::report::{ExecutionDetails, SweepReport, human};

/// Returns an error if the command line has options that cannot be used with a grid. The scenario has `what`, under `key`.
pub(super) fn check(args: &RunArgs, what: &str, key: &str) -> anyhow::Result<()> {
    if args.coverage || args.shard.is_some() {
        anyhow::bail!(
            "--coverage and --shard cannot be used with a scenario that has {what}: \
             remove it with --set {key}=null"
        );
    }
    Ok(())
}

/// Runs the seeds of every matrix cell, one cell after another, and reports the combined result. `faults` is set if the cells
/// are the rows of `faults: each`. `clock` has been running since the work on the scenario began.
pub(super) fn run(
    task: &ScenarioJob<'_>,
    matrix: &Matrix,
    cells: &[(ScenarioSource, Box<dyn PreparedScenario>)],
    faults: Option<&FaultTable>,
    clock: Stopwatch,
) -> anyhow::Result<()> {
    let ScenarioJob {
        args,
        planned: PlannedScenario { source, written, .. },
        stop,
        invocation,
        ..
    } = *task;
    let mut progress = TaskProgress::new(noun(faults), cells.len() as u64, args.quiet);
    let name = &source.name;
    let (rows, cell_reports, broken) = (Vec::new(), Vec::new(), Vec::new());
    let mut tables = SaveThrottle::default();
    let about_all = cells.first().map_or("", |(_, scenario)| scenario.about());
    let mut grid = MatrixResults {
        args,
        source,
        about: about_all,
        matrix,
        faults,
        has_stopped: false,
        rows,
        cell_reports,
        broken,
        clock,
    };
    let folders = matrix
        .cells
        .iter()
        .enumerate()
        .map(|(place, cell)| grid::folder(name, place, &cell.labels));
    let folders: Vec<String> = folders.collect();
    let out = ResultsFolder::new(&args.out, source);
    results::clear_previous_matrix(&out, source, &folders, args.prune)?;
    results::withdraw_pass(&out);
    for (place, (cell, (source, scenario))) in matrix.cells.iter().zip(cells).enumerate() {
        let (scenario, path) = (scenario.as_ref(), paths::shown(&source.path));
        let mut sweep = plan(task.catalogue, args, (source, scenario), stop);
        // A row may have a single seed, so repeating that would double the cost of the table.
        sweep.trusts_determinism = faults.is_some() && place > 0;
        let budget = task.budget.share(cells.len() - place);
        let began = clock.elapsed();
        let labels = cell.labels.join(", ");
        let folder = &folders[place];
        let first = FirstFailures::new(args.max_failures, scenario.runs_natively());
        // A table can take long although each of its rows is quick.
        let first = if faults.is_some() { first.counting_from(clock) } else { first };
        let ended = |conclusion: &Conclusion| {
            let Conclusion { summary, unfinished, .. } = conclusion;
            let mut report = SweepReport {
                name: folder,
                ..SweepReport::new(&path, source, scenario, conclusion)
            };
            let results = results::write(
                task.catalogue,
                &out.cell(folder),
                &mut report,
                args.max_failures,
                args.prune,
                first.provisional_files(),
            )?;
            report.verdict.add_remarks(unfinished.stopped().as_deref().map(stopped_by_budget));
            let word = report.verdict.kind();
            let elapsed = Duration::from_nanos(clock.elapsed().as_nanos() - began.as_nanos());
            let session =
                ExecutionDetails { elapsed, jobs: sweep.settings.jobs, invocation, results };
            let text = (word != VerdictKind::Passed)
                .then(|| human::brief(&report, &session, args.verbose));
            let causes = human::causes(&labels, &report, &session);
            let cell_report = CellReport {
                label: labels.clone(),
                verdict: report.verdict.clone(),
                elapsed,
                text,
                causes,
            };
            let broken = scenario_report::broken(&report, &session, written);
            let seeds =
                |point: &&'static str| summary.reached.get(point).map_or(0, |hits| hits.seeds);
            let requested = summary.expectations.sometimes.iter();
            let reached = requested.map(|point| (*point, seeds(point))).collect();
            let (seeds, service) = (summary.ran, ServiceMetrics::of(summary));
            let figures = summary.estimates.iter().map(EstimateReport::of).collect();
            let required = summary.required_assertions().filter(|_| faults.is_some());
            anyhow::Ok((
                MatrixRow {
                    cell,
                    verdict: report.verdict,
                    seeds,
                    service,
                    successes: ServiceMetrics::of_successes(summary),
                    facts: summary.service().cloned(),
                    disabled_checks: faults
                        .map_or_else(|| summary.disabled_checks(), |it| &it.disabled_checks)
                        .to_vec(),
                    figures,
                    reached,
                    expected_violations: grid::expected_violations(summary),
                    assertions: required.map(|(name, is_met)| (name.into(), is_met)).collect(),
                    file: faults.map(|_| paths::anywhere(&source.path)),
                    renames: summary.renames(),
                },
                cell_report,
                broken,
            ))
        };
        let mut throttle = SaveThrottle::default();
        let mut on_event = |summary: &SweepSummary, event: SweepEvent<'_>| {
            let report = || SweepReport {
                name: folder,
                ..SweepReport::interim(&path, source, scenario, summary)
            };
            if first.are_due(summary) {
                progress
                    .announce(&format!("{labels}: {}", first.save(&out.cell(folder), &report())));
            } else if matches!(event, SweepEvent::Counted(_)) && throttle.is_due() {
                results::write_interim(&out.cell(folder), &report());
            }
            match event {
                SweepEvent::Counted(_) => progress.is_at(|| about(&labels, summary, &[])),
                SweepEvent::Waits(seeds) => progress.is_at(|| about(&labels, summary, seeds)),
                SweepEvent::Overdue(seeds) => {
                    progress.over();
                    let ended =
                        ended(&Conclusion::abandoned(summary, seeds)).map(|it| grid.add(it));
                    task.report_and_exit(ended.and_then(|()| grid.report()));
                }
            }
        };
        let result = sweep.run(budget, SummaryDetail::Totals, |summary, event| {
            on_event(summary, event);
            ControlFlow::Continue(())
        });
        let summary = result.summary().clone();
        let conclusion = sweep.conclude(result, |_, event| on_event(&summary, event))?;
        grid.add(ended(&conclusion)?);
        if tables.is_due() {
            grid.place()?;
        }
        progress.seen(&labels);
        let kind = grid.rows[place].verdict.kind();
        let ends_table = match kind {
            VerdictKind::Passed | VerdictKind::Interrupted => false,
            VerdictKind::Failed => place == 0 || args.fail_fast,
            VerdictKind::Unmet | VerdictKind::Inconclusive => place == 0,
        };
        grid.has_stopped = faults.is_some() && ends_table;
        if grid.has_stopped || kind == VerdictKind::Interrupted {
            break;
        }
    }
    progress.over();
    task.reports.add(grid.report()?)
}

const fn noun(faults: Option<&FaultTable>) -> &'static str {
    if faults.is_some() { "row" } else { "cell" }
}

/// Formats the progress message for the current matrix cell: its labels, its finished seeds, and any slow seeds.
fn about(labels: &str, summary: &SweepSummary, running: &[SeedProgress]) -> String {
    let long = describe_slow_seeds(running);
    let long = if long.is_empty() { long } else { format!(", still running {long}") };
    format!("now running ({labels}): {}{long}", so_far(summary))
}

/// The results of the matrix cells so far, with the context needed to report them.
struct MatrixResults<'a> {
    args: &'a RunArgs,
    source: &'a ScenarioSource,
    /// The description of the scenario.
    about: &'a str,
    matrix: &'a Matrix,
    faults: Option<&'a FaultTable>,
    /// Whether the verdict of a row has made the remaining rows of `faults` unnecessary.
    has_stopped: bool,
    rows: Vec<MatrixRow<'a>>,
    /// The report of each cell.
    cell_reports: Vec<CellReport>,
    /// The expectations that at least one cell did not meet, without duplicates.
    broken: Vec<UnmetExpectation>,
    clock: Stopwatch,
}

impl<'a> MatrixResults<'a> {
    /// Adds the results of one matrix cell.
    fn add(
        &mut self,
        (row, cell_report, broken): (MatrixRow<'a>, CellReport, Vec<UnmetExpectation>),
    ) {
        for one in broken {
            if self.broken.iter().all(|known| known.line != one.line) {
                let labels = row.cell.labels.join(", ");
                self.broken
                    .push(UnmetExpectation { text: format!("{labels}: {}", one.text), ..one });
            }
        }
        self.rows.push(row);
        self.cell_reports.push(cell_report);
    }

    fn verdict(&self) -> Verdict {
        match self.faults {
            Some(table) => fault_table::verdict(table, &self.rows, self.has_stopped),
            None => grid::verdict(self.matrix, &self.rows),
        }
    }

    /// Writes the results of the cells that have run so far as CSV, JSON and SVG charts. Returns the output folder,
    /// the JSON text and the charts.
    fn place(&self) -> anyhow::Result<(PathBuf, String, Vec<Plot>)> {
        let Self { args, source, matrix, rows, .. } = self;
        let csv = match self.faults {
            Some(table) => fault_table::csv(table, rows)?,
            None => grid::csv(matrix, rows)?,
        };
        let json = grid::json(source, matrix, rows, &self.verdict())?;
        let mut files = vec![("matrix.csv".into(), csv), (results::MATRIX.into(), json.clone())];
        let plots = plot::plots(matrix, rows)?;
        files.extend(plots.iter().map(Plot::file));
        let folder = results::write_matrix_files(&ResultsFolder::new(&args.out, source), &files)?;
        Ok((folder, json, plots))
    }

    /// Writes the result tables to disk, and returns the combined report for all cells.
    fn report(&self) -> anyhow::Result<ScenarioReport> {
        let (folder, json, plots) = self.place()?;
        let Self { source, matrix, rows, cell_reports, broken, clock, .. } = self;
        let (verdict, noun) = (self.verdict(), noun(self.faults));
        let path = paths::shown(&source.path);
        let last_lines = human::verdict(&verdict, self.args.verbose).join("\n");
        let cell_reports = cell_report::joined(cell_reports, self.args.verbose);
        let elapsed = clock.elapsed();
        let seeds = rows.iter().map(|row| row.seeds).sum();
        let results = human::results_folder(&folder);
        let (table, details) = match self.faults {
            Some(table) => (
                fault_table::terminal_report(&path, table, rows, elapsed),
                GridDetails::of_faults(FaultTableView::new(table, rows), &cell_reports),
            ),
            None => (
                grid::terminal_report(&path, self.about, matrix, rows, elapsed),
                GridDetails::new(self.about, matrix, rows, plots, &cell_reports),
            ),
        };
        Ok(ScenarioReport {
            facts: sim_view::report::facts::of_grid(rows),
            name: source.name.clone(),
            seeds,
            ran: format!("{}, {}", many(rows.len() as u64, noun), many(seeds, "seed")),
            elapsed,
            summary: format!("{table}\n{cell_reports}{results}\n\n{last_lines}\n"),
            brief: format!("{cell_reports}{last_lines}\n"),
            json,
            broken: broken.clone(),
            details: None,
            grid: Some(details),
            table: self.faults.map(|_| TableReport {
                text: table,
                rows: self.cell_reports.clone(),
                not_run: matrix.cells[rows.len()..].iter().map(|it| it.labels.join(", ")).collect(),
            }),
            verdict,
            path,
        })
    }
}
