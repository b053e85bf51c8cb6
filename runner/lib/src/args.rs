//! The arguments that the subcommands take, and the parsers of their values.

pub(crate) mod check;
mod failure;
mod list;
mod new;
mod replay;
mod run;
mod scenario;
mod search;
mod shell;
pub(crate) mod values;

use std::num::NonZeroUsize;
use std::thread;

pub(crate) use check::CheckArgs;
pub(crate) use failure::{ExplainArgs, ReferenceImplementationArgs, ShrinkArgs};
pub(crate) use list::{ListArgs, ListTopic};
pub(crate) use new::{NewArgs, Workload};
pub(crate) use replay::ReplayArgs;
pub(crate) use run::RunArgs;
pub(crate) use scenario::{OverrideArgs, ScenarioArgs};
pub(crate) use search::{ExploreArgs, ZooArgs};
pub(crate) use shell::{CompletionsArgs, ManArgs};
pub(crate) use values::{
    FormatArg, FormatArgParser, OutputFormat, SeedSelection, duration, jobs, seed,
};

/// Returns the number of threads to use: `jobs` if it is set, and otherwise one per core.
pub(crate) fn threads(jobs: Option<NonZeroUsize>) -> usize {
    jobs.or_else(|| thread::available_parallelism().ok()).map_or(1, NonZeroUsize::get)
}
