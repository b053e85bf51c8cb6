//! `sim replay --export`: writes the run in the formats of other tools, to files or standard output.

use anyhow::Context as _;

use super::{Run, excerpt};
use crate::commands::args::Replay;
use crate::commands::check_files;
use sim_text::files;
use sim_view::export::{Notation, exported};
use sim_view::terminal::Out;

/// Writes the exports; says whether one of them was printed in place of the story.
pub(super) fn all(run: &Run, args: &Replay, out: &mut Out) -> anyhow::Result<bool> {
    let exports = &args.exports;
    check_files(exports)?;
    let notations = || exports.iter().map(|export| export.format);
    let has_states = notations().any(|notation| notation == Notation::Events);
    let events = notations().any(Notation::has_events);
    let events = events.then(|| excerpt::record(run, &excerpt::excerpt(args, has_states)));
    let events = events.transpose()?;
    // Nothing is written unless every format can express the run.
    let texts = exported(notations(), &*run.scenario, run.seed, run.recording(), events.as_ref());
    let texts = texts.map_err(anyhow::Error::msg)?;
    let mut is_printed = false;
    for (export, text) in exports.iter().zip(texts) {
        match &export.file {
            Some(file) => files::place_with(file, |file| text.write(file))
                .with_context(|| format!("cannot write {}", file.display()))?,
            None => {
                text.write(out)?;
                is_printed = true;
            }
        }
    }
    Ok(is_printed)
}
