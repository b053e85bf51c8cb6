//! `sim run`: runs each scenario on many seeds (a sweep), and reports the results.

use std::ops::{ControlFlow, Range};
use std::sync::atomic::{AtomicBool, Ordering};

use sim_core::Duration;
use sim_core::hash::content;
use sim_core::subject::Flaw;

use super::planned::{self, PlannedScenario, SweepPlan};
use super::reports::ReportWriter;
use super::{exit_code, log_patterns, matrix, repetition, shard, threads};
use crate::commands::args::{RunArgs, SeedSelection};
use crate::commands::results::{self, SaveThrottle};
use sim_record::run::catalogue::Catalogue;
use sim_record::run::prepared::{PreparedScenario, WorkerOptions};
use sim_record::run::{panics, signals};
use sim_record::summary::SweepSummary;
use sim_scenario::ScenarioSource;
use sim_search::budget::TimeBudget;
use sim_search::determinism::parting;
use sim_search::progress::SweepProgress;
use sim_search::sweep::{
    SeedProgress, SummaryDetail, SweepEvent, SweepSettings, describe_slow_seeds, watched, within,
};
use sim_search::unfinished::UnfinishedSeeds;
use sim_text::paths;
use sim_view::invocation::CommandPrefix;
use sim_view::report::scenario_report::ScenarioReport;
use sim_view::report::{
    DeterminismResult, ExecutionDetails, FinalVerdict, NondeterministicSeed, SweepReport,
    VerdictKind, human,
};
use sim_view::terminal::ColorMode;

pub(super) fn run(catalogue: &Catalogue, args: &RunArgs, color: ColorMode) -> anyhow::Result<u8> {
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
        if matches!(work, SweepPlan::Grid(..)) {
            matrix::check(args)?;
        }
        results::ensure_writable(&args.out, &source.name)?;
    }
    if let Some(shard) = args.shard {
        let [PlannedScenario { source, work: SweepPlan::Sweep(scenario), .. }] = &scenarios[..]
        else {
            anyhow::bail!("--shard works on a single scenario: name only one");
        };
        return shard::run(args, shard, (source, scenario.as_ref()), color);
    }
    let reports =
        ReportWriter::new(&args.formats, args.quiet, color, scenarios.len()).verbose(args.verbose);
    reports.announce()?;
    let (stop, budget) = (signals::install_handlers(), TimeBudget::new(args.budget));
    let invocation = CommandPrefix::of_this_process();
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
        match &planned.work {
            SweepPlan::Sweep(scenario) => sweep(&task, scenario.as_ref())?,
            SweepPlan::Grid(grid, cells) => matrix::run(&task, grid, cells)?,
        }
        if reports.should_stop(args.fail_fast) {
            break;
        }
    }
    reports.finish()
}

/// A scenario and the context needed to run it.
pub(super) struct ScenarioJob<'a> {
    catalogue: &'a Catalogue,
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

/// Runs one scenario on all selected seeds, reruns the first seeds to check determinism, and reports the result.
fn sweep(task: &ScenarioJob<'_>, scenario: &dyn PreparedScenario) -> anyhow::Result<()> {
    let ScenarioJob { args, planned: PlannedScenario { source, .. }, stop, invocation, .. } = *task;
    install_panic_hint(invocation, source);
    let requested = args.verify_determinism.map(|verify| verify.0);
    let (plan, path) = (plan(args, scenario, stop), paths::shown(&source.path));
    let sweeper =
        SweepRunner { task, scenario, plan, path, seeds_to_rerun: requested.unwrap_or(1) };

    let (mut summary, unfinished, fingerprints, elapsed) = sweeper.first_pass();
    log_patterns::review(&mut summary, scenario, args.coverage);
    let swept = SweepResult { summary: &summary, unfinished: &unfinished, overdue: &[], elapsed };

    let is_compared = requested.is_some() || repetition::is_due(scenario, &summary);
    let determinism = is_compared.then(|| sweeper.check_determinism(&fingerprints, &swept));
    // If the user did not ask for the determinism check, only report its result when it found a difference.
    let determinism = determinism.filter(|found| requested.is_some() || found.difference.is_some());
    let determinism = match determinism {
        Some(DeterminismResult { difference: Some(_), .. }) => determinism,
        _ => repetition::of_failures(scenario, &summary, args.max_failures).or(determinism),
    };

    task.reports.add(sweeper.conclude(&swept, determinism)?)
}

/// Configures the panic handler so that, if the simulator itself panics, it prints a command that replays the seed that
/// was running.
pub(super) fn install_panic_hint(invocation: &CommandPrefix, source: &ScenarioSource) {
    let (invocation, ScenarioSource { path, overrides, .. }) = (invocation.clone(), source.clone());
    panics::hint_with(move |seed| invocation.replay(&paths::shown(&path), seed, &overrides));
}

