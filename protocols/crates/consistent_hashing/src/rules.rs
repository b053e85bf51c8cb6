//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::ring::{HashRing, SharedServerName};
use super::{Flaw, Record, RingManager};

impl HashRing {
    /// Returns the index of the first virtual node at or after `position` on the ring, and the last position for which
    /// that index stays the same. Unlike with modulo hashing, the choice does not depend on the number of virtual nodes.
    /// When a server is added, the only keys that move are the keys that it takes over.
    pub(super) fn first_virtual_node(&self, position: u128) -> (usize, u128) {
        if self.config.flaw != Some(Flaw::ModuloNHashing) {
            let index = self.virtual_nodes.partition_point(|(other, _)| *other < position);
            return (index, self.virtual_nodes.get(index).map_or(u128::MAX, |(last, _)| *last));
        }
        let remainder = position.checked_rem(self.virtual_nodes.len() as u128).unwrap_or(0);
        (usize::try_from(remainder).expect("the remainder is less than a vector length"), position)
    }

    /// Returns whether `server` can be added to `replicas`. A server must not hold two replicas of the same key,
    /// because both would be lost if it failed.
    pub(super) fn is_new_replica(
        &self,
        server: &SharedServerName,
        replicas: &[SharedServerName],
    ) -> bool {
        !replicas.contains(server) || self.config.flaw == Some(Flaw::ReplicasShareServer)
    }

    /// Returns whether a key's set of replicas has changed. Adding a replica counts as a change even if no replica was
    /// removed, because the key must be copied to the new replica.
    pub(super) fn replicas_differ(
        &self,
        was: &[SharedServerName],
        is: &[SharedServerName],
    ) -> bool {
        let gains = was.len() < is.len() && self.config.flaw != Some(Flaw::UndercountsMovedKeys);
        gains || was.iter().any(|server| !is.contains(server))
    }
}

impl RingManager {
    /// Makes a change durable before the reply is sent, because the client expects an acknowledged change to survive a
    /// crash.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<Self>, change: Record) {
        cx.write(change);
        if self.ring.config.flaw != Some(Flaw::AnswersBeforeSync) {
            cx.flush();
        }
    }

    /// Returns whether this request, or a later one from the same client, has already been executed. Older requests
    /// must be recognised too, because a duplicate can be delayed indefinitely.
    pub(super) fn is_retry(&self, id: RequestId) -> bool {
        let is_past = self.sessions.is_past(id);
        match self.ring.config.flaw {
            Some(Flaw::RetryNotDeduplicated) => self.sessions.output(id).is_some(),
            _ => is_past,
        }
    }
}
