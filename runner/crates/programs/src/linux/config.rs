//! The scenario settings for a node that runs a real server.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use serde::Deserialize;
use serde::de::value::MapAccessDeserializer;
use serde::de::{Error as _, MapAccess, SeqAccess, Visitor};
use sim_core::Duration;
use sim_core::chance::DelayDistribution;
use sim_text::intern::intern;
use sim_text::start_folders::StartFolders;
use time::format_description::well_known::Iso8601;

use crate::common::fsync::FsyncSemantics;
use crate::workloads::operation::ACTION;

/// How long a check may take before it counts as stuck.
pub(super) const CHECK_LIMIT: Duration = Duration::from_secs(30);

/// How long the services of a compose project get to recover, in addition to the usual limit of the ending.
const PROJECT_RECOVERY: Duration = Duration::from_secs(60);

/// The settings of a node. Commands, scripts, patterns and the values of `files` and `env` are Jinja templates.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    /// The server's command line.
    pub(super) command: Option<String>,
    /// A shell script that runs once, before the server's very first start.
    pub(super) setup: Option<String>,
    /// A shell script that runs in each run, before the server's first start in that run.
    pub(super) prepare: Option<String>,
    /// How much of the host's CPU time the installation of the whole cluster may use.
    pub(super) installation_cpu_limit: Option<Duration>,
    /// A regular expression for the log line that shows that the server accepts requests.
    pub(super) ready: Option<String>,
    /// The path of the program that passes requests on to the servers.
    pub(super) client: Option<String>,
    /// The contents of files. A relative path is on the node's disk, and an absolute one is read-only.
    pub(super) files: BTreeMap<String, String>,
    /// The environment variables of the server and the client.
    pub(super) env: BTreeMap<String, String>,
    /// Additional template variables.
    pub(super) vars: BTreeMap<String, String>,
    /// For each role, a regular expression for the log line that announces it.
    pub(super) roles: BTreeMap<String, String>,
    /// For each coverage point, a regular expression for the log line that reaches it, or none if a program reports it.
    pub(super) points: BTreeMap<String, Option<String>>,
    /// Regular expressions for lines that the server must not log.
    pub(super) forbid: Vec<String>,
    /// A regular expression for the log line with which a program shows that it has finished its work.
    pub(super) done: Option<String>,
    /// A regular expression for the log line with which a program that never finishes shows that it is still working.
    pub(super) progress: Option<String>,
    /// Which interruptions of the node's programs get a control run. The default depends on whether the scenario has clients.
    pub(super) control_runs: Option<ControlRuns>,
    /// The compose files whose services become nodes.
    pub(super) compose: Option<ComposeFiles>,
    /// The variables of the project that came from the environment, without which it is refused.
    pub(super) from_environment: Vec<String>,
    /// Whether a project's first start is an installation, from which all runs begin.
    pub(super) reuse_first_start: bool,
    /// The date at which the wall clocks start.
    pub(super) start_date: StartDate,
    /// The service that this node runs.
    pub(super) service: Option<String>,
    /// How long the service's container does nothing in the start-up, before its program runs.
    pub(super) start_delay: Option<Duration>,
    /// Whether `sim` has spared this service from faults without being told to.
    pub(super) assumed_driver: bool,
    /// The name or path of the image from which the node takes its files.
    pub(super) root: Option<String>,
    /// The folder in which image names are looked up.
    pub(super) images: Option<String>,
    /// The command line that replaces the image's entrypoint.
    pub(super) entrypoint: Option<String>,
    /// The user that replaces the image's.
    pub(super) user: Option<String>,
    pub(super) address: Option<Ipv4Addr>,
    /// Further host names.
    pub(super) aliases: Vec<String>,
    /// A test that runs once, and must exit with 0.
    pub(super) test: Option<TestConfig>,
    /// The test commands. The prefix of a name says when its command runs.
    pub(super) tests: BTreeMap<String, TestConfig>,
    /// The average time between the starts of two test commands, and the pause between two smoke tests.
    pub(super) test_interval: Option<Duration>,
    /// How long a test command may take without faults.
    pub(super) test_timeout: Option<Duration>,
    /// The test commands that replace those of the seed.
    pub(super) test_schedule: Option<Vec<ScheduledTest>>,
    /// Whether the test commands wait until a program has reported `setup_complete`.
    pub(super) setup_complete: Option<bool>,
    /// The client's own operations.
    pub(super) operations: Vec<Name>,
    pub(super) actions: BTreeMap<Name, ActionConfig>,
    /// Whether to evaluate the assertions of Antithesis's SDKs. A scenario whose programs use one must set this.
    pub(super) antithesis: Option<bool>,
    /// Regular expressions for the messages of those assertions that a sweep need not reach.
    pub(super) optional_assertions: Vec<String>,
    /// The whole messages or names, or regular expressions for them, of the assertions and test commands whose failures are only counted.
    pub(super) known_failures: Vec<String>,
    /// This key has no effect, but stored scenarios may have it.
    pub(super) allowed_lock_waits: Vec<String>,
    /// The command line that a crash test interrupts.
    pub(super) workload: Option<String>,
    /// The command line that runs after each crash, with the workload's output as its input.
    pub(super) check: Option<String>,
    /// The host name, by default `n0` for the first node, `n1` for the second, and so on.
    pub(super) host: Option<String>,
    /// Directories in which to look for the server, before those of `PATH`. They may contain `*`.
    pub(super) path: Vec<String>,
    /// The package to recommend if the server is not installed.
    pub(super) package: Option<String>,
    /// Additional host files and directories that the node can read.
    pub(super) image: Vec<String>,
    /// The model of the disk, by default `ext4-strict` for a crash test and otherwise `ext4`.
    pub(super) fsync: Option<FsyncSemantics>,
    /// Whether the last block of each file is full, so that a full disk refuses any append. Seeds take the values in turn.
    pub(super) full_blocks: Vec<bool>,
    /// Whether to add system calls to the trace.
    pub(super) strace: bool,
    /// Where threads can be paused between system calls.
    #[serde(deserialize_with = "crate::common::pause_mode::parse")]
    pub(super) pauses: sim_os::PauseMode,
    pub(super) pause_only: crate::common::pause_list::PauseList,
    /// The most `write` requests of a run that ask the client for a large value.
    pub(super) large_values: u32,
    /// Where the relative paths of the other settings start.
    #[serde(skip, default = "StartFolders::current")]
    pub(super) folders: StartFolders,
}

