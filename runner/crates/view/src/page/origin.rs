//! Collects the metadata that the HTML timeline shows about a run.

use std::path::Path;

use sim_core::check::builtin;

use super::RunMetadata;
use crate::invocation::CommandPrefix;
use sim_record::run::catalogue::Catalogue;
use sim_record::run::file_parts::BuildInfo;
use sim_record::run::prepared::PreparedScenario;
use sim_record::trace::run_trace::{RunTrace, TraceCaptureOptions};
use sim_scenario::ScenarioSource;
use sim_text::paths;

/// The scenario that a run came from.
pub struct RunOrigin<'a> {
    /// The available protocols, used to look up the descriptions of properties and flaws.
    pub catalogue: &'a Catalogue,
    /// The path of the scenario or saved failure.
    pub path: &'a Path,
    /// The scenario's text and overrides.
    pub source: &'a ScenarioSource,
    /// The scenario, ready to run.
    pub scenario: &'a dyn PreparedScenario,
    /// The part of the run that the timeline includes.
    pub excerpt: &'a TraceCaptureOptions,
}

impl<'a> RunOrigin<'a> {
    /// Builds the metadata for a run.
    pub fn about(&self, run: &RunTrace) -> RunMetadata<'a> {
        let Self { catalogue, path, source, scenario, excerpt } = *self;
        let path = paths::anywhere(path);
        let violated = run.violated().map(|(property, _)| property);
        let goals = scenario.expectations().eventually.into_iter().map(|(goal, _)| goal);
        let mut liveness = goals.chain([builtin::ANSWERED_WITHIN]);
        RunMetadata {
            about: scenario.about(),
            protocol: scenario.protocol(),
            promise: violated
                .and_then(|property| property_description(catalogue, scenario, property)),
            is_liveness: liveness.any(|property| Some(property) == violated),
            flaw: catalogue
                .flaw_of(scenario, &source.text)
                .map(|flaw| (scenario.renames().flaw(flaw.name), flaw.about)),
            replay: CommandPrefix::portable().replay(&path, run.outcome.seed, &source.overrides),
            scenario: path,
            build: BuildInfo::this().to_string(),
            excerpt: excerpt.clone(),
            play: None,
            renames: scenario.renames(),
        }
    }
}

/// Looks up the description of one of the protocol's properties.
pub fn property_description(
    catalogue: &Catalogue,
    scenario: &dyn PreparedScenario,
    property: &str,
) -> Option<&'static str> {
    let entry = catalogue.entry_of(scenario)?;
    let about = entry.properties().into_iter().find(|(name, ..)| *name == property);
    let built_in = sim_scenario::ending::PROPERTIES.into_iter().find(|[name, _]| *name == property);
    about.map(|(_, _, about)| about).or_else(|| built_in.map(|[_, about]| about))
}
