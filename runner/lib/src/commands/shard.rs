//! `sim run --shard K/N`: runs one slice of a sweep, or of each cell of a grid, and writes shard files for `sim merge`.

use std::ops::{ControlFlow, Range};
use std::path::PathBuf;

use sim_core::Duration;
use sim_run::files::file_parts::BuildInfo;
use sim_run::process::signals;
use sim_run::process::stopwatch::Stopwatch;
use sim_run::scenario::RunnableScenario;
use sim_scenario::ScenarioSource;
use sim_search::budget::TimeBudget;
use sim_search::conclusion::{Conclusion, Sweep};
use sim_search::progress::SweepProgress;
use sim_search::shards::{GridCell, Shard, ShardWriter, SweepParameters, program};
use sim_search::sweep::grid::{EarlyStop, GridWorkers, with_workers};
use sim_search::sweep::{SeedProgress, SummaryDetail, SweepEvent};
use sim_search::verdict::VerdictReasonKind;
use sim_search::verdict::summary::SweepSummary;
use sim_search::verdict::summary::shard::ShardSummary;
use sim_text::durations::spent;
use sim_text::paths;
use sim_text::words::many;
use sim_view::report::{ExecutionDetails, SweepReport, human};
use sim_view::terminal::BufferedStdout;

use super::fault_table;
use super::matrix::Grid;
use super::planned::SweepPlan;
use super::run::{ScenarioJob, install_panic_hint, plan};
use crate::console::exit_code;
use crate::results::ResultsFolder;

/// The part of a sweep that this shard runs.
struct Slice<'a> {
    source: &'a ScenarioSource,
    number: Shard,
    all_seeds: Range<u64>,
    cell: Option<GridCell>,
}

/// Runs one shard of a sweep. The exit code only indicates whether the shard ran to completion. Whether the scenario
/// passed is decided later, by `sim merge`.
pub(super) fn of_sweep(
    task: &ScenarioJob<'_>,
    shard: Shard,
    scenario: &RunnableScenario,
) -> anyhow::Result<u8> {
    let source = &task.planned.source;
    install_panic_hint(task.invocation, source);
    let mut sweep = plan(task.catalogue, task.args, (source, scenario), task.stop);
    let slice = Slice::cut(&mut sweep, source, shard, None);
    let (sweeps, mut run) = ([sweep], ShardRun::new(task, shard));
    let file = with_workers(&sweeps, TimeBudget::new(None), EarlyStop::Never, |workers| {
        run.slice(workers, (0, &sweeps[0]), slice, None)
    })?;
    let Range { start, end } = sweeps[0].settings.seeds;
    run.finish(file.map(|file| (format!("{} ({start}..{end})", many(end - start, "seed")), file)))
}

/// Like [`of_sweep`], for a slice of each cell.
pub(super) fn of_grid<'a>(
    task: &ScenarioJob<'a>,
    shard: Shard,
    grid: Grid<'a>,
) -> anyhow::Result<u8> {
    let mut sweeps = grid.sweeps(task);
    let (of, first) = (sweeps.len(), &sweeps[0].settings.seeds);
    let seeds = match &task.planned.work {
        SweepPlan::EachFault(plan) => fault_table::seeds(task.args, plan),
        _ => sweeps.iter().all(|it| it.settings.seeds == *first).then(|| first.clone()),
    };
    let mut slices = Vec::new();
    for (index, (sweep, (source, _))) in sweeps.iter_mut().zip(grid.cells).enumerate() {
        let cell = GridCell { index, of, text: Some(GridCell::hash(source)), seeds: seeds.clone() };
        slices.push(Slice::cut(sweep, source, shard.shifted(index as u64), Some(cell)));
    }
    let mut run = ShardRun::new(task, shard);
    let file = with_workers(&sweeps, TimeBudget::new(None), EarlyStop::Never, |workers| {
        workers.start(0..of);
        let mut file = Ok(PathBuf::new());
        for (index, slice) in slices.into_iter().enumerate() {
            file = run.slice(workers, (index, &sweeps[index]), slice, Some(grid.label(index)))?;
            if file.is_err() {
                break;
            }
        }
        anyhow::Ok(file)
    })?;
    let seeds = sweeps.iter().map(|it| it.settings.seeds.end - it.settings.seeds.start).sum();
    let ran = format!("{} of {}", many(seeds, "seed"), many(of as u64, grid.noun()));
    run.finish(file.map(|file| (ran, file.parent().map(PathBuf::from).unwrap_or_default())))
}

impl<'a> Slice<'a> {
    /// Restricts a sweep to the seeds of the slice with this `number`.
    fn cut(
        sweep: &mut Sweep<'_>,
        source: &'a ScenarioSource,
        number: Shard,
        cell: Option<GridCell>,
    ) -> Self {
        let all_seeds = sweep.settings.seeds.clone();
        sweep.settings.seeds = number.seeds(&all_seeds);
        Self { source, number, all_seeds, cell }
    }
}

/// The exit code of a shard that has reported its interruption.
struct Interrupted(u8);

