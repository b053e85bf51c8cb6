//! Builds a learner's solution, together with the support library for the language that it is written in.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use sim_text::outputs;
use sim_text::paths::{absolute, shown};
use sim_text::words::listed;
use tempfile::TempDir;

use super::course::Exercise;
use super::language::{Language, PythonRuntime};

/// Builds the exercise solution in a folder.
pub(super) struct SolutionCompiler {
    pub(super) folder: PathBuf,
    pub(super) language: Language,
    python: PythonRuntime,
}

/// The path of the built program, or the compiler's errors.
pub(super) type BuildResult = Result<PathBuf, String>;

impl SolutionCompiler {
    /// Opens a solution's folder, and creates any support library files that are missing from it.
    pub(super) fn open(
        exercise: &Exercise,
        folder: PathBuf,
        language: Language,
        python: PythonRuntime,
    ) -> anyhow::Result<Self> {
        let builder = Self { folder, language, python };
        for (path, text) in exercise.library(language) {
            builder.create_if_missing(&path, &text)?;
        }
        Ok(builder)
    }

    /// Creates a file unless it already exists. An existing file is left alone, because the learner may have edited it.
    pub(super) fn create_if_missing(&self, path: &str, text: &str) -> anyhow::Result<()> {
        let file = self.folder.join(path);
        if file.exists() { Ok(()) } else { outputs::create(&file, text) }
    }

    pub(super) fn solution(&self) -> PathBuf {
        self.folder.join(self.language.solution())
    }

    /// Compiles the solution.
    ///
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

/// Returns `chosen` if it is set. Otherwise, detects the language from the solution file in `folder`, if there is one.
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

/// Temporary build folders, one per language. Solutions in the same language reuse a folder, so the support library is
/// only built once.
pub(super) struct TempBuildDirs {
    folder: TempDir,
    python: PythonRuntime,
    builders: BTreeMap<Language, SolutionCompiler>,
}

impl TempBuildDirs {
    pub(super) fn new(python: PythonRuntime) -> anyhow::Result<Self> {
        let folder = tempfile::tempdir().context("cannot create a temporary folder")?;
        Ok(Self { folder, python, builders: BTreeMap::new() })
    }

    /// Builds a solution. This overwrites the last solution that was built in the same language.
    ///
    /// # Errors
    ///
    /// Returns an error if the build cannot be started, or if the exercise's reference solution does not compile, which
    /// indicates a problem with this machine's setup. The reference solution is built the first time that each language
    /// is used.
    pub(super) fn build(
        &mut self,
        exercise: &Exercise,
        language: Language,
        solution: &[u8],
    ) -> anyhow::Result<BuildResult> {
        let build = |builder: &SolutionCompiler, solution: &[u8]| {
            fs::write(builder.solution(), solution)?;
            builder.build()
        };
        let builder = match self.builders.entry(language) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(place) => {
                let builder = SolutionCompiler::open(
                    exercise,
                    self.folder.path().join(language.name()),
                    language,
                    self.python,
                )?;
                if let Err(errors) = build(&builder, exercise.reference(language)?.as_bytes())? {
                    let (name, needs) = (&exercise.name, language.needs(self.python));
                    bail!(
                        "the reference solution of {name} does not build; it needs \
                         {needs}:\n{errors}"
                    );
                }
                place.insert(builder)
            }
        };
        build(builder, solution)
    }
}
