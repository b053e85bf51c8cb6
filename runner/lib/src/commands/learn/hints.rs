//! Builds hints from an exercise's manifest. A learner can ask for four hints, and this module builds the first and the
//! last. The other two are the output of `sim replay` and `sim explain`.

use sim_run::catalogue::Catalogue;
use sim_run::scenario::RunnableScenario;
use sim_view::page::origin;

use super::course::{Exercise, WrongSolution};
use super::grader::SolutionFailure;

/// The titles of the hints, from least to most revealing.
pub(super) const HINTS: [&str; 4] = [
    "the violated guarantee",
    "what happened in the shrunk run",
    "the steps that led to it",
    "known mistakes that fail like this",
];

/// Builds the first hint, which describes the guarantee that the solution violated and the scenario in which it failed.
pub(super) fn promise(
    catalogue: &Catalogue,
    exercise: &Exercise,
    scenario: &RunnableScenario,
    failure: &SolutionFailure,
) -> String {
    let own = exercise.manifest.promises.get(&failure.breaks).map(String::as_str);
    let promise =
        own.or_else(|| origin::property_description(catalogue, scenario, &failure.breaks));
    let promise = promise.map(|promise| format!("{}: {}\n\n", failure.breaks, promise.trim()));
    format!(
        "{}{}: {}",
        promise.unwrap_or_default(),
        failure.scenario,
        scenario.settings().about.as_str().trim()
    )
}

/// Lists the known mistakes that are most likely to have caused `failure`. Mistakes are ranked by whether they fail the
/// same scenario and cause the same kind of violation.
pub(super) fn mistakes(exercise: &Exercise, failure: &SolutionFailure) -> String {
    let similarity = |mistake: &WrongSolution| {
        2 * u8::from(mistake.fails.contains(&failure.scenario))
            + u8::from(mistake.matches_failure(failure))
    };
    let known = &exercise.manifest.mistakes;
    let most = known.iter().map(similarity).max().unwrap_or(0);
    let SolutionFailure { scenario, breaks, .. } = failure;
    let opening = match most {
        0 => return format!("No known mistake fails {scenario} or violates {breaks}."),
        1 => {
            format!("These mistakes also violate {breaks}, but in scenarios other than {scenario}:")
        }
        2 => format!("These mistakes also fail {scenario}, but in a different way:"),
        _ => format!("These mistakes also fail first at {scenario}, and in the same way:"),
    };
    let alike = known.iter().filter(|mistake| similarity(mistake) == most);
    alike.fold(opening, |text, mistake| format!("{text}\n\n  {}", mistake.about.trim()))
}

impl WrongSolution {
    /// Returns whether `failure` has the violated property and the message that this mistake is known to produce.
    pub(super) fn matches_failure(&self, failure: &SolutionFailure) -> bool {
        self.breaks.contains(&failure.breaks) && failure.message.contains(&self.says)
    }
}
