//! Liveness properties, which must hold once the faults have stopped.

use sim_protocol_parts::prelude::*;

use crate::{DynamoNode, Record, ReplicaPlacement, Siblings};

/// `fully_replicated`: all running replicas of a key have the same copy, and no other node has a copy.
///
/// After most steps, only the keys that were written are checked again. All keys are checked when the ring changes, or
/// when a node crashes or restarts.
#[derive(Clone, Default, Debug, Described)]
pub struct FullReplication {
    placement: Option<Rc<ReplicaPlacement>>,
    up: SortedMap<NodeId, u32>,
    copies: BTreeMap<Key, SortedMap<NodeId, Rc<Siblings>>>,
    /// The keys that are not correctly replicated, either because their replicas disagree, a replica lacks the key, or
    /// a node that is not a replica has it.
    misplaced: BTreeSet<Key>,
    since: Option<Time>,
}

impl FullReplication {
    fn is_replicated(&self, key: Key) -> bool {
        let (Some(placement), Some(copies)) = (&self.placement, self.copies.get(&key)) else {
            return true;
        };
        let first = copies.values().next();
        let replicas = placement.replicas(key);
        let up = replicas.iter().filter(|node| self.up.contains_key(node)).count();
        up == copies.len()
            && copies.iter().all(|(node, copy)| replicas.contains(*node) && Some(copy) == first)
    }

    fn check_key(&mut self, key: Key) {
        if self.is_replicated(key) {
            self.misplaced.remove(&key)
        } else {
            self.misplaced.insert(key)
        };
    }

    fn check_all_keys(&mut self) {
        let misplaced = self.copies.keys().copied().filter(|key| !self.is_replicated(*key));
        self.misplaced = misplaced.collect();
    }

    fn update_since(&mut self, time: Time) {
        let is_met = self.placement.is_some() && self.misplaced.is_empty();
        self.since = if is_met { self.since.or(Some(time)) } else { None };
    }

    fn remove_node(&mut self, node: NodeId) {
        self.up.remove(&node);
        self.copies.values_mut().for_each(|copies| drop(copies.remove(&node)));
        self.copies.retain(|_, copies| !copies.is_empty());
    }
}

impl LivenessChecker<DynamoNode> for FullReplication {
    fn observe(&mut self, step: &Step<'_, DynamoNode>) {
        let Some(state) = step.state else { return };
        let mut needs_full_check = false;
        if self.up.get(&step.node) != Some(&step.incarnation) {
            self.remove_node(step.node);
            self.up.insert(step.node, step.incarnation);
            for (&key, copy) in state.copies() {
                self.copies.entry(key).or_default().insert(step.node, copy.clone());
            }
            needs_full_check = true;
        }
        let (epoch, latest) = (state.placement().epoch(), self.placement.as_ref());
        if epoch > latest.map_or(0, |latest| latest.epoch()) {
            self.placement = Some(state.placement().clone());
            needs_full_check = true;
        }
        for record in step.records() {
            let key = match record {
                Record::Copy { key, copy, .. } => {
                    self.copies.entry(*key).or_default().insert(step.node, copy.clone());
                    *key
                }
                Record::Dropped(key) => {
                    let copies = self.copies.entry(*key).or_default();
                    copies.remove(&step.node);
                    *key
                }
                Record::Ring { .. } => continue,
            };
            if !needs_full_check {
                self.check_key(key);
            }
        }
        if needs_full_check {
            self.check_all_keys();
        }
        self.update_since(step.time);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.remove_node(node);
        self.check_all_keys();
        self.update_since(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let mut keys = self.misplaced.iter().take(3).map(|key| {
            let replicas = self.placement.as_ref().map(|placement| placement.replicas(*key));
            format!(
                "{key:?} belongs on {:?}, but its copies are {:?}",
                replicas.unwrap_or_default(),
                self.copies.get(key)
            )
        });
        keys.join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("misplaced key")
    }
}

/// `members_are_up`: every member of the ring is up, so each key has all of its replicas.
///
/// The property also requires that no membership change is in progress.
#[derive(Clone, Default, Debug, Described)]
pub struct NoDeadMembers {
    up: NodeSet,
    placement: Option<Rc<ReplicaPlacement>>,
    since: Option<Time>,
}

impl NoDeadMembers {
    fn down(&self) -> Option<NodeSet> {
        let membership = self.placement.as_ref()?.membership();
        let down = membership.members.keys().copied().filter(|node| !self.up.contains(*node));
        membership.next.is_none().then(|| down.collect())
    }

    fn update_since(&mut self, time: Time) {
        let is_met = self.down().is_some_and(|down| down.is_empty());
        self.since = if is_met { self.since.or(Some(time)) } else { None };
    }
}

impl LivenessChecker<DynamoNode> for NoDeadMembers {
    fn observe(&mut self, step: &Step<'_, DynamoNode>) {
        let Some(state) = step.state else { return };
        let epoch = self.placement.as_ref().map_or(0, |latest| latest.epoch());
        let is_later = state.placement().epoch() > epoch;
        if is_later {
            self.placement = Some(state.placement().clone());
        }
        if self.up.insert(step.node) || is_later {
            self.update_since(step.time);
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.up.remove(node);
        self.update_since(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let next = self.placement.as_ref().and_then(|latest| latest.membership().next.as_ref());
        match (self.down(), next) {
            (Some(down), _) => format!("the ring still includes nodes that are down: {down:?}"),
            (None, Some(next)) => {
                format!("the membership change to {:?} has not finished", next.keys())
            }
            (None, None) => "no node has a ring".into(),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(match self.down() {
            Some(_) => "member down",
            None if self
                .placement
                .as_ref()
                .is_some_and(|latest| latest.membership().next.is_some()) =>
            {
                "unfinished change"
            }
            None => "no ring",
        })
    }
}
