//! Invariants of writes and stored copies. Each one examines only the keys that a step wrote.

use sim_core::check::Subscription;
use sim_protocol_parts::dots::{Dot, DotSet};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::LastObservedValues;

use crate::{
    ConsistencyLevel, DynamoNode, Record, ReplicaPlacement, Reply, Siblings, WriteMetadata,
};

/// Returns whether `step` is the node's first step since it started or restarted. Also records the node's incarnation
/// (restart count) for the next call.
fn has_just_started(
    incarnations: &mut LastObservedValues<Option<u32>>,
    step: &Step<'_, DynamoNode>,
) -> bool {
    incarnations.note(step.node.index(), Some(step.incarnation)) != Some(step.incarnation)
}

/// `acknowledged_writes_durable`: an acknowledged write stays on as many disks as its consistency level requires, until
/// its key moves to other nodes.
///
/// When a write is acknowledged, enough replicas must have it on disk. A node may drop a key only after the key's
/// replicas have stored every write in that node's copy. When a ring change completes, every write that was
/// acknowledged at `quorum` or `all` must be on a majority of the key's new replicas, unless quorums are sloppy.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct WriteDurability {
    disks: SortedMap<NodeId, DiskModel>,
    incarnations: LastObservedValues<Option<u32>>,
    /// For each client, the latest write to which a coordinator has assigned a version.
    assigned_versions: SortedMap<ClientId, (Key, WriteMetadata)>,
    /// The writes that were acknowledged at `quorum` or `all`.
    acknowledged: BTreeMap<Key, DotSet>,
    /// The assignment of keys to replicas in the newest ring that any node knows. The checker needs it because a node
    /// with an older ring may not know a key's current replicas.
    latest: Option<Rc<ReplicaPlacement>>,
}

/// A model of a node's disk, reconstructed from the node's effects.
#[derive(Clone, Default, Hash, Debug)]
struct DiskModel {
    durable: BTreeMap<Key, Rc<Siblings>>,
    /// Copies that have been written but not yet flushed.
    buffered: Vec<(Key, Rc<Siblings>)>,
}

impl WriteDurability {
    fn has_stored(&self, node: NodeId, key: Key, seen: &DotSet) -> bool {
        let copy = self.disks.get(&node).and_then(|disk| disk.durable.get(&key));
        copy.is_some_and(|copy| copy.seen().covers(seen))
    }

    /// Returns whether the writes in `seen` are on the disks of enough replicas to satisfy `level`. With sloppy
    /// quorums, nodes that are not replicas of the key count too.
    fn is_sufficiently_stored(
        &self,
        placement: &ReplicaPlacement,
        level: ConsistencyLevel,
        key: Key,
        seen: &DotSet,
    ) -> bool {
        if placement.is_sloppy() {
            let holders =
                self.disks.keys().filter(|node| self.has_stored(**node, key, seen)).count();
            return placement.lists_of(key).all(|list| holders >= level.of(list.len()));
        }
        let mut lists = placement.lists_of(key).map(|list| {
            let replicas: NodeSet = list.iter().copied().collect();
            let holders = replicas.iter().filter(|node| self.has_stored(*node, key, seen)).count();
            holders >= level.of(list.len())
        });
        if level == ConsistencyLevel::One { lists.any(|held| held) } else { lists.all(|held| held) }
    }

