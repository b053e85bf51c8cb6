//! Tells faults from their repairs.

use sim_core::internal::fault::{FaultCategory, FaultKind, FaultTargets};

/// Whether faults of this category harm the system. The others start a node or end a fault.
pub(crate) const fn is_disruptive(category: FaultCategory) -> bool {
    use FaultCategory::{Heal, Restart, Resume, Start};
    !matches!(category, Heal | Restart | Resume | Start)
}

/// Returns whether the fault `later` ends the fault `earlier`. For example, `heal` ends a partition.
pub fn is_ended_by(earlier: &FaultKind, later: &FaultKind) -> bool {
    match (earlier, later) {
        (FaultKind::Pause { machines }, FaultKind::Resume { machines: back }) => {
            machines.iter().all(|machine| back.contains(machine))
        }
        (_, FaultKind::Restart { machines: back }) if earlier.category().is_crash_or_kill() => {
            earlier.machines().iter().all(|machine| back.contains(machine))
        }
        (_, FaultKind::Heal) => {
            matches!(earlier.targets(), FaultTargets::Sides(_) | FaultTargets::Link { .. })
        }
        _ => false,
    }
}
