//! `sim run`: runs each scenario on many seeds (a sweep), and reports the results.

use std::cell::OnceCell;
use std::ops::{ControlFlow, Range};
use std::sync::atomic::AtomicBool;

use sim_core::Duration;
use sim_core::internal::hash::content;
use sim_core::subject::Flaw;
use sim_run::catalogue::Catalogue;
use sim_run::process::stopwatch::Stopwatch;
use sim_run::process::{panics, signals};
use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::WorkerOptions;
use sim_scenario::ScenarioSource;
use sim_search::budget::TimeBudget;
use sim_search::conclusion::{Conclusion, Sweep, VariationPolicy};
use sim_search::progress::SweepProgress;
use sim_search::sweep::{SweepEvent, SweepSettings};
use sim_search::verdict::{VerdictKind, VerdictReason, VerdictReasonKind};
use sim_text::paths;
use sim_text::words::grouped;
use sim_view::invocation::CommandPrefix;
use sim_view::report::scenario_report::{ReportOptions, ScenarioReport};
use sim_view::report::{ExecutionDetails, SweepReport, human};
use sim_view::terminal::ColorMode;

use super::fault_table::SavedTable;
use super::matrix::Grid;
use super::planned::{self, PlannedScenario, SweepPlan};
use super::reports::ReportWriter;
use super::{fault_table, matrix, shard};
use crate::args::{RunArgs, SeedSelection, threads};
use crate::console::exit_code;
use crate::results::{self, FirstFailures, ResultsFolder, SaveThrottle};

pub(crate) fn run(catalogue: &Catalogue, args: &RunArgs, color: ColorMode) -> anyhow::Result<u8> {
    let range = matches!(args.seeds(), Some(SeedSelection::Range(_)));
    if range && args.salt.is_some() {
        anyhow::bail!(
            "--salt chooses the first seed, so --seeds must be a count, such as --seeds 1000"
        );
    }
    let scenarios = planned::all(catalogue, args, color)?;
    // Check the options and output folders before running anything, so that a long sweep cannot fail at the very end
    // and lose its results.
    for PlannedScenario { source, work, .. } in &scenarios {
        match work {
            SweepPlan::Sweep(_) => {}
            SweepPlan::Grid(..) => {
                matrix::check(args, "a `matrix`", "remove it with --set matrix=null")?
            }
            SweepPlan::EachFault(_) => {
                matrix::check(args, "`faults: each`", "run the saved scenario of a row")?
            }
        }
        results::ensure_writable(&ResultsFolder::new(&args.out, source))?;
    }
    anyhow::ensure!(
        args.shard.is_none() || scenarios.len() == 1,
        "--shard works on a single scenario: name only one"
    );
    let reports =
        ReportWriter::new(&args.formats, args.quiet, color, scenarios.len()).verbose(args.verbose);
    reports.announce()?;
    let (stop, budget) = (signals::install_handlers(), TimeBudget::new(args.budget));
    let invocation = CommandPrefix::of_this_process();
    // The last report can still name the rows of any table.
    let mut held_folders = Vec::new();
    for (place, planned) in scenarios.iter().enumerate() {
        let rest = scenarios[place..].iter().filter(|planned| planned.has_multiple_seeds(args));
        let budget = budget.share_with_reserve(rest.count());
        let task = ScenarioJob {
            catalogue,
            args,
            color,
            planned,
            reports: &reports,
            budget,
            stop,
            invocation: &invocation,
        };
        let (clock, table) = (Stopwatch::start(), OnceCell::new());
        let mut out = ResultsFolder::new(&args.out, &planned.source);
        let grid = match (&planned.work, args.shard) {
            (SweepPlan::Sweep(scenario), Some(shard)) => {
                return shard::of_sweep(&task, shard, scenario);
            }
            (SweepPlan::Sweep(scenario), None) => {
                sweep(&task, scenario)?;
                None
            }
            (SweepPlan::Grid(matrix, cells), _) => Some(Grid { matrix, cells, faults: None }),
            (SweepPlan::EachFault(plan), _) => {
                let rows = (fault_table::seeds(args, plan), &out);
                let saved =
                    SavedTable::new(catalogue, (&planned.source, plan), rows, (args.quiet, stop))?;
                out = saved.folder().clone();
                held_folders.push(out.clone());
                Some(table.get_or_init(|| saved).grid())
            }
        };
        match (grid, args.shard) {
            (Some(grid), Some(shard)) => return shard::of_grid(&task, shard, grid),
            (Some(grid), None) => matrix::run(&task, grid, out, clock)?,
            (None, _) => {}
        }
        if reports.should_stop(args.fail_fast) {
            break;
        }
    }
    reports.finish()
}

