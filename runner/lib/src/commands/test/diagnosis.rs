//! Shrinks, saves, explains and draws the failure of a test.
//!
//! If one of these steps fails, the report says so, and the test still fails with its violation.

use std::path::Path;
use std::sync::atomic::AtomicBool;

use anyhow::Context as _;
use sim_core::Duration;
use sim_core::hash::content;
use sim_record::run::prepared::PreparedScenario;
use sim_record::trace::run_trace::{RunTrace, TraceCaptureOptions};
use sim_record::trace::text_trace_options::{StateFilter, TextTraceOptions};
use sim_scenario::ScenarioSource;
use sim_search::explain::{self, ExplainOptions, Explanation};
use sim_search::progress::Spinner;
use sim_search::shrink::{
    ReferenceImplementation, SharedBestResult, ShrinkOptions, ShrinkResult, StopReason,
};
use sim_text::{outputs, paths};
use sim_view::explanation::{ExplanationContext, brief};
use sim_view::page;
use sim_view::page::origin::{self, RunOrigin};

use super::session::{FailingSeed, TestSession, title};
use super::{TestError, TestErrorKind};
use crate::commands::failing::FailingRun;
use crate::commands::shrink;

const EXPLAIN_BUDGET: Duration = Duration::from_secs(5);

/// Tests leave signals to their harness.
static NEVER_STOP: AtomicBool = AtomicBool::new(false);

