//! Lets a unit test run a scenario and assert that it passes.

use std::path::Path;
use std::sync::atomic::AtomicBool;

use sim_run::catalogue::Catalogue;
use sim_run::seed::seed_runner::WorkerOptions;
use sim_run::trace::text_trace_options::TextTraceOptions;
use sim_scenario::{ScenarioErrors, ScenarioSource};
use sim_search::budget::TimeBudget;
use sim_search::conclusion::{Conclusion, Sweep};
use sim_search::sweep::SweepSettings;
use sim_search::verdict::lines::{ListLength, remark_entries};
use sim_search::verdict::tally::describe_violations;
use sim_search::verdict::{VerdictKind, VerdictReason, VerdictReasonKind};
use sim_view::text_trace;

use crate::args::threads;
use crate::input::{cells, variations};

/// Asserts that a scenario passes on all of its seeds, and in every configuration if it has a `matrix`. This is meant
/// to be called from a `#[test]`. `set` overrides values in the scenario, as `--set` does.
///
/// Prefer [`Test`](crate::Test), which also shrinks, explains and saves a failure.
///
/// The first seed is run twice and the two runs are compared. The assertion therefore also fails if the protocol is
/// nondeterministic, for example because it iterates over a `HashMap`.
///
/// # Panics
/// Panics if the scenario cannot be read or does not pass. After a violation, the message contains `PROPERTY was
/// broken` and the trace of a failing seed.
#[track_caller]
pub fn assert_passes(catalogue: &Catalogue, scenario: impl AsRef<Path>, set: &[&str]) {
    match failure(catalogue, scenario.as_ref(), set) {
        Ok(None) => {}
        Ok(Some(report)) => panic!("{}: {report}", scenario.as_ref().display()),
        Err(errors) => panic!("{errors}"),
    }
}

/// Returns a failure report, or `None` if the scenario passes. A scenario with a `matrix` must pass in every
/// configuration.
fn failure(
    catalogue: &Catalogue,
    scenario: &Path,
    set: &[&str],
) -> Result<Option<String>, ScenarioErrors> {
    let set: Vec<String> = set.iter().map(ToString::to_string).collect();
    for cell in cells(
        catalogue
            .overridden(catalogue.migrated(ScenarioSource::read(scenario)?)?.located(), &set)?,
    )? {
        if let Some(report) = failure_of(catalogue, &cell)? {
            return Ok(Some(match &cell.overrides[set.len()..] {
                [] => report,
                values => format!("with {}: {report}", values.join(", ")),
            }));
        }
    }
    Ok(None)
}

fn failure_of(
    catalogue: &Catalogue,
    source: &ScenarioSource,
) -> Result<Option<String>, ScenarioErrors> {
    let scenario = &variations::prepare(catalogue, source, true)?;
    let plan = SweepSettings {
        seeds: scenario.seeds(),
        jobs: threads(None),
        fail_fast: false,
        remembered: 1,
        notes: WorkerOptions { signatures: true, coverage: false },
        stop: &AtomicBool::new(false),
    };
    let conclusion =
        Sweep::new(catalogue, (source, scenario), plan).run_and_conclude(TimeBudget::new(None))?;
    let Conclusion { verdict, summary, derived, .. } = &conclusion;
    let (_, scenario) = conclusion.scenario((source, scenario));
    if verdict.kind() == VerdictKind::Passed {
        return Ok(None);
    }
    // Say "broken" instead of "violated", because the tests that `sim new` generates match this
    // message with `#[should_panic = "PROPERTY was broken"]`.
    let text = |reason: &VerdictReason| match reason.kind {
        VerdictReasonKind::Violation => describe_violations(summary, false, "broken"),
        _ => Some(reason.text.clone()),
    };
    let why = verdict.reasons().iter().filter_map(text).collect::<Vec<_>>().join("; ");
    let mut lines = remark_entries(verdict.remarks(), ListLength::Bounded);
    lines.push(format!("{}: {why}", verdict.kind().name().to_uppercase()));
    let mut report = lines.join("\n");
    if let Some(parting) = conclusion.difference().and_then(|seed| seed.parting.clone()) {
        let told = |event: Option<String>| event.unwrap_or_else(|| "(no more events)".into());
        let (first, second) = (told(parting.first), told(parting.second));
        report += &format!("\nThe runs diverge at event {}:\n  {first}\n  {second}", parting.event);
    } else if let Some(shown) = summary.failures.keys().find_map(|property| summary.shown(property))
    {
        let mut trace = Vec::new();
        let told =
            text_trace::write(scenario, shown.seed, None, &TextTraceOptions::default(), &mut trace);
        told.expect("writing to memory cannot fail");
        report = format!("{report}\n\n{}", String::from_utf8_lossy(&trace));
    }
    let prefix = derived.as_ref().and_then(|it| it.variation);
    let prefix = prefix.map(|number| format!("with regression.only={number}: "));
    Ok(Some(prefix.unwrap_or_default() + &report))
}
