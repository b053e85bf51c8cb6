//! Sets up a learner's exercise folder, and tests the solution every time it is saved.

use std::fs;
use std::io::{self, IsTerminal as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::Duration as RealTime;

use anyhow::{Context as _, ensure};
use sim_core::hash::content;

use super::course::{self, Exercise};
use super::hints::{self, HINTS};
use super::judge::{self, Failure, Grader, Verdict};
use super::language::Language;
use super::progress::Progress;
use super::workshop::{self, SolutionBuilder};
use sim_record::run::stopwatch::Stopwatch;
use sim_scenario::Source;
use sim_search::progress::Spinner;
use sim_text::durations::spent;
use sim_text::paths::shown;
use sim_text::words::{WIDTH, hex, many, wrapped};
use sim_view::invocation::{Invocation, quoted};
use sim_view::report::VerdictKind;
use sim_view::terminal::{BAD, BufferedStdout, Color, GOOD};

/// How often to poll the solution file for changes.
const POLL_INTERVAL: RealTime = RealTime::from_millis(100);

/// The time limit for shrinking or explaining while the learner waits.
const TIME: &str = "--budget=30s";

pub(super) struct Lesson<'a> {
    exercise: &'a Exercise,
    workshop: SolutionBuilder,
    judge: Grader<'a>,
    /// The command that resumes this exercise.
    command: String,
    out: BufferedStdout,
    /// The contents of the solution when the current test started.
    judged: Vec<u8>,
}

/// The result of testing one version of the solution.
enum AttemptResult {
    Done,
    /// No run failed, but `--seeds` left some out.
    Incomplete,
    DoesNotBuild,
    Failed(Failure, PathBuf),
    /// The solution changed while it was being tested.
    Outdated,
}

impl<'a> Lesson<'a> {
    /// Opens an exercise folder, creating any missing files.
    pub(super) fn open(
        exercise: &'a Exercise,
        folder: PathBuf,
        language: Option<Language>,
        judge: Grader<'a>,
        command: String,
        color: Color,
    ) -> anyhow::Result<Self> {
        let (name, found) = (&exercise.name, Progress::read(&folder)?);
        let is_vacant =
            !folder.exists() || fs::read_dir(&folder).is_ok_and(|mut it| it.next().is_none());
        let language = workshop::language_in(&folder, language)?;
        let has_solution =
            language.is_some_and(|language| folder.join(language.solution()).is_file());
        ensure!(
            found.as_ref().map_or(is_vacant || has_solution, |found| found.exercise == *name),
            "{} already exists and does not belong to the exercise {name}, so nothing was \
             written: start in a different folder",
            shown(&folder)
        );
        let language = language.or_else(|| exercise.languages().next()).unwrap_or(Language::Rust);
        let skeleton = exercise.skeleton(language)?;
        found.unwrap_or_else(|| Progress::new(exercise)).write(&folder)?;
        let workshop = SolutionBuilder::open(exercise, folder, language, judge.python)?;
        workshop.supply(course::TEXT, exercise.text())?;
        workshop.supply(".gitignore", "/target/\n/results/\n")?;
        workshop.supply(&language.solution(), &skeleton)?;
        for (scenario, text) in exercise.scenarios() {
            workshop.supply(&course::file_of(scenario), text)?;
        }
        Ok(Self {
            exercise,
            workshop,
            judge,
            command,
            out: BufferedStdout::new(color),
            judged: Vec::new(),
        })
    }

