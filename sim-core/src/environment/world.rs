//! The environment of a run as plain data: everything except the protocol and the seed.

use crate::environment::clock::Clock;
use crate::environment::fault::{Fault, FaultKind};
use crate::environment::trap::TriggeredFault;
use crate::values::id::{MachineId, NodeId};
use crate::values::rng::RootRngKeys;
use crate::values::time::Time;

// Each settings type is defined next to the component that it configures.
pub use crate::contract::client::{ClientSettings, RequestPacing};
pub use crate::environment::clock::{ClockDeviation, ClockSettings};
pub use crate::environment::disk::DiskSettings;
pub use crate::environment::network::{
    LinkSettings, NetworkSettings, RegionTopology, TrafficLimits,
};
pub use crate::values::id::Endpoint;

/// The environment of a run: everything except the protocol and the seed. When faults are generated at random (swarm
/// testing), each seed gets its own `EnvironmentSettings`.
///
/// ```
/// use sim_core::world::EnvironmentSettings;
/// use sim_core::{Duration, NodeId, MachineId, Time};
///
/// let mut world = EnvironmentSettings::calm(3, Time::ZERO + Duration::from_secs(10));
/// world.network.link.latency = (Duration::from_millis(1)..=Duration::from_millis(10)).into();
/// world.twins = vec![NodeId(1)];
/// assert_eq!(world.seats(), 4);
/// assert_eq!(world.identity(MachineId(3)), NodeId(1), "the seats of twins come last");
/// ```
#[derive(Clone, Debug)]
pub struct EnvironmentSettings {
    /// The number of nodes, including those that are down. Node `n` runs on machine `n`.
    pub nodes: u32,
    /// The nodes that have a Byzantine twin, which is a second process with the same node ID. Each twin runs on an
    /// extra machine. These machines are numbered after the regular machines, in the order of this list.
    pub twins: Vec<NodeId>,
    /// The nodes that stay down until a [`Start`](crate::fault::FaultKind::Start) fault starts them.
    pub late: Vec<NodeId>,
    /// The network settings.
    pub network: NetworkSettings,
    /// The disk settings.
    pub disk: DiskSettings,
    /// The skew and drift of the clocks.
    pub clocks: ClockSettings,
    /// The settings of the clients that generate the workload. Scripted requests are configured separately.
    pub clients: ClientSettings,
    /// The fault schedule. Its order is part of the run: simultaneous faults begin in this order, and the fingerprint
    /// includes the index of each. A run appends the faults that it triggers.
    pub faults: Vec<Fault>,
    /// Faults that are triggered by protocol events.
    pub traps: Vec<TriggeredFault>,
    /// The nodes that liveness properties apply to. Nodes that are not listed may fail permanently. An empty list means
    /// that the properties apply to all nodes.
    pub core: Vec<NodeId>,
    /// Whether to skip liveness properties and check only safety. This is for runs in which more nodes may fail than
    /// the protocol tolerates.
    pub safety_only: bool,
    /// The time at which the fault phase ends. Randomly generated faults are only injected before this time.
    pub chaos: Time,
    /// The end of the run.
    pub end: Time,
    /// Coverage points that end the run early. The run stops at the simulated time at which any of them is reached.
    pub until: Vec<&'static str>,
    /// Whether simultaneous events run in a random order derived from the seed, rather than in arrival order (rule 7 in
    /// the crate docs).
    pub seeded_ties: bool,
    /// Limits that stop a runaway simulation.
    pub limits: RunLimits,
}

impl EnvironmentSettings {
    /// Creates an environment with no faults, latency or clients.
    #[must_use]
    pub fn calm(nodes: u32, end: Time) -> Self {
        Self {
            nodes,
            twins: Vec::new(),
            late: Vec::new(),
            network: NetworkSettings::default(),
            disk: DiskSettings::default(),
            clocks: ClockSettings::default(),
            clients: ClientSettings::none(),
            faults: Vec::new(),
            traps: Vec::new(),
            core: Vec::new(),
            safety_only: false,
            chaos: Time::ZERO,
            end,
            until: Vec::new(),
            seeded_ties: false,
            limits: RunLimits::default(),
        }
    }

    /// Returns the number of simulated machines: one for each node, plus one for each Byzantine twin.
    ///
    /// # Panics
    ///
    /// Panics if the number of machines does not fit in a `u32`.
    #[must_use]
    pub fn seats(&self) -> u32 {
        self.nodes + u32::try_from(self.twins.len()).expect("fewer than 2³² twins")
    }

    /// Returns the ID of the node that runs on a machine.
    ///
    /// # Panics
    ///
    /// Panics if there is no such machine.
    #[must_use]
    pub fn identity(&self, seat: MachineId) -> NodeId {
        match seat.0.checked_sub(self.nodes) {
            None => NodeId(seat.0),
            Some(twin) => self.twins[twin as usize],
        }
    }

