//! The arguments of the commands that investigate one failure: `shrink` and `explain`.

use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::Args;
use sim_core::Duration;

use super::{Format, Scenario, duration, jobs, seed};

#[derive(Args, Debug)]
pub(crate) struct Shrink {
    #[command(flatten)]
    pub(crate) scenario: Scenario,

    /// The failing seed; not needed for a saved failure
    #[arg(long, value_name = "N", value_parser = seed)]
    pub(crate) seed: Option<u64>,

    /// The file to write [default: next to the saved failure, or
    /// results/SCENARIO/failures/PROPERTY-SEED.yaml]
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,

    /// Write a scenario that passes when the violation occurs. The property is listed under
    /// `violated` instead of `always`
    #[arg(long)]
    pub(crate) lesson: bool,

    /// Accept a smaller scenario only if it fails with its faults and passes without them. This
    /// prevents the shrinker from switching to a different bug that occurs even without faults
    #[arg(long)]
    pub(crate) needs_faults: bool,

    /// The maximum wall-clock time to spend
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "60s")]
    pub(crate) budget: Duration,

    /// The maximum number of runs to try
    #[arg(long, value_name = "N", value_parser = seed)]
    pub(crate) runs: Option<u64>,

    /// The number of threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = jobs)]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Hide progress
    #[arg(long, short)]
    pub(crate) quiet: bool,
}

#[derive(Args, Debug)]
pub(crate) struct Explain {
    #[command(flatten)]
    pub(crate) scenario: Scenario,

    /// The failing seed; not needed for a saved failure
    #[arg(long, value_name = "N", value_parser = seed)]
    pub(crate) seed: Option<u64>,

    /// The maximum wall-clock time to spend
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "60s")]
    pub(crate) budget: Duration,

    /// The number of threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = jobs)]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Show all details: the causal chains, the faults, the change that prevents the failure, and
    /// how likely the failure was at each point in the run
    #[arg(long)]
    pub(crate) all: bool,

    /// The format of the explanation
    #[arg(long, value_name = "FORMAT", default_value = "human")]
    pub(crate) format: Format,

    /// Also write the run and its explanation as a self-contained HTML report
    #[arg(long, value_name = "FILE")]
    pub(crate) html: Option<PathBuf>,

    /// Hide progress
    #[arg(long, short)]
    pub(crate) quiet: bool,
}
