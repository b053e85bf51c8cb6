//! Compiles the keys that control a run as a whole: `run`, `ties`, `resume` and `limits`.

use std::ops::Range;

use sim_core::internal::plan::RunLimits;
use sim_core::{Duration, Time};

use super::diagnostics::{Diagnostics, given, section};
use crate::error::suggestion::{did_you_mean, set, set_at, write};
use crate::model::preset::ALL;
use crate::read::de::Spanned;
use crate::read::schema::{OptionalField, RunSpec, ScenarioDocument};

/// When the run ends, when random faults stop, and which seeds to run. A field is `None` if the setting is invalid or
/// does not apply.
#[derive(Default)]
pub(super) struct RunSettings {
    pub(super) end: Option<Time>,
    pub(super) chaos: Option<Time>,
    pub(super) seeds: Option<Range<u64>>,
}

pub(super) fn run(diagnostics: &mut Diagnostics<'_>, document: &ScenarioDocument) -> RunSettings {
    let Some(at) = &document.run else {
        diagnostics.missing("missing required key `run`", set_at(["run"], RUN));
        return RunSettings::default();
    };
    let Some(spec) = &at.value else { return RunSettings::default() };
    let seeds = match &spec.seeds {
        Some(seeds) => seeds.value.as_ref().map(|seeds| seeds.0.clone()),
        None => Some(SEEDS),
    };
    let swarm = document.swarm.is_some();
    match (swarm, &spec.length, &spec.chaos, &spec.calm) {
        (false, Some(_), None, None) => {
            let length = diagnostics.positive(&spec.length, "`for`", write("20s"));
            RunSettings { end: length.map(|length| Time::ZERO + length), chaos: None, seeds }
        }
        (true, None, Some(_), Some(_)) => {
            let chaos = diagnostics.positive(&spec.chaos, "`chaos`", write("60s"));
            let help =
                write("10s").because("liveness properties are checked during the calm phase");
            let calm = diagnostics.positive(&spec.calm, "`calm`", help);
            let chaos = chaos.map(|chaos| Time::ZERO + chaos);
            let end = chaos.zip(calm).map(|(chaos, calm)| chaos + calm);
            RunSettings { end, chaos, seeds }
        }
        (true, ..) => {
            let wrong = spec.length.as_ref().map_or(&at.span, |length| &length.span);
            let written = |at: &Option<Spanned<Duration>>| {
                // The position of a default is that of the word `all`.
                let text = &diagnostics.text[at.as_ref()?.span.clone()];
                (text != ALL).then(|| text.to_owned())
            };
            let chaos = written(&spec.chaos).or_else(|| written(&spec.length));
            let chaos = chaos.unwrap_or_else(|| "60s".into());
            let calm = written(&spec.calm).or_else(|| given(&spec.calm).map(|it| it.to_string()));
            let calm = calm.unwrap_or_else(|| "10s".into());
            let help = set_at(
                ["run"],
                format!(
                    "{{ chaos: {chaos}, calm: {calm}, seeds: {} }}",
                    seeds_of(diagnostics, spec)
                ),
            );
            diagnostics.error(
                wrong,
                "`run` must specify `chaos` and `calm` when the scenario contains a `swarm`",
                help,
            );
            RunSettings { seeds, ..RunSettings::default() }
        }
        (false, length, chaos, calm) => {
            let wrong = chaos.as_ref().or(calm.as_ref()).map_or(&at.span, |at| &at.span);
            if length.is_none() && chaos.is_none() && calm.is_none() {
                diagnostics.error(
                    wrong,
                    "`run` is missing the required key `for`, the length of a run",
                    set("for", "20s"),
                );
                return RunSettings { seeds, ..RunSettings::default() };
            }
            let given = [length, chaos, calm].into_iter().filter_map(given);
            let whole = Duration::from_nanos(given.map(Duration::as_nanos).sum());
            let whole = if whole.is_zero() { Duration::from_secs(20) } else { whole };
            let help = set_at(
                ["run"],
                format!("{{ for: {whole}, seeds: {} }}", seeds_of(diagnostics, spec)),
            );
            diagnostics.error(
                wrong,
                "`chaos` and `calm` can only be used in a scenario that contains a `swarm`",
                help,
            );
            RunSettings { seeds, ..RunSettings::default() }
        }
    }
}

/// Returns the value of `seeds` as written in the scenario, or an example range if the value is missing or invalid.
fn seeds_of(diagnostics: &Diagnostics<'_>, spec: &RunSpec) -> String {
    let written = spec.seeds.as_ref().filter(|at| at.value.is_some());
    written.map_or("0..1_000", |at| &diagnostics.text[at.span.clone()]).to_owned()
}

/// The seeds to run if the scenario does not specify any.
const SEEDS: Range<u64> = 0..1_000;

/// An example value for `run`, used in suggested fixes.
const RUN: &str = "{ for: 20s, seeds: 0..1_000 }";

/// Compiles `ties` or `resume`. Returns `None` if the key is absent.
pub(super) fn is_seeded(
    diagnostics: &mut Diagnostics<'_>,
    order: &OptionalField<String>,
) -> Option<bool> {
    let Some(Spanned { span, value: Some(text) }) = order else { return None };
    if !["seeded", "arrival"].contains(&text.as_str()) {
        let help = did_you_mean(text, ["seeded", "arrival"], "The choices are");
        diagnostics.error(span, format!("`{text}` is not a valid value here"), help);
    }
    Some(text == "seeded")
}

pub(super) fn limits(diagnostics: &mut Diagnostics<'_>, document: &ScenarioDocument) -> RunLimits {
    let mut limits = RunLimits::default();
    let Some(spec) = section(&document.limits) else { return limits };
    limits.events = given(&spec.events).unwrap_or(limits.events);
    limits.events_at_one_instant =
        given(&spec.events_at_one_instant).unwrap_or(limits.events_at_one_instant);
    let zero = [
        spec.events.as_ref().filter(|at| at.value == Some(0)).map(|at| &at.span),
        spec.events_at_one_instant.as_ref().filter(|at| at.value == Some(0)).map(|at| &at.span),
    ];
    for span in zero.into_iter().flatten() {
        diagnostics.error(span, "the event limit must be at least 1", write("1"));
    }
    limits
}

pub(super) fn search_limit(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
) -> Option<u64> {
    let limit = section(&document.limits)?.search.as_ref()?;
    if limit.value == Some(0) {
        diagnostics.error(&limit.span, "the search limit must be at least 1", write("200_000"));
    }
    limit.value
}
