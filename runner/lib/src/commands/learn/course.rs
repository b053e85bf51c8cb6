//! Loads exercises. Each is a folder with a task description, scenarios, reference solutions and known mistakes.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail, ensure};
use serde::Deserialize;
use sim_scenario::{ScenarioSource, files_below};
use sim_text::paths::shown;
use sim_text::suggest::did_you_mean;

use super::language::Language;
use crate::assets::{Assets, Files};

fn below(files: &Files, folder: &str) -> Files {
    let inner = |(path, text): (&String, &String)| {
        Some((path.strip_prefix(folder)?.strip_prefix('/')?.to_owned(), text.clone()))
    };
    files.iter().filter_map(inner).collect()
}

/// The name of the manifest file that identifies a folder as an exercise.
const MANIFEST: &str = "exercise.yaml";

/// The file that describes the task.
pub(super) const TEXT: &str = "README.md";

/// A list of exercises, in the recommended order.
pub(super) struct Course(Vec<Exercise>);

impl Course {
    /// Loads the exercises from `folder`, or the built-in exercises if no folder is given.
    pub(super) fn open(assets: &Assets, folder: Option<&Path>) -> anyhow::Result<Self> {
        let [built_in, libraries] = assets.course.context(
            "this build has no exercises because it cannot run programs: rebuild it with the \
             `programs` feature, which `--no-default-features` disables",
        )?;
        let files = folder.map_or_else(|| Ok(built_in()), read)?;
        let folder = folder.unwrap_or_else(|| Path::new(""));
        let names = files.keys().filter_map(|path| path.strip_suffix(MANIFEST)?.strip_suffix('/'));
        let exercise =
            |name: &str| Exercise::new(name, folder.join(name), below(&files, name), libraries);
        let mut exercises = names.map(exercise).collect::<anyhow::Result<Vec<_>>>()?;
        ensure!(
            !exercises.is_empty(),
            "{} contains no exercises: each exercise is a subfolder with a file named {MANIFEST}",
            shown(folder)
        );
        exercises.sort_by_key(|exercise| exercise.manifest.order);
        Ok(Self(exercises))
    }

    pub(super) fn exercises(&self) -> &[Exercise] {
        &self.0
    }

    pub(super) fn find(&self, name: &str) -> anyhow::Result<&Exercise> {
        // Shell completion adds a trailing slash to folder names.
        let name = name.trim_end_matches(['/', '\\']);
        self.0.iter().find(|exercise| exercise.name == name).with_context(|| {
            let known = self.0.iter().map(|exercise| exercise.name.as_str());
            let help = did_you_mean(name, known, "The exercises are");
            format!("unknown exercise `{name}`: {help}")
        })
    }
}

/// Reads the files of every exercise in a course folder.
fn read(course: &Path) -> anyhow::Result<Files> {
    let mut files = Files::new();
    let cannot = || format!("cannot read the course {}", shown(course));
    for entry in fs::read_dir(course).with_context(cannot)? {
        let folder = entry.with_context(cannot)?.path();
        if !folder.join(MANIFEST).is_file() {
            continue;
        }
        let others = Language::ALL.map(reference).into_iter().chain([TEXT.into()]);
        let others = others.map(|name| folder.join(name)).filter(|file| file.is_file());
        for file in files_below(&folder).with_context(cannot)?.into_iter().chain(others) {
            let parts: Vec<_> =
                file.strip_prefix(course)?.iter().map(|part| part.to_string_lossy()).collect();
            files.insert(parts.join("/"), ScenarioSource::read(&file)?.text.replace("\r\n", "\n"));
        }
    }
    Ok(files)
}

fn reference(language: Language) -> String {
    format!("reference.{}", language.extension())
}

pub(super) struct Exercise {
    pub(super) name: String,
    folder: PathBuf,
    files: Files,
    libraries: fn() -> Files,
    pub(super) manifest: ExerciseManifest,
}

