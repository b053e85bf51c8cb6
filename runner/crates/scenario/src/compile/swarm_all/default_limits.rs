//! Finds the time limits that nobody has chosen. A correct system can miss one, so the report says how to raise it.

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_core::subject::FaultModel;
use sim_yaml::Node;

use super::Inputs;
use super::properties::DefaultProperties;
use super::timing::Timing;
use crate::model::durations::percent;
use crate::model::rules::{DefaultLimit, LimitSetting};
use crate::model::tree::at;

/// A suggested limit, as a percentage of the default. It allows for two more doublings of an exponential back-off.
const SUGGESTED_PERCENT: u64 = 400;

/// Returns the default limits of a scenario. There are none with a flaw, which is meant to miss them.
pub(super) fn of(
    written: &Node,
    inputs: &Inputs<'_>,
    properties: &DefaultProperties,
    timing: &Timing,
) -> Vec<DefaultLimit> {
    if at(written, &["config", "flaw"]).and_then(Node::text).is_some_and(|flaw| flaw != "none") {
        return Vec::new();
    }
    let (model, is_program) = (&inputs.model.faults, inputs.metadata.runs_programs);
    let longer = |limit: Duration| percent(limit, SUGGESTED_PERCENT);
    let mut limits = Vec::new();
    for &property in &properties.liveness {
        let length = timing.limit(property, properties);
        let settings = match property {
            _ if is_program => vec![LimitSetting::Expectation(longer(length))],
            builtin::REPLY => {
                // The model that the preset combines from several clusters has all its times filled in.
                let usual = FaultModel::CRASH_RECOVERY.latency_up_to(model.latency);
                let has_usual_timeout = model.timeout_or_default() == usual.timeout_or_default()
                    && at(written, &["clients", "timeout"]).is_none();
                let has_usual_recovery = model.recovery_or_default() == usual.recovery_or_default();
                let recovery = has_usual_recovery.then(|| LimitSetting::Recovery(longer(length)));
                let timeout =
                    has_usual_timeout.then(|| LimitSetting::Timeout(longer(timing.timeout)));
                recovery.into_iter().chain(timeout).collect()
            }
            _ if model.settling < timing.quiet => vec![LimitSetting::Settling(longer(length))],
            _ => Vec::new(),
        };
        if settings.is_empty() {
            continue;
        }
        // The ending has the limit of `reply`. For a program, its own message names the key to raise.
        if property == builtin::REPLY
            && !is_program
            && at(written, &["run", "ending", "limit"]).is_none()
        {
            limits.push(DefaultLimit {
                property: builtin::STILL_WORKS,
                length,
                settings: settings.clone(),
            });
        }
        limits.push(DefaultLimit { property, length, settings });
    }
    limits
}
