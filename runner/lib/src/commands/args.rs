//! The grammar of the command line. It parses and rejects arguments, and does nothing else.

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

/// Tests distributed protocols in a deterministic simulation, with partitions, crashes and lost messages: thousands of
/// seeds at a time, each the same every time.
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
Exit codes: 0 as expected; 1 a property was violated, or a required point was never reached; 2 \
wrong usage, scenario or file; 3 inconclusive: too little was exercised or judged, or two runs of one \
seed differed; 130 interrupted, 143 terminated, 129 \
terminal closed.";

#[derive(Subcommand, Debug)]
pub(crate) enum Command {
    /// Run a scenario on many seeds and report violations
    ///
    /// Several scenarios, or a folder of them, get a line each and a verdict together, which is that of the worst.
    Run(Run),
    /// Make one result of the shards of a sweep, as if one machine had run it
    ///
    /// `sim run SCENARIO --seeds 1000000 --shard 3/100` runs the third of a hundred parts, on any machine and in any
    /// order. A shard that ran twice counts once. Missing shards are named with the commands that run them, and end
    /// with 3.
    Merge(Merge),
    /// Run one seed and show what happened in it
    ///
    /// The file of a kept failure (results/…/failures/PROPERTY-SEED.json) contains its scenario and seed. It is
    /// replayed with its recorded decisions, even if this build would draw others. If the run still differs, the replay
    /// shows the first event that differs, then and now, and ends with 3.
    Replay(Replay),
    /// Open the page of a run in the browser, and change it there: crash a node, cut a link, lose a message
    ///
    /// Each change gives another run, with its verdict. A button saves the changed run as a scenario, which `sim run`
    /// sweeps. The page is served on this machine alone, until Ctrl-C.
    Play(Play),
    /// Shrink a failing seed to the smallest scenario that fails in the same way
    ///
    /// The world, the faults and the requests that the seed drew are written out and, where it matters, single
    /// decisions too. Then everything is removed that the failure does not need: faults, requests, clients, nodes,
    /// time, random choices. The result is an ordinary scenario, which is read from its file and run before it is
    /// announced. It does not depend on the number of threads, unless the time runs out.
    Shrink(Shrink),
    /// Search for the known flaws, and report how many seeds each takes
    ///
    /// Every flaw of the catalogue has a scenario that searches for it, seed after seed, until a property is violated:
    /// that must be one that the flaw breaks. The correct version runs on the same seeds. It must violate nothing, and
    /// must reach the line that the flaw breaks on at least as many seeds as the flaw was found on. Any other result
    /// ends with 1. Without names of flaws and without `--fast`, the table is written to zoo.md in the folder for
    /// results.
    Zoo(Zoo),
    /// Search all runs of a small scenario, instead of one run for each seed
    ///
    /// The search calls the same handlers. Messages in flight arrive at any time, in any order, or never, and every
    /// choice has every outcome. The scenario limits under `explore` how often timers fire, processes crash and
    /// messages are duplicated. A violation is found with as few steps as possible; it is shown as a story, and written
    /// as a scenario that fails on every seed. The result does not depend on the number of threads.
    Explore(Explore),
    /// Explain a failing seed: its causes, a change that prevents it, and when it became inevitable
    ///
    /// The seed runs again and again with changes: with single decisions changed, the latest first, until the run
    /// passes; and with other seeds from a time on, to see how many of these runs still fail. The result does not
    /// depend on the number of threads, unless the time runs out.
    Explain(Explain),
    /// Check a history that another system recorded: is it linearizable, serializable, …?
    ///
    /// Reads histories of Jepsen (EDN, JSON or its log) and those of `sim replay --export`. Ends with 0 if all are
    /// as promised, 1 if one is not, 2 if one cannot be read, and 3 if the budget was too small to tell.
    Check(Check),
    /// Learn by doing: write a protocol in Rust, Go or Python, and have each save judged under faults
    ///
    /// Without an exercise, it lists them. With one, it writes a folder with the task, a skeleton and scenarios, and
    /// judges the solution until it passes them all. A failure is shrunk and drawn. Teachers have `--mark`, and
    /// `--course` with `--verify` for exercises of their own.
    Learn(Learn),
    /// List protocols and scenarios, and the names that a scenario can use
    List(List),
    /// Write a crate with a protocol of your own: a small one to begin with, its scenarios and its tests
    New(New),
    /// Print a scenario, to begin a file of your own: `sim show partition > mine.yaml`
    Show(Scenario),
    /// Print the JSON schema of scenarios, with which editors complete keys and names
    Schema,
    /// Print the completions for a shell
    Completions(Completions),
    /// Write the manual pages, one for each command
    Man(Man),
}

