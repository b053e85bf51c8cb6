//! A node's local replica, which holds the newest known write for each item.

use sim_protocol_parts::prelude::*;

use super::Gossip;
use super::wire::{Copies, Digest, Item, Record, Version, VersionedValue};

/// A node's copy of an item, and when the node obtained it.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct LocalCopy {
    /// The value, with its version.
    pub stored: VersionedValue,
    /// When the node obtained this version, according to its own clock.
    pub since: Time,
}

/// Keeps the name that appears in the traces of earlier releases.
impl fmt::Debug for LocalCopy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Copy").field("stored", &self.stored).field("since", &self.since).finish()
    }
}

/// A node's copies, and the digest that it sends to peers.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Map {
    pub(super) copies: BTreeMap<Item, LocalCopy>,
    pub(super) digest: Rc<Digest>,
    /// The tombstones, in order of arrival.
    tombstones: VecDeque<(Time, Item, Version)>,
}

impl Map {
    fn set(&mut self, item: Item, copy: LocalCopy) {
        let before = self.copies.insert(item, copy);
        let VersionedValue { version, value } = copy.stored;
        let digest = Rc::make_mut(&mut self.digest);
        digest.versions.insert(item, (version, value.is_none()));
        digest.checksum ^=
            weight(item, before.map(|copy| copy.stored)) ^ weight(item, Some(copy.stored));
        if value.is_none() {
            self.tombstones.push_back((copy.since, item, version));
        }
    }

    /// Resets the age of every copy, because a restarted process does not know how long it was down.
    pub(super) fn reset_ages(&mut self, now: Time) {
        self.copies.values_mut().for_each(|copy| copy.since = now);
        self.tombstones.iter_mut().for_each(|(since, ..)| *since = now);
    }

    fn remove(&mut self, item: Item) {
        let before = self.copies.remove(&item);
        let digest = Rc::make_mut(&mut self.digest);
        digest.versions.remove(&item);
        digest.checksum ^= weight(item, before.map(|copy| copy.stored));
    }
}

/// Returns an item's contribution to the checksum. A tombstone contributes nothing, because a node without the key has
/// nothing to delete.
fn weight(item: Item, stored: Option<VersionedValue>) -> u64 {
    stored.filter(|stored| stored.value.is_some()).map_or(0, |stored| content(&(item, stored)))
}

impl Gossip {
    /// Stores and persists the copies that are newer than this node's, and returns the updated items.
    pub(super) fn merge(&mut self, cx: &mut Context<Self>, copies: &Copies) -> Vec<Item> {
        let mut news = Vec::new();
        for &(item, stored) in copies.iter() {
            let own = self.map.copies.get(&item).map(|copy| copy.stored);
            let is_outdated = |own: VersionedValue| {
                own.version != stored.version && !self.is_newer(stored.version, own.version)
            };
            if own.is_some_and(is_outdated) {
                cx.reached("outdated");
            }
            if !self.replaces(stored, own) {
                continue;
            }
            if own.is_some_and(|own| own.value.is_some()) && stored.value.is_none() {
                cx.reached("buried");
            }
            cx.write(Record { item, stored, written_for: None });
            self.keep(item, stored, cx.now());
            news.push(item);
        }
        if !news.is_empty() {
            cx.flush();
        }
        news
    }

    /// Applies a write to the in-memory state.
    pub(super) fn keep(&mut self, item: Item, stored: VersionedValue, since: Time) {
        self.clock = self.clock.max(stored.version.counter);
        self.note_member(item, stored.value);
        if stored.value.is_none() && !self.keeps_tombstones() {
            return self.map.remove(item);
        }
        self.map.set(item, LocalCopy { stored, since });
    }

    /// Drops the tombstones whose grace period has expired.
    pub(super) fn drop_tombstones(&mut self, cx: &mut Context<Self>) {
        while let Some(&(since, item, version)) = self.map.tombstones.front()
            && cx.now().since(since) >= self.config.grace
        {
            self.map.tombstones.pop_front();
            if self.map.copies.get(&item).is_some_and(|copy| self.is_over(version, copy.stored)) {
                cx.reached("tombstone_dropped");
                self.map.remove(item);
            }
        }
    }
}
