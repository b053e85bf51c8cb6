//! The conditions under which a protocol keeps its guarantees: see [`FaultModel`].

use std::ops::Range;

use super::RequiredNodes;
use crate::values::id::NodeId;
use crate::values::time::Duration;

/// The conditions under which a protocol keeps its guarantees. A scenario with `swarm: all` injects
/// only the faults that the model allows.
///
/// To define a fault model, start with [`FaultModel::CRASH_RECOVERY`] and specify how your protocol differs from it:
///
/// ```
/// use sim_core::subject::{PermanentCrashTolerance, FaultModel, FaultClass};
///
/// const MODEL: FaultModel = FaultModel::CRASH_RECOVERY
///     .without(&[FaultClass::StoppedClocks])
///     .cluster_sizes(&[3, 4, 5])
///     .survives(PermanentCrashTolerance::Minority)
///     .varies(&[("max_batch", &["1", "64"])]);
///
/// assert!(MODEL.tolerates(FaultClass::Partitions) && !MODEL.tolerates(FaultClass::StoppedClocks));
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct FaultModel {
    /// One bit for each tolerated [`FaultClass`].
    hazards: u32,
    /// The cluster sizes to test. Set by [`cluster_sizes`](Self::cluster_sizes).
    pub sizes: &'static [u32],
    /// The nodes that may fail permanently. Set by [`survives`](Self::survives).
    pub deaths: PermanentCrashTolerance,
    /// The nodes that are enough to serve requests. Set by [`needs`](Self::needs).
    pub required: Option<RequiredNodes>,
    /// The number of Byzantine nodes that are tolerated, if it is not the default.
    byzantine_limit: Option<u32>,
    /// Whether the protocol decides by quorums that overlap in an honest node.
    has_byzantine_quorums: bool,
    /// The first node whose sole loss is survived, and the one after the last.
    expendable: (u32, u32),
    /// The operations that a sole loss may block. Set by [`needs_every_node_for`](Self::needs_every_node_for).
    pub needing_every_node: &'static [&'static str],
    /// Whether `deaths` was set, rather than left at its default.
    #[doc(hidden)]
    pub declares_deaths: bool,
    /// Config values that replace the defaults during testing. Set by [`configured`](Self::configured).
    pub config: &'static [(&'static str, &'static str)],
    /// Config keys with alternative values to test. Set by [`varies`](Self::varies).
    pub settings: &'static [(&'static str, &'static [&'static str])],
    /// The operations that may go unanswered. Set by [`may_not_answer`](Self::may_not_answer).
    pub unanswered: &'static [&'static str],
    /// The operations after which liveness still holds. Set by [`recovers_from`](Self::recovers_from).
    pub recoverable: &'static [&'static str],
    /// The administrative operations that change no membership. Set by
    /// [`keeps_members_after`](Self::keeps_members_after).
    pub keeping_members: &'static [&'static str],
    /// The operations that may end the service. Set by [`may_stop_serving_after`](Self::may_stop_serving_after).
    pub terminal: &'static [&'static str],
    /// The properties that the protocol does not guarantee. Set by [`does_not_guarantee`](Self::does_not_guarantee).
    pub unguaranteed: &'static [&'static str],
    /// The maximum normal message latency. Set by [`latency_up_to`](Self::latency_up_to).
    pub latency: Duration,
    /// The time allowed for recovery after the last fault. Set by [`recovers_within`](Self::recovers_within).
    pub recovery: Option<Duration>,
    /// The time that a healthy cluster may take to answer. Set by [`answers_within`](Self::answers_within).
    pub timeout: Option<Duration>,
    /// The time that a node takes to start up. Set by [`starts_within`](Self::starts_within).
    pub startup: Duration,
    /// Whether a scenario must choose the operations and properties. Set by
    /// [`without_default_workload`](Self::without_default_workload).
    pub needs_workload: bool,
    /// The operations that the nodes always refuse. Set by [`does_not_support`](Self::does_not_support).
    pub unsupported: &'static [&'static str],
    /// The slowest timer that a reply may wait for. Set by [`waits_for`](Self::waits_for).
    pub slowest_timer: Duration,
    /// The time that background work needs after the last request. Set by [`settles_within`](Self::settles_within).
    pub settling: Duration,
    /// The shortest timeout that a round trip must beat. Set by [`times_out_after`](Self::times_out_after).
    pub shortest_timeout: Duration,
    /// How long the chaos phase may become. Set by [`faults_end_within`](Self::faults_end_within).
    pub longest_chaos: Duration,
    /// The roles in which a running node counts as down. Set by [`counts_as_down`](Self::counts_as_down).
    pub down_roles: &'static [&'static str],
    /// The time that a run's ending adds to its limit. Set by [`may_be_busy_for`](Self::may_be_busy_for).
    pub longest_task: Duration,
    /// Pairs of an operation and its substitute. Set by `with_substitutes`.
    #[doc(hidden)]
    pub substitutes: &'static [(&'static str, &'static str)],
}

