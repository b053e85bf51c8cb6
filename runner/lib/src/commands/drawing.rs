//! Writes the page of a run.

use std::path::Path;

use anyhow::Context as _;

use crate::record::chronicle::Chronicle;
use crate::search::explain::Explanation;
use crate::text::files;
use crate::text::words::many;
use crate::view::page;
use crate::view::page::origin::Origin;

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
