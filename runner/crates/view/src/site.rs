//! Renders the pages of the static website. On that site, the scenario is part of the URL, so a link contains
//! everything needed to reproduce a run.

use std::path::Path;

use anyhow::bail;
use sim_run::catalogue::Catalogue;
use sim_scenario::ScenarioSource;
use sim_text::words::WIDTH;

use super::document::escaped;
use super::listing::{examples, protocol};
use super::page::editor::{SaveMethod, TimelineEditor};
use super::page::query::PageQuery;

/// Renders the timeline of the run that a URL query string describes. The query gives the seed and any changes that the
/// user made to the run. It must also contain either `scenario` (the name of a built-in scenario) or `yaml` (a
/// scenario's source text), and may contain `set` parameters, which work like `--set`.
///
/// A query with `list` instead renders the description of a protocol, or the worked examples.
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
    if let Some(name) = all("list").pop() {
        return list(catalogue, &name).map(String::into_bytes);
    }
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

/// Renders one list as `sim list` prints it, below links to all the others.
fn list(catalogue: &Catalogue, name: &str) -> anyhow::Result<String> {
    const EXAMPLES: &str = "examples";
    let lines = match catalogue.usage_of(name) {
        Some(usage) => protocol::lines(usage, WIDTH),
        None if name == EXAMPLES => {
            examples::lines(&catalogue.scenarios().worked_examples().collect::<Vec<_>>(), WIDTH)
        }
        None => bail!("`{name}` is neither a protocol nor `{EXAMPLES}`: try ?list=raft"),
    };
    let text = escaped(&anstream::adapter::strip_str(&lines.join("\n")).to_string());
    let names = catalogue.entries().map(|entry| entry.metadata.name).chain([EXAMPLES]);
    let links: Vec<String> =
        names.map(|name| format!("<a href=\"?list={name}\">{name}</a>")).collect();
    Ok(format!(include_str!("site/list.html"), name = name, links = links.join("\n"), text = text))
}