/// A kind of fault that a protocol may tolerate.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FaultClass {
    /// Messages are lost.
    MessageLoss,
    /// Messages arrive more than once.
    Duplication,
    /// Messages arrive out of order.
    Reordering,
    /// Messages take far longer than the usual latency.
    LongDelays,
    /// Links are cut for a while, in one direction or both.
    Partitions,
    /// Any number of nodes crash and restart. Their unsynced writes may be lost or torn.
    Restarts,
    /// Processes are suspended for a while.
    Pauses,
    /// Wall clocks are offset from each other.
    ClockSkew,
    /// Clocks run up to 200 ppm fast or slow.
    ClockDrift,
    /// Clocks freeze temporarily.
    StoppedClocks,
    /// Syncs are slow.
    SlowDisks,
    /// Syncs fail for a while, or a disk is full.
    DiskErrors,
    /// Synced records become unreadable, on fewer than half of the nodes.
    DiskCorruption,
    /// Clients stop sending requests before the faults end, so the cluster must recover without being prompted by new
    /// requests.
    SilentClients,
    /// Up to f = (n − 1) / 3 of the n nodes are Byzantine, unless [`FaultModel::byzantine_up_to`] sets another f.
    Byzantine,
    /// Wall clocks jump forwards and backwards, as when they are set by hand or by NTP. Monotonic clocks and timers are
    /// not affected.
    ClockJumps,
}

/// Specifies which nodes may crash and never restart. The remaining nodes must still make progress.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PermanentCrashTolerance {
    /// Every crashed node must eventually restart.
    None,
    /// Fewer than half of the nodes may fail permanently.
    Minority,
    /// With `OneAfter(n)`, the first `n` nodes have special roles, such as coordinator, and never fail permanently. One
    /// of the remaining nodes may fail permanently, provided that there are at least two of them.
    OneAfter(u32),
}

impl FaultModel {
    /// The crash-recovery model: the network is asynchronous, clocks are unreliable, and nodes may crash and restart,
    /// keeping the data that they had synced to disk. It includes every [`FaultClass`] except
    /// [`DiskCorruption`](FaultClass::DiskCorruption), [`Byzantine`](FaultClass::Byzantine) and
    /// [`ClockJumps`](FaultClass::ClockJumps).
    pub const CRASH_RECOVERY: Self = Self {
        hazards: !bits(&[
            FaultClass::DiskCorruption,
            FaultClass::Byzantine,
            FaultClass::ClockJumps,
        ]),
        sizes: &[],
        deaths: PermanentCrashTolerance::None,
        required: None,
        byzantine_limit: None,
        has_byzantine_quorums: false,
        expendable: (0, 0),
        needing_every_node: &[],
        declares_deaths: false,
        config: &[],
        settings: &[],
        unanswered: &[],
        recoverable: &[],
        keeping_members: &[],
        terminal: &[],
        unguaranteed: &[],
        latency: Duration::from_millis(100),
        recovery: None,
        timeout: None,
        startup: Duration::ZERO,
        needs_workload: false,
        unsupported: &[],
        slowest_timer: Duration::ZERO,
        settling: Duration::ZERO,
        shortest_timeout: Duration::MAX,
        longest_chaos: Duration::MAX,
        down_roles: &[],
        longest_task: Duration::ZERO,
        substitutes: &[],
    };

