//! `sim learn --verify`: tests the solutions that are bundled with each exercise.

use std::io::Write as _;
use std::path::PathBuf;

use super::course::{Course, Exercise, WrongSolution};
use super::judge::{Failure, Grader};
use super::language::Language;
use super::workshop::ScratchDirs;
use super::{LearnArgs, fairness};
use sim_record::run::stopwatch::Stopwatch;
use sim_text::durations::spent;
use sim_text::words::many;
use sim_view::terminal::{BAD, BufferedStdout, Color, GOOD};

pub(super) fn verify(
    course: &Course,
    named: Option<&Exercise>,
    judge: &Grader<'_>,
    args: &LearnArgs,
    color: Color,
) -> anyhow::Result<u8> {
    let (scratch, out) = (ScratchDirs::new(judge.python)?, BufferedStdout::new(color));
    let folder = args.shrink.then(tempfile::tempdir).transpose()?;
    let reference = folder.as_ref().map(|folder| folder.path().join("reference"));
    let mut check = SolutionCheck { judge, scratch, reference, out, solutions: 0, wrong: 0 };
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
                .facts
                .mistakes
                .iter()
                .filter(|mistake| mistake.edits.contains_key(&language))
            {
                let text = exercise.with(mistake, language)?;
                check.solution(exercise, language, &text, BundledSolution::Mistake(mistake))?;
            }
        }
    }
    let SolutionCheck { mut out, solutions, wrong, .. } = check;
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

/// A solution that an exercise comes with.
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

    /// If the solution did not behave as declared, describes the expected result. With a salt, a mistake may first fail
    /// in any scenario.
    fn missed(self, first: Option<&Failure>, is_salted: bool) -> Option<String> {
        match (self, first) {
            (Self::Reference, None) | (Self::Skeleton, Some(_)) => None,
            (Self::Reference, Some(_)) => Some("pass".into()),
            (Self::Skeleton, None) => Some("fail".into()),
            (Self::Mistake(_), Some(_)) if is_salted => None,
            (Self::Mistake(it), Some(first))
                if self.may_fail(&first.scenario) && it.breaks_as(first) =>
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

struct SolutionCheck<'a> {
    judge: &'a Grader<'a>,
    scratch: ScratchDirs,
    /// With `--shrink`: where the current reference solution is kept, because the next build replaces it.
    reference: Option<PathBuf>,
    out: BufferedStdout,
    solutions: u64,
    wrong: u64,
}

impl SolutionCheck<'_> {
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
                    let (_, first) = self.judge.first_failure(exercise, &program, all_seeds)?;
                    let missed = known.missed(first.as_ref(), self.judge.salt.is_some());
                    match (known, &self.reference, &first) {
                        (BundledSolution::Reference, Some(kept), _) => {
                            _ = std::fs::copy(&program, kept)?
                        }
                        (_, Some(kept), Some(failure)) => {
                            shrunk =
                                fairness::check(self.judge, exercise, failure, (&program, kept))?;
                        }
                        _ => {}
                    }
                    match first {
                        Some(it) => {
                            (format!("{}: {}", it.scenario, it.briefly()), missed, it.message)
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
