//! A node's local replica, which holds the newest known write for each item.

use sim_protocol_parts::prelude::*;

use super::GossipNode;
use super::wire::{Digest, ItemKey, Record, Version, VersionedItems, VersionedValue};

/// A node's copy of an item, and when the node obtained it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct LocalCopy {
    /// The value, with its version.
    pub stored: VersionedValue,
    /// When the node obtained this version, according to its own clock.
    pub since: Time,
}

/// A node's replica of the key-value map, together with a digest of its contents that is sent to peers for comparison.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct LocalReplica {
    pub(super) copies: BTreeMap<ItemKey, LocalCopy>,
    pub(super) digest: Rc<Digest>,
    /// The tombstones, in order of arrival.
    tombstones: VecDeque<(Time, ItemKey, Version)>,
}

impl LocalReplica {
    fn set(&mut self, item: ItemKey, copy: LocalCopy) {
        let before = self.copies.insert(item, copy);
        let VersionedValue { version, value } = copy.stored;
        let digest = Rc::make_mut(&mut self.digest);
        digest.versions.insert(item, (version, value.is_none()));
        digest.checksum ^= checksum_term(item, before.map(|copy| copy.stored))
            ^ checksum_term(item, Some(copy.stored));
        if value.is_none() {
            self.tombstones.push_back((copy.since, item, version));
        }
    }

    /// Marks every entry as received at `now`, so that each tombstone is kept for another full grace period. This is
    /// needed after a restart, because the process does not know how long it was down.
    pub(super) fn reset_ages(&mut self, now: Time) {
        self.copies.values_mut().for_each(|copy| copy.since = now);
        self.tombstones.iter_mut().for_each(|(since, ..)| *since = now);
    }

    fn remove(&mut self, item: ItemKey) {
        let before = self.copies.remove(&item);
        let digest = Rc::make_mut(&mut self.digest);
        digest.versions.remove(&item);
        digest.checksum ^= checksum_term(item, before.map(|copy| copy.stored));
    }
}

/// Returns an item's contribution to the checksum. A tombstone contributes zero, so that a deleted key and a missing
/// key compare as equal.
fn checksum_term(item: ItemKey, stored: Option<VersionedValue>) -> u64 {
    stored.filter(|stored| stored.value.is_some()).map_or(0, |stored| content(&(item, stored)))
}

impl GossipNode {
    /// Merges `copies` into the local replica, keeping and persisting each copy that is newer than the local version.
    /// Returns the items that were updated.
    pub(super) fn merge(
        &mut self,
        cx: &mut Context<Self>,
        copies: &VersionedItems,
    ) -> Vec<ItemKey> {
        let mut updated = Vec::new();
        for &(item, stored) in copies.iter() {
            let own = self.map.copies.get(&item).map(|copy| copy.stored);
            let is_outdated = |own: VersionedValue| {
                own.version != stored.version && !self.is_newer(stored.version, own.version)
            };
            if own.is_some_and(is_outdated) {
                cx.reached("stale_update");
            }
            if !self.replaces(stored, own) {
                continue;
            }
            if own.is_some_and(|own| own.value.is_some()) && stored.value.is_none() {
                cx.reached("deletion_received");
            }
            cx.write(Record { item, stored, written_for: None });
            self.apply(item, stored, cx.now());
            updated.push(item);
        }
        if !updated.is_empty() {
            cx.flush();
        }
        updated
    }

    /// Applies a write to the in-memory state.
    pub(super) fn apply(&mut self, item: ItemKey, stored: VersionedValue, since: Time) {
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
            && cx.now().since(since) >= self.config.tombstone_ttl
        {
            self.map.tombstones.pop_front();
            if self
                .map
                .copies
                .get(&item)
                .is_some_and(|copy| self.should_drop_tombstone(version, copy.stored))
            {
                cx.reached("tombstone_dropped");
                self.map.remove(item);
            }
        }
    }
}
