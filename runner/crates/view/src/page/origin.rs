//! Collects the metadata that the HTML timeline shows about a run.

use std::collections::BTreeSet;
use std::path::Path;

use sim_core::RequestId;
use sim_core::internal::check::builtin;
use sim_run::catalogue::Catalogue;
use sim_run::files::file_parts::BuildInfo;
use sim_run::scenario::RunnableScenario;
use sim_run::trace::run_trace::{RunTrace, TraceCaptureOptions};
use sim_scenario::ScenarioSource;
use sim_text::paths;
use sim_text::words::first_sentence;

use super::RunMetadata;
use crate::invocation::CommandPrefix;

/// The scenario that a run came from.
pub struct RunOrigin<'a> {
    /// The available protocols, used to look up the descriptions of properties and flaws.
    pub catalogue: &'a Catalogue,
    /// The path of the scenario or saved failure.
    pub path: &'a Path,
    /// The scenario's text and overrides.
    pub source: &'a ScenarioSource,
    /// The scenario, ready to run.
    pub scenario: &'a RunnableScenario,
    /// The part of the run that the timeline includes.
    pub excerpt: &'a TraceCaptureOptions,
}

impl<'a> RunOrigin<'a> {
    /// Builds the metadata for a run.
    pub fn about(&self, run: &RunTrace) -> RunMetadata<'a> {
        let Self { catalogue, path, source, scenario, excerpt } = *self;
        let path = paths::anywhere(path);
        let violated = run.outcome.violated().map(|(property, _)| property);
        let liveness_checks =
            scenario.expectations().eventually.into_iter().map(|(liveness, _)| liveness);
        let mut liveness = liveness_checks.chain([builtin::ANSWERED_WITHIN]);
        RunMetadata {
            about: &scenario.settings().about,
            headline: first_sentence(&scenario.settings().about),
            protocol: scenario.metadata.name,
            promise: violated
                .and_then(|property| property_description(catalogue, scenario, property)),
            is_liveness: liveness.any(|property| Some(property) == violated),
            flaw: catalogue.flaw_of(scenario, &source.text).map(|flaw| (flaw.name, flaw.about)),
            points: expected_points(catalogue, scenario),
            has_clients: run.plan.clients.count > 0,
            replay: CommandPrefix::portable().replay(&path, run.outcome.seed, &source.overrides),
            scenario: path,
            build: BuildInfo::this().to_string(),
            excerpt: excerpt.clone(),
            play: None,
            exceptions: exceptions(scenario, run),
            local_clients: scenario.local_clients(),
        }
    }
}

/// Returns the name and the description of each coverage point that the scenario expects.
fn expected_points(
    catalogue: &Catalogue,
    scenario: &RunnableScenario,
) -> Vec<(&'static str, &'static str)> {
    let expectations = scenario.expectations();
    let often = expectations.often.iter().map(|(name, _)| *name);
    let names: BTreeSet<_> = often.chain(expectations.sometimes).collect();
    let declared =
        catalogue.entry_of(scenario).map(|entry| entry.metadata.points).unwrap_or_default();
    let describe = |name: &'static str| {
        let point = declared.iter().find(|point| point.name == name);
        (name, point.map_or("", |point| point.about))
    };
    names.into_iter().map(describe).collect()
}

/// Looks up the description of one of the protocol's properties.
pub fn property_description(
    catalogue: &Catalogue,
    scenario: &RunnableScenario,
    property: &str,
) -> Option<&'static str> {
    let entry = catalogue.entry_of(scenario)?;
    let about = entry.properties().into_iter().find(|(name, ..)| *name == property);
    let built_in = sim_scenario::ending::PROPERTIES
        .into_iter()
        .chain([sim_scenario::vocabulary::STATE_IS_RESTORED])
        .find(|[name, _]| *name == property);
    about.map(|(_, _, about)| about).or_else(|| built_in.map(|[_, about]| about))
}

/// Returns the requests for which having a reply and succeeding differ. The timeline of a program goes by its replies,
/// because none of them is a failure.
fn exceptions(scenario: &RunnableScenario, run: &RunTrace) -> BTreeSet<RequestId> {
    if scenario.metadata.runs_programs {
        return BTreeSet::new();
    }
    run.outcome.service.exceptions.iter().copied().collect()
}
