//! The command-line interface. This file lists the subcommands, and the submodules define their arguments.

mod failure;

use std::ffi::OsStr;
use std::marker::PhantomData;
use std::num::NonZeroUsize;
use std::ops::Range;
use std::path::PathBuf;
use std::str::FromStr;

use clap::builder::{PossibleValue, TypedValueParser};
use clap::{Args, Parser, Subcommand, ValueEnum};
use clap_complete::aot::Shell;
use sim_core::Duration;
use sim_histories::Format as HistoryFormat;

use crate::commands::check::model::ModelNames;
use crate::commands::check::promise::Promise;
use crate::commands::learn::Learn;
use crate::commands::merge::Merge;
use crate::commands::play::Play;
use sim_record::run::shards::Shard;
use sim_scenario::quantities;
use sim_scenario::seeds::{self, NoNumber, Written};
use sim_text::words::listed;
use sim_view::export::Notation;
use sim_view::report::format::ReportFormat;
use sim_view::terminal::Color;

pub(crate) use failure::{ControlArgs, Explain, Shrink};

/// A deterministic simulator for distributed systems. It tests a protocol on thousands of seeds,
/// with partitions, crashes and lost messages, and can replay any run exactly.
#[derive(Parser, Debug)]
#[command(name = "sim", version, max_term_width = 80, after_help = EXIT_CODES)]
pub(crate) struct Cli {
    #[command(subcommand)]
    pub(crate) command: Command,

    /// When to colour the output
    #[arg(long, global = true, value_name = "WHEN", default_value = "auto")]
    pub(crate) color: Color,
}

const EXIT_CODES: &str = "\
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
    /// Run a scenario on many seeds and report violations
    ///
    /// Each seed determines one run, and testing a scenario on many seeds is called a sweep. If you
    /// name several scenarios or a folder, the report has one line per scenario, and the worst
    /// verdict becomes the overall verdict.
    Run(Run),
    /// Combine the results of `sim run --shard` into one report
    ///
    /// The result is the same as if one machine had run all the seeds. For example, `sim run
    /// SCENARIO --seeds 1000000 --shard 3/100` runs the third of 100 shards. Shards can run on any
    /// machine and in any order. A shard that ran twice is counted once. If any shards are missing,
    /// `sim merge` prints the commands needed to run them and exits with code 3.
    Merge(Merge),
    /// Run one seed and print its trace
    ///
    /// You can also replay a failure that `sim run` saved (results/…/failures/PROPERTY-SEED.json).
    /// The file contains the scenario, the seed and the run's random decisions. The replay follows
    /// those decisions, even if the current build would make different ones. If the replay still
    /// diverges from the recording, `sim` shows both versions of the first event that differs and
    /// exits with code 3.
    Replay(Replay),
    /// Open a run in the browser and inject faults interactively
    ///
    /// You can crash a node, cut a link or drop a message. Each change produces a new run with its
    /// own verdict. A button saves the modified run as a scenario for `sim run`. The timeline is
    /// served on localhost only, until you press Ctrl-C.
    Play(Play),
    /// Shrink a failing seed to the smallest scenario that fails in the same way
    ///
    /// First, the run is rewritten as a scenario that explicitly lists its environment, faults and
    /// requests, and any random decisions that the failure depends on. Then `sim` removes
    /// unnecessary faults, requests, clients, nodes and random choices, and shortens the run. The
    /// result is an ordinary scenario file, which `sim` runs once more to confirm that it fails.
    /// The result does not depend on the number of threads, unless the time budget runs out.
    Shrink(Shrink),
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
    Zoo(Zoo),
    /// Exhaustively check every possible run of a small scenario
    ///
    /// The search runs the same protocol code as `sim run`. Messages in flight may arrive at any
    /// time, in any order, or never, and every outcome of every random choice is tried. The
    /// scenario's `explore` section limits the number of timer firings, crashes and duplicated
    /// messages. If the search finds a violation, it prints the shortest run that leads to it, and
    /// saves that run as a scenario that fails on every seed. The result does not depend on the
    /// number of threads.
    Explore(Explore),
    /// Explain why a seed fails
    ///
    /// Shows what caused the failure, what change would prevent it, and when it became inevitable.
    /// To find out, `sim` performs two experiments. In the first, it changes one random decision at
    /// a time, working backwards from the last one, until the run passes. In the second, it replays
    /// the run up to various points in time, continues from each point with fresh random decisions,
    /// and counts how many of the continuations still fail. The result does not depend on the
    /// number of threads, unless the time budget runs out.
    Explain(Explain),
    /// Check a recorded history for linearizability, serializability or another guarantee
    ///
    /// Reads histories from Jepsen and Maelstrom (EDN, JSON or log files) and from `sim replay --export`, and prints each
    /// verdict with the assumptions behind it. Exits with 0 if every history passes, 1 if one violates the guarantee, 2 if
    /// one cannot be read, and 3 if a result is inconclusive.
    Check(Check),
    /// Work through exercises: implement protocols in Rust, Go or Python
    ///
    /// Without an argument, this command lists the exercises. If you name an exercise, it creates a
    /// folder with the task, starter code and scenarios. It then checks your solution every time
    /// you save it, until all scenarios pass. If a run fails, it is shrunk to a minimal example and
    /// shown as a timeline. Teachers can grade solutions with `--mark`, load their own exercises
    /// with `--course`, and test those exercises with `--verify`.
    Learn(Learn),
    /// List protocols, scenarios, properties, known bugs and more
    List(List),
    /// Create a starter crate for your own protocol, with scenarios and tests
    New(New),
    /// Print a scenario. To copy one, run `sim show partition > mine.yaml`
    Show(Scenario),
    /// Print the JSON schema for scenario files, for autocompletion in editors
    Schema,
    /// Print a shell completion script
    Completions(Completions),
    /// Write a man page for each command
    Man(Man),
}

