//! The versions of a key.

use std::num::NonZeroUsize;

use super::wire::Timestamp;
use sim_protocol_parts::transactions::List;

/// The most recent versions of a key, oldest first.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct VersionHistory {
    kept: Vec<Version>,
    /// Whether any older versions have been discarded.
    has_discarded: bool,
}

/// A value that a transaction wrote to a key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Version {
    /// The writer's start timestamp.
    pub(super) start: Timestamp,
    /// The writer's commit timestamp. The value is visible in snapshots taken at or after this timestamp.
    pub(super) end: Timestamp,
    pub(super) list: List,
}

/// The result of looking up a key in a snapshot.
pub(super) enum VersionLookup<'a> {
    /// The snapshot contains this version.
    Visible(&'a Version),
    /// The key had not been written yet.
    Unwritten,
    /// The version has been discarded.
    Forgotten,
}

impl VersionHistory {
    /// Adds a version, and discards the oldest if there are more than `keep`.
    pub(super) fn add(&mut self, version: Version, keep: NonZeroUsize) {
        let place = self.kept.partition_point(|other| other.end <= version.end);
        self.kept.insert(place, version);
        if self.kept.len() > keep.get() {
            self.kept.remove(0);
            self.has_discarded = true;
        }
    }

    /// Returns the most recently committed version, if there is one.
    pub(super) fn latest(&self) -> Option<&Version> {
        self.kept.last()
    }

    /// Looks up the most recent version that satisfies `is_visible`.
    pub(super) fn latest_matching(
        &self,
        is_visible: impl Fn(&Version) -> bool,
    ) -> VersionLookup<'_> {
        match self.kept.iter().rfind(|version| is_visible(version)) {
            Some(version) => VersionLookup::Visible(version),
            None if self.has_discarded => VersionLookup::Forgotten,
            None => VersionLookup::Unwritten,
        }
    }
}
