//! The aspects of a [`Replica`] to which checkers can subscribe.

use std::hash::Hash;

use sim_core::check::Aspect;
use sim_core::internal::hash::content;

use super::Replica;

/// The name of [`leadership`].
pub const LEADERSHIP: &str = "replica.leadership";
/// The name of [`log`].
pub const LOG: &str = "replica.log";
/// The name of [`commit`].
pub const COMMIT: &str = "replica.commit";

/// The replica's term or ballot, whether it is the leader, and the index at which its membership took effect.
#[must_use]
pub const fn leadership<P: Replica<Reign: Hash>>() -> Aspect<P> {
    Aspect::new(LEADERSHIP, |node| {
        content(&node.reign()) ^ (node.members_since() << 1 | u64::from(node.is_leader()))
    })
}

/// The digest and the last index of the replica's log.
#[must_use]
pub const fn log<P: Replica>() -> Aspect<P> {
    Aspect::new(LOG, |node| content(&node.held().last).wrapping_add(node.held().digest))
}

/// The replica's commit index.
#[must_use]
pub const fn commit<P: Replica>() -> Aspect<P> {
    Aspect::new(COMMIT, |node| node.held().committed)
}
