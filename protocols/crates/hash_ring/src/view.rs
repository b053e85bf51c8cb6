//! Determines which keys a node serves, including during a ring change.

use std::sync::Arc;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::HashRing;

use super::flaw::Flaw;
use super::{Record, Ring, RingChange};

/// A node's view of the ring: the owner of each key, and the transfers that are not complete.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct RingView {
    me: NodeId,
    pub(super) change: RingChange,
    /// The virtual node positions of the old ring and of the new ring.
    tables: [Arc<HashRing>; 2],
    /// The nodes from which this node is still waiting to receive keys.
    pub(super) awaited: NodeSet,
    /// The nodes that have failed permanently, and so will never transfer their keys.
    lost: NodeSet,
    pub(super) flaw: Option<Flaw>,
}

impl RingView {
    pub(super) fn new(me: NodeId, ring: Ring, flaw: Option<Flaw>) -> Self {
        let table = ring.table();
        let (tables, change) =
            ([table.clone(), table], RingChange { before: ring.clone(), now: ring });
        Self { me, change, tables, awaited: NodeSet::new(), lost: NodeSet::new(), flaw }
    }

    /// Returns the version number of the latest ring that this node knows.
    #[must_use]
    pub const fn ring(&self) -> u64 {
        self.change.now.number
    }

    /// Returns whether this node is a member of the ring.
    #[must_use]
    pub fn is_member(&self) -> bool {
        self.change.now.members.contains(self.me)
    }

    /// Returns the nodes from which this node is still waiting to receive keys.
    #[must_use]
    pub const fn awaited(&self) -> &NodeSet {
        &self.awaited
    }

    /// Applies a record recovered from disk.
    pub(super) fn restore(&mut self, record: &Record) {
        match record {
            Record::Ring(change) => match change.lost() {
                Some(lost) => drop(self.mark_failed(&lost)),
                None => drop(self.enter(change.clone())),
            },
            Record::Parcel { from, .. } => drop(self.receive(*from)),
            Record::Entry { .. } | Record::Received(_) => {}
        }
    }

    /// Switches to a new ring, and returns the nodes to which this node must transfer keys.
    pub(super) fn enter(&mut self, change: RingChange) -> NodeSet {
        let others = |ring: &Ring| -> NodeSet {
            ring.members.iter().filter(|node| *node != self.me).collect()
        };
        let is_in = |ring: &Ring| ring.members.contains(self.me);
        self.awaited = if is_in(&change.now) { others(&change.before) } else { NodeSet::new() };
        let unacknowledged =
            if is_in(&change.before) { others(&change.now) } else { NodeSet::new() };
        self.tables = [&change.before, &change.now].map(Ring::table);
        self.lost.clear();
        self.change = change;
        unacknowledged
    }

    /// Marks nodes as permanently failed. Returns whether any of them was not already marked.
    pub(super) fn mark_failed(&mut self, lost: &NodeSet) -> bool {
        let has_changed = lost.overlap(&self.lost) < lost.len();
        self.lost.extend(lost);
        for node in lost.iter() {
            self.awaited.remove(node);
        }
        has_changed
    }

    /// Records that the keys transferred by node `from` have arrived. Returns `false` if this node was not waiting for
    /// them.
    pub(super) fn receive(&mut self, from: NodeId) -> bool {
        self.awaited.remove(from)
    }

    /// Returns the node that owns `key` on the latest ring.
    #[must_use]
    pub fn owner(&self, key: Key) -> Option<NodeId> {
        self.owner_on(&self.change.now, &self.tables[1], key)
    }

    /// Returns whether this node serves requests for `key`. To do so, it must own the key and, if the key had a
    /// previous owner, must already have received the key's data.
    #[must_use]
    pub fn answers_for(&self, key: Key) -> bool {
        self.owner(key) == Some(self.me) && self.may_serve(key)
    }

    /// Returns whether `key` may still be waiting to be transferred from another node.
    pub(super) fn is_awaited(&self, key: Key) -> bool {
        let before = self.owner_on(&self.change.before, &self.tables[0], key);
        before.is_some_and(|before| match self.lost.contains(before) {
            // The previous owner has failed, possibly before it received the key itself. Any other node could therefore
            // still have the key, so wait for all outstanding transfers.
            true => !self.awaited.is_empty(),
            false => self.awaited.contains(before),
        })
    }
}