/// The contents of `exercise.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ExerciseManifest {
    #[serde(default)]
    order: u32,
    /// The name of the mistake that is planted in the starter code for learners to find. If unset, learners start from
    /// a skeleton that they have to complete.
    begins_with: Option<String>,
    /// An explanation of each property in terms of this exercise.
    #[serde(default)]
    pub(super) promises: BTreeMap<String, String>,
    #[serde(default)]
    pub(super) mistakes: Vec<WrongSolution>,
}

/// A known wrong solution. It lists the edits that introduce the mistake into the reference solution, and describes the
/// failure that is expected as a result.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WrongSolution {
    pub(super) name: String,
    pub(super) about: String,
    pub(super) fails: Vec<String>,
    pub(super) breaks: Vec<String>,
    /// A substring of the expected violation message.
    #[serde(default)]
    pub(super) says: String,
    /// The edits for each language. Each edit is a pair: a snippet of the reference solution, and the text that
    /// replaces it.
    pub(super) edits: BTreeMap<Language, Vec<[String; 2]>>,
}

/// `BEGIN` and `END` mark the parts of a reference solution that learners must write themselves. These parts are left
/// out of the starter code.
const BEGIN: &str = "BEGIN SOLUTION";
const END: &str = "END SOLUTION";

impl Exercise {
    fn new(
        name: &str,
        folder: PathBuf,
        files: Files,
        libraries: fn() -> Files,
    ) -> anyhow::Result<Self> {
        let place = shown(&folder.join(MANIFEST));
        let manifest = ScenarioSource::new(folder.join(MANIFEST), files[MANIFEST].clone())
            .read_as("exercise")?;
        let exercise = Self { name: name.into(), folder, files, libraries, manifest };
        let lacks = |what: &str| format!("{} is missing {what}", shown(&exercise.folder));
        ensure!(exercise.files.contains_key(TEXT), lacks("README.md, which describes the task"));
        ensure!(
            exercise.scenarios().next().is_some(),
            lacks("a scenario, such as scenarios/1-NAME.yaml")
        );
        ensure!(exercise.languages().next().is_some(), lacks("reference.rs, .go or .py"));
        let ExerciseManifest { begins_with, mistakes, .. } = &exercise.manifest;
        let scenarios = || exercise.scenarios().map(|(name, _)| name);
        for WrongSolution { name, fails, .. } in mistakes {
            if let Some(fails) = fails.iter().find(|name| !scenarios().any(|known| known == *name))
            {
                let help =
                    did_you_mean(fails, scenarios().collect::<Vec<_>>(), "The scenarios are");
                bail!(
                    "{place}: the mistake {name} lists `{fails}` under `fails`, but there is no \
                     such scenario: {help}"
                );
            }
        }
        if let Some(name) = begins_with.as_ref().filter(|_| exercise.planted().is_none()) {
            let known = mistakes.iter().map(|mistake| mistake.name.as_str());
            let help = did_you_mean(name, known, "The mistakes are");
            bail!("{place}: `begins_with` must name one of the mistakes: {help}");
        }
        Ok(exercise)
    }

    /// The support files that a solution in this language is built with.
    pub(super) fn library(&self, language: Language) -> Files {
        below(&(self.libraries)(), language.name())
    }

    pub(super) fn text(&self) -> &str {
        &self.files[TEXT]
    }

    /// The heading of the task description.
    pub(super) fn title(&self) -> &str {
        self.text().lines().next().unwrap_or_default().trim_start_matches('#').trim()
    }