/// The scenario that a command operates on, with its overrides.
#[derive(Args, Debug)]
pub(crate) struct Scenario {
    /// A scenario file, or the name of a built-in scenario. `sim replay`, `shrink` and `explain`
    /// also accept a failure saved by `sim run`
    #[arg(value_name = "SCENARIO")]
    path: PathBuf,

    #[command(flatten)]
    pub(crate) changes: Changes,
}

impl Scenario {
    /// The path as the user typed it.
    pub(crate) fn path(&self) -> &std::path::Path {
        &self.path
    }
}

/// The options that override values in a scenario.
#[derive(Args, Debug)]
pub(crate) struct Changes {
    /// Override a value in the scenario, such as `config.flaw=vote_not_durable`
    #[arg(long = "set", value_name = "KEY=VALUE")]
    set: Vec<String>,

    /// The length of each run in simulated time, such as `20s`. Short for `--set run.for=20s`. If
    /// the scenario generates random faults (it has a `swarm` section), this sets `run.chaos`
    /// instead: the period in which faults occur. The recovery period that follows is unchanged
    #[arg(long = "for", value_name = "DURATION")]
    lasting: Option<String>,

    /// The executable, script or WASI module that each node runs in a `maelstrom` scenario. Short
    /// for `--set config.program=FILE`
    #[arg(long, value_name = "FILE")]
    program: Option<String>,
}

impl Changes {
    /// The overrides, as `key=value`.
    pub(crate) fn set(&self) -> &[String] {
        &self.set
    }

    /// The value of `--program`, quoted for YAML.
    pub(crate) fn program(&self) -> Option<String> {
        self.program.as_ref().map(|file| serde_json::Value::from(file.as_str()).to_string())
    }

    /// The value of `--for`.
    pub(crate) fn lasting(&self) -> Option<&str> {
        self.lasting.as_deref()
    }
}

impl Run {
    /// The seeds selected by `--seed` or `--seeds`.
    pub(crate) fn seeds(&self) -> Option<Seeds> {
        let one = self.seed.map(|seed| Seeds::Range(seed..seed.saturating_add(1)));
        one.or_else(|| self.seeds.clone())
    }
}

