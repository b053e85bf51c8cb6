//! A last-writer-wins register (LWW-register).

use sim_protocol_parts::prelude::*;

use super::{Flaw, rules};

/// The unique timestamp of a write.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Timestamp {
    /// The node's wall-clock time in milliseconds. If necessary, it is increased so that it is greater than every
    /// timestamp that the node has seen.
    pub millis: u64,
    /// The node that made the write. This breaks ties between writes made in the same millisecond.
    pub by: NodeId,
}

/// A value and its timestamp.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{value} @{}/{}", self.stamp.millis, self.stamp.by)]
pub struct RegisterWrite {
    /// When the value was written.
    pub stamp: Timestamp,
    /// The value that was written.
    pub value: i64,
}

/// The latest write that a replica has received, if any.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Register(pub Option<RegisterWrite>);

impl Register {
    /// Returns the timestamp for the next write.
    pub(super) fn next_stamp(self, by: NodeId, wall: Time, flaw: Option<Flaw>) -> Timestamp {
        let clock = wall.as_nanos() / 1_000_000;
        Timestamp { millis: rules::time_of_write(clock, self.0, flaw), by }
    }

    /// Merges `other` by keeping the later write. Returns `other` if it replaced this register's value, and an empty
    /// register otherwise.
    pub(super) fn join(&mut self, other: Self, flaw: Option<Flaw>) -> Self {
        if !rules::is_later(other.0, self.0, flaw) {
            return Self(None);
        }
        *self = other;
        other
    }

    /// Returns whether the two registers hold writes that different nodes made in the same millisecond.
    pub(super) fn ties_with(self, other: Self) -> bool {
        self.0.zip(other.0).is_some_and(|(ours, theirs)| {
            ours.stamp.millis == theirs.stamp.millis && ours.stamp.by != theirs.stamp.by
        })
    }
}

impl fmt::Debug for Register {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.map_or(Ok(()), |write| write!(f, "{write:?}"))
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Duration;

    use super::*;

    const fn write(millis: u64, by: u32, value: i64) -> Register {
        Register(Some(RegisterWrite { stamp: Timestamp { millis, by: NodeId(by) }, value }))
    }

    #[test]
    fn the_later_write_wins_and_the_node_decides_a_tie() {
        let mut register = write(5, 1, 7);
        assert_eq!(register.join(write(4, 2, 8), None), Register(None));
        assert_eq!(register.join(write(5, 2, 8), None), write(5, 2, 8));
        assert!(write(5, 1, 7).ties_with(register));
        let mut flawed = write(5, 1, 7);
        assert_eq!(flawed.join(write(5, 2, 8), Some(Flaw::TiesBrokenByArrival)), Register(None));
    }

    #[test]
    fn a_new_timestamp_exceeds_all_received_ones() {
        let wall = Time::ZERO + Duration::from_millis(3);
        let stamp = |flaw| write(5, 1, 7).next_stamp(NodeId(2), wall, flaw).millis;
        assert_eq!((stamp(None), stamp(Some(Flaw::TrustsWallClocks))), (6, 3));
        assert_eq!(Register(None).next_stamp(NodeId(2), wall, None).millis, 3);
    }
}