    pub(super) fn kind(&self) -> &'static str {
        if self.planted().is_some() { "find the bug" } else { "implement" }
    }

    /// Returns the mistake that is planted in the starter code for learners to find, if any.
    pub(super) fn planted(&self) -> Option<&WrongSolution> {
        let name = self.manifest.begins_with.as_ref()?;
        self.manifest.mistakes.iter().find(|mistake| mistake.name == *name)
    }

    /// Returns the name and source text of each scenario, sorted by name. The names are numbered, so this orders the
    /// scenarios from easiest to hardest.
    pub(super) fn scenarios(&self) -> impl Iterator<Item = (&str, &str)> {
        self.files.iter().filter_map(|(path, text)| {
            Some((path.strip_prefix("scenarios/")?.strip_suffix(".yaml")?, text.as_str()))
        })
    }

    /// Returns the scenarios as the course provides them, ignoring any edits that the learner has made to their own
    /// copies.
    pub(super) fn sources(&self) -> impl Iterator<Item = (&str, ScenarioSource)> {
        self.scenarios()
            .map(|(name, text)| (name, ScenarioSource::new(self.folder.join(file_of(name)), text)))
    }

    pub(super) fn languages(&self) -> impl Iterator<Item = Language> {
        Language::ALL.into_iter().filter(|language| self.files.contains_key(&reference(*language)))
    }

    pub(super) fn reference(&self, language: Language) -> anyhow::Result<&str> {
        let known = self.languages().map(Language::name).collect::<Vec<_>>().join(" or ");
        let text = self.files.get(&reference(language)).map(String::as_str);
        text.with_context(|| {
            format!("{} is not available in {}: choose {known}", self.name, language.name())
        })
    }

    /// The starter code for a learner.
    pub(super) fn skeleton(&self, language: Language) -> anyhow::Result<String> {
        match self.planted() {
            Some(mistake) => self.with(mistake, language),
            None => without_solution(self.reference(language)?).with_context(|| {
                let file = shown(&self.folder.join(reference(language)));
                format!(
                    "{file}: each part that learners write must be enclosed in one `{BEGIN}` and \
                     one `{END}`"
                )
            }),
        }
    }

    /// Returns the source code of the reference solution, edited so that it contains `mistake`.
    pub(super) fn with(
        &self,
        mistake: &WrongSolution,
        language: Language,
    ) -> anyhow::Result<String> {
        let place = format!("{}: the mistake {}", shown(&self.folder.join(MANIFEST)), mistake.name);
        let mut text = self.reference(language)?.to_owned();
        let edits = mistake.edits.get(&language);
        for [old, new] in
            edits.with_context(|| format!("{place} has no edits for {}", language.name()))?
        {
            let times = text.matches(old).count();
            ensure!(
                times == 1,
                "{place} replaces `{old}`, which appears in {} {times} times: choose text that \
                 appears exactly once",
                reference(language)
            );
            text = text.replacen(old, new, 1);
        }
        Ok(text)
    }
}

/// The path of a scenario relative to its exercise folder.
pub(super) fn file_of(scenario: &str) -> String {
    format!("scenarios/{scenario}.yaml")
}

/// Replaces each marked part of a reference solution with `TODO`. Returns `None` if the markers are missing or
/// unbalanced.
fn without_solution(reference: &str) -> Option<String> {
    let (mut skeleton, mut is_hidden) = (String::new(), false);
    for line in reference.split_inclusive('\n') {
        match (line.contains(BEGIN), line.contains(END), is_hidden) {
            (true, false, false) => {
                skeleton += &line.replacen(BEGIN, "TODO", 1);
                is_hidden = true;
            }
            (false, true, true) => is_hidden = false,
            (false, false, false) => skeleton += line,
            (false, false, true) => {}
            _ => return None,
        }
    }
    (!is_hidden && skeleton != reference).then_some(skeleton)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skeleton_has_no_line_of_the_solution() {
        let reference = "fn f() {\n  // BEGIN SOLUTION: add\n  a + b\n  // END SOLUTION\n}\n";
        assert_eq!(without_solution(reference).unwrap(), "fn f() {\n  // TODO: add\n}\n");
        for wrong in ["a + b\n", "# BEGIN SOLUTION\na\n", "a\n# END SOLUTION\n"] {
            assert_eq!(without_solution(wrong), None, "{wrong}");
        }
    }
}
