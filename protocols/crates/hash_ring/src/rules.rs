//! The decisions on which the protocol's correctness depends.
//!
//! Each function implements the correct behaviour and explains why it is needed. It also implements the *flaws* that
//! get the decision wrong: known bugs that a scenario can enable.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::{Places, place};

use super::flaw::Flaw;
use super::view::RingView;
use super::wire::{KeyEntry, Record};
use super::{HashRingNode, MembershipManager, Ring, Server};

impl MembershipManager {
    /// Returns whether a new change may start. Changes must not overlap, or the second would look for keys on nodes
    /// that have not received them yet.
    pub(super) fn may_change(&self) -> bool {
        self.unsettled().is_empty() || self.flaw == Some(Flaw::NextTooSoon)
    }
}

impl RingView {
    /// Returns the owner of `key`: the node at the next position clockwise, wrapping around at the end. A joining or
    /// leaving node therefore affects only the keys just before its positions.
    pub(super) fn owner_on(&self, ring: &Ring, table: &Places, key: Key) -> Option<NodeId> {
        let owner = table.owner(place(&key));
        match self.flaw {
            Some(Flaw::EndsAtTheTop) => table.owner_before_the_end(place(&key)),
            Some(Flaw::SpreadsByRemainder) => owner_by_remainder(ring, key),
            _ => owner,
        }
    }

    /// Returns whether the new owner may serve `key`. Until the transfer arrives, only the old owner has the latest
    /// value.
    pub(super) fn may_serve(&self, key: Key) -> bool {
        !self.is_awaited(key) || self.flaw == Some(Flaw::AnswersAtOnce)
    }
}

/// Picks an owner by hash modulo the number of members, so that any membership change moves nearly every key.
pub(super) fn owner_by_remainder(ring: &Ring, key: Key) -> Option<NodeId> {
    let nth = place(&key) % ring.members.len().max(1) as u64;
    ring.members.iter().nth(nth as usize)
}

impl Server {
    /// Makes a record durable before it is acknowledged, because clients and other nodes rely on the acknowledgement.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<HashRingNode>, record: Record) {
        let forgets = match record {
            Record::Ring(_) => self.flaw == Some(Flaw::RingUnwritten),
            Record::Parcel { .. } => self.flaw == Some(Flaw::ParcelUnwritten),
            Record::Entry { .. } => self.flaw == Some(Flaw::AnswersBeforeSync),
            Record::Received(_) => false,
        };
        cx.write(record);
        if !forgets {
            cx.flush();
        }
    }

    /// Copies an entry for transfer, including its client sessions. Without them, the new owner would execute retries a
    /// second time.
    pub(super) fn entry_for_transfer(&self, entry: &KeyEntry) -> KeyEntry {
        let mut entry = entry.clone();
        if self.flaw == Some(Flaw::LeavesSessionsBehind) {
            entry.sessions = Default::default();
        }
        entry
    }
}