/// The scenario of a command, and the changes to it.
#[derive(Args, Debug)]
pub(crate) struct Scenario {
    /// The scenario's file. `sim replay`, `shrink` and `explain` also take the file of a kept failure
    #[arg(value_name = "SCENARIO")]
    path: PathBuf,

    #[command(flatten)]
    pub(crate) changes: Changes,
}

impl Scenario {
    /// The file, as typed.
    pub(crate) fn path(&self) -> &std::path::Path {
        &self.path
    }
}

/// The changes to a scenario.
#[derive(Args, Debug)]
pub(crate) struct Changes {
    /// Change a value of the scenario: `config.flaw=vote_not_durable`
    #[arg(long = "set", value_name = "KEY=VALUE")]
    set: Vec<String>,

    /// The length of a run, in simulated time: `20s`. Short for `--set run.for=20s`; with a swarm, for
    /// `--set run.chaos=20s`, which leaves the calm as it is
    #[arg(long = "for", value_name = "DURATION")]
    lasting: Option<String>,

    /// The program that each node runs, in a scenario of `maelstrom`: a file that was built for WASI. Short for `--set
    /// config.program=FILE`
    #[arg(long, value_name = "FILE")]
    program: Option<String>,
}

impl Changes {
    /// The overrides, as `key=value`.
    pub(crate) fn set(&self) -> &[String] {
        &self.set
    }

    /// The program of the nodes, if it is given, as YAML.
    pub(crate) fn program(&self) -> Option<String> {
        self.program.as_ref().map(|file| serde_json::Value::from(file.as_str()).to_string())
    }

    /// The length of a run, if it is given.
    pub(crate) fn lasting(&self) -> Option<&str> {
        self.lasting.as_deref()
    }
}

impl Run {
    /// The seeds of the command line.
    pub(crate) fn seeds(&self) -> Option<Seeds> {
        let one = self.seed.map(|seed| Seeds::Range(seed..seed.saturating_add(1)));
        one.or_else(|| self.seeds.clone())
    }
}

#[derive(Args, Debug)]
pub(crate) struct Run {
    /// The files of scenarios, the names of built-in ones, or folders with scenarios
    #[arg(value_name = "SCENARIO", required = true)]
    pub(crate) scenarios: Vec<PathBuf>,

    #[command(flatten)]
    pub(crate) changes: Changes,

    /// The seeds to run: a number, from the scenario's first seed on, or a range whose end is not included [default:
    /// the scenario's seeds]
    #[arg(long, value_name = "N|A..B")]
    seeds: Option<Seeds>,

    /// Only this seed, as for `sim replay`: short for `--seeds 5..6`
    #[arg(long, value_name = "N", value_parser = seed, conflicts_with_all = ["seeds", "salt"])]
    seed: Option<u64>,

    /// Begin at a seed that follows from this text: a commit, a date or the number of a CI run. Another text leads to
    /// other seeds, and the same text to the same ones
    #[arg(long, value_name = "TEXT")]
    pub(crate) salt: Option<String>,

    /// End after this real time. All scenarios share it, and without --seeds each runs as many seeds as it has time for
    #[arg(long, value_name = "DURATION", value_parser = duration)]
    pub(crate) budget: Option<Duration>,

