//! The invariants of writes and copies. Each looks at the keys that a step has written, and at no others.

use sim_protocol_parts::dots::{Dot, Dots};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::place;

use crate::{Dynamo, Level, Placement, Record, Reply, Siblings, Write};

/// `acknowledged_is_held`: an acknowledged write stays on as many disks as its consistency level requires, until its
/// key moves to other nodes.
///
/// When a write is acknowledged, as many replicas as its level says have it on disk; and a node drops a key only when
/// its replicas have all that it knows.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AcknowledgedIsHeld {
    disks: BTreeMap<NodeId, Disk>,
    /// The latest write of each client that was given a version.
    given: BTreeMap<ClientId, (Key, Write)>,
    /// The placement of the latest epoch: a node that is behind may not know who holds a key now.
    latest: Option<Rc<Placement>>,
}

/// The disk of a node, as far as its steps show it.
#[derive(Clone, Default, Hash, Debug)]
struct Disk {
    incarnation: Option<u32>,
    durable: BTreeMap<Key, Rc<Siblings>>,
    /// Copies that are written, but not durable yet.
    buffered: Vec<(Key, Rc<Siblings>)>,
}

impl AcknowledgedIsHeld {
    fn has(&self, node: NodeId, key: Key, seen: &Dots) -> bool {
        let copy = self.disks.get(&node).and_then(|disk| disk.durable.get(&key));
        copy.is_some_and(|copy| copy.seen().covers(seen))
    }

    /// Whether as many replicas as a level says have these writes on disk, on each ring that a node knows. With `sloppy`
    /// any nodes will do.
    fn is_held(&self, placement: &Placement, level: Level, key: Key, seen: &Dots) -> bool {
        if placement.is_sloppy() {
            let holders = self.disks.keys().filter(|node| self.has(**node, key, seen)).count();
            return placement.lists(place(&key)).all(|list| holders >= level.of(list.len()));
        }
        let mut lists = placement.lists(place(&key)).map(|list| {
            let replicas: BTreeSet<NodeId> = list.iter().copied().collect();
            let holders = replicas.into_iter().filter(|node| self.has(*node, key, seen)).count();
            holders >= level.of(list.len())
        });
        if level == Level::One { lists.any(|held| held) } else { lists.all(|held| held) }
    }

    /// The placement that the node of a step knows, and the latest one.
    fn placements<'a>(
        &'a self,
        step: &Step<'a, Dynamo>,
    ) -> impl Iterator<Item = &'a Rc<Placement>> {
        step.state.map(Dynamo::placement).into_iter().chain(&self.latest)
    }

    /// Whether all replicas of a key on one of the rings have these writes on disk.
    fn is_handed_over(&self, step: &Step<'_, Dynamo>, key: Key, seen: &Dots) -> bool {
        let mut lists = self.placements(step).flat_map(|placement| placement.lists(place(&key)));
        lists.any(|list| list.iter().all(|node| self.has(*node, key, seen)))
    }
}

impl Invariant<Dynamo> for AcknowledgedIsHeld {
    fn observe(&mut self, step: &Step<'_, Dynamo>) -> Result<(), String> {
        let node = step.node;
        let disk = self.disks.entry(node).or_default();
        if let Some(state) = step.state {
            if disk.incarnation != Some(step.incarnation) {
                // The copies that the process found on its disk.
                let (incarnation, durable) = (Some(step.incarnation), state.copies().clone());
                *disk = Disk { incarnation, durable, buffered: Vec::new() };
            }
            let placement = state.placement();
            if self.latest.as_ref().is_none_or(|latest| latest.epoch() < placement.epoch()) {
                self.latest = Some(placement.clone());
            }
        }
        // A step that a crash interrupted has no state, so the ring by which the node decided is unknown.
        let knows_the_ring = step.state.is_some();
        for effect in step.effects {
            match effect {
                Effect::Write { record: Record::Copy { key, copy, write } } => {
                    self.disks.entry(node).or_default().buffered.push((*key, copy.clone()));
                    self.given.extend(write.iter().map(|it| (it.id.client, (*key, it.clone()))));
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
                    // A retry gets the same reply, when the ring may have changed.
                    let Some((key, write)) = self.given.remove(&request.client) else { continue };
                    let seen = [*dot].into_iter().collect();
                    let mut known = self.placements(step);
                    let is_held = known.any(|it| self.is_held(it, write.level, key, &seen));
                    if knows_the_ring && write.id == *request && !is_held {
                        let level = write.level.name();
                        return Err(format!(
                            "{request} was acknowledged at consistency level `{level}`, but \
                             too few replicas stored version {dot:?} of {key:?}"
                        ));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }
}

/// `nothing_is_forgotten`: no replica replaces its copy of a key with one that reflects fewer
/// writes.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NothingIsForgotten {
    copies: BTreeMap<(NodeId, Key), (u32, Rc<Siblings>)>,
}

impl Invariant<Dynamo> for NothingIsForgotten {
    fn observe(&mut self, step: &Step<'_, Dynamo>) -> Result<(), String> {
        let (node, incarnation) = (step.node, step.incarnation);
        for record in step.records() {
            match record {
                Record::Copy { key, copy, .. } => {
                    let before = self.copies.insert((node, *key), (incarnation, copy.clone()));
                    // A crash may undo a copy that was not synced yet.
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

/// `nothing_unseen_is_lost`: a value disappears only when a client that has seen it overwrites it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NothingUnseenIsLost {
    keys: BTreeMap<Key, KeyHistory>,
    incarnations: BTreeMap<NodeId, u32>,
}

/// The writes of a key.
#[derive(Clone, Default, Hash, Debug)]
struct KeyHistory {
    /// The writes that were replaced by clients which had seen them.
    replaced: Dots,
    /// The values that were not replaced.
    standing: BTreeSet<Dot>,
    /// The request of each write. A node that has lost its disk may use a dot twice.
    written: BTreeMap<Dot, RequestId>,
}

impl KeyHistory {
    fn note(&mut self, write: &Write, copy: &Siblings) {
        self.replaced.join(&write.over);
        self.standing.retain(|dot| !self.replaced.contains(*dot));
        let is_value = copy.values().contains_key(&write.dot);
        let before = self.written.insert(write.dot, write.id);
        // A client that replaced the first value of a dot had not seen the second one.
        let is_second = before.is_some_and(|before| before != write.id);
        let is_first = before.is_none() && !self.replaced.contains(write.dot);
        if is_value && (is_second || is_first) {
            self.standing.insert(write.dot);
        }
    }
}

impl Invariant<Dynamo> for NothingUnseenIsLost {
    fn observe(&mut self, step: &Step<'_, Dynamo>) -> Result<(), String> {
        if let Some(state) = step.state
            && self.incarnations.insert(step.node, step.incarnation) != Some(step.incarnation)
        {
            // The disk may have kept a write of a step that a crash interrupted.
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
            if let Some(dot) = history.standing.iter().find(is_lost) {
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
pub struct OneVersionPerWrite {
    writes: BTreeMap<(Key, Dot), RequestId>,
    versions: BTreeMap<RequestId, Dot>,
}

impl Invariant<Dynamo> for OneVersionPerWrite {
    fn observe(&mut self, step: &Step<'_, Dynamo>) -> Result<(), String> {
        for record in step.records() {
            let Record::Copy { key, write: Some(Write { id, dot, .. }), .. } = record else {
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
