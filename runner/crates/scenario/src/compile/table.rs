//! Refuses `faults: each` where a single scenario is needed.

use sim_text::suggest;
use sim_yaml::Node;

use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::write;
use crate::model::table::{EACH, requested};

/// Returns the error for a scenario that is about to be compiled as a single one, but is a table or is meant to be one.
pub(super) fn refusal(tree: &Node) -> Option<ScenarioDiagnostic> {
    if let Some(word) = requested(tree) {
        let what = "`faults: each` stands for many scenarios, and this command needs a single one";
        let help =
            "`sim run` saves the scenario of each row in its results folder; use one of those";
        return Some(ScenarioDiagnostic::at(word.span.clone(), what).help(help));
    }
    let faults = tree.get("faults")?;
    let word = if let [only] = faults.items() { only } else { faults };
    let text = word.text()?;
    if !["all", "every"].contains(&text) {
        suggest::closest(text, [EACH])?;
    }
    let what = "`faults` must be a list of faults, or the word `each`";
    Some(ScenarioDiagnostic::at(faults.span.clone(), what).help(write(EACH)))
}
