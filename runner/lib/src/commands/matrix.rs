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
use sim_search::sweep::grid::{GridEvent, with_workers};
use sim_search::sweep::{SeedProgress, SummaryDetail, SweepEvent, describe_slow_seeds};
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
    let mut results = GridResults::new(grid, options, clock)?;
    let mut progress = TaskProgress::new(grid.noun(), sweeps.len() as u64, args.quiet);
    let mut tables = SaveThrottle::default();
    with_workers(&sweeps, task.budget, grid.faults.is_some() && args.fail_fast, |workers| {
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
            let (began, label) = (clock.elapsed(), grid.label(place));
            let elapsed = || Duration::from_nanos(clock.elapsed().as_nanos() - began.as_nanos());
            let mut throttle = SaveThrottle::default();
            let mut on_event = |event: GridEvent<'_>| {
                let (summary, event) = match event {
                    GridEvent::Own(summary, event) => (summary, event),
                    GridEvent::Failure(cell, summary) => {
                        return results
                            .save_failures(cell, summary)
                            .iter()
                            .for_each(|it| progress.announce(it));
                    }
                    GridEvent::Waits(runs, running) => {
                        return progress
                            .is_at(|| format!("{} finished{}", many(runs, "run"), slow(running)));
                    }
                };
                match results.save_failures(place, summary) {
                    Some(announcement) => progress.announce(&announcement),
                    None if matches!(event, SweepEvent::Counted(_)) && throttle.is_due() => {
                        results.save_interim(place, summary);
                    }
                    None => {}
                }
                match event {
                    SweepEvent::Counted(_) => progress.is_at(|| about(&label, summary, &[])),
                    SweepEvent::Waits(seeds) => progress.is_at(|| about(&label, summary, seeds)),
                    SweepEvent::Overdue(seeds) => {
                        progress.over();
                        let added = results.add(&Conclusion::abandoned(summary, seeds), elapsed());
                        task.report_and_exit(added.and_then(|()| results.report(clock.elapsed())));
                    }
                }
            };
            let result = workers.run(place, SummaryDetail::Totals, |event| {
                on_event(event);
                ControlFlow::Continue(())
            });
            let summary = result.summary().clone();
            let conclusion =
                sweep.conclude(result, |_, event| on_event(GridEvent::Own(&summary, event)))?;
            results.add(&conclusion, elapsed())?;
            if tables.is_due() {
                results.save_tables()?;
            }
            progress.seen(&label);
            if results.is_over() {
                break;
            }
        }
        progress.over();
        // This does not wait for the runs of later cells, which may take long to stop.
        reports.add(results.report(clock.elapsed())?)
    })
}

/// Formats the progress message for the current cell: its labels, its finished seeds, and any slow seeds.
fn about(label: &str, summary: &SweepSummary, running: &[SeedProgress]) -> String {
    format!("now running ({label}): {}{}", so_far(summary), slow(running))
}

fn slow(running: &[SeedProgress]) -> String {
    let long = describe_slow_seeds(running);
    if long.is_empty() { long } else { format!(", still running {long}") }
}
