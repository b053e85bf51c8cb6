//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::dots::{Dot, DotSet};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::HashRing;

use super::wire::{Message, Reply, SiblingsByKey};
use super::{Config, ConsistencyLevel, DynamoNode, Flaw, Membership, Siblings};

/// Returns how many virtual nodes a member gets on the ring. The number is rounded up so that every member owns some
/// keys.
pub(super) fn virtual_nodes_by_weight(thousandths: u64, flaw: Option<Flaw>) -> u64 {
    let places = thousandths.div_ceil(1_000);
    if flaw == Some(Flaw::VirtualNodesRoundedToZero) { thousandths / 1_000 } else { places }
}

/// Returns the salt for ring positions. All nodes must use the same salt to agree on each key's replicas.
pub(super) fn salt(me: NodeId, salt: u64, flaw: Option<Flaw>) -> u64 {
    if flaw != Some(Flaw::PerProcessHashSeed) {
        return salt;
    }
    // Bug: each node uses a different salt, as in languages that seed their string hashes per process.
    salt ^ u64::from(me.0 + 1)
}

/// Builds a ring. Positions have 64 bits, which makes collisions between nodes negligible.
pub(super) fn ring(places: impl Iterator<Item = (u64, NodeId)>, flaw: Option<Flaw>) -> HashRing {
    if flaw != Some(Flaw::RingPositionCollisions) {
        return places.collect();
    }
    let places: BTreeMap<u64, NodeId> = places.map(|(at, node)| (at >> 48 << 48, node)).collect();
    places.into_iter().collect()
}

/// Returns whether `node` can be added to a preference list. Replicas must be distinct, because two copies on one disk
/// would be lost together.
pub(super) fn is_new_replica(node: NodeId, list: &[NodeId], flaw: Option<Flaw>) -> bool {
    !list.contains(&node) || flaw == Some(Flaw::ReplicasShareServer)
}

/// Returns how many of `nodes` count towards the requested consistency level. Unless sloppy quorums are enabled, only
/// the key's replicas count, because later reads will not query any other node.
pub(super) fn counted(
    replicas: &[NodeId],
    nodes: &NodeSet,
    sloppy: bool,
    flaw: Option<Flaw>,
) -> usize {
    if !sloppy && flaw != Some(Flaw::HintsCountTowardsQuorum) {
        replicas.iter().filter(|node| nodes.contains(**node)).count()
    } else {
        nodes.len()
    }
}

/// Merges two copies of a key. Concurrent values are all kept, because neither writer had seen the other's value.
pub(super) fn merged(one: &Rc<Siblings>, other: &Rc<Siblings>, flaw: Option<Flaw>) -> Rc<Siblings> {
    let mut copy = Siblings::union(one, other);
    if flaw == Some(Flaw::LastWriteWins) && one != other {
        Rc::make_mut(&mut copy).keep_newest();
    }
    copy
}

/// Returns how many of the old replicas a new replica must fetch data from. It needs a majority, because any majority
/// together holds every write that a quorum acknowledged.
pub(super) fn needed_sources(old: &NodeSet, flaw: Option<Flaw>) -> usize {
    let majority = ConsistencyLevel::Quorum.of(old.len());
    if flaw == Some(Flaw::BootstrapsFromOneReplica) { 1 } else { majority }
}

impl Config {
    /// Returns how long a member may be unresponsive before it is removed from the ring. Removing it lets other nodes
    /// restore the replication of its keys.
    pub(super) fn failover_timeout(&self) -> Option<Duration> {
        self.failover_after.filter(|_| self.flaw != Some(Flaw::NeverFailsOver))
    }
}

/// Rules for coordinators.
impl DynamoNode {
    fn has_flaw(&self, flaw: Flaw) -> bool {
        self.config.flaw == Some(flaw)
    }

    /// Returns whether `id` repeats the client's latest request. A retry must not be executed again, because it could
    /// restore a value that has since been overwritten.
    pub(super) fn is_retry(&self, id: RequestId, latest: u32) -> bool {
        id.number == latest && !self.has_flaw(Flaw::RetryNotDeduplicated)
    }

    /// Reads `key` from its replicas, because the coordinator itself may not store the key.
    #[track_caller]
    pub(super) fn read(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
        level: ConsistencyLevel,
    ) {
        if !self.has_flaw(Flaw::NonReplicaServesReads) || self.placement.is_replica(self.me, key) {
            self.read_replicas(cx, id, key, level);
        } else {
            cx.reply(id, Reply::Values(self.copy_of(key)));
        }
    }

    /// Returns the set of earlier writes that a new write supersedes. These are the writes that the client had already
    /// seen.
    pub(super) fn replaced(&self, seen: DotSet) -> DotSet {
        if !self.has_flaw(Flaw::NoCausalContext) { seen } else { DotSet::default() }
    }