    /// The number of threads. The result does not depend on it [default: one for each core]
    #[arg(long, short, value_name = "N", value_parser = jobs)]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Run only a part of the seeds, such as `3/100`, the third of a hundred: `sim merge` makes one result of all
    #[arg(long, value_name = "K/N", conflicts_with_all = ["budget", "fail_fast", "verify_determinism", "formats"])]
    pub(crate) shard: Option<Shard>,

    /// Stop at the first seed that fails
    #[arg(long)]
    pub(crate) fail_fast: bool,

    /// Keep the files of this many failing seeds for each property: first the cheapest seed of each kind of failure,
    /// the most frequent kind first, and then the lowest seeds
    #[arg(long, value_name = "K", default_value_t = 5)]
    pub(crate) max_failures: usize,

    /// Report what the runs covered: which role handled which message, which role followed which, and which names of
    /// the protocol no run reached. Takes longer
    #[arg(long)]
    pub(crate) coverage: bool,

    /// Run the first N seeds (or `all`) a second time and compare
    #[arg(long, value_name = "N|all", num_args = 0..=1, require_equals = true,
          default_missing_value = "100")]
    pub(crate) verify_determinism: Option<Verify>,

    /// The format of the result; may be given several times. Without a file it is printed [default: human]
    #[arg(long = "format", value_name = "FORMAT[=FILE]", value_parser = ExportParser::<ReportFormat>::new())]
    pub(crate) formats: Vec<Export<ReportFormat>>,

    /// The folder for results
    #[arg(long, value_name = "DIR", default_value = "results")]
    pub(crate) out: PathBuf,

    /// Show no progress, and of the result only failures and the verdict
    #[arg(long, short)]
    pub(crate) quiet: bool,
}

/// The colours of [`sim_record::story`].
const COLOURS: &str = "\
Colours: cyan a role, a point or a note; yellow a fault and its effects; green a reply; magenta a \
missing reply or a warning; red a violation; bold the acting node or client; grey a detail.";

#[derive(Args, Debug)]
#[command(after_help = COLOURS)]
pub(crate) struct Replay {
    #[command(flatten)]
    pub(crate) scenario: Scenario,

    /// The seed to run; a kept failure has its own
    #[arg(long, value_name = "N", value_parser = seed)]
    pub(crate) seed: Option<u64>,

    /// Begin the story, the page or the exported events at this time: `5s`
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) from: Option<Duration>,

    /// End the story, the page or the exported events at this time
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) until: Option<Duration>,

    /// Show only this node or client, or several: `--node A,c1`
    #[arg(long = "node", value_name = "NAME", value_delimiter = ',')]
    pub(crate) nodes: Vec<String>,

    /// Show only this kind of message or event; may be given several times
    #[arg(long = "kind", value_name = "KIND")]
    pub(crate) kinds: Vec<String>,

    /// Show only this much time before a violation. The default for a run with a violation, if no other part is
    /// selected
    #[arg(long, value_name = "DURATION", value_parser = duration, conflicts_with = "all")]
    pub(crate) around_violation: Option<Duration>,

    /// Show only the plot: faults, roles, points, scripted requests with their replies, and violations. The default for
    /// a run without a violation
    #[arg(long, conflicts_with_all = ["all", "kinds", "around_violation"])]
    pub(crate) plot: bool,

    /// Show everything
    #[arg(long)]
    pub(crate) all: bool,

    /// Print the run as a scenario instead of a story: with the nodes, clocks and faults that its seed drew, and for a
    /// kept run with a schedule of the decisions that this build would draw differently. The run stays the same
    #[arg(long, conflicts_with_all = ["all", "around_violation", "from", "until", "nodes", "kinds",
          "plot", "states"])]
    pub(crate) as_scenario: bool,

    /// Write the run as a page for the browser instead of a story; the page needs no other file
    #[arg(long, value_name = "FILE", conflicts_with_all = ["all", "around_violation", "nodes",
          "kinds", "plot", "states", "as_scenario"])]
    pub(crate) html: Option<PathBuf>,

    /// Step through the run in the terminal, event by event: forward, backward, to a violation, a node or a kind of
    /// event; inspect states; change a decision, and save the result as a scenario
    #[arg(long, conflicts_with_all = ["as_scenario", "exports", "html", "from", "until", "nodes", "kinds",
          "around_violation", "plot", "all", "states"])]
    pub(crate) interactive: bool,

    /// Write the run in the format of another tool; may be given several times. Without a file it is printed in place of
    /// the story
    #[arg(long = "export", value_name = "FORMAT[=FILE]", conflicts_with_all = ["as_scenario", "html"],
          value_parser = ExportParser::<Notation>::new())]
    pub(crate) exports: Vec<Export<Notation>>,

    /// Show a node's state before each step, and what the step changed: for all nodes, or for one with `--state=NAME`,
    /// which may be given several times
    #[arg(long = "state", value_name = "NAME", num_args = 0..=1, require_equals = true,
          default_missing_value = "")]
    pub(crate) states: Vec<String>,
}

