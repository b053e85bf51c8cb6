//! The `sim explain` command, which explains why the run with a given seed fails.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

use anyhow::Context as _;
use serde::Serialize;
use sim_run::catalogue::Catalogue;
use sim_run::process::signals;
use sim_run::trace::run_trace::TraceCaptureOptions;
use sim_scenario::ScenarioSource;
use sim_search::budget::Deadline;
use sim_search::explain::{self, AnalysisStage, ExplainOptions, Explanation};
use sim_search::progress::Spinner;
use sim_search::shrink::{
    ReferenceImplementation, ReferenceRunResult, SharedBestResult, ShrinkOptions, StopReason,
};
use sim_text::{outputs, paths};
use sim_view::explanation::{self, ExplanationContext, ExplanationText};
use sim_view::invocation::CommandPrefix;
use sim_view::page::origin::{self, RunOrigin};
use sim_view::terminal::{BufferedStdout, ColorMode};

use super::drawing::Timeline;
use super::shrink;
use crate::args::{ExplainArgs, OutputFormat, threads};
use crate::input::failing::{self, FailingRun};

/// The output of `--format json`.
#[derive(Serialize)]
struct JsonReport<'a> {
    #[serde(flatten)]
    explanation: &'a Explanation,
    /// Determines which of the ranked steps in the explanation's `evidence` appear in the brief text output. A step is
    /// shown only if its rank is less than this number.
    evidence_shown: usize,
    /// The path of the shrunk scenario, or `None` if the original run was explained.
    shrunk_scenario: Option<&'a str>,
}

pub(crate) fn explain(
    catalogue: &Catalogue,
    args: &ExplainArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    let deadline = Deadline::new(args.budget, &failing::NEVER_STOP);
    let original = match failing::find_run(catalogue, &args.scenario, args.seed, deadline)? {
        Ok(run) => run,
        Err(why) => {
            return Ok(failing::report_none(&why, &args.scenario, args.seed, "explain", color));
        }
    };
    let control = original.control(catalogue, &args.control)?;
    if !args.quiet && args.format == OutputFormat::Human {
        original.announce(color);
    }
    let stop = signals::install_handlers();
    let progress = Spinner::new(args.quiet, "initial run");
    let shrunk = match args.shrinks() {
        true => shrink_first(catalogue, args, &original, &control, &progress, deadline)?,
        false => None,
    };
    let named = args.scenario.path();
    let (run, path) = shrunk.as_ref().map_or((&original, named), |(run, path)| (run, path));
    // Use the standalone scenario that reproduces this run, because the search needs to override individual random
    // decisions in it.
    let prepare =
        |text: String| catalogue.prepare(&ScenarioSource::new(run.source.path.clone(), text));
    let scenario = prepare(run.text.clone())?;
    // `control` is a correct implementation to compare the failing run against. Use it only if it is the same code with
    // the bug disabled, because a different program would diverge from the failing run at the very first step.
    let control = control.scenario(&run.text, run.seed).filter(|_| control.is_same_code());
    let control = control.map(prepare).transpose()?;
    let essential = failing::essential(deadline, &scenario);
    let options = ExplainOptions {
        catalogue,
        text: &run.text,
        scenario: &scenario,
        control: control.as_ref(),
        seed: run.seed,
        property: run.property,
        outcome: run.outcome.clone(),
        has_failure_rate: args.all || args.format == OutputFormat::Json || args.html.is_some(),
        jobs: threads(args.jobs),
        time: deadline.left(),
        evidence_time: essential.left(),
        stop,
        progress: &progress,
    };
    let (source, excerpt) = (&run.source, &TraceCaptureOptions::default());
    let origin = RunOrigin { catalogue, path, source, scenario: &scenario, excerpt };
    let (named, path) = (paths::shown(named), paths::shown(path));
    let about = ExplanationContext {
        path: &named,
        shrunk_from: shrunk.is_some().then_some(original.seed),
        promise: origin::property_description(catalogue, &scenario, run.property),
        flaw: run.flaw,
        replay: &CommandPrefix::of_this_process().replay(&path, run.seed, &run.source.overrides),
        drawn: None,
        is_interrupted: false,
    };
    let text = if args.all { explanation::text } else { explanation::brief::text };
    let printed = AtomicUsize::new(0);
    let print_new = |lines: &[String]| {
        let new = lines.iter().skip(printed.fetch_max(lines.len(), Ordering::Relaxed));
        progress.suspend(|| BufferedStdout::new(color).print(new))
    };
    // The latest partial explanation, and the result of printing it and of writing its HTML timeline.
    let known: Mutex<Option<(Explanation, anyhow::Result<Option<String>>)>> = Mutex::default();
    let search = || {
        let mut timeline = args.html.as_ref().map(|file| Timeline::new(file, &origin, essential));
        explain::explain(&options, |explanation, events| {
            let drawn = timeline.as_mut().map(|it| it.update(events, explanation)).transpose();
            // The lock keeps an interrupt from completing these lines with those of an earlier explanation.
            let mut latest = known.lock().unwrap_or_else(PoisonError::into_inner);
            let drawn = drawn.and_then(|drawn| {
                if args.format == OutputFormat::Human {
                    let ExplanationText { lines, ready } = text(explanation, &about);
                    print_new(&lines[..ready])?;
                }
                Ok(drawn)
            });
            *latest = Some((explanation.clone(), drawn));
        });
    };
    let lacks_steps = AtomicBool::new(false);
    let show = || {
        let mut latest = known.lock().unwrap_or_else(PoisonError::into_inner);
        let Some((explanation, drawn)) = latest.take() else { return Ok(false) };
        let (drawn, is_interrupted) = (drawn?, stop.load(Ordering::Relaxed));
        let has_steps = explanation.has(AnalysisStage::Steps) || explanation.has_last_steps();
        lacks_steps.store(!has_steps, Ordering::Relaxed);
        let about = ExplanationContext { drawn: drawn.as_deref(), is_interrupted, ..about };
        print_new(&match args.format {
            OutputFormat::Json => vec![serde_json::to_string_pretty(&JsonReport {
                explanation: &explanation,
                evidence_shown: explanation::brief::steps_shown(&explanation, &about),
                shrunk_scenario: shrunk.is_some().then_some(&path),
            })?],
            OutputFormat::Human => text(&explanation, &about).lines,
        })?;
        anyhow::Ok(true)
    };
    signals::run_interruptibly(&format!("seed {}", run.seed), search, || {
        progress.over();
        show()
    });
    show()?;
    if stop.load(Ordering::Relaxed) {
        return Ok(signals::exit_code());
    }
    Ok(if lacks_steps.into_inner() { crate::console::INCONCLUSIVE } else { 0 })
}

