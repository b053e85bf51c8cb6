//! Lists the subcommands and the global options.

use clap::{Parser, Subcommand};
use sim_view::terminal::ColorMode;

use crate::args::{
    CheckArgs, CompletionsArgs, ExplainArgs, ExploreArgs, ListArgs, ManArgs, NewArgs, ReplayArgs,
    RunArgs, ScenarioArgs, ShrinkArgs, ZooArgs,
};
use crate::commands::learn::LearnArgs;
use crate::commands::merge::MergeArgs;
use crate::commands::play::PlayArgs;

/// A deterministic simulator for distributed systems. It tests a protocol on thousands of seeds,
/// with partitions, crashes and lost messages, and can replay any run exactly.
#[derive(Parser, Debug)]
#[command(name = "sim", version, max_term_width = 80, after_help = AFTER_HELP)]
pub(crate) struct Cli {
    #[command(subcommand)]
    pub(crate) command: Command,

    /// When to colour the output
    #[arg(long, global = true, value_name = "WHEN", default_value = "auto")]
    pub(crate) color: ColorMode,
}

const AFTER_HELP: &str = "\
Examples:
  sim run partition --seeds 10000   test Raft through a partition and a crash
  sim replay partition --seed 7     show what happened in one of those runs
  sim new my-store --workload kv    start a key-value store of your own

Exit codes:
  0    everything was as expected
  1    a property was violated, or a required coverage point was never reached
  2    invalid command line, scenario or file
  3    inconclusive: too little was checked, or two runs of one seed differed
  129  the terminal was closed
  130  interrupted
  143  terminated";

