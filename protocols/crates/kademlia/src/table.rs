//! The routing table, which groups contacts into *k-buckets* by distance.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::rules::{move_to_end, replaceable};
use super::{Config, Contact, Id};

/// A contact in a bucket.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct BucketEntry {
    /// The contact.
    pub contact: Contact,
    /// When the contact's last message arrived.
    pub at: Time,
    /// Whether a request to the contact has timed out since its last message.
    pub silent: bool,
    /// Whether the contact was added to a full bucket because fewer than `k` contacts were closer.
    pub is_neighbor: bool,
}

/// Keeps the name that appears in the traces of earlier releases.
impl fmt::Debug for BucketEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Seen")
            .field("contact", &self.contact)
            .field("at", &self.at)
            .field("silent", &self.silent)
            .field("is_neighbor", &self.is_neighbor)
            .finish()
    }
}

/// The contacts at distances from 2ⁱ to 2ⁱ⁺¹.
#[derive(Clone, Default, Debug)]
pub struct Bucket {
    /// The contacts, least recently seen first.
    pub contacts: Vec<BucketEntry>,
    /// A newcomer that did not fit in the bucket, and the contact that was pinged to make room for it.
    pub(super) waiting: Option<(BucketEntry, Contact)>,
    /// When a lookup last targeted this bucket's range.
    looked_up: Option<Time>,
}

/// The outcome of offering a contact to the routing table.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum TableUpdate {
    /// The contact was already known, or there was no room for it.
    Unchanged,
    /// The contact was added.
    New,
    /// The bucket is full. The caller should ping this node, the least recently seen in the bucket with this index.
    Ping(NodeId, u8),
}

/// The routing table of a node.
#[derive(Clone)]
pub struct Table {
    me: Id,
    config: Config,
    /// The flaw that is enabled on the node, if any.
    flaw: Option<Flaw>,
    /// Bucket `i` holds the contacts whose distance has `i` as its highest set bit.
    buckets: Vec<Bucket>,
    /// The index of the closest non-empty bucket. With n nodes, only about the last log n buckets are used.
    first_used: usize,
    /// The contact that was evicted in the latest step.
    pub(super) removed: Option<BucketEntry>,
}

/// Omits `first_used`, which follows from the buckets.
impl fmt::Debug for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Table")
            .field("me", &self.me)
            .field("config", &self.config)
            .field("flaw", &self.flaw)
            .field("buckets", &self.buckets)
            .field("removed", &self.removed)
            .finish()
    }
}

impl Table {
    pub(super) fn new(me: Id, config: Config, flaw: Option<Flaw>) -> Self {
        Self {
            me,
            config,
            flaw,
            buckets: vec![Bucket::default(); 64],
            first_used: 64,
            removed: None,
        }
    }

    /// Returns the buckets, closest first.
    #[must_use]
    pub fn buckets(&self) -> &[Bucket] {
        &self.buckets
    }

    /// Returns the buckets from the closest non-empty one onwards.
    pub(super) fn used_buckets(&self) -> &[Bucket] {
        &self.buckets[self.first_used..]
    }

    /// Returns the index of the bucket for `id`, or `None` for the node's own identifier.
    pub(super) fn place(&self, id: Id) -> Option<u8> {
        self.me.distance(id).checked_ilog2().and_then(|bit| u8::try_from(bit).ok())
    }

    /// Records that a message from `contact` has arrived.
    pub(super) fn see(&mut self, contact: Contact, now: Time) -> TableUpdate {
        let Some(place) = self.place(contact.id) else { return TableUpdate::Unchanged };
        let (k, fresh) = (self.config.k(), self.config.refresh);
        self.first_used = self.first_used.min(usize::from(place));
        let (closer, rest) = self.buckets.split_at_mut(usize::from(place));
        let bucket = &mut rest[0];
        let mut seen = BucketEntry { contact, at: now, silent: false, is_neighbor: false };
        if let Some(at) = bucket.contacts.iter().position(|entry| entry.contact == contact) {
            move_to_end(&mut bucket.contacts, at, seen, self.flaw);
            return TableUpdate::Unchanged;
        }
        if bucket.contacts.len() < k {
            bucket.contacts.push(seen);
            return TableUpdate::New;
        }
        if let Some(at) = replaceable(&bucket.contacts, self.flaw) {
            let removed = bucket.contacts.remove(at);
            seen.is_neighbor = removed.is_neighbor;
            bucket.contacts.push(seen);
            self.removed = Some(removed);
            return TableUpdate::New;
        }
        // Let the bucket overflow while fewer than `k` contacts are closer. The node then knows its whole subtree, and
        // therefore the closest nodes to each document that it holds.
        if closer[self.first_used..].iter().map(|bucket| bucket.contacts.len()).sum::<usize>() < k {
            bucket.contacts.push(BucketEntry { is_neighbor: true, ..seen });
            return TableUpdate::New;
        }
        let first = bucket.contacts[0];
        if bucket.waiting.is_some() || now.since(first.at) < fresh {
            return TableUpdate::Unchanged;
        }
        bucket.waiting = Some((seen, first.contact));
        TableUpdate::Ping(first.contact.node, place)
    }

