//! Lets the user override a run's random decisions. This module parses the values that the user enters, and saves the
//! modified run as a scenario.

use std::path::Path;

use sim_core::Duration;
use sim_core::internal::schedule::{ScheduledDecision, ScheduledDelivery};
use sim_run::choices::variation::RandomDecision;
use sim_text::{outputs, paths};

use super::model::DebuggerSession;

/// Describes the values that the user can enter to override a random decision.
pub(super) fn hint(decision: &RandomDecision) -> String {
    match &decision.chosen {
        ScheduledDecision::Message { .. } => String::from("drop, or a delay such as 5ms"),
        ScheduledDecision::Choice { .. } => format!("a number below {}", decision.of),
        _ => String::from("a duration such as 5ms"),
    }
}

/// Parses the user's input as a new outcome for a decision.
///
/// # Errors
///
/// Returns an error if the input is invalid. The error message describes the values that are accepted.
pub(super) fn parse(decision: &RandomDecision, typed: &str) -> Result<ScheduledDecision, String> {
    let typed = typed.trim();
    let length = || typed.parse::<Duration>().map_err(|_| format!("enter {}", hint(decision)));
    Ok(match &decision.chosen {
        ScheduledDecision::Message { sent, nth, .. } => {
            let delivery = match typed {
                "drop" => ScheduledDelivery::Lost,
                _ => ScheduledDelivery::Arrives { after: Some(length()?), copy: None },
            };
            ScheduledDecision::Message { sent: *sent, nth: *nth, delivery }
        }
        ScheduledDecision::Timer { machine, timer, nth, .. } => ScheduledDecision::Timer {
            machine: *machine,
            timer: timer.clone(),
            nth: *nth,
            is: length()?,
        },
        ScheduledDecision::Sync { machine, nth, .. } => {
            ScheduledDecision::Sync { machine: *machine, nth: *nth, is: length()? }
        }
        ScheduledDecision::Choice { machine, nth, .. } => {
            let is = typed.parse().ok().filter(|is| *is < decision.of);
            let is = is.ok_or_else(|| format!("enter {}", hint(decision)))?;
            ScheduledDecision::Choice { machine: *machine, nth: *nth, is }
        }
        ScheduledDecision::Left { .. }
        | ScheduledDecision::Crash { .. }
        | ScheduledDecision::Gap { .. } => {
            return Err("this decision cannot be changed".into());
        }
    })
}

/// Saves the scenario, including the user's changes, to the file that the user named.
///
/// # Errors
/// Fails if the location is not writable.
pub(super) fn write(session: &DebuggerSession<'_>, typed: &str) -> anyhow::Result<String> {
    let path = Path::new(typed.trim());
    if typed.trim().is_empty() {
        anyhow::bail!("no file name given, so nothing was saved");
    }
    let source = &session.edited.source;
    outputs::check(path, &[&source.path])?;
    let mut message = format!("saved to {}", paths::shown(path));
    let text = crate::edited::saved_text(&session.original, &session.edited)?;
    let text = sim_scenario::paths::to_store(&text, path);
    outputs::create_reporting(path, &text, |backup| message += &format!("; {backup}"))?;
    Ok(message)
}
