//! The replica: it merges the copies that it is sent with its own, and refuses coordinators that know only an older ring.

use sim_protocol_parts::prelude::*;

use super::rules::merged;
use super::wire::{Message, Record};
use super::{Dynamo, Siblings};

impl Dynamo {
    /// The copy of a key.
    pub(super) fn copy_of(&self, key: Key) -> Rc<Siblings> {
        self.copies.get(&key).cloned().unwrap_or_default()
    }

    /// Reports the copy of a key to a coordinator.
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

    /// Stores a copy for a coordinator, and acknowledges it.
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
            if self.take_in(cx, key, copy) {
                self.sync(cx);
            }
            cx.send(from, Message::Written { id, epoch: self.placement.epoch() });
        }
    }

    /// Whether a coordinator is behind. It is sent the present ring.
    fn refuses(&self, cx: &mut Context<Self>, from: NodeId, epoch: u64) -> bool {
        let is_behind = self.is_behind(epoch);
        if is_behind {
            cx.reached("behind");
            cx.send(from, Message::Ring(self.placement.clone()));
        }
        is_behind
    }

    /// Merges a copy with its own. Returns whether it brought news, which the caller has to sync.
    pub(super) fn take_in(
        &mut self,
        cx: &mut Context<Self>,
        key: Key,
        theirs: &Rc<Siblings>,
    ) -> bool {
        let ours = self.copy_of(key);
        let copy = merged(&ours, theirs, self.config.flaw);
        let is_news = copy != ours;
        if is_news {
            cx.write(Record::Copy { key, copy: copy.clone(), write: None });
            self.keep(key, copy);
        }
        is_news
    }

    pub(super) fn insert(&mut self, key: Key, copy: Rc<Siblings>) {
        if !self.placement.is_replica(self.me, key) {
            self.strays.insert(key, NodeSet::new());
        }
        let before = self.copies.insert(key, copy.clone());
        self.digests.change(self.me, &self.placement, key, before.as_ref(), Some(&copy));
    }

    /// Drops the copy of a key.
    pub(super) fn drop_copy(&mut self, cx: &mut Context<Self>, key: Key) {
        cx.write(Record::Dropped(key));
        self.strays.remove(&key);
        let before = self.copies.remove(&key);
        self.digests.change(self.me, &self.placement, key, before.as_ref(), None);
    }
}
