//! `sim learn --verify`: tests the solutions that are bundled with each exercise.

use std::io::Write as _;
use std::path::PathBuf;

use sim_run::process::stopwatch::Stopwatch;
use sim_text::durations::spent;
use sim_text::words::many;
use sim_view::terminal::{BAD, BufferedStdout, ColorMode, GOOD};

use super::builder::TempBuildDirs;
use super::course::{Course, Exercise, WrongSolution};
use super::grader::{Grader, SolutionFailure};
use super::language::Language;
use super::{LearnArgs, fairness};

pub(super) fn verify(
    course: &Course,
    named: Option<&Exercise>,
    grader: &Grader<'_>,
    args: &LearnArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    let (scratch, out) = (TempBuildDirs::new(grader.python)?, BufferedStdout::new(color));
    let folder = args.shrink.then(tempfile::tempdir).transpose()?;
    let reference = folder.as_ref().map(|folder| folder.path().join("reference"));
    let mut check = SolutionVerifier { grader, scratch, reference, out, solutions: 0, wrong: 0 };
    for exercise in named.map_or_else(|| course.exercises(), std::slice::from_ref) {
        for language in exercise
            .languages()
            .filter(|candidate| args.language.is_none_or(|only| only == *candidate))
        {
            writeln!(check.out, "{} in {}", exercise.name, language.name())?;
            check.solution(
                exercise,
                language,
                exercise.reference(language)?,
                BundledSolution::Reference,
            )?;
            let skeleton = exercise.skeleton(language)?;
            if exercise.planted().is_none() {
                check.solution(exercise, language, &skeleton, BundledSolution::Skeleton)?;
            }
            for mistake in exercise
                .manifest
                .mistakes
                .iter()
                .filter(|mistake| mistake.edits.contains_key(&language))
            {
                let text = exercise.with(mistake, language)?;
                check.solution(exercise, language, &text, BundledSolution::Mistake(mistake))?;
            }
        }
    }
    let SolutionVerifier { mut out, solutions, wrong, .. } = check;
    anyhow::ensure!(solutions > 0, "no exercise has a reference solution in this language");
    let solutions = many(solutions, "solution");
    match wrong {
        0 => {
            let limit =
                args.seeds.map(|seeds| format!(" with --seeds {seeds}")).unwrap_or_default();
            writeln!(out, "{GOOD}PASSED{GOOD:#}: {solutions} behaved as declared{limit}")?;
        }
        _ => {
            writeln!(out, "{BAD}FAILED{BAD:#}: {wrong} of {solutions} did not behave as declared")?
        }
    }
    out.flush()?;
    Ok(u8::from(wrong > 0))
}

/// One of the solutions that are bundled with an exercise.
#[derive(Clone, Copy)]
enum BundledSolution<'a> {
    Reference,
    Skeleton,
    Mistake(&'a WrongSolution),
}

impl BundledSolution<'_> {
    fn name(&self) -> &str {
        match self {
            Self::Reference => "reference",
            Self::Skeleton => "skeleton",
            Self::Mistake(mistake) => &mistake.name,
        }
    }

    fn may_fail(self, scenario: &str) -> bool {
        match self {
            Self::Reference => false,
            Self::Skeleton => true,
            Self::Mistake(mistake) => mistake.fails.iter().any(|name| name == scenario),
        }
    }

    /// Checks the solution's result against the result that the exercise expects. Returns `None` if they match, and a
    /// description of the expected result otherwise.
    ///
    /// `--salt` changes the seeds, so with that option a deliberately wrong solution is allowed to fail in any way.
    fn missed(self, first: Option<&SolutionFailure>, is_salted: bool) -> Option<String> {
        match (self, first) {
            (Self::Reference, None) | (Self::Skeleton, Some(_)) => None,
            (Self::Reference, Some(_)) => Some("pass".into()),
            (Self::Skeleton, None) => Some("fail".into()),
            (Self::Mistake(_), Some(_)) if is_salted => None,
            (Self::Mistake(it), Some(first))
                if self.may_fail(&first.scenario) && it.matches_failure(first) =>
            {
                None
            }
            (Self::Mistake(WrongSolution { fails, breaks, says, .. }), _) => {
                let (fails, breaks) = (fails.join(" or "), breaks.join(" or "));
                Some(format!("fail {fails} by violating {breaks} {says}").trim_end().into())
            }
        }
    }
}

/// Tests the solutions that are bundled with the exercises, and counts how many do not pass or fail as their exercise
/// expects.
struct SolutionVerifier<'a> {
    grader: &'a Grader<'a>,
    scratch: TempBuildDirs,
    /// The path of a copy of the built reference solution, if `--shrink` was given. The copy is needed because building
    /// the next solution overwrites the original.
    reference: Option<PathBuf>,
    out: BufferedStdout,
    solutions: u64,
    wrong: u64,
}

impl SolutionVerifier<'_> {
    /// Builds and tests a solution, and prints the result.
    fn solution(
        &mut self,
        exercise: &Exercise,
        language: Language,
        text: &str,
        known: BundledSolution<'_>,
    ) -> anyhow::Result<()> {
        let clock = Stopwatch::start();
        let mut shrunk = None;
        let (result, mut missed, mut details) =
            match self.scratch.build(exercise, language, text.as_bytes())? {
                Err(errors) => ("does not build".into(), Some("build".into()), errors),
                Ok(program) => {
                    let all_seeds = |scenario: &str| known.may_fail(scenario);
                    let (_, first) = self.grader.first_failure(exercise, &program, all_seeds)?;
                    let missed = known.missed(first.as_ref(), self.grader.salt.is_some());
                    match (known, &self.reference, &first) {
                        (BundledSolution::Reference, Some(kept), _) => {
                            _ = std::fs::copy(&program, kept)?
                        }
                        (_, Some(kept), Some(failure)) => {
                            shrunk =
                                fairness::check(self.grader, exercise, failure, (&program, kept))?;
                        }
                        _ => {}
                    }
                    match first {
                        Some(it) => {
                            (format!("{}: {}", it.scenario, it.headline()), missed, it.message)
                        }
                        None => ("passes".into(), missed, String::new()),
                    }
                }
            };
        writeln!(self.out, "  {:<22}{:>8}  {result}", known.name(), spent(clock.elapsed()))?;
        if let Some(shrunk) = shrunk {
            writeln!(self.out, "    shrinks to {}", shrunk.size)?;
            if let Some(unfair) = shrunk.unfair {
                (missed, details) =
                    (Some("shrink to a scenario that the reference passes".into()), unfair);
            }
        }
        self.solutions += 1;
        if let Some(should) = missed {
            self.wrong += 1;
            writeln!(self.out, "    {BAD}WRONG{BAD:#}: it should {should}")?;
            details.lines().try_for_each(|line| writeln!(self.out, "    {line}"))?;
        }
        Ok(self.out.flush()?)
    }
}
