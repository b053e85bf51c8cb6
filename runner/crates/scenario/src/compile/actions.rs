//! Compiles the operators' actions under `swarm.faults.actions`.

use sim_core::internal::engine::ValueStore;
use sim_core::internal::plan::Plan;
use sim_core::{Duration, Time};

use super::diagnostics::{Diagnostics, given, section};
use super::swarm::interval;
use crate::draw::actions::{Actions, RandomAction, Target, end_of};
use crate::error::suggestion::did_you_mean;
use crate::read::schema::{RandomActionSpec, ScenarioDocument};

const TARGETS: [(&str, Target); 3] =
    [("any", Target::Any), ("one", Target::One), ("rolling", Target::Rolling)];

/// `startup` applies unless the swarm sets its own.
pub(super) fn actions(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    plan: &Plan,
    startup: Duration,
    values: &mut dyn ValueStore,
) -> Actions {
    let declared = values.declarations().map(|it| it.actions.clone()).unwrap_or_default();
    let swarm = section(&document.swarm);
    let startup = swarm.and_then(|it| given(&it.startup)).unwrap_or(startup);
    let entries = swarm.and_then(|it| section(&section(&it.faults)?.actions));
    let random = entries.into_iter().flat_map(|it| &it.0).filter_map(|(key, at)| {
        let (written, spec) = (key.value.as_deref()?, at.value.as_ref()?);
        let Some((&name, &disruption)) = declared.get_key_value(written) else {
            let help = match declared.is_empty() {
                true => "define it under `config.actions`, which the protocol `linux` has".into(),
                false => did_you_mean(written, declared.keys().copied(), "The actions are"),
            };
            return diagnostics.reject(&key.span, format!("unknown action `{written}`"), help);
        };
        let earliest_end = end_of(Time::ZERO.saturating_add(startup), disruption, plan);
        if earliest_end >= plan.chaos {
            let what = format!("`{name}` cannot be over before the chaos phase ends");
            let help = format!("raise `run.chaos` well above {earliest_end:?}");
            return diagnostics.reject(&key.span, what, help);
        }
        let every = interval(diagnostics, name, at, &spec.every, plan.chaos);
        let target = target(diagnostics, spec);
        let task =
            values.task(name, &|_| None).expect("a protocol parses the actions that it declares");
        Some(RandomAction { name, task, every: every?, target: target? })
    });
    Actions { random: random.collect(), declared, startup }
}

fn target(diagnostics: &mut Diagnostics<'_>, spec: &RandomActionSpec) -> Option<Target> {
    let Some(field) = &spec.target else { return Some(Target::Any) };
    let written = field.value.as_deref()?;
    TARGETS.iter().find(|(name, _)| *name == written).map(|(_, target)| *target).or_else(|| {
        let help = did_you_mean(written, TARGETS.map(|(name, _)| name), "The targets are");
        diagnostics.reject(&field.span, format!("unknown target `{written}`"), help)
    })
}