/// A shard in progress.
struct ShardRun<'t> {
    task: &'t ScenarioJob<'t>,
    shard: Shard,
    program: String,
    clock: Stopwatch,
    /// The reports of the slices that have a failure.
    lines: Vec<String>,
}

impl<'t> ShardRun<'t> {
    fn new(task: &'t ScenarioJob<'t>, shard: Shard) -> Self {
        Self { task, shard, program: program(), clock: Stopwatch::start(), lines: Vec::new() }
    }

    /// Runs the sweep with this index, and returns its file. A cell of a grid has a `label`.
    fn slice(
        &mut self,
        workers: &mut GridWorkers<'_>,
        (index, sweep): (usize, &Sweep<'_>),
        slice: Slice<'_>,
        label: Option<String>,
    ) -> anyhow::Result<Result<PathBuf, Interrupted>> {
        let ScenarioJob { args, planned, color, invocation, .. } = *self.task;
        let (settings, results) = (&sweep.settings, ResultsFolder::new(&args.out, &planned.source));
        let mut writer = ShardWriter::new(&results.claim()?)?;
        let seeds = settings.seeds.end - settings.seeds.start;
        let what = label.as_ref().map_or_else(|| "run".into(), |label| format!("of ({label}) run"));
        let mut progress = SweepProgress::new(what, seeds, args.quiet, TimeBudget::new(None));
        // `sim merge` may later be asked for an HTML report, which needs the time series of a single sweep.
        let detail = if label.is_some() { SummaryDetail::Totals } else { SummaryDetail::OverTime };
        let mut on_event = |summary: &SweepSummary, event: SweepEvent<'_>| {
            progress.update(summary, &event);
            match event {
                SweepEvent::Counted(outcome) if !writer.add(outcome) => {
                    return ControlFlow::Break(());
                }
                SweepEvent::Overdue(overdue) => {
                    progress.over();
                    signals::exit(exit_code(self.interrupted(summary, overdue), color));
                }
                SweepEvent::Counted(_) | SweepEvent::Waits(_) => {}
            }
            ControlFlow::Continue(())
        };
        if let Some(overdue) = workers.wait_for(index, &mut |_| {}) {
            _ = on_event(&workers.summary(index), SweepEvent::Overdue(&overdue));
        }
        let result = workers.take(index).complete(detail, on_event);
        let (elapsed, summary) = (progress.over(), result.summary());
        if !summary.is_complete() && writer.works() {
            return Ok(Err(Interrupted(self.interrupted(summary, &[])?)));
        }
        let [path, whole_path] = [slice.source, &planned.source].map(|it| paths::shown(&it.path));
        let whole = SweepReport::interim(&whole_path, &planned.source, sweep.scenario, summary);
        let parameters = SweepParameters {
            build: BuildInfo::this(),
            program: self.program.clone(),
            scenario: whole.scenario(),
            text: planned.source.text.clone(),
            seeds: slice.all_seeds,
            of: self.shard.of,
            max_failures: args.max_failures,
            remembered: settings.remembered,
            inputs: sim_text::inputs::of_all_runs(),
            coverage: args.coverage,
            cell: slice.cell,
        };
        let took = (elapsed.as_nanos() / Duration::from_millis(1).as_nanos(), settings.jobs);
        let file = results.write_shard(|folder| {
            writer.finish(folder, (slice.number, parameters, ShardSummary::of(summary)), took)
        })?;
        if summary.has_failed() {
            let mut report = SweepReport::interim(&path, slice.source, sweep.scenario, summary);
            report.verdict = summary.verdict().with_warnings(summary.warnings());
            let session =
                ExecutionDetails { elapsed, jobs: settings.jobs, invocation, results: None };
            self.lines.extend(label.map(|label| format!("{label}:")));
            self.lines
                .extend(human::brief(&report, &session, args.verbose).lines().map(String::from));
        }
        Ok(Ok(file))
    }

    fn interrupted(&self, summary: &SweepSummary, overdue: &[SeedProgress]) -> anyhow::Result<u8> {
        let mut verdict = Conclusion::abandoned(summary, overdue).verdict;
        let advice = format!("shard {} is incomplete and must be run again", self.shard);
        verdict.add_reasons([VerdictReasonKind::Interrupted.with_text(advice)]);
        BufferedStdout::new(self.task.color)
            .print(human::verdict(&verdict, self.task.args.verbose))?;
        Ok(verdict.kind().exit_code())
    }

    /// Prints what has run and where it is stored, and returns the exit code.
    fn finish(mut self, result: Result<(String, PathBuf), Interrupted>) -> anyhow::Result<u8> {
        let (ran, place) = match result {
            Ok(done) => done,
            Err(Interrupted(code)) => return Ok(code),
        };
        let elapsed = spent(self.clock.elapsed());
        self.lines.push(format!("shard {}: {ran} in {elapsed}, {}", self.shard, place.display()));
        BufferedStdout::new(self.task.color).print(self.lines)?;
        Ok(0)
    }
}
