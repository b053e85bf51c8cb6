//! Repeats a seed without some or all of its faults, to show how the system behaves by design.

use std::sync::Arc;

use sim_core::MachineId;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::engine::{Continuation, ResultId};
use sim_core::internal::fault::{Fault, FaultCategory};
use sim_core::internal::id::TaskId;
use sim_scenario::PlannedAction;

use crate::ending::cluster::active_faults;
use crate::ending::{EndingRule, survey};
use crate::process::watch;
use crate::scenario::{RunSetup, RunnableScenario};

/// Returns the faults whose effects the system still had to bear at the end, or `None` if it had no others, and no
/// actions.
pub(crate) fn lasting_faults(run: &dyn Continuation, rule: &EndingRule) -> Option<Vec<Fault>> {
    let active = active_faults(run).map(|(_, fault)| fault);
    let changes = run.plan().faults.iter().filter(|fault| changes_cluster(fault));
    let lasting: Vec<Fault> =
        active.filter(|fault| !changes_cluster(fault)).chain(changes).cloned().collect();
    // Crashes in the middle of a step, and tampered messages, are not in the list.
    let has_others = lasting.len() < run.plan().faults.len() || !run.plan().triggers.is_empty();
    (has_others || rule.has_actions).then_some(lasting)
}

pub(crate) const fn changes_cluster(fault: &Fault) -> bool {
    matches!(fault.kind.category(), FaultCategory::Start | FaultCategory::Upgrade)
}

fn is_line_of(line: &ScriptedTask<TaskId, ResultId>, action: &PlannedAction) -> bool {
    line.at == action.at && action.machine == Some(MachineId(line.through.0))
}

/// Leaves a run only the given faults, and no scripted action.
pub(crate) fn replace_faults(
    RunSetup { inputs, late_script, actions, schedule, .. }: &mut RunSetup,
    faults: Vec<Fault>,
) {
    *schedule = None;
    let actions = std::mem::take(actions);
    if !actions.is_empty() {
        inputs.script.retain(|line| !actions.iter().any(|action| is_line_of(line, action)));
    }
    if let Some(script) = late_script {
        script.lines.retain(|line| !actions.iter().any(|action| is_line_of(line, action)));
    }
    inputs.plan.faults = faults;
    inputs.plan.triggers.clear();
    // The load stays the same.
    if let Some(timing) = inputs.plan.timing.as_mut().map(Arc::make_mut) {
        timing.triggers.clear();
        timing.early_end = None;
    }
    inputs.restore_check = None;
}

/// Whether the system keeps serving its workload if it only has the given faults, and no scripted action.
pub(crate) fn serves_workload(
    scenario: &RunnableScenario,
    rule: &EndingRule,
    faults: &[Fault],
) -> bool {
    let adjust = |setup: &mut RunSetup| replace_faults(setup, faults.to_vec());
    scenario.hidden_session(rule.seed, adjust, |run, _| {
        watch::resume(run);
        // A control run that does not finish excuses nothing.
        run.violation().is_some() || !survey::was_silent(run, rule)
    })
}
