//! Shrinks, saves, explains and draws the failure of a test.
//!
//! These steps share one budget, which starts when the violation is announced. If one of them fails or has no time, the
//! report says so, and the test still fails with its violation.

use anyhow::Context as _;
use sim_core::Duration;
use sim_core::internal::hash::content;
use sim_core::report::FailureKind;
use sim_run::process::stopwatch::Stopwatch;
use sim_run::scenario::RunnableScenario;
use sim_scenario::ScenarioSource;
use sim_search::budget::Deadline;
use sim_search::explain::{self, ExplainOptions};
use sim_search::progress::Spinner;
use sim_search::shrink::{
    ReferenceImplementation, SharedBestResult, ShrinkOptions, ShrinkResult, StopReason,
};
use sim_text::outputs;
use sim_text::words::{WIDTH, wrapped};
use sim_view::explanation::{ExplanationContext, brief};
use sim_view::page::origin;
use sim_view::report::default_limit;

use super::run_files::indented;
use super::session::{FailingSeed, TestSession, title};
use super::{TestError, TestErrorKind};
use crate::commands::shrink;
use crate::input::failing::{FailingRun, NEVER_STOP};

/// The percentages of the remaining budget that shrinking and explaining may take. The rest is for the files.
const SHRINK_SHARE: u64 = 66;
const EXPLAIN_SHARE: u64 = 80;
/// The percentage that the runs with a longer limit may take beforehand.
const LIMIT_SHARE: u64 = 33;
/// The searches of an explanation add little to a test's report, so they get at most this part of the whole budget.
const SEARCH_DIVISOR: u64 = 6;

/// The override with which a long runaway only shows the beginning of its loop.
const SHORT_LOOP: &str = "limits.events_at_one_instant=500";

