//! The faults from which a calm run chooses: those of the table of single faults, and a stalled disk.

use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::fault::{ConnectionBreak, FaultCategory, FaultKind};
use sim_core::internal::plan::{AffectedNodeLimit, Plan};
use sim_core::{Duration, MachineId};

use crate::draw::ends;
use crate::model::durations::{percent, slow_case};
use crate::model::swarm::{OutageSettings, OutageTarget, PartitionShape, Span, SwarmSettings};

/// A kind of fault.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum CalmFault {
    Kill,
    PowerCut,
    PowerCutOfAll,
    Pause,
    Isolation,
    HeldMessages,
    ConnectionReset,
    StalledDisk,
}

impl CalmFault {
    /// Recovery from a restart is where most programs go wrong, so those kinds make up half of the list.
    pub(super) const WEIGHTED: [Self; 10] = [
        Self::Kill,
        Self::Kill,
        Self::PowerCut,
        Self::PowerCut,
        Self::PowerCutOfAll,
        Self::Pause,
        Self::Isolation,
        Self::HeldMessages,
        Self::ConnectionReset,
        Self::StalledDisk,
    ];

    /// Whether the settings of the swarm allow this fault, if it can affect `targets` of the cluster's `nodes`.
    pub(super) fn is_allowed(
        self,
        (swarm, kill_share): (&SwarmSettings, Probability),
        (targets, nodes): (usize, u32),
    ) -> bool {
        let of_one = |outages: &Option<OutageSettings>| {
            outages.as_ref().is_some_and(|it| {
                (it.at_most != AffectedNodeLimit::Minority || nodes > 2)
                    && it.aims != [OutageTarget::All]
            })
        };
        let of_all = |it: &OutageSettings| {
            it.at_most == AffectedNodeLimit::Any && it.aims.contains(&OutageTarget::All)
        };
        let cuts_power = kill_share != Probability::ALWAYS;
        let shapes = swarm.partition.as_ref().map(|it| &it.shapes[..]);
        targets > 0
            && match self {
                Self::Kill => of_one(&swarm.crash) && !kill_share.is_never(),
                Self::PowerCut => of_one(&swarm.crash) && cuts_power,
                Self::PowerCutOfAll => swarm.crash.as_ref().is_some_and(of_all) && cuts_power,
                Self::Pause => of_one(&swarm.pause),
                Self::Isolation => {
                    targets > 1 && shapes.is_some_and(|it| it.contains(&PartitionShape::OneAlone))
                }
                Self::HeldMessages => targets > 1 && swarm.clog.is_some(),
                Self::ConnectionReset => nodes > 1 && shapes.is_some(),
                Self::StalledDisk => of_one(&swarm.disks.slow),
            }
    }

    /// Returns the key under `swarm.faults` that governs this fault, and the range of its `lasting`.
    pub(super) fn lengths(self, swarm: &SwarmSettings) -> Option<(&'static str, Span<Duration>)> {
        match self {
            Self::Kill | Self::PowerCut | Self::PowerCutOfAll => {
                Some(("crash", swarm.crash.as_ref()?.lasting))
            }
            Self::Pause => Some(("pause", swarm.pause.as_ref()?.lasting)),
            Self::Isolation => Some(("partition", swarm.partition.as_ref()?.lasting)),
            Self::HeldMessages => Some(("clog", swarm.clog.as_ref()?.lasting)),
            Self::StalledDisk => Some(("disk_slow", swarm.disks.slow.as_ref()?.lasting)),
            Self::ConnectionReset => None,
        }
    }

    /// Whether a calm run aims this fault at a request, instead of giving it a fixed time.
    pub(super) const fn is_aimed_at_requests(self) -> bool {
        !matches!(self, Self::ConnectionReset | Self::StalledDisk)
    }

    /// Returns the fault for `node`, which is one of the `targets`.
    pub(super) fn fault_kind(self, node: MachineId, targets: &[MachineId]) -> FaultKind {
        let others = Vec::from_iter(targets.iter().copied().filter(|other| *other != node));
        let (alone, others) = (ends(&[node]), ends(&others));
        match self {
            Self::Kill => FaultKind::Kill { machines: vec![node] },
            Self::PowerCut => FaultKind::Crash { machines: vec![node], mid_step: false },
            Self::PowerCutOfAll => FaultKind::Crash { machines: targets.into(), mid_step: false },
            Self::Pause => FaultKind::Pause { machines: vec![node] },
            Self::Isolation => FaultKind::Partition { groups: vec![alone, others] },
            Self::HeldMessages => FaultKind::Clog { from: alone, to: others },
            Self::ConnectionReset => {
                FaultKind::BreakConnections { machines: vec![node], how: ConnectionBreak::Reset }
            }
            Self::StalledDisk => FaultKind::DiskStalls { machines: vec![node] },
        }
    }
}

/// Whether a storm's fault is of a kind that a calm run draws for itself, or is a setting of the network.
pub(super) const fn is_replaced(kind: &FaultKind) -> bool {
    use FaultCategory::{Clog, Crash, Cut, DiskSlow, Kill, Link, Partition, Pause};
    matches!(kind.category(), Crash | Kill | Pause | Partition | Cut | Clog | Link | DiskSlow)
}

/// Returns a delay that spreads a fault over the syncs that follow its trigger.
pub(super) fn a_few_syncs(plan: &Plan) -> DelayDistribution {
    let longest = percent(slow_case(plan.disk.fsync), 300).max(Duration::from_millis(1));
    DelayDistribution::Uniform { from: Duration::ZERO, to: longest }
}