/// A scenario and the context needed to run it.
pub(super) struct ScenarioJob<'a> {
    pub(super) catalogue: &'a Catalogue,
    pub(super) args: &'a RunArgs,
    pub(super) color: ColorMode,
    pub(super) planned: &'a PlannedScenario,
    pub(super) reports: &'a ReportWriter<'a>,
    pub(super) budget: TimeBudget,
    pub(super) stop: &'static AtomicBool,
    pub(super) invocation: &'a CommandPrefix,
}

impl ScenarioJob<'_> {
    /// Reports the result and exits without waiting for the seeds that are still running.
    pub(super) fn report_and_exit(&self, report: anyhow::Result<ScenarioReport>) {
        let _writes = signals::begin_writing_results();
        let added = report.and_then(|report| self.reports.add(report));
        signals::exit(exit_code(added.and_then(|()| self.reports.finish()), self.color));
    }
}

/// Runs one scenario on all selected seeds, and reports the result.
fn sweep(task: &ScenarioJob<'_>, scenario: &RunnableScenario) -> anyhow::Result<()> {
    let ScenarioJob { args, planned: PlannedScenario { source, .. }, reports, budget, .. } = *task;
    install_panic_hint(task.invocation, source);
    let sweep = plan(task.catalogue, args, (source, scenario), task.stop);
    let path = paths::shown(&source.path);
    let what = match reports.is_single_scenario() {
        true => String::from("run"),
        false => format!("of {} ({}) run", source.name, reports.place()),
    };
    let seeds = sweep.settings.seeds.end - sweep.settings.seeds.start;
    let mut progress = SweepProgress::new(what, seeds, args.quiet, budget);
    let mut throttle = SaveThrottle::default();
    let first = &FirstFailures::new(args.max_failures, scenario.runs_natively());
    let result = sweep.run(budget, reports.detail(), |summary, event| {
        if first.are_due(summary) {
            let report = SweepReport::interim(&path, source, scenario, summary);
            progress.announce(&first.save(&ResultsFolder::new(&args.out, source), &report));
        }
        progress.update(summary, &event);
        match event {
            SweepEvent::Counted(_) if throttle.is_due() => {
                let report = SweepReport::interim(&path, source, scenario, summary);
                results::write_interim(&ResultsFolder::new(&args.out, source), &report);
            }
            SweepEvent::Overdue(overdue) => {
                let conclusion = Conclusion::abandoned(summary, overdue);
                task.report_and_exit(save_results(
                    task,
                    (&sweep, first),
                    &conclusion,
                    progress.over(),
                ));
            }
            SweepEvent::Counted(_) | SweepEvent::Waits(_) => {}
        }
        ControlFlow::Continue(())
    });
    let (elapsed, summary) = (progress.over(), result.summary().clone());

    let mut progress =
        SweepProgress::new("rerun", result.seeds_to_repeat(), args.quiet, TimeBudget::new(None));
    let conclusion = sweep.conclude(result, |repeated, event| {
        progress.update(repeated, &event);
        if let SweepEvent::Overdue(overdue) = event {
            progress.over();
            let conclusion = Conclusion::abandoned(&summary, overdue);
            task.report_and_exit(save_results(task, (&sweep, first), &conclusion, elapsed));
        }
    });
    progress.over();
    reports.add(save_results(task, (&sweep, first), &conclusion?, elapsed)?)
}

/// Configures the panic handler so that, if the simulator itself panics, it prints a command that replays the seed that
/// was running.
pub(super) fn install_panic_hint(invocation: &CommandPrefix, source: &ScenarioSource) {
    let (invocation, ScenarioSource { path, overrides, .. }) = (invocation.clone(), source.clone());
    panics::hint_with(move |seed| invocation.replay(&paths::shown(&path), seed, &overrides));
}