    /// Fills the buckets with random contacts, as in a long-running network.
    pub(super) fn settle(&mut self, mut others: Vec<Contact>, order: u64, now: Time) {
        others.sort_by_cached_key(|peer| (self.place(peer.id), content(&(order, peer.id))));
        for contact in others {
            self.see(contact, now);
        }
    }

    /// Marks a contact as unresponsive.
    pub(super) fn mark_silent(&mut self, contact: Contact) {
        let Some(place) = self.place(contact.id) else { return };
        let mut contacts = self.buckets[usize::from(place)].contacts.iter_mut();
        if let Some(seen) = contacts.find(|entry| entry.contact == contact) {
            seen.silent = true;
        }
    }

    /// Handles the timeout of a ping. If the pinged contact has not replied, replaces it with the waiting newcomer and
    /// returns that newcomer.
    pub(super) fn pinged(&mut self, place: u8) -> Option<Contact> {
        let bucket = &mut self.buckets[usize::from(place)];
        let (mut newcomer, pinged) = bucket.waiting.take()?;
        // Check the time too: a contact that did reply is still first if it is alone, or if all others were seen after
        // it.
        let is_silent = |first: &&BucketEntry| first.contact == pinged && first.at < newcomer.at;
        let first = *bucket.contacts.first().filter(is_silent)?;
        if bucket.contacts.iter().any(|entry| entry.contact == newcomer.contact) {
            return None;
        }
        self.removed = Some(BucketEntry { silent: true, ..first });
        newcomer.is_neighbor = first.is_neighbor;
        bucket.contacts.remove(0);
        let place = bucket.contacts.partition_point(|entry| entry.at <= newcomer.at);
        bucket.contacts.insert(place, newcomer);
        Some(newcomer.contact)
    }

    /// Returns up to `count` responsive contacts that are closest to `to`, closest first.
    #[must_use]
    pub fn closest(&self, to: Id, count: usize) -> Vec<Contact> {
        let mut closest = Vec::with_capacity(count + self.config.k());
        // The contacts in bucket `i` first differ from this node in bit `i`. If the target differs in that bit too,
        // they are closer to it than this node, and the higher the bit, the closer they are. All other contacts are
        // farther away.
        let difference = self.me.distance(to);
        let closer = (self.first_used..64).rev().filter(|bit| difference >> bit & 1 == 1);
        let farther = (self.first_used..64).filter(|bit| difference >> bit & 1 == 0);
        for bit in closer.chain(farther) {
            let from = closest.len();
            if from >= count {
                break;
            }
            let live = self.buckets[bit].contacts.iter().filter(|entry| !entry.silent);
            closest.extend(live.map(|entry| entry.contact));
            closest[from..].sort_unstable_by_key(|peer: &Contact| peer.id.distance(to));
        }
        closest.truncate(count);
        closest
    }

    /// Like [`closest`](Self::closest), but excludes `node`.
    pub(super) fn closest_except(&self, node: NodeId, to: Id, count: usize) -> Vec<Contact> {
        let mut closest = self.closest(to, count + 1);
        closest.retain(|peer| peer.node != node);
        closest.truncate(count);
        closest
    }

    /// Records a lookup of `id`, which postpones the refresh of its bucket.
    pub(super) fn note_lookup(&mut self, id: Id, now: Time) {
        if let Some(place) = self.place(id) {
            self.buckets[usize::from(place)].looked_up = Some(now);
        }
    }

