//! The result of a sweep (one scenario run on many seeds), from which all report formats are generated.

pub mod cell_report;
pub mod default_limit;
pub mod facts;
mod fault_counts;
pub mod fault_table;
pub mod figures;
pub mod format;
mod github;
pub mod grid;
pub mod html;
pub mod human;
pub mod json;
mod junit;
mod markdown;
pub mod no_effect;
pub mod no_result;
pub mod plot;
pub mod scenario_report;
pub mod service;
pub mod suite;
mod untested;

use std::path::{Path, PathBuf};

use sim_core::Duration;
use sim_run::files::file_parts::ScenarioIdentity;
use sim_run::scenario::RunnableScenario;
use sim_scenario::ScenarioSource;
use sim_search::conclusion::{Conclusion, DeterminismResult, interim_verdict};
use sim_search::verdict::Verdict;
use sim_search::verdict::summary::SweepSummary;
use sim_text::paths;

use crate::invocation::CommandPrefix;

/// The results of running one scenario on a range of seeds.
pub struct SweepReport<'a> {
    /// The path of the scenario file, as the user typed it.
    pub path: &'a str,
    /// The scenario's name.
    pub name: &'a str,
    /// The scenario's YAML source, with the command-line overrides applied.
    pub text: &'a str,
    /// The overrides, as `key=value`.
    pub overrides: &'a [String],
    /// The protocol's name.
    pub protocol: &'static str,
    /// The description of the scenario.
    pub about: &'a str,
    /// The scenario, ready to run.
    pub prepared: &'a RunnableScenario,
    /// The aggregated results of all runs.
    pub summary: &'a SweepSummary,
    /// The result of running seeds twice, if the user asked for that or two runs differ.
    pub determinism: Option<DeterminismResult>,
    /// The verdict, with its reasons.
    pub verdict: Verdict,
}

impl<'a> SweepReport<'a> {
    /// Creates the report of a finished sweep. `path` is the scenario's path as the user typed it.
    pub fn new(
        path: &'a str,
        source: &'a ScenarioSource,
        scenario: &'a RunnableScenario,
        conclusion: &'a Conclusion,
    ) -> Self {
        let (source, scenario) = conclusion.scenario((source, scenario));
        let (verdict, determinism) = (conclusion.verdict.clone(), conclusion.determinism.clone());
        Self { verdict, determinism, ..Self::interim(path, source, scenario, &conclusion.summary) }
    }

    /// Creates the report of a sweep that is still running.
    pub fn interim(
        path: &'a str,
        source: &'a ScenarioSource,
        scenario: &'a RunnableScenario,
        summary: &'a SweepSummary,
    ) -> Self {
        Self {
            path,
            name: &source.name,
            text: &source.text,
            overrides: &source.overrides,
            protocol: scenario.metadata.name,
            about: &scenario.settings().about,
            prepared: scenario,
            summary,
            determinism: None,
            verdict: interim_verdict(summary),
        }
    }

    /// Returns this report without its final verdict.
    pub fn unfinished(&self) -> Self {
        Self { verdict: interim_verdict(self.summary), determinism: None, ..*self }
    }

    /// Returns the information that identifies the scenario in result files.
    pub fn scenario(&self) -> ScenarioIdentity {
        ScenarioIdentity {
            name: self.name.into(),
            path: paths::anywhere(Path::new(self.path)),
            protocol: self.protocol.into(),
            about: self.about.into(),
            overrides: self.overrides.to_vec(),
        }
    }

    /// Returns a replay command that also works on other machines. The command assumes that the program is installed and
    /// that the scenario is at the same relative path.
    pub fn replay_anywhere(&self, seed: u64) -> String {
        let path = paths::anywhere(Path::new(self.path));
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
