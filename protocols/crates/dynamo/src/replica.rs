//! A node's role as a replica. It merges the values that it receives for a key into its local copy, and rejects
//! requests from coordinators whose view of the ring is out of date.

use sim_protocol_parts::prelude::*;

use super::rules::merged;
use super::wire::{Message, Record};
use super::{DynamoNode, Siblings};

impl DynamoNode {
    /// Returns the local copy of `key`, or an empty copy if there is none.
    pub(super) fn copy_of(&self, key: Key) -> Rc<Siblings> {
        self.copies.get(&key).cloned().unwrap_or_default()
    }

    /// Sends the local copy of `key` to a coordinator.
    pub(super) fn on_read(
        &self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: RequestId,
        epoch: u64,
        key: Key,
    ) {
        if !self.refuses(cx, from, epoch) {
            cx.send(from, Message::Value { id, epoch, copy: self.copy_of(key) });
        }
    }

    /// Handles a coordinator's write request by storing the value and sending an acknowledgement.
    pub(super) fn on_write(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: RequestId,
        epoch: u64,
        key: Key,
        copy: &Rc<Siblings>,
    ) {
        if !self.refuses(cx, from, epoch) {
            if self.merge_copy(cx, key, copy) {
                self.sync(cx);
            }
            cx.send(from, Message::Written { id, epoch: self.placement.epoch() });
        }
    }

    /// Returns whether a request must be rejected because the coordinator's ring epoch is out of date. If so, also
    /// sends the current ring to the coordinator.
    fn refuses(&self, cx: &mut Context<Self>, from: NodeId, epoch: u64) -> bool {
        let is_behind = self.is_behind(epoch);
        if is_behind {
            cx.reached("stale_ring_rejected");
            cx.send(from, Message::Ring(self.placement.clone()));
        }
        is_behind
    }

    /// Merges `theirs` into the local copy. Returns whether the copy changed, in which case the caller must flush.
    pub(super) fn merge_copy(
        &mut self,
        cx: &mut Context<Self>,
        key: Key,
        theirs: &Rc<Siblings>,
    ) -> bool {
        let ours = self.copy_of(key);
        let copy = merged(&ours, theirs, self.config.flaw);
        let has_changed = copy != ours;
        if has_changed {
            cx.write(Record::Copy { key, copy: copy.clone(), write: None });
            self.store(key, copy);
        }
        has_changed
    }

    pub(super) fn insert(&mut self, key: Key, copy: Rc<Siblings>) {
        if !self.placement.is_replica(self.me, key) {
            self.pending_handoffs.insert(key, NodeSet::new());
        }
        let before = self.copies.insert(key, copy.clone());
        self.digests.change(self.me, &self.placement, key, before.as_ref(), Some(&copy));
    }

    /// Drops the copy of a key.
    pub(super) fn drop_copy(&mut self, cx: &mut Context<Self>, key: Key) {
        cx.write(Record::Dropped(key));
        self.pending_handoffs.remove(&key);
        let before = self.copies.remove(&key);
        self.digests.change(self.me, &self.placement, key, before.as_ref(), None);
    }
}
