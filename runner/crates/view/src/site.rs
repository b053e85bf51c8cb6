//! Renders the HTML timeline for the static website. On that site, the scenario is part of the URL, so a link contains
//! everything needed to reproduce a run.

use std::path::Path;

use anyhow::bail;
use sim_run::catalogue::Catalogue;
use sim_scenario::ScenarioSource;

use super::page::editor::{SaveMethod, TimelineEditor};
use super::page::query::PageQuery;

/// Renders the timeline of the run that a URL query string describes. The query gives the seed and any changes that the
/// user made to the run. It must also contain either `scenario` (the name of a built-in scenario) or `yaml` (a
/// scenario's source text), and may contain `set` parameters, which work like `--set`.
///
/// # Errors
/// Returns a message for the user if the run cannot be produced.
pub fn page(catalogue: &Catalogue, query: &str) -> Result<Vec<u8>, String> {
    try_page(catalogue, query)
        .map_err(|error| anstream::adapter::strip_str(&format!("{error:#}")).to_string())
}

fn try_page(catalogue: &Catalogue, query: &str) -> anyhow::Result<Vec<u8>> {
    let all = |wanted: &str| -> Vec<String> {
        let pairs = form_urlencoded::parse(query.as_bytes());
        pairs.filter(|(key, _)| key == wanted).map(|(_, value)| value.into_owned()).collect()
    };
    let name = all("scenario").pop();
    let source = match (&name, all("yaml").pop()) {
        (Some(name), None) => catalogue.read(name)?,
        (None, Some(text)) => catalogue
            .migrated(ScenarioSource::from_bytes(Path::new("mine.yaml"), text.into_bytes())?)?,
        _ => bail!(
            "the URL must specify one scenario, either by name (?scenario=partition) or as text (?yaml=…)"
        ),
    };
    let source = catalogue.overridden(source, &all("set"))?;
    let scenario = catalogue.prepare(&source)?;
    let stage = TimelineEditor {
        catalogue,
        source: &source,
        scenario: &scenario,
        seed: scenario.seeds().start,
        path: name.as_deref().map(Path::new),
        saver: SaveMethod::Browser,
    };
    stage.page(&PageQuery::read(query))
}
