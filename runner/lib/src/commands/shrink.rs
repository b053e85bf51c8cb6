//! `sim shrink`: shrinks a failing seed to the smallest scenario that fails in the same way.

use std::path::{Path, PathBuf};

use anyhow::bail;
use sim_core::report::FailureKind;
use sim_run::catalogue::Catalogue;
use sim_run::files::saved_failure;
use sim_run::process::{signals, watch};
use sim_scenario::ScenarioSource;
use sim_search::budget::Deadline;
use sim_search::progress::Spinner;
use sim_search::shrink::{
    self, FailureOrigin, ReferenceImplementation, ReferenceRunResult, ScenarioHeader,
    SharedBestResult, ShrinkOptions, ShrinkResult, StopReason,
};
use sim_text::durations::spent;
use sim_text::table::{Cell, aligned};
use sim_text::words::many;
use sim_text::{outputs, paths};
use sim_view::invocation::CommandPrefix;
use sim_view::terminal::{BufferedStdout, ColorMode, DOUBTFUL, GOOD};

use crate::args::{ShrinkArgs, threads};
use crate::console::labelled;
use crate::input::failing::{self, FailingRun};
use crate::results;

pub(crate) fn shrink(
    catalogue: &Catalogue,
    args: &ShrinkArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    let deadline = Deadline::new(args.budget, &failing::NEVER_STOP);
    let run = match failing::find_run(catalogue, &args.scenario, args.seed, deadline)? {
        Ok(run) => run,
        Err(why) => {
            return Ok(failing::report_none(&why, &args.scenario, args.seed, "shrink", color));
        }
    };
    let path = args.out.clone().unwrap_or_else(|| default_path(&run, args.scenario.path()));
    outputs::check(&path, &[&run.source.path])?;
    let origin = match args.supersede {
        true => String::from("latest shrunk scenario"),
        false => file_origin(&run.source, run.property),
    };
    let control = run.control(catalogue, &args.control)?;
    let stop = signals::install_handlers();
    let jobs = threads(args.jobs);
    let (known, progress) = (SharedBestResult::default(), Spinner::new(args.quiet, "initial run"));
    let options = ShrinkOptions {
        jobs,
        needs_faults: args.needs_faults,
        is_regression: !run.is_lesson && !args.lesson,
        time: deadline.left(),
        runs: args.runs.unwrap_or(u64::MAX),
        ..run.shrink_options(catalogue, &control, stop, &progress, &known)
    };
    let report = |shrunk: &ShrinkResult| {
        write(&run, shrunk, &path, &origin, args.lesson)?;
        // Skip the verification run if the search was interrupted.
        let mut written = None;
        if shrunk.ending != StopReason::Interrupted {
            let check = || deadline.with_overtime().run(|| check(catalogue, &run, shrunk, &path));
            written = watch::unless_interrupted(check).flatten().transpose()?;
        }
        let shown = paths::shown(&path);
        let replay = CommandPrefix::of_this_process().replay(&shown, shrunk.seed(), &[]);
        let lines = summary(&run, (shrunk, &control), written.as_ref(), jobs, (&shown, &replay));
        anyhow::Ok(BufferedStdout::new(color).print(lines)?)
    };
    let leave = || {
        progress.over();
        known.take().map_or(Ok(false), |shrunk| report(&shrunk).map(|()| true))
    };
    let shrunk = signals::run_interruptibly(
        &format!("seed {}", run.seed),
        || shrink::shrink(&options),
        leave,
    );
    report(&shrunk)?;
    Ok(match shrunk.ending {
        StopReason::Smallest | StopReason::BudgetSpent => 0,
        StopReason::Interrupted => signals::exit_code(),
    })
}

/// Returns the default output path for the shrunk scenario. `path` is the input file that the user named.
pub(super) fn default_path(run: &FailingRun, path: &Path) -> PathBuf {
    if saved_failure::is_saved_failure(path) {
        return path.with_extension("yaml");
    }
    let name = format!("{}-{}.yaml", run.property, run.seed);
    results::default_failures_folder(&run.source).join(name)
}

