//! The faults that can be injected into a run.

use std::collections::BTreeMap;

use self::AvailabilityChange::{Begins, Ends};
use self::FaultDurationKind::{Instant, Lasts};
use crate::environment::adversary::{ByzantineAttack, ByzantineBehaviour};
use crate::environment::network::LinkSettings;
use crate::values::id::{Endpoint, MachineId, NodeId};
use crate::values::time::Time;

mod disk_fault;

pub use self::disk_fault::DiskFault;
pub use crate::contract::process::host::ConnectionBreak;

/// A fault that is scheduled to start at a fixed time.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fault {
    /// When the fault begins.
    pub at: Time,
    /// When the fault ends, at which point links heal, crashed processes restart and paused ones resume. `None` if the
    /// fault is permanent or instantaneous.
    pub until: Option<Time>,
    /// The kind of fault.
    pub kind: FaultKind,
    /// Where the fault came from.
    pub origin: FaultOrigin,
}

impl Fault {
    /// Creates a [written](FaultOrigin::Written) fault.
    #[must_use]
    pub const fn new(at: Time, until: Option<Time>, kind: FaultKind) -> Self {
        Self { at, until, kind, origin: FaultOrigin::Written }
    }
}

/// Where a fault came from. Generators may change or remove a drawn fault, but never a written one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FaultOrigin {
    /// The scenario or the caller of the engine lists it.
    Written,
    /// The generator with this name drew it from the seed.
    Drawn(&'static str),
    /// A [trigger](crate::internal::trigger::Trigger) or the run's ending added it during the run.
    Triggered,
}

impl FaultOrigin {
    /// Whether a generator drew the fault before the run.
    #[must_use]
    pub const fn is_drawn(self) -> bool {
        matches!(self, Self::Drawn(_))
    }
}

/// A kind of fault, such as a crash, or an action that ends a fault, such as a restart.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FaultKind {
    /// Blocks all messages between different groups. An endpoint that is not in any group can still reach everyone.
    Partition {
        /// The sides of the partition.
        groups: Vec<Vec<Endpoint>>,
    },
    /// Drops all messages from the endpoints in `from` to the endpoints in `to`. The opposite direction is not
    /// affected.
    Cut {
        /// The endpoints whose outgoing messages are dropped.
        from: Vec<Endpoint>,
        /// The endpoints that no longer receive messages from the endpoints in `from`.
        to: Vec<Endpoint>,
    },
    /// Messages are held back, and arrive when the fault ends.
    Clog {
        /// The endpoints whose outgoing messages are held back.
        from: Vec<Endpoint>,
        /// The destinations for which messages are held back.
        to: Vec<Endpoint>,
    },
    /// Overrides the settings of some links.
    Link {
        /// The sending ends of the affected links.
        from: Vec<Endpoint>,
        /// The receiving ends of the affected links.
        to: Vec<Endpoint>,
        /// The new settings.
        link: LinkSettings,
    },
    /// Breaks the TCP connections that are established between these machines and the others. This is instantaneous, and
    /// new connections work.
    BreakConnections {
        /// The affected machines.
        machines: Vec<MachineId>,
        /// What the ends of each connection see.
        how: ConnectionBreak,
    },
    /// Processes crash and lose their volatile state (rule 4 in the crate docs). They restart when the fault ends.
    Crash {
        /// The processes to crash.
        machines: Vec<MachineId>,
        /// If true, the process does not crash immediately. It crashes partway through the next step in which it
        /// produces effects.
        mid_step: bool,
    },
    /// Processes end, and restart when the fault ends.
    ///
    /// Unlike a crash, a kill leaves the machine running. The new process therefore sees all earlier writes to
    /// [files](crate::files), although unsynced writes can still be lost in a later crash. Any log records that the
    /// process wrote become durable.
    Kill {
        /// The processes to kill.
        machines: Vec<MachineId>,
    },
    /// Crashed or killed processes restart.
    Restart {
        /// The processes to restart.
        machines: Vec<MachineId>,
    },
    /// Crashes processes and restarts each with a new config, such as a new version or different settings. A process
    /// restarts when the fault ends, or immediately if the fault has no end time. It keeps the new config afterwards.
    Upgrade {
        /// The processes to upgrade.
        machines: Vec<MachineId>,
        /// The new config of each node that `machines` can refer to, as an index into the upgrades of
        /// [`SimulationSetup`](crate::internal::SimulationSetup).
        configs: BTreeMap<NodeId, usize>,
    },
    /// Processes pause, and their inputs are queued. They resume when the fault ends.
    Pause {
        /// The processes to pause.
        machines: Vec<MachineId>,
    },
    /// Paused processes resume.
    Resume {
        /// The processes to resume.
        machines: Vec<MachineId>,
    },
    /// Starts nodes that have not run before.
    Start {
        /// The nodes to start.
        machines: Vec<MachineId>,
    },
    /// Nodes leave the cluster permanently.
    Leave {
        /// The nodes that leave.
        machines: Vec<MachineId>,
    },
    /// Makes the nodes' wall clocks jump forwards or backwards.
    ClockJump {
        /// The affected nodes.
        machines: Vec<MachineId>,
        /// The size of the jump in nanoseconds. A negative value jumps backwards.
        by_nanos: i64,
    },
    /// Freezes the nodes' clocks, and therefore their timers. When the fault ends, each clock resumes from the time at
    /// which it stopped.
    ClockStops {
        /// The affected nodes.
        machines: Vec<MachineId>,
    },
    /// A disk fault. A process that crashes because its disk failed restarts once the disk works again.
    Disk {
        /// The affected nodes.
        machines: Vec<MachineId>,
        /// The kind of disk fault.
        disk_fault: DiskFault,
    },
    /// Holds back the syncs of the nodes' disks, which all complete when the fault ends.
    DiskStalls {
        /// The affected nodes.
        machines: Vec<MachineId>,
    },
    /// Enables a legal but unusual code path in the protocol. See [`Context::buggify`](crate::Context::buggify).
    Buggify {
        /// The name of the fault injection site, as declared by the protocol.
        site: &'static str,
    },
    /// Makes nodes Byzantine until the fault ends. These nodes are excluded from property checks for the rest of the
    /// run, even after the fault has ended.
    Byzantine {
        /// The nodes that become Byzantine, each identified by its primary machine.
        machines: Vec<MachineId>,
        /// How the nodes misbehave, and towards whom.
        attack: ByzantineAttack,
    },
    /// Ends all `Partition`, `Cut`, `Clog` and `Link` faults.
    Heal,
}

