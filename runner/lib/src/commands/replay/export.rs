//! `sim replay --export`: writes the run in the formats of other tools, to files or standard output.

use anyhow::{Context as _, anyhow};
use sim_run::catalogue::Catalogue;
use sim_run::report::RunReport;
use sim_text::outputs;
use sim_text::words::{WIDTH, wrapped};
use sim_view::export::{DiagramExtent, ExportFormat, exported};
use sim_view::terminal::{BufferedStdout, ColorMode, print_error};

use super::{ReplayTarget, excerpt};
use crate::args::ReplayArgs;

/// Exports the run in each requested format. Returns the run's outcome if a format has needed its events.
pub(super) fn all(
    catalogue: &Catalogue,
    run: &ReplayTarget,
    args: &ReplayArgs,
    out: &mut BufferedStdout,
    color: ColorMode,
) -> anyhow::Result<Option<RunReport>> {
    let exports = &args.exports;
    let notations = || exports.iter().map(|export| export.format);
    let detail = notations().filter_map(ExportFormat::detail).max();
    let events =
        detail.map(|detail| excerpt::record(run, &excerpt::excerpt(args, detail))).transpose()?;
    // Generate all the exports before writing any, so that nothing is written if one of the formats cannot represent
    // the run.
    let (scenario, models) = (&run.scenario, catalogue.models());
    let extent = if args.from.is_some() { DiagramExtent::Whole } else { DiagramExtent::End };
    let all =
        exported(notations(), scenario, run.seed, run.recording(), events.as_ref(), extent, models);
    let width = WIDTH - "error: ".len();
    let (texts, notes) = all.map_err(|why| anyhow!(wrapped(&why, width).join("\n       ")))?;
    for (export, text) in exports.iter().zip(texts) {
        match &export.file {
            Some(file) => {
                outputs::write_with(file, &export.format.origin(), |file| text.write(file))
                    .with_context(|| format!("cannot write {}", file.display()))?
            }
            None => text.write(out)?,
        }
    }
    for note in notes {
        print_error(color, &wrapped(&format!("note: {note}"), WIDTH).join("\n"));
    }
    Ok(events.map(|trace| trace.outcome))
}
