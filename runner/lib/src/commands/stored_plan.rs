//! Lets a saved failure stand for its plan, which is a standalone scenario.

use std::path::Path;

use anyhow::bail;
use sim_record::run::files::saved_failure::{self, SavedFailure};
use sim_record::run::scenario::catalogue::Catalogue;
use sim_scenario::ScenarioSource;
use sim_text::paths;
use sim_view::invocation::CommandPrefix;

use super::args::OverrideArgs;
use super::{apply_overrides, results};

/// The keys from which a seed draws its plan, and the keys of the plan that hold the result.
const DRAWN: [(&str, &str); 5] = [
    ("swarm", "set `faults`, `config`, `clients` or `disk`"),
    ("clock", "set the `clock` of an entry of `nodes`"),
    ("run.chaos", "set `run.for`"),
    ("matrix", "set the keys of its axes"),
    ("faults.each", "set `faults`"),
];

/// The number of seeds in the suggested sweep of a plan.
const SWEEP_SEEDS: u64 = 100;

/// Reads a saved failure.
pub(super) fn read(catalogue: &Catalogue, path: &Path) -> anyhow::Result<SavedFailure> {
    results::ensure_not_archived(path)?;
    saved_failure::read(catalogue, path)
}

/// Returns the plan if the file is a saved failure. A scenario may be written in JSON too, so the extension does not decide.
pub(super) fn of_file(catalogue: &Catalogue, path: &Path) -> Option<ScenarioSource> {
    let saved = saved_failure::is_saved_failure(path).then(|| saved_failure::read(catalogue, path));
    Some(saved?.ok()?.plan)
}

/// Applies the overrides of the command line to a plan.
pub(super) fn changed(
    catalogue: &Catalogue,
    plan: &ScenarioSource,
    changes: &OverrideArgs,
) -> anyhow::Result<ScenarioSource> {
    refuse_drawn_keys(plan, changes)?;
    Ok(apply_overrides(catalogue, plan.clone(), changes)?)
}

/// Fails if an override names a key that only affects how a plan is drawn.
pub(super) fn refuse_drawn_keys(
    plan: &ScenarioSource,
    changes: &OverrideArgs,
) -> anyhow::Result<()> {
    for given in changes.set() {
        let path = given.split('=').next().unwrap_or_default();
        let keys: Vec<&str> = path.split('.').map(str::trim).collect();
        let is_drawn = |(drawn, _): &&(&str, &str)| {
            let drawn: Vec<&str> = drawn.split('.').collect();
            keys.starts_with(&drawn) && !plan.has(&drawn)
        };
        if let Some((key, instead)) = DRAWN.iter().find(is_drawn) {
            let (file, sim) = (paths::shown(&plan.path), CommandPrefix::of_this_process());
            bail!(
                "--set {given} cannot change {file}, whose plan already has what `{key}` drew\n\
                 help: {instead} instead, or sweep the original scenario with this override. To see the plan, run: {} show {}",
                sim.program(),
                sim_view::invocation::quoted(&file)
            );
        }
    }
    Ok(())
}

/// Returns the command that runs a plan on many seeds.
pub(super) fn sweep_command(plan: &ScenarioSource) -> String {
    let seeds = [format!("--seeds 0..{SWEEP_SEEDS}"), "--fail-fast".into()];
    CommandPrefix::of_this_process().run(&paths::shown(&plan.path), &seeds, &[])
}
