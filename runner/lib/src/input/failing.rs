//! Reproduces a failing run from a seed or a saved failure, for `shrink` and `explain`.

use std::borrow::Cow;
use std::sync::atomic::AtomicBool;

use sim_core::Duration;
use sim_core::subject::Flaw;
use sim_run::catalogue::Catalogue;
use sim_run::files::saved_failure::{self, SavedFailure};
use sim_run::process::signals;
use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::seed_runner::WorkerOptions;
use sim_run::standalone::{Comparison, RunIdentity, Standalone, WrongStandalone};
use sim_scenario::ScenarioSource;
use sim_search::budget::Deadline;
use sim_search::progress::Spinner;
use sim_search::shrink::{ReferenceImplementation, SharedBestResult, ShrinkOptions};
use sim_text::paths;
use sim_text::words::{WIDTH, wrapped};
use sim_view::terminal::{ColorMode, print_error};

use super::{prepare, seed_or_only, stored_plan};
use crate::args;
use crate::console::INCONCLUSIVE;

/// The stop flag of work whose signals are handled elsewhere, such as by a test's harness.
pub(crate) static NEVER_STOP: AtomicBool = AtomicBool::new(false);

/// A run that failed.
pub(crate) struct FailingRun {
    pub(crate) source: ScenarioSource,
    pub(crate) seed: u64,
    /// A standalone scenario that reproduces this run.
    pub(crate) text: String,
    /// The outcome of the run, including the data that is used to recognise the same failure in other runs.
    pub(crate) outcome: RunReport,
    pub(crate) property: &'static str,
    pub(crate) message: String,
    /// Whether the scenario expects the violation.
    pub(crate) is_lesson: bool,
    /// Whether the faults were generated at random from the scenario's `swarm` section.
    pub(crate) has_drawn_faults: bool,
    /// The cluster sizes that this section could have drawn.
    drawn_sizes: Option<Vec<u32>>,
    /// The deliberate bug that the scenario switches on, if any.
    pub(crate) flaw: Option<&'static Flaw>,
    pub(crate) runs_programs: bool,
}

/// Why a run has no failure to examine.
pub(crate) enum NoFailure {
    /// The run passes, or violates another property than the saved failure did.
    NotReproduced,
    /// The run could not be decided, for this reason.
    Undecided(String),
    /// The seed fails, but not every time that it runs.
    Nondeterministic,
    /// The budget ended before the run did.
    OutOfTime,
}

/// Returns the deadline for the runs without which there would be nothing to report. Programs have none, because one
/// run of a server can take longer than a usual budget.
pub(crate) fn essential<'a>(deadline: Deadline<'a>, scenario: &RunnableScenario) -> Deadline<'a> {
    if scenario.metadata.runs_programs { deadline.unlimited() } else { deadline.with_overtime() }
}

/// Reproduces the run identified by a seed or a saved failure.
pub(crate) fn find_run(
    catalogue: &Catalogue,
    scenario: &args::ScenarioArgs,
    seed: Option<u64>,
    deadline: Deadline<'_>,
) -> anyhow::Result<Result<FailingRun, NoFailure>> {
    let out_of_time = Ok(Err(NoFailure::OutOfTime));
    let path = scenario.path();
    if !saved_failure::is_saved_failure(path) {
        let (source, prepared) = prepare(catalogue, scenario)?;
        let seed = seed_or_only(seed, &prepared)?;
        let _ends = signals::exit_on_signal(format!("seed {seed}"));
        let run = || FailingRun::of_seed(catalogue, (source, &prepared), seed, None);
        return essential(deadline, &prepared).run(run).unwrap_or(out_of_time);
    }
    let saved = stored_plan::read(catalogue, path)?;
    let plan = stored_plan::changed(catalogue, &saved, &scenario.changes)?;
    let seed = seed.unwrap_or(saved.seed);
    let _ends = signals::exit_on_signal(format!("seed {seed}"));
    let prepared = catalogue.prepare(&plan)?;
    let run = essential(deadline, &prepared).run(|| {
        match seed == saved.seed && plan.overrides.is_empty() {
            true => reproduce_saved(catalogue, &saved, &prepared),
            false => FailingRun::of_seed(catalogue, (plan, &prepared), seed, None),
        }
    });
    // A plan lists its faults, so only the scenario of the sweep shows whether they were drawn.
    let has_drawn_faults = saved.source.has_swarm();
    let drawn_sizes = drawn_sizes(catalogue, &saved.source);
    Ok(run.unwrap_or(out_of_time)?.map(|run| FailingRun { has_drawn_faults, drawn_sizes, ..run }))
}

