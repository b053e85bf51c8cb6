//! Applies the `regression` section of a shrunk scenario in the commands.

use sim_run::catalogue::Catalogue;
use sim_run::scenario::RunnableScenario;
use sim_scenario::{ScenarioErrors, ScenarioSource};
use sim_search::shrink::{RegressionPlan, RegressionSweep};
use sim_text::words::many;

use crate::console::labelled;

/// Returns the variation that `regression.only` selects, or else the scenario itself.
pub(crate) fn selected(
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
    RegressionSweep::new(catalogue, (&source, &scenario), settings)?.single_variation(number)
}

/// Prepares a scenario for a sweep. `will_run` says whether its variations follow that sweep.
pub(crate) fn prepare(
    catalogue: &Catalogue,
    source: &ScenarioSource,
    will_run: bool,
) -> Result<RunnableScenario, ScenarioErrors> {
    let mut scenario = catalogue.prepare(source)?;
    if will_run {
        scenario.rely_on_variations();
    }
    Ok(scenario)
}

/// Returns the lines with which `sim shrink` describes the variations.
pub(crate) fn plan_report(plan: &RegressionPlan) -> Vec<String> {
    let mut text = format!("also runs {}", many(plan.variations().into(), "variation"));
    text.extend(
        plan.failure_rate().map(|(failing, of)| format!("; {failing} of the first {of} fail")),
    );
    labelled("regression", &text)
}
