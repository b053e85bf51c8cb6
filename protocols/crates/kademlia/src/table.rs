//! The routing table, which groups contacts into *k-buckets* by distance.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::rules::{move_to_end, replaceable};
use super::{Config, Contact, Id};

/// A contact in a bucket.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Seen {
    /// The contact.
    pub contact: Contact,
    /// When the contact's last message arrived.
    pub at: Time,
    /// Whether a request to the contact has timed out since its last message.
    pub silent: bool,
    /// Whether the contact was added to a full bucket because fewer than `k` contacts were closer.
    pub is_neighbor: bool,
}

/// The contacts at distances from 2ⁱ to 2ⁱ⁺¹.
#[derive(Clone, Default, Debug)]
pub struct Bucket {
    /// The contacts, least recently seen first.
    pub contacts: Vec<Seen>,
    /// A newcomer that did not fit in the bucket, and the contact that was pinged to make room for it.
    pub(super) waiting: Option<(Seen, Contact)>,
    /// When a lookup last targeted this bucket's range.
    looked_up: Option<Time>,
}

/// The outcome of offering a contact to the routing table.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Seeing {
    /// The contact was already known, or there was no room for it.
    NoNews,
    /// The contact was added.
    New,
    /// The bucket is full. The caller should ping this node, the least recently seen in the bucket with this index.
    Ping(NodeId, u8),
}

/// The routing table of a node.
#[derive(Clone, Debug)]
pub struct Table {
    me: Id,
    config: Config,
    /// The flaw that is enabled on the node, if any.
    flaw: Option<Flaw>,
    /// Bucket `i` holds the contacts whose distance has `i` as its highest set bit.
    buckets: Vec<Bucket>,
    /// The contact that was evicted in the latest step.
    pub(super) removed: Option<Seen>,
}

impl Table {
    pub(super) fn new(me: Id, config: Config, flaw: Option<Flaw>) -> Self {
        Self { me, config, flaw, buckets: vec![Bucket::default(); 64], removed: None }
    }

    /// Returns the buckets, closest first.
    #[must_use]
    pub fn buckets(&self) -> &[Bucket] {
        &self.buckets
    }

    /// Returns the index of the bucket for `id`, or `None` for the node's own identifier.
    pub(super) fn place(&self, id: Id) -> Option<u8> {
        self.me.distance(id).checked_ilog2().and_then(|bit| u8::try_from(bit).ok())
    }

    /// Records that a message from `contact` has arrived.
    pub(super) fn see(&mut self, contact: Contact, now: Time) -> Seeing {
        let Some(place) = self.place(contact.id) else { return Seeing::NoNews };
        let (k, fresh) = (self.config.k(), self.config.refresh);
        let (closer, rest) = self.buckets.split_at_mut(usize::from(place));
        let bucket = &mut rest[0];
        let mut seen = Seen { contact, at: now, silent: false, is_neighbor: false };
        if let Some(at) = bucket.contacts.iter().position(|it| it.contact == contact) {
            move_to_end(&mut bucket.contacts, at, seen, self.flaw);
            return Seeing::NoNews;
        }
        if bucket.contacts.len() < k {
            bucket.contacts.push(seen);
            return Seeing::New;
        }
        if let Some(at) = replaceable(&bucket.contacts, self.flaw) {
            let removed = bucket.contacts.remove(at);
            seen.is_neighbor = removed.is_neighbor;
            bucket.contacts.push(seen);
            self.removed = Some(removed);
            return Seeing::New;
        }
        // Let the bucket overflow while fewer than `k` contacts are closer. The node then knows its whole subtree, and
        // therefore the closest nodes to each document that it holds.
        if closer.iter().map(|bucket| bucket.contacts.len()).sum::<usize>() < k {
            bucket.contacts.push(Seen { is_neighbor: true, ..seen });
            return Seeing::New;
        }
        let first = bucket.contacts[0];
        if bucket.waiting.is_some() || now.since(first.at) < fresh {
            return Seeing::NoNews;
        }
        bucket.waiting = Some((seen, first.contact));
        Seeing::Ping(first.contact.node, place)
    }

    /// Fills the buckets with random contacts, as in a long-running network.
    pub(super) fn settle(&mut self, mut others: Vec<Contact>, order: u64, now: Time) {
        others.sort_by_cached_key(|it| (self.place(it.id), content(&(order, it.id))));
        for contact in others {
            self.see(contact, now);
        }
    }

