//! The world of a run as plain data: everything but the protocol and the seed.

use crate::environment::clock::Clock;
use crate::environment::fault::Fault;
use crate::environment::trap::Trap;
use crate::values::id::{NodeId, Seat};
use crate::values::rng::Keys;
use crate::values::time::Time;

// The settings of each part are defined beside that part.
pub use crate::contract::client::{ClientSettings, Pace};
pub use crate::environment::clock::{ClockError, ClockSettings};
pub use crate::environment::disk::DiskSettings;
pub use crate::environment::network::{LinkSettings, NetworkSettings, Regions, Traffic};
pub use crate::values::id::Endpoint;

/// Everything about a run but the protocol and the seed. A swarm draws a new world for each seed.
///
/// ```
/// use sim_core::world::World;
/// use sim_core::{Duration, NodeId, Seat, Time};
///
/// let mut world = World::calm(3, Time::ZERO + Duration::from_secs(10));
/// world.network.link.latency = (Duration::from_millis(1)..=Duration::from_millis(10)).into();
/// world.twins = vec![NodeId(1)];
/// assert_eq!(world.seats(), 4);
/// assert_eq!(world.identity(Seat(3)), NodeId(1), "the seats of twins come last");
/// ```
#[derive(Clone, Debug)]
pub struct World {
    /// The number of nodes, up or not. Node `n` has seat `n`.
    pub nodes: u32,
    /// Nodes with a second seat: two processes with one identity. These seats follow those of the
    /// nodes, in this order.
    pub twins: Vec<NodeId>,
    /// Nodes that are not up until a [`Start`](crate::fault::FaultKind::Start).
    pub late: Vec<NodeId>,
    /// The network.
    pub network: NetworkSettings,
    /// The disks.
    pub disk: DiskSettings,
    /// The clock errors.
    pub clocks: ClockSettings,
    /// The clients, apart from a script.
    pub clients: ClientSettings,
    /// The fault schedule.
    pub faults: Vec<Fault>,
    /// Faults that the protocol triggers.
    pub traps: Vec<Trap>,
    /// The nodes that goals are about; all if empty. Others may be broken for good.
    pub core: Vec<NodeId>,
    /// Whether more nodes fail than the protocol tolerates: then only safety is judged.
    pub safety_only: bool,
    /// The end of the interval in which a swarm may place faults, whether it does or not.
    pub chaos: Time,
    /// The end of the run.
    pub end: Time,
    /// Coverage points that end the run early, with the instant at which one of them is reached.
    pub until: Vec<&'static str>,
    /// Whether events of one instant happen in an order drawn from the seed, not in order of
    /// arrival (rule 7).
    pub seeded_ties: bool,
    /// Limits for runs that would not end by themselves.
    pub limits: Limits,
}

