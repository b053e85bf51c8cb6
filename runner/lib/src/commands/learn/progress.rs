//! The progress file in a learner's exercise folder.

use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use anyhow::{Context as _, ensure};
use serde::{Deserialize, Serialize};
use sim_core::internal::hash::content;
use sim_text::outputs;
use sim_text::paths::shown;
use sim_text::words::hex;

use super::course::Exercise;
use super::grader::SolutionFailure;
use super::language::Language;

const FILE: &str = ".sim-learn.json";
const SCHEMA: u32 = 1;

/// Records which scenarios a learner has passed, and how many hints have been shown.
#[derive(Serialize, Deserialize)]
pub(super) struct LearnerProgress {
    schema: u32,
    pub(super) exercise: String,
    /// The hash of the most recently tested program.
    pub(super) program: String,
    /// The language and source hash of the most recently tested solution.
    #[serde(default)]
    solution: Option<(Language, String)>,
    /// The scenarios that passed the last time they were run. Each maps to the hash of the program that passed it.
    passed: BTreeMap<String, String>,
    /// The solution's most recent failure, if any. The `hints` field counts the hints that have been shown for this
    /// failure.
    failure: Option<SolutionFailure>,
    hints: usize,
}

impl LearnerProgress {
    pub(super) fn new(exercise: &Exercise) -> Self {
        let (program, passed) = Default::default();
        let exercise = exercise.name.clone();
        Self { schema: SCHEMA, exercise, program, solution: None, passed, failure: None, hints: 0 }
    }

    /// Reads the progress file in a folder. Returns `None` if the folder has no such file.
    pub(super) fn read(folder: &Path) -> anyhow::Result<Option<Self>> {
        let file = folder.join(FILE);
        let cannot = || {
            format!("cannot read {}; delete it to check the solution from the start", shown(&file))
        };
        let text = match fs::read_to_string(&file) {
            Err(error)
                if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) =>
            {
                return Ok(None);
            }
            text => text.with_context(cannot)?,
        };
        let progress: Self = serde_json::from_str(&text).with_context(cannot)?;
        ensure!(
            progress.schema <= SCHEMA,
            "{} was written by a newer version of `sim`: use that version",
            shown(&file)
        );
        Ok(Some(progress))
    }

    pub(super) fn write(&self, folder: &Path) -> anyhow::Result<()> {
        outputs::write(
            &folder.join(FILE),
            "progress",
            &(serde_json::to_string_pretty(self)? + "\n"),
        )
    }

    /// Starts testing the program whose hash is `program`, and returns the scenarios to run. Unsolved scenarios come
    /// first. They are followed by the scenarios that an earlier version of the program passed, which must now be
    /// rechecked.
    pub(super) fn begin<'a>(&mut self, exercise: &'a Exercise, program: String) -> Vec<&'a str> {
        self.program = program;
        let mut open: Vec<&str> = self.open(exercise).collect();
        open.sort_by_key(|name| self.passed.contains_key(*name));
        open
    }

    /// The scenarios that the current program has not passed, from easiest to hardest.
    pub(super) fn open<'a>(&self, exercise: &'a Exercise) -> impl Iterator<Item = &'a str> {
        let all = exercise.scenarios().map(|(name, _)| name);
        all.filter(|name| self.passed.get(*name) != Some(&self.program))
    }

    pub(super) fn pass(&mut self, scenario: &str) {
        self.passed.insert(scenario.into(), self.program.clone());
    }

    pub(super) fn fail(&mut self, failure: &SolutionFailure) {
        self.passed.remove(&failure.scenario);
        let is_like = |last: SolutionFailure| {
            last.scenario == failure.scenario && last.breaks == failure.breaks
        };
        if !self.failure.replace(failure.clone()).is_some_and(is_like) {
            self.hints = 0;
        }
    }

    /// Returns the index of the next hint to show, out of a total of `of` hints. After the last hint, it starts again
    /// from the first.
    pub(super) const fn next_hint(&mut self, of: usize) -> usize {
        let next = self.hints % of;
        self.hints = next + 1;
        next
    }

    /// The number of scenarios that the current program has passed.
    pub(super) fn count(&self, exercise: &Exercise) -> usize {
        exercise.scenarios().count() - self.open(exercise).count()
    }

    /// Returns the number of scenarios that an earlier version of the solution passed, but the current version has not
    /// passed yet.
    pub(super) fn count_earlier(&self, exercise: &Exercise) -> usize {
        self.open(exercise).filter(|name| self.passed.contains_key(*name)).count()
    }

    /// Records the solution being tested. No scenario counts as passed until [`begin`](Self::begin) is called.
    pub(super) fn set_solution(&mut self, language: Language, solution: &[u8]) {
        self.solution = Some((language, hex(content(solution))));
        self.program.clear();
    }

    /// Whether the solution in a folder has changed since it was tested.
    pub(super) fn is_outdated(&self, folder: &Path) -> bool {
        self.solution.as_ref().is_some_and(|(language, hash)| {
            let now = fs::read(folder.join(language.solution()));
            !now.is_ok_and(|now| hex(content(&now[..])) == *hash)
        })
    }
}