    /// Tests the solution after every save until it passes, and returns the exit code.
    pub(super) fn work(&mut self, is_once: bool) -> anyhow::Result<u8> {
        let (text, solution) = (shown(&self.at(course::TEXT)), shown(&self.workshop.solution()));
        self.say(&format!("{}. The task is in {text}.\n", self.exercise.title()))?;
        if !self.at("target").exists() {
            self.say("The first build is slow; later builds are faster.\n")?;
        }
        let enters = (!is_once && io::stdin().is_terminal()).then(enters);
        loop {
            let round = self.round()?;
            match &round {
                AttemptResult::Done => return Ok(0),
                AttemptResult::Incomplete => return Ok(VerdictKind::Inconclusive.exit_code()),
                AttemptResult::Outdated => continue,
                AttemptResult::DoesNotBuild => {}
                AttemptResult::Failed(failure, program) => {
                    self.show_smallest(failure, program)?;
                    let how = match enters {
                        Some(_) => "Press Enter for a hint.".into(),
                        None => format!("For a hint:\n  {} --hint", self.command),
                    };
                    let score = self.score()?;
                    self.say(&format!("\n{score}"))?;
                    self.out.print([how])?;
                }
            }
            if is_once {
                return Ok(1);
            }
            self.say(&format!(
                "Checking {solution} every time you save it. Press Ctrl-C to stop.\n"
            ))?;
            while !self.is_saved() {
                pause();
                let is_asked = enters.as_ref().is_some_and(|enters| enters.try_recv().is_ok());
                if let (true, AttemptResult::Failed(failure, program)) = (is_asked, &round) {
                    self.hint(failure, program)?;
                }
            }
        }
    }

    /// Describes how many scenarios the current solution has passed.
    fn score(&self) -> anyhow::Result<String> {
        let (progress, all) = (self.progress()?, self.exercise.scenarios().count());
        let score = format!("{} of {all} scenarios passed.", progress.count(self.exercise));
        Ok(match progress.count_earlier(self.exercise) {
            0 => score,
            earlier => format!(
                "{score} An earlier version of your solution passed {earlier} more, which will be \
                 rerun after the others pass."
            ),
        })
    }

    /// Tests the solution once, shows the next hint if it fails, and returns the exit code.
    pub(super) fn hint_alone(&mut self) -> anyhow::Result<u8> {
        loop {
            match self.round()? {
                AttemptResult::Done => return Ok(0),
                AttemptResult::Incomplete => return Ok(VerdictKind::Inconclusive.exit_code()),
                AttemptResult::DoesNotBuild => return Ok(1),
                AttemptResult::Outdated => {}
                AttemptResult::Failed(failure, program) => {
                    self.say("")?;
                    return self.hint(&failure, &program).map(|()| 1);
                }
            }
        }
    }

    /// Builds the solution, and runs the scenarios that it has not passed, up to the first failure.
    fn round(&mut self) -> anyhow::Result<AttemptResult> {
        let solution = self.workshop.solution();
        self.judged =
            fs::read(&solution).with_context(|| format!("cannot read {}", shown(&solution)))?;
        let mut progress = self.progress()?;
        progress.take_up(self.workshop.language, &self.judged);
        let program = match self.workshop.build()? {
            Ok(program) => program,
            Err(errors) => {
                progress.write(&self.workshop.folder)?;
                let verdict = format!("{BAD}FAILED{BAD:#}  {} does not build", shown(&solution));
                self.out.print([errors, String::new(), verdict])?;
                return Ok(AttemptResult::DoesNotBuild);
            }
        };
        let width = self.exercise.scenarios().map(|(name, _)| name.len()).max().unwrap_or(0);
        for name in progress.begin(self.exercise, hex(content(&fs::read(&program)?))) {
            let (clock, spinner) = (Stopwatch::start(), Spinner::new(false, ""));
            spinner.is_at(|| name.into());
            let verdict = self.judge.sweep((name, self.source(name)?), &program, |runs| {
                spinner.tried(runs, clock.elapsed());
                !self.is_saved()
            });
            spinner.over();
            match verdict? {
                Verdict::Ended => return Ok(AttemptResult::Outdated),
                ref verdict @ (Verdict::Passed(runs) | Verdict::PassedSome(runs)) => {
                    if matches!(verdict, Verdict::Passed(_)) {
                        progress.pass(name);
                    }
                    progress.write(&self.workshop.folder)?;
                    let (runs, time) = (many(runs, "run"), spent(clock.elapsed()));
                    writeln!(self.out, "{GOOD}passed{GOOD:#}  {name:width$}  {runs} in {time}")?;
                    self.out.flush()?;
                }
                Verdict::Failed(failure) => {
                    progress.fail(&failure);
                    progress.write(&self.workshop.folder)?;
                    writeln!(self.out, "{BAD}FAILED{BAD:#}  {name:width$}  {}", failure.briefly())?;
                    let indented = |line: &str| format!("        {line}");
                    self.say(
                        &failure.message.lines().map(indented).collect::<Vec<_>>().join("\n"),
                    )?;
                    return Ok(AttemptResult::Failed(failure, program));
                }
            }
        }
        progress.write(&self.workshop.folder)?;
        if progress.open(self.exercise).next().is_some() {
            self.say(
                "INCONCLUSIVE: no run failed, but --seeds left some out; run again without --seeds \
                 to complete the exercise",
            )?;
            return Ok(AttemptResult::Incomplete);
        }
        writeln!(self.out, "{GOOD}DONE{GOOD:#}: {} passes all scenarios", shown(&solution))?;
        self.out.flush()?;
        Ok(AttemptResult::Done)
    }

