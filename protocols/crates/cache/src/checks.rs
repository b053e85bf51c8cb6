//! Invariants and a liveness property of the cache. Linearizability is checked separately, against the history.

use sim_protocol_parts::peers::names;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::place;

use super::ring::HashRing;
use super::{CacheClusterNode, Config, DATABASE, Entry, Lease, Message, Row};

/// Returns the cached row that a cache node served in `step`, if any.
fn served(step: &Step<'_, CacheClusterNode>) -> Option<(Key, Row)> {
    if let Some(CacheClusterNode::Node(node)) = step.state { node.served } else { None }
}

/// Returns the rows that the database sent in `step`.
fn sent(step: &Step<'_, CacheClusterNode>) -> impl Iterator<Item = (Key, Row)> {
    step.messages().filter_map(|message| match *message {
        Message::Row(_, key, row, _) => Some((key, row)),
        _ => None,
    })
}

/// `staleness_within_ttl`: no cached copy is served more than one TTL after the database last sent it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoExpiredReads(BTreeMap<(Key, u64), Time>);

impl Invariant<CacheClusterNode> for NoExpiredReads {
    fn observe(&mut self, step: &Step<'_, CacheClusterNode>) -> Result<(), String> {
        self.0.extend(sent(step).map(|(key, row)| ((key, row.version), step.time)));
        if let Some(CacheClusterNode::Node(node)) = step.state
            && let Some((key, row)) = node.served
            && let Some(sent) = self.0.get(&(key, row.version))
        {
            let (age, ttl) = (step.time.since(*sent), node.config.ttl);
            // Allow for clock drift of up to 0.1 %.
            if age.as_nanos() > ttl.as_nanos() / 1_000 * 1_001 {
                let node = step.node;
                return Err(format!(
                    "{node} served an expired copy of {key:?} (version {}) {age} \
                     after the database sent it",
                    row.version
                ));
            }
        }
        Ok(())
    }
}

/// `no_dirty_reads`: every cached value that is served came from the database.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoUncommittedReads(BTreeMap<(Key, u64), Option<u64>>);

impl Invariant<CacheClusterNode> for NoUncommittedReads {
    fn observe(&mut self, step: &Step<'_, CacheClusterNode>) -> Result<(), String> {
        self.0.extend(sent(step).map(|(key, row)| ((key, row.version), row.value)));
        let is_known =
            |(key, row): &(Key, Row)| self.0.get(&(*key, row.version)) == Some(&row.value);
        match served(step).filter(|copy| !is_known(copy)) {
            Some((key, row)) => Err(format!(
                "{} served {key:?} = {row:?}, which was never written to the database",
                step.node
            )),
            None => Ok(()),
        }
    }
}

/// `invalidation_is_final`: after a cache node has acknowledged an invalidation, it serves no older version.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoInvalidatedReads(BTreeMap<(NodeId, Key), u64>);

impl Invariant<CacheClusterNode> for NoInvalidatedReads {
    fn observe(&mut self, step: &Step<'_, CacheClusterNode>) -> Result<(), String> {
        let node = step.node;
        if let Some((key, row)) = served(step)
            && let Some(version) =
                self.0.get(&(node, key)).filter(|version| row.version < **version)
        {
            return Err(format!(
                "{node} served version {} of {key:?} after acknowledging that \
                 version {version} had replaced it",
                row.version
            ));
        }
        for message in step.messages() {
            if let Message::Ack(_, key, version) = message {
                let latest = self.0.entry((node, *key)).or_default();
                *latest = (*latest).max(*version);
            }
        }
        Ok(())
    }
}

/// `unique_leases`: a cache node never issues the same lease twice, even after a restart.
///
/// If a lease were reused, a delayed `Fill` message with the old lease would be accepted, and could put stale data in
/// the cache.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LeaseUniqueness(SortedMap<NodeId, (u32, Lease)>);

impl Invariant<CacheClusterNode> for LeaseUniqueness {
    fn observe(&mut self, step: &Step<'_, CacheClusterNode>) -> Result<(), String> {
        let Some(CacheClusterNode::Node(node)) = step.state else { return Ok(()) };
        let before = self.0.insert(step.node, (step.incarnation, node.lease));
        let issued = before.filter(|(incarnation, _)| *incarnation != step.incarnation);
        match issued.filter(|(_, issued)| issued.0 > node.lease.0) {
            Some((_, issued)) => Err(format!(
                "{} reset its lease counter to {} when it restarted, although the \
                 counter had already reached {}",
                step.node, node.lease.0, issued.0
            )),
            None => Ok(()),
        }
    }
}

/// `cached_only_on_replicas`: a key is cached only on its replicas, the nodes that follow it on the hash ring.
///
/// The check examines the recipient of every read, fill and invalidation.
#[derive(Clone, Hash, Debug, Described)]
pub struct CorrectKeyPlacement {
    ring: HashRing,
}

impl CorrectKeyPlacement {
    /// Creates the checker for `cluster`.
    #[must_use]
    pub fn new(cluster: &Cluster<Config>) -> Self {
        // All cache nodes have the same ring settings, so read them from the last node.
        let config = cluster.config(NodeId(cluster.size() - 1));
        Self { ring: HashRing::new(cluster, config, DATABASE) }
    }
}

impl Invariant<CacheClusterNode> for CorrectKeyPlacement {
    fn observe(&mut self, step: &Step<'_, CacheClusterNode>) -> Result<(), String> {
        for effect in step.effects {
            if let Effect::Send { to: Destination::One(to), message } = effect
                && let Message::Get(_, key)
                | Message::Fill(_, key, ..)
                | Message::Invalidate(_, key, _) = message
                && !self.ring.replicas(place(key)).contains(to)
            {
                let (node, replicas) = (step.node, self.ring.replicas(place(key)));
                return Err(format!(
                    "{node} treated {to} as a replica of {key:?}, but the replicas of \
                     that key are {}",
                    names(&replicas[..])
                ));
            }
        }
        Ok(())
    }
}