#[derive(Args, Debug)]
pub(crate) struct Run {
    /// Scenario files, names of built-in scenarios, or folders of scenarios
    #[arg(value_name = "SCENARIO", required = true)]
    pub(crate) scenarios: Vec<PathBuf>,

    #[command(flatten)]
    pub(crate) changes: Changes,

    /// The seeds to run. N runs that many seeds, starting at the scenario's first seed. A..B runs
    /// the seeds from A up to, but not including, B [default: the scenario's seeds]
    #[arg(long, value_name = "N|A..B")]
    seeds: Option<Seeds>,

    /// Run only this seed: `--seed 5` is short for `--seeds 5..6`
    #[arg(long, value_name = "N", value_parser = seed, conflicts_with_all = ["seeds", "salt"])]
    seed: Option<u64>,

    /// Derive the first seed from this text, such as a commit hash, a date or a CI run number. The
    /// same text always selects the same seeds
    #[arg(long, value_name = "TEXT")]
    pub(crate) salt: Option<String>,

    /// The wall-clock time limit for all scenarios together. Runs that are still in progress at the
    /// limit are interrupted, but the first seed of each scenario gets an extra 5s to finish.
    /// Without --seeds, each scenario runs as many seeds as time allows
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

    /// Report coverage: which messages the nodes handled in each role (such as leader or follower),
    /// which role changes occurred, and which parts of the protocol were never reached. This makes
    /// the runs slower
    #[arg(long)]
    pub(crate) coverage: bool,

    /// Run the first N seeds (or `all`) twice and check that both runs are identical
    #[arg(long, value_name = "N|all", num_args = 0..=1, require_equals = true,
          default_missing_value = "100")]
    pub(crate) verify_determinism: Option<Verify>,

    /// The output format; may be repeated. Without a file name, the result goes to standard output
    /// [default: human]
    #[arg(long = "format", value_name = "FORMAT[=FILE]", value_parser = ExportParser::<ReportFormat>::new())]
    pub(crate) formats: Vec<Export<ReportFormat>>,

    /// The folder to write results to
    #[arg(long, value_name = "DIR", default_value = "results")]
    pub(crate) out: PathBuf,

    /// Hide progress, and print only failures and the verdict
    #[arg(long, short)]
    pub(crate) quiet: bool,
}

/// The help text that explains the colours in a trace.
const COLOURS: &str = "\
Colours: cyan for roles, coverage points and notes; yellow for faults and their effects; green \
for replies; magenta for missing replies and warnings; red for violations; bold for the acting \
node or client; grey for details.";

#[derive(Args, Debug)]
#[command(after_help = COLOURS)]
pub(crate) struct Replay {
    #[command(flatten)]
    pub(crate) scenario: Scenario,

    /// The seed to run [default: the first seed of the scenario, or that of a saved failure]
    #[arg(long, value_name = "N", value_parser = seed)]
    pub(crate) seed: Option<u64>,

    /// Start the trace, HTML timeline or export at this time, such as `5s`
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) from: Option<Duration>,

    /// End the trace, HTML timeline or export at this time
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

    /// Show only a summary: faults, role changes, coverage points, scripted requests and their
    /// replies, and violations. This is the default view of a run without a violation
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
          value_parser = ExportParser::<Notation>::new())]
    pub(crate) exports: Vec<Export<Notation>>,

    /// Show each node's state before every step, and what the step changed. Use `--state=NAME` (may
    /// be repeated) to select nodes
    #[arg(long = "state", value_name = "NAME", num_args = 0..=1, require_equals = true,
          default_missing_value = "")]
    pub(crate) states: Vec<String>,
}

#[derive(Args, Debug)]
pub(crate) struct Zoo {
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
pub(crate) struct Explore {
    #[command(flatten)]
    pub(crate) scenario: Scenario,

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

#[derive(Args, Debug)]
pub(crate) struct Check {
    /// History files or Jepsen test folders; `-` reads standard input
    #[arg(value_name = "FILE", required = true)]
    pub(crate) files: Vec<PathBuf>,

