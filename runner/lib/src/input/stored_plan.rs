//! Lets a saved failure stand for its plan, which is a standalone scenario.

use std::fs;
use std::path::Path;

use anyhow::bail;
use serde_json::Value;
use sim_run::catalogue::Catalogue;
use sim_run::files::saved_failure::{self, SavedFailure};
use sim_scenario::ScenarioSource;
use sim_text::paths;
use sim_view::invocation::{CommandPrefix, quoted};

use super::apply_overrides;
use crate::args::OverrideArgs;
use crate::results;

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
pub(crate) fn read(catalogue: &Catalogue, path: &Path) -> anyhow::Result<SavedFailure> {
    results::ensure_not_archived(path)?;
    saved_failure::read(catalogue, path)
}

/// Reads the file if it is a result of `sim`. A scenario may be written in JSON too, but has no key `schema`.
pub(crate) fn of_file(catalogue: &Catalogue, path: &Path) -> anyhow::Result<Option<SavedFailure>> {
    let text =
        saved_failure::is_saved_failure(path).then(|| fs::read_to_string(path).ok()).flatten();
    let is_result = |text: String| match text.parse::<Value>() {
        Ok(file) => file.get("schema").is_some(),
        Err(_) => text.contains("\"schema\":"),
    };
    text.is_some_and(is_result).then(|| saved_failure::read(catalogue, path)).transpose()
}

/// Applies the overrides of the command line to a plan.
pub(crate) fn changed(
    catalogue: &Catalogue,
    saved: &SavedFailure,
    changes: &OverrideArgs,
) -> anyhow::Result<ScenarioSource> {
    refuse_ineffective(saved, changes)?;
    Ok(apply_overrides(catalogue, saved.plan.clone(), changes)?)
}

/// Fails if an override cannot change the plan, because it names something that the plan already has in another form.
pub(crate) fn refuse_ineffective(
    saved: &SavedFailure,
    changes: &OverrideArgs,
) -> anyhow::Result<()> {
    let plan = &saved.plan;
    for given in changes.set() {
        let path = given.split('=').next().unwrap_or_default();
        let keys: Vec<&str> = path.split('.').map(str::trim).collect();
        if let Some((why, instead)) = drawn(plan, &keys).or_else(|| replaced_link(saved, &keys)) {
            let (file, sim) = (paths::shown(&plan.path), CommandPrefix::of_this_process());
            bail!(
                "--set {given} cannot change {file}, because {why}\n\
                 help: {instead} instead, or sweep the original scenario with this override\n\
                 to see the plan, run: {} show {}",
                sim.program(),
                quoted(&file)
            );
        }
    }
    Ok(())
}

/// Returns the reason and the alternative if `keys` only affect how a plan is drawn.
fn drawn(plan: &ScenarioSource, keys: &[&str]) -> Option<(String, String)> {
    let (key, instead) = DRAWN.iter().find(|(key, _)| {
        let drawn: Vec<&str> = key.split('.').collect();
        keys.starts_with(&drawn) && !plan.has(&drawn)
    })?;
    Some((format!("its plan already has what `{key}` drew"), (*instead).into()))
}

/// Returns the reason and the alternative if `keys` name a setting of the network that a swarm has drawn. The plan has those as a
/// fault on all links, which begins with the run.
fn replaced_link(saved: &SavedFailure, keys: &[&str]) -> Option<(String, String)> {
    let ["network", key, ..] = keys else { return None };
    let may_be_drawn = saved.source.has_swarm() && saved.plan.has(&["faults"]);
    let tree = may_be_drawn.then(|| sim_scenario::tree_of(&saved.plan.text))?;
    let index = tree.get("faults")?.items().iter().position(|fault| {
        let text = |key| fault.get(key)?.text();
        (text("link"), text("at")) == (Some("all"), Some("0s")) && fault.get(key).is_some()
    })?;
    let why = format!("its plan replaces `network.{key}` with a fault on all links");
    Some((why, format!("set `faults.{index}.{key}`")))
}

/// Returns the command that runs a plan on many seeds.
pub(crate) fn sweep_command(plan: &ScenarioSource) -> String {
    let seeds = [format!("--seeds 0..{SWEEP_SEEDS}"), "--fail-fast".into()];
    CommandPrefix::of_this_process().run(&paths::shown(&plan.path), &seeds, &[])
}
