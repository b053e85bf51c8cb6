//! Sets up a learner's exercise folder, and tests the solution every time it is saved.

use std::fs;
use std::io::{self, IsTerminal as _, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::Duration as RealTime;

use anyhow::{Context as _, ensure};
use sim_core::internal::hash::content;
use sim_run::process::stopwatch::Stopwatch;
use sim_scenario::ScenarioSource;
use sim_search::progress::Spinner;
use sim_search::verdict::VerdictKind;
use sim_text::durations::spent;
use sim_text::outputs;
use sim_text::paths::shown;
use sim_text::words::{WIDTH, hex, many, wrapped};
use sim_view::invocation::{CommandPrefix, quoted};
use sim_view::terminal::{BAD, BufferedStdout, ColorMode, GOOD};

use super::builder::{self, SolutionCompiler};
use super::course::{self, Exercise};
use super::grader::{self, Grader, ScenarioVerdict, SolutionFailure};
use super::hints::{self, HINTS};
use super::language::Language;
use super::progress::LearnerProgress;

/// How often to poll the solution file for changes.
const POLL_INTERVAL: RealTime = RealTime::from_millis(100);

/// The command-line option that limits how long the learner has to wait for a failure to be shrunk or explained.
const TIME: &str = "--budget=30s";

/// Builds and tests a learner's solution to one exercise, and shows the results and hints.
pub(super) struct ExerciseSession<'a> {
    exercise: &'a Exercise,
    builder: SolutionCompiler,
    grader: Grader<'a>,
    /// The command that resumes this exercise.
    command: String,
    out: BufferedStdout,
    /// The contents of the solution when the current test started.
    tested_source: Vec<u8>,
}

/// The result of testing one version of the solution.
enum AttemptResult {
    Done,
    /// No run failed, but `--seeds` skipped some of the seeds.
    Incomplete,
    DoesNotBuild,
    Failed(SolutionFailure, PathBuf),
    /// The solution changed while it was being tested.
    Outdated,
}

impl<'a> ExerciseSession<'a> {
    /// Opens an exercise folder, creating any missing files.
    pub(super) fn open(
        exercise: &'a Exercise,
        folder: PathBuf,
        language: Option<Language>,
        grader: Grader<'a>,
        command: String,
        color: ColorMode,
    ) -> anyhow::Result<Self> {
        let (name, found) = (&exercise.name, LearnerProgress::read(&folder)?);
        let is_vacant =
            !folder.exists() || fs::read_dir(&folder).is_ok_and(|mut it| it.next().is_none());
        let language = builder::language_in(&folder, language)?;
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
        found.unwrap_or_else(|| LearnerProgress::new(exercise)).write(&folder)?;
        let builder = SolutionCompiler::open(exercise, folder, language, grader.python)?;
        builder.create_if_missing(course::TEXT, exercise.text())?;
        builder.create_if_missing(".gitignore", "/target/\n/results/\n")?;
        builder.create_if_missing(&language.solution(), &skeleton)?;
        for (scenario, text) in exercise.scenarios() {
            builder.create_if_missing(&course::file_of(scenario), text)?;
        }
        Ok(Self {
            exercise,
            builder,
            grader,
            command,
            out: BufferedStdout::new(color),
            tested_source: Vec::new(),
        })
    }

