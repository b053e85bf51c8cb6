//! Implements `sim learn --verify --shrink`. When a learner's solution fails, the failing scenario is shrunk and shown
//! as a hint. This command checks that a correct solution passes such shrunk scenarios.

use std::path::Path;
use std::sync::atomic::AtomicBool;

use anyhow::Context as _;
use sim_run::scenario::RunnableScenario;
use sim_scenario::ScenarioSource;
use sim_search::progress::Spinner;
use sim_search::shrink::{self, ReferenceImplementation, SharedBestResult, ShrinkOptions};
use sim_search::verdict::single_run;

use super::course::Exercise;
use super::grader::{self, Grader, SolutionFailure};
use crate::input::failing::FailingRun;

/// The maximum number of runs to spend on shrinking a failure that will be shown as a hint.
pub(super) const RUNS: u64 = 500;
/// The number of additional seeds on which the reference solution must pass the shrunk scenario.
const SEEDS: u64 = 20;

/// The result of shrinking a failing run of an incorrect solution, and then testing the reference solution on the
/// shrunk scenario.
pub(super) struct ShrinkCheckResult {
    /// A description of how large the failing run is after shrinking.
    pub(super) size: String,
    /// The text of the shrunk scenario and the reason why the reference solution does not pass it, or `None` if the
    /// reference solution passes.
    pub(super) unfair: Option<String>,
}

/// Shrinks a failing run of an incorrect solution, and then checks that the reference solution passes the shrunk
/// scenario. The shrinking itself does not use the reference solution. Returns `None` if the failure has no specific
/// seed.
pub(super) fn check(
    grader: &Grader<'_>,
    exercise: &Exercise,
    failure: &SolutionFailure,
    (wrong, reference): (&Path, &Path),
) -> anyhow::Result<Option<ShrinkCheckResult>> {
    let Some(seed) = failure.seed else { return Ok(None) };
    let mut sources = exercise.sources().filter(|(name, _)| *name == failure.scenario);
    let (_, source) = sources.next().context("the exercise has no such scenario")?;
    let source = source.with_overrides(&grader::overrides(wrong))?;
    let scenario = grader.catalogue.prepare(&source)?;
    let run = FailingRun::of_seed(grader.catalogue, (source, &scenario), seed, None)?
        .ok()
        .context("the seed no longer fails")?;
    let (stop, progress) = (AtomicBool::new(false), Spinner::new(true, "shrinking"));
    let shrunk = shrink::shrink(&ShrinkOptions {
        jobs: grader.jobs,
        runs: RUNS,
        is_regression: false,
        ..run.shrink_options(
            grader.catalogue,
            &ReferenceImplementation::None,
            &stop,
            &progress,
            &SharedBestResult::default(),
        )
    });
    let text = shrunk.text("A shrunk failure.", false);
    let scenario = grader.prepare(ScenarioSource::new("shrunk.yaml", text.clone()), reference)?;
    let unfair = objection(&scenario, shrunk.seed())
        .map(|(seed, why)| format!("{text}seed {seed} of the reference solution: {why}"));
    Ok(Some(ShrinkCheckResult { size: shrunk.after().one_line_summary(), unfair }))
}

/// Returns a seed and a reason, unless the reference solution passes the shrunk scenario.
///
/// The seeds provide their evidence together, because the only correct reply to a request that exposes a bug can be to
/// refuse it. That is the case for a read at a leader that is cut off.
fn objection(scenario: &RunnableScenario, shrunk_seed: u64) -> Option<(u64, String)> {
    let mut worker = scenario.worker();
    let (mut has_passed, mut lack_of_evidence) = (false, None);
    for seed in (0..SEEDS).chain([shrunk_seed]) {
        let report = worker.run(seed);
        match (report.violated(), report.undecided()) {
            (Some((_, evidence)), _) => return Some((seed, evidence.text.clone())),
            (_, Some((_, reason))) if shrink::obstacle(&report).is_some() => {
                return Some((seed, reason.text.clone()));
            }
            (_, Some((_, reason))) => lack_of_evidence = Some((seed, reason.text.clone())),
            _ => match single_run::doubts(scenario, &report).pop() {
                None => has_passed = true,
                Some(doubt) if seed == shrunk_seed => return Some((seed, doubt)),
                Some(_) => {}
            },
        }
    }
    lack_of_evidence.filter(|_| !has_passed)
}
