//! Parts of protocols that replicate one log under a leader: the requests that a leader has to
//! answer, and the goals that the cluster reaches once the faults are over.

mod awaited;
mod goals;

use crate::prelude::*;
use crate::rows::grow_to;

pub use self::awaited::Awaited;
pub use self::goals::{SameLog, StableLeader};

/// A replica of a log that may be the leader, as checks see it.
pub trait Replica: Protocol {
    /// A term or a ballot: it identifies one leadership, and later ones are greater.
    type Reign: Copy + Ord + 'static;

    /// The latest reign that it has heard of.
    fn reign(&self) -> Self::Reign;

    /// Whether it is the leader.
    fn is_leader(&self) -> bool;

    /// A summary of its log.
    fn held(&self) -> Held;

    /// The log entry since which the members are the present ones. Zero if all nodes are always
    /// members.
    fn members_since(&self) -> u64 {
        0
    }

    /// The members, if not all nodes are. Called only for leaders, and seldom.
    fn members(&self) -> Option<NodeSet> {
        None
    }
}

/// A summary of a log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Held {
    /// A hash of all entries.
    pub digest: u64,
    /// The number of entries known to be committed.
    pub committed: u64,
    /// The index of the last entry.
    pub last: u64,
}

/// The last observation of each seat, or of each node: one row each.
///
/// Every check runs after every step, and most steps change nothing that it depends on. So
/// `observe` first compares with the [last observation](Self::is_last), and the check itself is a
/// separate function.
#[derive(Clone, Hash, Debug)]
pub struct Seen<T>(pub Vec<T>);

impl<T> Default for Seen<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: Copy + Default + PartialEq> Seen<T> {
    /// Whether this equals the last observation, so that no new check is needed.
    #[inline]
    pub fn is_last(&self, row: usize, now: T) -> bool {
        self.0.get(row).is_some_and(|last| *last == now)
    }

    /// The last observation, which the caller replaces.
    #[inline]
    pub fn get_mut(&mut self, row: usize) -> Option<&mut T> {
        self.0.get_mut(row)
    }

    /// Replaces the last observation, and returns it.
    pub fn note(&mut self, row: usize, now: T) -> T {
        std::mem::replace(self.row(row), now)
    }
}

impl<T: Clone + Default> Seen<T> {
    /// The last observation of this row.
    pub fn row(&mut self, row: usize) -> &mut T {
        grow_to(&mut self.0, row)
    }
}