fn drawn_sizes(catalogue: &Catalogue, source: &ScenarioSource) -> Option<Vec<u32>> {
    source.has_swarm().then(|| catalogue.prepare(source).ok()?.drawn_sizes())?
}

/// Reproduces a saved failure by running its seed again. If that no longer produces the same failure, replays the
/// recorded decisions instead.
fn reproduce_saved(
    catalogue: &Catalogue,
    saved: &SavedFailure,
    scenario: &RunnableScenario,
) -> anyhow::Result<Result<FailingRun, NoFailure>> {
    let SavedFailure { plan, seed, recording, .. } = saved;
    let same_failure = |run: FailingRun| match run.property == saved.property {
        true => Ok(run),
        false => Err(NoFailure::NotReproduced),
    };
    let drawn = FailingRun::of_seed(catalogue, (plan.clone(), scenario), *seed, None)?;
    if let Ok(run) = drawn.and_then(same_failure) {
        return Ok(Ok(run));
    }
    let retraced = scenario.retrace(*seed, recording).map_err(anyhow::Error::msg)?;
    let text = scenario.as_scenario(&plan.text, *seed, Some(&retraced));
    Ok(FailingRun::of(catalogue, plan.clone(), *seed, text)?.and_then(same_failure))
}

/// Tells the user that the run did not fail, and returns the exit code for the command.
pub(crate) fn report_none(
    why: &NoFailure,
    scenario: &args::ScenarioArgs,
    seed: Option<u64>,
    to_do: &str,
    color: ColorMode,
) -> u8 {
    let path = paths::shown(scenario.path());
    let text = match (why, seed) {
        (NoFailure::OutOfTime, _) => format!(
            "this run of {path} did not finish within the budget, so there is no failure to {to_do} yet; raise --budget"
        ),
        (NoFailure::Nondeterministic, _) => format!(
            "this run of {path} fails, but not every time, so there is no failure to {to_do}; `run --verify-determinism` \
             shows where two runs differ"
        ),
        (NoFailure::Undecided(reason), _) => format!(
            "this run of {path} is inconclusive, so there is no failure to {to_do}; `replay` shows it\n{reason}"
        ),
        (_, Some(seed)) if saved_failure::is_saved_failure(scenario.path()) => format!(
            "seed {seed} of {path} does not fail; omit --seed to use the seed of the saved \
             failure"
        ),
        (_, Some(seed)) => {
            format!("seed {seed} of {path} does not fail, so there is nothing to {to_do}")
        }
        (_, None) => {
            format!(
                "{path} no longer fails in the same way with this build, so there is nothing to \
                 {to_do}"
            )
        }
    };
    print_error(color, &wrapped(&text, WIDTH).join("\n"));
    INCONCLUSIVE
}

impl FailingRun {
    /// Prints the seed and the violation to standard error, so that the user need not wait for the search to see them.
    pub(crate) fn announce(&self, color: ColorMode) {
        let (property, message) = (self.property, self.message.lines().next());
        let text =
            format!("seed {} violated {property}: {}", self.seed, message.unwrap_or_default());
        print_error(color, &wrapped(&text, WIDTH).join("\n"));
    }

    /// Returns the correct implementation (the control) that this run should be compared against, as selected on the
    /// command line.
    ///
    /// # Errors
    ///
    /// Returns an error if switching to the implementation that the user selected makes the scenario invalid.
    pub(crate) fn control(
        &self,
        catalogue: &Catalogue,
        args: &args::ReferenceImplementationArgs,
    ) -> anyhow::Result<ReferenceImplementation> {
        let control = args.of(&self.text);
        if let ReferenceImplementation::Overrides(overrides) = &control {
            let source = ScenarioSource::new(self.source.path.clone(), self.text.clone());
            let prepared = catalogue
                .overridden(source, overrides)
                .and_then(|source| catalogue.prepare(&source));
            if let Err(errors) = prepared {
                anyhow::ensure!(
                    !args.names_a_program() || self.source.has(&["config", "program"]),
                    "--control-program replaces `config.program`, which this scenario does not \
                     set. To compare with a corrected Rust protocol, give it a setting that \
                     switches the bug off, and pass that with --control-set"
                );
                anyhow::bail!("the scenario is invalid with the control:\n{errors}");
            }
        }
        Ok(control)
    }

