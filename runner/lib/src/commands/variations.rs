//! Applies the `regression` section of a shrunk scenario in the commands.

use std::sync::atomic::{AtomicBool, Ordering};

use sim_record::run::scenario::catalogue::Catalogue;
use sim_record::run::scenario::prepared::PreparedScenario;
use sim_record::verdict::VerdictReasonKind::{Budget, Interrupted, Variations};
use sim_record::verdict::{Verdict, VerdictKind};
use sim_scenario::{ScenarioErrors, ScenarioSource};
use sim_search::budget::TimeBudget;
use sim_search::shrink::{RegressionPlan, RegressionResult, RegressionSweep, Variation};
use sim_text::words::many;

use super::labelled;

/// Returns the variation that `regression.only` selects, or else the scenario itself.
pub(super) fn selected(
    catalogue: &Catalogue,
    source: ScenarioSource,
) -> Result<ScenarioSource, ScenarioErrors> {
    if !source.has(&["regression", "only"]) {
        return Ok(source);
    }
    let scenario = catalogue.prepare(&source)?;
    let Some((settings, number)) = scenario.regression().and_then(|it| Some((it, it.only?))) else {
        return Ok(source);
    };
    RegressionSweep::new(catalogue, (&source, &*scenario), settings)?.single_variation(number)
}

/// Prepares a scenario for a sweep. `will_run` says whether its variations follow that sweep.
pub(super) fn prepare(
    catalogue: &Catalogue,
    source: &ScenarioSource,
    will_run: bool,
) -> Result<Box<dyn PreparedScenario>, ScenarioErrors> {
    let mut scenario = catalogue.prepare(source)?;
    if will_run {
        scenario.rely_on_variations();
    }
    Ok(scenario)
}

/// Runs the variations of a scenario whose own seeds have not failed, and returns the first that fails. If none does,
/// adds their result to the verdict.
pub(super) fn first_failing(
    catalogue: &Catalogue,
    (source, scenario): (&ScenarioSource, &dyn PreparedScenario),
    (jobs, budget, stop): (usize, TimeBudget, &AtomicBool),
    verdict: &mut Verdict,
) -> Result<Option<Variation>, ScenarioErrors> {
    // An edit that keeps the bug can make the exact case inconclusive, for example by removing a pinned message.
    let is_open = matches!(verdict.kind(), VerdictKind::Passed | VerdictKind::Inconclusive);
    let Some(settings) = scenario.regression().filter(|_| is_open) else { return Ok(None) };
    let counted = |count: u32| many(count.into(), "variation");
    match RegressionSweep::new(catalogue, (source, scenario), settings)?.run(jobs, budget, stop)? {
        RegressionResult::Violated(mut variation) => {
            variation.source.overrides.push(format!("regression.only={}", variation.number));
            return Ok(Some(variation));
        }
        RegressionResult::Undecided(why) => verdict.prevent_pass(Variations.with_text(why)),
        RegressionResult::Held(0) => {}
        RegressionResult::Held(count) => {
            let text = format!("no violation in {} of this regression", counted(count));
            verdict.add_remarks([Variations.with_text(text)]);
        }
        RegressionResult::Stopped(count) if stop.load(Ordering::Relaxed) => {
            *verdict = Verdict::interrupted(vec![
                Interrupted.with_text(format!("after {}", counted(count))),
            ]);
        }
        RegressionResult::Stopped(count) => {
            let text =
                format!("stopped by --budget after {count} of {}", counted(settings.variations));
            verdict.prevent_pass(Budget.with_text(text));
        }
    }
    Ok(None)
}

/// Says in the verdict that the scenario's variations have not run.
pub(super) fn note_skipped(scenario: &dyn PreparedScenario, verdict: &mut Verdict) {
    let count = scenario.regression().map(|it| it.variations).filter(|count| *count > 0);
    verdict.add_remarks(count.map(|count| {
        Variations.with_text(format!(
            "--seed skips {} of this regression",
            many(count.into(), "variation")
        ))
    }));
}

/// Returns the lines with which `sim shrink` describes the variations.
pub(super) fn plan_report(plan: &RegressionPlan) -> Vec<String> {
    let mut text = format!("also runs {}", many(plan.variations().into(), "variation"));
    text.extend(
        plan.failure_rate().map(|(failing, of)| format!("; {failing} of the first {of} fail")),
    );
    labelled("regression", &text)
}