impl FaultKind {
    /// The name of the fault in scenarios and traces.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        self.category().name()
    }

    /// Returns the category under which this fault is counted.
    #[must_use]
    pub const fn category(&self) -> FaultCategory {
        match self {
            Self::Partition { .. } => FaultCategory::Partition,
            Self::Cut { .. } => FaultCategory::Cut,
            Self::Clog { .. } => FaultCategory::Clog,
            Self::Link { .. } => FaultCategory::Link,
            Self::BreakConnections { .. } => FaultCategory::BreakConnections,
            Self::Crash { .. } => FaultCategory::Crash,
            Self::Kill { .. } => FaultCategory::Kill,
            Self::Restart { .. } => FaultCategory::Restart,
            Self::Upgrade { .. } => FaultCategory::Upgrade,
            Self::Pause { .. } => FaultCategory::Pause,
            Self::Resume { .. } => FaultCategory::Resume,
            Self::Start { .. } => FaultCategory::Start,
            Self::Leave { .. } => FaultCategory::Leave,
            Self::ClockJump { .. } => FaultCategory::ClockJump,
            Self::ClockStops { .. } => FaultCategory::ClockStops,
            Self::Disk { disk_fault, .. } => disk_fault.category(),
            Self::DiskStalls { .. } => FaultCategory::DiskStalls,
            Self::Buggify { .. } => FaultCategory::Buggify,
            Self::Byzantine { .. } => FaultCategory::Byzantine,
            Self::Heal => FaultCategory::Heal,
        }
    }

    /// If this fault is a Twins attack, returns the affected nodes, each of which runs as two processes with the same
    /// identity. Otherwise, returns an empty slice.
    pub(crate) fn doubles(&self) -> &[MachineId] {
        match self {
            Self::Byzantine { machines, attack } if attack.how == ByzantineBehaviour::Twins => {
                machines
            }
            _ => &[],
        }
    }

    /// Whether this kind of fault has a duration, rather than being instantaneous.
    #[must_use]
    pub const fn has_an_end(&self) -> bool {
        self.category().has_an_end()
    }

    /// Returns the nodes, links or code site that the fault affects.
    #[must_use]
    pub fn targets(&self) -> FaultTargets<'_> {
        match self {
            Self::Partition { groups } => FaultTargets::Sides(groups),
            Self::Cut { from, to } | Self::Clog { from, to } | Self::Link { from, to, .. } => {
                FaultTargets::Link { from, to }
            }
            Self::BreakConnections { machines, .. }
            | Self::Crash { machines, .. }
            | Self::Kill { machines }
            | Self::Restart { machines }
            | Self::Upgrade { machines, .. }
            | Self::Pause { machines }
            | Self::Resume { machines }
            | Self::Start { machines }
            | Self::Leave { machines }
            | Self::ClockJump { machines, .. }
            | Self::ClockStops { machines }
            | Self::Disk { machines, .. }
            | Self::DiskStalls { machines }
            | Self::Byzantine { machines, .. } => FaultTargets::Nodes(machines),
            Self::Buggify { site } => FaultTargets::Site(site),
            Self::Heal => FaultTargets::All,
        }
    }

    /// Returns the affected nodes, or an empty slice if the fault targets the network or a `buggify` site.
    #[must_use]
    pub fn machines(&self) -> &[MachineId] {
        if let FaultTargets::Nodes(machines) = self.targets() { machines } else { &[] }
    }

    /// Replaces each machine that this fault targets with the machines that `by` returns for it.
    pub fn replace_machines(&mut self, by: &mut dyn FnMut(MachineId) -> Vec<MachineId>) {
        let mut ends = |list: &mut Vec<Endpoint>| {
            let old = std::mem::take(list);
            for end in old {
                match end {
                    Endpoint::Machine(machine) => {
                        list.extend(by(machine).into_iter().map(Endpoint::Machine))
                    }
                    Endpoint::Client(_) => list.push(end),
                }
            }
        };
        match self {
            Self::Partition { groups } => groups.iter_mut().for_each(ends),
            Self::Cut { from, to } | Self::Clog { from, to } | Self::Link { from, to, .. } => {
                ends(from);
                ends(to);
            }
            Self::BreakConnections { machines, .. }
            | Self::Crash { machines, .. }
            | Self::Kill { machines }
            | Self::Restart { machines }
            | Self::Upgrade { machines, .. }
            | Self::Pause { machines }
            | Self::Resume { machines }
            | Self::Start { machines }
            | Self::Leave { machines }
            | Self::ClockJump { machines, .. }
            | Self::ClockStops { machines }
            | Self::Disk { machines, .. }
            | Self::DiskStalls { machines }
            | Self::Byzantine { machines, .. } => {
                *machines = std::mem::take(machines).into_iter().flat_map(by).collect();
            }
            Self::Buggify { .. } | Self::Heal => {}
        }
    }
}