/// Shrinks the run for at most half of the time budget, and saves the shrunk scenario. Returns the shrunk run and the
/// scenario's path, or `None` if the original run should be explained instead.
fn shrink_first(
    catalogue: &Catalogue,
    args: &ExplainArgs,
    run: &FailingRun,
    control: &ReferenceImplementation,
    progress: &Spinner,
    deadline: Deadline<'_>,
) -> anyhow::Result<Option<(FailingRun, PathBuf)>> {
    let _ends = signals::exit_on_signal(format!("seed {}", run.seed));
    let shrunk = sim_search::shrink::shrink(&ShrinkOptions {
        jobs: threads(args.jobs),
        time: deadline.share(50).left(),
        runs: MAX_RUNS,
        ..run.shrink_options(
            catalogue,
            control,
            signals::install_handlers(),
            progress,
            &SharedBestResult::default(),
        )
    });
    let is_fair = !matches!(shrunk.control, ReferenceRunResult::Failed(_));
    if shrunk.ending == StopReason::Interrupted || !is_fair || !shrunk.is_much_smaller() {
        return Ok(None);
    }
    let path = file_of(run, args.scenario.path());
    let origin = shrink::file_origin(&run.source, run.property);
    outputs::check(&path, &[&run.source.path])
        .and_then(|()| shrink::write(run, &shrunk, &path, &origin, false))
        .context("cannot save the shrunk run; use --no-shrink to explain the original one")?;
    let checked = deadline.with_overtime().run(|| shrink::check(catalogue, run, &shrunk, &path));
    Ok(checked.transpose()?.map(|run| (run, path)))
}

/// The maximum number of runs to spend on shrinking. Additional runs rarely improve the result much.
const MAX_RUNS: u64 = 10_000;

/// Returns the path at which to save the shrunk scenario. It differs from the output path of `sim shrink`, to avoid
/// overwriting a file that the user may have edited.
fn file_of(run: &FailingRun, named: &Path) -> PathBuf {
    shrink::default_path(run, named).with_extension("explained.yaml")
}
