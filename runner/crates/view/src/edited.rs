//! Describes a run that the user has edited, in the same words for the page and for the saved scenario.

use sim_core::Time;
use sim_core::internal::check::builtin;
use sim_run::editable::{Adjustment, EditableRun, EditedScenario};
use sim_run::standalone::WrongStandalone;
use sim_scenario::AddedScenarioEntry;
use sim_text::durations::rough;
use sim_text::words::{listed, many};

/// Returns the scenario of an edited run. Its `about` says what was changed and dropped, because the original one may no
/// longer be true.
pub(crate) fn saved_text(
    run: &EditableRun<'_>,
    edited: &EditedScenario,
) -> Result<String, WrongStandalone> {
    let origin = match edited.changes.len() {
        0 => edited.scenario.settings().about.clone(),
        changes => {
            let changes = many(changes as u64, "change");
            format!("Seed {} of {}, with {changes}.", run.seed, edited.source.name)
        }
    };
    let sentences = [origin].into_iter().chain(edited.adjustments.iter().map(sentence));
    run.standalone(edited, Vec::from_iter(sentences).join(" ").trim())
}

/// Says how and why an expectation differs from that of the original scenario.
pub(crate) fn sentence(adjustment: &Adjustment) -> String {
    match adjustment {
        Adjustment::SweepExpectations(keys) => {
            format!("{}, because a single run need not meet what a sweep expects.", dropped(keys))
        }
        Adjustment::Replies(count) => format!(
            "The `expect` of {} was dropped, because a change may alter the reply.",
            many(*count as u64, "scripted request")
        ),
        Adjustment::LongerLimits(more) => format!(
            "The limits under `eventually` are {more} longer, so that they count from the last change."
        ),
        Adjustment::Liveness { properties, faults, has_quorum } => {
            let describe = |fault: &AddedScenarioEntry| {
                format!("`{}` at {}", fault.subject(), rough(fault.start().since(Time::ZERO)))
            };
            let cause = listed(&Vec::from_iter(faults.iter().map(describe)));
            let noun = if faults.len() == 1 { "fault" } else { "faults" };
            let why = match has_quorum {
                _ if faults.is_empty() => "the changes leave nothing to check".into(),
                false => format!("no quorum remains after the permanent {noun} {cause}"),
                true if properties == &[builtin::ANSWERED_WITHIN] => {
                    format!("it is only met without the {noun} {cause}")
                }
                true => format!("it is only met with an end to the permanent {noun} {cause}"),
            };
            format!("{}, because {why}.", dropped(properties))
        }
    }
}

fn dropped(names: &[&str]) -> String {
    let quoted = Vec::from_iter(names.iter().map(|name| format!("`{name}`")));
    format!("{} {} dropped", listed(&quoted), if names.len() == 1 { "was" } else { "were" })
}
