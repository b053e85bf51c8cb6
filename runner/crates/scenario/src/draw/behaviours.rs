//! Lets the seeds take the behaviours that a Byzantine fault lists in turn.

use sim_core::adversary::ByzantineBehaviour;
use sim_core::fault::{FaultEffect, FaultKind, PlannedFault};

use super::{DrawnRun, Inputs};

/// A written fault, which has the first of its behaviours.
#[derive(Clone)]
pub(crate) struct BehaviourCycle {
    written: PlannedFault,
    behaviours: Vec<ByzantineBehaviour>,
}

impl BehaviourCycle {
    /// Returns `None` if there is no choice.
    pub(crate) fn of(written: &PlannedFault, behaviours: Vec<ByzantineBehaviour>) -> Option<Self> {
        (behaviours.len() > 1).then(|| Self { written: written.clone(), behaviours })
    }
}

pub(super) fn take_turns(inputs: &Inputs<'_>, run: &mut DrawnRun) {
    for BehaviourCycle { written, behaviours } in &inputs.scenario.generators.behaviours {
        let fault = run.plan.entries.iter_mut().find(|fault| *fault == written);
        if let Some(FaultEffect::Basic { kind: FaultKind::Corrupt { lie, .. }, .. }) =
            fault.map(|fault| &mut fault.effect)
        {
            lie.how = behaviours[(inputs.seed % behaviours.len() as u64) as usize];
        }
        // Only some behaviours need a second machine.
        run.world.twins.clear();
        run.world.faults = run.plan.to_released();
        run.world.seat_twins();
        run.world.faults.clear();
    }
}
