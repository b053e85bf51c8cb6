//! Faults: what fails, and when.

use crate::environment::adversary::{How, Lie};
use crate::environment::network::LinkSettings;
use crate::values::id::Endpoint;
use crate::values::id::Seat;
use crate::values::time::Time;

mod ailment;

pub use self::ailment::Ailment;

/// A fault at a fixed time.
///
/// ```
/// use sim_core::fault::{Fault, FaultKind};
/// use sim_core::{Duration, Seat, Simulation, Status, Time};
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// let at = |millis| Time::ZERO + Duration::from_millis(millis);
/// let kind = |seat| FaultKind::Crash { seats: vec![Seat(seat)], mid_step: false };
/// setup.world.faults = vec![
///     Fault { at: at(20), until: Some(at(40)), kind: kind(0) },
///     Fault { at: at(50), until: None, kind: kind(1) },
/// ];
/// let mut run = Simulation::new(setup);
/// run.run();
/// assert_eq!((run.status(Seat(0)), run.status(Seat(1))), (Status::Up, Status::Down));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Fault {
    /// When it begins.
    pub at: Time,
    /// When it ends: links heal, crashed processes restart, paused ones resume. `None` if it lasts
    /// for ever, or has no duration.
    pub until: Option<Time>,
    /// The kind of fault.
    pub kind: FaultKind,
}

/// The kinds of faults, and of repairs.
///
/// ```
/// use sim_core::fault::{Fault, FaultKind};
/// use sim_core::world::Endpoint;
/// use sim_core::{Duration, Seat, Simulation, Time};
/// # let mut setup = sim_core::example::asking(&[7]);
///
/// let group = |seats: &[u32]| seats.iter().map(|&seat| Endpoint::Seat(Seat(seat))).collect();
/// let kind = FaultKind::Partition { groups: vec![group(&[0, 1]), group(&[2])] };
/// setup.world.faults.push(Fault { at: Time::ZERO, until: None, kind });
/// let mut run = Simulation::new(setup);
/// run.run();
/// let seen = |seat| run.process(Seat(seat)).map(|node| node.seen);
/// assert_eq!((seen(1), seen(2)), (Some(7), Some(0)));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FaultKind {
    /// No message passes between two of these groups. An endpoint in no group still reaches all
    /// others.
    Partition {
        /// The groups.
        groups: Vec<Vec<Endpoint>>,
    },
    /// No message passes in one direction; the other direction stays open.
    Cut {
        /// The senders.
        from: Vec<Endpoint>,
        /// The receivers.
        to: Vec<Endpoint>,
    },
    /// Messages are held back, and arrive when the fault ends.
    Clog {
        /// The senders.
        from: Vec<Endpoint>,
        /// The receivers.
        to: Vec<Endpoint>,
    },
    /// Links get other settings.
    Link {
        /// The senders.
        from: Vec<Endpoint>,
        /// The receivers.
        to: Vec<Endpoint>,
        /// The new settings.
        link: LinkSettings,
    },
    /// Processes crash and lose their volatile state (rule 4). They restart at the end.
    Crash {
        /// The processes.
        seats: Vec<Seat>,
        /// The crash falls not at once, but in the middle of the next step that has effects.
        mid_step: bool,
    },
    /// Crashed processes restart.
    Restart {
        /// The processes.
        seats: Vec<Seat>,
    },
    /// A process stops as in a crash. At the end, or at once if there is none, the node restarts
    /// with a new config, which it keeps: another version, or other settings.
    ///
    /// This enum cannot grow, so a [kill](Self::kill) is stored in this variant too.
    Upgrade {
        /// The process.
        seat: Seat,
        /// The new config, as an index into the upgrades of [`Setup`](crate::Setup).
        to: u32,
    },
    /// Processes pause, and their inputs are queued. They resume at the end.
    Pause {
        /// The processes.
        seats: Vec<Seat>,
    },
    /// Paused processes resume.
    Resume {
        /// The processes.
        seats: Vec<Seat>,
    },
    /// Nodes that were not yet up start.
    Start {
        /// The nodes.
        seats: Vec<Seat>,
    },
    /// Nodes leave the cluster for ever.
    Leave {
        /// The nodes.
        seats: Vec<Seat>,
    },
    /// Wall clocks jump.
    Jump {
        /// The nodes whose clocks they are.
        seats: Vec<Seat>,
        /// The length of the jump in nanoseconds; negative for backwards.
        by_nanos: i64,
    },
    /// Clocks stop, and go on from the same reading at the end. Timers follow them.
    ClockStops {
        /// The nodes whose clocks they are.
        seats: Vec<Seat>,
    },
    /// Disks have a fault. Processes that crashed because a disk failed restart when it works
    /// again.
    Disk {
        /// The nodes whose disks they are.
        seats: Vec<Seat>,
        /// The fault.
        ails: Ailment,
    },
    /// The protocol sometimes behaves in an allowed but unusual way: see
    /// [`Context::buggify`](crate::Context::buggify).
    Buggify {
        /// The site in the protocol, from the list of the subject.
        site: &'static str,
    },
    /// Nodes are Byzantine until the end. Properties ignore them from then on, even after the end.
    Corrupt {
        /// The nodes, by the first of their seats.
        seats: Vec<Seat>,
        /// Their behaviour, and its targets.
        lie: Lie,
    },
    /// All partitions, cuts, clogs and changed links end.
    Heal,
}

