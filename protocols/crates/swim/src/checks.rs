//! Checks the standard properties of a failure detector (Chandra and Toueg 1996), and the invariants on SWIM's
//! incarnation numbers.

use sim_protocol_parts::peers::names;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

use super::wire::{Health, MemberStatus, ProbePayload, Timer};
use super::{Config, SwimNode};

/// A node with a failure detector. Implementing this lets [`FailureDetectorCompleteness`] and
/// [`FailureDetectorAccuracy`] check protocols other than SWIM.
pub trait FailureDetector: Protocol {
    /// Returns the members that this node believes to be dead.
    fn dead(&self) -> &NodeSet;
}

impl FailureDetector for SwimNode {
    fn dead(&self) -> &NodeSet {
        self.dead()
    }
}

/// `no_invented_incarnations`: no member is reported with an incarnation number that it has not reached
/// itself.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct IncarnationValidity {
    /// The highest incarnation that each member has reached.
    latest: Vec<u32>,
}

impl Invariant<SwimNode> for IncarnationValidity {
    fn observe(&mut self, step: &Step<'_, SwimNode>) -> Result<(), String> {
        let own = grow_to(&mut self.latest, step.node.index());
        let current = step.state.map_or(0, SwimNode::incarnation).max(*own);
        *own = step.messages().map(|message| message.incarnation).fold(current, u32::max);
        for (member, status) in step.messages().flat_map(|message| message.news.iter()) {
            let latest = self.latest.get(member.index()).copied().unwrap_or_default();
            if status.incarnation > latest {
                let node = step.node;
                return Err(format!(
                    "{node} reported {member} as `{status:?}`, but that member had only \
                     reached incarnation {latest}"
                ));
            }
        }
        Ok(())
    }
}

/// A member status, paired with the restart count of the node that reported it. The restart count is the first field,
/// so that a report sent after a restart always compares as newer.
type Report = (u32, MemberStatus);

/// `views_never_regress`: the status that a member reports for a peer never reverts to an older
/// one.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MonotonicMemberStatus {
    /// For each node, the last status that it reported for each member.
    reported: Vec<SortedMap<NodeId, Report>>,
}

impl Invariant<SwimNode> for MonotonicMemberStatus {
    fn observe(&mut self, step: &Step<'_, SwimNode>) -> Result<(), String> {
        for &(member, status) in step.messages().flat_map(|message| message.news.iter()) {
            let now = (step.incarnation, status);
            let reported =
                grow_to(&mut self.reported, step.node.index()).entry(member).or_insert(now);
            if now < *reported {
                let (node, before) = (step.node, reported.1);
                return Err(format!(
                    "{node} reported {member} as `{before:?}`, but later reverted to the \
                     older status `{status:?}`"
                ));
            }
            *reported = now;
        }
        Ok(())
    }
}

/// `suspected_before_declared_dead`: a member is declared dead only after it has had time to refute the suspicion.
///
/// Before a member is declared dead, the same incarnation of that member must have been under suspicion for the full
/// timeout.
#[derive(Clone, Hash, Debug, Described)]
pub struct MinimumSuspicionPeriod {
    suspicion: Duration,
    suspected: SortedMap<(NodeId, u32), Time>,
}

impl MinimumSuspicionPeriod {
    /// Creates the checker for `cluster`.
    #[must_use]
    pub fn new(cluster: &Cluster<Config>) -> Self {
        let configs =
            (0..cluster.size()).map(|node| cluster.config(NodeId(node)).suspicion_timeout);
        let shortest = configs.min().unwrap_or_default();
        // Allow for a member's clock running up to 1% fast.
        let suspicion = Duration::from_nanos(shortest.as_nanos() / 100 * 99);
        Self { suspicion, suspected: SortedMap::new() }
    }
}

