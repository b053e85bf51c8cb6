//! The plan of a run as plain data: everything except the protocol and the seed.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::environment::clock::Clock;
use crate::environment::fault::{Fault, FaultKind};
use crate::environment::timing::TimingPlan;
use crate::environment::trigger::TriggeredFault;
use crate::values::id::{MachineId, NodeId, TaskId};
use crate::values::rng::RootRngKeys;
use crate::values::time::{Duration, Time};

// Each settings type is defined next to the component that it configures.
pub use crate::contract::client::{ClientSettings, RequestPacing};
pub use crate::environment::clock::{ClockDeviation, ClockSettings};
pub use crate::environment::disk::DiskSettings;
pub use crate::environment::network::{
    LinkSettings, NetworkSettings, RegionTopology, TrafficLimits,
};
pub use crate::environment::node_limits::{AffectedNodeLimit, CrashLimit};
pub use crate::values::id::Endpoint;

/// Everything that determines a run, except the protocol and the seed. The engine reads its settings from here. When faults
/// are generated at random (swarm testing), each seed gets its own plan.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The number of nodes, including those that are down. Node `n` runs on machine `n`.
    pub nodes: u32,
    /// The nodes that have a Byzantine twin, which is a second process with the same node ID. Each twin runs on an
    /// extra machine. These machines are numbered after the regular machines, in the order of this list.
    pub twins: Vec<NodeId>,
    /// The nodes that stay down until a [`Start`](crate::internal::fault::FaultKind::Start) fault starts them.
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
    pub triggers: Vec<TriggeredFault>,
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
    /// The capacity limits of links and nodes.
    pub traffic: TrafficLimits,
    /// Whether the seed decides in which order a process polls its timers, its disk and each of its connections after a
    /// pause. The inputs from each of these stay in order. Otherwise, all inputs are handled in order of arrival.
    ///
    /// A real process cannot tell what became ready first, so it may serve a request before it notices that the timer
    /// of its lease is overdue.
    pub seeded_resume: bool,
    /// Whether the seed also decides the order of hash maps, which the engine's caller has to arrange.
    pub seeds_hash_maps: bool,
    /// The times at which the run switches to a different seed.
    pub reseeds: Vec<SeedChange>,
    /// A limit on the number of nodes that crashes may take down.
    pub crash_limit: Option<CrashLimit>,
    /// The times that the run decides by itself, and its rests.
    pub timing: Option<Arc<TimingPlan>>,
    /// If set, each request must be answered within this time. It is measured from the request or from the last fault,
    /// whichever is later.
    pub reply_within: Option<Duration>,
    /// The requests that stop early, and that are exempt from `reply_within`.
    pub admin: Option<AdminRequests>,
    /// Whether the latency of a request that arrives while its client is busy counts from when the client becomes free,
    /// rather than from its arrival.
    pub begins_when_free: bool,
    /// How many clients an open loop may add, if only some of their tasks can overlap.
    pub spare_clients: u32,
    /// Whether retrying clients also try the nodes that redirects keep them from.
    pub tries_every_node: bool,
    /// Whether to replace one reply with a different one that was given earlier to the same kind of request. The node is
    /// not marked as faulty, so if no property is violated, replies of that kind are not being checked.
    pub swaps_a_reply: bool,
}