    /// Returns the assignments of keys to replicas to check against: first the assignment used by the node that took
    /// `step`, and then the newest assignment known to any node.
    fn placements<'a>(
        &'a self,
        step: &Step<'a, DynamoNode>,
    ) -> impl Iterator<Item = &'a Rc<ReplicaPlacement>> {
        step.state.map(DynamoNode::placement).into_iter().chain(&self.latest)
    }

    /// Returns whether every replica of `key` has the writes in `seen` on disk. Several versions of the ring may be in
    /// use, and it is enough for this to hold for one of them.
    fn is_handed_over(&self, step: &Step<'_, DynamoNode>, key: Key, seen: &DotSet) -> bool {
        let mut lists = self.placements(step).flat_map(|placement| placement.lists_of(key));
        lists.any(|list| list.iter().all(|node| self.has_stored(*node, key, seen)))
    }

    /// Replaces the model of a node's disk with the copies that the node has recovered from it.
    fn recover(&mut self, node: NodeId, durable: BTreeMap<Key, Rc<Siblings>>) {
        let before = self.disks.insert(node, DiskModel { durable, buffered: Vec::new() });
        for (key, copy) in before.into_iter().flat_map(|disk| disk.durable) {
            // The next ring change is not to blame for synced data that a disk has lost.
            if !self.has_stored(node, key, copy.seen()) {
                self.acknowledged.remove(&key);
            }
        }
    }

    /// Checks that any quorum read on a new ring would find every acknowledged write.
    fn check_new_ring(&self, ring: &ReplicaPlacement) -> Result<(), String> {
        if ring.is_sloppy() || ring.membership().next.is_some() {
            return Ok(());
        }
        for (&key, writes) in &self.acknowledged {
            let is_held = |seen: &DotSet| {
                self.is_sufficiently_stored(ring, ConsistencyLevel::Quorum, key, seen)
            };
            // One majority usually has all writes, but each write may have a different one.
            if !is_held(writes)
                && let Some(dot) = writes.iter().find(|dot| !is_held(&[*dot].into_iter().collect()))
            {
                return Err(format!(
                    "the ring of epoch {} took effect before a majority of its replicas had \
                     stored the acknowledged version {dot:?} of {key:?}",
                    ring.epoch()
                ));
            }
        }
        Ok(())
    }
}

impl Invariant<DynamoNode> for WriteDurability {
    fn observe(&mut self, step: &Step<'_, DynamoNode>) -> Result<(), String> {
        let node = step.node;
        let mut new_ring = None;
        if let Some(state) = step.state {
            if has_just_started(&mut self.incarnations, step) {
                self.recover(node, state.copies().clone());
            }
            let placement = state.placement();
            if self.latest.as_ref().is_none_or(|latest| latest.epoch() < placement.epoch()) {
                self.latest = Some(placement.clone());
                new_ring = Some(placement);
            }
        }
        // If a crash interrupted the step, the node's state is not available, so we cannot tell which ring the node was
        // using.
        let knows_the_ring = step.state.is_some();
        for effect in step.effects {
            match effect {
                Effect::Write { record: Record::Copy { key, copy, write } } => {
                    self.disks.entry(node).or_default().buffered.push((*key, copy.clone()));
                    self.assigned_versions
                        .extend(write.iter().map(|write| (write.id.client, (*key, write.clone()))));
                }
                Effect::Write { record: Record::Dropped(key) } => {
                    let dropped = self.disks.entry(node).or_default().durable.remove(key);
                    let Some(copy) = dropped else { continue };
                    if knows_the_ring && !self.is_handed_over(step, *key, copy.seen()) {
                        return Err(format!(
                            "{node} discarded {key:?} = {copy:?} before all replicas had stored it"
                        ));
                    }
                }
                Effect::Flush => {
                    let disk = self.disks.entry(node).or_default();
                    disk.durable.extend(disk.buffered.drain(..));
                }
                Effect::Reply { request, reply: Reply::Written(dot) } => {
                    // Check only the first reply: a retry gets the same reply, even if the ring has changed since.
                    let Some((key, write)) = self.assigned_versions.remove(&request.client) else {
                        continue;
                    };
                    let seen = [*dot].into_iter().collect();
                    let is_held = self
                        .placements(step)
                        .any(|ring| self.is_sufficiently_stored(ring, write.level, key, &seen));
                    if knows_the_ring && write.id == *request && !is_held {
                        let level = write.level.name();
                        return Err(format!(
                            "{request} was acknowledged at consistency level `{level}`, but \
                             too few replicas stored version {dot:?} of {key:?}"
                        ));
                    }
                    if write.id == *request && write.level >= ConsistencyLevel::Quorum {
                        self.acknowledged.entry(key).or_default().insert(*dot);
                    }
                }
                _ => {}
            }
        }
        new_ring.map_or(Ok(()), |ring| self.check_new_ring(ring))
    }
}

/// `versions_never_regress`: no replica replaces its copy of a key with one that reflects fewer
/// writes.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MonotonicReplicaState {
    copies: BTreeMap<(NodeId, Key), (u32, Rc<Siblings>)>,
}