    /// Marks a contact as unresponsive.
    pub(super) fn miss(&mut self, contact: Contact) {
        let Some(place) = self.place(contact.id) else { return };
        let mut contacts = self.buckets[usize::from(place)].contacts.iter_mut();
        if let Some(seen) = contacts.find(|it| it.contact == contact) {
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
        let is_silent = |first: &&Seen| first.contact == pinged && first.at < newcomer.at;
        let first = *bucket.contacts.first().filter(is_silent)?;
        if bucket.contacts.iter().any(|it| it.contact == newcomer.contact) {
            return None;
        }
        self.removed = Some(Seen { silent: true, ..first });
        newcomer.is_neighbor = first.is_neighbor;
        bucket.contacts.remove(0);
        let place = bucket.contacts.partition_point(|it| it.at <= newcomer.at);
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
        let closer = (0..64).rev().filter(|bit| difference >> bit & 1 == 1);
        let farther = (0..64).filter(|bit| difference >> bit & 1 == 0);
        for bit in closer.chain(farther) {
            let from = closest.len();
            if from >= count {
                break;
            }
            let live = self.buckets[bit].contacts.iter().filter(|it| !it.silent);
            closest.extend(live.map(|it| it.contact));
            closest[from..].sort_unstable_by_key(|it: &Contact| it.id.distance(to));
        }
        closest.truncate(count);
        closest
    }

    /// Like [`closest`](Self::closest), but excludes `node`.
    pub(super) fn closest_but(&self, node: NodeId, to: Id, count: usize) -> Vec<Contact> {
        let mut closest = self.closest(to, count + 1);
        closest.retain(|it| it.node != node);
        closest.truncate(count);
        closest
    }

    /// Records a lookup of `id`, which postpones the refresh of its bucket.
    pub(super) fn looks_up(&mut self, id: Id, now: Time) {
        if let Some(place) = self.place(id) {
            self.buckets[usize::from(place)].looked_up = Some(now);
        }
    }

    /// Returns the buckets that need a refresh: those beyond the closest contact that have had no recent lookup.
    pub(super) fn outdated(&self, now: Time) -> Vec<u8> {
        let is_outdated = |bucket: &Bucket| {
            bucket.looked_up.is_none_or(|at| now.since(at) >= self.config.refresh)
        };
        let closest = self.buckets.iter().position(|bucket| !bucket.contacts.is_empty());
        let farther = (0..).zip(&self.buckets).skip(closest.map_or(64, |closest| closest + 1));
        farther.filter(|(_, bucket)| is_outdated(bucket)).map(|(place, _)| place).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ME: Id = Id(0);

    fn table(flaw: Option<Flaw>) -> Table {
        let k = std::num::NonZeroU32::new(2).expect("two");
        Table::new(ME, Config { k, ..Config::default() }, flaw)
    }

    /// A contact with this identifier.
    fn contact(id: u64) -> Contact {
        Contact { node: NodeId(u32::try_from(id).expect("small")), id: Id(id) }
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
        assert_eq!(table.see(contact(4), at(1)), Seeing::New);
        assert_eq!(table.see(contact(5), at(2)), Seeing::New);
        assert_eq!(table.see(contact(4), at(3)), Seeing::NoNews);
        assert_eq!(bucket(&table, 2), [5, 4]);
        assert_eq!(table.see(contact(6), at(4)), Seeing::NoNews, "5 was seen not long ago");
        table.miss(contact(4));
        assert_eq!(table.see(contact(6), at(5)), Seeing::New);
        assert_eq!(
            (bucket(&table, 2), table.removed.map(|it| it.contact)),
            (vec![5, 6], Some(contact(4)))
        );
        assert_eq!(table.see(contact(0), at(6)), Seeing::NoNews, "the node itself");
    }

    #[test]
    fn a_newcomer_replaces_the_first_contact_if_that_does_not_answer_a_ping() {
        let mut table = table(None);
        for id in [1, 2, 4] {
            table.see(contact(id), at(1));
        }
        table.see(contact(5), at(2));
        let mut answers = table.clone();
        assert_eq!(table.see(contact(6), at(20)), Seeing::Ping(NodeId(4), 2));
        assert_eq!(table.see(contact(7), at(21)), Seeing::NoNews, "one waits already");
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
        assert_eq!(table.see(contact(6), at(20)), Seeing::Ping(NodeId(4), 2));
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
            all.sort_by_key(|it| it.id.distance(Id(to)));
            all.truncate(4);
            assert_eq!(table.closest(Id(to), 4), all, "to {to}");
        }
        assert_eq!(table.closest_but(NodeId(1), ME, 2), [2, 3].map(contact));
        assert_eq!(table.closest_but(NodeId(9), ME, 2), [1, 2].map(contact));
        table.miss(contact(1));
        assert_eq!(table.closest(ME, 1), [contact(2)], "1 is silent");
    }

    #[test]
    fn buckets_farther_away_than_the_closest_contact_are_refreshed_from_time_to_time() {
        let mut table = table(None);
        assert!(table.outdated(at(1)).is_empty(), "no node is there to be asked");
        table.see(Contact { node: NodeId(1), id: Id(1 << 61) }, at(1));
        assert_eq!(table.outdated(at(1)), [62, 63]);
        table.looks_up(Id(1 << 62), at(1));
        assert_eq!((table.outdated(at(2)), table.outdated(at(11))), (vec![63], vec![62, 63]));
    }
}
