//! Control runs, which repeat a seed without some or all of its faults to show how the system behaves by design.

use sim_core::Time;
use sim_core::engine::{Continuation, EndingStep, RunPlan};
use sim_core::fault::{Fault, FaultCategory, FaultKind};

use super::cluster::active_faults;
use super::completion::with_programs;
use super::prober::{Prober, Stopped};
use super::problem::Symptom;
use super::{EndingRule, Results, survey};
use crate::run::process::watch;
use crate::run::scenario::runnable::RunnableScenario;

/// Returns the faults whose effects the system still had to bear at the end, or `None` if it had no others.
pub(super) fn lasting_faults(run: &dyn Continuation) -> Option<Vec<Fault>> {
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
pub(super) fn serves_workload(
    scenario: &RunnableScenario,
    rule: &EndingRule,
    faults: &[Fault],
) -> bool {
    let mut plan = plan_without_faults(scenario, rule);
    plan.world.faults = faults.to_vec();
    // A control run that does not finish excuses nothing.
    run(scenario, plan, |run| !survey::was_silent(run, rule)).unwrap_or(true)
}

/// Returns how many nodes of a new cluster ignore clients but talk to their peers, as backups may.
pub(super) fn passive_nodes(scenario: &RunnableScenario, rule: &EndingRule) -> usize {
    let mut plan = plan_without_faults(scenario, rule);
    plan.world.late.clear();
    plan.world.end = plan.world.clients.from.min(plan.world.end);
    let findings = run(scenario, plan, |run| super::run(scenario, rule, run, &mut NoResults));
    match findings.and_then(|findings| Some(findings.stuck?.symptom)) {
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

/// Begins the same run of programs again, but with the scheduled end `end`, and lets `work` drive it.
pub(super) fn repeat<T>(
    scenario: &RunnableScenario,
    rule: &EndingRule,
    end: Time,
    work: impl FnOnce(&mut dyn Continuation) -> T,
) -> T {
    let mut plan = scenario.plan(rule.seed);
    plan.decider = scenario.schedule().map(|schedule| schedule as _);
    plan.world.end = end;
    scenario.hidden_session(plan, |simulation| {
        work(simulation.continuation().expect("a run of programs can continue"))
    })
}

/// Returns the last instant that a control run shares with the original run. An earlier one could leave out the fault that has
/// caused a hang.
pub(super) const fn just_before(interruption: Time) -> Time {
    Time::from_nanos(interruption.as_nanos().saturating_sub(1))
}

/// Begins the part of a control run that has neither faults nor actions.
pub(super) fn end_faults(prober: &mut Prober<'_>, rule: &EndingRule) -> Result<(), Stopped> {
    with_programs(|programs| (programs.are_protected, programs.are_awaited) = (true, true));
    // An ending cancels all later faults, but the program may be waiting for a node that joins late.
    let later = prober.run.world().faults.iter().filter(|it| it.at > prober.run.now());
    let starts = later.filter(|it| matches!(it.kind, FaultKind::Start { .. }));
    let starts = starts.map(|it| EndingStep::Inject(it.kind.clone())).collect();
    prober.begin()?;
    prober.take_steps(starts)?;
    prober.end_all_faults(rule)?;
    rule.fallback_delay.map_or(Ok(()), |delay| prober.set_delays(delay))
}

/// Runs a plan, and examines the run if it reaches its end.
fn run<T>(
    scenario: &RunnableScenario,
    plan: RunPlan,
    examine: impl FnOnce(&mut dyn Continuation) -> T,
) -> Option<T> {
    scenario.hidden_session(plan, |simulation| {
        watch::resume(simulation);
        simulation.continuation().filter(|run| run.violation().is_none()).map(examine)
    })
}

/// A control run checks no property.
pub(super) struct NoResults;

impl Results for NoResults {
    fn check_again(&mut self, _: &mut dyn Continuation, _: Option<String>) -> bool {
        true
    }

    fn needs_reads(&self) -> bool {
        false
    }
}