/// The part of the system that a fault affects.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FaultTargets<'a> {
    /// The links between the sides of a partition.
    Sides(&'a [Vec<Endpoint>]),
    /// The links in one direction.
    Link {
        /// The sending ends of the links.
        from: &'a [Endpoint],
        /// The receiving ends of the links.
        to: &'a [Endpoint],
    },
    /// The processes, clocks or disks of these nodes.
    Nodes(&'a [MachineId]),
    /// A `buggify` site in the protocol.
    Site(&'static str),
    /// The whole network.
    All,
}

/// Whether the affected processes stop or resume running when a fault starts. The opposite happens when the fault ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AvailabilityChange {
    /// The processes stop running.
    Begins,
    /// The processes start running again.
    Ends,
}

/// Declares [`FaultCategory`] from a table, so that its list of all categories cannot miss one.
macro_rules! fault_categories {
    ($($(#[$doc:meta])* $category:ident => $row:expr,)*) => {
        /// The categories under which faults are counted. Reports list them in this order.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum FaultCategory {
            $($(#[$doc])* $category,)*
        }

        impl FaultCategory {
            /// All fault categories. The discriminant of each is its index here and in the fault counters.
            pub const ALL: [Self; [$(FaultCategory::$category),*].len()] = [$(Self::$category),*];

            const fn row(self) -> (&'static str, FaultDurationKind, Option<AvailabilityChange>) {
                match self {
                    $(Self::$category => $row,)*
                }
            }
        }
    };
}

// Each row has the category's name, whether it lasts, and whether it begins or ends an outage.
fault_categories! {
    /// The network is split into groups that cannot reach each other.
    Partition => ("partition", Lasts, None),
    /// A link drops all messages in one direction.
    Cut => ("cut", Lasts, None),
    /// A link holds back its messages, and delivers them later.
    Clog => ("clog", Lasts, None),
    /// A change to a link's settings.
    Link => ("link", Lasts, None),
    /// A process crashes, and loses its volatile state.
    Crash => ("crash", Lasts, Some(Begins)),
    /// A crashed process is restarted.
    Restart => ("restart", Instant, Some(Ends)),
    /// A process is restarted with a new configuration.
    Upgrade => ("upgrade", Lasts, Some(Begins)),
    /// A process is suspended, and its inputs are queued.
    Pause => ("pause", Lasts, Some(Begins)),
    /// A paused process resumes.
    Resume => ("resume", Instant, Some(Ends)),
    /// A node starts for the first time partway through the run.
    Start => ("start", Instant, None),
    /// A node leaves the cluster.
    Leave => ("leave", Instant, None),
    /// A wall clock jumps forwards or backwards.
    ClockJump => ("clock_jump", Instant, None),
    /// A node's clocks stop advancing.
    ClockStops => ("clock_stops", Lasts, None),
    /// A disk whose syncs fail.
    DiskFails => ("disk_fails", Lasts, None),
    /// A full disk.
    DiskFull => ("disk_full", Lasts, None),
    /// A slow disk.
    DiskSlow => ("disk_slow", Lasts, None),
    /// A disk with a corrupt record or sector.
    DiskCorruption => ("disk_corruption", Instant, None),
    /// A disk that lost all data.
    DiskWipe => ("disk_wipe", Instant, None),
    /// A rarely taken code path is enabled (see [`Context::buggify`](crate::Context::buggify)).
    Buggify => ("buggify", Lasts, None),
    /// A node becomes Byzantine.
    Byzantine => ("byzantine", Lasts, None),
    /// All active network faults are ended.
    Heal => ("heal", Instant, None),
    /// A single message is dropped by an event-triggered fault.
    Drop => ("drop", Instant, None),
    /// A single message is delayed by an event-triggered fault.
    Delay => ("delay", Instant, None),
    /// A single message is duplicated by an event-triggered fault.
    Copy => ("copy", Instant, None),
    /// A process is killed, while its machine keeps running.
    Kill => ("kill", Lasts, Some(Begins)),
    /// A disk that completes no sync.
    DiskStalls => ("disk_stalls", Lasts, None),
    /// The TCP connections of a machine break.
    BreakConnections => ("break_connections", Instant, None),
}

impl FaultCategory {
    /// Returns the name used for this category in scenarios and traces.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.row().0
    }

    /// Returns whether faults in this category last for a period of time, rather than being instantaneous.
    #[must_use]
    pub const fn has_an_end(self) -> bool {
        matches!(self.row().1, Lasts)
    }

    /// Returns whether this is a crash or a kill. Both leave a node down until the fault ends or the node is restarted.
    #[must_use]
    pub const fn is_crash_or_kill(self) -> bool {
        matches!(self, Self::Crash | Self::Kill)
    }

    /// Whether this is a fault of a disk.
    #[must_use]
    pub const fn is_disk_fault(self) -> bool {
        use FaultCategory::{DiskCorruption, DiskFails, DiskFull, DiskSlow, DiskStalls, DiskWipe};
        matches!(self, DiskFails | DiskFull | DiskSlow | DiskStalls | DiskCorruption | DiskWipe)
    }

    /// Returns whether faults in this category begin or end an outage of existing cluster members, or `None` if they do
    /// neither. A disk failure does not count as an outage, because the process keeps running unless it writes to the
    /// disk.
    #[must_use]
    pub const fn outage(self) -> Option<AvailabilityChange> {
        self.row().2
    }
}

/// Whether a fault has a duration or is instantaneous.
enum FaultDurationKind {
    Lasts,
    Instant,
}