    /// Returns the buckets that need a refresh: those beyond the closest contact that have had no recent lookup.
    pub(super) fn outdated(&self, now: Time) -> Vec<u8> {
        let is_outdated = |bucket: &Bucket| {
            bucket.looked_up.is_none_or(|at| now.since(at) >= self.config.refresh)
        };
        let farther = (0..).zip(&self.buckets).skip(self.first_used + 1);
        farther.filter(|(_, bucket)| is_outdated(bucket)).map(|(place, _)| place).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ME: Id = Id(0);

    fn table(flaw: Option<Flaw>) -> Table {
        let k = std::num::NonZeroU32::new(2).expect("2 is not zero");
        Table::new(ME, Config { k, ..Config::default() }, flaw)
    }

    /// A contact with this identifier.
    fn contact(id: u64) -> Contact {
        Contact { node: NodeId(u32::try_from(id).expect("the ID fits in a u32")), id: Id(id) }
    }

    fn at(seconds: u64) -> Time {
        Time::from_nanos(seconds * 1_000_000_000)
    }

    fn bucket(table: &Table, place: usize) -> Vec<u64> {
        table.buckets()[place].contacts.iter().map(|seen| seen.contact.id.0).collect()
    }

    #[test]
    fn a_bucket_has_the_least_recently_seen_contact_first_and_keeps_the_live_ones() {
        let mut table = table(None);
        for id in [1, 2] {
            table.see(contact(id), at(1));
        }
        assert_eq!(table.see(contact(4), at(1)), TableUpdate::New);
        assert_eq!(table.see(contact(5), at(2)), TableUpdate::New);
        assert_eq!(table.see(contact(4), at(3)), TableUpdate::Unchanged);
        assert_eq!(bucket(&table, 2), [5, 4]);
        assert_eq!(table.see(contact(6), at(4)), TableUpdate::Unchanged, "5 was seen not long ago");
        table.mark_silent(contact(4));
        assert_eq!(table.see(contact(6), at(5)), TableUpdate::New);
        assert_eq!(
            (bucket(&table, 2), table.removed.map(|entry| entry.contact)),
            (vec![5, 6], Some(contact(4)))
        );
        assert_eq!(table.see(contact(0), at(6)), TableUpdate::Unchanged, "the node itself");
    }

    #[test]
    fn a_newcomer_replaces_the_first_contact_if_that_does_not_answer_a_ping() {
        let mut table = table(None);
        for id in [1, 2, 4] {
            table.see(contact(id), at(1));
        }
        table.see(contact(5), at(2));
        let mut answers = table.clone();
        assert_eq!(table.see(contact(6), at(20)), TableUpdate::Ping(NodeId(4), 2));
        assert_eq!(table.see(contact(7), at(21)), TableUpdate::Unchanged, "one waits already");
        table.see(contact(5), at(22));
        assert_eq!(table.pinged(2), Some(contact(6)));
        assert_eq!(bucket(&table, 2), [6, 5], "in the order in which they were seen");
        assert_eq!(table.pinged(2), None);

        answers.see(contact(6), at(20));
        answers.see(contact(4), at(21));
        assert_eq!((answers.pinged(2), bucket(&answers, 2)), (None, vec![5, 4]));
    }

    #[test]
    fn a_contact_that_has_answered_stays_though_it_is_the_first_again() {
        let mut table = table(None);
        for id in [1, 2, 4, 5] {
            table.see(contact(id), at(1));
        }
        assert_eq!(table.see(contact(6), at(20)), TableUpdate::Ping(NodeId(4), 2));
        table.see(contact(4), at(21));
        table.see(contact(5), at(22));
        assert_eq!((table.pinged(2), bucket(&table, 2)), (None, vec![4, 5]));
    }

    #[test]
    fn a_node_knows_all_others_in_its_subtree() {
        let mut table = table(None);
        for id in [8, 9, 10, 11] {
            table.see(contact(id), at(1));
        }
        assert_eq!(bucket(&table, 3).len(), 4, "fewer than two are closer");
        for id in [1, 2, 12] {
            table.see(contact(id), at(2));
        }
        assert_eq!(bucket(&table, 3).len(), 4);
    }

    #[test]
    fn the_closest_contacts_are_those_with_the_least_exclusive_or() {
        let mut table = table(None);
        let ids = [1, 2, 3, 4, 6, 9, 12, 16, 40];
        for id in ids {
            table.see(contact(id), at(1));
        }
        for to in 0..64 {
            let mut all = ids.map(contact).to_vec();
            all.sort_by_key(|peer| peer.id.distance(Id(to)));
            all.truncate(4);
            assert_eq!(table.closest(Id(to), 4), all, "to {to}");
        }
        assert_eq!(table.closest_except(NodeId(1), ME, 2), [2, 3].map(contact));
        assert_eq!(table.closest_except(NodeId(9), ME, 2), [1, 2].map(contact));
        table.mark_silent(contact(1));
        assert_eq!(table.closest(ME, 1), [contact(2)], "1 is silent");
    }

    #[test]
    fn buckets_farther_away_than_the_closest_contact_are_refreshed_from_time_to_time() {
        let mut table = table(None);
        assert!(table.outdated(at(1)).is_empty(), "no node is there to be asked");
        table.see(Contact { node: NodeId(1), id: Id(1 << 61) }, at(1));
        assert_eq!(table.outdated(at(1)), [62, 63]);
        table.note_lookup(Id(1 << 62), at(1));
        assert_eq!((table.outdated(at(2)), table.outdated(at(11))), (vec![63], vec![62, 63]));
    }
}
