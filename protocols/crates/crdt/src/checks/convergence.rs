//! Checks that replicas converge.

use sim_core::check::Subscription;
use sim_protocol_parts::copies::NO_WRITE;
use sim_protocol_parts::prelude::*;

use super::received::UpdateTracker;
use crate::{Command, Register, Replica};

/// A summary of the values that a replica exposes and the updates that it has received. The summary can be updated
/// incrementally.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct ReplicaSummary {
    /// The number of updates received.
    updates: usize,
    /// The sum of the hashes of the updates received.
    received: u64,
    count: i64,
    /// The sum of the hashes of the set's elements.
    members: u64,
    register: Register,
}

/// Maintains an up-to-date `ReplicaSummary` for each replica.
#[derive(Clone, Default, Hash, Debug)]
struct ReplicaSummaries {
    received: UpdateTracker,
    summary: SortedMap<NodeId, (ReplicaSummary, SortedSet<Key>)>,
}

impl ReplicaSummaries {
    /// Updates and returns the replica's summary, or returns `None` if `step` changed nothing.
    fn after(&mut self, step: &Step<'_, Replica>) -> Option<ReplicaSummary> {
        let received = self.received.learn(step);
        let state = step.state?.state();
        if !received.is_restart && step.records().next().is_none() {
            return None;
        }
        let (summary, members) = self.summary.entry(step.node).or_default();
        if received.is_restart {
            *members = state.set.iter().collect();
            let sum = |sum: u64, key: &Key| sum.wrapping_add(content(key));
            *summary = ReplicaSummary {
                members: members.iter().fold(0, sum),
                ..ReplicaSummary::default()
            };
        }
        let mut touched = Vec::new();
        step.records().for_each(|record| touched.extend(record.delta.set.iter()));
        for (update, _) in received.updates {
            summary.updates += 1;
            summary.received = summary.received.wrapping_add(content(&update.dot));
            if let Command::Add(element) | Command::Remove(element) = update.command {
                touched.push(element);
            }
        }
        for element in touched {
            let hash = content(&element);
            if state.set.contains(element) {
                if members.insert(element) {
                    summary.members = summary.members.wrapping_add(hash);
                }
            } else if members.remove(&element) {
                summary.members = summary.members.wrapping_sub(hash);
            }
        }
        (summary.count, summary.register) = (state.counter.value(), state.register);
        Some(summary.clone())
    }
}

/// `strong_convergence`: replicas that have received the same updates have the same state,
/// whatever the order of arrival.
///
/// This is *strong eventual consistency* (Shapiro et al. 2011).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct StrongEventualConsistency {
    replicas: ReplicaSummaries,
    /// For each set of updates, identified by its hash, this stores the first replica to have received exactly those
    /// updates, along with that replica's summary at the time.
    first: BTreeMap<u64, (NodeId, ReplicaSummary)>,
}

impl Invariant<Replica> for StrongEventualConsistency {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, Replica>) -> Result<(), String> {
        let Some(summary) = self.replicas.after(step) else { return Ok(()) };
        let node = step.node;
        let (other, first) =
            self.first.entry(summary.received).or_insert_with(|| (node, summary.clone()));
        if *first == summary {
            return Ok(());
        }
        let same = if node == *other {
            format!("{node} has received no new update")
        } else {
            format!("{node} and {other} have received the same updates")
        };
        if first.members == summary.members {
            Err(format!("{same}, but the states differ: {summary:?} and {first:?}"))
        } else {
            Err(format!("{same}, but the sets differ"))
        }
    }
}

/// `replicas_converge`: all running replicas have received the same updates and have the same state.
#[derive(Default, Debug, Described)]
pub struct ReplicaConvergence {
    replicas: ReplicaSummaries,
    up: SortedMap<NodeId, ReplicaSummary>,
    /// Counts how many running replicas are in each state. The key is the hash of the state's `ReplicaSummary`.
    summary_counts: SortedMap<u64, usize>,
    has_write: bool,
    since: Option<Time>,
}

