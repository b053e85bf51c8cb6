//! The versions of a key.

use std::num::NonZeroUsize;

use super::wire::Timestamp;
use sim_protocol_parts::transactions::List;

/// The last few versions of a key, the oldest first.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct Versions {
    kept: Vec<Version>,
    /// Whether there were older ones.
    is_cut: bool,
}

/// The list that a transaction wrote under a key.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Version {
    /// The start of that transaction.
    pub(super) start: Timestamp,
    /// Its end: the list is valid from then on.
    pub(super) end: Timestamp,
    pub(super) list: List,
}

/// The state of a key at a time.
pub(super) enum Past<'a> {
    /// It had this version.
    Was(&'a Version),
    /// It had not been written yet.
    Nothing,
    /// The version is no longer kept.
    Forgotten,
}

impl Versions {
    /// Adds a version, and keeps at most this many.
    pub(super) fn add(&mut self, version: Version, keep: NonZeroUsize) {
        let place = self.kept.partition_point(|other| other.end <= version.end);
        self.kept.insert(place, version);
        if self.kept.len() > keep.get() {
            self.kept.remove(0);
            self.is_cut = true;
        }
    }

    /// The last version.
    pub(super) fn latest(&self) -> Option<&Version> {
        self.kept.last()
    }

    /// The last version that matches.
    pub(super) fn last_of(&self, is_one: impl Fn(&Version) -> bool) -> Past<'_> {
        match self.kept.iter().rfind(|version| is_one(version)) {
            Some(version) => Past::Was(version),
            None if self.is_cut => Past::Forgotten,
            None => Past::Nothing,
        }
    }
}