#[derive(Subcommand, Debug)]
pub(crate) enum Command {
    /// Create a starter for your own protocol, tokio service or server
    ///
    /// By default, this writes a crate with a state machine that defines its own requests and
    /// properties. `--workload` starts from ready-made clients and checkers, `--async` from nodes
    /// that are async functions, and `--tokio` from your existing service. `--server` writes a
    /// scenario and a client for a real server instead of a crate.
    New(NewArgs),
    /// Run a scenario on many seeds and report violations
    ///
    /// Each seed determines one run, and testing a scenario on many seeds is called a sweep. If you
    /// name several scenarios or a folder, the report has one line per scenario, and the worst
    /// verdict becomes the overall verdict.
    Run(RunArgs),
    /// Run one seed and print its trace
    ///
    /// You can also replay a failure that `sim run` saved (results/…/failures/PROPERTY-SEED.json).
    /// The file contains the scenario, the seed and the run's random decisions. The replay follows
    /// those decisions, even if the current build would make different ones. If the replay still
    /// diverges from the recording, `sim` shows both versions of the first event that differs. It
    /// exits with code 3 if the run no longer violates its property.
    Replay(ReplayArgs),
    /// Shrink a failing seed to the smallest scenario that fails in the same way
    ///
    /// First, the run is rewritten as a scenario that explicitly lists its environment, faults and
    /// requests, and any random decisions that the failure depends on. Then `sim` removes
    /// unnecessary faults, requests, clients, nodes and random choices, and shortens the run. The
    /// result is an ordinary scenario file, which `sim` runs once more to confirm that it fails.
    /// The result does not depend on the number of threads, unless the time budget runs out.
    Shrink(ShrinkArgs),
    /// Explain why a seed fails
    ///
    /// Shows what caused the failure, what change would prevent it, and when it became inevitable.
    /// To find out, `sim` performs two experiments. In the first, it changes one random decision at
    /// a time, working backwards from the last one, until the run passes. In the second, it replays
    /// the run up to various points in time, continues from each point with fresh random decisions,
    /// and counts how many of the continuations still fail. The result does not depend on the
    /// number of threads, unless the time budget runs out.
    Explain(ExplainArgs),
    /// Open a run in the browser and inject faults interactively
    ///
    /// You can crash a node, cut a link or drop a message. Each change produces a new run with its
    /// own verdict. A button saves the modified run as a scenario for `sim run`. The timeline is
    /// served on localhost only, until you press Ctrl-C.
    Play(PlayArgs),
    /// Exhaustively check every possible run of a small scenario
    ///
    /// The search runs the same protocol code as `sim run`. Messages in flight may arrive at any
    /// time, in any order, or never, and every outcome of every random choice is tried. The
    /// scenario's `explore` section limits the number of timer firings, crashes and duplicated
    /// messages. If the search finds a violation, it prints the shortest run that leads to it, and
    /// saves that run as a scenario that fails on every seed. The result does not depend on the
    /// number of threads.
    Explore(ExploreArgs),
    /// Check a recorded history for linearizability, serializability or another guarantee
    ///
    /// Reads histories from Jepsen and Maelstrom (EDN, JSON or log files) and from `sim replay --export`, and prints
    /// each verdict with the assumptions behind it. Exits with 0 if every history passes, 1 if one violates the
    /// guarantee, 2 if one cannot be read, and 3 if a result is inconclusive.
    Check(CheckArgs),
    /// List protocols, scenarios and known bugs, or search the worked examples
    List(ListArgs),
    /// Print a scenario. To copy one, run `sim show partition > mine.yaml`
    Show(ScenarioArgs),
    /// Work through exercises: implement protocols in Rust, Go or Python
    ///
    /// Without an argument, this command lists the exercises. If you name an exercise, it creates a
    /// folder with the task, starter code and scenarios. It then checks your solution every time
    /// you save it, until all scenarios pass. If a run fails, it is shrunk to a minimal example and
    /// shown as a timeline. Teachers can grade solutions with `--mark`, load their own exercises
    /// with `--course`, and test those exercises with `--verify`.
    Learn(LearnArgs),
    /// Combine the results of `sim run --shard` into one report
    ///
    /// The result is the same as if one machine had run all the seeds. For example, `sim run
    /// SCENARIO --seeds 1000000 --shard 3/100` runs the third of 100 shards. Shards can run on any
    /// machine and in any order. A shard that ran twice is counted once. If any shards are missing,
    /// `sim merge` prints the commands needed to run them and exits with code 3.
    Merge(MergeArgs),
    /// Switch on each known bug and report how many seeds are needed to detect it
    ///
    /// A flaw is a known bug that can be switched on. Each flaw comes with a scenario, which is run
    /// on one seed after another until a property is violated. This must be one of the properties
    /// that the flaw is expected to violate.
    ///
    /// As a control, the same seeds are then run with the flaw switched off. These runs must not
    /// violate any property, and they must exercise the code that the flaw changes: if N seeds
    /// exposed the flaw, at least N control runs must reach that code.
    ///
    /// The command exits with code 1 if any of these checks fails. Unless you name flaws or pass
    /// `--fast`, it also writes a table of the results to zoo.md in the results folder.
    Zoo(ZooArgs),
    /// Print the JSON schema for scenario files, for autocompletion in editors
    Schema,
    /// Print a shell completion script
    Completions(CompletionsArgs),
    /// Write a man page for each command
    Man(ManArgs),
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory as _;

    #[test]
    fn cli_definition_is_valid() {
        Cli::command().debug_assert();
    }

    #[test]
    fn verification_is_for_some_seeds_or_all() {
        let verify = |arguments: &[&str]| {
            let line = ["sim", "run", "x.yaml"].iter().chain(arguments);
            match Cli::try_parse_from(line).map(|cli| cli.command) {
                Ok(Command::Run(run)) => Some(run.verify_determinism.map(|verify| verify.0)),
                _ => None,
            }
        };
        assert_eq!(verify(&[]), Some(None));
        assert_eq!(verify(&["--verify-determinism"]), Some(Some(100)));
        assert_eq!(verify(&["--verify-determinism=7"]), Some(Some(7)));
        assert_eq!(verify(&["--verify-determinism=all"]), Some(Some(u64::MAX)));
        assert_eq!(verify(&["--verify-determinism=0"]), None);
    }
}