    /// Tests the solution after every save until it passes, and returns the exit code.
    pub(super) fn work(&mut self, is_once: bool) -> anyhow::Result<u8> {
        let (text, solution) = (shown(&self.at(course::TEXT)), shown(&self.builder.solution()));
        self.print_wrapped(&format!("{}. The task is in {text}.\n", self.exercise.title()))?;
        if !self.at("target").exists() {
            self.print_wrapped("The first build is slow; later builds are faster.\n")?;
        }
        let enter_presses = (!is_once && io::stdin().is_terminal()).then(enter_presses);
        loop {
            let round = self.round()?;
            match &round {
                AttemptResult::Done => return Ok(0),
                AttemptResult::Incomplete => return Ok(VerdictKind::Inconclusive.exit_code()),
                AttemptResult::Outdated => continue,
                AttemptResult::DoesNotBuild => {}
                AttemptResult::Failed(failure, program) => {
                    self.show_smallest(failure, program)?;
                    let how = match enter_presses {
                        Some(_) => "Press Enter for a hint.".into(),
                        None => format!("For a hint:\n  {} --hint", self.command),
                    };
                    let score = self.score()?;
                    self.print_wrapped(&format!("\n{score}"))?;
                    self.out.print([how])?;
                }
            }
            if is_once {
                return Ok(1);
            }
            self.print_wrapped(&format!(
                "Checking {solution} every time you save it. Press Ctrl-C to stop.\n"
            ))?;
            while !self.solution_has_changed() {
                pause();
                let is_asked = enter_presses
                    .as_ref()
                    .is_some_and(|enter_presses| enter_presses.try_recv().is_ok());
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
    pub(super) fn test_and_hint(&mut self) -> anyhow::Result<u8> {
        loop {
            match self.round()? {
                AttemptResult::Done => return Ok(0),
                AttemptResult::Incomplete => return Ok(VerdictKind::Inconclusive.exit_code()),
                AttemptResult::DoesNotBuild => return Ok(1),
                AttemptResult::Outdated => {}
                AttemptResult::Failed(failure, program) => {
                    self.print_wrapped("")?;
                    return self.hint(&failure, &program).map(|()| 1);
                }
            }
        }
    }

    /// Builds the solution, and runs the scenarios that it has not passed yet. Stops at the first failure.
    fn round(&mut self) -> anyhow::Result<AttemptResult> {
        let solution = self.builder.solution();
        self.tested_source =
            fs::read(&solution).with_context(|| format!("cannot read {}", shown(&solution)))?;
        let mut progress = self.progress()?;
        progress.set_solution(self.builder.language, &self.tested_source);
        let program = match self.builder.build()? {
            Ok(program) => program,
            Err(errors) => {
                progress.write(&self.builder.folder)?;
                let verdict = format!("{BAD}FAILED{BAD:#}  {} does not build", shown(&solution));
                self.out.print([errors, String::new(), verdict])?;
                return Ok(AttemptResult::DoesNotBuild);
            }
        };
        let width = self.exercise.scenarios().map(|(name, _)| name.len()).max().unwrap_or(0);
        for name in progress.begin(self.exercise, hex(content(&fs::read(&program)?))) {
            let (clock, spinner) = (Stopwatch::start(), Spinner::new(false, ""));
            spinner.is_at(|| name.into());
            let verdict = self.grader.sweep((name, self.source(name)?), &program, |runs| {
                spinner.tried(runs, clock.elapsed());
                !self.solution_has_changed()
            });
            spinner.over();
            match verdict? {
                ScenarioVerdict::Cancelled => return Ok(AttemptResult::Outdated),
                ref
                verdict @ (ScenarioVerdict::Passed(runs) | ScenarioVerdict::PassedSome(runs)) => {
                    if matches!(verdict, ScenarioVerdict::Passed(_)) {
                        progress.pass(name);
                    }
                    progress.write(&self.builder.folder)?;
                    let (runs, time) = (many(runs, "run"), spent(clock.elapsed()));
                    writeln!(self.out, "{GOOD}passed{GOOD:#}  {name:width$}  {runs} in {time}")?;
                    self.out.flush()?;
                }
                ScenarioVerdict::Failed(failure) => {
                    progress.fail(&failure);
                    progress.write(&self.builder.folder)?;
                    writeln!(
                        self.out,
                        "{BAD}FAILED{BAD:#}  {name:width$}  {}",
                        failure.headline()
                    )?;
                    let indented = |line: &str| format!("        {line}");
                    self.print_wrapped(
                        &failure.message.lines().map(indented).collect::<Vec<_>>().join("\n"),
                    )?;
                    return Ok(AttemptResult::Failed(failure, program));
                }
            }
        }
        progress.write(&self.builder.folder)?;
        if progress.open(self.exercise).next().is_some() {
            self.print_wrapped(
                "INCONCLUSIVE: no run failed, but --seeds left some out; run again without --seeds \
                 to complete the exercise",
            )?;
            return Ok(AttemptResult::Incomplete);
        }
        for (name, original) in self.exercise.scenarios() {
            if !self.source(name)?.text.lines().eq(original.lines()) {
                let file = shown(&self.at(&course::file_of(name)));
                self.print_wrapped(&format!(
                    "warning: {file} differs from the exercise's scenario, so this result may not \
                     hold when the solution is graded; delete the file to restore it"
                ))?;
            }
        }
        writeln!(self.out, "{GOOD}DONE{GOOD:#}: {} passes all scenarios", shown(&solution))?;
        self.out.flush()?;
        Ok(AttemptResult::Done)
    }

    /// Shrinks the failing run, writes an HTML timeline of the shrunk run, and prints the paths of both files.
    fn show_smallest(&mut self, failure: &SolutionFailure, program: &Path) -> anyhow::Result<()> {
        let Some(smallest) = self.shrunk(failure, program)? else { return Ok(()) };
        let picture = smallest.with_extension("html");
        writeln!(self.out, "\nshrunk run     {}", shown(&smallest))?;
        if self.finish(sim("replay")?.arg(&smallest).arg("--html").arg(&picture))? {
            writeln!(self.out, "HTML timeline  {}", shown(&picture))?;
        }
        Ok(self.out.flush()?)
    }

    /// Shrinks a failing run to a minimal scenario, and returns the path of that scenario. Reuses a cached result if
    /// there is one. Returns `None` if the failure has no specific seed, or if shrinking does not finish, for example
    /// because the learner edits the solution.
    fn shrunk(&self, failure: &SolutionFailure, program: &Path) -> anyhow::Result<Option<PathBuf>> {
        let Some(seed) = failure.seed else { return Ok(None) };
        let (smallest, origin) = (self.at("results/smallest.yaml"), self.at("results/smallest.of"));
        let scenario = self.at(&course::file_of(&failure.scenario));
        let of = hex(content(&(self.progress()?.program, fs::read(&scenario)?, seed)));
        if smallest.is_file() && fs::read_to_string(&origin).is_ok_and(|was| was == of) {
            return Ok(Some(smallest));
        }
        let mut shrink = sim("shrink")?;
        shrink.arg(scenario).args([&format!("--seed={seed}"), TIME, "--out"]).arg(&smallest);
        shrink.arg("--supersede");
        shrink.arg(format!("--runs={}", super::fairness::RUNS));
        shrink.args(grader::overrides(program).iter().map(|one| format!("--set={one}")));
        if !self.finish(shrink.arg(format!("--jobs={}", self.grader.jobs)))? {
            return Ok(None);
        }
        outputs::write(&origin, "shrunk attempt", &of)?;
        Ok(Some(smallest))
    }

    fn hint(&mut self, failure: &SolutionFailure, program: &Path) -> anyhow::Result<()> {
        let mut progress = self.progress()?;
        let number = progress.next_hint(HINTS.len());
        progress.write(&self.builder.folder)?;
        self.print_wrapped(&format!(
            "Hint {} of {}: {}\n",
            number + 1,
            HINTS.len(),
            HINTS[number]
        ))?;
        match number {
            0 => {
                let scenario = self.grader.prepare(self.source(&failure.scenario)?, program)?;
                self.print_wrapped(&hints::promise(
                    self.grader.catalogue,
                    self.exercise,
                    &scenario,
                    failure,
                ))?;
            }
            1 | 2 => match self.shrunk(failure, program)? {
                Some(smallest) if number == 1 => self.show("replay", &smallest, &[])?,
                Some(smallest) => self.show("explain", &smallest, &["--no-shrink", TIME])?,
                None => self.print_wrapped("There is no single run to show.")?,
            },
            _ => self.print_wrapped(&hints::mistakes(
                self.exercise,
                &self.earliest(failure, program)?,
            ))?,
        }
        self.print_wrapped("")
    }

    /// Runs another `sim` command and shows its output as a hint. The command line is printed first, to make it clear
    /// that any options suggested in the output apply to that command and not to `sim learn`.
    fn show(&mut self, command: &str, scenario: &Path, options: &[&str]) -> anyhow::Result<()> {
        let program = CommandPrefix::of_this_process().program();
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

    /// Finds the easiest scenario that the solution fails, and returns that failure. Known mistakes are recognised by
    /// the first scenario in which they cause a failure. Easier scenarios are rerun even if they passed before, because
    /// the learner may have introduced a bug since then.
    fn earliest(
        &self,
        failure: &SolutionFailure,
        program: &Path,
    ) -> anyhow::Result<SolutionFailure> {
        let progress = self.progress()?;
        for name in progress.open(self.exercise).filter(|name| *name < failure.scenario.as_str()) {
            let verdict = self.grader.sweep((name, self.source(name)?), program, |_| true)?;
            if let ScenarioVerdict::Failed(earlier) = verdict {
                return Ok(earlier);
            }
        }
        Ok(failure.clone())
    }

    /// Runs a command with its output hidden, and kills it if the learner edits the solution. Returns whether the
    /// command finished successfully.
    fn finish(&self, command: &mut Command) -> anyhow::Result<bool> {
        let mut child = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        let (clock, spinner) = (Stopwatch::start(), Spinner::new(false, "shrinking"));
        loop {
            spinner.waited(clock.elapsed());
            if let Some(status) = child.try_wait()? {
                spinner.over();
                // Exit code 1 also counts as success, because `sim replay` returns it for a run with a violation.
                return Ok(matches!(status.code(), Some(0 | 1)));
            }
            if self.solution_has_changed() {
                child.kill()?;
            }
            pause();
        }
    }

    /// Returns whether the solution file has changed since the current test started. A missing or empty file does not
    /// count as a change, because some editors briefly delete or truncate a file while saving it.
    fn solution_has_changed(&self) -> bool {
        fs::read(self.builder.solution())
            .is_ok_and(|now| !now.is_empty() && now != self.tested_source)
    }

    fn progress(&self) -> anyhow::Result<LearnerProgress> {
        Ok(LearnerProgress::read(&self.builder.folder)?
            .unwrap_or_else(|| LearnerProgress::new(self.exercise)))
    }

    /// Reads a scenario from the learner's exercise folder. The commands shown to the learner refer to this file, so
    /// testing with it ensures that they reproduce the same runs.
    fn source(&self, name: &str) -> anyhow::Result<ScenarioSource> {
        Ok(self.grader.catalogue.read(self.at(&course::file_of(name)))?)
    }

    fn at(&self, path: &str) -> PathBuf {
        self.builder.folder.join(path)
    }

    fn print_wrapped(&mut self, text: &str) -> anyhow::Result<()> {
        Ok(self.out.print(wrapped(&format!("{text}\n"), WIDTH))?)
    }
}

/// Builds a command that runs a `sim` subcommand using the current executable. Long searches run in a child process so
/// that they can be cancelled immediately.
pub(super) fn sim(command: &str) -> anyhow::Result<Command> {
    let mut sim =
        Command::new(std::env::current_exe().context("cannot find the path of this executable")?);
    sim.arg(command).stdin(Stdio::null());
    Ok(sim)
}

/// Returns a channel that receives a message whenever the learner presses Enter.
#[expect(
    clippy::disallowed_methods,
    reason = "reading the terminal cannot be cancelled, so a scoped thread would never finish"
)]
fn enter_presses() -> mpsc::Receiver<()> {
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
