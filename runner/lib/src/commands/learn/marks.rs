//! `sim learn --mark`: grades solutions and prints one line per folder.
//!
//! Only the solution file is read from each folder. The library and scenarios come from the course, so learners cannot
//! alter them.

use std::fs::File;
use std::io::{Read as _, Write as _};
use std::path::Path;

use anyhow::{Context as _, ensure};
use clap::ValueEnum;
use serde::Serialize;
use sim_text::paths::shown;
use sim_view::terminal::{BufferedStdout, ColorMode};

use super::LearnArgs;
use super::builder::{self, TempBuildDirs};
use super::course::{Course, Exercise};
use super::grader::{Grader, SolutionFailure};
use super::isolated::{self, TestResult};
use super::language::Language;
use super::progress::LearnerProgress;

#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(super) enum GradeFormat {
    /// One JSON object per line
    Json,
    /// A CSV table with a header row
    Csv,
}

/// The maximum size of a solution, in bytes.
const MAX_SIZE: u64 = 1 << 20;

/// The result of grading one learner's folder.
#[derive(Default, Serialize)]
struct Grade {
    folder: String,
    exercise: Option<String>,
    language: Option<Language>,
    /// The number of scenarios that passed before the first failure. Later passes are not counted, because even a
    /// solution that does nothing would pass the scenarios that only check safety.
    passed: usize,
    of: usize,
    failed: Option<SolutionFailure>,
    /// Why the solution could not be graded.
    error: Option<String>,
    /// The value of `--seeds`, if given.
    #[serde(skip_serializing_if = "Option::is_none")]
    seeds: Option<u64>,
}

/// Grades the solutions and prints the results. The exit code is 0 even if a solution is wrong or missing.
pub(super) fn mark(
    course: &Course,
    named: Option<&Exercise>,
    grader: &Grader<'_>,
    args: &LearnArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    let (mut out, mut scratch) = (BufferedStdout::new(color), TempBuildDirs::new(grader.python)?);
    let format = args.format.unwrap_or(GradeFormat::Json);
    if format == GradeFormat::Csv {
        let seeds = if args.seeds.is_some() { ",seeds" } else { "" };
        writeln!(out, "folder,exercise,language,passed,of,failed,error{seeds}")?;
    }
    for folder in &args.marked {
        let mut mark = Grade { folder: shown(folder), seeds: args.seeds, ..Grade::default() };
        match mark.find(course, named, args.language, folder) {
            Ok((exercise, language, solution)) => {
                match scratch.build(exercise, language, &solution)? {
                    Ok(program) => match isolated::test(exercise, &program, args)? {
                        Ok(TestResult { passed, failed }) => {
                            (mark.passed, mark.failed) = (passed, failed)
                        }
                        Err(why) => {
                            check_exercise(exercise, language, grader, &mut scratch)?;
                            mark.error = Some(why);
                        }
                    },
                    // Omit the compiler's output, which differs between machines.
                    Err(_) => mark.error = Some(format!("{} does not build", language.solution())),
                }
            }
            Err(error) => mark.error = Some(format!("{error:#}")),
        }
        match format {
            GradeFormat::Json => writeln!(out, "{}", serde_json::to_string(&mark)?)?,
            GradeFormat::Csv => out.write_all(&mark.row()?)?,
        }
        out.flush()?;
    }
    Ok(0)
}

/// Checks that the exercise's scenarios can load the reference solution. If they cannot, the exercise itself is broken
/// and the learner is not at fault.
fn check_exercise(
    exercise: &Exercise,
    language: Language,
    grader: &Grader<'_>,
    scratch: &mut TempBuildDirs,
) -> anyhow::Result<()> {
    let reference = scratch.build(exercise, language, exercise.reference(language)?.as_bytes())?;
    let reference = reference.map_err(anyhow::Error::msg)?;
    exercise.sources().try_for_each(|(_, source)| grader.prepare(source, &reference).map(drop))
}

impl Grade {
    /// Determines a folder's exercise and language, and reads its solution.
    fn find<'a>(
        &mut self,
        course: &'a Course,
        named: Option<&'a Exercise>,
        language: Option<Language>,
        folder: &Path,
    ) -> anyhow::Result<(&'a Exercise, Language, Vec<u8>)> {
        let own = || {
            let missing =
                "cannot tell which exercise this folder is for: use `sim learn EXERCISE --mark`";
            course.find(&LearnerProgress::read(folder)?.context(missing)?.exercise)
        };
        let exercise = named.map_or_else(own, Ok)?;
        (self.exercise, self.of) = (Some(exercise.name.clone()), exercise.scenarios().count());
        self.language = builder::language_in(folder, language)?;
        let language =
            self.language.context("there is no solution.rs, solution.go or solution.py")?;
        exercise.reference(language)?;
        let (name, mut solution) = (language.solution(), Vec::new());
        // Require a regular file, because opening a named pipe would block forever.
        ensure!(folder.join(&name).is_file(), "there is no file {name}");
        File::open(folder.join(&name))
            .and_then(|file| file.take(MAX_SIZE + 1).read_to_end(&mut solution))
            .with_context(|| format!("cannot read {name}"))?;
        ensure!(solution.len() as u64 <= MAX_SIZE, "{name} is larger than one megabyte");
        Ok((exercise, language, solution))
    }

    fn row(&self) -> anyhow::Result<Vec<u8>> {
        // Spreadsheets treat a cell that starts with one of these characters as a formula, so prefix the path with
        // `./`.
        let here = if self.folder.starts_with(['=', '+', '-', '@']) { "./" } else { "" };
        let mut writer = csv::Writer::from_writer(Vec::new());
        let (folder, failed) = (
            format!("{here}{}", self.folder),
            self.failed.as_ref().map(|failure| &failure.scenario),
        );
        let error = self.error.as_ref().map(|error| format!("not checked: {error}"));
        let cells = (folder, &self.exercise, self.language, self.passed, self.of, failed, error);
        match self.seeds {
            Some(seeds) => writer.serialize((cells, seeds))?,
            None => writer.serialize(cells)?,
        }
        Ok(writer.into_inner()?)
    }
}
