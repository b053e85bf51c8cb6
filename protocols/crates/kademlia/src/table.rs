//! The routing table, which groups contacts into *k-buckets* by distance.

use sim_protocol_parts::prelude::*;

use super::rules::{move_to_end, replaceable};
use super::{Config, Contact, KademliaId};

/// A contact in a bucket.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BucketEntry {
    /// The node's address and identifier.
    pub contact: Contact,
    /// When the contact's last message arrived.
    pub at: Time,
    /// Whether a request to this contact has timed out since we last heard from it.
    pub silent: bool,
    /// Whether the contact was added even though its bucket was full. This is allowed when the closer buckets hold
    /// fewer than `k` contacts in total.
    pub is_neighbor: bool,
}

/// A *k-bucket* of the routing table. Bucket `i` holds contacts whose XOR distance from this node is at least 2ⁱ and
/// less than 2ⁱ⁺¹.
#[derive(Clone, Default, Debug)]
pub struct Bucket {
    /// The contacts, least recently seen first.
    pub contacts: Vec<BucketEntry>,
    /// A new contact that did not fit in the bucket, paired with the existing contact that is being pinged. If the ping
    /// times out, the new contact replaces the existing one.
    pub(super) waiting: Option<(BucketEntry, Contact)>,
    /// When this node last looked up an identifier in this bucket's range.
    looked_up: Option<Time>,
}

/// The result of trying to add a contact to the routing table.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum InsertOutcome {
    /// The contact was already known, or there was no room for it.
    Unchanged,
    /// The contact was added.
    New,
    /// The bucket is full, so the caller should ping its least recently seen contact. The fields are that contact and
    /// the bucket's index.
    Ping(NodeId, u8),
}

/// The routing table of a node.
#[derive(Clone)]
pub struct RoutingTable {
    me: KademliaId,
    config: Config,
    /// The buckets, closest first. A contact belongs in bucket `i` if bit `i` is the highest set bit of its XOR
    /// distance from this node.
    buckets: Vec<Bucket>,
    /// The index of the closest non-empty bucket. In a network of `n` nodes, roughly the last `log n` buckets have
    /// contacts, and the rest are empty.
    first_used: usize,
    /// The contact that was evicted in the latest step.
    pub(super) removed: Option<BucketEntry>,
}

/// Omits `first_used`, because it can be derived from `buckets`.
impl fmt::Debug for RoutingTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RoutingTable")
            .field("me", &self.me)
            .field("config", &self.config)
            .field("buckets", &self.buckets)
            .field("removed", &self.removed)
            .finish()
    }
}

impl RoutingTable {
    pub(super) fn new(me: KademliaId, config: Config) -> Self {
        Self { me, config, buckets: vec![Bucket::default(); 64], first_used: 64, removed: None }
    }

    /// Returns the buckets, closest first.
    #[must_use]
    pub fn buckets(&self) -> &[Bucket] {
        &self.buckets
    }

    /// Returns the buckets, closest first, skipping any empty buckets at the start.
    pub(super) fn used_buckets(&self) -> &[Bucket] {
        &self.buckets[self.first_used..]
    }

    /// Returns the index of the bucket for `id`, or `None` for the node's own identifier.
    pub(super) fn bucket_index(&self, id: KademliaId) -> Option<u8> {
        self.me.distance(id).checked_ilog2().and_then(|bit| u8::try_from(bit).ok())
    }

    /// Records that a message from `contact` has arrived.
    pub(super) fn record_contact(&mut self, contact: Contact, now: Time) -> InsertOutcome {
        let Some(index) = self.bucket_index(contact.id) else { return InsertOutcome::Unchanged };
        let (k, fresh) = (self.config.k(), self.config.refresh);
        self.first_used = self.first_used.min(usize::from(index));
        let (closer, rest) = self.buckets.split_at_mut(usize::from(index));
        let bucket = &mut rest[0];
        let mut seen = BucketEntry { contact, at: now, silent: false, is_neighbor: false };
        if let Some(at) = bucket.contacts.iter().position(|entry| entry.contact == contact) {
            move_to_end(&mut bucket.contacts, at, seen, self.config.flaw);
            return InsertOutcome::Unchanged;
        }
        if bucket.contacts.len() < k {
            bucket.contacts.push(seen);
            return InsertOutcome::New;
        }
        if let Some(at) = replaceable(&bucket.contacts, self.config.flaw) {
            let removed = bucket.contacts.remove(at);
            seen.is_neighbor = removed.is_neighbor;
            bucket.contacts.push(seen);
            self.removed = Some(removed);
            return InsertOutcome::New;
        }
        // Let the bucket exceed its capacity if the closer buckets hold fewer than `k` contacts in total. This ensures
        // that the node knows all of its near neighbours, including the nodes closest to each document that it stores.
        if closer[self.first_used..].iter().map(|bucket| bucket.contacts.len()).sum::<usize>() < k {
            bucket.contacts.push(BucketEntry { is_neighbor: true, ..seen });
            return InsertOutcome::New;
        }
        let first = bucket.contacts[0];
        if bucket.waiting.is_some() || now.since(first.at) < fresh {
            return InsertOutcome::Unchanged;
        }
        bucket.waiting = Some((seen, first.contact));
        InsertOutcome::Ping(first.contact.node, index)
    }

