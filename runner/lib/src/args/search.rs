//! The arguments of the commands that search for violations: `zoo` and `explore`.

use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::Args;

use super::{ScenarioArgs, jobs};

#[derive(Args, Debug)]
pub(crate) struct ZooArgs {
    /// The flaws to search for. A protocol name selects all of its flaws [default: all flaws]
    #[arg(value_name = "FLAW")]
    pub(crate) flaws: Vec<String>,

    /// Instead of searching for flaws, send incorrect replies to clients, and verify that the
    /// protocol's properties detect this for every kind of request
    #[arg(long)]
    pub(crate) replies: bool,

    /// How many times to search for each flaw, using different seeds each time [default: 20, or 8
    /// with --fast]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=10_000))]
    pub(crate) searches: Option<u64>,

    /// Only check that each flaw can still be found. Searches eight times with the flaw's own
    /// scenario, and skips the protocol's general random-fault (swarm) scenario
    #[arg(long)]
    pub(crate) fast: bool,

    /// The folder that contains the flaws' scenarios
    #[arg(long, value_name = "DIR", default_value = "scenarios")]
    pub(crate) scenarios: PathBuf,

    /// The folder to write results to
    #[arg(long, value_name = "DIR", default_value = "results")]
    pub(crate) out: PathBuf,

    /// The number of threads. The result does not depend on it [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = jobs)]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Hide progress
    #[arg(long, short)]
    pub(crate) quiet: bool,
}

#[derive(Args, Debug)]
pub(crate) struct ExploreArgs {
    #[command(flatten)]
    pub(crate) scenario: ScenarioArgs,

    /// The file to write if a property is violated [default:
    /// results/SCENARIO/failures/PROPERTY-explored.yaml]
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,

    /// Write a scenario that passes when the violation occurs. The property is listed under
    /// `violated` instead of `always`
    #[arg(long)]
    pub(crate) lesson: bool,

    /// Give up when the visited states need more than this many megabytes of memory
    #[arg(long, value_name = "MB", value_parser = clap::value_parser!(u64).range(1..=1 << 24),
          default_value_t = 4_096)]
    pub(crate) memory: u64,

    /// The number of threads. The result does not depend on it [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = jobs)]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Hide progress
    #[arg(long, short)]
    pub(crate) quiet: bool,
}
