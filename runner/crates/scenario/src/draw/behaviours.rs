//! Lets the seeds take the behaviours that a Byzantine fault lists in turn.

use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::plan::Plan;
use sim_core::internal::trigger::TriggeredAction;

use super::{Case, Inputs};

/// A written fault, which has the first of its behaviours.
#[derive(Clone)]
pub(crate) struct BehaviourCycle {
    written: WrittenFault,
    behaviours: Vec<ByzantineBehaviour>,
}

/// Identifies a written fault in the environment of any seed.
#[derive(Clone)]
pub(crate) enum WrittenFault {
    /// Drawn faults shift the position of a timed one, so it is found by its value.
    Timed(Fault),
    /// The index of a fault that has a trigger or a role.
    Triggered(usize),
}

impl BehaviourCycle {
    /// Returns `None` if there is no choice.
    pub(crate) fn of(written: WrittenFault, behaviours: &[ByzantineBehaviour]) -> Option<Self> {
        (behaviours.len() > 1).then(|| Self { written, behaviours: behaviours.to_vec() })
    }
}

impl WrittenFault {
    fn find_in<'a>(&self, plan: &'a mut Plan) -> Option<&'a mut FaultKind> {
        match self {
            Self::Timed(written) => {
                Some(&mut plan.faults.iter_mut().find(|fault| *fault == written)?.kind)
            }
            Self::Triggered(index) => match &mut plan.triggers.get_mut(*index)?.action {
                TriggeredAction::Fault(kind) => Some(kind),
                TriggeredAction::CutStep | TriggeredAction::Tamper(_) => None,
            },
        }
    }
}

pub(super) fn take_turns(inputs: &Inputs<'_>, run: &mut Case) {
    for BehaviourCycle { written, behaviours } in &inputs.scenario.generators.behaviours {
        if let Some(FaultKind::Byzantine { attack, .. }) = written.find_in(&mut run.plan) {
            attack.how = behaviours[(inputs.seed % behaviours.len() as u64) as usize];
        }
        // Only some behaviours need a second machine.
        run.plan.twins.clear();
        run.plan.add_twin_machines();
    }
}