#[derive(Args, Debug)]
pub(crate) struct Shrink {
    #[command(flatten)]
    pub(crate) scenario: Scenario,

    /// The seed that fails; a kept failure has its own
    #[arg(long, value_name = "N", value_parser = seed)]
    pub(crate) seed: Option<u64>,

    /// The file to write [default: beside the kept failure, or among the kept failures of the scenario:
    /// results/SCENARIO/failures/PROPERTY-SEED.yaml]
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,

    /// Write it as a lesson, which passes when the property is violated: `violated` in place of `always`
    #[arg(long)]
    pub(crate) lesson: bool,

    /// Find the smallest scenario that passes without its faults: another bug may need none
    #[arg(long)]
    pub(crate) needs_faults: bool,

    /// The real time to spend
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "60s")]
    pub(crate) budget: Duration,

    /// The most runs to try
    #[arg(long, value_name = "N", value_parser = seed)]
    pub(crate) runs: Option<u64>,

    /// The number of threads [default: one for each core]
    #[arg(long, short, value_name = "N", value_parser = jobs)]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Show no progress
    #[arg(long, short)]
    pub(crate) quiet: bool,
}

#[derive(Args, Debug)]
pub(crate) struct Zoo {
    /// The flaws to search for, or protocols for all that they have; everything if none is named
    #[arg(value_name = "FLAW")]
    pub(crate) flaws: Vec<String>,

    /// Search for no flaw, and only swap replies: a property of the protocol must notice replies of each kind
    #[arg(long)]
    pub(crate) replies: bool,

    /// The number of searches for each flaw, on different seeds [default: 20, or 8 with --fast]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=10_000))]
    pub(crate) searches: Option<u64>,

    /// Check only whether each flaw is still found: eight searches, and none with a swarm
    #[arg(long)]
    pub(crate) fast: bool,

    /// The folder with the scenarios that flaws name
    #[arg(long, value_name = "DIR", default_value = "scenarios")]
    pub(crate) scenarios: PathBuf,

    /// The folder for results
    #[arg(long, value_name = "DIR", default_value = "results")]
    pub(crate) out: PathBuf,

    /// The number of threads. The result does not depend on it [default: one for each core]
    #[arg(long, short, value_name = "N", value_parser = jobs)]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Show no progress
    #[arg(long, short)]
    pub(crate) quiet: bool,
}

#[derive(Args, Debug)]
pub(crate) struct Explore {
    #[command(flatten)]
    pub(crate) scenario: Scenario,

    /// The file to write if a property is violated [default: among the kept failures of the scenario:
    /// results/SCENARIO/failures/PROPERTY-explored.yaml]
    #[arg(long, value_name = "FILE")]
    pub(crate) out: Option<PathBuf>,

    /// Write it as a lesson, which passes when the property is violated: `violated` in place of `always`
    #[arg(long)]
    pub(crate) lesson: bool,

    /// Give up when the states need more than this many megabytes
    #[arg(long, value_name = "MB", value_parser = clap::value_parser!(u64).range(1..=1 << 24),
          default_value_t = 4_096)]
    pub(crate) memory: u64,

    /// The number of threads. The result does not depend on it [default: one for each core]
    #[arg(long, short, value_name = "N", value_parser = jobs)]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Show no progress
    #[arg(long, short)]
    pub(crate) quiet: bool,
}