/// Runs one scenario on many seeds, checks that the runs are deterministic, and builds the report.
struct SweepRunner<'a> {
    task: &'a ScenarioJob<'a>,
    scenario: &'a dyn PreparedScenario,
    plan: SweepSettings<'a>,
    /// The scenario's path, as displayed in reports.
    path: String,
    /// The maximum number of seeds to rerun for the determinism check.
    seeds_to_rerun: u64,
}

impl SweepRunner<'_> {
    /// Runs each seed once. Returns the summary, the seeds that were stopped because the time budget expired, the run
    /// fingerprints for the determinism check, and the elapsed time.
    fn first_pass(&self) -> (SweepSummary, UnfinishedSeeds, Vec<u64>, Duration) {
        let ScenarioJob { args, reports, planned: PlannedScenario { source, .. }, budget, .. } =
            *self.task;
        let what = match reports.is_single_scenario() {
            true => String::from("run"),
            false => format!("of {} ({}) run", source.name, reports.place()),
        };
        let seeds = self.plan.seeds.end - self.plan.seeds.start;
        let mut progress = SweepProgress::new(what, seeds, args.quiet, budget);
        let (mut fingerprints, mut so_far) = (Vec::new(), SaveThrottle::default());
        let (plan, detail) = (&self.plan, reports.detail());
        let (summary, unfinished) =
            within(budget, self.scenario, plan, detail, |summary, event| {
                progress.update(summary, &event);
                match event {
                    SweepEvent::Counted(outcome) => {
                        if summary.ran <= self.seeds_to_rerun {
                            fingerprints.push(outcome.fingerprint);
                        }
                        if so_far.is_due() {
                            let report =
                                SweepReport::new(&self.path, source, self.scenario, summary);
                            results::write_interim(&args.out, &report);
                        }
                    }
                    SweepEvent::Overdue(overdue) => {
                        let (unfinished, elapsed) = (&UnfinishedSeeds::default(), progress.over());
                        let swept = SweepResult { summary, unfinished, overdue, elapsed };
                        self.task.report_and_exit(self.conclude(&swept, None));
                    }
                    SweepEvent::Waits(_) => {}
                }
            });
        (summary, unfinished, fingerprints, progress.over())
    }

    /// Reruns the first few seeds, and compares each run's fingerprint with the original. The worker threads pick up
    /// seeds in an unpredictable order, so this also detects state that leaks from one run into the next.
    fn check_determinism(
        &self,
        fingerprints: &[u64],
        swept: &SweepResult<'_>,
    ) -> DeterminismResult {
        let (from, count) = (self.plan.seeds.start, fingerprints.len() as u64);
        let (seeds, notes) = (from..from + count, WorkerOptions::default());
        let plan = SweepSettings { seeds, fail_fast: false, remembered: 0, notes, ..self.plan };
        let is_quiet = self.task.args.quiet;
        let mut progress = SweepProgress::new("rerun", count, is_quiet, TimeBudget::new(None));
        let (mut first_pass, mut differs) = (fingerprints.iter(), None);
        let again = watched(self.scenario, &plan, SummaryDetail::Totals, |summary, event| {
            progress.update(summary, &event);
            match event {
                SweepEvent::Counted(outcome) if first_pass.next() != Some(&outcome.fingerprint) => {
                    differs = Some(outcome.seed);
                    return ControlFlow::Break(());
                }
                SweepEvent::Overdue(overdue) => {
                    progress.over();
                    self.task
                        .report_and_exit(self.conclude(&SweepResult { overdue, ..*swept }, None));
                }
                SweepEvent::Counted(_) | SweepEvent::Waits(_) => {}
            }
            ControlFlow::Continue(())
        });
        progress.over();
        let difference =
            |seed| NondeterministicSeed { seed, parting: parting(self.scenario, seed) };
        DeterminismResult { seeds: again.ran, difference: differs.map(difference) }
    }

    /// Computes the verdict, writes the results and returns the report.
    fn conclude(
        &self,
        swept: &SweepResult<'_>,
        determinism: Option<DeterminismResult>,
    ) -> anyhow::Result<ScenarioReport> {
        let ScenarioJob { args, planned, reports, stop, invocation, .. } = *self.task;
        let PlannedScenario { source, written, flaw, .. } = planned;
        let SweepResult { summary, unfinished, overdue, elapsed } = *swept;
        let compared = determinism.as_ref();
        let is_cut = !summary.is_complete()
            || !overdue.is_empty()
            || compared.is_some_and(|found| {
                found.difference.is_none() && found.seeds < summary.ran.min(self.seeds_to_rerun)
            });
        let mut ending =
            FinalVerdict::of(summary, compared, stop.load(Ordering::Relaxed) && is_cut);
        ending.why.extend(describe_overdue(overdue));
        account_for_unfinished(&mut ending, summary, unfinished);
        if let Some(flaw) = flaw.filter(|(flaw, _)| flaw.scenario != source.name) {
            ending.why.extend(undetected_flaw_hint(flaw, summary, &ending));
        }
        let report = SweepReport::new(&self.path, source, self.scenario, summary);
        let mut report = SweepReport { ending, determinism, ..report };
        if summary.ran == 0 && unfinished.stopped().is_some() {
            results::withdraw_pass(&args.out, &source.name);
        }
        let results = results::write(&args.out, &report, args.max_failures, args.prune);
        let results = results.map_err(|error| reports.defer_error(error)).unwrap_or_default();
        // Add the note about stopped seeds only after the result files have been written. This keeps the files
        // identical to what running just the completed seeds without `--budget` would produce.
        report.ending.why.extend(stopped(unfinished));
        let session = ExecutionDetails { elapsed, jobs: self.plan.jobs, invocation, results };
        let seeds = match unfinished.stopped() {
            Some(stopped) => format!("{} ({stopped} stopped)", human::seeds_of(summary)),
            None => human::seeds_of(summary),
        };
        let options = reports.options(self.task.catalogue, summary);
        Ok(ScenarioReport::of_sweep(report, &session, written, seeds, options)?)
    }
}

