//! The HTML timeline for the static site. The URL also contains the scenario, so a link identifies a complete run.

use std::path::Path;

use anyhow::bail;

use super::page::editor::{SaveMethod, TimelineEditor};
use super::page::query::PageQuery;
use sim_record::run::catalogue::Catalogue;
use sim_scenario::Source;

/// Renders the timeline for a query string. In addition to the seed and changes, the query must contain either
/// `scenario` (a built-in name) or `yaml` (source text). It may also contain `set` parameters, which work like `--set`.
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
        (None, Some(text)) => Source::from_bytes(Path::new("mine.yaml"), text.into_bytes())?,
        _ => bail!(
            "the URL must specify one scenario, either by name (?scenario=partition) or as text (?yaml=…)"
        ),
    };
    let source = source.with_overrides(&all("set"))?;
    let scenario = catalogue.prepare(&source)?;
    let stage = TimelineEditor {
        catalogue,
        source: &source,
        scenario: &*scenario,
        seed: scenario.seeds().start,
        path: name.as_deref().map(Path::new),
        saver: SaveMethod::Browser,
    };
    stage.page(&PageQuery::read(query))
}
