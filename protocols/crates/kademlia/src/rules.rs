//! The decisions on which the protocol's correctness depends.
//!
//! Each function implements the correct behaviour and explains why it is needed. It also implements the *flaws* that
//! get the decision wrong: known bugs that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::lookup::{Lookup, LookupCandidate, LookupPurpose, QueryState};
use super::table::BucketEntry;
use super::{Contact, Cx, Document, DocumentCopy, Id, Kademlia, Message};

/// Returns the distance between two identifiers, which is their XOR. A longer common prefix then means a smaller
/// distance, which matches the routing table's one bucket per prefix length. Subtraction would be wrong, because
/// numerically close identifiers may have no common prefix.
pub(super) fn distance(one: Id, other: Id, flaw: Option<Flaw>) -> u64 {
    let distance = one.distance(other);
    if flaw == Some(Flaw::SubtractsIds) { one.0.abs_diff(other.0) } else { distance }
}

/// Moves a contact that was just seen to the end of its bucket, so that the first contact is the most likely to be
/// down.
pub(super) fn move_to_end(
    contacts: &mut Vec<BucketEntry>,
    at: usize,
    seen: BucketEntry,
    flaw: Option<Flaw>,
) {
    if flaw != Some(Flaw::KeepsItsPlace) {
        let is_neighbor = contacts.remove(at).is_neighbor;
        contacts.push(BucketEntry { is_neighbor, ..seen });
    } else {
        contacts[at] = seen;
    }
}

/// Returns the index of a contact to evict from a full bucket. Only unresponsive contacts qualify, because nodes with a
/// long uptime are the most likely to stay up.
pub(super) fn replaceable(contacts: &[BucketEntry], flaw: Option<Flaw>) -> Option<usize> {
    let silent = contacts.iter().position(|entry| entry.silent);
    if flaw == Some(Flaw::ReplacesTheOldest) { Some(0) } else { silent }
}

/// Rules for lookups.
impl Kademlia {
    /// Looks up this node's own identifier. That announces it to the closest nodes, which is where others will search
    /// for it.
    #[track_caller]
    pub(super) fn look_up_self(&mut self, cx: &mut Cx) {
        if self.flaw != Some(Flaw::JoinsHalfway) {
            return self.look_up(cx, self.me.id, LookupPurpose::Join);
        }
        self.is_joined = true;
        if let Some(known) = self.bootstrap_node(cx) {
            cx.send(known.node, Message::Ping);
        }
    }

    /// Returns whether a contact counts towards the `k` closest nodes that a lookup waits for. Unresponsive nodes do
    /// not count. Neither does the local node, because it must still ask peers whether they know of closer nodes.
    pub(super) fn counts_towards_k(&self, candidate: &LookupCandidate) -> bool {
        let is_up =
            candidate.progress != QueryState::Silent || self.flaw == Some(Flaw::CountsTheSilent);
        is_up && candidate.contact != self.me
    }

    /// A lookup ends only when all the closest nodes have replied, because any of them may know a closer one.
    pub(super) fn is_finished(&self, lookup: &Lookup, have_answered: bool) -> bool {
        have_answered || self.flaw == Some(Flaw::StopsWithoutProgress) && lookup.stalled > 0
    }

    /// Returns whether a query has timed out. The lookup must then continue without that node, which may have crashed.
    pub(super) fn has_timed_out(&self, asked: Time, now: Time) -> bool {
        let is_late = now.since(asked) >= self.config.patience;
        is_late && self.flaw != Some(Flaw::WaitsForTheSilent)
    }
}

/// Rules for storing and serving documents.
impl Kademlia {
    /// Returns the nodes that should store a document: those closest to its key, because lookups end there.
    pub(super) fn holders(&self, lookup: &Lookup) -> Vec<Contact> {
        let mut closest: Vec<&LookupCandidate> = lookup.answered().collect();
        if self.flaw == Some(Flaw::StoresAtTheFirst) {
            closest.sort_by_key(|candidate| candidate.hops);
        }
        closest.into_iter().take(self.config.k()).map(|candidate| candidate.contact).collect()
    }

    /// Returns the document if this node has a copy that has not expired. The key must match exactly.
    pub(super) fn local_copy(&self, document: Document, now: Time) -> Option<Document> {
        if self.flaw != Some(Flaw::AnswersWithTheNearest) {
            let is_there = match self.copies.get(&document)? {
                DocumentCopy::Replica(_) => true,
                DocumentCopy::Cached(until) => now < *until,
            };
            return is_there.then_some(document);
        }
        let distance = |other: &&Document| Id::from(document).distance(Id::from(**other));
        self.copies.keys().min_by_key(distance).copied()
    }

    /// Sends a newly discovered node the documents for which it is among the closest nodes, because lookups for them
    /// will now end there.
    #[track_caller]
    pub(super) fn on_new_contact(&mut self, cx: &mut Cx, newcomer: Contact) {
        if self.flaw != Some(Flaw::IgnoresNewcomers) {
            self.hand_over(cx, newcomer);
        }
    }

    /// Returns whether a replica is due for republishing. Without that, a document would be lost once its original
    /// holders had failed.
    pub(super) fn needs_republishing(&self, stored: Time, now: Time) -> bool {
        let is_due = now.since(stored) >= self.config.republish;
        is_due && self.flaw != Some(Flaw::NeverRepublishes)
    }
}
