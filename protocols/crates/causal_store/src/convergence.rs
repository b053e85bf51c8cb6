//! An incremental version of [`ReplicaConvergence`](sim_protocol_parts::copies::ReplicaConvergence), which copies and
//! compares only the keys that a step wrote.

use sim_core::check::Subscription;
use sim_protocol_parts::copies::NO_WRITE;
use sim_protocol_parts::prelude::*;

use super::{CausalStore, Siblings};

/// `replicas_converge`: all nodes that are up hold identical replicas.
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct Convergence {
    nodes: SortedMap<NodeId, BTreeMap<Key, Siblings>>,
    /// The keys that may differ between nodes. A key is added when it is written, and removed once all nodes are seen
    /// to have the same value for it.
    unconfirmed: BTreeSet<Key>,
    has_write: bool,
    since: Option<Time>,
}

impl Convergence {
    fn update_since(&mut self, time: Time) {
        while let Some(key) = self.unconfirmed.last()
            && self.nodes.values().map(|copies| copies.get(key)).all_equal()
        {
            self.unconfirmed.pop_last();
        }
        let is_met = !self.nodes.is_empty() && self.unconfirmed.is_empty();
        self.since = if is_met { self.since.or(Some(time)) } else { None };
    }
}

impl LivenessChecker<CausalStore> for Convergence {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, CausalStore>) {
        let Some(state) = step.state else { return };
        self.has_write |= !state.copies.is_empty();
        match self.nodes.get_mut(&step.node) {
            Some(_) if step.records().next().is_none() => return,
            Some(copies) => {
                for key in step.records().map(|record| record.key) {
                    match state.copies.get(&key) {
                        Some(siblings) => copies.insert(key, siblings.clone()),
                        None => copies.remove(&key),
                    };
                    self.unconfirmed.insert(key);
                }
            }
            None => {
                // A node has just started, so every key must be compared again. It is enough to add this node's keys
                // and the keys of any one other node, because the other nodes agree on every key that is not already in
                // `unconfirmed`.
                let others = self.nodes.values().take(1).flat_map(BTreeMap::keys);
                self.unconfirmed.extend(others.chain(state.copies.keys()));
                self.nodes.insert(step.node, state.copies.clone());
            }
        }
        self.update_since(step.time);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.nodes.remove(&node);
        self.update_since(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn missing_occasion(&self) -> Option<&'static str> {
        (!self.has_write).then_some(NO_WRITE)
    }

    fn waiting_for(&self) -> String {
        self.nodes.iter().map(|(node, copies)| format!("{node} stores {copies:?}")).join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("replicas differ")
    }
}
