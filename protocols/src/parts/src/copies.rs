//! The liveness property of leaderless replication: all replicas converge.

use std::fmt::Debug;

use sim_core::check::Subscription;

use crate::prelude::*;

/// A node that holds a replica of some data, where all replicas should eventually become equal. Implementations must
/// only modify the replica in steps that also write to disk.
pub trait ConvergentReplica: Protocol {
    /// The part of the state that is compared between replicas.
    type Copy: PartialEq + Debug + 'static;

    /// Returns this node's replica.
    fn copy(&self) -> Self::Copy;
}

/// Why `replicas_converge` is not checked in a run in which the replicas never had anything to converge on.
pub const NO_WRITE: &str = "no write changed a replica";

/// `replicas_converge`: all nodes that are up hold identical replicas.
#[derive(Clone, Hash, Debug, Described)]
pub struct ReplicaConvergence<C> {
    nodes: SortedMap<NodeId, C>,
    has_write: bool,
    since: Option<Time>,
}

impl<C> Default for ReplicaConvergence<C> {
    fn default() -> Self {
        Self { nodes: SortedMap::new(), has_write: false, since: None }
    }
}

impl<C: PartialEq> ReplicaConvergence<C> {
    fn reevaluate(&mut self, time: Time) {
        let mut nodes = self.nodes.values();
        let first = nodes.next();
        let same = first.is_some() && nodes.all(|copy| Some(copy) == first);
        self.since = if same { self.since.or(Some(time)) } else { None };
    }
}

impl<P: ConvergentReplica> LivenessChecker<P> for ReplicaConvergence<P::Copy> {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, P>) {
        let Some(state) = step.state else { return };
        if self.nodes.contains_key(&step.node) && step.records().next().is_none() {
            return;
        }
        let copy = state.copy();
        // Until the first write, all replicas are equal, so any of them shows a change.
        self.has_write = self.has_write || self.nodes.values().next().is_some_and(|it| *it != copy);
        self.nodes.insert(step.node, copy);
        self.reevaluate(step.time);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.nodes.remove(&node);
        self.reevaluate(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn missing_occasion(&self) -> Option<&'static str> {
        (!self.has_write).then_some(NO_WRITE)
    }

    fn waiting_for(&self) -> String {
        let mut descriptions =
            self.nodes.iter().map(|(node, copy)| format!("{node} stores {copy:?}"));
        descriptions.join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("replicas differ")
    }
}