#[derive(Args, Debug)]
pub(crate) struct Explain {
    #[command(flatten)]
    pub(crate) scenario: Scenario,

    /// The seed that fails; a kept failure has its own
    #[arg(long, value_name = "N", value_parser = seed)]
    pub(crate) seed: Option<u64>,

    /// The real time to spend
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "60s")]
    pub(crate) budget: Duration,

    /// The number of threads [default: one for each core]
    #[arg(long, short, value_name = "N", value_parser = jobs)]
    pub(crate) jobs: Option<NonZeroUsize>,

    /// Show everything: the chains of causes, the faults, the change, and the share of runs that fail from each time on
    #[arg(long)]
    pub(crate) all: bool,

    /// The format of the explanation
    #[arg(long, value_name = "FORMAT", default_value = "human")]
    pub(crate) format: Format,

    /// Also write the run with its explanation as a page for the browser, which needs no other file
    #[arg(long, value_name = "FILE")]
    pub(crate) html: Option<PathBuf>,

    /// Show no progress
    #[arg(long, short)]
    pub(crate) quiet: bool,
}

#[derive(Args, Debug)]
pub(crate) struct Check {
    /// The files; `-` is standard input
    #[arg(value_name = "FILE", required = true)]
    pub(crate) files: Vec<PathBuf>,

    /// The format of the files [default: recognised]
    #[arg(long, value_name = "FORMAT")]
    pub(crate) format: Option<HistoryFormat>,

    /// The kind of objects that the operations use [default: recognised by their functions]
    #[arg(long, value_name = "MODEL", value_parser = ModelNames)]
    pub(crate) model: Option<String>,

    /// The promise of the database [default: linearizable, of transactions strict-serializable, and of the workloads of
    /// Jepsen and Maelstrom that of their checkers]
    #[arg(long, value_name = "PROMISE")]
    pub(crate) consistency: Option<Promise>,

    /// The value of each register before the first write, as the file writes values [default: as first read]
    #[arg(long, value_name = "VALUE", allow_negative_numbers = true)]
    pub(crate) initial: Option<String>,

    /// Search for so long, in real time
    #[arg(long, value_name = "DURATION", value_parser = duration, default_value = "60s")]
    pub(crate) budget: Duration,

    /// Search with so many megabytes
    #[arg(long, value_name = "MB", value_parser = clap::value_parser!(u64).range(1..=1 << 24),
          default_value_t = 4_096)]
    pub(crate) memory: u64,

    /// Judge the events that nodes logged, by the invariants of this protocol
    ///
    /// The files are no histories then, but have a JSON object a line, such as {"node": "n1", "event": "leader", "term":
    /// 3}. Those of raft are restart; follower and leader with a term; vote with a term and the candidate as for; append
    /// with index, term and, if you like, a value; truncate and commit with an index; snapshot with index and term.
    #[arg(long, value_name = "PROTOCOL",
          conflicts_with_all = ["format", "model", "consistency", "initial", "html"])]
    pub(crate) trace: Option<String>,

    /// After a violation, list all anomalies, the promises that they rule out, and those that the history keeps
    #[arg(long, conflicts_with = "trace")]
    pub(crate) anomalies: bool,

    /// Write the verdict as a page
    #[arg(long, value_name = "FILE")]
    pub(crate) html: Option<PathBuf>,

    /// Print one JSON object a line for each file
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Args, Debug)]
pub(crate) struct List {
    /// The list to print, or a protocol, whose lists are all printed
    #[arg(value_name = "LIST", value_parser = TopicOrName)]
    what: Option<What>,

    /// Only the names of this protocol, or the scenarios of this folder
    #[arg(value_name = "PROTOCOL")]
    of: Option<String>,
}

