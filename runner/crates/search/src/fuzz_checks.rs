//! Checks of the loader that hold for any bytes: for the fuzz target, and for the test that mutates scenarios.

use std::path::Path;

use sim_core::check::builtin;

use sim_record::outcome::Verdict;
use sim_record::run::catalogue::Catalogue;
use sim_scenario::{ScenarioErrors, Source};

/// The result for some bytes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Loaded {
    /// They are not a valid scenario, and the errors say why.
    Refused,
    /// They are a valid scenario, and its first seed ran.
    Ran,
}

/// Reads bytes as a scenario. If it is valid, runs the first events of its first seed.
///
/// # Errors
/// If an error of the loader is defective, or the run panicked.
pub fn survives(catalogue: &Catalogue, bytes: &[u8]) -> Result<Loaded, String> {
    let source = match Source::from_bytes(Path::new("x.yaml"), bytes.to_vec()) {
        Ok(source) => source,
        Err(errors) => return refused(&errors),
    };
    if let Err(errors) = catalogue.prepare(&source) {
        return refused(&errors);
    }
    // With few events the run is short, whatever its length in the scenario.
    let few = [String::from("limits.events=500")];
    let prepared = source.with_overrides(&few).and_then(|source| catalogue.prepare(&source));
    let scenario = match prepared {
        Ok(scenario) => scenario,
        Err(errors) => return refused(&errors),
    };
    match scenario.worker().run(scenario.seeds().start).verdict {
        Verdict::Violated(broken) if broken.property == builtin::NO_PANIC => Err(broken.message),
        _ => Ok(Loaded::Ran),
    }
}

/// Checks that all errors have a position and a remedy, and fit into 80 columns.
fn refused(errors: &ScenarioErrors) -> Result<Loaded, String> {
    if let Some(defect) = errors.defect() {
        return Err(defect);
    }
    let said = errors.to_string();
    match said.lines().find(|line| line.chars().count() > 80) {
        Some(wide) => Err(format!("this line has more than 80 columns: {wide}")),
        None if said.is_empty() => Err(String::from("the errors have no text")),
        None => Ok(Loaded::Refused),
    }
}