    /// The crash-recovery model, in which up to f = (n − 1) / 3 of the n nodes are also Byzantine. Clusters have four to
    /// seven nodes. A request needs a quorum of (n + f) / 2 + 1 nodes, and n − f honest nodes must be enough to serve it.
    ///
    /// ```
    /// use sim_core::subject::FaultModel;
    ///
    /// assert_eq!([3, 4, 6, 7].map(|nodes| FaultModel::BYZANTINE.tolerated_byzantine(nodes)), [0, 1, 1, 2]);
    /// assert_eq!(FaultModel::BYZANTINE.byzantine_up_to(1).tolerated_byzantine(7), 1);
    /// assert_eq!(FaultModel::CRASH_RECOVERY.tolerated_byzantine(7), 0);
    /// ```
    pub const BYZANTINE: Self = Self { has_byzantine_quorums: true, ..Self::CRASH_RECOVERY }
        .with(&[FaultClass::Byzantine])
        .cluster_sizes(&[4, 5, 6, 7])
        .needs(RequiredNodes::AllButByzantine);

    /// Whether the protocol keeps its guarantees under this kind of fault.
    #[must_use]
    pub const fn tolerates(&self, hazard: FaultClass) -> bool {
        self.hazards & bits(&[hazard]) != 0
    }

    /// Declares that the protocol also tolerates these kinds of faults.
    #[must_use]
    pub const fn with(self, hazards: &[FaultClass]) -> Self {
        Self { hazards: self.hazards | bits(hazards), ..self }
    }

    /// Declares that the protocol does not tolerate these kinds of faults.
    #[must_use]
    pub const fn without(self, hazards: &[FaultClass]) -> Self {
        Self { hazards: self.hazards & !bits(hazards), ..self }
    }

    /// Declares that the protocol tolerates this many Byzantine nodes. If the number depends on the cluster, call this in
    /// [`Subject::fault_model_for`](super::Subject::fault_model_for).
    #[must_use]
    pub const fn byzantine_up_to(self, nodes: u32) -> Self {
        Self { byzantine_limit: Some(nodes), ..self }.with(&[FaultClass::Byzantine])
    }

    /// Returns f, the number of Byzantine nodes that a cluster of this size tolerates. A scenario with more of them must
    /// list the properties that it expects to be violated.
    #[must_use]
    pub fn tolerated_byzantine(&self, nodes: u32) -> u32 {
        let others = nodes.saturating_sub(1);
        match self.tolerates(FaultClass::Byzantine) {
            true => self.byzantine_limit.map_or(others / 3, |limit| limit.min(others)),
            false => 0,
        }
    }

    /// Returns the default of [`Subject::quorum`](super::Subject::quorum).
    pub(super) fn quorum(&self, nodes: u32) -> u32 {
        let byzantine = self.tolerated_byzantine(nodes);
        // A protocol that tolerates a third or more, as with trusted hardware, must still work with the honest nodes.
        let quorum = (nodes.midpoint(byzantine) + 1).min(nodes - byzantine);
        if self.has_byzantine_quorums { quorum } else { 0 }
    }

    /// Sets the cluster sizes to test. The default is the scenario's size and the next two larger sizes.
    #[must_use]
    pub const fn cluster_sizes(self, sizes: &'static [u32]) -> Self {
        Self { sizes, ..self }
    }

    /// Sets which nodes may stay down forever. By default, all nodes must recover.
    #[must_use]
    pub const fn survives(self, deaths: PermanentCrashTolerance) -> Self {
        Self { deaths, declares_deaths: true, ..self }
    }

    /// Declares which nodes are enough to serve every request. If a run ends with these nodes up and connected, the system
    /// must answer without the others. By default, this follows from [`survives`](Self::survives). Unlike that method, it
    /// does not change the faults of a swarm.
    #[must_use]
    pub const fn needs(self, nodes: RequiredNodes) -> Self {
        Self { required: Some(nodes), ..self }
    }