impl ReplicaConvergence {
    fn set(&mut self, time: Time, node: NodeId, summary: Option<ReplicaSummary>) {
        if let Some(summary) = &summary {
            self.has_write |= summary.updates > 0;
            *self.summary_counts.entry(content(summary)).or_default() += 1;
        }
        let before = match summary {
            Some(summary) => self.up.insert(node, summary),
            None => self.up.remove(&node),
        };
        if let Some(before) = before.as_ref().map(content)
            && let Some(count) = self.summary_counts.get_mut(&before)
        {
            *count -= 1;
            if *count == 0 {
                self.summary_counts.remove(&before);
            }
        }
        self.since = if self.summary_counts.len() == 1 { self.since.or(Some(time)) } else { None };
    }
}

impl LivenessChecker<Replica> for ReplicaConvergence {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, Replica>) {
        if let Some(summary) = self.replicas.after(step) {
            self.set(step.time, step.node, Some(summary));
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.set(time, node, None);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn missing_occasion(&self) -> Option<&'static str> {
        (!self.has_write).then_some(NO_WRITE)
    }

    fn waiting_for(&self) -> String {
        let summary = |(node, summary): (&NodeId, &ReplicaSummary)| {
            let elements = self.replicas.summary.get(node).map_or(0, |(_, members)| members.len());
            let updates = match summary.updates {
                1 => "1 update".into(),
                updates => format!("{updates} updates"),
            };
            format!("{node} has received {updates}: {summary:?}, set size {elements}")
        };
        self.up.iter().map(summary).join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("replicas differ")
    }
}

/// Formats as `count 5, register 7 @1200/n1`.
impl fmt::Debug for ReplicaSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "count {}", self.count)?;
        self.register.0.map_or(Ok(()), |write| write!(f, ", register {write:?}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Flaw;
    use crate::testing::{TestCluster, X};

    #[test]
    fn replicas_with_the_same_updates_have_the_same_state() {
        for (flaw, expected) in [
            (None, None),
            (
                Some(Flaw::TiesBrokenByArrival),
                Some(
                    "n0 and n1 have received the same updates, but the states differ: count 0, register 7 @0/n0 and count 0, register 8 @0/n1",
                ),
            ),
        ] {
            let mut cluster = TestCluster::<StrongEventualConsistency>::new(flaw);
            cluster.submit(0, Command::Write(7)).expect("the first write is valid");
            cluster.submit(1, Command::Write(8)).expect("a concurrent write is valid");
            cluster.sync(0, 1).expect("only one replica has both writes");
            assert_eq!(cluster.sync(1, 0).err().as_deref(), expected);
        }
    }

    #[test]
    fn sets_are_compared_too() {
        let mut cluster =
            TestCluster::<StrongEventualConsistency>::new(Some(Flaw::ResurrectsRemovedElements));
        cluster.submit(0, Command::Add(X)).expect("adding the element is valid");
        cluster.sync(0, 1).expect("replicating the addition is valid");
        cluster.submit(0, Command::Remove(X)).expect("removing the element is valid");
        let expected = "n0 has received no new update, but the sets differ";
        assert_eq!(cluster.sync(1, 0), Err(expected.into()));
    }

    #[test]
    fn running_replicas_converge() {
        let mut liveness = ReplicaConvergence::default();
        let summary = |count| Some(ReplicaSummary { count, ..ReplicaSummary::default() });
        let at = Time::from_nanos;
        liveness.set(at(1), NodeId(0), summary(5));
        assert_eq!(liveness.since, Some(at(1)));
        liveness.set(at(2), NodeId(1), summary(3));
        assert_eq!((liveness.since, liveness.summary_counts.len()), (None, 2));
        assert_eq!(
            liveness.waiting_for(),
            "n0 has received 0 updates: count 5, set size 0; n1 has received 0 updates: count 3, set size 0"
        );
        liveness.set(at(3), NodeId(1), summary(5));
        liveness.set(at(4), NodeId(0), summary(5));
        assert_eq!((liveness.since, liveness.summary_counts.len()), (Some(at(3)), 1));
        liveness.set(at(5), NodeId(1), summary(3));
        liveness.crashed(at(6), NodeId(1));
        assert_eq!(liveness.since, Some(at(6)));
    }
}
