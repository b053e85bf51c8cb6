//! Version storage and garbage collection.

use sim_protocol_parts::prelude::*;

use super::wire::{Commit, Timestamp, Value};
use super::{Config, rules};

/// A node's store of the committed versions of every key.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct VersionStore {
    /// The versions of each key, oldest first. A version without a value is a tombstone.
    pub(super) keys: SortedMap<Key, Vec<(Timestamp, Value)>>,
    /// The keys that the garbage collector needs to visit, because they have more than one version or a tombstone.
    garbage: SortedSet<Key>,
    /// The timestamp of the last installed commit.
    pub(super) latest: Timestamp,
    /// The timestamp of the oldest snapshot that can still be read. Older snapshots have been garbage collected.
    horizon: Timestamp,
}

/// The state of a key in a snapshot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum VersionLookup {
    /// The key's value in the snapshot, or `None` if it was absent.
    Visible(Value),
    /// The snapshot has been garbage collected.
    Collected,
}

impl VersionStore {
    /// Returns the timestamp of the last installed commit.
    #[must_use]
    pub const fn latest(&self) -> Timestamp {
        self.latest
    }

    /// Returns the oldest snapshot that can be read.
    #[must_use]
    pub const fn horizon(&self) -> Timestamp {
        self.horizon
    }

    /// Returns whether there are versions or tombstones that only older snapshots need.
    #[must_use]
    pub fn has_garbage(&self) -> bool {
        // Scan all keys instead of relying only on `garbage`. That index is maintained by the garbage collector, so a
        // bug in the collector could leave it incomplete.
        let is_garbage =
            |versions: &Vec<(Timestamp, Value)>| !matches!(versions[..], [(_, Some(_))]);
        !self.garbage.is_empty() || self.keys.values().any(is_garbage)
    }

    /// Like [`has_garbage`](Self::has_garbage), but the `retained` snapshots before the latest must stay readable too.
    pub(super) fn has_garbage_beyond(&self, retained: u64) -> bool {
        if retained == 0 {
            return self.has_garbage();
        }
        let oldest = Timestamp(self.latest.0.saturating_sub(retained));
        self.keys.values().any(|versions| match versions[..] {
            [(written, None)] | [_, (written, _), ..] => written <= oldest,
            _ => false,
        })
    }

    /// Returns the timestamp of the last write to `key`, or zero if it has no versions.
    pub(super) fn last_write(&self, key: Key) -> Timestamp {
        self.keys.get(&key).and_then(|versions| versions.last()).map_or(Timestamp(0), |(at, _)| *at)
    }

    /// Reads the last value that was committed to `key` at or before `at`.
    pub(super) fn read(&self, key: Key, at: Timestamp) -> VersionLookup {
        if at < self.horizon {
            return VersionLookup::Collected;
        }
        let versions = self.keys.get(&key).map_or(&[][..], Vec::as_slice);
        VersionLookup::Visible(
            versions.iter().rfind(|(written, _)| *written <= at).and_then(|(_, value)| *value),
        )
    }

    /// Installs the writes of a commit.
    pub(super) fn install(&mut self, commit: &Commit, config: &Config) {
        self.latest = commit.at;
        for (key, value) in &*commit.writes {
            let versions = self.keys.entry(*key).or_default();
            rules::add(versions, commit.at, *value, config);
            if versions.len() > 1 || value.is_none() {
                self.garbage.insert(*key);
            }
        }
    }

    /// Drops the versions that no snapshot at or after `horizon` can see.
    pub(super) fn collect(&mut self, horizon: Timestamp, config: &Config) {
        if horizon <= self.horizon {
            return;
        }
        self.horizon = horizon;
        let Self { keys, garbage, .. } = self;
        garbage.retain(|key| {
            let Some(versions) = keys.get_mut(key) else { return false };
            rules::drop_invisible(versions, horizon, config);
            if rules::is_tombstone_obsolete(versions, horizon, config) {
                keys.remove(key);
                return false;
            }
            versions.len() > 1 || versions.iter().any(|(_, value)| value.is_none())
        });
    }
}
