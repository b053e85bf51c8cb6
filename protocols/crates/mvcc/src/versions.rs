//! The versions of the keys, and their garbage collection.

use sim_protocol_parts::prelude::*;

use super::wire::{Commit, Timestamp, Value};
use super::{Config, rules};

/// The committed versions that a node has.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Versions {
    /// The versions of each key, the oldest first. A deleted key has a version without a value, its tombstone.
    keys: BTreeMap<Key, Vec<(Timestamp, Value)>>,
    /// The keys with more than one version, or with a tombstone.
    garbage: BTreeSet<Key>,
    /// The last commit.
    pub(super) latest: Timestamp,
    /// The oldest snapshot that can be read.
    horizon: Timestamp,
}

/// The state of a key in a snapshot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Past {
    /// The key had this value, or none.
    Was(Value),
    /// The versions of that snapshot are collected.
    Collected,
}

impl Versions {
    /// The last commit that it has.
    #[must_use]
    pub const fn latest(&self) -> Timestamp {
        self.latest
    }

    /// The oldest snapshot that can be read.
    #[must_use]
    pub const fn horizon(&self) -> Timestamp {
        self.horizon
    }

    /// Whether it has versions or tombstones that only older snapshots need.
    #[must_use]
    pub fn has_garbage(&self) -> bool {
        // The keys themselves decide: `garbage` is the collector's own index, which may lack one.
        let is_garbage =
            |versions: &Vec<(Timestamp, Value)>| !matches!(versions[..], [(_, Some(_))]);
        !self.garbage.is_empty() || self.keys.values().any(is_garbage)
    }

    /// The last commit that wrote a key. Zero if its versions are collected.
    pub(super) fn last_write(&self, key: Key) -> Timestamp {
        self.keys.get(&key).and_then(|versions| versions.last()).map_or(Timestamp(0), |(at, _)| *at)
    }

    /// The value of a key in a snapshot: that of the last commit up to it.
    pub(super) fn read(&self, key: Key, at: Timestamp) -> Past {
        if at < self.horizon {
            return Past::Collected;
        }
        let versions = self.keys.get(&key).map_or(&[][..], Vec::as_slice);
        Past::Was(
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

    /// Drops the versions that no snapshot from this one on can see.
    pub(super) fn collect(&mut self, horizon: Timestamp, config: &Config) {
        if horizon <= self.horizon {
            return;
        }
        self.horizon = horizon;
        let Self { keys, garbage, .. } = self;
        garbage.retain(|key| {
            let Some(versions) = keys.get_mut(key) else { return false };
            rules::drop_unseen(versions, horizon, config);
            if rules::is_gone(versions, horizon, config) {
                keys.remove(key);
                return false;
            }
            versions.len() > 1 || versions.iter().any(|(_, value)| value.is_none())
        });
    }
}