    /// Declares that the system keeps serving if it loses any one of these nodes forever, as the only fault of a run. A
    /// node is lost if it crashes, is paused, or can no longer send to or receive from the others.
    ///
    /// This suits a system that can only replace a node whose data has been copied, such as a primary with a backup. The
    /// loss must not come before [`settled_after`](Self::settled_after). After any other fault, [`needs`](Self::needs)
    /// applies. Some runs of `swarm: all` have such a loss.
    ///
    /// ```
    /// use sim_core::subject::{FaultModel, RequiredNodes};
    /// use sim_core::NodeId;
    ///
    /// // The first of four nodes is a coordinator, which nothing can replace.
    /// const MODEL: FaultModel = FaultModel::CRASH_RECOVERY.needs(RequiredNodes::All).survives_sole_loss(1..4);
    /// assert!(MODEL.can_lose(NodeId(3)) && !MODEL.can_lose(NodeId(0)));
    /// ```
    #[must_use]
    pub const fn survives_sole_loss(self, nodes: Range<u32>) -> Self {
        Self { expendable: (nodes.start, nodes.end), ..self }
    }

    /// Lists the operations that need not succeed after a [sole loss](Self::survives_sole_loss), such as a write to every
    /// replica.
    #[must_use]
    pub const fn needs_every_node_for(self, operations: &'static [&'static str]) -> Self {
        Self { needing_every_node: operations, ..self }
    }

    /// Whether the system [survives the sole loss](Self::survives_sole_loss) of this node.
    #[must_use]
    pub const fn can_lose(&self, node: NodeId) -> bool {
        self.expendable.0 <= node.0 && node.0 < self.expendable.1
    }

    /// Returns the time that a new cluster has to choose its roles and copy its data, before it must survive a
    /// [sole loss](Self::survives_sole_loss). It is the time to [start](Self::starts_within) and to
    /// [answer](Self::answers_within).
    #[must_use]
    pub fn settled_after(&self) -> Duration {
        self.startup.saturating_add(self.timeout_or_default())
    }

    /// Overrides config defaults that are unsuitable for testing. Each entry is a key and a value in scenario syntax.
    #[must_use]
    pub const fn configured(self, config: &'static [(&'static str, &'static str)]) -> Self {
        Self { config, ..self }
    }

    /// Declares config keys to vary during testing, each with the values to try in addition to its default. The
    /// protocol's guarantees must hold for every combination of these values.
    #[must_use]
    pub const fn varies(
        self,
        settings: &'static [(&'static str, &'static [&'static str])],
    ) -> Self {
        Self { settings, ..self }
    }

    /// Lists operations that may legitimately go unanswered or keep the cluster from settling, such as a watch or a
    /// membership change. By default every operation must be answered.
    #[must_use]
    pub const fn may_not_answer(self, operations: &'static [&'static str]) -> Self {
        Self { unanswered: operations, ..self }
    }

    /// Lists the administrative operations among those of [`may_not_answer`](Self::may_not_answer), such as membership
    /// changes. Once they stop, every liveness property must hold, provided that no node or disk is lost forever.
    ///
    /// `swarm: all` sends them during the faults of half of the runs that check liveness. If the guarantee depends on a
    /// setting, call this in [`Subject::fault_model_for`](super::Subject::fault_model_for).
    ///
    /// ```
    /// use sim_core::subject::FaultModel;
    ///
    /// const MODEL: FaultModel =
    ///     FaultModel::CRASH_RECOVERY.may_not_answer(&["watch", "add", "remove"]).recovers_from(&["add", "remove"]);
    /// assert!(!MODEL.recoverable.contains(&"watch"));
    /// ```
    #[must_use]
    pub const fn recovers_from(self, operations: &'static [&'static str]) -> Self {
        Self { recoverable: operations, ..self }
    }

    /// Lists the operations among those of [`recovers_from`](Self::recovers_from) that leave the membership unchanged,
    /// such as a transfer of leadership. After any of the others, the ending of a run needs every node.
    #[must_use]
    pub const fn keeps_members_after(self, operations: &'static [&'static str]) -> Self {
        Self { keeping_members: operations, ..self }
    }

    /// Whether the operation is administrative, and can change which nodes are enough.
    #[must_use]
    pub fn changes_members(&self, operation: &str) -> bool {
        self.recoverable.contains(&operation) && !self.keeping_members.contains(&operation)
    }

    /// Like [`recovers_from`](Self::recovers_from), for operations that can leave no node to serve requests, such as an
    /// irreversible retirement. A quarter of the runs that check liveness send them. These runs have no ending, and check
    /// every liveness property except `reply`.
    #[must_use]
    pub const fn may_stop_serving_after(self, operations: &'static [&'static str]) -> Self {
        Self { terminal: operations, ..self }
    }

    /// Lists operations that the nodes always refuse, so that the default workload leaves them out.
    #[must_use]
    pub const fn does_not_support(self, operations: &'static [&'static str]) -> Self {
        Self { unsupported: operations, ..self }
    }

    /// Declares a timer that a reply may have to wait for, such as an election timeout or a lease. If the slowest of
    /// these timers exceeds ten times the [latency](Self::latency_up_to), runs, faults and time limits grow with it.
    #[must_use]
    pub const fn waits_for(self, timer: Duration) -> Self {
        Self { slowest_timer: longer(self.slowest_timer, timer), ..self }
    }

    /// Declares a timeout that prevents progress unless a round trip, with a sync at each end, is faster. An example is
    /// Raft's election timeout. If a scenario's network or disk is too slow for the shortest of these timeouts,
    /// `swarm: all` says so, and does not check liveness by default.
    #[must_use]
    pub const fn times_out_after(self, timeout: Duration) -> Self {
        Self { shortest_timeout: shorter(self.shortest_timeout, timeout), ..self }
    }

    /// Declares that the guarantees depend on a bound on delays, as when a silent peer is evicted forever. The long outages
    /// of `swarm: all` then end within this time from the start of the run, and slow timers, links and disks do not
    /// lengthen the default chaos phase beyond it.
    #[must_use]
    pub const fn faults_end_within(self, time: Duration) -> Self {
        Self { longest_chaos: shorter(self.longest_chaos, time), ..self }
    }

    /// Declares that only a minority of the nodes may be down or in one of these roles at any time. This suits a replica
    /// that recovers its state from its peers, as in Viewstamped Replication.
    ///
    /// `swarm: all` then skips the crashes that would exceed the limit. It also leaves out disk errors, which crash a
    /// node, and permanent failures, which could keep a recovery from finishing.
    #[must_use]
    pub const fn counts_as_down(self, roles: &'static [&'static str]) -> Self {
        Self { down_roles: roles, ..self }
    }

    /// Declares background work, such as anti-entropy, that may need this many `rounds` of the given `period` after the
    /// last request. The liveness properties other than `reply` get at least the longest time that is declared.
    #[must_use]
    pub const fn settles_within(self, rounds: u32, period: Duration) -> Self {
        Self { settling: longer(self.settling, times(rounds, period)), ..self }
    }

    /// Declares properties that a scenario can check, but that the protocol does not guarantee.
    #[must_use]
    pub const fn does_not_guarantee(self, properties: &'static [&'static str]) -> Self {
        Self { unguaranteed: properties, ..self }
    }

    /// Sets the maximum normal message latency, which defaults to 100 ms. This determines the timescale of a test,
    /// because the durations of runs, faults and timeouts are multiples of it.
    ///
    /// # Panics
    ///
    /// Panics if `latency` is less than a microsecond.
    #[must_use]
    pub const fn latency_up_to(self, latency: Duration) -> Self {
        assert!(latency.as_nanos() >= 1_000, "the latency must be at least a microsecond");
        Self { latency, ..self }
    }

    /// Sets how soon after the last fault the cluster must answer requests again. The default is 50 times the latency,
    /// or [`answers_within`](Self::answers_within) if that is longer.
    #[must_use]
    pub const fn recovers_within(self, time: Duration) -> Self {
        Self { recovery: Some(time), ..self }
    }

    /// Sets the maximum time that a healthy cluster takes to answer a request, after which clients give up. The default
    /// is 20 times the latency.
    #[must_use]
    pub const fn answers_within(self, time: Duration) -> Self {
        Self { timeout: Some(time), ..self }
    }

    /// Sets how long a node takes to start up, which defaults to zero. Faults only begin after this time, and are
    /// spaced so that a restarted node often has time to finish starting.
    #[must_use]
    pub const fn starts_within(self, time: Duration) -> Self {
        Self { startup: time, ..self }
    }

    /// Declares a task with a time limit of its own, such as a consistency check, that keeps a node from being
    /// [ready](super::Subject::readiness). The ending of a run waits this much longer. Swarms are not affected.
    #[must_use]
    pub const fn may_be_busy_for(self, time: Duration) -> Self {
        Self { longest_task: longer(self.longest_task, time), ..self }
    }

    /// Declares that any one configuration supports only some of the protocol's operations and properties, as when the
    /// nodes are external programs. `swarm: all` then requires the scenario to choose them, instead of using them all.
    #[must_use]
    pub const fn without_default_workload(self) -> Self {
        Self { needs_workload: true, ..self }
    }

    /// Returns the value of [`answers_within`](Self::answers_within), or its default.
    #[must_use]
    pub fn timeout_or_default(&self) -> Duration {
        self.timeout.unwrap_or_else(|| times(20, self.latency))
    }

    /// Returns the value of [`recovers_within`](Self::recovers_within), or its default.
    #[must_use]
    pub fn recovery_or_default(&self) -> Duration {
        self.recovery.unwrap_or_else(|| times(50, self.latency).max(self.timeout_or_default()))
    }
}

