//! Saves the first failure of each property while its sweep is still running.
//!
//! A failing seed runs again to be checked for determinism, and once more to be recorded. With real programs, that and the other
//! seeds can take minutes, and a process that is killed meanwhile would leave nothing. The early file has no recording, so the
//! finished sweep replaces it.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::path::PathBuf;

use sim_core::Duration;
use sim_run::process::signals;
use sim_run::process::stopwatch::Stopwatch;
use sim_search::verdict::summary::{Failure, SweepSummary};
use sim_text::paths;
use sim_view::report::SweepReport;

use super::failures::FailureStore;
use super::{ResultsFolder, failure_name, json, read_report, recorded_failure, write_summary};

/// A sweep that ends sooner than this only needs its report, unless it runs Linux programs.
const QUICK_SWEEP: Duration = Duration::from_secs(2);

/// The failures that a sweep has announced so far.
pub(crate) struct FirstFailures {
    properties: RefCell<BTreeSet<&'static str>>,
    /// The files that have no recording.
    provisional: RefCell<BTreeSet<PathBuf>>,
    is_saving: bool,
    delay: Duration,
    clock: Stopwatch,
}

impl FirstFailures {
    pub(crate) fn new(max_failures: usize, runs_natively: bool) -> Self {
        Self {
            properties: RefCell::default(),
            provisional: RefCell::default(),
            is_saving: max_failures > 0,
            delay: if runs_natively { Duration::ZERO } else { QUICK_SWEEP },
            clock: Stopwatch::start(),
        }
    }

    /// Measures the delay with the clock of a longer task, of which this sweep is a part.
    pub(crate) fn counting_from(self, clock: Stopwatch) -> Self {
        Self { clock, ..self }
    }

    /// Whether [`save`](Self::save) has anything to do.
    pub(crate) fn are_due(&self, summary: &SweepSummary) -> bool {
        !self.unannounced(summary).is_empty() && self.clock.elapsed() >= self.delay
    }

    /// Saves the new failures, and returns the text that announces them. An error is left for the finished sweep to report.
    pub(crate) fn save(&self, results: &ResultsFolder, report: &SweepReport<'_>) -> String {
        let mut lines = Vec::new();
        for (property, failure) in self.unannounced(report.summary) {
            self.properties.borrow_mut().insert(property);
            lines.push(format!("seed {} has violated {property}", failure.seed));
            let file = self.is_saving.then(|| self.save_one(results, report, property, failure));
            lines.extend(file.and_then(Result::ok).map(|it| format!("  {}", paths::shown(&it))));
        }
        lines.join("\n")
    }

    pub(crate) fn provisional_files(&self) -> BTreeSet<PathBuf> {
        self.provisional.borrow().clone()
    }

    fn unannounced<'a>(&self, summary: &'a SweepSummary) -> Vec<(&'static str, &'a Failure)> {
        let new = summary.failures.iter().filter(|(property, _)| {
            !self.properties.borrow().contains(*property) && !summary.is_lesson(property)
        });
        new.filter_map(|(property, seeds)| Some((*property, seeds.lowest.first()?))).collect()
    }

    fn save_one(
        &self,
        results: &ResultsFolder,
        report: &SweepReport<'_>,
        property: &str,
        failure: &Failure,
    ) -> anyhow::Result<PathBuf> {
        let folder = results.claim()?;
        let mut store = FailureStore::lock(&folder, results)?;
        let _writes = signals::begin_writing_results();
        write_summary(&folder, report)?;
        let name = failure_name(property, failure);
        let file = store.path(&name);
        let contents = recorded_failure::unrecorded(report, property, failure, &file);
        let new = serde_json::to_value(&contents)?;
        // An earlier sweep may have saved the same run, and its recording too.
        let is_same =
            |old: serde_json::Value| ["violation", "text"].iter().all(|it| old[it] == new[it]);
        if !read_report(&file).is_some_and(is_same) {
            store.save(&name, &json(&contents)?)?;
            self.provisional.borrow_mut().insert(file.clone());
        }
        Ok(file)
    }
}