    /// Returns the default options for shrinking this run: one thread, and no limit on the time or the number of runs.
    pub(crate) fn shrink_options<'a>(
        &self,
        catalogue: &'a Catalogue,
        control: &'a ReferenceImplementation,
        stop: &'a AtomicBool,
        progress: &'a Spinner,
        known: &'a SharedBestResult,
    ) -> ShrinkOptions<'a> {
        ShrinkOptions {
            catalogue,
            text: self.text.clone(),
            seed: self.seed,
            outcome: self.outcome.clone(),
            property: self.property,
            has_drawn_faults: self.has_drawn_faults,
            drawn_sizes: self.drawn_sizes.clone(),
            is_regression: !self.is_lesson,
            control,
            jobs: 1,
            needs_faults: false,
            time: Duration::MAX,
            runs: u64::MAX,
            stop,
            progress,
            known,
        }
    }

    /// Runs the standalone scenario of a seed, and checks that it is the run of that seed. `known` is that run, if the caller
    /// has it already.
    ///
    /// # Errors
    /// Fails if `sim` has written the scenario wrongly.
    pub(crate) fn of_seed(
        catalogue: &Catalogue,
        (source, original): (ScenarioSource, &RunnableScenario),
        seed: u64,
        known: Option<&RunReport>,
    ) -> anyhow::Result<Result<Self, NoFailure>> {
        let text = original.as_scenario(&source.text, seed, None);
        if text == source.text {
            return Ok(Self::with_outcome(
                catalogue,
                (source, original),
                text,
                run(original, seed),
            ));
        }
        let written = ScenarioSource::new(source.path.clone(), text);
        let standalone = Standalone::compile(catalogue, (original, seed), &written).map_err(bug)?;
        let outcome = run(standalone.scenario(), seed);
        let expected = known.map_or_else(|| Cow::Owned(original.worker().run(seed)), Cow::Borrowed);
        let comparison = standalone
            .compare(RunIdentity::of(&expected), RunIdentity::of(&outcome))
            .map_err(bug)?;
        let is_lost = expected.violated().is_some() && outcome.violated().is_none();
        if comparison == Comparison::Nondeterministic && is_lost {
            return Ok(Err(NoFailure::Nondeterministic));
        }
        Ok(Self::with_outcome(catalogue, (source, standalone.scenario()), written.text, outcome))
    }

    /// Runs the scenario in `text`, which was derived from `source`, with the given seed.
    pub(crate) fn of(
        catalogue: &Catalogue,
        source: ScenarioSource,
        seed: u64,
        text: String,
    ) -> anyhow::Result<Result<Self, NoFailure>> {
        let scenario = catalogue.prepare(&ScenarioSource::new(source.path.clone(), &text))?;
        Ok(Self::with_outcome(catalogue, (source, &scenario), text, run(&scenario, seed)))
    }

    /// Describes a run that is over. `scenario` was compiled from `text`, which was derived from `source`.
    pub(crate) fn with_outcome(
        catalogue: &Catalogue,
        (source, scenario): (ScenarioSource, &RunnableScenario),
        text: String,
        outcome: RunReport,
    ) -> Result<Self, NoFailure> {
        let Some((property, evidence)) = outcome.violated() else {
            let reason = outcome.undecided().map(|(_, reason)| reason.text.clone());
            return Err(reason.map_or(NoFailure::NotReproduced, NoFailure::Undecided));
        };
        Ok(Self {
            seed: outcome.seed,
            property,
            message: evidence.text.clone(),
            is_lesson: scenario.expectations().violated.contains(&property),
            has_drawn_faults: source.has_swarm(),
            drawn_sizes: drawn_sizes(catalogue, &source),
            flaw: catalogue.flaw_of(scenario, &text),
            runs_programs: scenario.metadata.runs_programs,
            source,
            text,
            outcome,
        })
    }
}

/// Runs a seed, and collects what identifies its failure.
fn run(scenario: &RunnableScenario, seed: u64) -> RunReport {
    scenario
        .worker()
        .with_options(WorkerOptions { signatures: true, ..WorkerOptions::default() })
        .run(seed)
}

/// Describes a wrong standalone scenario as the error of a command.
pub(crate) fn bug(wrong: WrongStandalone) -> anyhow::Error {
    anyhow::anyhow!("{wrong:#}\nhelp: `replay` still shows the original run")
}
