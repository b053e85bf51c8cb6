//! Finds and runs a test's saved regressions.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use sim_run::scenario::RunnableScenario;
use sim_scenario::{ScenarioSource, files_below};
use sim_search::budget::TimeBudget;
use sim_search::conclusion::{DerivedScenario, Sweep, VariationPolicy};
use sim_text::outputs;
use sim_text::words::{WIDTH, wrapped};

use super::session::{Configuration, FailingSeed, TestResult, TestSession, require_pass};
use super::{TestError, TestErrorKind, orphans};
use crate::input::variations;

/// The number of further seeds for a file without a `regression` section.
const SEEDS_OF_OLDER_FILES: u32 = 200;

impl TestSession<'_> {
    pub(super) fn saved_regressions(&self) -> Result<Vec<PathBuf>, TestError> {
        let folder = &self.location.regressions;
        files_below(folder).or_else(|error| match error.kind() {
            ErrorKind::NotFound | ErrorKind::NotADirectory => Ok(Vec::new()),
            _ => {
                let report = format!("cannot read {}: {error}", folder.display());
                Err(TestError::new(TestErrorKind::InvalidInput, report))
            }
        })
    }

    /// Runs the regressions at `paths`. `own` are the scenarios that the test would sweep afterwards.
    pub(super) fn run_regressions(
        &self,
        paths: &[PathBuf],
        own: &[Configuration],
    ) -> Result<(), TestError> {
        if self.test.regressions.is_none() {
            orphans::warn_once(&self.location.regressions);
        }
        for path in paths {
            self.run_regression(path, own).map_err(|error| in_regression(error, path.clone()))?;
        }
        Ok(())
    }

    fn run_regression(&self, path: &Path, own: &[Configuration]) -> Result<(), TestError> {
        let catalogue = &self.test.catalogue;
        // A test has only one protocol, so another name in the file is a former name of the node's type.
        let source =
            catalogue.read(path)?.with_overrides(&[format!("protocol={}", self.test.protocol)])?;
        let source = catalogue.migrated(ScenarioSource { overrides: Vec::new(), ..source })?;
        let scenario = variations::prepare(catalogue, &source, true)?;
        let variations = VariationPolicy::WrittenOrSeeds(SEEDS_OF_OLDER_FILES);
        let run = |sweep: &Sweep<'_>| sweep.run_and_conclude(TimeBudget::new(None));
        // The advice comes first, because a diagnosis may use up the time.
        let advice = |failing: &RunnableScenario, failure: FailingSeed| {
            outdated_limit(&scenario, own, failure.property)
                .or_else(|| Some(self.default_limit_advice(&own.first()?.1, failing, failure)))
        };
        let (advice, mut error) =
            match self.sweep((&source, &scenario), scenario.seeds(), variations, run)? {
                TestResult::Violated(failure) => (
                    advice(&scenario, failure),
                    self.diagnose_regression(&source, &scenario, failure),
                ),
                TestResult::VariationViolated(variation, failure) => (
                    advice(&variation.scenario, failure),
                    self.diagnose_variation(&variation, failure),
                ),
                TestResult::Finished { verdict, .. } => return require_pass(&source, &verdict),
            };
        error.add_paragraph(&advice.unwrap_or_default());
        Err(error)
    }

    pub(super) fn diagnose_variation(
        &self,
        variation: &DerivedScenario,
        failure: FailingSeed,
    ) -> TestError {
        let mut error = self.diagnose_saved(&variation.source, &variation.scenario, failure);
        error.report += "\n\nThe saved run itself no longer fails. This run is a variation of it.";
        error
    }

    /// Reports a regression whose own seed fails. If its shrinking was cut short, `SIM_SHRINK_BUDGET` resumes it.
    fn diagnose_regression(
        &self,
        source: &ScenarioSource,
        scenario: &RunnableScenario,
        failure: FailingSeed,
    ) -> TestError {
        let is_unfinished = scenario.regression().is_some_and(|it| it.stopped_early);
        if !is_unfinished || !self.variables.has_shrink_budget {
            return self.diagnose_saved(source, scenario, failure);
        }
        let mut error = self.diagnose_new(source, scenario, failure);
        if error.regression().is_some_and(|new| !outputs::is_same_file(new, &source.path)) {
            let backup = self.location.outputs.join(source.path.file_name().unwrap_or_default());
            let moved = outputs::create(&backup, &source.text)
                .and_then(|()| Ok(fs::remove_file(&source.path)?));
            error.report += &match moved {
                Ok(()) => format!(
                    "\nThe regression that it replaces has moved to:\n  {}",
                    backup.display()
                ),
                Err(why) => format!("\nerror: cannot remove {}: {why:#}", source.path.display()),
            };
        }
        error
    }
}

/// Says so if a regression has a shorter time limit for `property` than the test has now.
///
/// A regression keeps the limit with which it was found. It counts from the last fault, which may precede the end of a
/// swarm's chaos phase, so a limit that is longer than the test's own is no sign of a change.
fn outdated_limit(
    regression: &RunnableScenario,
    own: &[Configuration],
    property: &str,
) -> Option<Vec<String>> {
    let limit = |scenario: &RunnableScenario| {
        let mut limits = scenario.expectations().eventually.into_iter();
        limits.find(|(name, _)| *name == property).map(|(_, limit)| limit)
    };
    let declared = own.iter().filter_map(|(_, scenario)| limit(scenario)).min();
    let (saved, declared) =
        limit(regression).zip(declared).filter(|(saved, declared)| saved < declared)?;
    let sentence = format!(
        "This regression gives {property} {saved}, but the test now allows {declared}, so delete its file \
         and let the test search again."
    );
    Some(wrapped(&sentence, WIDTH))
}

fn in_regression(error: TestError, path: PathBuf) -> TestError {
    let report = format!(
        "{}\n\nThis is a saved regression. Delete its file if it no longer applies, for example\n\
         because the protocol does not claim to tolerate its faults.",
        error.report
    );
    TestError { report, regression: error.regression.or(Some(path)), ..error }
}
