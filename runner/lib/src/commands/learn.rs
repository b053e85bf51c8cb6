//! `sim learn`: exercises, whose solutions are programs that scenarios judge.
//!
//! An exercise is data (`course`). A solution is one file, which lies in a `workshop` with the library of its `language`
//! and is built there; `judge` sweeps it. A learner has a `lesson` with `progress` and `hints`; a teacher has `marks`,
//! and can `verify` exercises.

mod course;
mod hints;
mod judge;
mod language;
mod lesson;
mod marks;
mod progress;
mod verify;
mod workshop;

use std::io::Write as _;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use clap::{ArgGroup, Args};

use self::course::Course;
use self::judge::Judge;
use self::language::Language;
use self::lesson::Lesson;
use self::progress::Progress;
use super::{args, threads};
use crate::assets::Assets;
use sim_record::run::catalogue::Catalogue;
use sim_text::table::{Cell, aligned};
use sim_view::invocation::Invocation;
use sim_view::terminal::{Color, GOOD, Out};

#[derive(Args, Debug)]
#[command(group = ArgGroup::new("task").args(["hint", "once", "marked", "verify"]))]
#[command(group = ArgGroup::new("teaching").args(["marked", "verify"]))]
pub(crate) struct Learn {
    /// The exercise. Its folder has this name, and is written if it is missing
    #[arg(value_name = "EXERCISE")]
    exercise: Option<String>,

    /// The language of the solution [default: that of the folder, or rust]
    #[arg(long = "in", value_name = "LANGUAGE")]
    language: Option<Language>,

    /// Give the next of four hints: the broken promise, the shrunk run, its decisive step, known mistakes that fail alike
    #[arg(long)]
    hint: bool,

    /// Judge the solution once, and do not wait for changes
    #[arg(long)]
    once: bool,

    /// Judge the solution in each of these folders by the course's own scenarios, and print a line for each
    #[arg(long = "mark", value_name = "DIR", num_args = 1..)]
    marked: Vec<PathBuf>,

    /// The format of the marks
    #[arg(long, value_name = "FORMAT", default_value = "json", requires = "marked")]
    format: marks::Format,

    /// Check the exercises themselves: each reference passes, and each skeleton and known mistake fails as it says
    #[arg(long)]
    verify: bool,

    /// Begin at a seed that follows from this text, so that learners do not know the seeds
    #[arg(long, value_name = "TEXT", requires = "teaching")]
    salt: Option<String>,

    /// Run at most this many seeds of each scenario that a solution should pass
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..), requires = "verify")]
    seeds: Option<u64>,

    /// A folder with exercises of your own, in place of the built-in ones
    #[arg(long, value_name = "DIR")]
    course: Option<PathBuf>,

    /// The number of threads. The result does not depend on it [default: one for each core]
    #[arg(long, short, value_name = "N", value_parser = args::jobs)]
    jobs: Option<NonZeroUsize>,
}

pub(super) fn learn(
    catalogue: &Catalogue,
    assets: &Assets,
    args: &Learn,
    color: Color,
) -> anyhow::Result<u8> {
    let course = Course::open(assets, args.course.as_deref())?;
    let named = args.exercise.as_deref().map(|name| course.find(name)).transpose()?;
    let (jobs, salt) = (threads(args.jobs), args.salt.as_deref());
    let judge = Judge { catalogue, jobs, salt, most: args.seeds.unwrap_or(u64::MAX) };
    if args.verify {
        return verify::verify(&course, named, &judge, args, color);
    }
    if !args.marked.is_empty() {
        return marks::mark(&course, named, &judge, args, color);
    }
    // A learner works beside the folders of the exercises, or in one of them.
    let within = Progress::read(Path::new("."))?.map(|progress| progress.exercise);
    let folder = |name: &str| match &within {
        Some(here) if here == name => PathBuf::new(),
        Some(_) => Path::new("..").join(name),
        None => PathBuf::from(name),
    };
    let exercise = match named {
        Some(exercise) => exercise,
        None if args.hint || args.once || args.language.is_some() => {
            let missing =
                "the exercise is missing: name it, as in `sim learn lock`, or go into its folder";
            course.find(within.as_deref().context(missing)?)?
        }
        None => return list(&course, &folder, args, color),
    };
    let command = args.command(&exercise.name);
    let mut lesson =
        Lesson::open(exercise, folder(&exercise.name), args.language, judge, command, color)?;
    if args.hint { lesson.hint_alone() } else { lesson.work(args.once) }
}

impl Learn {
    /// The line that begins or resumes an exercise of this course.
    fn command(&self, exercise: &str) -> String {
        Invocation::of_this_process().learn(exercise, self.course.as_deref())
    }
}

/// Prints the exercises, each with the learner's progress.
fn list(
    course: &Course,
    folder: &dyn Fn(&str) -> PathBuf,
    args: &Learn,
    color: Color,
) -> anyhow::Result<u8> {
    let (mut rows, mut next) = (Vec::new(), None);
    for exercise in course.exercises() {
        let all = exercise.scenarios().count();
        let passed = Progress::read(&folder(&exercise.name))?.map(|it| it.count(exercise));
        let state = match passed {
            Some(passed) if passed == all => Cell::styled("done", GOOD),
            Some(passed) => Cell::from(format!("{passed} of {all}")),
            None => Cell::from(String::new()),
        };
        next = next.or_else(|| (passed != Some(all)).then_some(&exercise.name));
        let words = [exercise.name.as_str(), exercise.kind(), exercise.title()];
        let [name, kind, title] = words.map(|word| Cell::from(word.to_owned()));
        rows.push([name, kind, title, state]);
    }
    let mut out = Out::new(color);
    out.print(aligned(&rows))?;
    if let Some(next) = next {
        writeln!(out, "\nThe next one, in Rust; `--in go` or `--in python` for another language:")?;
        writeln!(out, "  {}", args.command(next))?;
    }
    out.flush()?;
    Ok(0)
}
