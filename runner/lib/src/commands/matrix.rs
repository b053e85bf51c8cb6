//! Implements `sim run` for a grid, whose cells are the combinations of settings in a `matrix` or the rows of `faults: each`.

mod results;

use std::ops::ControlFlow;

use sim_core::Duration;
use sim_run::process::stopwatch::Stopwatch;
use sim_run::scenario::RunnableScenario;
use sim_scenario::each::FaultTable;
use sim_scenario::{Matrix, ScenarioSource};
use sim_search::conclusion::{Conclusion, Sweep};
use sim_search::progress::{TaskProgress, so_far};
use sim_search::sweep::grid::{EarlyStop, GridEvent, GridWorkers, with_workers};
use sim_search::sweep::{SeedProgress, SummaryDetail, SweepEvent, describe_slow_seeds};
use sim_search::verdict::VerdictKind;
use sim_search::verdict::summary::SweepSummary;
use sim_text::words::many;

pub(super) use self::results::{GridOptions, GridResults};
use super::run::{ScenarioJob, plan};
use crate::args::RunArgs;
use crate::results::{ResultsFolder, SaveThrottle};

/// The scenario of a cell.
pub(super) type Cell = (ScenarioSource, RunnableScenario);

/// The cells of a scenario.
#[derive(Clone, Copy)]
pub(super) struct Grid<'a> {
    pub(super) matrix: &'a Matrix,
    pub(super) cells: &'a [Cell],
    /// Set if the cells are the rows of `faults: each`.
    pub(super) faults: Option<&'a FaultTable>,
}

impl<'a> Grid<'a> {
    /// Builds the sweep of each cell.
    pub(super) fn sweeps(self, task: &ScenarioJob<'a>) -> Vec<Sweep<'a>> {
        let sweep = |(place, (source, scenario)): (usize, &'a Cell)| {
            let mut sweep = plan(task.catalogue, task.args, (source, scenario), task.stop);
            if self.faults.is_some() {
                // The command line has already been applied to the rows.
                sweep.settings.seeds = scenario.seeds();
            }
            sweep.trusts_determinism = self.trusts_determinism(place);
            sweep
        };
        self.cells.iter().enumerate().map(sweep).collect()
    }

    /// A row may have a single seed, so repeating that would double the cost of the table.
    pub(super) const fn trusts_determinism(self, place: usize) -> bool {
        self.faults.is_some() && place > 0
    }

    pub(super) fn label(self, place: usize) -> String {
        self.matrix.cells[place].labels.join(", ")
    }

    pub(super) const fn noun(self) -> &'static str {
        if self.faults.is_some() { "row" } else { "cell" }
    }
}

/// Returns an error if the command line has options that cannot be used with a grid. The scenario has `what`.
pub(super) fn check(args: &RunArgs, what: &str, help: &str) -> anyhow::Result<()> {
    if args.coverage {
        anyhow::bail!("--coverage cannot be used with a scenario that has {what}: {help}");
    }
    Ok(())
}

/// Runs the seeds of every cell, and reports the combined result. `clock` has been running since the work on the scenario
/// began.
pub(super) fn run<'a>(
    task: &ScenarioJob<'a>,
    grid: Grid<'a>,
    out: ResultsFolder,
    clock: Stopwatch,
) -> anyhow::Result<()> {
    let ScenarioJob { catalogue, args, planned, reports, invocation, .. } = *task;
    let sweeps = grid.sweeps(task);
    let options = GridOptions {
        catalogue,
        scenario: (&planned.source, &planned.written),
        out,
        max_failures: args.max_failures,
        prune: args.prune,
        fail_fast: args.fail_fast,
        is_verbose: args.verbose,
        jobs: sweeps[0].settings.jobs,
        budget: Some((task.budget, task.stop)),
        reports,
        invocation,
    };
    let results = GridResults::new(grid, options, clock)?;
    // The threads run the first seeds of all rows first, and some rows take ten times as long as others.
    let progress = TaskProgress::new(grid.noun(), sweeps.len() as u64, args.quiet)
        .with_estimate(grid.faults.is_none());
    let early_stop = match grid.faults {
        None => EarlyStop::Never,
        Some(_) if args.fail_fast => EarlyStop::AtFailure,
        Some(_) => EarlyStop::AtInterruption,
    };
    let mut run = GridRun { task, grid, results, progress, clock, began: clock.elapsed() };
    let mut tables = SaveThrottle::default();
    with_workers(&sweeps, task.budget, early_stop, |workers| {
        // The other rows of a table mean nothing unless the one without a fault passes, and then those that kill the test.
        let stages = match grid.faults {
            Some(table) => {
                vec![0..1, 1..1 + table.killed_tests, 1 + table.killed_tests..sweeps.len()]
            }
            None => std::iter::once(0..sweeps.len()).collect(),
        };
        for (place, sweep) in sweeps.iter().enumerate() {
            for stage in stages.iter().filter(|stage| stage.start == place) {
                workers.start(stage.clone());
            }
            let conclusion = run.conclude(workers, place, sweep)?;
            if workers.is_interrupted() {
                run.add_last_rows(workers, place, conclusion)?;
                break;
            }
            run.add(&conclusion.expect("only an interruption leaves a cell without one"))?;
            if tables.is_due() {
                run.results.save_tables()?;
            }
            run.progress.seen(&grid.label(place));
            if run.results.is_over() && !workers.has_failure_after(place) {
                break;
            }
        }
        run.progress.over();
        // This does not wait for the runs of later cells, which may take long to stop.
        reports.add(run.results.report(clock.elapsed())?)
    })
}

