//! Reads the scenario or the saved failure that a command is given, and applies the overrides.

pub(crate) mod failing;
pub(crate) mod stored_plan;
pub(crate) mod variations;

use sim_run::catalogue::Catalogue;
use sim_run::scenario::RunnableScenario;
use sim_scenario::{Matrix, ScenarioErrors, ScenarioSource};

use crate::args::{OverrideArgs, ScenarioArgs};

/// Reads a scenario, applies the command-line overrides, and prepares the scenario to run.
pub(crate) fn prepare(
    catalogue: &Catalogue,
    scenario: &ScenarioArgs,
) -> anyhow::Result<(ScenarioSource, RunnableScenario)> {
    let source = read(catalogue, scenario)?;
    let prepared = catalogue.prepare(&source)?;
    Ok((source, prepared))
}

/// Reads a scenario or the plan of a saved failure, and applies the command-line overrides.
pub(crate) fn read(
    catalogue: &Catalogue,
    scenario: &ScenarioArgs,
) -> anyhow::Result<ScenarioSource> {
    match stored_plan::of_file(catalogue, scenario.path())? {
        Some(saved) => stored_plan::changed(catalogue, &saved, &scenario.changes),
        None => {
            Ok(apply_overrides(catalogue, catalogue.read(scenario.path())?, &scenario.changes)?)
        }
    }
}

/// Expands a scenario's `matrix` into one scenario per combination of settings. A scenario without a matrix is returned
/// unchanged.
pub(crate) fn cells(source: ScenarioSource) -> Result<Vec<ScenarioSource>, ScenarioErrors> {
    match Matrix::of(&source)? {
        Some(matrix) => matrix.scenarios(&source),
        None => Ok(vec![source]),
    }
}

/// Applies `--set`, `--program` and `--for` to a scenario.
pub(crate) fn apply_overrides(
    catalogue: &Catalogue,
    source: ScenarioSource,
    changes: &OverrideArgs,
) -> Result<ScenarioSource, ScenarioErrors> {
    let mut source = catalogue.overridden(source, changes.set())?;
    if let Some(program) = changes.program() {
        source = source.with_typed_overrides(&[format!("config.program={program}")])?;
    }
    if let Some(run_length) = changes.run_length() {
        let key = if source.has_swarm() { "run.chaos" } else { "run.for" };
        source = source.with_overrides(&[format!("{key}={run_length}")])?;
    }
    variations::selected(catalogue, source)
}

/// Returns the seed given on the command line. If none was given, falls back to the scenario's seed, provided that the
/// scenario specifies exactly one.
pub(crate) fn seed_or_only(seed: Option<u64>, scenario: &RunnableScenario) -> anyhow::Result<u64> {
    let seeds = scenario.seeds();
    let only = (seeds.end - seeds.start == 1).then_some(seeds.start);
    seed.or(only)
        .ok_or_else(|| anyhow::anyhow!("no seed given: add one, such as --seed {}", seeds.start))
}
