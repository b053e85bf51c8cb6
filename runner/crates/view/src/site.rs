//! The page of a run without a server: its address names the scenario too, so a link is a run.

use std::path::Path;

use anyhow::bail;

use super::page::address::Address;
use super::page::stage::{Saver, Stage};
use sim_record::run::catalogue::Catalogue;
use sim_scenario::Source;

/// The page of the run that a query names. Beside seed and changes it has `scenario`, the name of a built-in one, or
/// `yaml`, the text of any other; and any number of `set`, each as `--set` takes it.
///
/// # Errors
/// The reason why there is no such run, for people.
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
    let stage = Stage {
        catalogue,
        source: &source,
        scenario: &*scenario,
        seed: scenario.seeds().start,
        path: name.as_deref().map(Path::new),
        saver: Saver::Browser,
    };
    stage.page(&Address::read(query))
}