impl Config {
    pub(super) const fn has_sdk(&self) -> bool {
        matches!(self.antithesis, Some(true))
    }

    /// Projects and test commands can use an SDK without saying so.
    pub(super) fn listens_to_sdks(&self) -> bool {
        self.antithesis.unwrap_or_else(|| self.compose.is_some() || !self.tests.is_empty())
    }

    /// Whether a line that stays in a program's buffer could change the verdict.
    pub(super) const fn needs_every_line(&self) -> bool {
        self.workload.is_some() || self.test.is_some() || self.checks_log()
    }

    pub(super) fn has_tests(&self) -> bool {
        self.test.is_some() || !self.tests.is_empty()
    }

    pub(super) const fn checks_log(&self) -> bool {
        self.done.is_some() || self.progress.is_some() || !self.forbid.is_empty()
    }

    /// Returns each action, and how long it can keep the server from running.
    pub(super) fn longest_outages(&self) -> impl Iterator<Item = (Name, &ActionConfig, Duration)> {
        // The compose files are only read if an action depends on them.
        let is_needed = self.actions.values().any(|it| it.restart.is_some() && it.grace.is_none());
        let period = is_needed.then(|| super::node::stop_grace_period(self)).flatten();
        self.actions.iter().map(move |(name, it)| (*name, it, it.longest_outage(period)))
    }

    /// Returns how long an action, a crash test's check and the restart of a container can keep a correct node from being ready.
    pub(super) fn longest_wait(&self) -> Duration {
        let outage = self.longest_outages().map(|(_, _, outage)| outage).max();
        let check = if self.check.is_some() { CHECK_LIMIT } else { Duration::ZERO };
        let restart = if self.compose.is_some() { PROJECT_RECOVERY } else { Duration::ZERO };
        outage.unwrap_or_default().saturating_add(check + restart)
    }
}

/// The value of `compose`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum ComposeFiles {
    /// One path. As in Compose, a default name also stands for the override file beside it.
    Single(String),
    /// A file, followed by those that override it.
    Listed(String, Vec<String>),
}

impl<'de> Deserialize<'de> for ComposeFiles {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct PathOrList;
        impl<'de> Visitor<'de> for PathOrList {
            type Value = ComposeFiles;

            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("the path of a compose file, or a list of such paths")
            }

            fn visit_str<E>(self, path: &str) -> Result<ComposeFiles, E> {
                Ok(ComposeFiles::Single(path.into()))
            }

            fn visit_seq<S: SeqAccess<'de>>(self, mut list: S) -> Result<ComposeFiles, S::Error> {
                let first = list
                    .next_element()?
                    .ok_or_else(|| S::Error::custom("list at least one compose file"))?;
                let others = std::iter::from_fn(|| list.next_element().transpose());
                Ok(ComposeFiles::Listed(first, others.collect::<Result<_, _>>()?))
            }
        }
        deserializer.deserialize_any(PathOrList)
    }
}

/// The value of `start_date`, as the time since the default date.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(super) struct StartDate(pub(super) Duration);