/// `cache_matches_database`: no running cache node holds a copy that differs from the database.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct CacheConvergence {
    rows: SortedMap<Key, Row>,
    copies: SortedMap<NodeId, Vec<(Key, Row)>>,
    since: Option<Time>,
}

impl CacheConvergence {
    /// Iterates over the cached rows that differ from the database.
    fn stale(&self) -> impl Iterator<Item = (NodeId, Key, Row)> {
        let copies = self
            .copies
            .iter()
            .flat_map(|(node, copies)| copies.iter().map(|(key, row)| (*node, *key, *row)));
        copies.filter(|(_, key, row)| self.rows.get(key).copied().unwrap_or_default() != *row)
    }

    fn update_since(&mut self, time: Time) {
        self.since = if self.stale().next().is_none() { self.since.or(Some(time)) } else { None };
    }
}

impl LivenessChecker<CacheClusterNode> for CacheConvergence {
    fn observe(&mut self, step: &Step<'_, CacheClusterNode>) {
        match step.state {
            Some(CacheClusterNode::Database(database)) => {
                if self.rows != database.rows {
                    self.rows.clone_from(&database.rows);
                } else if self.since.is_some() {
                    return;
                }
            }
            Some(CacheClusterNode::Node(node)) => {
                let copy = |(key, entry): (&Key, &Entry)| Some((*key, entry.row?));
                let copies = node.entries.iter().filter_map(copy);
                let known = self.copies.get(&step.node);
                if known.is_some_and(|known| copies.clone().eq(known.iter().copied())) {
                    return;
                }
                let known = self.copies.entry(step.node).or_default();
                known.clear();
                known.extend(copies);
                // Check only this node. The other nodes' caches matched the database before this step, and the step did
                // not change them.
                if self.since.is_some()
                    && known.iter().all(|(key, row)| self.rows.get(key) == Some(row))
                {
                    return;
                }
            }
            None => return,
        }
        self.update_since(step.time);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.copies.remove(&node);
        self.update_since(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let mut reasons =
            self.stale().map(|(node, key, row)| format!("{node} still caches {key:?} = {row:?}"));
        reasons.join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("stale entry")
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Effect;

    use super::super::Lease;
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, PUT, X, node, row};
    use super::*;
    use sim_protocol_parts::testing::{request, step};

    /// Returns a cache node that has just served `x` from its cache.
    fn serves(flaw: Option<Flaw>) -> Node {
        let mut node = node(1, flaw);
        node.deliver_message(2, Message::Get(request(9), X));
        node.deliver_message(2, Message::Fill(request(9), X, row(1, 7), Lease(1)));
        node.deliver_message(2, Message::Get(request(9), X));
        node
    }

    fn sends(message: Message) -> [Effect<CacheClusterNode>; 1] {
        [Effect::Send { to: Destination::Others, message }]
    }

    #[test]
    fn a_copy_is_served_only_if_the_database_had_it_and_nothing_newer_was_acknowledged() {
        let (database, node) = (node(0, None), serves(None));
        let mut check = NoUncommittedReads::default();
        let error = check
            .clone()
            .observe(&step(1, &node, &[]))
            .expect_err("the database never sent this row");
        assert_eq!(error, "n1 served x = 7 (version 1), which was never written to the database");
        let sent = sends(Message::Row(request(1), X, row(1, 7), Rc::default()));
        assert_eq!(check.observe(&step(0, &database, &sent)), Ok(()));
        assert_eq!(check.observe(&step(1, &node, &[])), Ok(()));

        let mut check = NoInvalidatedReads::default();
        assert_eq!(check.observe(&step(1, &node, &sends(Message::Ack(request(1), X, 1)))), Ok(()));
        assert_eq!(check.observe(&step(1, &node, &sends(Message::Ack(request(1), X, 2)))), Ok(()));
        let error =
            check.observe(&step(1, &node, &[])).expect_err("the served version was invalidated");
        assert_eq!(
            error,
            "n1 served version 1 of x after acknowledging that version 2 had replaced it"
        );
    }

    #[test]
    fn a_copy_is_served_for_its_time_to_live() {
        let (database, node) = (node(0, None), serves(None));
        let mut check = NoExpiredReads::default();
        let sent = sends(Message::Row(request(1), X, row(1, 7), Rc::default()));
        assert_eq!(check.observe(&step(0, &database, &sent)), Ok(()));
        assert_eq!(check.observe(&step(1, &node, &[])), Ok(()));
        let mut late = step(1, &*node, &[]);
        late.time = Time::from_nanos(1_100_000_000);
        assert!(
            check
                .observe(&late)
                .expect_err("the TTL has expired")
                .ends_with("after the database sent it")
        );
    }

    #[test]
    fn liveness_is_met_when_no_copy_differs_from_the_database() {
        let (mut database, node) = (node(0, None), serves(None));
        let liveness: &mut dyn LivenessChecker<CacheClusterNode> = &mut CacheConvergence::default();
        liveness.observe(&step(1, &node, &[]));
        assert_eq!(liveness.waiting_for(), "n1 still caches x = 7 (version 1)");
        database.deliver_message(1, Message::Write(request(1), PUT));
        liveness.observe(&step(0, &database, &[]));
        assert!(liveness.met_since().is_some());
    }
}
