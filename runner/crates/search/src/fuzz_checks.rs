//! Checks that the scenario loader handles arbitrary bytes. Used by the fuzz target and by the test that mutates
//! scenarios.

use std::path::Path;

use sim_core::internal::check::builtin;
use sim_run::catalogue::Catalogue;
use sim_scenario::{ScenarioErrors, ScenarioSource};

/// How the loader handled an input.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LoadOutcome {
    /// The input was rejected with well-formed errors.
    Refused,
    /// The input is a valid scenario, and it was run with its first seed.
    Ran,
}

/// Tries to load `bytes` as a scenario. If the scenario is valid, runs it with its first seed for a limited number of
/// events.
///
/// # Errors
/// Returns a description of the problem if the loader reports a malformed error, or the run panics.
pub fn survives(catalogue: &Catalogue, bytes: &[u8]) -> Result<LoadOutcome, String> {
    let source = match ScenarioSource::from_bytes(Path::new("x.yaml"), bytes.to_vec()) {
        Ok(source) => source,
        Err(errors) => return refused(&errors),
    };
    if let Err(errors) = catalogue.prepare(&source) {
        return refused(&errors);
    }
    // Limit the number of events, so that the run is short regardless of the scenario's duration.
    let few = [String::from("limits.events=500")];
    let prepared = catalogue
        .migrated(source)
        .and_then(|source| source.with_overrides(&few))
        .and_then(|source| catalogue.prepare(&source));
    let scenario = match prepared {
        Ok(scenario) => scenario,
        Err(errors) => return refused(&errors),
    };
    match scenario.worker().run(scenario.seeds().start).violated() {
        Some((builtin::NO_PANIC, evidence)) => Err(evidence.text.clone()),
        _ => Ok(LoadOutcome::Ran),
    }
}

/// Checks that every error has a position and a suggested fix, and fits in 80 columns.
fn refused(errors: &ScenarioErrors) -> Result<LoadOutcome, String> {
    if let Some(defect) = errors.defect() {
        return Err(defect);
    }
    let message = errors.to_string();
    match message.lines().find(|line| line.chars().count() > 80) {
        Some(wide) => Err(format!("this line has more than 80 columns: {wide}")),
        None if message.is_empty() => Err(String::from("the errors have no text")),
        None => Ok(LoadOutcome::Refused),
    }
}
