//! What a run shows if it is reported by itself, and not as part of a sweep.

use sim_core::Time;
use sim_core::report::{PropertyResult, ReasonKind};
use sim_run::evidence::SweepEvidence;
use sim_run::recording::Recording;
use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::options::RunOptions;
use sim_run::trace::run_trace::{RunTrace, TraceCaptureOptions};
use sim_text::durations;

use crate::verdict::summary::SweepSummary;
use crate::verdict::{Verdict, VerdictKind};

/// Adjusts the outcome of a run that is reported by itself rather than as part of a sweep. If a property could not
/// be checked in this run, the outcome becomes inconclusive, because there are no other runs to check it in.
pub fn on_its_own(scenario: &RunnableScenario, mut report: RunReport) -> RunReport {
    if report.has_passed() {
        // The question is only which properties were checked. Evidence and warnings are weighed by a sweep.
        let mut summary = SweepSummary::of(scenario, 0..1, 1);
        summary.add(&RunReport {
            warnings: Vec::new(),
            evidence: SweepEvidence::default(),
            ..report.clone()
        });
        if let Some((property, why)) = summary.checklist().unchecked_property() {
            report.set(property, PropertyResult::not_checked(ReasonKind::Undecided, why));
        }
    }
    report
}

/// Returns the verdict of a sweep that consists of this run.
pub fn verdict(scenario: &RunnableScenario, report: &RunReport) -> Verdict {
    let mut summary = SweepSummary::of(scenario, scenario.seeds(), 1);
    summary.add(report);
    summary.verdict()
}

/// Checks that a run, including its ending, lasts until the time that `--from` gives.
///
/// # Errors
/// Returns a message that says when the run ends.
pub fn check_start(report: &RunReport, from: Time) -> Result<(), String> {
    let [from, end] = [from, report.detected.time.max(report.ended)].map(|it| it.since(Time::ZERO));
    if from <= end {
        return Ok(());
    }
    let (seed, end) = (report.seed, durations::length(end));
    Err(format!(
        "--from {from} is after the end of the run: seed {seed} ends at {end}, so choose an earlier time"
    ))
}

/// Returns the reasons why a sweep consisting of only this run would be inconclusive. The list is empty if it would
/// not be.
pub fn doubts(scenario: &RunnableScenario, report: &RunReport) -> Vec<String> {
    let mut summary = SweepSummary::of(scenario, 0..1, 1);
    // A single run, such as a shrunk case, is exempt from the evidence rule.
    summary.conditions.evidence = None;
    summary.conditions.requires_assertions = false;
    summary.conditions.is_race_without_variations = false;
    summary.add(report);
    let verdict = summary.verdict();
    match verdict.kind() {
        VerdictKind::Inconclusive => verdict.why(),
        _ => Vec::new(),
    }
}

/// Traces the part of a run that `options` select, with the outcome that the run has [on its own](on_its_own). Returns
/// `None` if the trace would have more events than `options` allow.
pub fn excerpt(
    scenario: &RunnableScenario,
    seed: u64,
    recording: Option<&Recording>,
    options: &TraceCaptureOptions,
) -> Option<RunTrace> {
    let run =
        scenario.try_run(seed, RunOptions::capturing(options.clone()).replaying(recording))?;
    Some(RunTrace { outcome: on_its_own(scenario, run.report), ..run.captured })
}

/// Like [`excerpt`], for the whole run with its states.
pub fn trace(scenario: &RunnableScenario, seed: u64, recording: Option<&Recording>) -> RunTrace {
    excerpt(scenario, seed, recording, &TraceCaptureOptions::default())
        .expect("the trace has no size limit")
}
