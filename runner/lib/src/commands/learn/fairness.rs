//! `sim learn --verify --shrink`: checks that a correct solution passes the shrunk scenario that a learner gets as a
//! hint.

use std::path::Path;
use std::sync::atomic::AtomicBool;

use anyhow::Context as _;

use super::course::Exercise;
use super::judge::{self, Failure, Grader};
use crate::commands::failing::FailingRun;
use sim_record::outcome::Verdict;
use sim_scenario::Source;
use sim_search::progress::Spinner;
use sim_search::shrink::{self, BestSoFar, Control, ShrinkOptions};

/// The maximum number of runs to spend on shrinking for a hint.
pub(super) const RUNS: u64 = 500;
/// The number of seeds on which the reference solution must pass, besides the scenario's own.
const SEEDS: u64 = 20;

/// The result of shrinking a wrong solution's failure.
pub(super) struct FairnessReport {
    /// The size of the shrunk run.
    pub(super) size: String,
    /// The shrunk scenario and the reference solution's result, if that is not a pass.
    pub(super) unfair: Option<String>,
}

/// Shrinks a failure without a control, and runs the reference solution on the result. `None` if no single run failed.
pub(super) fn check(
    judge: &Grader<'_>,
    exercise: &Exercise,
    failure: &Failure,
    (wrong, reference): (&Path, &Path),
) -> anyhow::Result<Option<FairnessReport>> {
    let Some(seed) = failure.seed else { return Ok(None) };
    let mut sources = exercise.sources().filter(|(name, _)| *name == failure.scenario);
    let (_, source) = sources.next().context("the exercise has no such scenario")?;
    let source = source.with_overrides(&judge::overrides(wrong))?;
    let text = judge.catalogue.prepare(&source)?.as_scenario(&source.text, seed, None);
    let run =
        FailingRun::of(judge.catalogue, source, seed, text)?.context("the seed no longer fails")?;
    let (stop, progress) = (AtomicBool::new(false), Spinner::new(true, "shrinking"));
    let shrunk = shrink::shrink(&ShrinkOptions {
        jobs: judge.jobs,
        runs: RUNS,
        ..run.shrink_options(
            judge.catalogue,
            &Control::None,
            &stop,
            &progress,
            &BestSoFar::default(),
        )
    });
    let text = shrunk.text("A shrunk failure.", false);
    let scenario = judge.prepare(Source::new("shrunk.yaml", text.clone()), reference)?;
    let mut worker = scenario.worker();
    let unfair = (0..SEEDS).chain([shrunk.seed()]).find_map(|seed| {
        let outcome = worker.run(seed);
        let why = match outcome.verdict {
            Verdict::Passed if seed == shrunk.seed() => scenario.doubts(&outcome).pop()?,
            Verdict::Passed => return None,
            Verdict::Violated(violation) => violation.message,
            Verdict::Inconclusive { why, .. } => why,
        };
        Some(format!("{text}seed {seed} of the reference solution: {why}"))
    });
    Ok(Some(FairnessReport { size: shrunk.after().in_a_line(), unfair }))
}