    /// Returns the machines on which a node runs: its primary machine, followed by those of its Byzantine twins.
    ///
    /// ```
    /// use sim_core::{NodeId, MachineId, Time, world::EnvironmentSettings};
    ///
    /// let mut world = EnvironmentSettings::calm(3, Time::ZERO);
    /// world.twins = vec![NodeId(1)];
    /// assert_eq!(world.seats_of(NodeId(1)).collect::<Vec<_>>(), [MachineId(1), MachineId(3)]);
    /// ```
    pub fn seats_of(&self, node: NodeId) -> impl Iterator<Item = MachineId> + '_ {
        let twins = (self.nodes..).zip(&self.twins).filter(move |(_, twin)| **twin == node);
        std::iter::once(MachineId(node.0)).chain(twins.map(|(seat, _)| MachineId(seat)))
    }

    /// Adds a second machine for each node that needs one because a fault gives the node a Byzantine twin. Nodes that
    /// already have a second machine are skipped.
    ///
    /// ```
    /// use sim_core::adversary::{ByzantineBehaviour, ByzantineAttack};
    /// use sim_core::fault::{Fault, FaultKind};
    /// use sim_core::{NodeId, MachineId, Time, world::EnvironmentSettings};
    ///
    /// let mut world = EnvironmentSettings::calm(3, Time::ZERO);
    /// let lie = ByzantineAttack { how: ByzantineBehaviour::Twins, towards: None };
    /// let kind = FaultKind::Byzantine { seats: vec![MachineId(1)], lie };
    /// world.faults.push(Fault::new(Time::ZERO, None, kind));
    /// world.seat_twins();
    /// assert_eq!(world.twins, [NodeId(1)]);
    /// ```
    pub fn seat_twins(&mut self) {
        let doubled = Vec::from_iter(self.fault_kinds().flat_map(FaultKind::doubles).copied());
        for seat in doubled {
            let node = NodeId(seat.0);
            if !self.twins.contains(&node) {
                self.twins.push(node);
            }
        }
    }

    /// Returns the kinds of the scheduled faults, followed by those of the faults that wait for a trigger.
    pub fn fault_kinds(&self) -> impl Iterator<Item = &FaultKind> {
        let scheduled = self.faults.iter().map(|fault| &fault.kind);
        scheduled.chain(self.traps.iter().filter_map(TriggeredFault::kind))
    }

    /// Returns the scheduled faults that generators have drawn.
    pub fn drawn_faults(&self) -> impl Iterator<Item = &Fault> {
        self.faults.iter().filter(|fault| fault.origin.is_drawn())
    }

    /// Sorts the scheduled faults by their start. Simultaneous faults keep their order.
    pub fn sort_faults(&mut self) {
        // This generates far less code than `sort_by_key` when the elements are large.
        self.faults.sort_by_cached_key(|fault| fault.at);
    }

    /// Returns the skew and drift of a machine's clock in the run with the given random keys.
    ///
    /// ```
    /// use sim_core::rng::RootRngKeys;
    /// use sim_core::{Duration, MachineId, Time, world::EnvironmentSettings};
    ///
    /// let mut world = EnvironmentSettings::calm(3, Time::MAX);
    /// world.clocks.skew = (Duration::ZERO, Duration::from_secs(1));
    /// let keys = RootRngKeys::new(1);
    /// let (one, other) = (world.clock(MachineId(0), &keys), world.clock(MachineId(1), &keys));
    /// assert_ne!(one.offset_nanos, other.offset_nanos);
    /// assert!(one.offset_nanos.abs() <= 1_000_000_000);
    /// ```
    #[must_use]
    pub fn clock(&self, seat: MachineId, keys: &RootRngKeys) -> ClockDeviation {
        let fixed = self.clocks.fixed.get(&seat).copied();
        fixed.unwrap_or_else(|| {
            Clock::drawn(&self.clocks, keys.clocks.about(u64::from(seat.0))).error()
        })
    }

    /// Returns the time of the last fault activity in the run. This is the latest time at which a scheduled fault
    /// begins or ends, or at which a triggered fault could still be active.
    ///
    /// ```
    /// use sim_core::fault::{Fault, FaultKind};
    /// # use sim_core::{Duration, Time, world::EnvironmentSettings};
    ///
    /// let at = |secs| Time::ZERO + Duration::from_secs(secs);
    /// let mut world = EnvironmentSettings::calm(3, at(10));
    /// world.faults.push(Fault::new(at(2), Some(at(5)), FaultKind::Heal));
    /// world.faults.push(Fault::new(at(20), None, FaultKind::Heal));
    /// assert_eq!(world.last_fault(), at(5), "the other one comes after the end");
    /// ```
    #[must_use]
    pub fn last_fault(&self) -> Time {
        let turns = self.faults.iter().flat_map(|fault| [Some(fault.at), fault.until]).flatten();
        // Triggered faults end one nanosecond before their trigger expires.
        let over =
            |trap: &TriggeredFault| Time::from_nanos(trap.until.as_nanos().saturating_sub(1));
        let traps = self.traps.iter().map(|trap| over(trap).min(self.end));
        turns.filter(|&at| at <= self.end).chain(traps).max().unwrap_or(Time::ZERO)
    }

    /// Returns the time after which there are no more faults. Liveness deadlines are measured from it.
    #[must_use]
    pub fn calm_from(&self) -> Time {
        self.last_fault().max(self.chaos)
    }
}

/// Limits that stop a runaway simulation.
///
/// ```
/// use sim_core::check::builtin;
/// use sim_core::world::RunLimits;
/// use sim_core::Simulation;
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// setup.world.limits = RunLimits { events_at_one_instant: 2, ..RunLimits::default() };
/// let mut run = Simulation::new(setup);
/// run.run();
/// // Three nodes start at the same instant, which exceeds the limit.
/// assert_eq!(run.violation().map(|violation| violation.property), Some(builtin::NO_RUNAWAY));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RunLimits {
    /// The maximum number of events in a run.
    pub events: u64,
    /// The maximum number of events at the same simulated time.
    pub events_at_one_instant: u32,
}

impl Default for RunLimits {
    fn default() -> Self {
        Self { events: 50_000_000, events_at_one_instant: 2_000_000 }
    }
}