    /// Prints the paths of the shrunk failure and its HTML timeline.
    fn show_smallest(&mut self, failure: &Failure, program: &Path) -> anyhow::Result<()> {
        let Some(smallest) = self.shrunk(failure, program)? else { return Ok(()) };
        let picture = smallest.with_extension("html");
        writeln!(self.out, "\nshrunk run     {}", shown(&smallest))?;
        if self.finish(sim("replay")?.arg(&smallest).arg("--html").arg(&picture))? {
            writeln!(self.out, "HTML timeline  {}", shown(&picture))?;
        }
        Ok(self.out.flush()?)
    }

    /// Shrinks a failure, or reuses an earlier result, and returns the file. Returns `None` if no single run failed or
    /// the solution has changed.
    fn shrunk(&self, failure: &Failure, program: &Path) -> anyhow::Result<Option<PathBuf>> {
        let Some(seed) = failure.seed else { return Ok(None) };
        let (smallest, origin) = (self.at("results/smallest.yaml"), self.at("results/smallest.of"));
        let scenario = self.at(&course::file_of(&failure.scenario));
        let of = hex(content(&(self.progress()?.program, fs::read(&scenario)?, seed)));
        if smallest.is_file() && fs::read_to_string(&origin).is_ok_and(|was| was == of) {
            return Ok(Some(smallest));
        }
        let mut shrink = sim("shrink")?;
        shrink.arg(scenario).args([&format!("--seed={seed}"), TIME, "--out"]).arg(&smallest);
        shrink.arg(format!("--runs={}", super::fairness::RUNS));
        shrink.args(judge::overrides(program).map(|one| format!("--set={one}")));
        if !self.finish(shrink.arg(format!("--jobs={}", self.judge.jobs)))? {
            return Ok(None);
        }
        fs::write(origin, of)?;
        Ok(Some(smallest))
    }

    fn hint(&mut self, failure: &Failure, program: &Path) -> anyhow::Result<()> {
        let mut progress = self.progress()?;
        let number = progress.next_hint(HINTS.len());
        progress.write(&self.workshop.folder)?;
        self.say(&format!("Hint {} of {}: {}\n", number + 1, HINTS.len(), HINTS[number]))?;
        match number {
            0 => {
                let scenario = self.judge.prepare(self.source(&failure.scenario)?, program)?;
                self.say(&hints::promise(
                    self.judge.catalogue,
                    self.exercise,
                    &*scenario,
                    failure,
                ))?;
            }
            1 | 2 => match self.shrunk(failure, program)? {
                Some(smallest) if number == 1 => self.show("replay", &smallest, &[])?,
                Some(smallest) => self.show("explain", &smallest, &["--no-shrink", TIME])?,
                None => self.say("There is no single run to show.")?,
            },
            _ => self.say(&hints::mistakes(self.exercise, &self.earliest(failure, program)?))?,
        }
        self.say("")
    }