impl Invariant<SwimNode> for MinimumSuspicionPeriod {
    fn observe(&mut self, step: &Step<'_, SwimNode>) -> Result<(), String> {
        for effect in step.effects {
            match effect {
                Effect::SetTimer { timer: Timer::Suspicion { of, incarnation }, .. } => {
                    self.suspected.entry((*of, *incarnation)).or_insert(step.time);
                }
                Effect::Send { message, .. } => {
                    for (member, status) in message.news.iter() {
                        if status.health != Health::Dead {
                            continue;
                        }
                        let since = self.suspected.get(&(*member, status.incarnation));
                        let had = since.map_or(Duration::ZERO, |since| step.time.since(*since));
                        if had < self.suspicion {
                            let node = step.node;
                            return Err(format!(
                                "{node} reported {member} as `{status:?}` after allowing \
                                 it only {had} to refute the suspicion"
                            ));
                        }
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }
}

/// `indirect_pings_via_live_peers`: a member never requests an indirect ping from a peer that it believes to be
/// dead.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub struct NoProbesViaDeadPeers;

impl Invariant<SwimNode> for NoProbesViaDeadPeers {
    fn observe(&mut self, step: &Step<'_, SwimNode>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        for effect in step.effects {
            if let Effect::Send { to: Destination::One(helper), message } = effect
                && let ProbePayload::PingReq { target, .. } = message.what
                && (state.dead().contains(*helper) || *helper == target)
            {
                let node = step.node;
                return Err(format!(
                    "{node} asked {helper} to ping {target}, although it believed that \
                     {helper} was dead"
                ));
            }
        }
        Ok(())
    }
}

/// `bounded_piggybacking`: a message carries a bounded number of updates, and a member sends each update
/// O(log n) times.
///
/// See §4.1 of the SWIM paper. An update about the message's receiver does not count towards these limits. Such an
/// update is always included, to give the receiver a chance to refute it.
#[derive(Clone, Hash, Debug, Described)]
pub(super) struct BoundedGossip {
    /// The number of bits needed to represent the group size. This serves as an approximation of log₂(n).
    logarithm: u32,
    /// For each sender, its last report about each member and how many times it has sent that report.
    sent: Vec<SortedMap<NodeId, (Report, u32)>>,
}

impl BoundedGossip {
    pub(super) fn new(cluster: &Cluster<Config>) -> Self {
        Self { logarithm: cluster.size().max(1).ilog2() + 1, sent: Vec::new() }
    }
}

impl Invariant<SwimNode> for BoundedGossip {
    fn observe(&mut self, step: &Step<'_, SwimNode>) -> Result<(), String> {
        let (Some(SwimNode { config, .. }), node) = (step.state, step.node) else { return Ok(()) };
        for effect in step.effects {
            let Effect::Send { to: Destination::One(to), message } = effect else { continue };
            let news = message.news.iter().filter(|(member, _)| member != to);
            for (&(member, status), items) in news.zip(1..) {
                let now = (step.incarnation, status);
                let (reported, times) =
                    grow_to(&mut self.sent, node.index()).entry(member).or_insert((now, 0));
                *times = if std::mem::replace(reported, now) == now { *times + 1 } else { 1 };
                if items > config.max_piggyback {
                    return Err(format!(
                        "{node} sent {to} more than {} updates in one message",
                        config.max_piggyback
                    ));
                }
                if *times > (config.retransmit_multiplier * self.logarithm).max(1) {
                    return Err(format!("{node} reported {member} as `{status:?}` {times} times"));
                }
            }
        }
        Ok(())
    }
}

/// Tracks which members are up, and which members each of them believes to be dead. The totals are updated
/// incrementally, so the cost of observing a step is proportional to the number of changes in that step.
#[derive(Clone, Default, Hash, Debug)]
struct MembershipViewTracker {
    up: NodeSet,
    count: u64,
    /// For each running member, the members that it believes to be dead.
    dead: Vec<NodeSet>,
    /// For each member, the number of running members that believe it to be dead.
    believers: Vec<u64>,
    /// The number of (observer, member) pairs in which the observer believes that the member is dead, but the member is
    /// actually running. `true_positives` counts the pairs in which the member really has crashed.
    false_positives: u64,
    true_positives: u64,
}

impl MembershipViewTracker {
    fn new(nodes: usize) -> Self {
        Self { dead: vec![NodeSet::new(); nodes], believers: vec![0; nodes], ..Self::default() }
    }

    fn see(&mut self, node: NodeId, dead: &NodeSet) {
        if !self.up.contains(node) {
            self.up.insert(node);
            self.count += 1;
            let believers = self.believers[node.index()];
            self.true_positives -= believers;
            self.false_positives += believers;
        }
        if self.dead[node.index()] == *dead {
            return;
        }
        let before = std::mem::replace(&mut self.dead[node.index()], dead.clone());
        for member in dead.iter().filter(|member| !before.contains(*member)) {
            self.believers[member.index()] += 1;
            *self.sum(member) += 1;
        }
        for member in before.iter().filter(|member| !dead.contains(*member)) {
            self.believers[member.index()] -= 1;
            *self.sum(member) -= 1;
        }
    }

    fn record_crash(&mut self, node: NodeId) {
        if !self.up.contains(node) {
            return;
        }
        self.see(node, &NodeSet::new());
        self.up.remove(node);
        self.count -= 1;
        let believers = self.believers[node.index()];
        self.false_positives -= believers;
        self.true_positives += believers;
    }

    fn sum(&mut self, member: NodeId) -> &mut u64 {
        if self.up.contains(member) { &mut self.false_positives } else { &mut self.true_positives }
    }

    /// Counts undetected crashes, as the number of (observer, member) pairs in which a running observer still believes
    /// that a crashed member is alive.
    fn missed(&self) -> u64 {
        self.count * (self.dead.len() as u64 - self.count) - self.true_positives
    }

    /// Describes which members are wrongly believed to be in the state `health`, and by whom.
    fn mistakes(&self, health: Health) -> String {
        let members = || (0..).map(NodeId).take(self.dead.len());
        let mut believers: BTreeMap<Vec<NodeId>, Vec<NodeId>> = BTreeMap::new();
        for node in self.up.iter() {
            let is_dead = |member: &NodeId| self.dead[node.index()].contains(*member);
            let mistaken =
                members().filter(|member| *member != node).filter(|member| match health {
                    Health::Dead => is_dead(member) && self.up.contains(*member),
                    _ => !is_dead(member) && !self.up.contains(*member),
                });
            let mistaken: Vec<NodeId> = mistaken.collect();
            if !mistaken.is_empty() {
                believers.entry(mistaken).or_default().push(node);
            }
        }
        let health = if health == Health::Dead { "dead" } else { "alive" };
        let sentences = believers.iter().take(3).map(|(members, nodes)| {
            let believe = if nodes.len() == 1 { "believes" } else { "believe" };
            let are = if members.len() == 1 { "is" } else { "are" };
            format!("{} {believe} that {} {are} {health}", names(nodes), names(members))
        });
        let mut sentences: Vec<String> = sentences.collect();
        if let more @ 1.. = believers.len().saturating_sub(sentences.len()) {
            sentences.push(format!("{more} more such beliefs"));
        }
        sentences.join("; ")
    }
}

/// `completeness`: every running member has marked every crashed member as dead.
#[derive(Clone, Hash, Debug, Described)]
pub struct FailureDetectorCompleteness {
    beliefs: MembershipViewTracker,
    since: Option<Time>,
}

impl FailureDetectorCompleteness {
    /// Creates the checker for `cluster`.
    #[must_use]
    pub fn new<C>(cluster: &Cluster<C>) -> Self {
        Self { beliefs: MembershipViewTracker::new(cluster.len()), since: None }
    }

    /// Observes a step of any protocol that implements [`FailureDetector`].
    pub fn see<D: FailureDetector>(&mut self, step: &Step<'_, D>) {
        if let Some(state) = step.state {
            self.beliefs.see(step.node, state.dead());
            self.update_since(step.time);
        }
    }

    fn update_since(&mut self, time: Time) {
        let is_met = self.beliefs.missed() == 0;
        self.since = is_met.then(|| self.since.unwrap_or(time));
    }
}

impl LivenessChecker<SwimNode> for FailureDetectorCompleteness {
    fn observe(&mut self, step: &Step<'_, SwimNode>) {
        self.see(step);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.beliefs.record_crash(node);
        self.update_since(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        self.beliefs.mistakes(Health::Alive)
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("wrong belief")
    }
}

/// `accuracy`: no running member is believed to be dead.
#[derive(Clone, Hash, Debug, Described)]
pub struct FailureDetectorAccuracy {
    beliefs: MembershipViewTracker,
    since: Option<Time>,
}

impl FailureDetectorAccuracy {
    /// Creates the checker for `cluster`.
    #[must_use]
    pub fn new<C>(cluster: &Cluster<C>) -> Self {
        Self { beliefs: MembershipViewTracker::new(cluster.len()), since: None }
    }

    /// Observes a step of any protocol that implements [`FailureDetector`].
    pub fn see<D: FailureDetector>(&mut self, step: &Step<'_, D>) {
        if let Some(state) = step.state {
            self.beliefs.see(step.node, state.dead());
            self.update_since(step.time);
        }
    }

    fn update_since(&mut self, time: Time) {
        self.since = (self.beliefs.false_positives == 0).then(|| self.since.unwrap_or(time));
    }
}

impl LivenessChecker<SwimNode> for FailureDetectorAccuracy {
    fn observe(&mut self, step: &Step<'_, SwimNode>) {
        self.see(step);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.beliefs.record_crash(node);
        self.update_since(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        self.beliefs.mistakes(Health::Dead)
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("wrong belief")
    }
}

#[cfg(test)]
mod tests {
    use sim_core::{Context, Protocol as _};

    use super::super::wire::Message;
    use super::*;
    use sim_protocol_parts::testing::step;

    fn cluster() -> Cluster<Config> {
        Cluster::new(vec![Config::default(); 3])
    }

    /// Returns a member that has learned that n2 has the given status.
    fn believing(me: u32, status: MemberStatus) -> SwimNode {
        let mut node = SwimNode::new(NodeId(me), &cluster());
        node.learn(&mut Context::bare(NodeId(me), 3), NodeId(2), status);
        node
    }

    fn reports(incarnation: u32, health: Health) -> Vec<Effect<SwimNode>> {
        let news = [(NodeId(2), MemberStatus { incarnation, health })].into();
        let what = ProbePayload::Ping { number: 1, asked_by: None };
        let message = Message { what, incarnation: 0, news };
        vec![Effect::Send { to: Destination::One(NodeId(1)), message }]
    }

    #[test]
    fn only_a_member_itself_begins_an_incarnation_of_it() {
        let (mut check, node) =
            (IncarnationValidity::default(), SwimNode::new(NodeId(0), &cluster()));
        assert_eq!(check.observe(&step(0, &node, &reports(0, Health::Dead))), Ok(()));
        let later = reports(1, Health::Alive);
        let error = check.clone().observe(&step(0, &node, &later)).expect_err("not begun");
        assert!(
            error.ends_with("n2 as `Alive 1`, but that member had only reached incarnation 0"),
            "{error}"
        );
        let mut third = SwimNode::new(NodeId(2), &cluster());
        let suspected = MemberStatus { incarnation: 0, health: Health::Suspect };
        third.learn(&mut Context::bare(NodeId(2), 3), NodeId(2), suspected);
        assert_eq!(check.observe(&step(2, &third, &[])), Ok(()));
        assert_eq!(check.observe(&step(0, &node, &later)), Ok(()));
    }

    #[test]
    fn a_reported_status_never_regresses() {
        let (mut check, node) =
            (MonotonicMemberStatus::default(), SwimNode::new(NodeId(0), &cluster()));
        assert_eq!(check.observe(&step(0, &node, &reports(0, Health::Dead))), Ok(()));
        let error = check.clone().observe(&step(0, &node, &reports(0, Health::Suspect)));
        assert_eq!(
            error,
            Err("n0 reported n2 as `Dead 0`, but later reverted to the older status `Suspect 0`"
                .into())
        );
        assert_eq!(check.observe(&step(0, &node, &reports(1, Health::Alive))), Ok(()));
    }

    #[test]
    fn a_suspected_member_has_time() {
        let (mut check, node) =
            (MinimumSuspicionPeriod::new(&cluster()), SwimNode::new(NodeId(0), &cluster()));
        let suspicion = Config::default().suspicion_timeout;
        let timer = Timer::Suspicion { of: NodeId(2), incarnation: 0 };
        let suspects = [Effect::SetTimer { timer, delay: suspicion.into() }];
        assert_eq!(check.observe(&step(0, &node, &suspects)), Ok(()));
        let reports_dead = reports(0, Health::Dead);
        let error = check.observe(&step(0, &node, &reports_dead)).expect_err("at once");
        assert_eq!(
            error,
            "n0 reported n2 as `Dead 0` after allowing it only 0s to refute the suspicion"
        );
        let later = Step { time: Time::from_nanos(1) + suspicion, ..step(0, &node, &reports_dead) };
        assert_eq!(check.observe(&later), Ok(()));
    }

    #[test]
    fn a_helper_is_believed_to_be_alive() {
        let what = ProbePayload::PingReq { number: 1, target: NodeId(1) };
        let message = Message { what, incarnation: 0, news: [].into() };
        let asks = [Effect::Send { to: Destination::One(NodeId(2)), message }];
        let dead = believing(0, MemberStatus { incarnation: 0, health: Health::Dead });
        let alive = SwimNode::new(NodeId(0), &cluster());
        assert_eq!(NoProbesViaDeadPeers.observe(&step(0, &alive, &asks)), Ok(()));
        let error = "n0 asked n2 to ping n1, although it believed that n2 was dead";
        assert_eq!(NoProbesViaDeadPeers.observe(&step(0, &dead, &asks)), Err(error.into()));
    }

    #[test]
    fn the_dead_are_believed_to_be_dead_and_no_others() {
        let dead = MemberStatus { incarnation: 0, health: Health::Dead };
        let (mut complete, mut accurate) = (
            FailureDetectorCompleteness::new(&cluster()),
            FailureDetectorAccuracy::new(&cluster()),
        );
        let all_alive = |me| SwimNode::new(NodeId(me), &cluster());
        for me in 0..3 {
            complete.observe(&step(me, &all_alive(me), &[]));
            accurate.observe(&step(me, &all_alive(me), &[]));
        }
        let met = |complete: &FailureDetectorCompleteness, accurate: &FailureDetectorAccuracy| {
            (complete.met_since().is_some(), accurate.met_since().is_some())
        };
        assert_eq!(met(&complete, &accurate), (true, true));
        accurate.observe(&step(0, &believing(0, dead), &[]));
        complete.observe(&step(0, &believing(0, dead), &[]));
        assert_eq!(met(&complete, &accurate), (true, false));
        assert_eq!(accurate.waiting_for(), "n0 believes that n2 is dead");
        complete.crashed(Time::ZERO, NodeId(2));
        accurate.crashed(Time::ZERO, NodeId(2));
        assert_eq!(met(&complete, &accurate), (false, true), "n1 has not heard of it");
        assert_eq!(complete.waiting_for(), "n1 believes that n2 is alive");
        complete.observe(&step(1, &believing(1, dead), &[]));
        assert!(complete.met_since().is_some());
    }

    #[test]
    fn updates_are_limited_in_repetitions_and_per_message() {
        let (mut check, mut node) =
            (BoundedGossip::new(&cluster()), SwimNode::new(NodeId(0), &cluster()));
        let reports_dead = reports(0, Health::Dead);
        for _ in 0..6 {
            assert_eq!(check.observe(&step(0, &node, &reports_dead)), Ok(()));
        }
        let error = check.observe(&step(0, &node, &reports_dead));
        assert_eq!(error, Err("n0 reported n2 as `Dead 0` 7 times".into()));
        let later = reports(1, Health::Alive);
        assert_eq!(check.observe(&step(0, &node, &later)), Ok(()));
        node.config.max_piggyback = 0;
        let error = check.observe(&step(0, &node, &later));
        assert_eq!(error, Err("n0 sent n1 more than 0 updates in one message".into()));
    }
}
