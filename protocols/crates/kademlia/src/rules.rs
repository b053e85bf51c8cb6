//! The rules on which the hash table rests. Each begins with its reason and the correct line; the flaws that break it
//! follow.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::lookup::{Heard, Lookup, Progress, Purpose};
use super::table::Seen;
use super::{Contact, Copy, Cx, Document, Id, Kademlia, Message};

/// The distance of two identifiers is their exclusive or: the longer their common prefix, the closer they are, and buckets
/// have a place for each length. Numbers with a small difference may have no prefix in common.
pub(super) fn distance(one: Id, other: Id, flaw: Option<Flaw>) -> u64 {
    let distance = one.distance(other);
    if flaw == Some(Flaw::SubtractsIds) { one.0.abs_diff(other.0) } else { distance }
}

/// Moves a contact that was seen again behind all others of its bucket, so that the first one is the likeliest to be down.
pub(super) fn move_to_end(contacts: &mut Vec<Seen>, at: usize, seen: Seen, flaw: Option<Flaw>) {
    if flaw == Some(Flaw::KeepsItsPlace) {
        contacts[at] = seen;
        return;
    }
    let is_neighbor = contacts.remove(at).is_neighbor;
    contacts.push(Seen { is_neighbor, ..seen });
}

/// The contact whose place in a full bucket a new one takes: one that does not answer. Those that were up for the longest
/// time are the likeliest to stay up.
pub(super) fn replaceable(contacts: &[Seen], flaw: Option<Flaw>) -> Option<usize> {
    let silent = contacts.iter().position(|it| it.silent);
    if flaw == Some(Flaw::ReplacesTheOldest) { Some(0) } else { silent }
}

/// Lookups.
impl Kademlia {
    /// A node makes itself known to those that are closest to it, and others look for it there.
    #[track_caller]
    pub(super) fn introduce_itself(&mut self, cx: &mut Cx) {
        if self.flaw == Some(Flaw::JoinsHalfway) {
            self.is_joined = true;
            let known = self.known_node(cx);
            return known.into_iter().for_each(|known| cx.send(known.node, Message::Ping));
        }
        self.look_up(cx, self.me.id, Purpose::Join);
    }

    /// Whether a contact is one of the closest nodes that a lookup waits for. One that is down takes no other's place, and
    /// neither does the node itself, which may lack a closer one that others know.
    pub(super) fn counts(&self, heard: &Heard) -> bool {
        let is_up = heard.progress != Progress::Silent || self.flaw == Some(Flaw::CountsTheSilent);
        is_up && heard.contact != self.me
    }

    /// A lookup ends when the closest nodes have answered: each of them may know a closer one.
    pub(super) fn is_over(&self, lookup: &Lookup, have_answered: bool) -> bool {
        let stops = self.flaw == Some(Flaw::StopsWithoutProgress) && lookup.stalled > 0;
        have_answered || stops
    }

    /// A lookup goes on without a node that has not answered in time.
    pub(super) fn gives_up(&self, asked: Time, now: Time) -> bool {
        let is_late = now.since(asked) >= self.config.patience;
        is_late && self.flaw != Some(Flaw::WaitsForTheSilent)
    }
}

/// Documents.
impl Kademlia {
    /// The nodes that store a document: the closest ones to its key, where others look for it.
    pub(super) fn holders(&self, lookup: &Lookup) -> Vec<Contact> {
        let mut closest: Vec<&Heard> = lookup.answered().collect();
        if self.flaw == Some(Flaw::StoresAtTheFirst) {
            closest.sort_by_key(|heard| heard.hops);
        }
        closest.into_iter().take(self.config.k()).map(|heard| heard.contact).collect()
    }

    /// The document, if this node has it. The document with the closest key is another one.
    pub(super) fn look(&self, document: Document, now: Time) -> Option<Document> {
        if self.flaw == Some(Flaw::AnswersWithTheNearest) {
            let distance = |it: &&Document| Id::from(document).distance(Id::from(**it));
            return self.copies.keys().min_by_key(distance).copied();
        }
        let is_there = match self.copies.get(&document)? {
            Copy::Replica(_) => true,
            Copy::Cached(until) => now < *until,
        };
        is_there.then_some(document)
    }

    /// A new node gets the documents to which it is one of the closest: clients will look for them there.
    #[track_caller]
    pub(super) fn welcome(&mut self, cx: &mut Cx, newcomer: Contact) {
        if self.flaw != Some(Flaw::IgnoresNewcomers) {
            self.hand_over(cx, newcomer);
        }
    }

    /// A replica is stored anew from time to time: it would end with the nodes on which it was stored.
    pub(super) fn is_due(&self, stored: Time, now: Time) -> bool {
        let is_due = now.since(stored) >= self.config.republish;
        is_due && self.flaw != Some(Flaw::NeverRepublishes)
    }
}
