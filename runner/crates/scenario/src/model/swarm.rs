//! The settings for swarm testing (Groce et al. 2012, "Swarm Testing"). Each run uses its seed to choose which kinds of
//! faults to enable, and then how severe to make them.

use sim_core::chance::Probability;
use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::internal::fault::FaultCategory;
use sim_core::internal::plan::AffectedNodeLimit;
use sim_core::internal::trigger::Trigger;
use sim_core::{Duration, Time};

/// A range from which one value is drawn for each run. Both ends are included.
pub type Span<T> = (T, T);

/// Specifies which kinds of faults may be generated for a run, and the limits on each kind.
#[derive(Clone, Debug)]
pub struct SwarmSettings {
    /// The probability that a given kind of fault is enabled in a run. This is decided independently for each kind.
    pub enable_chance: Probability,
    /// The possible cluster sizes. Each run picks a size uniformly at random. If the list is empty, the size from the
    /// scenario is used.
    pub node_count: Vec<u32>,
    /// The range from which a run's maximum latency is chosen. The minimum latency is the lower end of this range.
    pub latency: Option<Span<Duration>>,
    /// The probability that a message is lost.
    pub loss: Option<Span<Probability>>,
    /// The probability that a message is duplicated.
    pub duplicate: Option<Span<Probability>>,
    /// The probability that a message is reordered.
    pub reorder: Option<Span<Probability>>,
    /// The latency of an fsync.
    pub fsync: Option<Span<Duration>>,
    /// The maximum wall clock skew.
    pub skew: Option<Span<Duration>>,
    /// The maximum clock drift, in parts per million.
    pub drift_ppm: Option<Span<u32>>,
    /// Network partitions.
    pub partition: Option<PartitionSettings>,
    /// Crashes, each followed by a restart.
    pub crash: Option<OutageSettings>,
    /// Process pauses.
    pub pause: Option<OutageSettings>,
    /// Links that temporarily hold back their messages.
    pub clog: Option<LinkStallSettings>,
    /// Faults that stop a node's clock.
    pub clock_stops: Option<OutageSettings>,
    /// Disk faults.
    pub disks: DiskFaultSettings,
    /// Byzantine nodes.
    pub corrupt: Option<ByzantineSettings>,
    /// Random message priorities, which produce unusual delivery orders.
    pub priorities: Option<MessagePrioritySettings>,
    /// Faults that are triggered by protocol events.
    pub triggers: Option<TriggeredFaultSettings>,
    /// How long a closed-loop client waits between a reply and its next request.
    pub think: Option<Span<Duration>>,
    /// The possible values for the number of keys. Each run picks a value uniformly at random. If the list is empty,
    /// the number from the scenario is used.
    pub keys: Vec<u32>,
    /// Whether clients use a random subset of their operations. Each is kept with probability `enable_chance`. If the
    /// subset turns out empty, all operations are used.
    pub some_operations: bool,
    /// The protocol's [`buggify`](sim_core::Context::buggify) sites, which guard rarely taken code paths. Each is enabled
    /// in a quarter of the runs.
    pub sites: Vec<&'static str>,
    /// The fraction of runs in which nodes fail permanently, leaving only a bare majority working after the fault
    /// phase.
    pub remains: Probability,
    /// The fraction of runs in which more nodes may fail than the protocol tolerates. These runs only check safety.
    pub excess: Probability,
    /// The time by which all faults have ended.
    pub chaos: Time,
}

impl SwarmSettings {
    /// Returns settings that generate no faults.
    #[must_use]
    pub const fn calm() -> Self {
        Self {
            enable_chance: Probability::ALWAYS,
            node_count: Vec::new(),
            latency: None,
            loss: None,
            duplicate: None,
            reorder: None,
            fsync: None,
            skew: None,
            drift_ppm: None,
            partition: None,
            crash: None,
            pause: None,
            clog: None,
            clock_stops: None,
            disks: DiskFaultSettings::healthy(),
            corrupt: None,
            priorities: None,
            triggers: None,
            think: None,
            keys: Vec::new(),
            some_operations: false,
            sites: Vec::new(),
            remains: Probability::NEVER,
            excess: Probability::NEVER,
            chaos: Time::ZERO,
        }
    }

