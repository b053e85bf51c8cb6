//! The rules on which the ring rests. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::{Places, place};

use super::flaw::Flaw;
use super::place::Place;
use super::wire::{Entry, Record};
use super::{HashRing, Keeper, Ring, Server};

impl Keeper {
    /// One change at a time: the next one would look for keys where the last one has not brought them yet.
    pub(super) fn may_change(&self) -> bool {
        self.unsettled().is_empty() || self.flaw == Some(Flaw::NextTooSoon)
    }
}

impl Place {
    /// The owner of a key is the next place clockwise. After the last place comes the first one, and a node that joins or
    /// leaves moves only the keys before its places.
    pub(super) fn owner_on(&self, ring: &Ring, table: &Places, key: Key) -> Option<NodeId> {
        let owner = table.owner(place(&key));
        match self.flaw {
            Some(Flaw::EndsAtTheTop) => table.owner_before_the_end(place(&key)),
            Some(Flaw::SpreadsByRemainder) => owner_by_remainder(ring, key),
            _ => owner,
        }
    }

    /// The new owner of a key serves it when it has received it: until then the old one has the latest value.
    pub(super) fn may_serve(&self, key: Key) -> bool {
        !self.is_awaited(key) || self.flaw == Some(Flaw::AnswersAtOnce)
    }
}

/// A change of the members changes the remainder of nearly every key.
pub(super) fn owner_by_remainder(ring: &Ring, key: Key) -> Option<NodeId> {
    let nth = place(&key) % ring.members.len().max(1) as u64;
    ring.members.iter().nth(nth as usize)
}

impl Server {
    /// Clients and other nodes rely on what this node has acknowledged, so it is on disk before.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Context<HashRing>, record: Record) {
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

    /// A key is handed over with its client sessions: without them, the new owner would apply a retry again.
    pub(super) fn packed(&self, entry: &Entry) -> Entry {
        let mut entry = entry.clone();
        if self.flaw == Some(Flaw::LeavesSessionsBehind) {
            entry.sessions = Default::default();
        }
        entry
    }
}
