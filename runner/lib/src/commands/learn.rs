//! Implements `sim learn`, which offers programming exercises and tests the learner's solutions by running scenarios.
//!
//! The `course` module loads the exercises. A solution is a single source file. The `builder` module compiles it
//! together with the support library for its language, and the `grader` module tests the result. The modules `lesson`,
//! `progress` and `hints` implement the learner's workflow. For teachers, `marks` grades solutions and `verify` tests
//! the exercises themselves.

mod builder;
mod course;
mod fairness;
mod grader;
mod hints;
mod isolated;
mod language;
mod lesson;
mod marks;
mod progress;
mod verify;

use std::io::Write as _;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use clap::{ArgGroup, Args};
use sim_core::Duration;

use self::course::Course;
use self::grader::Grader;
#[cfg(test)]
pub(crate) use self::grader::grade;
use self::language::{Language, PythonRuntime};
use self::lesson::ExerciseSession;
use self::progress::LearnerProgress;
use crate::args;
use crate::args::threads;
use crate::assets::Assets;
use sim_run::catalogue::Catalogue;
use sim_text::table::{Cell, aligned};
use sim_view::invocation::CommandPrefix;
use sim_view::terminal::{BufferedStdout, ColorMode, GOOD};

#[derive(Args, Debug)]
#[command(group = ArgGroup::new("task").args(["hint", "once", "marked", "verify", "program"]))]
pub(crate) struct LearnArgs {
    /// The exercise to work on. A folder with this name is created if it does not exist
    #[arg(value_name = "EXERCISE")]
    exercise: Option<String>,

    /// The language of your solution [default: the language already in the folder, or rust]
    #[arg(long = "in", value_name = "LANGUAGE")]
    language: Option<Language>,

    /// How to run a solution in Python [default: native where that is possible, but wasi with --mark]
    #[arg(long, value_name = "RUNTIME")]
    python: Option<PythonRuntime>,

    /// Show the next hint. There are four: the guarantee that was violated, a minimal failing run,
    /// the steps that led to the failure, and known mistakes that fail in the same way
    #[arg(long)]
    hint: bool,

    /// Check the solution once instead of watching for changes
    #[arg(long)]
    once: bool,

    /// Grade the solution in each of these folders, and print one line per folder. Grading uses the
    /// course's scenarios, not the learner's copies
    #[arg(long = "mark", value_name = "DIR", num_args = 1..)]
    marked: Vec<PathBuf>,

    /// The output format for --mark [default: json]
    #[arg(long, value_name = "FORMAT")]
    format: Option<marks::GradeFormat>,

    /// With --mark, the wall-clock time limit for testing each solution. A solution that exceeds it
    /// is not graded [default: 1h]
    #[arg(long, value_name = "DURATION", value_parser = args::duration)]
    budget: Option<Duration>,

    /// Test an already compiled solution and print the result. Used by --mark for each folder
    #[arg(long, hide = true, value_name = "FILE", requires = "exercise")]
    program: Option<PathBuf>,

    /// Test the exercises themselves: each reference solution must pass, while the starter code and
    /// each deliberately wrong solution must fail in the expected way
    #[arg(long)]
    verify: bool,

    /// With --verify, also shrink the failure of each wrong solution, as a hint does. The reference
    /// solution must pass the shrunk scenario
    #[arg(long, requires = "verify")]
    shrink: bool,

    /// With --mark or --verify, derive the first seed from this text, so that learners cannot know
    /// the seeds in advance
    #[arg(long, value_name = "TEXT")]
    salt: Option<String>,

    /// Run only this many seeds of each scenario that a solution should pass, and more if they are
    /// inconclusive. The output of --mark includes this limit. A scenario counts towards a
    /// learner's progress only if all of its seeds were run and passed
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    seeds: Option<u64>,

    /// Use the exercises in this folder instead of the built-in ones
    #[arg(long, value_name = "DIR")]
    course: Option<PathBuf>,

    /// The number of threads. The result does not depend on it [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = args::jobs)]
    jobs: Option<NonZeroUsize>,
}

