//! Finds a declined system call that may have caused a lack of progress.

use sim_core::{Duration, NodeId};
use sim_probe::stalls::{RunStalls, excuse};

use crate::findings::{Excuse, ExcuseKind};
use crate::process::{panics, watch};
use crate::report::RunReport;
use crate::scenario::{RunSetup, RunnableScenario};

/// How long a run is continued to see whether a node repeats a call.
const LONGEST_RETRY: Duration = Duration::from_secs(600);

/// To bound its cost, that continuation has as many events as the run had, and this many more.
const EXTRA_EVENTS: u64 = 10_000;
const BATCH: u64 = 100;

/// Returns an excuse and its description if a run made no progress while a node kept repeating a declined call.
pub(super) fn find_declined_call(
    report: &RunReport,
    stalls: &RunStalls,
    runs: &RunnableScenario,
) -> Option<(Excuse, String)> {
    let kind = ExcuseKind::DeclinedCall;
    report
        .results
        .iter()
        .find(|(_, it)| kind.excuses_result(it, stalls.missed_deadline.as_ref()))?;
    let later = || stalls.is_undecided().then(|| retry_in_longer_run(report, stalls, runs))?;
    let (node, calls) = stalls.suspects().next().or_else(later)?;
    let text =
        format!("sim cannot simulate this run: {}", excuse(&runs.names().node(node), &calls));
    Some((kind.of(node), text))
}

/// Repeats a run without its deadlines, and then lets it continue without requests. This tells a slow retry from
/// attempts that have ended.
fn retry_in_longer_run(
    report: &RunReport,
    shorter: &RunStalls,
    runs: &RunnableScenario,
) -> Option<(NodeId, Vec<String>)> {
    let lengthen = |setup: &mut RunSetup| {
        let plan = &mut setup.inputs.plan;
        plan.clients.until = plan.clients.until.min(plan.end);
        plan.end = plan.end.saturating_add(LONGEST_RETRY);
        if let Some(timing) = setup.inputs.plan.timing.as_mut().map(std::sync::Arc::make_mut) {
            let after_recovery = timing.early_end.as_mut().map(|it| &mut it.tail);
            let after_limit = timing.load_limit.as_mut().map(|it| &mut it.tail);
            for tail in after_recovery.into_iter().chain(after_limit) {
                *tail = tail.saturating_add(LONGEST_RETRY);
            }
        }
    };
    let events = 2 * report.detected.event + EXTRA_EVENTS;
    runs.hidden_session(report.seed, lengthen, |run, machines| {
        machines.order(|orders| orders.ignores_deadlines = true);
        while run.counters().events < events
            && machines.stalls().retry_after(shorter).is_none()
            && panics::quietly(|| run.run_some(BATCH)).0
        {
            watch::report_progress(run);
        }
        machines.stalls().retry_after(shorter)
    })
}