    /// Fills the buckets with random contacts, as if the network had already been running for a long time.
    pub(super) fn populate(&mut self, mut others: Vec<Contact>, order: u64, now: Time) {
        others.sort_by_cached_key(|peer| (self.bucket_index(peer.id), content(&(order, peer.id))));
        for contact in others {
            self.record_contact(contact, now);
        }
    }

    /// Marks a contact as unresponsive.
    pub(super) fn mark_unresponsive(&mut self, contact: Contact) {
        let Some(index) = self.bucket_index(contact.id) else { return };
        let mut contacts = self.buckets[usize::from(index)].contacts.iter_mut();
        if let Some(seen) = contacts.find(|entry| entry.contact == contact) {
            seen.silent = true;
        }
    }

    /// Handles a ping timeout. If the pinged contact has not replied, it is replaced by the contact that was waiting
    /// for a place in the bucket. Returns the newly added contact, if any.
    pub(super) fn on_ping_timeout(&mut self, index: u8) -> Option<Contact> {
        let bucket = &mut self.buckets[usize::from(index)];
        let (mut newcomer, pinged) = bucket.waiting.take()?;
        // Check when the pinged contact was last seen, as well as its position. A reply moves a contact to the back of
        // the bucket, but it can still be first if it is the only contact, or if all the other contacts were seen more
        // recently.
        let is_silent = |first: &&BucketEntry| first.contact == pinged && first.at < newcomer.at;
        let first = *bucket.contacts.first().filter(is_silent)?;
        if bucket.contacts.iter().any(|entry| entry.contact == newcomer.contact) {
            return None;
        }
        self.removed = Some(BucketEntry { silent: true, ..first });
        newcomer.is_neighbor = first.is_neighbor;
        bucket.contacts.remove(0);
        let index = bucket.contacts.partition_point(|entry| entry.at <= newcomer.at);
        bucket.contacts.insert(index, newcomer);
        Some(newcomer.contact)
    }

