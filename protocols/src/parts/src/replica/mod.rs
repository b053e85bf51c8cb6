//! Code shared by the leader-based log replication protocols. It provides their liveness properties and tracks the
//! requests that a leader has yet to answer.

pub mod aspects;
mod awaited;
mod liveness;

use crate::prelude::*;
use crate::rows::grow_to;

pub use self::awaited::RequestsAwaitingReply;
pub use self::liveness::{LogConvergence, StableLeader};

/// A log replica's state, as needed by the shared liveness checks.
pub trait Replica: Protocol {
    /// A term, ballot or epoch. It identifies a period of leadership, and increases over time.
    type Reign: Copy + Ord + 'static;

    /// Returns the latest term or ballot that this replica knows.
    fn reign(&self) -> Self::Reign;

    /// Returns whether this replica considers itself the leader.
    fn is_leader(&self) -> bool;

    /// Returns a summary of this replica's log.
    fn held(&self) -> LogSummary;

    /// Returns the log index at which the current membership took effect, or zero if the membership is fixed.
    fn members_since(&self) -> u64 {
        0
    }

    /// Returns the current cluster members, or `None` if all nodes are members. This is called rarely, and only on
    /// leaders.
    fn members(&self) -> Option<NodeSet> {
        None
    }

    /// Returns whether this leader must append a client's request before the replicas can converge.
    /// This is called rarely, and only on leaders.
    fn needs_new_entry(&self) -> bool {
        false
    }
}

/// A summary of a log.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct LogSummary {
    /// A hash of all entries.
    pub digest: u64,
    /// The number of entries known to be committed.
    pub committed: u64,
    /// The index of the last entry.
    pub last: u64,
}

/// The last value that a checker observed for each process or node.
///
/// Checkers run after every step, but most steps change nothing that they look at. A checker can call
/// [`is_last`](Self::is_last) to return early in that case, and keep its full check in a separate function.
#[derive(Clone, Hash, Debug)]
pub struct LastObservedValues<T>(pub Vec<T>);

impl<T> Default for LastObservedValues<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: Copy + Default + PartialEq> LastObservedValues<T> {
    /// Returns whether the value `now` equals the value last recorded in `row`.
    #[inline]
    pub fn is_last(&self, row: usize, now: T) -> bool {
        self.0.get(row).is_some_and(|last| *last == now)
    }

    /// Returns a mutable reference to the last observation in `row`, if the row exists.
    #[inline]
    pub fn get_mut(&mut self, row: usize) -> Option<&mut T> {
        self.0.get_mut(row)
    }

    /// Records a new observation and returns the previous one.
    pub fn note(&mut self, row: usize, now: T) -> T {
        std::mem::replace(self.row(row), now)
    }
}

impl<T: Clone + Default> LastObservedValues<T> {
    /// Returns the last observation in `row`, inserting the default if there is none.
    pub fn row(&mut self, row: usize) -> &mut T {
        grow_to(&mut self.0, row)
    }
}
