//! Converts between a [`FaultPlan`] and the released [`Fault`] and [`FaultKind`], which cannot grow.

use super::{Fault, FaultEffect, FaultKind, FaultOrigin, FaultPlan, PlannedFault};
use crate::values::id::{Endpoint, MachineId};
use crate::values::time::Duration;

/// What a run's released schedule shows in place of a fault that was skipped, so that the others keep their indices.
pub(crate) const SKIPPED: FaultKind = FaultKind::Crash { seats: Vec::new(), mid_step: false };

/// A sentinel value for `Upgrade::to`, meaning that the fault is a kill rather than an upgrade. It is too large to be a
/// real upgrade index.
pub(super) const KILL: u32 = u32::MAX;

impl FaultKind {
    /// Creates a fault that kills a process and restarts it when the fault ends.
    ///
    /// Unlike a crash, a kill leaves the machine running. The new process therefore sees all earlier writes to
    /// [files](crate::files), although unsynced writes can still be lost in a later crash. Any log records that the
    /// process wrote become durable. In fault statistics, a kill counts as a [crash](super::FaultCategory::Crash).
    ///
    /// ```
    /// use sim_core::MachineId;
    /// use sim_core::fault::{FaultCategory, FaultKind};
    ///
    /// let kill = FaultKind::kill(MachineId(1));
    /// assert_eq!((kill.name(), kill.family(), kill.seats()), ("kill", FaultCategory::Crash, &[MachineId(1)][..]));
    /// ```
    #[must_use]
    pub const fn kill(seat: MachineId) -> Self {
        Self::Upgrade { seat, to: KILL }
    }

    /// Whether this fault is a [kill](Self::kill).
    #[must_use]
    pub const fn is_kill(&self) -> bool {
        matches!(self, Self::Upgrade { to: KILL, .. })
    }
}

/// The length of a sync that observers see for a stalled disk.
const STALLED_FSYNC: Duration = Duration::from_secs(3_600);

impl From<FaultKind> for FaultEffect {
    fn from(kind: FaultKind) -> Self {
        match kind {
            FaultKind::Upgrade { seat, to: KILL } => Self::Kill { machine: seat },
            kind => Self::Basic { kind },
        }
    }
}

impl FaultEffect {
    /// Returns the fault that observers see. Only an action has none, because they see its request.
    ///
    /// Broken connections appear as a cut that takes no link away, and a stalled disk as a very slow one.
    /// [`FaultPlan::effect_of`] finds the exact effect.
    #[must_use]
    pub fn to_released(&self) -> Option<FaultKind> {
        match self {
            Self::Basic { kind } => Some(kind.clone()),
            Self::Kill { machine } => Some(FaultKind::Upgrade { seat: *machine, to: KILL }),
            Self::BreakConnections { machine, .. } => {
                Some(FaultKind::Cut { from: vec![Endpoint::Seat(*machine)], to: Vec::new() })
            }
            Self::StallDisk { machine } => {
                let ails = super::DiskFault::Slow { fsync: STALLED_FSYNC.into() };
                Some(FaultKind::Disk { seats: vec![*machine], ails })
            }
            Self::Action { .. } => None,
        }
    }
}

impl PlannedFault {
    /// Converts a released fault, which does not know its origin.
    #[must_use]
    pub fn from_released(fault: Fault, origin: FaultOrigin) -> Self {
        Self::new(fault.at, fault.until, origin, fault.kind.into())
    }

    /// See [`FaultEffect::to_released`].
    #[must_use]
    pub fn to_released(&self) -> Option<Fault> {
        // A cut without an end would count as a permanent outage.
        let is_instant_cut = matches!(self.effect, FaultEffect::BreakConnections { .. });
        let until = if is_instant_cut { Some(self.at) } else { self.until };
        Some(Fault { at: self.at, until, kind: self.effect.to_released()? })
    }
}

impl FaultPlan {
    /// Converts a schedule that a caller of the engine has written.
    pub(crate) fn from_released(faults: Vec<Fault>) -> Self {
        let convert = |fault| PlannedFault::from_released(fault, FaultOrigin::Written);
        Self { entries: faults.into_iter().map(convert).collect() }
    }

    /// Returns the value of [`EnvironmentSettings::faults`](crate::world::EnvironmentSettings::faults) for this plan.
    #[must_use]
    pub fn to_released(&self) -> Vec<Fault> {
        self.entries.iter().filter_map(PlannedFault::to_released).collect()
    }

    /// Returns the effect of the first entry that observers see as `fault`.
    #[must_use]
    pub fn effect_of(&self, fault: &Fault) -> Option<&FaultEffect> {
        let mut simultaneous = self.entries.iter().filter(|entry| entry.at == fault.at);
        Some(&simultaneous.find(|entry| entry.to_released().as_ref() == Some(fault))?.effect)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kills_and_upgrades_stay_distinct_in_both_directions() {
        let machine = MachineId(1);
        let upgrade = FaultKind::Upgrade { seat: machine, to: 0 };
        for (kind, effect) in [
            (FaultKind::Upgrade { seat: machine, to: u32::MAX }, FaultEffect::Kill { machine }),
            (upgrade.clone(), FaultEffect::Basic { kind: upgrade }),
        ] {
            assert_eq!(FaultEffect::from(kind.clone()), effect);
            assert_eq!((effect.name(), effect.targets()), (kind.name(), kind.targets()));
            assert_eq!(effect.to_released(), Some(kind));
        }
    }
}