impl TestSession<'_> {
    /// Reports a seed of the sweep, and saves it as a regression.
    pub(super) fn diagnose_new(
        &self,
        source: &ScenarioSource,
        scenario: &dyn PreparedScenario,
        failure: FailingSeed,
    ) -> TestError {
        let mut regression = None;
        let error = self.report(source, failure, |lines| {
            let original = self.reproduce(source.clone(), scenario, failure.seed)?;
            let shrunk = self.shrink(&original);
            lines.push(format!("shrunk from {}", shrunk.before.one_line_summary()));
            lines.push(format!("         to {}", shrunk.after().one_line_summary()));
            if shrunk.ending == StopReason::BudgetSpent {
                lines.push("It may get smaller with a higher SIM_SHRINK_BUDGET.".into());
            }
            let text = shrink::file_text(&original, &shrunk, &self.location.command, false);
            // The same seed can find another bug later, which must not replace this one.
            let name = format!("{}-{:06x}.yaml", failure.property, content(&text) >> 40);
            let path = self.location.regressions.join(name);
            let file = ScenarioSource::new(&path, &text);
            let run = FailingRun::of(&self.test.catalogue, file, shrunk.seed(), text.clone())?;
            let run = run.ok().context(NOT_REPRODUCED)?;
            let saved = outputs::create(&path, &text);
            lines.extend(self.explain(&run)?);
            saved?;
            lines.push("Commit this regression, which the test now runs first:".into());
            lines.push(indented(&path));
            regression = Some(path);
            Ok(())
        });
        TestError { regression, ..error }
    }

    /// Reports a regression that still fails.
    pub(super) fn diagnose_saved(
        &self,
        source: &ScenarioSource,
        scenario: &dyn PreparedScenario,
        failure: FailingSeed,
    ) -> TestError {
        self.report(source, failure, |lines| {
            lines.extend(self.explain(&self.reproduce(
                source.clone(),
                scenario,
                failure.seed,
            )?)?);
            Ok(())
        })
    }

    /// Writes the timeline and the trace of a seed without a violation, and returns lines that name the files.
    pub(super) fn show_passing(
        &self,
        source: &ScenarioSource,
        scenario: &dyn PreparedScenario,
        seed: u64,
    ) -> Vec<String> {
        self.write_outputs(source, scenario, &scenario.chronicle(seed, None), None)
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

    fn reproduce(
        &self,
        source: ScenarioSource,
        scenario: &dyn PreparedScenario,
        seed: u64,
    ) -> anyhow::Result<FailingRun> {
        let text = scenario.as_scenario(&source.text, seed, None);
        FailingRun::of(&self.test.catalogue, source, seed, text)?.ok().context(NOT_REPRODUCED)
    }

    fn shrink(&self, run: &FailingRun) -> ShrinkResult {
        let control = match run.flaw {
            Some(_) => ReferenceImplementation::WithoutFlaw,
            None => ReferenceImplementation::None,
        };
        let (progress, best) = (Spinner::new(true, ""), SharedBestResult::default());
        sim_search::shrink::shrink(&ShrinkOptions {
            jobs: self.variables.jobs,
            time: self.variables.shrink_budget,
            ..run.shrink_options(&self.test.catalogue, &control, &NEVER_STOP, &progress, &best)
        })
    }

    fn explain(&self, run: &FailingRun) -> anyhow::Result<Vec<String>> {
        let catalogue = &self.test.catalogue;
        let scenario = catalogue.prepare(&ScenarioSource::new(&run.source.path, &run.text))?;
        let options = ExplainOptions {
            catalogue,
            text: &run.text,
            scenario: &*scenario,
            control: None,
            seed: run.seed,
            property: run.property,
            outcome: run.outcome.clone(),
            jobs: self.variables.jobs,
            time: EXPLAIN_BUDGET,
            stop: &NEVER_STOP,
            progress: &Spinner::new(true, ""),
        };
        let (mut latest, mut outputs) = (None, Vec::new());
        explain::explain(&options, |explanation, trace| {
            latest = Some(explanation.clone());
            if let Some(trace) = trace {
                outputs = self.write_outputs(&run.source, &*scenario, trace, Some(explanation));
            }
        });
        let about = ExplanationContext {
            path: "the regression",
            shrunk_from: None,
            promise: origin::property_description(catalogue, &*scenario, run.property),
            flaw: run.flaw,
            renames: run.renames,
            replay: &self.location.command,
            drawn: None,
            is_interrupted: false,
        };
        let findings =
            latest.map_or_else(|| vec![run.message.clone()], |it| brief::findings(&it, &about));
        Ok([vec![String::new()], findings, outputs].concat())
    }

    /// Writes a run's timeline and text trace, and returns lines that name the files.
    fn write_outputs(
        &self,
        source: &ScenarioSource,
        scenario: &dyn PreparedScenario,
        run: &RunTrace,
        explanation: Option<&Explanation>,
    ) -> Vec<String> {
        let (catalogue, excerpt) = (&self.test.catalogue, &TraceCaptureOptions::default());
        let origin = RunOrigin { catalogue, path: &source.path, source, scenario, excerpt };
        let seed = run.outcome.seed;
        let mut about = origin.about(run);
        about.replay = match explanation {
            Some(_) => self.location.command.clone(),
            None => format!("SIM_SEED={seed} {}", self.location.command),
        };
        let explanation = explanation.map(|it| it as &dyn erased_serde::Serialize);
        let options =
            TextTraceOptions { everything: true, states: StateFilter::All, ..Default::default() };
        let folder = &self.location.outputs;
        let [html, text] = ["timeline.html", "trace.txt"].map(|name| folder.join(name));
        let write = || {
            outputs::write_with(&html, outputs::HTML, |out| {
                page::write(run, &about, explanation, out)
            })?;
            outputs::write_with(&text, "trace", |out| {
                scenario.replay(seed, None, &options, out).map(drop)
            })
        };
        match write() {
            Ok(()) => vec!["The whole run:".into(), indented(&html), indented(&text)],
            Err(error) => vec![format!("error: cannot write to {}: {error}", folder.display())],
        }
    }
}

const NOT_REPRODUCED: &str = "the failure did not recur, so the code is not deterministic; \
                              see `Test::seed_hash_maps`";

/// Shows a path in full, because Cargo may have been started in another folder than the test.
fn indented(path: &Path) -> String {
    format!("  {}", paths::shown(&paths::absolute(path)))
}