    /// Runs another command as a hint. Its output suggests options that `learn` does not have, so the hint names it.
    fn show(&mut self, command: &str, scenario: &Path, options: &[&str]) -> anyhow::Result<()> {
        let program = Invocation::of_this_process().program();
        let line = [&[&*program, command, &quoted(&shown(scenario))], options].concat().join(" ");
        writeln!(
            self.out,
            "This hint comes from the command below. Add any suggested options to it."
        )?;
        writeln!(self.out, "  {line}\n")?;
        self.out.flush()?;
        sim(command)?.arg(scenario).args(options).status()?;
        Ok(())
    }

    /// Finds the failure in the easiest scenario, which is how known mistakes are identified. An edit may have broken a
    /// scenario that passed before.
    fn earliest(&self, failure: &Failure, program: &Path) -> anyhow::Result<Failure> {
        let progress = self.progress()?;
        for name in progress.open(self.exercise).filter(|name| *name < failure.scenario.as_str()) {
            let verdict = self.judge.sweep((name, self.source(name)?), program, |_| true)?;
            if let Verdict::Failed(earlier) = verdict {
                return Ok(earlier);
            }
        }
        Ok(failure.clone())
    }

    /// Runs a command silently, killing it if the solution changes. Returns whether it completed.
    fn finish(&self, command: &mut Command) -> anyhow::Result<bool> {
        let mut child = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        let (clock, spinner) = (Stopwatch::start(), Spinner::new(false, "shrinking"));
        loop {
            spinner.waited(clock.elapsed());
            if let Some(status) = child.try_wait()? {
                spinner.over();
                // Replaying a violation exits with code 1.
                return Ok(matches!(status.code(), Some(0 | 1)));
            }
            if self.is_saved() {
                child.kill()?;
            }
            pause();
        }
    }

    /// Whether the solution has changed. An editor may remove or empty the file for a moment while it saves.
    fn is_saved(&self) -> bool {
        fs::read(self.workshop.solution()).is_ok_and(|now| !now.is_empty() && now != self.judged)
    }

    fn progress(&self) -> anyhow::Result<Progress> {
        Ok(Progress::read(&self.workshop.folder)?.unwrap_or_else(|| Progress::new(self.exercise)))
    }

    /// The learner's copy of a scenario, which the printed commands refer to.
    fn source(&self, name: &str) -> anyhow::Result<Source> {
        Ok(Source::read(self.at(&course::file_of(name)))?)
    }

    fn at(&self, path: &str) -> PathBuf {
        self.workshop.folder.join(path)
    }

    fn say(&mut self, text: &str) -> anyhow::Result<()> {
        Ok(self.out.print(wrapped(&format!("{text}\n"), WIDTH))?)
    }
}

/// Builds a command that runs this executable. Using a child process lets a search be cancelled immediately.
pub(super) fn sim(command: &str) -> anyhow::Result<Command> {
    let mut sim =
        Command::new(std::env::current_exe().context("cannot find the path of this executable")?);
    sim.arg(command).stdin(Stdio::null());
    Ok(sim)
}

/// Returns a channel that receives a message whenever the learner presses Enter.
#[expect(
    clippy::disallowed_methods,
    reason = "a read of the terminal cannot be ended, so no scope can wait for it"
)]
fn enters() -> mpsc::Receiver<()> {
    let (send, receive) = mpsc::channel();
    thread::spawn(move || {
        io::stdin().lines().map_while(Result::ok).try_for_each(|_| send.send(()))
    });
    receive
}

#[expect(clippy::disallowed_methods, reason = "a learner saves in real time")]
pub(super) fn pause() {
    thread::sleep(POLL_INTERVAL);
}