impl StartDate {
    fn parse(text: &str) -> Option<Self> {
        // ISO 8601 also has dates by week and by day of the year, such as `2031-W19-2`.
        let date = time::Date::parse(text, &Iso8601::DATE).ok().filter(|it| it.to_string() == text);
        // A clock counts nanoseconds in 63 bits, which last until 2262.
        let midnight = date.filter(|it| it.year() < 2200)?.midnight().as_utc();
        let since_epoch = u64::try_from(midnight.unix_timestamp_nanos()).ok()?;
        Some(Self(Duration::from_nanos(since_epoch.checked_sub(sim_os::START_DATE)?)))
    }
}

impl<'de> Deserialize<'de> for StartDate {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        const EXPECTED: &str = "a date between 2026-01-01 and 2199-12-31";
        // Only an error from within a visitor has the position of the value.
        struct Date;
        impl Visitor<'_> for Date {
            type Value = StartDate;

            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(EXPECTED)
            }

            fn visit_str<E: serde::de::Error>(self, text: &str) -> Result<StartDate, E> {
                StartDate::parse(text)
                    .ok_or_else(|| E::custom(format!("`start_date` must be {EXPECTED}")))
            }
        }
        deserializer.deserialize_str(Date)
    }
}

/// A test command, which can also be written as just its command line.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields, remote = "Self")]
pub(super) struct TestConfig {
    /// The command line.
    pub(super) run: String,
    /// The service or host on which it runs.
    pub(super) on: Option<String>,
}

impl<'de> Deserialize<'de> for TestConfig {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct LineOrMap;
        impl<'de> Visitor<'de> for LineOrMap {
            type Value = TestConfig;

            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("a command line, or a map with `run` and `on`")
            }

            fn visit_str<E>(self, line: &str) -> Result<TestConfig, E> {
                Ok(TestConfig { run: line.into(), on: None })
            }

            fn visit_map<M: MapAccess<'de>>(self, map: M) -> Result<TestConfig, M::Error> {
                TestConfig::deserialize(MapAccessDeserializer::new(map))
            }
        }
        deserializer.deserialize_any(LineOrMap)
    }
}

/// An entry of `test_schedule`.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ScheduledTest {
    /// The name of the command.
    pub(super) run: String,
    pub(super) at: Option<Duration>,
}

/// The name of an operation or an action.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Name(pub(super) &'static str);

impl<'de> Deserialize<'de> for Name {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Ok(Self(intern(&String::deserialize(deserializer)?)))
    }
}

impl Name {
    /// Whether the name is one word that means nothing else to `sim` or its Python adapter.
    pub(super) fn is_valid(self) -> bool {
        self.0.starts_with(|it: char| it.is_ascii_alphabetic())
            && self.0.chars().all(|it| it.is_ascii_alphanumeric() || it == '_')
            && ![ACTION, "init", "setup", "close", "handle", super::READY, super::EXITED]
                .contains(&self.0)
    }
}

/// Something that an operator does to a node.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(super) struct ActionConfig {
    /// A shell script.
    pub(super) run: Option<String>,
    /// A pattern for files, in one of which a bit is flipped.
    pub(super) damage: Option<String>,
    /// How long the server is frozen.
    pub(super) pause: Option<DelayDistribution>,
    /// How long the server stays down after a graceful shutdown. `run` and `damage` then apply while it is down.
    pub(super) restart: Option<DelayDistribution>,
    /// The signal that asks the server to shut down.
    pub(super) signal: Option<StopSignal>,
    /// How long the shutdown, and then the script, may each take before it is killed.
    pub(super) grace: Option<Duration>,
    /// What the node runs from this restart on.
    pub(super) upgrade: Option<UpgradeConfig>,
}

impl ActionConfig {
    pub(super) fn grace(&self) -> Duration {
        self.grace.unwrap_or(Duration::from_secs(2))
    }

    /// Returns how long the shutdown may take. `period` is the node's own grace period, if it has one.
    pub(super) fn shutdown_grace(&self, period: Option<Duration>) -> Duration {
        self.grace.or(period).unwrap_or_else(|| self.grace())
    }

    pub(super) fn longest_outage(&self, period: Option<Duration>) -> Duration {
        let shutdown = self.shutdown_grace(period);
        let script = if self.run.is_some() { self.grace() } else { Duration::ZERO };
        let restart =
            self.restart.map(|down| down.longest().saturating_add(shutdown).saturating_add(script));
        restart.or_else(|| self.pause.map(DelayDistribution::longest)).unwrap_or_default()
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub(super) enum StopSignal {
    Term,
    Int,
}

impl StopSignal {
    pub(super) const fn number(self) -> i32 {
        match self {
            Self::Term => 15,
            Self::Int => 2,
        }
    }
}

/// Which crashes, kills and restarts get a control run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ControlRuns {
    All,
    /// One in each seed, unless the scenario is a swarm with calm runs and a workload.
    Suspected,
    None,
}

/// The settings that an upgrade replaces.
#[derive(Clone, PartialEq, Eq, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(super) struct UpgradeConfig {
    pub(super) command: Option<String>,
    pub(super) path: Option<Vec<String>>,
}