    /// The format of the files [default: detected automatically]
    #[arg(long, value_name = "FORMAT")]
    pub(crate) format: Option<HistoryFormat>,

    /// The data type or workload [default: detected from the operations]
    #[arg(long, value_name = "MODEL", value_parser = ModelNames)]
    pub(crate) model: Option<String>,

    /// The consistency model to check. Jepsen and Maelstrom workloads are checked against their own
    /// guarantees by default [default for other histories: strict-serializable for transactions,
    /// otherwise linearizable]
    #[arg(long, value_name = "GUARANTEE")]
    pub(crate) consistency: Option<Promise>,

    /// The initial value of every register or counter, in EDN [default: nil or 0]
    #[arg(long, value_name = "VALUE", allow_negative_numbers = true)]
    pub(crate) initial: Option<String>,

    /// Infer the initial value of each register from its first reads
    #[arg(long, conflicts_with_all = ["initial", "trace"])]
    pub(crate) infer_initial: bool,

    /// The amount that a bank's balances must add up to [default: 100, as in Jepsen]
    #[arg(long, value_name = "AMOUNT", allow_negative_numbers = true, conflicts_with = "trace")]
    pub(crate) total: Option<i64>,

    /// The wall-clock time limit for each file
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "60s")]
    pub(crate) budget: Duration,

    /// The memory limit for the search, in megabytes
    #[arg(long, value_name = "MB", value_parser = clap::value_parser!(u64).range(1..=1 << 24),
          default_value_t = 4_096)]
    pub(crate) memory: u64,

    /// Check events logged by real nodes against this protocol's invariants
    ///
    /// With this option, each file must be an event log instead of a history, with one JSON object
    /// per line, such as {"node": "n1", "event": "leader", "term": 3}. For raft, the events and
    /// their fields are: restart, follower (term), leader (term), vote (term, for), append (index,
    /// term, optional value), truncate (index), commit (index) and snapshot (index, term).
    #[arg(long, value_name = "PROTOCOL",
          conflicts_with_all = ["format", "model", "consistency", "initial", "html"])]
    pub(crate) trace: Option<String>,

    /// After a violation, list all anomalies and show which consistency models the history satisfies
    #[arg(long, conflicts_with = "trace")]
    pub(crate) anomalies: bool,

    /// Also write the verdict as an HTML report
    #[arg(long, value_name = "FILE")]
    pub(crate) html: Option<PathBuf>,

    /// Print one line of JSON for each file
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Args, Debug)]
pub(crate) struct List {
    /// The list to print. Give a protocol name instead to print every list for that protocol
    #[arg(value_name = "LIST", value_parser = TopicOrName)]
    what: Option<What>,

    /// Show only the entries for this protocol. When listing scenarios, you can give a folder
    /// instead
    #[arg(value_name = "PROTOCOL")]
    of: Option<String>,
}

impl List {
    /// The topic and the protocol filter, which can be given in either order.
    pub(crate) fn asked(&self) -> (Option<Topic>, Option<&str>) {
        match (&self.what, self.of.as_deref()) {
            (Some(What::Name(name)), Some(topic)) if Topic::from_str(topic, true).is_ok() => {
                (Topic::from_str(topic, true).ok(), Some(name))
            }
            (Some(What::Name(name)), _) => (None, Some(name)),
            (Some(What::Topic(topic)), of) => (Some(*topic), of),
            (None, of) => (None, of),
        }
    }
}

/// The first argument of `sim list`.
#[derive(Clone, PartialEq, Eq, Debug)]
enum What {
    Topic(Topic),
    Name(String),
}

/// Parses a topic or a protocol name. Only the topics are known statically, so only they appear in the help.
#[derive(Clone)]
struct TopicOrName;

impl TypedValueParser for TopicOrName {
    type Value = What;

    fn parse_ref(
        &self,
        command: &clap::Command,
        _: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<What, clap::Error> {
        let invalid = || clap::Error::new(clap::error::ErrorKind::InvalidUtf8).with_cmd(command);
        let text = value.to_str().ok_or_else(invalid)?;
        Ok(Topic::from_str(text, true).map_or_else(|_| What::Name(text.into()), What::Topic))
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(Topic::ALL.into_iter().filter_map(|topic| topic.to_possible_value())))
    }
}

