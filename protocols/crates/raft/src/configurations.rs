//! Tracks the membership configurations in a log.
//!
//! A node always uses the last configuration in its log, whether or not that entry is committed. If the entry is
//! truncated, the node falls back to the previous configuration (Raft §6, dissertation §4.1).

use sim_protocol_parts::prelude::*;

use super::log::Index;
use super::members::MembershipConfig;

/// The sequence of membership configurations in a node's log, oldest first.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct MembershipHistory {
    /// The oldest known configuration, with the index at which it took effect.
    first: (Index, Rc<MembershipConfig>),
    /// The configurations that follow `first`, each with the index of its log entry.
    later: Vec<(Index, Rc<MembershipConfig>)>,
}

impl MembershipHistory {
    /// Starts with `members` as the initial configuration.
    pub(super) fn new(members: MembershipConfig) -> Self {
        Self { first: (Index(0), Rc::new(members)), later: Vec::new() }
    }

    /// Returns the current configuration and the index of the log entry that introduced it.
    #[must_use]
    pub fn latest(&self) -> (Index, &Rc<MembershipConfig>) {
        let (index, members) = self.later.last().unwrap_or(&self.first);
        (*index, members)
    }

    /// Returns the configuration that was in effect at log position `index`.
    #[must_use]
    pub fn at(&self, index: Index) -> &Rc<MembershipConfig> {
        &self.in_force(index).1
    }

    /// Iterates over the configuration in effect at index `committed` and all later configurations. Any of them could
    /// be the latest committed configuration, because the actual commit index may be higher than `committed`.
    pub(super) fn undecided(&self, committed: Index) -> impl Iterator<Item = &MembershipConfig> {
        let later = self.later.iter().filter(move |(at, _)| *at > committed);
        std::iter::once(self.at(committed)).chain(later.map(|(_, members)| members)).map(Rc::as_ref)
    }

    /// Returns the number of configuration entries in the log after `index`.
    #[must_use]
    pub fn after(&self, index: Index) -> usize {
        self.later.iter().rev().take_while(|(at, _)| *at > index).count()
    }

    /// Records a configuration entry, unless a snapshot already covers it.
    pub(super) fn append(&mut self, index: Index, members: Rc<MembershipConfig>) {
        if index > self.first.0 {
            self.later.push((index, members));
        }
    }

    /// Returns the configuration that was in effect at log position `index`, and the index of the entry that introduced
    /// it.
    pub(super) fn in_force(&self, index: Index) -> &(Index, Rc<MembershipConfig>) {
        let known = self.later.iter().rev().find(|(at, _)| *at <= index);
        known.unwrap_or(&self.first)
    }

    /// Discards the configurations at or before index `upto`, and replaces them with `first`, which comes from a
    /// snapshot.
    pub(super) fn begin_with(&mut self, first: (Index, Rc<MembershipConfig>), upto: Index) {
        self.first = first;
        self.later.retain(|(index, _)| *index > upto);
    }

    /// Removes the configurations at or after `from`. Returns whether there were any.
    pub(super) fn truncate(&mut self, from: Index) -> bool {
        let before = self.later.len();
        self.later.retain(|(index, _)| *index < from);
        self.later.len() < before
    }
}

#[cfg(test)]
mod tests {
    use sim_core::NodeId;

    use super::*;

    fn members(voters: u32) -> Rc<MembershipConfig> {
        Rc::new(MembershipConfig::new((0..voters).map(NodeId).collect()))
    }

    #[test]
    fn a_truncated_configuration_puts_the_one_before_it_in_force() {
        let mut known = MembershipHistory::new(MembershipConfig::clone(&members(1)));
        known.append(Index(3), members(2));
        known.append(Index(5), members(3));
        assert_eq!(known.latest(), (Index(5), &members(3)));
        let at = |index| known.at(Index(index)).voters().len();
        assert_eq!([0, 2, 3, 4, 5, 9].map(at), [1, 1, 2, 2, 3, 3]);
        assert_eq!([2, 3, 5].map(|index| known.after(Index(index))), [2, 1, 0]);
        assert!(!known.truncate(Index(6)));
        assert!(known.truncate(Index(4)));
        assert_eq!(known.latest(), (Index(3), &members(2)));
    }
}
