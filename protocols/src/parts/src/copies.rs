//! Goals of leaderless replication: all replicas converge.

use std::fmt::Debug;

use crate::prelude::*;

/// A node that holds a replica which is to become equal to all others. It changes only in steps
/// that write to the disk.
pub trait HasCopy: Protocol {
    /// The replicated state, as it is compared.
    type Copy: PartialEq + Debug + 'static;

    /// The replica of this node.
    fn copy(&self) -> Self::Copy;
}

/// `same_copies`: all nodes that are up hold identical replicas.
#[derive(Clone, Hash, Debug, Described)]
pub struct SameCopies<C> {
    nodes: BTreeMap<NodeId, C>,
    since: Option<Time>,
}

impl<C> Default for SameCopies<C> {
    fn default() -> Self {
        Self { nodes: BTreeMap::new(), since: None }
    }
}

impl<C: PartialEq> SameCopies<C> {
    fn look(&mut self, time: Time) {
        let mut nodes = self.nodes.values();
        let first = nodes.next();
        let same = first.is_some() && nodes.all(|copy| Some(copy) == first);
        self.since = if same { self.since.or(Some(time)) } else { None };
    }
}

impl<P: HasCopy> Goal<P> for SameCopies<P::Copy> {
    fn observe(&mut self, step: &Step<'_, P>) {
        let Some(state) = step.state else { return };
        if self.nodes.contains_key(&step.node) && step.records().next().is_none() {
            return;
        }
        self.nodes.insert(step.node, state.copy());
        self.look(step.time);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.nodes.remove(&node);
        self.look(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let mut told = self.nodes.iter().map(|(node, copy)| format!("{node} stores {copy:?}"));
        told.join("; ")
    }
}
