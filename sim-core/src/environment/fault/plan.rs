//! The fault plan of a run: what happens when, and where each fault came from. This interface is internal to `sim`.

use super::{ConnectionBreak, FaultKind, FaultTargets};
use crate::values::id::MachineId;
use crate::values::time::Time;

/// The faults and operators' actions of one run that start at fixed times.
///
/// ```
/// use sim_core::fault::{FaultEffect, FaultOrigin, FaultPlan, PlannedFault};
/// use sim_core::{MachineId, Time};
///
/// let mut plan = FaultPlan::default();
/// let kill = FaultEffect::Kill { machine: MachineId(0) };
/// plan.entries.push(PlannedFault::new(Time::ZERO, None, FaultOrigin::Written, kill));
/// assert_eq!((plan.drawn().count(), plan.to_released().len()), (0, 1));
/// ```
#[non_exhaustive]
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct FaultPlan {
    /// The order is part of the run: simultaneous faults begin in this order, and the fingerprint includes each fault's
    /// index among those that are not actions.
    pub entries: Vec<PlannedFault>,
}

impl FaultPlan {
    /// Returns the entries that generators have drawn.
    pub fn drawn(&self) -> impl Iterator<Item = &PlannedFault> {
        self.entries.iter().filter(|fault| fault.origin.is_drawn())
    }

    /// Sorts the entries by their start. Simultaneous entries keep their order.
    pub fn sort(&mut self) {
        // This generates far less code than `sort_by_key` when the elements are large.
        self.entries.sort_by_cached_key(|fault| fault.at);
    }
}

/// An entry of a [`FaultPlan`].
///
/// ```
/// use sim_core::Time;
/// use sim_core::fault::{Fault, FaultKind, FaultOrigin, PlannedFault};
///
/// let heal = Fault { at: Time::ZERO, until: None, kind: FaultKind::Heal };
/// let planned = PlannedFault::from_released(heal.clone(), FaultOrigin::Written);
/// assert_eq!(planned.to_released(), Some(heal));
/// ```
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PlannedFault {
    /// When the fault begins.
    pub at: Time,
    /// When the engine ends the fault. `None` if it is permanent, instantaneous or an action.
    pub until: Option<Time>,
    /// Where the fault came from.
    pub origin: FaultOrigin,
    /// What happens.
    pub effect: FaultEffect,
}

impl PlannedFault {
    /// Creates an entry.
    #[must_use]
    pub const fn new(
        at: Time,
        until: Option<Time>,
        origin: FaultOrigin,
        effect: FaultEffect,
    ) -> Self {
        Self { at, until, origin, effect }
    }
}

/// Where a fault came from. Generators may change or remove a drawn fault, but never a written one.
///
/// ```
/// use sim_core::fault::FaultOrigin;
///
/// assert!(FaultOrigin::Drawn("clock jumps").is_drawn() && !FaultOrigin::Triggered.is_drawn());
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FaultOrigin {
    /// The scenario or the caller of the engine lists it.
    Written,
    /// The generator with this name drew it from the seed.
    Drawn(&'static str),
    /// A [trigger](crate::trap::Trigger) added it during the run.
    Triggered,
}

impl FaultOrigin {
    /// Whether a generator drew the fault before the run.
    #[must_use]
    pub const fn is_drawn(self) -> bool {
        matches!(self, Self::Drawn(_))
    }
}

/// What a fault does. A new kind of fault is a new variant of this type.
///
/// ```
/// use sim_core::MachineId;
/// use sim_core::fault::{FaultEffect, FaultKind};
///
/// let machine = MachineId(1);
/// assert_eq!(FaultEffect::from(FaultKind::kill(machine)), FaultEffect::Kill { machine });
/// ```
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FaultEffect {
    /// A fault that has a variant of its own in [`FaultKind`]. Create it with [`From`].
    #[non_exhaustive]
    Basic {
        /// The fault, which is never a kill.
        kind: FaultKind,
    },
    /// Ends a process, but leaves its machine running. The process restarts when the fault ends.
    Kill {
        /// The machine of the process.
        machine: MachineId,
    },
    /// Breaks the TCP connections that are established between a machine and the others. This is instantaneous, and new
    /// connections work.
    BreakConnections {
        /// The affected machine.
        machine: MachineId,
        /// What the ends of each connection see.
        how: ConnectionBreak,
    },
    /// Holds back the syncs of a machine's disk, which all complete when the fault ends.
    StallDisk {
        /// The machine of the disk.
        machine: MachineId,
    },
    /// An operator's action. The node carries it out and reports an outcome, so the run's script must have its request.
    Action {
        /// The name under which the config declares the action.
        name: &'static str,
        /// The affected machine, or `None` if a workload client chooses it.
        machine: Option<MachineId>,
    },
}

impl FaultEffect {
    /// The name of the effect in scenarios.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Basic { kind } => kind.name(),
            Self::Kill { .. } => "kill",
            Self::BreakConnections { .. } => "break_connections",
            Self::StallDisk { .. } => "disk_stalls",
            Self::Action { name, .. } => name,
        }
    }

    /// Returns the nodes, links or code site that are affected.
    #[must_use]
    pub fn targets(&self) -> FaultTargets<'_> {
        match self {
            Self::Basic { kind } => kind.targets(),
            Self::Kill { machine }
            | Self::BreakConnections { machine, .. }
            | Self::StallDisk { machine } => FaultTargets::Nodes(std::slice::from_ref(machine)),
            Self::Action { machine, .. } => FaultTargets::Nodes(machine.as_slice()),
        }
    }

    /// Whether this is an operator's action.
    #[must_use]
    pub const fn is_action(&self) -> bool {
        matches!(self, Self::Action { .. })
    }

    /// Whether the engine ends or pauses a process.
    pub(crate) const fn stops_process(&self) -> bool {
        match self {
            Self::Basic { kind } => matches!(
                kind,
                FaultKind::Crash { .. } | FaultKind::Upgrade { .. } | FaultKind::Pause { .. }
            ),
            Self::Kill { .. } => true,
            Self::BreakConnections { .. } | Self::StallDisk { .. } | Self::Action { .. } => false,
        }
    }
}