    /// Returns up to `count` responsive contacts that are closest to `to`, closest first.
    #[must_use]
    pub fn closest(&self, to: KademliaId, count: usize) -> Vec<Contact> {
        let mut closest = Vec::with_capacity(count + self.config.k());
        // Visit the buckets in order of their distance from the target. The IDs in bucket `i` first differ from this
        // node's ID at bit `i`. If the target also differs from this node's ID at that bit, the bucket's contacts are
        // closer to the target than this node is, and a higher `i` means closer. The contacts in all other buckets are
        // farther from the target than this node is.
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
    pub(super) fn closest_except(
        &self,
        node: NodeId,
        to: KademliaId,
        count: usize,
    ) -> Vec<Contact> {
        let mut closest = self.closest(to, count + 1);
        closest.retain(|peer| peer.node != node);
        closest.truncate(count);
        closest
    }

    /// Records a lookup of `id`, which postpones the refresh of its bucket.
    pub(super) fn note_lookup(&mut self, id: KademliaId, now: Time) {
        if let Some(index) = self.bucket_index(id) {
            self.buckets[usize::from(index)].looked_up = Some(now);
        }
    }

    /// Returns the indices of the buckets that need a refresh. A bucket needs one if it is farther away than the
    /// closest contact and no identifier in its range has been looked up recently.
    pub(super) fn outdated(&self, now: Time) -> Vec<u8> {
        let is_outdated = |bucket: &Bucket| {
            bucket.looked_up.is_none_or(|at| now.since(at) >= self.config.refresh)
        };
        let farther = (0..).zip(&self.buckets).skip(self.first_used + 1);
        farther.filter(|(_, bucket)| is_outdated(bucket)).map(|(index, _)| index).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::*;

    const ME: KademliaId = KademliaId(0);

    fn table(flaw: Option<Flaw>) -> RoutingTable {
        let k = std::num::NonZeroU32::new(2).expect("2 is not zero");
        RoutingTable::new(ME, Config { k, flaw, ..Config::default() })
    }

    /// Returns a contact with this identifier.
    fn contact(id: u64) -> Contact {
        Contact {
            node: NodeId(u32::try_from(id).expect("the ID fits in a u32")),
            id: KademliaId(id),
        }
    }

    fn at(seconds: u64) -> Time {
        Time::from_nanos(seconds * 1_000_000_000)
    }

    fn bucket(table: &RoutingTable, index: usize) -> Vec<u64> {
        table.buckets()[index].contacts.iter().map(|seen| seen.contact.id.0).collect()
    }

    #[test]
    fn a_bucket_has_the_least_recently_seen_contact_first_and_keeps_the_live_ones() {
        let mut table = table(None);
        for id in [1, 2] {
            table.record_contact(contact(id), at(1));
        }
        assert_eq!(table.record_contact(contact(4), at(1)), InsertOutcome::New);
        assert_eq!(table.record_contact(contact(5), at(2)), InsertOutcome::New);
        assert_eq!(table.record_contact(contact(4), at(3)), InsertOutcome::Unchanged);
        assert_eq!(bucket(&table, 2), [5, 4]);
        assert_eq!(
            table.record_contact(contact(6), at(4)),
            InsertOutcome::Unchanged,
            "5 was seen not long ago"
        );
        table.mark_unresponsive(contact(4));
        assert_eq!(table.record_contact(contact(6), at(5)), InsertOutcome::New);
        assert_eq!(
            (bucket(&table, 2), table.removed.map(|entry| entry.contact)),
            (vec![5, 6], Some(contact(4)))
        );
        assert_eq!(
            table.record_contact(contact(0), at(6)),
            InsertOutcome::Unchanged,
            "the node itself"
        );
    }

    #[test]
    fn a_newcomer_replaces_the_first_contact_if_that_does_not_answer_a_ping() {
        let mut table = table(None);
        for id in [1, 2, 4] {
            table.record_contact(contact(id), at(1));
        }
        table.record_contact(contact(5), at(2));
        let mut answers = table.clone();
        assert_eq!(table.record_contact(contact(6), at(20)), InsertOutcome::Ping(NodeId(4), 2));
        assert_eq!(
            table.record_contact(contact(7), at(21)),
            InsertOutcome::Unchanged,
            "a ping is already pending"
        );
        table.record_contact(contact(5), at(22));
        assert_eq!(table.on_ping_timeout(2), Some(contact(6)));
        assert_eq!(bucket(&table, 2), [6, 5], "in the order in which they were seen");
        assert_eq!(table.on_ping_timeout(2), None);

        answers.record_contact(contact(6), at(20));
        answers.record_contact(contact(4), at(21));
        assert_eq!((answers.on_ping_timeout(2), bucket(&answers, 2)), (None, vec![5, 4]));
    }

    #[test]
    fn a_contact_that_answered_a_ping_is_kept_even_if_it_is_the_oldest() {
        let mut table = table(None);
        for id in [1, 2, 4, 5] {
            table.record_contact(contact(id), at(1));
        }
        assert_eq!(table.record_contact(contact(6), at(20)), InsertOutcome::Ping(NodeId(4), 2));
        table.record_contact(contact(4), at(21));
        table.record_contact(contact(5), at(22));
        assert_eq!((table.on_ping_timeout(2), bucket(&table, 2)), (None, vec![4, 5]));
    }

    #[test]
    fn a_node_knows_all_others_in_its_subtree() {
        let mut table = table(None);
        for id in [8, 9, 10, 11] {
            table.record_contact(contact(id), at(1));
        }
        assert_eq!(bucket(&table, 3).len(), 4, "fewer than two are closer");
        for id in [1, 2, 12] {
            table.record_contact(contact(id), at(2));
        }
        assert_eq!(bucket(&table, 3).len(), 4);
    }

    #[test]
    fn the_closest_contacts_are_those_with_the_least_exclusive_or() {
        let mut table = table(None);
        let ids = [1, 2, 3, 4, 6, 9, 12, 16, 40];
        for id in ids {
            table.record_contact(contact(id), at(1));
        }
        for to in 0..64 {
            let mut all = ids.map(contact).to_vec();
            all.sort_by_key(|peer| peer.id.distance(KademliaId(to)));
            all.truncate(4);
            assert_eq!(table.closest(KademliaId(to), 4), all, "to {to}");
        }
        assert_eq!(table.closest_except(NodeId(1), ME, 2), [2, 3].map(contact));
        assert_eq!(table.closest_except(NodeId(9), ME, 2), [1, 2].map(contact));
        table.mark_unresponsive(contact(1));
        assert_eq!(table.closest(ME, 1), [contact(2)], "1 is silent");
    }

    #[test]
    fn buckets_farther_away_than_the_closest_contact_are_refreshed_from_time_to_time() {
        let mut table = table(None);
        assert!(table.outdated(at(1)).is_empty(), "an empty table needs no refresh");
        table.record_contact(Contact { node: NodeId(1), id: KademliaId(1 << 61) }, at(1));
        assert_eq!(table.outdated(at(1)), [62, 63]);
        table.note_lookup(KademliaId(1 << 62), at(1));
        assert_eq!((table.outdated(at(2)), table.outdated(at(11))), (vec![63], vec![62, 63]));
    }
}
