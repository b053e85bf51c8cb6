//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::lookup::{Lookup, LookupCandidate, LookupPurpose, QueryState};
use super::table::BucketEntry;
use super::{Contact, Cx, Document, DocumentCopy, KademliaId, KademliaNode, Message};

/// Returns the XOR distance between two IDs. With this metric, IDs that share a longer prefix are closer. The routing
/// table relies on this, because it has one bucket per prefix length. Using the numeric difference would be wrong,
/// because two IDs can be numerically close without sharing any prefix.
pub(super) fn distance(one: KademliaId, other: KademliaId, flaw: Option<Flaw>) -> u64 {
    let distance = one.distance(other);
    if flaw == Some(Flaw::DistanceNotXor) { one.0.abs_diff(other.0) } else { distance }
}

/// Moves a contact that was just seen to the end of its bucket. This keeps the least recently seen contact, which is
/// the most likely to be down, at the front.
pub(super) fn move_to_end(
    contacts: &mut Vec<BucketEntry>,
    at: usize,
    seen: BucketEntry,
    flaw: Option<Flaw>,
) {
    if flaw != Some(Flaw::NoLruUpdate) {
        let is_neighbor = contacts.remove(at).is_neighbor;
        contacts.push(BucketEntry { is_neighbor, ..seen });
    } else {
        contacts[at] = seen;
    }
}

/// Returns the index of a contact that may be evicted from a full bucket. A responsive contact is never evicted to make
/// room for a new contact, because nodes that have been up longer are more likely to stay up.
pub(super) fn replaceable(contacts: &[BucketEntry], flaw: Option<Flaw>) -> Option<usize> {
    let silent = contacts.iter().position(|entry| entry.silent);
    if flaw == Some(Flaw::EvictsLiveContacts) { Some(0) } else { silent }
}

/// Rules for lookups.
impl KademliaNode {
    /// Looks up this node's own ID. As a side effect, the nodes closest to that ID learn about this node, so later
    /// lookups for the ID can find it.
    #[track_caller]
    pub(super) fn look_up_self(&mut self, cx: &mut Cx) {
        if self.config.flaw != Some(Flaw::NoSelfLookupOnJoin) {
            return self.look_up(cx, self.me.id, LookupPurpose::Join);
        }
        self.is_joined = true;
        if let Some(known) = self.bootstrap_node(cx) {
            cx.send(known.node, Message::Ping);
        }
    }

    /// Returns whether a contact counts as one of the `k` closest nodes whose replies a lookup waits for. Unresponsive
    /// nodes do not count. The local node does not count either, because even if it is the closest known node, it must
    /// still ask its peers for closer nodes.
    pub(super) fn counts_towards_k(&self, candidate: &LookupCandidate) -> bool {
        let is_up = candidate.progress != QueryState::Silent
            || self.config.flaw == Some(Flaw::CountsUnresponsiveNodes);
        is_up && candidate.contact != self.me
    }

    /// Returns whether a lookup is finished. It must wait until all the closest known nodes have replied, because any
    /// of them may know of a node that is closer still.
    pub(super) fn is_finished(&self, lookup: &Lookup, have_answered: bool) -> bool {
        have_answered || self.config.flaw == Some(Flaw::LookupStopsEarly) && lookup.stalled > 0
    }

    /// Returns whether a query has timed out. The lookup must then continue without that node, which may have crashed.
    pub(super) fn has_timed_out(&self, asked: Time, now: Time) -> bool {
        let is_late = now.since(asked) >= self.config.timeout;
        is_late && self.config.flaw != Some(Flaw::NoLookupTimeout)
    }
}

/// Rules for storing and serving documents.
impl KademliaNode {
    /// Returns the nodes that should store a document. These are the nodes closest to the document's key, because they
    /// are the nodes that a lookup for the key will find.
    pub(super) fn holders(&self, lookup: &Lookup) -> Vec<Contact> {
        let mut closest: Vec<&LookupCandidate> = lookup.answered().collect();
        if self.config.flaw == Some(Flaw::StoresOnFirstResponders) {
            closest.sort_by_key(|candidate| candidate.hops);
        }
        closest.into_iter().take(self.config.k()).map(|candidate| candidate.contact).collect()
    }

    /// Returns the document if this node has a copy that has not expired. The key must match exactly.
    pub(super) fn local_copy(&self, document: Document, now: Time) -> Option<Document> {
        if self.config.flaw != Some(Flaw::ReturnsWrongKey) {
            let is_there = match self.copies.get(&document)? {
                DocumentCopy::Replica(_) => true,
                DocumentCopy::Cached(until) => now < *until,
            };
            return is_there.then_some(document);
        }
        let distance =
            |other: &&Document| KademliaId::from(document).distance(KademliaId::from(**other));
        self.copies.keys().min_by_key(distance).copied()
    }

    /// Handles the discovery of a new node. If it is among the closest nodes to a document's key, sends it that
    /// document, because lookups for the key will now reach the new node.
    #[track_caller]
    pub(super) fn on_new_contact(&mut self, cx: &mut Cx, newcomer: Contact) {
        if self.config.flaw != Some(Flaw::NoHandoffOnJoin) {
            self.hand_over(cx, newcomer);
        }
    }

    /// Returns whether it is time to republish a stored document. Without periodic republishing, a document would be
    /// lost once all the nodes that originally stored it had failed.
    pub(super) fn needs_republishing(&self, stored: Time, now: Time) -> bool {
        let is_due = now.since(stored) >= self.config.republish;
        is_due && self.config.flaw != Some(Flaw::NeverRepublishes)
    }
}