pub(crate) fn learn(
    catalogue: &Catalogue,
    assets: &Assets,
    args: &LearnArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    args.refuse_unused()?;
    let course = Course::open(assets, args.course.as_deref())?;
    let named = args.exercise.as_deref().map(|name| course.find(name)).transpose()?;
    let (jobs, salt) = (threads(args.jobs), args.salt.as_deref());
    let (max_seeds, python) = (args.seeds.unwrap_or(u64::MAX), args.python(catalogue)?);
    let grader = Grader { catalogue, jobs, salt, max_seeds, python };
    if let (Some(program), Some(exercise)) = (&args.program, named) {
        return isolated::print(&grader, exercise, program);
    }
    if args.verify {
        return verify::verify(&course, named, &grader, args, color);
    }
    if !args.marked.is_empty() {
        return marks::mark(&course, named, &grader, args, color);
    }
    // The command may be run either inside an exercise's folder, or in the directory that contains the exercise
    // folders.
    let within = LearnerProgress::read(Path::new("."))?.map(|progress| progress.exercise);
    let folder = |name: &str| match &within {
        Some(here) if here == name => PathBuf::new(),
        Some(_) => Path::new("..").join(name),
        None => PathBuf::from(name),
    };
    let exercise = match named {
        Some(exercise) => exercise,
        None if args.hint || args.once || args.language.is_some() => {
            let missing = "no exercise given: name one, as in `sim learn lock`, or run this \
                           command in its folder";
            course.find(within.as_deref().context(missing)?)?
        }
        None if args.seeds.is_some() || args.jobs.is_some() => anyhow::bail!(
            "--seeds and --jobs have no effect on the list of exercises: name an exercise, as in \
             `sim learn lock`"
        ),
        None => return list(&course, &folder, args, color),
    };
    let command = args.command(&exercise.name);
    let mut lesson = ExerciseSession::open(
        exercise,
        folder(&exercise.name),
        args.language,
        grader,
        command,
        color,
    )?;
    if args.hint { lesson.test_and_hint() } else { lesson.work(args.once) }
}

impl LearnArgs {
    /// Rejects options that would have no effect. Clap's `requires` attribute is not enough for this, because clap
    /// ignores it when the required option conflicts with another option that was given.
    fn refuse_unused(&self) -> anyhow::Result<()> {
        let is_marking = !self.marked.is_empty();
        let is_teaching = is_marking || self.verify || self.program.is_some();
        for (option, is_unused, needs) in [
            ("--format", self.format.is_some() && !is_marking, "--mark"),
            ("--budget", self.budget.is_some() && !is_marking, "--mark"),
            ("--salt", self.salt.is_some() && !is_teaching, "--mark or --verify"),
        ] {
            anyhow::ensure!(!is_unused, "{option} has no effect without {needs}: remove {option}");
        }
        Ok(())
    }

    /// Selects the runtime for Python solutions. Grading runs other people's code, so it defaults to the WASI sandbox.
    fn python(&self, catalogue: &Catalogue) -> anyhow::Result<PythonRuntime> {
        let is_marking = !self.marked.is_empty() || self.program.is_some();
        Ok(match self.python {
            Some(PythonRuntime::Native) => {
                grader::check_linux_programs(catalogue).map(|()| PythonRuntime::Native)?
            }
            None if !is_marking && grader::check_linux_programs(catalogue).is_ok() => {
                PythonRuntime::Native
            }
            Some(PythonRuntime::Wasi) | None => PythonRuntime::Wasi,
        })
    }

    /// Returns the command line that a learner can run to start or resume `exercise`.
    fn command(&self, exercise: &str) -> String {
        let line = CommandPrefix::of_this_process().learn(exercise, self.course.as_deref());
        if self.python == Some(PythonRuntime::Wasi) { line + " --python wasi" } else { line }
    }
}

/// Prints the exercises, each with the learner's progress.
fn list(
    course: &Course,
    folder: &dyn Fn(&str) -> PathBuf,
    args: &LearnArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    let (mut rows, mut next) = (Vec::new(), None);
    for exercise in course.exercises() {
        let all = exercise.scenarios().count();
        let folder = folder(&exercise.name);
        let progress = LearnerProgress::read(&folder)?;
        let is_outdated = progress.as_ref().is_some_and(|progress| progress.is_outdated(&folder));
        let passed = progress.filter(|_| !is_outdated).map(|progress| progress.count(exercise));
        let state = match passed {
            Some(passed) if passed == all => Cell::styled("done", GOOD),
            Some(passed) => Cell::from(format!("{passed} of {all}")),
            None if is_outdated => Cell::from(String::from("edited")),
            None => Cell::from(String::new()),
        };
        next = next.or_else(|| (passed != Some(all)).then_some(&exercise.name));
        let words = [exercise.name.as_str(), exercise.kind(), exercise.title()];
        let [name, kind, title] = words.map(|word| Cell::from(word.to_owned()));
        rows.push([name, kind, title, state]);
    }
    let mut out = BufferedStdout::new(color);
    out.print(aligned(&rows))?;
    if let Some(next) = next {
        writeln!(out, "\nStart the next exercise in Rust (or add `--in go` or `--in python`):")?;
        writeln!(out, "  {}", args.command(next))?;
    }
    out.flush()?;
    Ok(0)
}
