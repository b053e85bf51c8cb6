//! Tracks blocked nodes, for liveness properties of the form "no node waits forever".

use crate::prelude::*;

/// Tracks which nodes are blocked and what each is waiting for. While no node is blocked, it also records how long that
/// has been the case.
#[derive(Clone, Hash, Debug)]
pub struct BlockedNodeTracker<W> {
    nodes: SortedMap<NodeId, W>,
    since: Option<Time>,
}

impl<W> Default for BlockedNodeTracker<W> {
    fn default() -> Self {
        Self { nodes: SortedMap::new(), since: None }
    }
}

impl<W> BlockedNodeTracker<W> {
    /// Records what `node` is waiting for. `None` means that it is not waiting.
    pub fn see(&mut self, time: Time, node: NodeId, awaited: Option<W>) {
        match awaited {
            Some(awaited) => drop(self.nodes.insert(node, awaited)),
            None => drop(self.nodes.remove(&node)),
        }
        self.since = self.nodes.is_empty().then(|| self.since.unwrap_or(time));
    }

    /// Records that `node` has crashed and is therefore no longer waiting.
    pub fn lose(&mut self, time: Time, node: NodeId) {
        self.see(time, node, None);
    }

    /// Returns the start of the current period in which no node has been waiting. Returns `None` if a node is waiting
    /// now, or if no node has been observed yet.
    pub const fn nobody_since(&self) -> Option<Time> {
        self.since
    }

    /// Iterates over the waiting nodes and what each is waiting for.
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, &W)> {
        self.nodes.iter().map(|(node, awaited)| (*node, awaited))
    }
}