    /// Returns the categories of faults that these settings can generate.
    #[must_use]
    pub fn categories(&self) -> Vec<FaultCategory> {
        let DiskFaultSettings { fails, full, slow, rots, forgets, .. } = &self.disks;
        let may_come = [
            (FaultCategory::Partition, self.partition.is_some()),
            (FaultCategory::Cut, self.partition.is_some()),
            (FaultCategory::Crash, self.crash.is_some() || self.triggers.is_some()),
            (FaultCategory::Pause, self.pause.is_some()),
            (FaultCategory::Clog, self.clog.is_some()),
            (FaultCategory::ClockStops, self.clock_stops.is_some()),
            (FaultCategory::DiskFails, fails.is_some()),
            (FaultCategory::DiskFull, full.is_some()),
            (FaultCategory::DiskSlow, slow.is_some()),
            (FaultCategory::DiskCorruption, rots.is_some()),
            (FaultCategory::DiskWipe, forgets.is_some()),
            (FaultCategory::Buggify, !self.sites.is_empty()),
            (FaultCategory::Byzantine, self.corrupt.is_some()),
        ];
        may_come.into_iter().filter(|(_, may)| *may).map(|(category, _)| category).collect()
    }
}

/// Settings for random network partitions.
#[derive(Clone, Debug)]
pub struct PartitionSettings {
    /// The time from the end of one partition to the beginning of the next.
    pub every: Span<Duration>,
    /// The duration of a partition.
    pub lasting: Span<Duration>,
    /// The possible shapes, each equally likely.
    pub shapes: Vec<PartitionShape>,
}

/// How a partition divides the nodes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PartitionShape {
    /// One node is isolated from all others.
    OneAlone,
    /// Two halves of equal size, or as equal as possible.
    Halves,
    /// One node is cut off in one direction only, so that it either cannot send or cannot receive.
    OneWay,
    /// The cluster is split into two halves, except for one bridge node that can communicate with both.
    Bridge,
    /// Every node can reach a majority of the nodes, but no two nodes reach the same majority. Requires at least five
    /// nodes.
    MajoritiesRing,
    /// Two or three random groups.
    Random,
    /// One node is repeatedly isolated and reconnected.
    Flapping,
}

impl PartitionShape {
    /// All shapes, with their names in scenarios.
    pub const ALL: [(&'static str, Self); 7] = [
        ("one_alone", Self::OneAlone),
        ("halves", Self::Halves),
        ("one_way", Self::OneWay),
        ("bridge", Self::Bridge),
        ("majorities_ring", Self::MajoritiesRing),
        ("random", Self::Random),
        ("flapping", Self::Flapping),
    ];
}

/// Settings for random node outages, such as crashes or pauses.
#[derive(Clone, Debug)]
pub struct OutageSettings {
    /// The time from the beginning of one outage to the beginning of the next.
    pub every: Span<Duration>,
    /// The duration of an outage.
    pub lasting: Span<Duration>,
    /// The maximum number of nodes that are affected at the same time.
    pub at_most: AffectedNodeLimit,
    /// The probability that a crash happens in the middle of a step.
    pub mid_step: Probability,
    /// The strategies for selecting the affected nodes. Each outage uses a strategy chosen uniformly at random from
    /// this list. If the list is empty, each outage affects a single random node.
    pub aims: Vec<OutageTarget>,
    /// The probability that an outage is permanent. At most a minority of the nodes fail permanently.
    pub permanent: Probability,
}

/// Selects which nodes an outage affects.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OutageTarget {
    /// A single random node.
    Any,
    /// A minority of the nodes, all at the same time.
    Minority,
    /// All nodes, at once.
    All,
    /// All nodes, one after another.
    Rolling,
}

