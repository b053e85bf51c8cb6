//! Compiles the `regression` section.

use super::diagnostics::{Diagnostics, given, section};
use super::swarm::named;
use crate::error::suggestion::set;
use crate::model::fault_types::FaultTypeDefinition;
use crate::model::regression::{DELAY, RegressionSettings, VariedPart};
use crate::read::schema::ScenarioDocument;

pub(super) fn regression(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
) -> Option<RegressionSettings> {
    let at = document.regression.as_ref()?;
    let spec = at.value.as_ref()?;
    if spec.variations.is_none() {
        let what = "`regression` is missing the required key `variations`";
        diagnostics.error(&at.span, what, set("variations", "200"));
    }
    if document.swarm.is_some() {
        let what = "`regression` varies one run, so it cannot be combined with `swarm`";
        diagnostics.error(&at.span, what, "remove one of the two keys");
    }
    let mut settings = RegressionSettings::of_seeds(given(&spec.variations)?);
    let unknown = |text: &str| format!("`{text}` is not a valid value here");
    for part in section(&spec.vary).into_iter().flat_map(|parts| &parts.0) {
        settings.vary.extend(named(
            diagnostics,
            part,
            &VariedPart::ALL,
            "The choices are",
            unknown,
        ));
    }
    for (key, time) in section(&spec.longest).into_iter().flat_map(|limits| &limits.0) {
        let (Some(kind), Some(time)) = (&key.value, time.value) else { continue };
        if kind != DELAY && FaultTypeDefinition::called(kind).is_none() {
            let help = "name a fault, such as `crash`, or `delay` for the messages in `schedule`";
            diagnostics.error(&key.span, format!("`{kind}` is not a kind of fault"), help);
        }
        settings.longest.insert(kind.clone(), time);
    }
    let unpinned = section(&spec.unpinned).into_iter().flat_map(|overrides| &overrides.0);
    settings.unpinned = unpinned.filter_map(|it| it.value.clone()).collect();
    settings.first_seed = given(&spec.first_seed);
    settings.one_in = given(&spec.one_in);
    settings.assertion = section(&spec.assertion).cloned();
    settings.stopped_early = given(&spec.stopped_early).unwrap_or(false);
    settings.only = given(&spec.only);
    Some(settings)
}