// Only the other crates of this repository use these.
#[doc(hidden)]
impl FaultModel {
    /// Lets `swarm: all` send the second operation of each pair instead of the first in some runs. A substitute is an
    /// ordinary operation, although it is not part of the default workload.
    #[must_use]
    pub const fn with_substitutes(self, pairs: &'static [(&'static str, &'static str)]) -> Self {
        Self { substitutes: pairs, ..self }
    }

    /// Whether an operation is the substitute of another.
    #[must_use]
    pub fn is_substitute(&self, operation: &str) -> bool {
        self.substitutes.iter().any(|(_, substitute)| *substitute == operation)
    }

    /// Narrows this model to the faults that `other` tolerates too, and gives it the longer of each time limit. Its
    /// lists of names stay as they are.
    #[must_use]
    pub fn shared_with(self, other: &Self) -> Self {
        let is_same = self.deaths == other.deaths;
        Self {
            hazards: self.hazards & other.hazards,
            deaths: if is_same { self.deaths } else { PermanentCrashTolerance::None },
            latency: self.latency.min(other.latency),
            recovery: Some(self.recovery_or_default().max(other.recovery_or_default())),
            timeout: Some(self.timeout_or_default().max(other.timeout_or_default())),
            startup: self.startup.max(other.startup),
            longest_task: self.longest_task.max(other.longest_task),
            slowest_timer: self.slowest_timer.max(other.slowest_timer),
            settling: self.settling.max(other.settling),
            shortest_timeout: self.shortest_timeout.min(other.shortest_timeout),
            longest_chaos: self.longest_chaos.min(other.longest_chaos),
            ..self
        }
    }
}

