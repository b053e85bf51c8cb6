//! Finds and runs a test's saved regressions.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use sim_record::run::scenario::prepared::PreparedScenario;
use sim_scenario::{ScenarioSource, files_below};
use sim_search::budget::TimeBudget;
use sim_search::conclusion::{DerivedScenario, Sweep, VariationPolicy};
use sim_text::outputs;

use super::session::{FailingSeed, TestResult, TestSession, require_pass};
use super::{TestError, TestErrorKind, orphans};
use crate::commands::variations;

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

    pub(super) fn run_regressions(&self, paths: &[PathBuf]) -> Result<(), TestError> {
        if self.test.regressions.is_none() {
            orphans::warn_once(&self.location.regressions);
        }
        for path in paths {
            self.run_regression(path).map_err(|error| in_regression(error, path.clone()))?;
        }
        Ok(())
    }

    fn run_regression(&self, path: &Path) -> Result<(), TestError> {
        let catalogue = &self.test.catalogue;
        // A test has only one protocol, so another name in the file is a former name of the node's type.
        let source =
            catalogue.read(path)?.with_overrides(&[format!("protocol={}", self.test.protocol)])?;
        let source = ScenarioSource { overrides: Vec::new(), ..source };
        let scenario = variations::prepare(catalogue, &source, true)?;
        let variations = VariationPolicy::WrittenOrSeeds(SEEDS_OF_OLDER_FILES);
        let run = |sweep: &Sweep<'_>| sweep.run_and_conclude(TimeBudget::new(None));
        match self.sweep((&source, &*scenario), scenario.seeds(), variations, run)? {
            TestResult::Violated(failure) => {
                Err(self.diagnose_regression(&source, &*scenario, failure))
            }
            TestResult::VariationViolated(variation, failure) => {
                Err(self.diagnose_variation(&variation, failure))
            }
            TestResult::Finished { verdict, .. } => require_pass(&source, &verdict),
        }
    }

    pub(super) fn diagnose_variation(
        &self,
        variation: &DerivedScenario,
        failure: FailingSeed,
    ) -> TestError {
        let mut error = self.diagnose_saved(&variation.source, &*variation.scenario, failure);
        error.report += "\n\nThe saved run itself no longer fails. This run is a variation of it.";
        error
    }

    /// Reports a regression whose own seed fails. If its shrinking was cut short, `SIM_SHRINK_BUDGET` resumes it.
    fn diagnose_regression(
        &self,
        source: &ScenarioSource,
        scenario: &dyn PreparedScenario,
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

fn in_regression(error: TestError, path: PathBuf) -> TestError {
    let report = format!(
        "{}\n\nThis is a saved regression. Delete its file if it no longer applies, for example\n\
         because the protocol does not claim to tolerate its faults.",
        error.report
    );
    TestError { report, regression: error.regression.or(Some(path)), ..error }
}