#[derive(Args, Debug)]
pub(crate) struct New {
    /// The folder to create. The crate is named after it. With --tokio, give the folder of your
    /// existing service instead
    #[arg(
        value_name = "DIR",
        required = false,
        required_unless_present = "is_service",
        default_value_if("is_service", "true", ".")
    )]
    pub(crate) folder: PathBuf,

    /// Generate nodes that use async/await instead of state machines
    #[arg(long = "async")]
    pub(crate) is_async: bool,

    /// Add a `simulation/` crate to an existing tokio service, so that you can test the service
    /// with injected faults
    #[arg(long = "tokio", conflicts_with = "is_async")]
    pub(crate) is_service: bool,

    /// Start from a one-file protocol whose clients and checkers are ready-made
    #[arg(long, value_name = "NAME", conflicts_with_all = ["is_async", "is_service"])]
    pub(crate) workload: Option<Workload>,

    /// Instead of a crate, write a scenario and a client for a real server: etcd, nats, postgres or
    /// redis
    #[arg(long, value_name = "NAME", conflicts_with_all = ["is_async", "is_service", "workload", "path", "git"])]
    pub(crate) server: Option<String>,

    /// Depend on this checkout of `sim` [default: the source that this program was built from]
    #[arg(long, value_name = "CHECKOUT")]
    pub(crate) path: Option<PathBuf>,

    /// Depend on `sim` in this git repository
    #[arg(long, value_name = "URL", conflicts_with = "path")]
    pub(crate) git: Option<String>,

    /// With --git, the commit to depend on
    #[arg(long, value_name = "REV", requires = "git", conflicts_with = "path")]
    pub(crate) rev: Option<String>,
}

/// A module of `sim-workloads`.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Workload {
    /// One value, with write and read
    Register,
    /// A key-value store, with put, get, delete and compare-and-set
    Kv,
    /// A counter, with add and read
    Counter,
    /// A set, with add and read
    Set,
    /// A log, with append and read
    Log,
    /// Transactions that read and append to several lists
    Transactions,
}

#[derive(Args, Debug)]
pub(crate) struct Completions {
    /// The shell to print completions for
    #[arg(value_name = "SHELL")]
    pub(crate) shell: Shell,
}

#[derive(Args, Debug)]
pub(crate) struct Man {
    /// The folder to write the man pages to, such as `~/.local/share/man/man1`
    #[arg(value_name = "DIR")]
    pub(crate) out: PathBuf,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum Topic {
    /// Protocols that can be simulated
    Protocols,
    /// Built-in scenarios and those in the `scenarios` folder
    Scenarios,
    /// Properties that must hold: `always` and `eventually`
    Properties,
    /// Coverage points that runs must reach: `sometimes`
    Points,
    /// Quantities that can be measured
    Quantities,
    /// Behaviours of Byzantine nodes
    Lies,
    /// Adversarial schedulers, which delay messages
    Schedulers,
    /// Known bugs that can be switched on in `config`
    Flaws,
}

impl Topic {
    pub(crate) const ALL: [Self; 8] = [
        Self::Protocols,
        Self::Scenarios,
        Self::Properties,
        Self::Points,
        Self::Quantities,
        Self::Lies,
        Self::Schedulers,
        Self::Flaws,
    ];

    /// The topic's name on the command line.
    pub(crate) fn name(self) -> String {
        self.to_possible_value().map_or_else(String::new, |value| value.get_name().into())
    }

