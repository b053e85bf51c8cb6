//! Tests a solution in a separate process when it is being graded with `--mark`.
//!
//! The simulator limits the resources of each node, but not the total memory or wall-clock time used to test a
//! solution. Testing each solution in its own process ensures that running out of memory or time cannot affect the
//! grades of other solutions.

use std::fs::File;
use std::io::{self, Read as _, Seek as _, Write as _};
use std::path::Path;
use std::process::{Child, Command, ExitStatus};

use serde::{Deserialize, Serialize};
use sim_core::Duration;
use sim_run::process::stopwatch::Stopwatch;
use sim_text::words::clipped;

use super::LearnArgs;
use super::course::Exercise;
use super::grader::{Grader, SolutionFailure};
use super::lesson::{pause, sim};

/// The default wall-clock time limit for testing one solution. `--budget` overrides it.
const BUDGET: Duration = Duration::from_secs(3_600);

/// The result of testing a solution.
#[derive(Serialize, Deserialize)]
pub(super) struct TestResult {
    /// The number of scenarios passed before the first failure.
    pub(super) passed: usize,
    pub(super) failed: Option<SolutionFailure>,
}

/// Tests a program in a child process. If the child does not produce a result, for example because it timed out,
/// returns `Ok(Err(reason))`.
///
/// # Errors
///
/// Returns an error if the child process cannot be started. Such an error is not caused by the solution.
pub(super) fn test(
    exercise: &Exercise,
    program: &Path,
    args: &LearnArgs,
) -> anyhow::Result<Result<TestResult, String>> {
    // Use files rather than pipes, because a child that filled a pipe would block until it timed out.
    let (mut out, mut errors) = (tempfile::tempfile()?, tempfile::tempfile()?);
    let mut command = command(exercise, program, args)?;
    let child = command.stdout(out.try_clone()?).stderr(errors.try_clone()?).spawn()?;
    let budget = args.budget.unwrap_or(BUDGET);
    let Some(status) = wait(child, budget)? else {
        return Ok(Err(format!("testing the solution took more than {budget}; raise --budget")));
    };
    if status.success() {
        return Ok(Ok(serde_json::from_str(&contents(&mut out)?)?));
    }
    // Hide the program's temporary path, which would make the message differ between runs.
    let errors = contents(&mut errors)?.replace(&*program.to_string_lossy(), "the solution");
    let errors = clipped(&errors.split_whitespace().collect::<Vec<_>>().join(" "), 500);
    Ok(Err(format!("the solution could not be tested ({status}): {errors}")))
}

/// Tests a program and prints the result as JSON. This runs in the child process that [`test()`] starts.
pub(super) fn print(
    grader: &Grader<'_>,
    exercise: &Exercise,
    program: &Path,
) -> anyhow::Result<u8> {
    let (passed, failed) = grader.first_failure(exercise, program, |_| false)?;
    writeln!(io::stdout(), "{}", serde_json::to_string(&TestResult { passed, failed })?)?;
    Ok(0)
}

fn command(exercise: &Exercise, program: &Path, args: &LearnArgs) -> anyhow::Result<Command> {
    let mut command = sim("learn")?;
    command.arg("--color=never").arg("--program").arg(program);
    command.args(args.salt.as_ref().map(|salt| format!("--salt={salt}")));
    command.args(args.seeds.map(|seeds| format!("--seeds={seeds}")));
    command.args(args.jobs.map(|jobs| format!("--jobs={jobs}")));
    if let Some(course) = &args.course {
        command.arg("--course").arg(Path::new(".").join(course));
    }
    command.arg("--").arg(&exercise.name);
    Ok(command)
}

/// Waits for a process to exit. Kills it and returns `None` on timeout.
fn wait(mut child: Child, time: Duration) -> io::Result<Option<ExitStatus>> {
    let clock = Stopwatch::start();
    while clock.elapsed() < time {
        pause();
        if let Some(status) = child.try_wait()? {
            return Ok(Some(status));
        }
    }
    child.kill()?;
    child.wait().map(|_| None)
}

fn contents(file: &mut File) -> io::Result<String> {
    let mut bytes = Vec::new();
    file.rewind()?;
    file.read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}
