//! Exports a run for other tools to check or visualise.
//!
//! Each format is implemented in its own module, whose documentation links to the format's specification. An export
//! depends only on the run, so it is identical on every machine.

mod edn;
mod elle;
mod events;
mod histories;
mod jepsen;
mod lines;
mod maelstrom;
mod mermaid;
mod perfetto;
mod read_back;
mod shiviz;

#[cfg(test)]
mod tests;

use std::cell::OnceCell;
use std::io;

use serde_json::Value as Json;
use sim_histories::Model;

use self::histories::HistoryExporter;
pub use self::mermaid::DiagramExtent;
use sim_run::recording::Recording;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::capture::JsonLog;
use sim_run::seed::options::RunOptions;
use sim_run::trace::run_trace::{RunTrace, TraceDetail};

/// An export format.
#[derive(Clone, Copy, PartialEq, Eq, Debug, clap::ValueEnum)]
pub enum ExportFormat {
    /// The history in Jepsen's EDN format. Knossos checks one key at a time with its cas-register model; to select
    /// key x, use `grep ':key :x,'`. For jepsen.independent, replace each value with
    /// `(independent/tuple (:key op) (:value op))`. Maelstrom workloads are written in Maelstrom's own form
    Jepsen,
    /// The history as EDN transactions for Elle. If clients append to lists, check it with elle.list-append.
    /// Otherwise use elle.rw-register, and set `{:sequential-keys? true}` so that stale reads are detected
    Elle,
    /// The history in JSON Lines format, with one object per operation
    History,
    /// A Mermaid sequence diagram of the end of the run, or of the period from `--from`
    Mermaid,
    /// The run as a Chrome trace (JSON), which you can open at ui.perfetto.dev
    Perfetto,
    /// The run as a log with vector clocks, which you can open in ShiViz
    Shiviz,
    /// The whole run in JSON Lines format, with one object per event, message and operation
    Events,
    /// The events that each node would have logged, in the JSON Lines format that `sim check --trace` reads
    Trace,
}

/// Encodes a number losslessly. Values above 2^53 become strings, because many JSON parsers would round them.
fn exact(number: u64) -> Json {
    if number <= 1 << 53 { Json::from(number) } else { Json::from(number.to_string()) }
}

impl ExportFormat {
    /// The format's name on the command line.
    fn name(self) -> String {
        let value = clap::ValueEnum::to_possible_value(&self);
        value.map(|value| value.get_name().to_owned()).unwrap_or_default()
    }

    /// The [origin](sim_text::outputs) of files in this format.
    pub fn origin(self) -> String {
        format!("{} export", self.name())
    }

    /// How much the format shows of each event, or `None` if it needs no trace.
    pub const fn detail(self) -> Option<TraceDetail> {
        match self {
            Self::Jepsen | Self::Elle | Self::History | Self::Trace => None,
            Self::Shiviz => Some(TraceDetail::Causes),
            Self::Mermaid => Some(TraceDetail::Messages),
            Self::Perfetto => Some(TraceDetail::Effects),
            Self::Events => Some(TraceDetail::States),
        }
    }
}

/// An export that is ready to be written. Event traces are streamed instead of being built in memory, because they can
/// be gigabytes in size.
pub enum PreparedExport<'a> {
    /// An export that has already been rendered to a string.
    Text(String),
    /// A run, and the function that writes its events one by one.
    Events(&'a RunTrace, fn(&RunTrace, &mut Buffered<'_>) -> io::Result<()>),
}

/// The output of an export. A serializer writes a few bytes at a time, which is slow through a trait object.
pub type Buffered<'a> = io::BufWriter<&'a mut dyn io::Write>;

const BUFFER_BYTES: usize = 64 << 10;

impl PreparedExport<'_> {
    /// Writes the export to `out`.
    pub fn write(&self, out: &mut dyn io::Write) -> io::Result<()> {
        match self {
            Self::Text(text) => out.write_all(text.as_bytes()),
            Self::Events(run, write) => {
                let mut out = Buffered::with_capacity(BUFFER_BYTES, out);
                write(run, &mut out)?;
                out.into_inner()?;
                Ok(())
            }
        }
    }
}

/// Prepares the requested exports, along with notes for the user. `run` must have the
/// [detail](ExportFormat::detail) of every format. `models` are the user's custom models for `sim check`.
///
/// # Errors
/// Fails if a format cannot express part of the run.
pub fn exported<'a>(
    notations: impl Iterator<Item = ExportFormat>,
    scenario: &RunnableScenario,
    seed: u64,
    recording: Option<&Recording>,
    run: Option<&'a RunTrace>,
    extent: DiagramExtent,
    models: &[Model],
) -> Result<(Vec<PreparedExport<'a>>, Vec<String>), String> {
    // The history is recorded once, and only if a format needs it.
    let history = OnceCell::new();
    let history =
        || history.get_or_init(|| HistoryExporter::record(scenario, seed, recording, models));
    let mut notes = Vec::new();
    let run = || run.expect("events were recorded for this format");
    let exported = |notation| {
        Ok(match notation {
            ExportFormat::Jepsen | ExportFormat::Elle | ExportFormat::History => {
                let history = history().as_ref().map_err(String::clone)?;
                PreparedExport::Text(history.export(notation, &mut notes)?)
            }
            ExportFormat::Mermaid => PreparedExport::Text(mermaid::text(run(), extent, &mut notes)),
            ExportFormat::Perfetto => PreparedExport::Events(run(), perfetto::write),
            ExportFormat::Shiviz => PreparedExport::Events(run(), shiviz::write),
            ExportFormat::Events => PreparedExport::Events(run(), events::write),
            ExportFormat::Trace => {
                let trace = scenario.metadata.tracer.map(|format| {
                    scenario
                        .run(seed, RunOptions::capturing(JsonLog(format)).replaying(recording))
                        .captured
                });
                let none = || {
                    format!("{} does not define a log format for its nodes", scenario.metadata.name)
                };
                PreparedExport::Text(trace.ok_or_else(none)?)
            }
        })
    };
    let exports = notations.map(exported).collect::<Result<_, String>>()?;
    Ok((exports, notes))
}
