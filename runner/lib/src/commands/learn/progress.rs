//! The file in which a learner's folder keeps its progress.

use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use anyhow::{Context as _, ensure};
use serde::{Deserialize, Serialize};

use super::course::Exercise;
use super::judge::Failure;
use sim_text::files;
use sim_text::paths::shown;

const FILE: &str = ".sim-learn.json";
const SCHEMA: u32 = 1;

#[derive(Serialize, Deserialize)]
pub(super) struct Progress {
    schema: u32,
    pub(super) exercise: String,
    /// The hash of the program that was judged last.
    pub(super) program: String,
    /// The scenarios that have not failed since they passed, each with the hash of the program that passed.
    passed: BTreeMap<String, String>,
    /// The last failure, and the number of hints that were given on it.
    failure: Option<Failure>,
    hints: usize,
}

impl Progress {
    pub(super) fn new(exercise: &Exercise) -> Self {
        let (program, passed) = Default::default();
        let exercise = exercise.name.clone();
        Self { schema: SCHEMA, exercise, program, passed, failure: None, hints: 0 }
    }

    /// The progress in a folder; `None` if that is not the folder of an exercise.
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
        files::place_text(&folder.join(FILE), &(serde_json::to_string_pretty(self)? + "\n"))
    }

    /// Begins to judge the program with this hash. Returns its open scenarios: first those that the learner works on, and
    /// then those that an earlier program passed, which a change may have broken.
    pub(super) fn begin<'a>(&mut self, exercise: &'a Exercise, program: String) -> Vec<&'a str> {
        self.program = program;
        let mut open: Vec<&str> = self.open(exercise).collect();
        open.sort_by_key(|name| self.passed.contains_key(*name));
        open
    }

    /// The scenarios that the present program has not passed, from easy to hard.
    pub(super) fn open<'a>(&self, exercise: &'a Exercise) -> impl Iterator<Item = &'a str> {
        let all = exercise.scenarios().map(|(name, _)| name);
        all.filter(|name| self.passed.get(*name) != Some(&self.program))
    }

    pub(super) fn pass(&mut self, scenario: &str) {
        self.passed.insert(scenario.into(), self.program.clone());
    }

    pub(super) fn fail(&mut self, failure: &Failure) {
        self.passed.remove(&failure.scenario);
        let is_like =
            |last: Failure| last.scenario == failure.scenario && last.breaks == failure.breaks;
        if !self.failure.replace(failure.clone()).is_some_and(is_like) {
            self.hints = 0;
        }
    }

    /// The number of the next hint, from zero. After the last one, they begin again.
    pub(super) const fn next_hint(&mut self, of: usize) -> usize {
        let next = self.hints % of;
        self.hints = next + 1;
        next
    }

    /// The number of passed scenarios. It is that of all only if one program has passed them all.
    pub(super) fn count(&self, exercise: &Exercise) -> usize {
        let programs = || exercise.scenarios().map(|(name, _)| self.passed.get(name));
        if programs().all(|program| program.is_some()) {
            return programs().filter(|program| *program == Some(&self.program)).count();
        }
        programs().flatten().count()
    }
}