/// If all runs passed even though a deliberate bug is enabled, returns a hint that names a scenario that does expose
/// the bug.
fn undetected_flaw_hint(
    (flaw, scenario): (&Flaw, &str),
    summary: &SweepSummary,
    ending: &FinalVerdict,
) -> Option<String> {
    let is_hidden = ending.word == VerdictKind::Passed && summary.broken_runs() == 0;
    let name = summary.renames().flaw(flaw.name);
    is_hidden.then(|| {
        format!("the flaw {name} caused no violation here; the scenario {scenario} exposes it")
    })
}

/// The result of a sweep, which may have ended before all its seeds had run.
struct SweepResult<'a> {
    summary: &'a SweepSummary,
    unfinished: &'a UnfinishedSeeds,
    /// If the sweep was interrupted, the seeds that were still running when it gave up waiting for them.
    overdue: &'a [SeedProgress],
    elapsed: Duration,
}

/// Returns a message that lists the seeds that were still running when an interrupted sweep ended, if there were any.
pub(super) fn describe_overdue(overdue: &[SeedProgress]) -> Option<String> {
    let seeds = describe_slow_seeds(overdue);
    (!seeds.is_empty()).then(|| format!("still running: {seeds}"))
}

/// Describes the seeds that were cut short because the time budget expired, if there are any.
pub(super) fn stopped(unfinished: &UnfinishedSeeds) -> Option<String> {
    unfinished.stopped().map(|seeds| format!("stopped by --budget: {seeds}"))
}

/// Makes the verdict inconclusive if the time budget expired before any seed finished, or if a seed violated a property
/// too late to be included in the summary.
pub(super) fn account_for_unfinished(
    ending: &mut FinalVerdict,
    summary: &SweepSummary,
    unfinished: &UnfinishedSeeds,
) {
    if summary.ran == 0 && ending.word != VerdictKind::Interrupted && unfinished.stopped().is_some()
    {
        let why = format!(
            "the first seed did not finish within the budget and a further {}, so raise --budget",
            TimeBudget::GRACE
        );
        *ending = FinalVerdict::new(VerdictKind::Inconclusive, vec![why]);
    }
    for (seed, property) in unfinished.uncounted() {
        let property = summary.renames().property(property);
        if ending.word == VerdictKind::Passed {
            *ending = FinalVerdict::new(VerdictKind::Inconclusive, Vec::new());
        }
        ending.why.push(format!(
            "seed {seed} violated {property}, but the budget was over before it was counted, so \
             run it with --seed {seed}"
        ));
    }
}

/// Builds the settings for running a scenario's seeds from the command-line arguments.
pub(super) fn plan<'a>(
    args: &RunArgs,
    scenario: &dyn PreparedScenario,
    stop: &'a AtomicBool,
) -> SweepSettings<'a> {
    SweepSettings {
        seeds: seeds(args, scenario),
        jobs: threads(args.jobs),
        fail_fast: args.fail_fast,
        remembered: args.max_failures.max(MAX_LISTED_SEEDS),
        notes: WorkerOptions {
            signatures: true,
            coverage: args.coverage || log_patterns::need_coverage(scenario),
        },
        stop,
    }
}

/// The maximum number of failing seeds that `summary.json` lists per property, unless `--max-failures` is higher.
const MAX_LISTED_SEEDS: usize = 100;

/// Returns the range of seeds to run, taken from the command line or else from the scenario. If the command line gives
/// a time budget but no seeds, the range is unbounded.
pub(super) fn seeds(args: &RunArgs, scenario: &dyn PreparedScenario) -> Range<u64> {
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
pub(super) fn salted(scenario: &dyn PreparedScenario, salt: Option<&str>) -> Range<u64> {
    let own = scenario.seeds();
    let first = salt.map_or(own.start, |salt| content(salt) % 1_000_000_000 * 1_000_000);
    first..first.saturating_add(own.end - own.start)
}