/// Returns the origin of a shrunk scenario, which only supersedes one for the same scenario, settings and property.
pub(super) fn file_origin(source: &ScenarioSource, property: &str) -> String {
    format!("shrunk {property} {}", source.text)
}

/// Writes the shrunk scenario to a file, with a header comment that identifies the original failure.
pub(super) fn write(
    run: &FailingRun,
    shrunk: &ShrinkResult,
    path: &Path,
    origin: &str,
    as_lesson: bool,
) -> anyhow::Result<()> {
    let replay = CommandPrefix::portable().replay(&paths::anywhere(path), shrunk.seed(), &[]);
    results::write_scenario(&run.source, path, origin, &file_text(run, shrunk, &replay, as_lesson))
}

/// Returns the shrunk scenario with its header comment. `replay` is the command that runs it.
pub(crate) fn file_text(
    run: &FailingRun,
    shrunk: &ShrinkResult,
    replay: &str,
    as_lesson: bool,
) -> String {
    let message = shrunk.outcome().violated().map_or(&run.message, |(_, evidence)| &evidence.text);
    let opening = ScenarioHeader {
        property: run.property,
        message,
        flaw: run.flaw.filter(|_| shrunk.has_flaw()),
        from: &paths::anywhere(&run.source.path),
        overrides: &run.source.overrides,
        origin: FailureOrigin::Seed(run.seed),
        replay,
    };
    let body = shrunk.text(&opening.about(), run.is_lesson || as_lesson);
    format!("{}{body}", opening.comment(shrunk))
}

/// Runs the shrunk scenario that was written to `path`, and checks that it violates the same property as the original
/// run.
pub(super) fn check(
    catalogue: &Catalogue,
    run: &FailingRun,
    shrunk: &ShrinkResult,
    path: &Path,
) -> anyhow::Result<FailingRun> {
    let source = catalogue.read(path)?;
    let text = source.text.clone();
    match FailingRun::of(catalogue, source, shrunk.seed(), text)? {
        Ok(written) if written.property == run.property => Ok(written),
        other => bail!(
            "the shrunk scenario {} violates {} instead of {}. This is a bug in sim",
            paths::shown(path),
            other.map_or("nothing", |other| other.property),
            run.property
        ),
    }
}

/// Returns the name of the event, such as a message or timer, that a node was handling when it violated an invariant.
fn last_input(run: &FailingRun) -> Option<&str> {
    Some(run.outcome.signature.as_ref()?.last_step()?.1)
}

/// Describes the result of running the correct implementation (the control) on the shrunk scenario.
fn control_report(
    run: &FailingRun,
    control: &ReferenceImplementation,
    result: &ReferenceRunResult,
) -> String {
    let with = match control {
        ReferenceImplementation::BuiltInSolution => "with the built-in solution".into(),
        ReferenceImplementation::Overrides(overrides) => {
            format!("with {}", overrides.join(" and "))
        }
        ReferenceImplementation::WithoutFlaw | ReferenceImplementation::None => {
            "without the flaw".into()
        }
    };
    let advice = format!(
        "no correct implementation has run this scenario. To check that one passes it, use \
         --control-set{}",
        if run.runs_programs {
            ", or --control-program if the nodes come from --program"
        } else {
            ""
        }
    );
    match result {
        ReferenceRunResult::Absent => format!("none: {advice}"),
        ReferenceRunResult::Unsuitable => {
            format!("none: the built-in solution does not pass the original run, so {advice}")
        }
        ReferenceRunResult::Passed(0) => format!("there was no time for a final run {with}"),
        ReferenceRunResult::Passed(seeds) => format!("passes on {} {with}", many(*seeds, "seed")),
        ReferenceRunResult::Inconclusive(why) => {
            format!("violates nothing {with}, but that run is inconclusive: {why}")
        }
        ReferenceRunResult::Failed(seed) => format!(
            "seed {seed} does not pass {with} either, so this scenario may not show the bug"
        ),
    }
}

