//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::{HashRing, place};

use super::flaw::Flaw;
use super::view::RingView;
use super::wire::{KeyEntry, Record};
use super::{HashRingNode, MembershipManager, Ring, Server};

impl MembershipManager {
    /// Returns whether a new membership change may start. The previous change must have finished first. Otherwise, the
    /// new change could try to transfer keys from nodes that have not received them yet.
    pub(super) fn may_change(&self) -> bool {
        self.unsettled().is_empty() || self.config.flaw == Some(Flaw::OverlappingRingChanges)
    }
}

impl RingView {
    /// Returns the owner of `key`, which is the first node clockwise from the key's position on the ring, wrapping
    /// around at the end. When a node joins or leaves, only the keys immediately before that node's positions change
    /// owner.
    pub(super) fn owner_on(&self, ring: &Ring, table: &HashRing, key: Key) -> Option<NodeId> {
        let owner = table.owner(place(&key));
        match self.flaw {
            Some(Flaw::NoRingWraparound) => table.owner_before_the_end(place(&key)),
            Some(Flaw::ModuloNHashing) => owner_by_remainder(ring, key),
            _ => owner,
        }
    }

    /// Returns whether this node may start serving a key that it now owns. It must wait until the key has been
    /// transferred, because until then only the previous owner has the latest value.
    pub(super) fn may_serve(&self, key: Key) -> bool {
        !self.is_awaited(key) || self.flaw == Some(Flaw::ServesBeforeHandoff)
    }
}

/// Picks the owner of `key` by taking its hash modulo the number of members. This is deliberately flawed, because any
/// membership change then moves nearly every key.
pub(super) fn owner_by_remainder(ring: &Ring, key: Key) -> Option<NodeId> {
    let nth = place(&key) % ring.members.len().max(1) as u64;
    ring.members.iter().nth(nth as usize)
}

impl Server {
    /// Makes a record durable before it is acknowledged, because clients and other nodes rely on the acknowledgement.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<HashRingNode>, record: Record) {
        let forgets = match record {
            Record::Ring(_) => self.config.flaw == Some(Flaw::RingNotDurable),
            Record::Parcel { .. } => self.config.flaw == Some(Flaw::TransferNotDurable),
            Record::Entry { .. } => self.config.flaw == Some(Flaw::AnswersBeforeSync),
            Record::Received(_) => false,
        };
        cx.write(record);
        if !forgets {
            cx.flush();
        }
    }

    /// Copies a key's entry so that it can be sent to the key's new owner. The copy must include the client sessions,
    /// or the new owner would re-execute requests that clients retry.
    pub(super) fn entry_for_transfer(&self, entry: &KeyEntry) -> KeyEntry {
        let mut entry = entry.clone();
        if self.config.flaw == Some(Flaw::SessionsNotTransferred) {
            entry.sessions = Default::default();
        }
        entry
    }
}
