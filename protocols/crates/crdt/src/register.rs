//! A register of which the last write wins (LWW-register).

use sim_protocol_parts::prelude::*;

use super::{Flaw, rules};

/// When a value was written. No two writes have the same stamp.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Stamp {
    /// Milliseconds on the wall clock of the node, or one more than the latest that the node had heard of.
    pub millis: u64,
    /// The node: it decides between writes of one millisecond.
    pub by: NodeId,
}

/// A value, and when it was written.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{value} @{}/{}", self.stamp.millis, self.stamp.by)]
pub struct Write {
    /// When.
    pub stamp: Stamp,
    /// The value.
    pub value: i64,
}

/// The last write of those that a replica has heard of, if there was any.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Register(pub Option<Write>);

impl Register {
    /// The stamp of the next write.
    pub(super) fn next_stamp(self, by: NodeId, wall: Time, flaw: Option<Flaw>) -> Stamp {
        let clock = wall.as_nanos() / 1_000_000;
        Stamp { millis: rules::time_of_write(clock, self.0, flaw), by }
    }

    /// Keeps the later write, and returns it if it is new.
    pub(super) fn join(&mut self, other: Self, flaw: Option<Flaw>) -> Self {
        if !rules::is_later(other.0, self.0, flaw) {
            return Self(None);
        }
        *self = other;
        other
    }

    /// Whether both have a write of the same millisecond, by different nodes.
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
    use sim_core::time::Duration;

    use super::*;

    const fn write(millis: u64, by: u32, value: i64) -> Register {
        Register(Some(Write { stamp: Stamp { millis, by: NodeId(by) }, value }))
    }

    #[test]
    fn the_later_write_wins_and_the_node_decides_a_tie() {
        let mut register = write(5, 1, 7);
        assert_eq!(register.join(write(4, 2, 8), None), Register(None));
        assert_eq!(register.join(write(5, 2, 8), None), write(5, 2, 8));
        assert!(write(5, 1, 7).ties_with(register));
        let mut flawed = write(5, 1, 7);
        assert_eq!(flawed.join(write(5, 2, 8), Some(Flaw::TieByArrival)), Register(None));
    }

    #[test]
    fn a_write_is_later_than_what_its_node_has_heard_of() {
        let wall = Time::ZERO + Duration::from_millis(3);
        let stamp = |flaw| write(5, 1, 7).next_stamp(NodeId(2), wall, flaw).millis;
        assert_eq!((stamp(None), stamp(Some(Flaw::StampsByClock))), (6, 3));
        assert_eq!(Register(None).next_stamp(NodeId(2), wall, None).millis, 3);
    }
}
