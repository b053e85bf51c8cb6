//! The arguments of `sim run`.

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::str::FromStr;

use clap::Args;
use sim_core::Duration;
use sim_search::shards::Shard;
use sim_view::report::format::ReportFormat;

use super::{FormatArg, FormatArgParser, OverrideArgs, SeedSelection, duration, jobs, seed};

impl RunArgs {
    /// The seeds selected by `--seed` or `--seeds`.
    pub(crate) fn seeds(&self) -> Option<SeedSelection> {
        let one = self.seed.map(|seed| SeedSelection::Range(seed..seed.saturating_add(1)));
        one.or_else(|| self.seeds.clone())
    }
}

#[derive(Args, Debug)]
pub(crate) struct RunArgs {
    /// Scenario files, names of built-in scenarios, or folders of scenarios
    #[arg(value_name = "SCENARIO", required = true)]
    pub(crate) scenarios: Vec<PathBuf>,

    #[command(flatten)]
    pub(crate) changes: OverrideArgs,

    /// The seeds to run. N runs that many seeds, starting at the scenario's first seed. A..B runs
    /// the seeds from A up to, but not including, B [default: the scenario's seeds]
    #[arg(long, value_name = "N|A..B")]
    seeds: Option<SeedSelection>,

    /// Run this seed, and the next ones if a swarm needs them for a verdict
    #[arg(long, value_name = "N", value_parser = seed, conflicts_with_all = ["seeds", "salt"])]
    pub(crate) seed: Option<u64>,

    /// Derive the first seed from this text, such as a commit hash, a date or a CI run number. The
    /// same text always selects the same seeds
    #[arg(long, value_name = "TEXT")]
    pub(crate) salt: Option<String>,

    /// The wall-clock time limit for all scenarios together. Runs that are still in progress at the
    /// limit are interrupted, but the first seed of each scenario gets an extra 5s to finish.
    /// Without --seeds, each scenario runs as many seeds as time allows. A scenario that needs more
    /// seeds to reach a verdict gets a larger share of the time
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    pub(crate) budget: Option<Duration>,

    /// The number of threads. The result does not depend on it [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = jobs)]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Run only one shard of the seeds: `3/100` is the third of 100 shards. Combine the results
    /// with `sim merge`
    #[arg(long, value_name = "K/N", conflicts_with_all = ["budget", "fail_fast", "verify_determinism", "formats"])]
    pub(crate) shard: Option<Shard>,

    /// Stop at the first seed that fails
    #[arg(long)]
    pub(crate) fail_fast: bool,

    /// Save at most this many failing runs per property. Similar failures are grouped, and the
    /// shortest run in each group is saved. If there are too many groups, the largest ones take
    /// priority. Any remaining slots go to the failing runs with the lowest seed numbers
    #[arg(long, value_name = "K", default_value_t = 5)]
    pub(crate) max_failures: usize,

    /// Delete the failures that earlier sweeps of this scenario saved with the same settings, instead of keeping them
    /// in earlier-failures/
    #[arg(long, conflicts_with = "shard")]
    pub(crate) prune: bool,

    /// Report coverage: which messages the nodes handled in each role (such as leader or follower),
    /// which role changes occurred, and which parts of the protocol were never reached. This makes
    /// the runs slower
    #[arg(long)]
    pub(crate) coverage: bool,

    /// Run the first N seeds (or `all`) twice and check that both runs are identical
    #[arg(long, value_name = "N|all", num_args = 0..=1, require_equals = true,
          default_missing_value = "100")]
    pub(crate) verify_determinism: Option<DeterminismSeedCount>,

    /// The output format; may be repeated. Without a file name, the result goes to standard output
    /// [default: human]
    #[arg(long = "format", value_name = "FORMAT[=FILE]", value_parser = FormatArgParser::<ReportFormat>::new())]
    pub(crate) formats: Vec<FormatArg<ReportFormat>>,

    /// The folder to write results to
    #[arg(long, value_name = "DIR", default_value = "results")]
    pub(crate) out: PathBuf,

    /// Hide progress, and print only failures and the verdict
    #[arg(long, short)]
    pub(crate) quiet: bool,

    /// Also print the totals of faults, messages and requests, and a row for each property
    #[arg(long, short, conflicts_with = "quiet")]
    pub(crate) verbose: bool,
}

/// The number of seeds to run twice as a determinism check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct DeterminismSeedCount(pub(crate) u64);

impl FromStr for DeterminismSeedCount {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "all" => Ok(Self(u64::MAX)),
            _ => match seed(text) {
                Ok(0) | Err(_) => {
                    Err(String::from("expected a number of seeds, such as 100, or `all`"))
                }
                Ok(count) => Ok(Self(count)),
            },
        }
    }
}
