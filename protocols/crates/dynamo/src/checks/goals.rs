//! The goals of a replicated ring, once the faults are over.

use sim_protocol_parts::prelude::*;

use crate::{Dynamo, Placement, Record, Siblings};

/// `replicated`: all running replicas of a key have the same copy, and no other node has a copy.
///
/// A step changes the verdict on the keys that it writes. All keys are looked at only when the ring changes, or a node
/// crashes or restarts.
#[derive(Clone, Default, Debug, Described)]
pub struct Replicated {
    placement: Option<Rc<Placement>>,
    up: BTreeMap<NodeId, u32>,
    copies: BTreeMap<Key, BTreeMap<NodeId, Rc<Siblings>>>,
    /// The keys that are not where they should be.
    wrong: BTreeSet<Key>,
    since: Option<Time>,
}

impl Replicated {
    fn is_right(&self, key: Key) -> bool {
        let (Some(placement), Some(copies)) = (&self.placement, self.copies.get(&key)) else {
            return true;
        };
        let first = copies.values().next();
        let replicas = placement.replicas(key);
        let up = replicas.iter().filter(|node| self.up.contains_key(node)).count();
        up == copies.len()
            && copies.iter().all(|(node, copy)| replicas.contains(*node) && Some(copy) == first)
    }

    fn look(&mut self, key: Key) {
        if self.is_right(key) {
            self.wrong.remove(&key)
        } else {
            self.wrong.insert(key)
        };
    }

    fn look_at_all(&mut self) {
        let wrong = self.copies.keys().copied().filter(|key| !self.is_right(*key));
        self.wrong = wrong.collect();
    }

    fn note(&mut self, time: Time) {
        let is_met = self.placement.is_some() && self.wrong.is_empty();
        self.since = if is_met { self.since.or(Some(time)) } else { None };
    }

    fn lose(&mut self, node: NodeId) {
        self.up.remove(&node);
        self.copies.values_mut().for_each(|copies| drop(copies.remove(&node)));
        self.copies.retain(|_, copies| !copies.is_empty());
    }
}

impl Goal<Dynamo> for Replicated {
    fn observe(&mut self, step: &Step<'_, Dynamo>) {
        let Some(state) = step.state else { return };
        let mut is_other = false;
        if self.up.get(&step.node) != Some(&step.incarnation) {
            self.lose(step.node);
            self.up.insert(step.node, step.incarnation);
            for (&key, copy) in state.copies() {
                self.copies.entry(key).or_default().insert(step.node, copy.clone());
            }
            is_other = true;
        }
        let (epoch, latest) = (state.placement().epoch(), self.placement.as_ref());
        if epoch > latest.map_or(0, |latest| latest.epoch()) {
            self.placement = Some(state.placement().clone());
            is_other = true;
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
            if !is_other {
                self.look(key);
            }
        }
        if is_other {
            self.look_at_all();
        }
        self.note(step.time);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.lose(node);
        self.look_at_all();
        self.note(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let mut keys = self.wrong.iter().take(3).map(|key| {
            let replicas = self.placement.as_ref().map(|placement| placement.replicas(*key));
            format!(
                "{key:?} belongs on {:?}, but its copies are {:?}",
                replicas.unwrap_or_default(),
                self.copies.get(key)
            )
        });
        keys.join("; ")
    }
}

/// `members_are_up`: every member of the ring is up, so each key has all of its replicas.
///
/// No change of the ring may be under way either.
#[derive(Clone, Default, Debug, Described)]
pub struct MembersAreUp {
    up: NodeSet,
    placement: Option<Rc<Placement>>,
    since: Option<Time>,
}

impl MembersAreUp {
    fn down(&self) -> Option<NodeSet> {
        let membership = self.placement.as_ref()?.membership();
        let down = membership.members.keys().copied().filter(|node| !self.up.contains(*node));
        membership.next.is_none().then(|| down.collect())
    }

    fn note(&mut self, time: Time) {
        let is_met = self.down().is_some_and(|down| down.is_empty());
        self.since = if is_met { self.since.or(Some(time)) } else { None };
    }
}

impl Goal<Dynamo> for MembersAreUp {
    fn observe(&mut self, step: &Step<'_, Dynamo>) {
        let Some(state) = step.state else { return };
        let epoch = self.placement.as_ref().map_or(0, |latest| latest.epoch());
        let is_later = state.placement().epoch() > epoch;
        if is_later {
            self.placement = Some(state.placement().clone());
        }
        if self.up.insert(step.node) || is_later {
            self.note(step.time);
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.up.remove(node);
        self.note(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let next = self.placement.as_ref().and_then(|it| it.membership().next.as_ref());
        match (self.down(), next) {
            (Some(down), _) => format!("the ring still includes nodes that are down: {down:?}"),
            (None, Some(next)) => {
                format!("the membership change to {:?} has not finished", next.keys())
            }
            (None, None) => "no node has a ring".into(),
        }
    }
}