impl Plan {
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
            triggers: Vec::new(),
            core: Vec::new(),
            safety_only: false,
            chaos: Time::ZERO,
            end,
            until: Vec::new(),
            seeded_ties: false,
            limits: RunLimits::default(),
            traffic: TrafficLimits::default(),
            seeded_resume: false,
            seeds_hash_maps: false,
            reseeds: Vec::new(),
            crash_limit: None,
            timing: None,
            reply_within: None,
            admin: None,
            begins_when_free: false,
            spare_clients: 0,
            tries_every_node: true,
            swaps_a_reply: false,
        }
    }

    /// Returns the number of simulated machines: one for each node, plus one for each Byzantine twin.
    ///
    /// # Panics
    ///
    /// Panics if the number of machines does not fit in a `u32`.
    #[must_use]
    pub fn machines(&self) -> u32 {
        self.nodes + u32::try_from(self.twins.len()).expect("fewer than 2³² twins")
    }

    /// Returns the ID of the node that runs on a machine.
    ///
    /// # Panics
    ///
    /// Panics if there is no such machine.
    #[must_use]
    pub fn identity(&self, machine: MachineId) -> NodeId {
        match machine.0.checked_sub(self.nodes) {
            None => NodeId(machine.0),
            Some(twin) => self.twins[twin as usize],
        }
    }

    /// Returns the machines on which a node runs: its primary machine, followed by those of its Byzantine twins.
    pub fn machines_of(&self, node: NodeId) -> impl Iterator<Item = MachineId> + '_ {
        let twins = (self.nodes..).zip(&self.twins).filter(move |(_, twin)| **twin == node);
        std::iter::once(MachineId(node.0)).chain(twins.map(|(machine, _)| MachineId(machine)))
    }

    /// Adds a second machine for each node that needs one because a fault gives the node a Byzantine twin. Nodes that
    /// already have a second machine are skipped.
    ///
    /// ```
    /// use sim_core::internal::adversary::{ByzantineAttack, ByzantineBehaviour};
    /// use sim_core::internal::fault::{Fault, FaultKind};
    /// use sim_core::internal::plan::Plan;
    /// use sim_core::{MachineId, NodeId, Time};
    ///
    /// let mut plan = Plan::calm(3, Time::ZERO);
    /// let attack = ByzantineAttack { how: ByzantineBehaviour::Twins, towards: None };
    /// let kind = FaultKind::Byzantine { machines: vec![MachineId(1)], attack };
    /// plan.faults.push(Fault::new(Time::ZERO, None, kind));
    /// plan.add_twin_machines();
    /// assert_eq!(plan.twins, [NodeId(1)]);
    /// ```
    pub fn add_twin_machines(&mut self) {
        let doubled = Vec::from_iter(self.fault_kinds().flat_map(FaultKind::doubles).copied());
        for machine in doubled {
            let node = NodeId(machine.0);
            if !self.twins.contains(&node) {
                self.twins.push(node);
            }
        }
    }

    /// Returns the kinds of the scheduled faults, followed by those of the faults that wait for a trigger.
    pub fn fault_kinds(&self) -> impl Iterator<Item = &FaultKind> {
        let scheduled = self.faults.iter().map(|fault| &fault.kind);
        scheduled.chain(self.triggers.iter().filter_map(TriggeredFault::kind))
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
    #[must_use]
    pub fn clock(&self, machine: MachineId, keys: &RootRngKeys) -> ClockDeviation {
        let fixed = self.clocks.fixed.get(&machine).copied();
        fixed.unwrap_or_else(|| {
            Clock::drawn(&self.clocks, keys.clocks.about(u64::from(machine.0))).error()
        })
    }

    /// Returns the time of the last fault activity in the run. This is the latest time at which a scheduled fault
    /// begins or ends, or at which a triggered fault could still be active.
    ///
    /// ```
    /// use sim_core::internal::fault::{Fault, FaultKind};
    /// # use sim_core::internal::plan::Plan;
    /// # use sim_core::{Duration, Time};
    ///
    /// let at = |secs| Time::ZERO + Duration::from_secs(secs);
    /// let mut plan = Plan::calm(3, at(10));
    /// plan.faults.push(Fault::new(at(2), Some(at(5)), FaultKind::Heal));
    /// plan.faults.push(Fault::new(at(20), None, FaultKind::Heal));
    /// assert_eq!(plan.last_fault(), at(5), "the other one comes after the end");
    /// ```
    #[must_use]
    pub fn last_fault(&self) -> Time {
        let turns = self.faults.iter().flat_map(|fault| [Some(fault.at), fault.until]).flatten();
        // Triggered faults end one nanosecond before their trigger expires.
        let over =
            |trigger: &TriggeredFault| Time::from_nanos(trigger.until.as_nanos().saturating_sub(1));
        let triggers = self.triggers.iter().map(|trigger| over(trigger).min(self.end));
        turns.filter(|&at| at <= self.end).chain(triggers).max().unwrap_or(Time::ZERO)
    }

    /// Returns the time after which there are no more faults. Liveness deadlines are measured from it.
    #[must_use]
    pub fn calm_from(&self) -> Time {
        self.last_fault().max(self.chaos)
    }
}

/// Limits that stop a runaway simulation.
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

/// Switches to another seed at a given time.
///
/// Reseeding does not affect decisions that have already been made. These include the fault schedule, clock errors, the
/// delivery of messages in flight, pending timers, and a client's choices for an operation in progress.
///
/// Each random number is derived from the seed and from what the number is used for (rule 6 in the crate docs), so
/// switching to the seed that is already in use has no effect.
///
/// ```
/// use sim_core::internal::plan::SeedChange;
/// use sim_core::internal::Simulation;
/// use sim_core::{Duration, Time};
/// # let run = |reseeds: &[SeedChange]| {
/// #     let mut setup = sim_core::internal::example::asking(&[7]);
/// #     setup.plan.network.link.latency = sim_core::chance::DelayDistribution::Uniform {
/// #         from: Duration::from_millis(1),
/// #         to: Duration::from_millis(9),
/// #     };
/// #     setup.plan.reseeds = reseeds.to_vec();
/// #     let mut run = Simulation::new(setup);
/// #     run.run();
/// #     run.fingerprint()
/// # };
///
/// let at = Time::ZERO + Duration::from_millis(50);
/// let as_it_was = run(&[]);
/// assert_eq!(run(&[SeedChange { at, seed: 1 }]), as_it_was, "1 is the seed of the run");
/// assert_ne!(run(&[SeedChange { at, seed: 2 }]), as_it_was);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SeedChange {
    /// The first instant at which the new seed applies.
    pub at: Time,
    /// The new seed. If several reseeds are scheduled for the same instant, the last one wins.
    pub seed: u64,
}

/// The requests of a run that are exempt from the reply deadline, and the time at which clients stop generating them.
#[derive(Clone, Debug)]
pub struct AdminRequests {
    /// Indexes into the protocol's operations.
    pub operations: Vec<usize>,
    /// The time from which clients generate none of these operations.
    pub until: Time,
    /// The scripted tasks that are among these operations.
    pub scripted: BTreeSet<TaskId>,
}

impl AdminRequests {
    /// Creates the settings for a run without scripted administrative requests.
    #[must_use]
    pub const fn new(operations: Vec<usize>, until: Time) -> Self {
        Self { operations, until, scripted: BTreeSet::new() }
    }
}