impl OutageTarget {
    /// All variants, with their names in scenarios.
    pub const ALL: [(&'static str, Self); 4] = [
        ("any", Self::Any),
        ("minority", Self::Minority),
        ("all", Self::All),
        ("rolling", Self::Rolling),
    ];
}

/// Settings for random clogs. A clog holds back all messages to and from half of the nodes, and delivers them when it
/// ends.
#[derive(Clone, Debug)]
pub struct LinkStallSettings {
    /// The time from the end of one clog to the beginning of the next.
    pub every: Span<Duration>,
    /// The duration of a clog.
    pub lasting: Span<Duration>,
    /// The probability that a clog is staggered, so that the nodes are clogged one at a time and then unclogged in a
    /// different order (Zhou et al. 2021, "FoundationDB", §4).
    pub swizzle: Probability,
}

/// Settings for random disk faults. Each kind is enabled independently.
#[derive(Clone, Debug)]
pub struct DiskFaultSettings {
    /// Settings for periods during which syncs fail.
    pub fails: Option<OutageSettings>,
    /// Settings for periods during which a disk is full.
    pub full: Option<OutageSettings>,
    /// Settings for periods during which a disk is slow.
    pub slow: Option<OutageSettings>,
    /// The fsync latency of a slow disk.
    pub slow_fsync: Span<Duration>,
    /// Settings for faults that corrupt a stored record.
    pub rots: Option<DataLossSettings>,
    /// Settings for faults that erase an entire disk.
    pub forgets: Option<DataLossSettings>,
    /// The probability that the first write lost in a crash is left partially written (torn).
    pub torn_write: Option<Span<Probability>>,
    /// The probability that a crash loses all unsynced writes.
    pub lose_unsynced: Option<Span<Probability>>,
}

impl DiskFaultSettings {
    /// Returns settings that generate no disk faults.
    #[must_use]
    pub const fn healthy() -> Self {
        Self {
            fails: None,
            full: None,
            slow: None,
            slow_fsync: (Duration::ZERO, Duration::ZERO),
            rots: None,
            forgets: None,
            torn_write: None,
            lose_unsynced: None,
        }
    }
}

/// Settings for disk faults that lose data permanently.
#[derive(Clone, Debug)]
pub struct DataLossSettings {
    /// The interval between data loss faults.
    pub every: Span<Duration>,
    /// The maximum number of nodes that may suffer a permanent fault during the run. Data loss counts as permanent,
    /// because the data is not restored when fault injection stops.
    pub at_most: AffectedNodeLimit,
}

/// Settings for nodes that are Byzantine for the whole run.
#[derive(Clone, Debug)]
pub struct ByzantineSettings {
    /// The maximum number of Byzantine nodes, as (cluster size, maximum) pairs.
    pub at_most: Vec<(u32, u32)>,
    /// The minimum number of Byzantine nodes, capped by `at_most`.
    pub at_least: u32,
    /// The possible behaviours. Each Byzantine node is assigned one uniformly at random, unless the first one sends false
    /// replies, in which case all do.
    pub how: Vec<ByzantineBehaviour>,
    /// The range of delays for [`ByzantineBehaviour::Late`].
    pub late: Span<Duration>,
}

impl ByzantineSettings {
    /// Returns how many of this many nodes may be Byzantine.
    pub(crate) fn most_of(&self, nodes: u32) -> u32 {
        self.at_most.iter().find(|(of, _)| *of == nodes).map_or(0, |(_, most)| nodes.min(*most))
    }
}

/// Settings for random message priorities, which change a few times during a run. This is modelled on the PCT thread
/// scheduler (Burckhardt et al. 2010, "A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs").
///
/// Priorities are implemented as latencies. The latency of a node's messages doubles with each step down in priority,
/// within the configured bounds. Each priority change demotes one node, or one of its links, to the lowest priority.
#[derive(Clone, Debug)]
pub struct MessagePrioritySettings {
    /// The minimum and maximum latency. Messages with the lowest priority have the maximum latency.
    pub latency: Span<Duration>,
    /// The number of priority changes during a run. In the terminology of the PCT paper (Burckhardt et al. 2010), this
    /// targets bugs of depth `changes + 1`.
    pub changes: u32,
}

/// Settings for random triggers, which inject a fault when a given protocol event occurs.
///
/// A fault at a fixed time rarely hits a narrow window, such as the moment when a leader has replicated an entry to
/// only one follower. Triggering the fault on the leader's election makes it much more likely to hit that window.
#[derive(Clone, Debug)]
pub struct TriggeredFaultSettings {
    /// The events to choose from for each trigger.
    pub at: Vec<Trigger>,
    /// The maximum number of event-triggered faults to set up in a run.
    pub count: u32,
    /// Controls the delay between an event and its fault. Each trigger picks a maximum delay from this range.
    pub after: Span<Duration>,
    /// The duration of a fault.
    pub lasting: Span<Duration>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_configured_faults_have_their_category_listed() {
        let every = (Duration::from_secs(1), Duration::from_secs(2));
        let rots = Some(DataLossSettings { every, at_most: AffectedNodeLimit::Minority });
        let disks = DiskFaultSettings { rots, ..DiskFaultSettings::healthy() };
        let swarm = SwarmSettings { disks, ..SwarmSettings::calm() };
        assert_eq!(swarm.categories(), [FaultCategory::DiskCorruption]);
    }
}