impl Invariant<DynamoNode> for MonotonicReplicaState {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, DynamoNode>) -> Result<(), String> {
        let (node, incarnation) = (step.node, step.incarnation);
        for record in step.records() {
            match record {
                Record::Copy { key, copy, .. } => {
                    let before = self.copies.insert((node, *key), (incarnation, copy.clone()));
                    // Do not compare with a copy from before a restart, because a crash may legitimately lose a copy
                    // that had not been flushed.
                    let before = before.filter(|(earlier, _)| *earlier == incarnation);
                    if let Some((_, before)) = before
                        && !copy.seen().covers(before.seen())
                    {
                        return Err(format!(
                            "{node} lost writes when it changed its copy of {key:?} from \
                             `{before:?}` to `{copy:?}`"
                        ));
                    }
                }
                Record::Dropped(key) => drop(self.copies.remove(&(node, *key))),
                Record::Ring { .. } => {}
            }
        }
        Ok(())
    }
}

/// `no_lost_updates`: a value disappears only when a client that has seen it overwrites it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoLostUpdates {
    keys: BTreeMap<Key, KeyHistory>,
    incarnations: LastObservedValues<Option<u32>>,
}

/// The write history of one key.
#[derive(Clone, Default, Hash, Debug)]
struct KeyHistory {
    /// The writes that were legitimately overwritten, meaning that the overwriting client had already seen them.
    replaced: DotSet,
    /// The writes whose values have not been overwritten.
    live: SortedSet<Dot>,
    /// The request that produced each version. A node that has lost its disk may reuse a version.
    written: BTreeMap<Dot, RequestId>,
}

impl KeyHistory {
    fn note(&mut self, write: &WriteMetadata, copy: &Siblings) {
        self.replaced.join(&write.over);
        self.live.retain(|dot| !self.replaced.contains(*dot));
        let is_value = copy.values().contains_key(&write.dot);
        let before = self.written.insert(write.dot, write.id);
        // If a different request reuses a version, treat it as a new write. A client that overwrote the earlier value
        // with that version has not seen the new value.
        let is_second = before.is_some_and(|before| before != write.id);
        let is_first = before.is_none() && !self.replaced.contains(write.dot);
        if is_value && (is_second || is_first) {
            self.live.insert(write.dot);
        }
    }
}

impl Invariant<DynamoNode> for NoLostUpdates {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, DynamoNode>) -> Result<(), String> {
        if let Some(state) = step.state
            && has_just_started(&mut self.incarnations, step)
        {
            // After a restart, record the writes that the node recovered. The checker may not have seen them all,
            // because a write can reach the disk even if a crash interrupts the step that made it.
            for (key, write, copy) in state.open_writes() {
                self.keys.entry(key).or_default().note(write, copy);
            }
        }
        for record in step.records() {
            let Record::Copy { key, copy, write } = record else { continue };
            let history = self.keys.entry(*key).or_default();
            if let Some(write) = write {
                history.note(write, copy);
            }
            let is_lost =
                |dot: &&Dot| copy.seen().contains(**dot) && !copy.values().contains_key(*dot);
            if let Some(dot) = history.live.iter().find(is_lost) {
                let node = step.node;
                return Err(format!(
                    "{node} lost write {dot:?} to {key:?}, although no later write \
                     had superseded it"
                ));
            }
        }
        Ok(())
    }
}

/// `one_version_per_write`: no two writes of a key have the same version, and a retried write keeps
/// its version.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct UniqueWriteVersions {
    writes: BTreeMap<(Key, Dot), RequestId>,
    versions: BTreeMap<RequestId, Dot>,
}

impl Invariant<DynamoNode> for UniqueWriteVersions {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, DynamoNode>) -> Result<(), String> {
        for record in step.records() {
            let Record::Copy { key, write: Some(WriteMetadata { id, dot, .. }), .. } = record
            else {
                continue;
            };
            let first = *self.writes.entry((*key, *dot)).or_insert(*id);
            if first != *id {
                return Err(format!(
                    "{id} wrote {key:?} with version {dot:?}, which was already used by {first}"
                ));
            }
            let version = *self.versions.entry(*id).or_insert(*dot);
            if version != *dot {
                return Err(format!(
                    "{id} wrote {key:?} twice, as versions {version:?} and {dot:?}"
                ));
            }
        }
        Ok(())
    }
}