/// The `to` of an upgrade that is a kill. No setup has this many upgrades.
const KILL: u32 = u32::MAX;

impl FaultKind {
    /// Kills a process, which restarts at the end. Unlike in a crash, its machine keeps running: the
    /// next process finds all writes to [files](crate::files), but a later crash can still lose those
    /// that were not synced. The records of a log become durable. It counts as a [`Family::Crash`].
    ///
    /// ```
    /// use sim_core::Seat;
    /// use sim_core::fault::{Family, FaultKind};
    ///
    /// let kill = FaultKind::kill(Seat(1));
    /// assert_eq!((kill.name(), kill.family(), kill.seats()), ("kill", Family::Crash, &[Seat(1)][..]));
    /// ```
    #[must_use]
    pub const fn kill(seat: Seat) -> Self {
        Self::Upgrade { seat, to: KILL }
    }

    /// Whether it is a [kill](Self::kill).
    #[must_use]
    pub const fn is_kill(&self) -> bool {
        matches!(self, Self::Upgrade { to: KILL, .. })
    }

    /// The name of the fault in scenarios and traces.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        if self.is_kill() { "kill" } else { self.family().name() }
    }

    /// The family that counters count it in.
    #[must_use]
    pub const fn family(&self) -> Family {
        match self {
            Self::Partition { .. } => Family::Partition,
            Self::Cut { .. } => Family::Cut,
            Self::Clog { .. } => Family::Clog,
            Self::Link { .. } => Family::Link,
            Self::Crash { .. } | Self::Upgrade { to: KILL, .. } => Family::Crash,
            Self::Restart { .. } => Family::Restart,
            Self::Upgrade { .. } => Family::Upgrade,
            Self::Pause { .. } => Family::Pause,
            Self::Resume { .. } => Family::Resume,
            Self::Start { .. } => Family::Start,
            Self::Leave { .. } => Family::Leave,
            Self::Jump { .. } => Family::Jump,
            Self::ClockStops { .. } => Family::ClockStops,
            Self::Disk { ails, .. } => ails.family(),
            Self::Buggify { .. } => Family::Buggify,
            Self::Corrupt { .. } => Family::Corrupt,
            Self::Heal => Family::Heal,
        }
    }

    /// The nodes that have a twin during the fault.
    pub(crate) fn doubles(&self) -> &[Seat] {
        match self {
            Self::Corrupt { seats, lie } if lie.how == How::Twins => seats,
            _ => &[],
        }
    }

    /// Whether this kind of fault can have an end.
    ///
    /// ```
    /// # use sim_core::{Seat, fault::FaultKind};
    /// let pause = FaultKind::Pause { seats: vec![Seat(0)] };
    /// let resume = FaultKind::Resume { seats: vec![Seat(0)] };
    /// assert!(pause.has_an_end() && !resume.has_an_end());
    /// ```
    #[must_use]
    pub const fn has_an_end(&self) -> bool {
        self.family().has_an_end()
    }

    /// The targets of the fault.
    #[must_use]
    pub fn targets(&self) -> Targets<'_> {
        match self {
            Self::Partition { groups } => Targets::Sides(groups),
            Self::Cut { from, to } | Self::Clog { from, to } | Self::Link { from, to, .. } => {
                Targets::Link { from, to }
            }
            Self::Crash { seats, .. }
            | Self::Restart { seats }
            | Self::Pause { seats }
            | Self::Resume { seats }
            | Self::Start { seats }
            | Self::Leave { seats }
            | Self::Jump { seats, .. }
            | Self::ClockStops { seats }
            | Self::Disk { seats, .. }
            | Self::Corrupt { seats, .. } => Targets::Nodes(seats),
            Self::Upgrade { seat, .. } => Targets::Nodes(std::slice::from_ref(seat)),
            Self::Buggify { site } => Targets::Site(site),
            Self::Heal => Targets::All,
        }
    }

    /// The nodes that the fault strikes; none if it strikes the network or a site.
    #[must_use]
    pub fn seats(&self) -> &[Seat] {
        if let Targets::Nodes(seats) = self.targets() { seats } else { &[] }
    }

    /// Replaces each seat among the targets by any number of others. An upgrade keeps its seat,
    /// and a kill takes the first of the others if there are any.
    pub fn replace_seats(&mut self, by: &mut dyn FnMut(Seat) -> Vec<Seat>) {
        let mut ends = |list: &mut Vec<Endpoint>| {
            let old = std::mem::take(list);
            for end in old {
                match end {
                    Endpoint::Seat(seat) => list.extend(by(seat).into_iter().map(Endpoint::Seat)),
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
            Self::Crash { seats, .. }
            | Self::Restart { seats }
            | Self::Pause { seats }
            | Self::Resume { seats }
            | Self::Start { seats }
            | Self::Leave { seats }
            | Self::Jump { seats, .. }
            | Self::ClockStops { seats }
            | Self::Disk { seats, .. }
            | Self::Corrupt { seats, .. } => {
                *seats = std::mem::take(seats).into_iter().flat_map(by).collect();
            }
            Self::Upgrade { seat, to: KILL } => *seat = by(*seat).first().copied().unwrap_or(*seat),
            // A config belongs to one node, so its seat is not replaced.
            Self::Upgrade { .. } | Self::Buggify { .. } | Self::Heal => {}
        }
    }
}

/// The targets of a fault, whatever it does to them.
///
/// ```
/// use sim_core::Seat;
/// use sim_core::fault::{FaultKind, Targets};
///
/// let upgrade = FaultKind::Upgrade { seat: Seat(2), to: 0 };
/// assert_eq!(upgrade.targets(), Targets::Nodes(&[Seat(2)]));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Targets<'a> {
    /// The links between these sides.
    Sides(&'a [Vec<Endpoint>]),
    /// The links in one direction.
    Link {
        /// The senders.
        from: &'a [Endpoint],
        /// The receivers.
        to: &'a [Endpoint],
    },
    /// Nodes: their processes, clocks or disks.
    Nodes(&'a [Seat]),
    /// A site in the protocol.
    Site(&'static str),
    /// The whole network.
    All,
}

/// The effect of a beginning fault on the availability of its nodes. Its end has the opposite one.
///
/// ```
/// use sim_core::fault::{Family, Outage};
///
/// assert_eq!((Family::Pause.outage(), Family::Jump.outage()), (Some(Outage::Begins), None));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outage {
    /// Their processes stop taking steps.
    Begins,
    /// Their processes take steps again.
    Ends,
}

/// The kinds of fault, as counters distinguish them.
///
/// ```
/// use sim_core::fault::{Family, FaultKind};
///
/// let heal = FaultKind::Heal.family();
/// assert_eq!((heal, heal.name()), (Family::Heal, "heal"));
/// // Counters use this order.
/// assert!((0..).zip(Family::ALL).all(|(place, family)| family as usize == place));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Family {
    /// A partition.
    Partition,
    /// A one-way cut.
    Cut,
    /// A clog.
    Clog,
    /// A changed link.
    Link,
    /// A crash.
    Crash,
    /// A restart.
    Restart,
    /// An upgrade.
    Upgrade,
    /// A pause.
    Pause,
    /// A resumption.
    Resume,
    /// A late start of a node.
    Start,
    /// A node that leaves.
    Leave,
    /// A jump of a clock.
    Jump,
    /// A stopped clock.
    ClockStops,
    /// A disk whose syncs fail.
    DiskFails,
    /// A full disk.
    DiskFull,
    /// A slow disk.
    DiskSlow,
    /// A disk with a corrupt record or sector.
    DiskRots,
    /// A disk that lost all data.
    DiskForgets,
    /// An armed site of `buggify`.
    Buggify,
    /// A Byzantine node.
    Corrupt,
    /// The end of all network faults.
    Heal,
    /// A message dropped by a trap.
    Drop,
    /// A message delayed by a trap.
    Delay,
    /// A message duplicated by a trap.
    Copy,
}

impl Family {
    /// All families, in the order of the counters.
    pub const ALL: [Self; 24] = [
        Self::Partition,
        Self::Cut,
        Self::Clog,
        Self::Link,
        Self::Crash,
        Self::Restart,
        Self::Upgrade,
        Self::Pause,
        Self::Resume,
        Self::Start,
        Self::Leave,
        Self::Jump,
        Self::ClockStops,
        Self::DiskFails,
        Self::DiskFull,
        Self::DiskSlow,
        Self::DiskRots,
        Self::DiskForgets,
        Self::Buggify,
        Self::Corrupt,
        Self::Heal,
        Self::Drop,
        Self::Delay,
        Self::Copy,
    ];

    /// The name in scenarios and traces.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.row().0
    }

    /// Whether such a fault can have an end. The others happen at an instant.
    #[must_use]
    pub const fn has_an_end(self) -> bool {
        matches!(self.row().1, Length::Lasts)
    }

    /// Whether a scenario can let such a fault wait for a [trigger](crate::trap::Trigger).
    #[must_use]
    pub const fn may_wait(self) -> bool {
        matches!(self.row().2, Onset::Any)
    }

    /// The effect of such a fault on the availability of nodes that are members before and after it. A
    /// failing disk is no outage: it stops only a process that writes.
    #[must_use]
    pub const fn outage(self) -> Option<Outage> {
        self.row().3
    }

    const fn row(self) -> (&'static str, Length, Onset, Option<Outage>) {
        use Length::{Instant, Lasts};
        use Onset::{Any, Timed};
        use Outage::{Begins, Ends};
        match self {
            Self::Partition => ("partition", Lasts, Any, None),
            Self::Cut => ("cut", Lasts, Any, None),
            Self::Clog => ("clog", Lasts, Any, None),
            Self::Link => ("link", Lasts, Any, None),
            Self::Crash => ("crash", Lasts, Any, Some(Begins)),
            Self::Restart => ("restart", Instant, Timed, Some(Ends)),
            Self::Upgrade => ("upgrade", Lasts, Timed, Some(Begins)),
            Self::Pause => ("pause", Lasts, Any, Some(Begins)),
            Self::Resume => ("resume", Instant, Timed, Some(Ends)),
            Self::Start => ("start", Instant, Timed, None),
            Self::Leave => ("leave", Instant, Timed, None),
            Self::Jump => ("jump", Instant, Any, None),
            Self::ClockStops => ("clock_stops", Lasts, Any, None),
            Self::DiskFails => ("disk_fails", Lasts, Any, None),
            Self::DiskFull => ("disk_full", Lasts, Any, None),
            Self::DiskSlow => ("disk_slow", Lasts, Any, None),
            Self::DiskRots => ("disk_rots", Instant, Any, None),
            Self::DiskForgets => ("disk_forgets", Instant, Any, None),
            Self::Buggify => ("buggify", Lasts, Timed, None),
            Self::Corrupt => ("corrupt", Lasts, Timed, None),
            Self::Heal => ("heal", Instant, Timed, None),
            Self::Drop => ("drop", Instant, Any, None),
            Self::Delay => ("delay", Instant, Any, None),
            Self::Copy => ("copy", Instant, Any, None),
        }
    }
}

/// Whether a fault goes on for a while.
enum Length {
    Lasts,
    Instant,
}

/// Whether a fault begins only at a fixed time, or at a trigger too.
enum Onset {
    Timed,
    Any,
}
