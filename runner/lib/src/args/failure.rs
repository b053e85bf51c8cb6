//! The arguments of the commands that investigate one failure: `shrink` and `explain`.

use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::Args;
use sim_core::Duration;
use sim_search::shrink::ReferenceImplementation;

use super::{OutputFormat, ScenarioArgs, duration, jobs, seed};

/// The options that select a control: a known-correct implementation that must pass the shrunk scenario, to show that
/// the scenario still exposes a real bug.
#[derive(Args, Debug)]
pub(crate) struct ReferenceImplementationArgs {
    /// A correct program that must pass the shrunk scenario [default: the built-in solution for
    /// the workload]
    #[arg(long, value_name = "FILE")]
    control_program: Option<String>,

    /// An override that switches the bug off, such as `config.fixed=true`. The shrunk scenario must
    /// pass with it [default: `config.flaw=none`, if a flaw is on]
    #[arg(long, value_name = "KEY=VALUE")]
    control_set: Vec<String>,

    /// Do not compare with a correct implementation, even if there is one
    #[arg(long, conflicts_with_all = ["control_program", "control_set"])]
    no_control: bool,
}

impl ReferenceImplementationArgs {
    /// Whether `--control-program` was given.
    pub(crate) const fn names_a_program(&self) -> bool {
        self.control_program.is_some()
    }

    /// Chooses the correct implementation to compare against, given the scenario's source.
    pub(crate) fn of(&self, scenario: &str) -> ReferenceImplementation {
        let program = self.control_program.iter().map(|file| {
            // Quote the file name as a JSON string. That is also valid YAML, no matter which characters the name
            // contains.
            format!("config.program={}", serde_json::Value::from(file.as_str()))
        });
        let overrides: Vec<String> = program.chain(self.control_set.iter().cloned()).collect();
        match overrides.is_empty() {
            _ if self.no_control => ReferenceImplementation::None,
            true => ReferenceImplementation::of_scenario(scenario),
            false => ReferenceImplementation::Overrides(overrides),
        }
    }
}

#[derive(Args, Debug)]
pub(crate) struct ShrinkArgs {
    #[command(flatten)]
    pub(crate) scenario: ScenarioArgs,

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

    #[command(flatten)]
    pub(crate) control: ReferenceImplementationArgs,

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

    /// Replace an unchanged result of this option even if it shows another failure, as `sim learn` does for each attempt
    #[arg(long, hide = true)]
    pub(crate) supersede: bool,
}

#[derive(Args, Debug)]
pub(crate) struct ExplainArgs {
    #[command(flatten)]
    pub(crate) scenario: ScenarioArgs,

    /// The failing seed; not needed for a saved failure
    #[arg(long, value_name = "N", value_parser = seed)]
    pub(crate) seed: Option<u64>,

    /// Explain the run as it is, instead of shrinking it first
    #[arg(long)]
    no_shrink: bool,

    /// Shrink the run first. This is the default, except with `--format json`
    #[arg(long, conflicts_with = "no_shrink")]
    shrink: bool,

    #[command(flatten)]
    pub(crate) control: ReferenceImplementationArgs,

    /// The maximum wall-clock time to spend, including the time for shrinking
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
    pub(crate) format: OutputFormat,

    /// Also write the run and its explanation as a self-contained HTML report
    #[arg(long, value_name = "FILE")]
    pub(crate) html: Option<PathBuf>,

    /// Hide progress
    #[arg(long, short)]
    pub(crate) quiet: bool,
}

impl ExplainArgs {
    /// Whether to shrink the run before explaining it. This is off by default for JSON output, because scripts expect
    /// the explanation to describe exactly the run that they asked about.
    pub(crate) fn shrinks(&self) -> bool {
        self.shrink || (!self.no_shrink && self.format == OutputFormat::Human)
    }
}
