//! Repeats a seed without some or all of its faults, to show how the system behaves by design.

use sim_core::engine::{Continuation, RunPlan};
use sim_core::fault::{Fault, FaultCategory};

use super::hidden::NoResults;
use crate::run::ending::cluster::active_faults;
use crate::run::ending::problem::Symptom;
use crate::run::ending::{self, EndingRule, survey};
use crate::run::process::watch;
use crate::run::programs::Machines;
use crate::run::scenario::runnable::RunnableScenario;

/// Returns the faults whose effects the system still had to bear at the end, or `None` if it had no others.
pub(crate) fn lasting_faults(run: &dyn Continuation) -> Option<Vec<Fault>> {
    let active = active_faults(run).map(|(_, fault)| fault);
    let changes = run.world().faults.iter().filter(|fault| changes_cluster(fault));
    let lasting: Vec<Fault> =
        active.filter(|fault| !changes_cluster(fault)).chain(changes).cloned().collect();
    // Crashes in the middle of a step, and tampered messages, are not in the list.
    let has_others = lasting.len() < run.world().faults.len() || !run.world().traps.is_empty();
    has_others.then_some(lasting)
}

const fn changes_cluster(fault: &Fault) -> bool {
    matches!(fault.kind.family(), FaultCategory::Start | FaultCategory::Upgrade)
}

/// Whether the system keeps serving its workload if it only has the given faults.
pub(crate) fn serves_workload(
    scenario: &RunnableScenario,
    rule: &EndingRule,
    faults: &[Fault],
) -> bool {
    let mut plan = plan_without_faults(scenario, rule);
    plan.world.faults = faults.to_vec();
    // A control run that does not finish excuses nothing.
    run(scenario, plan, |run, _| !survey::was_silent(run, rule)).unwrap_or(true)
}

/// Returns how many nodes of a new cluster ignore clients but talk to their peers, as backups may.
pub(crate) fn passive_nodes(scenario: &RunnableScenario, rule: &EndingRule) -> usize {
    let mut plan = plan_without_faults(scenario, rule);
    plan.world.late.clear();
    plan.world.end = plan.world.clients.from.min(plan.world.end);
    let ending = run(scenario, plan, |run, machines| {
        ending::run(scenario, rule, (run, machines), &mut NoResults)
    });
    match ending.and_then(|(_, findings)| Some(findings.stuck?.symptom)) {
        Some(Symptom::SilentNodes { nodes, talk_to_peers: true }) => nodes.len(),
        _ => 0,
    }
}

fn plan_without_faults(scenario: &RunnableScenario, rule: &EndingRule) -> RunPlan {
    let mut plan = scenario.plan(rule.seed);
    plan.faults = None;
    plan.world.faults.clear();
    plan.world.traps.clear();
    plan.restore_check = None;
    plan
}

/// Runs a plan, and examines the run if it reaches its end.
fn run<T>(
    scenario: &RunnableScenario,
    plan: RunPlan,
    examine: impl FnOnce(&mut dyn Continuation, &Machines) -> T,
) -> Option<T> {
    scenario.hidden_session(plan, |run, machines| {
        watch::resume(run);
        run.violation().is_none().then(|| examine(run, machines))
    })
}