/// How long an interrupted table waits for its runs to stop. The rest of the time until the exit is needed for its report.
const ABORT_TIME: Duration = Duration::from_millis(500);

/// A grid whose cells are being run.
struct GridRun<'a, 't> {
    task: &'t ScenarioJob<'a>,
    grid: Grid<'a>,
    results: GridResults<'a>,
    progress: TaskProgress,
    clock: Stopwatch,
    /// When the previous cell was added.
    began: Duration,
}

impl GridRun<'_, '_> {
    /// Runs the next cell. Returns `None` if an interruption has left its runs with the `workers`.
    fn conclude(
        &mut self,
        workers: &mut GridWorkers<'_>,
        place: usize,
        sweep: &Sweep<'_>,
    ) -> anyhow::Result<Option<Conclusion>> {
        if let Some(overdue) = workers.wait_for(place, &mut |event| self.on_grid_event(event)) {
            let conclusion = Conclusion::abandoned(&workers.summary(place), &overdue);
            self.abandon(workers, place, conclusion);
        }
        if workers.is_interrupted() {
            return Ok(None);
        }
        if workers.has_failure_after(place) {
            let summary = workers.summary(place);
            if summary.ran > 0 && !summary.is_complete() && !summary.has_failed() {
                return Ok(Some(Conclusion::of_first_runs(summary)));
            }
        }
        let (first_runs, label) = (workers.take(place), self.grid.label(place));
        let mut throttle = SaveThrottle::default();
        let mut on_event = |summary: &SweepSummary, event: SweepEvent<'_>| {
            match self.results.save_failures(place, summary) {
                Some(announcement) => self.progress.announce(&announcement),
                None if matches!(event, SweepEvent::Counted(_)) && throttle.is_due() => {
                    self.results.save_interim(place, summary);
                }
                None => {}
            }
            match event {
                SweepEvent::Counted(_) => self.progress.is_at(|| about(&label, summary, &[])),
                SweepEvent::Waits(seeds) => self.progress.is_at(|| about(&label, summary, seeds)),
                SweepEvent::Overdue(seeds) => {
                    self.abandon(workers, place, Conclusion::abandoned(summary, seeds));
                }
            }
        };
        let result = first_runs.complete(SummaryDetail::Totals, |summary, event| {
            on_event(summary, event);
            ControlFlow::Continue(())
        });
        let summary = result.summary().clone();
        Ok(Some(sweep.conclude(result, |_, event| on_event(&summary, event))?))
    }

    fn on_grid_event(&mut self, event: GridEvent<'_>) {
        match event {
            GridEvent::Failure(cell, summary) => {
                let saved = self.results.save_failures(cell, summary);
                saved.iter().for_each(|it| self.progress.announce(it));
            }
            GridEvent::Waits(runs, running) => {
                self.progress.is_at(|| format!("{} finished{}", many(runs, "run"), slow(running)));
            }
        }
    }

    fn add(&mut self, conclusion: &Conclusion) -> anyhow::Result<()> {
        let now = self.clock.elapsed();
        let began = std::mem::replace(&mut self.began, now);
        self.results.add(conclusion, Duration::from_nanos(now.as_nanos() - began.as_nanos()))
    }

    /// Ends an interrupted table with what its threads have found. `current` is the conclusion of the row at `place`, if
    /// its runs have been taken.
    fn add_last_rows(
        &mut self,
        workers: &mut GridWorkers<'_>,
        place: usize,
        current: Option<Conclusion>,
    ) -> anyhow::Result<()> {
        self.results.interrupt();
        let overdue = workers.abort(ABORT_TIME);
        let is_cut_off = |it: &Conclusion| it.verdict.kind() == VerdictKind::Interrupted;
        let current = match current {
            Some(it) if is_cut_off(&it) && it.summary.has_failed() => {
                Conclusion::of_first_runs(it.summary)
            }
            Some(it) => it,
            None => match workers.summary(place) {
                summary if summary.ran == 0 => Conclusion::abandoned(&summary, &overdue),
                summary => Conclusion::of_first_runs(summary),
            },
        };
        self.add(&current)?;
        for later in workers.begun(place + 1) {
            self.add(&Conclusion::of_first_runs(workers.summary(later)))?;
        }
        if !overdue.is_empty() {
            self.report_and_exit(Ok(()));
        }
        Ok(())
    }

    /// Reports the grid without waiting for the seeds of the current cell that are overdue, and exits.
    fn abandon(&mut self, workers: &mut GridWorkers<'_>, place: usize, current: Conclusion) {
        let added = match workers.is_interrupted() {
            true => self.add_last_rows(workers, place, Some(current)),
            false => self.add(&current),
        };
        self.report_and_exit(added);
    }

    fn report_and_exit(&self, added: anyhow::Result<()>) {
        self.progress.over();
        self.task.report_and_exit(added.and_then(|()| self.results.report(self.clock.elapsed())));
    }
}

/// Formats the progress message for the current cell: its labels, its finished seeds, and any slow seeds.
fn about(label: &str, summary: &SweepSummary, running: &[SeedProgress]) -> String {
    format!("now running ({label}): {}{}", so_far(summary), slow(running))
}

fn slow(running: &[SeedProgress]) -> String {
    let long = describe_slow_seeds(running);
    if long.is_empty() { long } else { format!(", still running {long}") }
}