    /// The topic's help text.
    pub(crate) fn about(self) -> String {
        let help = self.to_possible_value().and_then(|value| value.get_help().cloned());
        help.map_or_else(String::new, |help| help.to_string())
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum Format {
    /// A human-readable summary
    Human,
    /// One JSON object
    Json,
}

/// The seeds to run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Seeds {
    /// A number of seeds, starting at the scenario's first seed.
    Count(u64),
    /// An explicit range.
    Range(Range<u64>),
}

impl Seeds {
    /// Resolves the selection, given the scenario's first seed.
    pub(crate) fn starting_at(&self, first: u64) -> Range<u64> {
        match self {
            Self::Count(count) => first..first.saturating_add(*count),
            Self::Range(range) => range.clone(),
        }
    }
}

impl FromStr for Seeds {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Ok(match seeds::parse(text)? {
            Written::Count(count) => Self::Count(count),
            Written::Range(range) => Self::Range(range),
        })
    }
}

/// A format, and its destination.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Export<F> {
    pub(crate) format: F,
    /// The output file, or `None` for standard output.
    pub(crate) file: Option<PathBuf>,
}

impl<F: ValueEnum> FromStr for Export<F> {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, file) = match text.split_once('=') {
            Some((name, file)) => (name, Some(file)),
            None => (text, None),
        };
        let known = F::value_variants().iter().filter_map(ValueEnum::to_possible_value);
        let known: Vec<String> = known.map(|value| value.get_name().to_owned()).collect();
        let format = F::from_str(name, false);
        let format = format.map_err(|_| format!("the formats are {}", listed(&known)))?;
        match file {
            Some("") => Err(format!("the file name is missing: write {name}=FILE, or just {name}")),
            _ => Ok(Self { format, file: file.map(PathBuf::from) }),
        }
    }
}

/// Parses an [`Export`], and lists the formats for the help text and shell completions.
#[derive(Clone)]
pub(crate) struct ExportParser<F>(PhantomData<F>);

impl<F> ExportParser<F> {
    pub(crate) const fn new() -> Self {
        Self(PhantomData)
    }
}

impl<F: ValueEnum + Send + Sync + 'static> TypedValueParser for ExportParser<F> {
    type Value = Export<F>;

    fn parse_ref(
        &self,
        command: &clap::Command,
        argument: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<Export<F>, clap::Error> {
        TypedValueParser::parse_ref(&<Export<F>>::from_str, command, argument, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(F::value_variants().iter().filter_map(ValueEnum::to_possible_value)))
    }
}

/// The number of seeds to run twice as a determinism check.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Verify(pub(crate) u64);

impl FromStr for Verify {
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

pub(crate) fn seed(text: &str) -> Result<u64, String> {
    seeds::number(text).map_err(|wrong| match wrong {
        NoNumber::TooLarge => String::from("the limit is 2^64 - 1"),
        NoNumber::Other => String::from("expected a number, such as 1_000"),
    })
}

pub(crate) fn jobs(text: &str) -> Result<NonZeroUsize, String> {
    match text.parse::<NonZeroUsize>() {
        Ok(jobs) if jobs.get() <= MOST_JOBS => Ok(jobs),
        _ => Err(format!("expected a number of threads from 1 to {MOST_JOBS}")),
    }
}

/// The maximum number of threads. Anything larger is assumed to be a typo.
const MOST_JOBS: usize = 1_024;

pub(crate) fn duration(text: &str) -> Result<Duration, impl std::error::Error + use<>> {
    quantities::plain(text).as_deref().unwrap_or(text).parse::<Duration>()
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory as _;

    #[test]
    fn the_grammar_is_sound() {
        Cli::command().debug_assert();
    }

    #[test]
    fn seeds_are_a_count_or_a_half_open_range() {
        let range = |text: &str| text.parse::<Seeds>().map(|seeds| seeds.starting_at(100));
        assert_eq!(range("10_000"), Ok(100..10_100));
        assert_eq!(range("0"), Ok(100..100), "an empty sweep is inconclusive, not wrong");
        assert_eq!(range("3..1_0"), Ok(3..10));
        assert_eq!(range("5..5"), Ok(5..5));
        assert_eq!(range(" 0 .. 9 "), Ok(0..9));
        for wrong in ["", "-1", "1..", "..5", "9..3", "1..=5", "many", "1.5", "_1", "0 9", "0.._9"]
        {
            assert!(range(wrong).is_err(), "{wrong}");
        }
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