fn summary(
    run: &FailingRun,
    (shrunk, control): (&ShrinkResult, &ReferenceImplementation),
    written: Option<&FailingRun>,
    jobs: usize,
    (file, replay): (&str, &str),
) -> Vec<String> {
    let mut lines = vec![format!("{}, seed {}", paths::shown(&run.source.path), run.seed)];
    lines.extend(run.source.overrides.iter().map(|one| format!("  with {one}")));
    lines.push(String::new());
    let heading = ("", String::from("before"), String::from("after"));
    let row = |(name, before, after)| {
        [format!("{name:<10}"), format!("{before:>12}"), format!("{after:>12}")].map(Cell::from)
    };
    let rows: Vec<_> =
        [heading].into_iter().chain(shrunk.before.rows(shrunk.after())).map(row).collect();
    lines.extend(aligned(&rows));
    lines.push(String::new());
    let (runs, elapsed) = (many(shrunk.runs, "run"), spent(shrunk.elapsed));
    let threads = many(jobs as u64, "thread");
    lines.push(format!("tried       {runs} in {elapsed} on {threads}"));
    let seeds = match shrunk.failing_seeds {
        _ if shrunk.fails_on_every_seed() => String::from("every seed fails"),
        None => String::from("this seed fails"),
        Some(0) => format!("this seed fails, but none of {} others", shrink::SAMPLE),
        Some(failing) => format!("{failing} of {} seeds fail", shrink::SAMPLE),
    };
    lines.push(format!(
        "violates    {} at {}; {seeds}",
        run.property,
        shrunk.outcome().violation().map_or_else(|| shrunk.outcome().ended, |it| it.time)
    ));
    if let Some((_, evidence)) = shrunk.outcome().violated()
        && let FailureKind::Anomaly(anomaly) = &evidence.kind
    {
        lines.push(format!("            {anomaly}, as before"));
    }
    lines.extend(labelled("control", &control_report(run, control, &shrunk.control)));
    lines.extend(shrunk.regression.iter().flat_map(crate::input::variations::plan_report));
    if let Some((before, now)) = last_input(run).zip(written.and_then(last_input))
        && before != now
    {
        // Warn that the shrunk scenario may expose a different bug than the original run. Omit the warning if the
        // shrinker was comparing against the same code with the original bug disabled, because that comparison guards
        // against switching to a different bug.
        let doubt = if control.is_same_code() { "" } else { "; this may be a different bug" };
        let text = format!("the violation now occurs at `{now}` instead of `{before}`{doubt}");
        lines.extend(labelled("step", &text));
    }
    if shrunk.before.faults > 0 && shrunk.after().faults == 0 {
        lines.push(String::from(
            "faults      none needed; if the original failure needed a fault, this is \
             a\n            different bug, and --needs-faults shrinks the original one",
        ));
    }
    if shrunk.outcome().ended > run.outcome.ended {
        let why = "longer than before, so that a correct system has time to answer or recover";
        lines.extend(labelled("duration", why));
    }
    if shrunk.has_unwritten_requests {
        lines.push(String::from("requests    not shrunk: they cannot be written as a script"));
    }
    lines.push(format!("file        {file}"));
    if written.is_none() && shrunk.ending != StopReason::Interrupted {
        lines.push(String::from("            (there was no time to run the file once more)"));
    }
    lines.extend([String::from("to replay it:"), format!("  {replay}"), String::new()]);
    let (style, word, why) = match shrunk.ending {
        StopReason::Smallest | StopReason::BudgetSpent
            if matches!(shrunk.control, ReferenceRunResult::Failed(_)) =>
        {
            (DOUBTFUL, "NOT CONFIRMED", "the control fails too; check that it is correct")
        }
        StopReason::Smallest => (GOOD, "SHRUNK", "no further simplification was found"),
        StopReason::BudgetSpent if !shrunk.after().is_simpler_than(&shrunk.before) => {
            (DOUBTFUL, "NOT SHRUNK", "it may get smaller with a higher --budget or --runs")
        }
        StopReason::BudgetSpent => {
            (GOOD, "SHRUNK", "it may get smaller with a higher --budget or --runs")
        }
        StopReason::Interrupted => {
            (DOUBTFUL, "INTERRUPTED", "this is the smallest scenario found so far")
        }
    };
    lines.push(format!("{style}{word}{style:#}: {why}"));
    lines
}