    /// Returns the version for a new write, which consists of a per-key counter and this node's ID. The ID is needed
    /// because other coordinators may use the same counter value. The counter keeps increasing even if this node has
    /// dropped the key.
    pub(super) fn next_version(&mut self, key: Key) -> Dot {
        let assigned_versions = self.assigned_versions.entry(key).or_insert(0);
        *assigned_versions += 1;
        let dot = Dot { by: self.me, number: *assigned_versions };
        let last = |by| self.copies.get(&key).map_or(0, |copy| copy.seen().up_to(by));
        match self.config.flaw {
            Some(Flaw::VersionsWithoutNodeId) => Dot { by: NodeId(0), number: last(NodeId(0)) + 1 },
            Some(Flaw::VersionCounterResets) => Dot { number: last(self.me) + 1, ..dot },
            _ => dot,
        }
    }

    /// Returns whether the coordinator can reply to the client. It must wait until enough nodes have stored the result
    /// that later reads will see it. A read at consistency level `one` does not have to wait, because it guarantees
    /// nothing about later reads.
    pub(super) fn may_reply(
        &self,
        key: Key,
        level: ConsistencyLevel,
        is_read: bool,
        holders: &NodeSet,
    ) -> bool {
        self.placement.suffice(level, key, holders)
            || is_read && level == ConsistencyLevel::One
            || is_read && self.has_flaw(Flaw::NoReadRepair)
            || self.has_flaw(Flaw::RepliesWithoutReplicating)
    }

    /// Returns the nodes to repair after a read. All stale nodes are repaired, so that no later read returns older
    /// data.
    pub(super) fn to_repair(&self, behind: NodeSet) -> NodeSet {
        if !self.has_flaw(Flaw::NoReadRepair) { behind } else { NodeSet::new() }
    }

    /// Returns the nodes that have been contacted so far for `key`. This includes the fallback nodes as well as the
    /// replicas, because a fallback node can also be unresponsive and need a fallback of its own.
    pub(super) fn contacted(&self, key: Key, substitutes: usize) -> NodeSet {
        let mut asked = self.placement.replicas(key);
        if !self.has_flaw(Flaw::TriesOnlyFirstFallback) {
            asked.extend(&self.placement.substitutes(key, substitutes));
        }
        asked
    }

    /// Abandons a timed-out write if an enabled bug calls for that, and returns whether the write was abandoned. A
    /// correct coordinator keeps retrying instead, because clients can already read the write from some replicas.
    #[track_caller]
    pub(super) fn abandon_write(
        &mut self,
        cx: &mut Context<Self>,
        id: RequestId,
        key: Key,
    ) -> bool {
        if !self.has_flaw(Flaw::RefusesAfterWriting) && !self.has_flaw(Flaw::RollbackDeletesKey) {
            return false;
        }
        if self.has_flaw(Flaw::RollbackDeletesKey) {
            // Bug: rolling back by deleting the key also destroys its previous value.
            self.drop_copy(cx, key);
        }
        self.open.remove(&id);
        cx.redirect(id, None);
        true
    }
}

/// Rules for replicas.
impl DynamoNode {
    /// Returns whether a coordinator in `epoch` must be rejected because it computes quorums from an outdated ring.
    pub(super) fn is_behind(&self, epoch: u64) -> bool {
        epoch < self.placement.epoch() && !self.has_flaw(Flaw::ServesOldRings)
    }

    /// Flushes written copies before they are acknowledged, so that a crash cannot lose them.
    #[track_caller]
    pub(super) fn sync(&self, cx: &mut Context<Self>) {
        if !self.has_flaw(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// Replaces the in-memory copy of `key`. A deleted key keeps its causal context as a tombstone; otherwise a stale
    /// replica would bring the deleted values back.
    pub(super) fn store(&mut self, key: Key, copy: Rc<Siblings>) {
        if !self.has_flaw(Flaw::NoTombstone) || !copy.values().is_empty() {
            self.insert(key, copy);
        } else {
            self.copies.remove(&key);
        }
    }

    /// Hands off a batch of keys to one of their replicas. This node must keep its own copies until the replica
    /// acknowledges them.
    #[track_caller]
    pub(super) fn send_handoff(
        &mut self,
        cx: &mut Context<Self>,
        node: NodeId,
        batch: SiblingsByKey,
    ) {
        let batch = Rc::new(batch);
        cx.send(node, Message::Copies(batch.clone()));
        if self.has_flaw(Flaw::DropsHintBeforeAck) {
            batch.keys().for_each(|key| self.drop_copy(cx, *key));
        }
    }

    /// Returns whether a new ring takes effect immediately. Only the initial ring does; later rings must wait until
    /// their members have received their keys.
    pub(super) fn takes_effect_immediately(&self, now: &Membership) -> bool {
        now.members.is_empty() || self.has_flaw(Flaw::ServesBeforeHandoff)
    }
}
