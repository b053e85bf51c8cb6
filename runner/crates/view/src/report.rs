//! The result of a sweep (one scenario run on many seeds), from which all report formats are generated.

mod fault_counts;
pub mod figures;
pub mod format;
mod github;
pub mod grid;
pub mod html;
pub mod human;
pub mod json;
mod junit;
mod markdown;
pub mod no_result;
pub mod plot;
pub mod scenario_report;
pub mod service;
pub mod suite;
mod tally;
mod untested;
mod verdict;

use std::path::{Path, PathBuf};

use sim_core::Duration;

pub use self::verdict::{FinalVerdict, VerdictKind};
use crate::invocation::CommandPrefix;
use sim_record::file_parts::ScenarioIdentity;
use sim_record::run::prepared::PreparedScenario;
use sim_record::summary::SweepSummary;
use sim_scenario::{ScenarioSource, path_under};
use sim_search::determinism::{RunDivergence, parting};
use sim_text::paths;

/// The results of running one scenario on a range of seeds.
pub struct SweepReport<'a> {
    /// The path of the scenario file, as the user typed it.
    pub path: &'a str,
    /// The scenario's name.
    pub name: &'a str,
    /// The identifier of the scenario's file. It differs from `name` for a cell of a matrix.
    pub identifier: &'a str,
    /// The scenario's YAML source, with the command-line overrides applied.
    pub text: &'a str,
    /// The overrides, as `key=value`.
    pub overrides: &'a [String],
    /// The protocol's name.
    pub protocol: &'static str,
    /// The description of the scenario.
    pub about: &'a str,
    /// The scenario, ready to run.
    pub prepared: &'a dyn PreparedScenario,
    /// The aggregated results of all runs.
    pub summary: &'a SweepSummary,
    /// The result of the determinism check, or `None` if the check was not requested. The check runs seeds twice and
    /// compares the two runs.
    pub determinism: Option<DeterminismResult>,
    /// The verdict, with its reasons.
    pub ending: FinalVerdict,
}

impl<'a> SweepReport<'a> {
    /// Creates a report without a determinism check. `path` is the scenario's path as the user typed it.
    pub fn new(
        path: &'a str,
        source: &'a ScenarioSource,
        scenario: &'a dyn PreparedScenario,
        summary: &'a SweepSummary,
    ) -> Self {
        let ending = FinalVerdict::of(summary, None, false);
        Self {
            path,
            name: &source.name,
            identifier: &source.name,
            text: &source.text,
            overrides: &source.overrides,
            protocol: scenario.protocol(),
            about: scenario.about(),
            prepared: scenario,
            summary,
            determinism: None,
            ending,
        }
    }

    /// An interim report for a sweep that is still running.
    pub fn unfinished(&self) -> Self {
        Self { ending: FinalVerdict::of(self.summary, None, true), determinism: None, ..*self }
    }

    /// Returns the information that identifies the scenario in result files.
    pub fn scenario(&self) -> ScenarioIdentity {
        ScenarioIdentity {
            name: self.name.into(),
            path: self.stable_path(),
            protocol: self.protocol.into(),
            about: self.about.into(),
            overrides: self.overrides.to_vec(),
        }
    }

    /// The path for result files, which stays the same on other machines and when the scenario is renamed.
    fn stable_path(&self) -> String {
        paths::anywhere(&path_under(Path::new(self.path), self.identifier))
    }

    /// Returns a replay command that also works on other machines. The command assumes that the program is installed and
    /// that the scenario is at the same relative path.
    pub fn replay_anywhere(&self, seed: u64) -> String {
        let path = self.stable_path();
        CommandPrefix::installed().replay(&path, seed, self.overrides)
    }
}

/// The machine-dependent details of a sweep, which are kept out of `summary.json`.
pub struct ExecutionDetails<'a> {
    /// The elapsed wall-clock time.
    pub elapsed: Duration,
    /// The number of threads.
    pub jobs: usize,
    /// The command that started `sim`, used to print commands that the user can copy.
    pub invocation: &'a CommandPrefix,
    /// The result files, or `None` if they could not be written.
    pub results: Option<SavedResults>,
}

/// The contents of a scenario's results folder after a sweep.
pub struct SavedResults {
    /// The folder that contains `summary.json`.
    pub folder: PathBuf,
    /// The number of failures that this sweep saved.
    pub failures: usize,
    /// The number of failures that remain from earlier sweeps.
    pub earlier_failures: usize,
}

impl SavedResults {
    /// The subfolder for the failures of the latest sweep.
    pub const FAILURES: &str = "failures";
    /// The subfolder for the failures of earlier sweeps.
    pub const EARLIER_FAILURES: &str = "earlier-failures";
}

impl ExecutionDetails<'_> {
    /// The command line that applies `command`, such as `explain`, to a seed on this machine.
    pub(crate) fn command(&self, command: &str, report: &SweepReport<'_>, seed: u64) -> String {
        self.invocation.line(command, report.path, &[format!("--seed {seed}")], report.overrides)
    }

    /// The command that replays a seed on this machine.
    pub(crate) fn replay(&self, report: &SweepReport<'_>, seed: u64) -> String {
        self.invocation.replay(report.path, seed, report.overrides)
    }
}

/// The result of checking determinism by running seeds twice.
#[derive(Clone, Debug)]
pub struct DeterminismResult {
    /// The number of seeds that ran twice.
    pub seeds: u64,
    /// The first seed whose two runs differ.
    pub difference: Option<NondeterministicSeed>,
}

/// A seed that produced two different runs, which shows that the protocol is not deterministic.
#[derive(Clone, Debug)]
pub struct NondeterministicSeed {
    /// The nondeterministic seed.
    pub seed: u64,
    /// The first event at which the runs differ, or `None` if the difference could not be reproduced.
    pub parting: Option<RunDivergence>,
}

impl NondeterministicSeed {
    /// Explains why two runs of a Linux program can differ although all of its system calls are simulated.
    pub const PROCESSOR_HINT: &str = "The processor is a possible cause: sim cannot always intercept the \
        instructions `rdrand`, `rdseed` and `cpuid`. It misses those in generated code.";

    /// Runs the scenario again with the same seed. If the new run's fingerprint differs from `fingerprint`, returns a
    /// description of the difference.
    pub fn on_repetition(
        scenario: &dyn PreparedScenario,
        seed: u64,
        fingerprint: u64,
    ) -> Option<Self> {
        let is_same = scenario.worker().run(seed).fingerprint == fingerprint;
        (!is_same).then(|| Self { seed, parting: parting(scenario, seed) })
    }
}