impl List {
    /// The list to print, and the only protocol, in whichever order they were typed.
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

/// A list, or the name of a protocol.
#[derive(Clone, PartialEq, Eq, Debug)]
enum What {
    Topic(Topic),
    Name(String),
}

/// Parses the name of a list or of a protocol. Only the former are known before the program runs.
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
    /// The folder of the crate, which gets its name; with --tokio, that of the service
    #[arg(
        value_name = "DIR",
        required = false,
        required_unless_present = "is_service",
        default_value_if("is_service", "true", ".")
    )]
    pub(crate) folder: PathBuf,

    /// Write the nodes as async code, and not as a state machine
    #[arg(long = "async")]
    pub(crate) is_async: bool,

    /// Write `simulation/` beside a service on tokio, which runs it under faults
    #[arg(long = "tokio", conflicts_with = "is_async")]
    pub(crate) is_service: bool,

    /// Depend on this checkout of `sim`, and not on its public repository
    #[arg(long, value_name = "CHECKOUT")]
    pub(crate) path: Option<PathBuf>,
}

#[derive(Args, Debug)]
pub(crate) struct Completions {
    /// The shell
    #[arg(value_name = "SHELL")]
    pub(crate) shell: Shell,
}

#[derive(Args, Debug)]
pub(crate) struct Man {
    /// The folder for the pages: `~/.local/share/man/man1`
    #[arg(value_name = "DIR")]
    pub(crate) out: PathBuf,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum Topic {
    /// Protocols that can be simulated
    Protocols,
    /// Scenarios of the folder `scenarios`, and built-in ones
    Scenarios,
    /// Properties that must hold: `always` and `eventually`
    Properties,
    /// Coverage points, which runs must reach: `sometimes`
    Points,
    /// Quantities to measure, besides coverage points
    Quantities,
    /// Behaviours of Byzantine nodes
    Lies,
    /// Adversarial schedulers, which delay messages
    Schedulers,
    /// Flaws to switch on in a protocol's config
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

    /// Its name on the command line.
    pub(crate) fn name(self) -> String {
        self.to_possible_value().map_or_else(String::new, |value| value.get_name().into())
    }

    /// Its description on the command line.
    pub(crate) fn about(self) -> String {
        let help = self.to_possible_value().and_then(|value| value.get_help().cloned());
        help.map_or_else(String::new, |help| help.to_string())
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum Format {
    /// A summary for people
    Human,
    /// One JSON object
    Json,
}

/// The seeds to run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Seeds {
    /// This many, from the scenario's first seed on.
    Count(u64),
    /// This range.
    Range(Range<u64>),
}

impl Seeds {
    /// The range of seeds, for a scenario that begins with this one.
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
    /// Standard output if `None`.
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
            Some("") => Err(format!("the file is missing: write {name}=FILE, or {name} alone")),
            _ => Ok(Self { format, file: file.map(PathBuf::from) }),
        }
    }
}

/// Parses an [`Export`], and names its formats to the help and to the completions of shells.
#[derive(Clone)]
struct ExportParser<F>(PhantomData<F>);

impl<F> ExportParser<F> {
    const fn new() -> Self {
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

/// The number of seeds that run a second time.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Verify(pub(crate) u64);

impl FromStr for Verify {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "all" => Ok(Self(u64::MAX)),
            _ => match seed(text) {
                Ok(0) | Err(_) => Err(String::from("write a number of seeds, 100, or all")),
                Ok(count) => Ok(Self(count)),
            },
        }
    }
}

pub(crate) fn seed(text: &str) -> Result<u64, String> {
    seeds::number(text).map_err(|wrong| match wrong {
        NoNumber::TooLarge => String::from("the limit is 2^64 - 1"),
        NoNumber::Other => String::from("write a number, 1_000"),
    })
}

pub(crate) fn jobs(text: &str) -> Result<NonZeroUsize, String> {
    match text.parse::<NonZeroUsize>() {
        Ok(jobs) if jobs.get() <= MOST_JOBS => Ok(jobs),
        _ => Err(format!("write a number of threads, 1 to {MOST_JOBS}")),
    }
}

/// A larger number is a typing error.
const MOST_JOBS: usize = 1_024;

fn duration(text: &str) -> Result<Duration, impl std::error::Error + use<>> {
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
