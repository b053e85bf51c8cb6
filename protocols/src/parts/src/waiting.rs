//! The nodes that are up and wait: a goal of many protocols is that no node waits for ever.

use crate::prelude::*;

/// The waiting nodes, each with the object that it waits for, and the time since which there are
/// none.
#[derive(Clone, Hash, Debug)]
pub struct Waiting<W> {
    nodes: BTreeMap<NodeId, W>,
    since: Option<Time>,
}

impl<W> Default for Waiting<W> {
    fn default() -> Self {
        Self { nodes: BTreeMap::new(), since: None }
    }
}

impl<W> Waiting<W> {
    /// Notes that a node waits for something, or no longer waits.
    pub fn see(&mut self, time: Time, node: NodeId, awaited: Option<W>) {
        match awaited {
            Some(awaited) => drop(self.nodes.insert(node, awaited)),
            None => drop(self.nodes.remove(&node)),
        }
        self.since = self.nodes.is_empty().then(|| self.since.unwrap_or(time));
    }

    /// Notes that a node crashed, and so no longer waits.
    pub fn lose(&mut self, time: Time, node: NodeId) {
        self.see(time, node, None);
    }

    /// The time since which no node waits; `None` while one does, or before a node was seen.
    pub const fn nobody_since(&self) -> Option<Time> {
        self.since
    }

    /// The waiting nodes, and the object that each waits for.
    pub fn nodes(&self) -> impl Iterator<Item = (NodeId, &W)> {
        self.nodes.iter().map(|(node, awaited)| (*node, awaited))
    }
}