impl TestSession<'_> {
    /// Reports a seed of the sweep, and saves it as a regression.
    pub(super) fn diagnose_new(
        &self,
        source: &ScenarioSource,
        scenario: &RunnableScenario,
        failure: FailingSeed,
    ) -> TestError {
        let (mut regression, deadline) = (None, self.report_deadline(failure.seed));
        let advice = self.default_limit_advice(scenario, scenario, failure);
        let mut error = self.report(source, failure, |lines| {
            let (text, seed) =
                self.regression_text(source, scenario, failure.seed, deadline, lines)?;
            // The same seed can find another bug later, which must not replace this one.
            let name = format!("{}-{:06x}.yaml", failure.property, content(&text) >> 40);
            let path = self.location.regressions.join(name);
            let file = ScenarioSource::new(&path, &text);
            let run = self.run_to_explain(file, seed, failure, deadline, lines)?;
            let saved = outputs::create(&path, &sim_scenario::paths::to_store(&text, &path));
            if let Some(run) = run {
                lines.extend(self.explain(&run, deadline)?);
            }
            saved?;
            lines.push("Commit this regression, which the test now runs first:".into());
            lines.push(indented(&path));
            regression = Some(path);
            Ok(())
        });
        error.add_paragraph(&advice);
        TestError { regression, ..error }
    }

    /// Says how to raise a default limit of the test's `own` scenario, if that makes the run of `failing` pass.
    pub(super) fn default_limit_advice(
        &self,
        own: &RunnableScenario,
        failing: &RunnableScenario,
        FailingSeed { seed, property }: FailingSeed,
    ) -> Vec<String> {
        let deadline = self.report_deadline(seed).with_overtime().share(LIMIT_SHARE);
        let missed = own.compiled().default_limit(property);
        let limit = missed.and_then(|it| deadline.run(|| failing.sufficient_limit(seed, it))?);
        limit.as_ref().map(default_limit::advice).unwrap_or_default()
    }

    /// Reports a regression that still fails.
    pub(super) fn diagnose_saved(
        &self,
        source: &ScenarioSource,
        scenario: &RunnableScenario,
        failure: FailingSeed,
    ) -> TestError {
        let deadline = self.report_deadline(failure.seed);
        self.report(source, failure, |lines| {
            let text = scenario.as_scenario(&source.text, failure.seed, None);
            let file = ScenarioSource::new(&source.path, text);
            if let Some(run) = self.run_to_explain(file, failure.seed, failure, deadline, lines)? {
                lines.extend(self.explain(&run, deadline)?);
            }
            Ok(())
        })
    }

    /// Returns the deadline for everything that the test does once it knows the result of `seed`.
    pub(super) fn report_deadline(&self, seed: u64) -> Deadline<'static> {
        let clock = self.alerts.violation(seed).map_or_else(Stopwatch::start, |(_, clock)| *clock);
        Deadline::since(clock, self.variables.shrink_budget, &NEVER_STOP)
    }

    fn report(
        &self,
        source: &ScenarioSource,
        FailingSeed { seed, property }: FailingSeed,
        add_details: impl FnOnce(&mut Vec<String>) -> anyhow::Result<()>,
    ) -> TestError {
        let mut lines = vec![format!("{}, seed {seed}", title(source))];
        lines.push(format!("FAILED: {property} was violated"));
        let mut command = self.location.command.clone();
        if let Err(error) = add_details(&mut lines) {
            lines.push(format!("error: {error:#}"));
            command = format!("SIM_SEED={seed} {command}");
        }
        lines.extend(["To run it again:".into(), format!("  {command}")]);
        TestError::new(TestErrorKind::Violated(property), lines.join("\n"))
    }

    /// Returns the scenario to save, which is shrunk if possible, and its failing seed.
    fn regression_text(
        &self,
        source: &ScenarioSource,
        scenario: &RunnableScenario,
        seed: u64,
        deadline: Deadline<'_>,
        lines: &mut Vec<String>,
    ) -> anyhow::Result<(String, u64)> {
        let (catalogue, original) = (&self.test.catalogue, (source.clone(), scenario));
        let known = self.alerts.violation(seed).map(|(run, _)| run);
        let original = match known.filter(|_| self.alerts.long_runaway().is_some()) {
            // Repeating this run would take too long.
            Some(run) => {
                let text = scenario.as_scenario(&source.text, seed, None);
                FailingRun::with_outcome(catalogue, original, text, run.clone())
            }
            None => FailingRun::of_seed(catalogue, original, seed, known)?,
        };
        let original = original.ok().context(NOT_REPRODUCED)?;
        // Even without any time, the shrinker turns the run into a scenario that corrected code can pass.
        let is_too_long = self.alerts.long_runaway().is_some();
        let time = if is_too_long { Duration::ZERO } else { deadline.share(SHRINK_SHARE).left() };
        let shrunk = self.shrink(&original, time);
        if is_too_long {
            lines.push("The run is too long to shrink.".into());
        } else {
            lines.push(format!("shrunk from {}", shrunk.before.one_line_summary()));
            lines.push(format!("         to {}", shrunk.after().one_line_summary()));
            if shrunk.ending == StopReason::BudgetSpent {
                lines.push("It may get smaller with a higher SIM_SHRINK_BUDGET.".into());
            }
        }
        Ok((shrink::file_text(&original, &shrunk, &self.location.command, false), shrunk.seed()))
    }

    /// Runs the standalone scenario `file`. If that takes too long, adds the message of `failure` to `lines` instead.
    fn run_to_explain(
        &self,
        file: ScenarioSource,
        seed: u64,
        failure: FailingSeed,
        deadline: Deadline<'_>,
        lines: &mut Vec<String>,
    ) -> anyhow::Result<Option<FailingRun>> {
        let catalogue = &self.test.catalogue;
        let run = |file: ScenarioSource| {
            let text = file.text.clone();
            deadline.with_overtime().run(|| FailingRun::of(catalogue, file, seed, text)).transpose()
        };
        if let Some(runaway) = self.alerts.long_runaway() {
            // The lower limit must stop the same loop, and not an earlier burst of events.
            if runaway.violated().is_some_and(|(_, it)| it.kind == FailureKind::Livelock)
                && let Some(Ok(short)) = run(catalogue.overridden(file, &[SHORT_LOOP.into()])?)?
                && short.outcome.ended == runaway.ended
            {
                lines.push(format!("It is shown with {SHORT_LOOP}."));
                return Ok(Some(short));
            }
        } else if let Some(run) = run(file)? {
            return run.ok().context(NOT_REPRODUCED).map(Some);
        } else {
            lines.push(no_time_for("the explanation, the timeline and the trace"));
        }
        let violation = self.alerts.violation(failure.seed).and_then(|(run, _)| run.violated());
        let message = violation.into_iter().flat_map(|(_, evidence)| evidence.text.lines());
        lines.extend(
            message.flat_map(|line| wrapped(line, WIDTH - 2)).map(|line| format!("  {line}")),
        );
        Ok(None)
    }

    fn shrink(&self, run: &FailingRun, time: Duration) -> ShrinkResult {
        let control = match run.flaw {
            Some(_) => ReferenceImplementation::WithoutFlaw,
            None => ReferenceImplementation::None,
        };
        let (progress, best) = (Spinner::new(true, ""), SharedBestResult::default());
        sim_search::shrink::shrink(&ShrinkOptions {
            jobs: self.variables.jobs,
            time,
            ..run.shrink_options(&self.test.catalogue, &control, &NEVER_STOP, &progress, &best)
        })
    }

    fn explain(&self, run: &FailingRun, deadline: Deadline<'_>) -> anyhow::Result<Vec<String>> {
        let catalogue = &self.test.catalogue;
        let scenario = catalogue.prepare(&ScenarioSource::new(&run.source.path, &run.text))?;
        let for_searches =
            Duration::from_nanos(self.variables.shrink_budget.as_nanos() / SEARCH_DIVISOR);
        let options = ExplainOptions {
            catalogue,
            text: &run.text,
            scenario: &scenario,
            control: None,
            seed: run.seed,
            property: run.property,
            outcome: run.outcome.clone(),
            // The timeline draws it.
            has_failure_rate: true,
            jobs: self.variables.jobs,
            time: deadline.share(EXPLAIN_SHARE).left().min(for_searches),
            evidence_time: deadline.with_overtime().share(EXPLAIN_SHARE).left(),
            stop: &NEVER_STOP,
            progress: &Spinner::new(true, ""),
        };
        let mut latest = None;
        let trace = explain::explain(&options, |explanation, _| latest = Some(explanation.clone()));
        let outputs = self.write_run_files(
            &run.source,
            &scenario,
            trace.as_ref(),
            latest.as_ref(),
            deadline.with_overtime(),
        );
        let about = ExplanationContext {
            path: "the regression",
            shrunk_from: None,
            promise: origin::property_description(catalogue, &scenario, run.property),
            flaw: run.flaw,
            replay: &self.location.command,
            drawn: None,
            is_interrupted: false,
        };
        let findings =
            latest.map_or_else(|| vec![run.message.clone()], |it| brief::findings(&it, &about));
        Ok([vec![String::new()], findings, outputs].concat())
    }
}

const NOT_REPRODUCED: &str = "the failure did not recur, so the code is not deterministic; \
                              see `Test::seed_hash_maps`";

/// Says what the budget left out.
pub(super) fn no_time_for(what: &str) -> String {
    format!("SIM_SHRINK_BUDGET left no time for {what}.")
}
