//! The folder in which a solution is built, alongside its language's support library.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use tempfile::TempDir;

use super::course::Exercise;
use super::language::{Language, PythonRuntime};
use sim_text::files;
use sim_text::paths::{absolute, shown};
use sim_text::words::listed;

pub(super) struct SolutionBuilder {
    pub(super) folder: PathBuf,
    pub(super) language: Language,
    python: PythonRuntime,
}

/// The path of the built program, or the compiler's errors.
pub(super) type BuildResult = Result<PathBuf, String>;

impl SolutionBuilder {
    /// Opens the folder, creating any missing library files.
    pub(super) fn open(
        exercise: &Exercise,
        folder: PathBuf,
        language: Language,
        python: PythonRuntime,
    ) -> anyhow::Result<Self> {
        let workshop = Self { folder, language, python };
        for (path, text) in exercise.library(language) {
            workshop.supply(&path, &text)?;
        }
        Ok(workshop)
    }

    /// Creates a file if it does not exist, so that the learner's edits are preserved.
    pub(super) fn supply(&self, path: &str, text: &str) -> anyhow::Result<()> {
        let file = self.folder.join(path);
        if file.exists() { Ok(()) } else { files::write_atomically(&file, text) }
    }

    pub(super) fn solution(&self) -> PathBuf {
        self.folder.join(self.language.solution())
    }

    /// # Errors
    /// Fails if the language's toolchain cannot be started.
    pub(super) fn build(&self) -> anyhow::Result<BuildResult> {
        let (mut command, program) = self.language.build(self.python);
        let folder = absolute(&self.folder.join("."));
        let output = command.current_dir(&folder).output().with_context(|| {
            let tool = command.get_program().display();
            format!(
                "cannot start `{tool}`; the solution needs {}",
                self.language.needs(self.python)
            )
        })?;
        let errors = String::from_utf8_lossy(&output.stderr).trim_end().to_owned();
        Ok(if output.status.success() { Ok(folder.join(program)) } else { Err(errors) })
    }
}

/// The chosen language, or else that of the solution in a folder, if it has one.
pub(super) fn language_in(
    folder: &Path,
    chosen: Option<Language>,
) -> anyhow::Result<Option<Language>> {
    if chosen.is_some() {
        return Ok(chosen);
    }
    let is_there = |language: &Language| folder.join(language.solution()).is_file();
    let found: Vec<Language> = Language::ALL.into_iter().filter(is_there).collect();
    if found.len() > 1 {
        let files: Vec<String> = found.iter().map(|language| language.solution()).collect();
        bail!("{} contains {}: choose one with --in", shown(&folder.join(".")), listed(&files));
    }
    Ok(found.first().copied())
}

/// Temporary build folders, in which many solutions share one build of the support library.
pub(super) struct ScratchDirs {
    folder: TempDir,
    python: PythonRuntime,
    workshops: BTreeMap<Language, SolutionBuilder>,
}

impl ScratchDirs {
    pub(super) fn new(python: PythonRuntime) -> anyhow::Result<Self> {
        let folder = tempfile::tempdir().context("cannot create a temporary folder")?;
        Ok(Self { folder, python, workshops: BTreeMap::new() })
    }

    /// Builds a solution, replacing the previous one in the same language.
    ///
    /// # Errors
    /// Fails if the reference solution does not build either, which indicates a problem with this machine.
    pub(super) fn build(
        &mut self,
        exercise: &Exercise,
        language: Language,
        solution: &[u8],
    ) -> anyhow::Result<BuildResult> {
        let build = |workshop: &SolutionBuilder, solution: &[u8]| {
            fs::write(workshop.solution(), solution)?;
            workshop.build()
        };
        let workshop = match self.workshops.entry(language) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(place) => {
                let workshop = SolutionBuilder::open(
                    exercise,
                    self.folder.path().join(language.name()),
                    language,
                    self.python,
                )?;
                if let Err(errors) = build(&workshop, exercise.reference(language)?.as_bytes())? {
                    let (name, needs) = (&exercise.name, language.needs(self.python));
                    bail!(
                        "the reference solution of {name} does not build; it needs \
                         {needs}:\n{errors}"
                    );
                }
                place.insert(workshop)
            }
        };
        build(workshop, solution)
    }
}