impl World {
    /// A world without faults, latency or clients.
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
            limits: Limits::default(),
        }
    }

    /// A fault of the schedule, by its number.
    pub(crate) fn fault(&self, number: u32) -> Fault {
        self.faults[number as usize].clone()
    }

    /// The number of seats: one for each node, and one more for each twin.
    ///
    /// # Panics
    /// Beyond 2³² seats.
    #[must_use]
    pub fn seats(&self) -> u32 {
        self.nodes + u32::try_from(self.twins.len()).expect("fewer than 2³² twins")
    }

    /// The node whose identity a seat has.
    ///
    /// # Panics
    /// If there is no such seat.
    #[must_use]
    pub fn identity(&self, seat: Seat) -> NodeId {
        match seat.0.checked_sub(self.nodes) {
            None => NodeId(seat.0),
            Some(twin) => self.twins[twin as usize],
        }
    }

    /// The seats of a node: its own, and one for each twin.
    ///
    /// ```
    /// use sim_core::{NodeId, Seat, Time, world::World};
    ///
    /// let mut world = World::calm(3, Time::ZERO);
    /// world.twins = vec![NodeId(1)];
    /// assert_eq!(world.seats_of(NodeId(1)).collect::<Vec<_>>(), [Seat(1), Seat(3)]);
    /// ```
    pub fn seats_of(&self, node: NodeId) -> impl Iterator<Item = Seat> + '_ {
        let twins = (self.nodes..).zip(&self.twins).filter(move |(_, twin)| **twin == node);
        std::iter::once(Seat(node.0)).chain(twins.map(|(seat, _)| Seat(seat)))
    }

    /// Adds a second seat for each node to which a fault gives a twin, if it has none yet.
    ///
    /// ```
    /// use sim_core::adversary::{How, Lie};
    /// use sim_core::fault::{Fault, FaultKind};
    /// use sim_core::{NodeId, Seat, Time, world::World};
    ///
    /// let mut world = World::calm(3, Time::ZERO);
    /// let lie = Lie { how: How::Twins, towards: None };
    /// let kind = FaultKind::Corrupt { seats: vec![Seat(1)], lie };
    /// world.faults.push(Fault { at: Time::ZERO, until: None, kind });
    /// world.seat_twins();
    /// assert_eq!(world.twins, [NodeId(1)]);
    /// ```
    pub fn seat_twins(&mut self) {
        let doubled = self.faults.iter().flat_map(|fault| fault.kind.doubles());
        for &seat in doubled {
            let node = NodeId(seat.0);
            if !self.twins.contains(&node) {
                self.twins.push(node);
            }
        }
    }

    /// The clock error of a seat, in the run with these keys.
    ///
    /// ```
    /// use sim_core::rng::Keys;
    /// use sim_core::{Duration, Seat, Time, world::World};
    ///
    /// let mut world = World::calm(3, Time::MAX);
    /// world.clocks.skew = (Duration::ZERO, Duration::from_secs(1));
    /// let keys = Keys::new(1);
    /// let (one, other) = (world.clock(Seat(0), &keys), world.clock(Seat(1), &keys));
    /// assert_ne!(one.offset_nanos, other.offset_nanos);
    /// assert!(one.offset_nanos.abs() <= 1_000_000_000);
    /// ```
    #[must_use]
    pub fn clock(&self, seat: Seat, keys: &Keys) -> ClockError {
        let fixed = self.clocks.fixed.get(&seat).copied();
        fixed.unwrap_or_else(|| {
            Clock::drawn(&self.clocks, keys.clocks.about(u64::from(seat.0))).error()
        })
    }

    /// The last instant within the run at which a scheduled fault begins or ends, or a trap may
    /// still act.
    ///
    /// ```
    /// use sim_core::fault::{Fault, FaultKind};
    /// # use sim_core::{Duration, Time, world::World};
    ///
    /// let at = |secs| Time::ZERO + Duration::from_secs(secs);
    /// let mut world = World::calm(3, at(10));
    /// world.faults.push(Fault { at: at(2), until: Some(at(5)), kind: FaultKind::Heal });
    /// world.faults.push(Fault { at: at(20), until: None, kind: FaultKind::Heal });
    /// assert_eq!(world.last_fault(), at(5), "the other one comes after the end");
    /// ```
    #[must_use]
    pub fn last_fault(&self) -> Time {
        let turns = self.faults.iter().flat_map(|fault| [Some(fault.at), fault.until]).flatten();
        // The faults of a trap end a nanosecond before it does.
        let over = |trap: &Trap| Time::from_nanos(trap.until.as_nanos().saturating_sub(1));
        let traps = self.traps.iter().map(|trap| over(trap).min(self.end));
        turns.filter(|&at| at <= self.end).chain(traps).max().unwrap_or(Time::ZERO)
    }

    /// The instant from which there are no faults any more: liveness deadlines count from it.
    #[must_use]
    pub fn calm_from(&self) -> Time {
        self.last_fault().max(self.chaos)
    }
}

/// Limits for runs that would not end by themselves.
///
/// ```
/// use sim_core::check::builtin;
/// use sim_core::world::Limits;
/// use sim_core::Simulation;
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// setup.world.limits = Limits { events_at_one_instant: 2, ..Limits::default() };
/// let mut run = Simulation::new(setup);
/// run.run();
/// // Three nodes start at once.
/// assert_eq!(run.violation().map(|violation| violation.property), Some(builtin::NO_RUNAWAY));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// The largest number of events in a run.
    pub events: u64,
    /// The largest number of events at one instant.
    pub events_at_one_instant: u32,
}

impl Default for Limits {
    fn default() -> Self {
        Self { events: 50_000_000, events_at_one_instant: 2_000_000 }
    }
}
