//! Withdraws the blame for a lack of progress if a declined system call may have caused it.

use sim_core::history::Outcome;
use sim_core::report::{FailureKind, PropertyResult, ReasonKind};
use sim_core::{Duration, NodeId};
use sim_probe::stalls::{self, RunStalls, excuse};

use crate::run::process::{panics, watch};
use crate::run::report::RunReport;
use crate::run::scenario::runnable::RunnableScenario;

/// How long a run is continued to see whether a node repeats a call.
const LONGEST_RETRY: Duration = Duration::from_secs(600);

/// To bound its cost, that continuation has as many events as the run had, and this many more.
const EXTRA_EVENTS: u64 = 10_000;
const BATCH: u64 = 100;

/// Makes a run inconclusive if it made no progress while a node kept repeating a declined call.
pub(crate) fn overrule(report: &mut RunReport, stalls: &RunStalls, runs: &RunnableScenario) {
    let lacks_progress = |result: &PropertyResult| lacks_progress(result, stalls);
    if !report.results.iter().any(|(_, result)| lacks_progress(result)) {
        return;
    }
    let later = || stalls.is_undecided().then(|| retry_in_longer_run(report, stalls, runs))?;
    let Some((node, calls)) = stalls.suspects().next().or_else(later) else { return };
    let names = runs.names();
    let text = format!("sim cannot simulate this run: {}", excuse(&names.node(node), &calls));
    for (_, result) in report.results.iter_mut().filter(|(_, result)| lacks_progress(result)) {
        *result = PropertyResult::not_checked(ReasonKind::Unsupported, text.clone());
    }
}

/// Repeats a run without its deadlines, and then lets it continue without requests. This tells a slow retry from
/// attempts that have ended.
fn retry_in_longer_run(
    report: &RunReport,
    shorter: &RunStalls,
    runs: &RunnableScenario,
) -> Option<(NodeId, Vec<String>)> {
    let mut plan = runs.plan(report.seed);
    plan.decider = runs.schedule().map(|schedule| schedule as _);
    plan.world.clients.until = plan.world.clients.until.min(plan.world.end);
    plan.world.end = plan.world.end.saturating_add(LONGEST_RETRY);
    let events = 2 * report.detected.event + EXTRA_EVENTS;
    let stalls = runs.hidden_session(plan, |simulation| {
        stalls::collect(|| {
            stalls::access(|run| run.ignores_deadlines = true);
            while simulation.counters().events < events
                && stalls::access(|run| run.retry_after(shorter)).flatten().is_none()
                && panics::quietly(|| simulation.run_some(BATCH)).0
            {
                watch::report_progress(simulation);
            }
        })
    });
    stalls.retry_after(shorter)
}

/// Waiting cannot excuse a wrong answer, lost data or a crash.
fn lacks_progress(result: &PropertyResult, stalls: &RunStalls) -> bool {
    match result {
        PropertyResult::Violated(evidence) => match evidence.kind {
            FailureKind::Liveness { .. } | FailureKind::LateReply | FailureKind::Stuck => true,
            FailureKind::Script { ref got, .. } => !matches!(got, Some(Outcome::Ok(_))),
            ref kind => stalls.missed_deadline.as_ref() == Some(kind),
        },
        PropertyResult::NotChecked(reason) => {
            matches!(reason.kind, ReasonKind::Stuck | ReasonKind::NoProgress)
        }
        _ => false,
    }
}