const fn times(count: u32, time: Duration) -> Duration {
    Duration::from_nanos(time.as_nanos().saturating_mul(count as u64))
}

const fn longer(one: Duration, other: Duration) -> Duration {
    if one.as_nanos() > other.as_nanos() { one } else { other }
}

const fn shorter(one: Duration, other: Duration) -> Duration {
    if one.as_nanos() < other.as_nanos() { one } else { other }
}

const fn bits(mut hazards: &[FaultClass]) -> u32 {
    let mut bits = 0;
    while let [hazard, rest @ ..] = hazards {
        bits |= 1 << *hazard as u32;
        hazards = rest;
    }
    bits
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_quorum_follows_the_number_of_byzantine_nodes() {
        assert_eq!([4, 5, 6, 7].map(|nodes| FaultModel::BYZANTINE.quorum(nodes)), [3, 4, 4, 5]);
        assert_eq!(FaultModel::BYZANTINE.byzantine_up_to(1).quorum(8), 5);
        assert_eq!(FaultModel::BYZANTINE.byzantine_up_to(2).quorum(5), 3);
    }

    #[test]
    fn the_class_alone_sets_the_limit_but_no_quorum() {
        let model = FaultModel::CRASH_RECOVERY.with(&[FaultClass::Byzantine]);
        assert_eq!((model.tolerated_byzantine(7), model.quorum(7)), (2, 0));
    }
}