/// Writes the result files of a sweep, and returns its report.
fn save_results(
    task: &ScenarioJob<'_>,
    (sweep, first): (&Sweep<'_>, &FirstFailures),
    conclusion: &Conclusion,
    elapsed: Duration,
) -> anyhow::Result<ScenarioReport> {
    let ScenarioJob { args, planned, reports, invocation, .. } = *task;
    let PlannedScenario { source, written, flaw, .. } = planned;
    let Conclusion { summary, unfinished, .. } = conclusion;
    let (source, scenario) = conclusion.scenario((source, sweep.scenario));
    let path = paths::shown(&source.path);
    let mut report = SweepReport::new(&path, source, scenario, conclusion);
    if let Some(flaw) = flaw.filter(|flaw| flaw.scenario != source.name) {
        report.verdict.add_remarks(undetected_flaw_hint(flaw, conclusion));
    }
    let folder = ResultsFolder::new(&args.out, source);
    if summary.ran == 0 && unfinished.stopped().is_some() {
        results::withdraw_pass(&folder);
    }
    let results = results::write(
        task.catalogue,
        &folder,
        &mut report,
        args.max_failures,
        args.prune,
        first.provisional_files(),
    );
    let results = results.map_err(|error| reports.defer_error(error)).unwrap_or_default();
    // Add the note about stopped seeds only after the result files have been written. This keeps the files
    // identical to what running just the completed seeds without `--budget` would produce.
    report.verdict.add_remarks(unfinished.stopped().as_deref().map(stopped_by_budget));
    report.verdict.add_remarks(fewer_seeds_than_requested(args, scenario, conclusion));
    let session = ExecutionDetails { elapsed, jobs: sweep.settings.jobs, invocation, results };
    let seeds = match unfinished.stopped() {
        Some(stopped) => format!("{} ({stopped} stopped)", human::seeds_of(summary)),
        None => human::seeds_of(summary),
    };
    let deadline = task.budget.report_deadline(task.stop);
    let options = ReportOptions { deadline, ..reports.options(task.catalogue, summary) };
    Ok(ScenarioReport::of_sweep(report, &session, written, seeds, options)?)
}

/// If all runs passed even though a deliberate bug is enabled, returns a hint that names a scenario that does expose
/// the bug.
fn undetected_flaw_hint(
    Flaw { name, scenario, .. }: &Flaw,
    Conclusion { verdict, summary, .. }: &Conclusion,
) -> Option<VerdictReason> {
    let is_hidden = verdict.kind() == VerdictKind::Passed && summary.broken_runs() == 0;
    is_hidden.then(|| {
        VerdictReasonKind::FlawNotExposed.with_text(format!(
            "the flaw {name} caused no violation here; the scenario {scenario} exposes it"
        ))
    })
}

/// Returns the note that these seeds were cut short because the time budget expired.
pub(super) fn stopped_by_budget(seeds: &str) -> VerdictReason {
    VerdictReasonKind::Budget.with_text(format!("stopped by --budget: {seeds}"))
}

/// Returns a note if a sweep passed although `--budget` ended it before all of its `--seeds` had run.
fn fewer_seeds_than_requested(
    args: &RunArgs,
    scenario: &RunnableScenario,
    Conclusion { verdict, summary, .. }: &Conclusion,
) -> Option<VerdictReason> {
    let range = seeds(args, scenario);
    let (ran, requested) = (summary.ran, range.end - range.start);
    let is_limited = args.budget.is_some() && args.seeds().is_some();
    (is_limited && ran < requested && verdict.kind() == VerdictKind::Passed).then(|| {
        let (ran, requested) = (grouped(ran), grouped(requested));
        VerdictReasonKind::Budget.with_text(format!(
            "only {ran} of the {requested} requested seeds ran; without --budget, all would"
        ))
    })
}

/// Builds the sweep that the command-line arguments ask for.
pub(super) fn plan<'a>(
    catalogue: &'a Catalogue,
    args: &RunArgs,
    (source, scenario): (&'a ScenarioSource, &'a RunnableScenario),
    stop: &'a AtomicBool,
) -> Sweep<'a> {
    let settings = SweepSettings {
        seeds: seeds(args, scenario),
        jobs: threads(args.jobs),
        fail_fast: args.fail_fast,
        remembered: args.max_failures.max(MAX_LISTED_SEEDS),
        notes: WorkerOptions { signatures: true, coverage: args.coverage },
        stop,
    };
    let mut sweep = Sweep::new(catalogue, (source, scenario), settings);
    sweep.verified_seeds = args.verify_determinism.map(|verify| verify.0);
    sweep.saved_failures = args.max_failures;
    sweep.may_add_seeds = args.seed.is_some() && args.shard.is_none();
    if args.seed.is_some() {
        sweep.variations = VariationPolicy::SkippedBy("--seed");
    }
    sweep
}

/// The maximum number of failing seeds that `summary.json` lists per property, unless `--max-failures` is higher.
const MAX_LISTED_SEEDS: usize = 100;

/// Returns the range of seeds to run, taken from the command line or else from the scenario. If the command line gives
/// a time budget but no seeds, the range is unbounded.
pub(super) fn seeds(args: &RunArgs, scenario: &RunnableScenario) -> Range<u64> {
    let (own, salted) = (scenario.seeds(), salted(scenario, args.salt.as_deref()));
    match args.seeds() {
        Some(seeds) => seeds.starting_at(salted.start),
        // If the scenario specifies a single seed, as shrunk scenarios do, keep that seed. Other seeds may not trigger
        // the bug.
        None if own.end - own.start == 1 => own,
        None if args.budget.is_some() => salted.start..u64::MAX,
        None => salted,
    }
}

/// Returns the scenario's seed range. If `salt` is given, the range is moved to start at a seed derived from the salt.
/// That seed is always a multiple of one million.
pub(super) fn salted(scenario: &RunnableScenario, salt: Option<&str>) -> Range<u64> {
    let own = scenario.seeds();
    let first = salt.map_or(own.start, |salt| content(salt) % 1_000_000_000 * 1_000_000);
    first..first.saturating_add(own.end - own.start)
}
