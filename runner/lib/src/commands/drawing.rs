//! Writes the page of a run.

use std::path::Path;

use anyhow::Context as _;

use sim_record::chronicle::Chronicle;
use sim_search::explain::Explanation;
use sim_text::files;
use sim_text::words::many;
use sim_view::page;
use sim_view::page::origin::Origin;

/// Writes the page; returns a line about it.
pub(super) fn draw(
    file: &Path,
    origin: &Origin<'_>,
    run: &Chronicle,
    explanation: Option<&Explanation>,
) -> anyhow::Result<String> {
    let about = origin.about(run);
    let explanation = explanation.map(|it| it as &dyn erased_serde::Serialize);
    files::place_with(file, |file| page::write(run, &about, explanation, file))
        .with_context(|| format!("cannot write {}", file.display()))?;
    Ok(format!("{}: {}", file.display(), many(run.events.len() as u64, "event")))
}
