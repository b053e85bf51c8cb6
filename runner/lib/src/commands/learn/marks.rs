//! `sim learn --mark`: a line for each folder of a learner.
//!
//! Of a folder, only the solution counts. Library and scenarios are the course's, so that a learner can change neither.

use std::fs::File;
use std::io::{Read as _, Write as _};
use std::path::Path;

use anyhow::{Context as _, ensure};
use clap::ValueEnum;
use serde::Serialize;

use super::Learn;
use super::course::{Course, Exercise};
use super::isolated::{self, Tested};
use super::judge::{Failure, Judge};
use super::language::Language;
use super::progress::Progress;
use super::workshop::{self, Scratch};
use sim_text::paths::shown;
use sim_view::terminal::{Color, Out};

#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(super) enum Format {
    /// One JSON object per line
    Json,
    /// A CSV table with a header row
    Csv,
}

/// The bytes that a solution may have.
const LARGEST: u64 = 1 << 20;

#[derive(Default, Serialize)]
struct Mark {
    folder: String,
    exercise: Option<String>,
    language: Option<Language>,
    /// The number of scenarios before the first that fails, and that of all. Later ones do not count: a node that does
    /// nothing breaks no promise of safety.
    passed: usize,
    of: usize,
    failed: Option<Failure>,
    /// Why the solution has no mark.
    error: Option<String>,
    /// The most seeds of a scenario that ran, if `--seeds` limited them.
    #[serde(skip_serializing_if = "Option::is_none")]
    seeds: Option<u64>,
}

/// Prints the marks. A wrong or missing solution is a mark like any other, and no reason for another exit code than 0.
pub(super) fn mark(
    course: &Course,
    named: Option<&Exercise>,
    judge: &Judge<'_>,
    args: &Learn,
    color: Color,
) -> anyhow::Result<u8> {
    let (mut out, mut scratch) = (Out::new(color), Scratch::new(judge.python)?);
    let format = args.format.unwrap_or(Format::Json);
    if format == Format::Csv {
        let seeds = if args.seeds.is_some() { ",seeds" } else { "" };
        writeln!(out, "folder,exercise,language,passed,of,failed,error{seeds}")?;
    }
    for folder in &args.marked {
        let mut mark = Mark { folder: shown(folder), seeds: args.seeds, ..Mark::default() };
        match mark.find(course, named, args.language, folder) {
            Ok((exercise, language, solution)) => {
                match scratch.build(exercise, language, &solution)? {
                    Ok(program) => match isolated::test(exercise, &program, args)? {
                        Ok(Tested { passed, failed }) => {
                            (mark.passed, mark.failed) = (passed, failed)
                        }
                        Err(why) => {
                            check_exercise(exercise, language, judge, &mut scratch)?;
                            mark.error = Some(why);
                        }
                    },
                    // The words of a compiler differ between machines.
                    Err(_) => mark.error = Some(format!("{} does not build", language.solution())),
                }
            }
            Err(error) => mark.error = Some(format!("{error:#}")),
        }
        match format {
            Format::Json => writeln!(out, "{}", serde_json::to_string(&mark)?)?,
            Format::Csv => out.write_all(&mark.row()?)?,
        }
        out.flush()?;
    }
    Ok(0)
}

/// Fails if the scenarios of an exercise do not even accept its reference solution: then no learner is to blame.
fn check_exercise(
    exercise: &Exercise,
    language: Language,
    judge: &Judge<'_>,
    scratch: &mut Scratch,
) -> anyhow::Result<()> {
    let reference = scratch.build(exercise, language, exercise.reference(language)?.as_bytes())?;
    let reference = reference.map_err(anyhow::Error::msg)?;
    exercise.sources().try_for_each(|(_, source)| judge.prepare(source, &reference).map(drop))
}

impl Mark {
    /// The exercise of a folder, and its solution.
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
            course.find(&Progress::read(folder)?.context(missing)?.exercise)
        };
        let exercise = named.map_or_else(own, Ok)?;
        (self.exercise, self.of) = (Some(exercise.name.clone()), exercise.scenarios().count());
        self.language = workshop::language_in(folder, language)?;
        let language =
            self.language.context("there is no solution.rs, solution.go or solution.py")?;
        exercise.reference(language)?;
        let (name, mut solution) = (language.solution(), Vec::new());
        // Opening a named pipe would wait forever.
        ensure!(folder.join(&name).is_file(), "there is no file {name}");
        File::open(folder.join(&name))
            .and_then(|file| file.take(LARGEST + 1).read_to_end(&mut solution))
            .with_context(|| format!("cannot read {name}"))?;
        ensure!(solution.len() as u64 <= LARGEST, "{name} is larger than one megabyte");
        Ok((exercise, language, solution))
    }

    fn row(&self) -> anyhow::Result<Vec<u8>> {
        // A spreadsheet takes a cell that begins so for a formula. After `./` it is the same folder.
        let here = if self.folder.starts_with(['=', '+', '-', '@']) { "./" } else { "" };
        let mut writer = csv::Writer::from_writer(Vec::new());
        let (folder, failed) =
            (format!("{here}{}", self.folder), self.failed.as_ref().map(|it| &it.scenario));
        let error = self.error.as_ref().map(|error| format!("not checked: {error}"));
        let cells = (folder, &self.exercise, self.language, self.passed, self.of, failed, error);
        match self.seeds {
            Some(seeds) => writer.serialize((cells, seeds))?,
            None => writer.serialize(cells)?,
        }
        Ok(writer.into_inner()?)
    }
}
