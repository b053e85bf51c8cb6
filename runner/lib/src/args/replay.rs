//! The arguments of `sim replay`.

use std::path::PathBuf;

use clap::Args;
use sim_core::Duration;
use sim_view::export::ExportFormat;

use super::{FormatArg, FormatArgParser, ScenarioArgs, duration, seed};

#[derive(Args, Debug)]
#[command(after_help = COLOURS)]
pub(crate) struct ReplayArgs {
    #[command(flatten)]
    pub(crate) scenario: ScenarioArgs,

    /// The seed to run [default: the first seed of the scenario, or that of a saved failure]
    #[arg(long, value_name = "N", value_parser = seed)]
    pub(crate) seed: Option<u64>,

    /// Start the trace, HTML timeline or export at this time, such as `5s`
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) from: Option<Duration>,

    /// End the trace, HTML timeline or export at this time, or take the dump then
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) until: Option<Duration>,

    /// Show only these nodes or clients, such as `--node A,c1`
    #[arg(long = "node", value_name = "NAME", value_delimiter = ',')]
    pub(crate) nodes: Vec<String>,

    /// Show only this kind of message or event; may be repeated
    #[arg(long = "kind", value_name = "KIND")]
    pub(crate) kinds: Vec<String>,

    /// Show only the events in a window of this length before the violation. If you give no filter,
    /// the trace of a failing run shows such a window by default
    #[arg(long, value_name = "DURATION", value_parser = duration, conflicts_with = "all")]
    pub(crate) around_violation: Option<Duration>,

    /// Show faults, role changes, log messages, coverage points, scripted requests and their
    /// replies, and violations, without the limits of the default summary
    #[arg(long, conflicts_with_all = ["all", "kinds", "around_violation"])]
    pub(crate) plot: bool,

    /// Show every event
    #[arg(long)]
    pub(crate) all: bool,

    /// Instead of a trace, print a scenario that reproduces the run. It explicitly lists the nodes,
    /// clocks and faults that the seed generated. For a saved failure, it also lists any recorded
    /// decisions that the current build would make differently
    #[arg(long, conflicts_with_all = ["all", "around_violation", "from", "until", "nodes", "kinds",
          "plot", "states"])]
    pub(crate) as_scenario: bool,

    /// Write a self-contained HTML timeline instead of printing a trace
    #[arg(long, value_name = "FILE", conflicts_with_all = ["all", "around_violation", "nodes",
          "kinds", "plot", "states", "as_scenario"])]
    pub(crate) html: Option<PathBuf>,

    /// Debug the run in the terminal. You can step forwards and backwards, inspect state, and jump
    /// to a violation, a node or a kind of event. You can also change a random decision and save
    /// the result as a scenario
    #[arg(long, conflicts_with_all = ["as_scenario", "exports", "html", "from", "until", "nodes", "kinds",
          "around_violation", "plot", "all", "states"])]
    pub(crate) interactive: bool,

    /// Export the run in another tool's format; may be repeated. Without a file name, the export is
    /// printed instead of the trace
    #[arg(long = "export", value_name = "FORMAT[=FILE]", conflicts_with_all = ["as_scenario", "html"],
          value_parser = FormatArgParser::<ExportFormat>::new())]
    pub(crate) exports: Vec<FormatArg<ExportFormat>>,

    /// For programs and servers, write each node's files, logs, stack traces and core files to a new
    /// folder. They show the end of the run, or the time given by --until
    #[arg(long, value_name = "DIR", conflicts_with_all = ["as_scenario", "exports", "html", "interactive",
          "from", "kinds", "around_violation", "plot", "all", "states"])]
    pub(crate) dump: Option<PathBuf>,

    /// For real servers, replay the installation that precedes all seeds, even if it fails
    #[arg(long, conflicts_with_all = ["as_scenario", "exports", "html", "interactive", "seed", "from",
          "until", "kinds", "around_violation", "plot", "all", "states"])]
    pub(crate) installation: bool,

    /// Show each node's state before every step, and what the step changed. Use `--state=NAME` (may
    /// be repeated) to select nodes
    #[arg(long = "state", value_name = "NAME", num_args = 0..=1, require_equals = true,
          default_missing_value = "")]
    pub(crate) states: Vec<String>,
}

/// The help text that explains the colours in a trace.
const COLOURS: &str = "\
Colours: cyan for roles, coverage points and notes; yellow for faults and their effects; green \
for replies; magenta for missing replies and warnings; red for violations; bold for the acting \
node or client; grey for details.";
