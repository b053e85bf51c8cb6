//! Transfers keys to their new owners after a ring change.

use sim_protocol_parts::prelude::*;

use super::wire::{KeyEntry, Message, Record, Timer};
use super::{HashRingNode, KEEPER, RingChange, Server};

impl Server {
    pub(super) fn restore(&mut self, record: Record) {
        match record {
            Record::Ring(change) => match change.lost() {
                Some(lost) => drop(self.mark_failed(&lost)),
                None => self.unacknowledged = self.place.enter(change),
            },
            Record::Entry { key, entry } => drop(self.entries.insert(key, entry)),
            Record::Parcel { from, entries } => {
                self.place.receive(from);
                self.insert_entries(&entries);
            }
            Record::Received(by) => self.delete_keys_of(by),
        }
    }

    /// Handles a ring announcement by switching to the new ring and starting the key transfers that it requires.
    pub(super) fn on_ring(&mut self, cx: &mut Context<HashRingNode>, change: RingChange) {
        if let Some(lost) = change.lost() {
            // Only handle a failure notice if it is for this node's current ring. Ignoring a notice for a later ring is
            // safe, because the membership manager will resend it.
            if change.now.number == self.place.ring() && self.mark_failed(&lost) {
                cx.persist(Record::Ring(change));
            }
        } else if change.now.number > self.place.ring() {
            self.persist(cx, Record::Ring(change.clone()));
            self.unacknowledged = self.place.enter(change);
            self.hand_over(cx);
        }
        self.report_if_settled(cx);
    }

    /// Cancels transfers to and from the permanently failed nodes in `lost`. Returns `true` if any of them was not
    /// already known to have failed.
    fn mark_failed(&mut self, lost: &NodeSet) -> bool {
        for node in lost.iter() {
            self.unacknowledged.remove(node);
        }
        self.place.mark_failed(lost)
    }

    /// Sends the keys that have moved to their new owners, and keeps retrying until each owner acknowledges them.
    pub(super) fn hand_over(&self, cx: &mut Context<HashRingNode>) {
        for to in self.unacknowledged.iter() {
            let is_theirs = |key: Key| self.place.owner(key) == Some(to);
            let entries = self.entries.iter().filter(|(key, _)| is_theirs(**key));
            let entries = entries.map(|(&key, entry)| (key, self.entry_for_transfer(entry)));
            let entries = Rc::new(entries.collect());
            cx.send(to, Message::Parcel { ring: self.place.ring(), entries });
        }
        if !self.unacknowledged.is_empty() {
            cx.set_timer(Timer::Retry, self.config.retry);
        }
    }

    /// Stores and acknowledges the keys that another node has handed over.
    pub(super) fn on_transfer(
        &mut self,
        cx: &mut Context<HashRingNode>,
        from: NodeId,
        ring: u64,
        entries: &Rc<BTreeMap<Key, KeyEntry>>,
    ) {
        if ring != self.place.ring() {
            // Ignore the transfer. If it is for a later ring, it will be resent; if it is for an earlier one, it is a
            // delayed duplicate.
            return;
        }
        let is_new = self.place.receive(from);
        if !is_new && !entries.is_empty() {
            cx.reached("duplicate_transfer");
        }
        // Apply each transfer only once. Applying a duplicate would overwrite any values that clients have written in
        // the meantime.
        if is_new {
            self.insert_entries(entries);
            self.persist(cx, Record::Parcel { from, entries: entries.clone() });
        }
        cx.send(from, Message::Received { ring });
        self.report_if_settled(cx);
    }

    fn insert_entries(&mut self, entries: &BTreeMap<Key, KeyEntry>) {
        self.entries.extend(entries.iter().map(|(&key, entry)| (key, entry.clone())));
    }

    /// Deletes the transferred keys once their new owner has acknowledged them.
    pub(super) fn on_received(&mut self, cx: &mut Context<HashRingNode>, by: NodeId, ring: u64) {
        if ring == self.place.ring() && self.unacknowledged.contains(by) {
            // The deletion must be durable before this node reports that its transfers are complete. Otherwise a crash
            // would bring back stale copies of keys that their new owner has since changed.
            cx.persist(Record::Received(by));
            self.delete_keys_of(by);
            self.report_if_settled(cx);
        }
    }

    fn delete_keys_of(&mut self, to: NodeId) {
        self.unacknowledged.remove(to);
        let place = &self.place;
        self.entries.retain(|key, _| place.owner(*key) != Some(to));
    }

    fn report_if_settled(&self, cx: &mut Context<HashRingNode>) {
        if self.unacknowledged.is_empty() && self.place.awaited().is_empty() {
            cx.cancel_timer(Timer::Retry);
            cx.send(KEEPER, Message::Settled { ring: self.place.ring() });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{node, owns, put, ring};
    use super::*;
    use sim_protocol_parts::testing::TestNode;

    /// Creates a server with a key that moves to n3 when n3 rejoins. Returns the server and the effects of that ring
    /// change.
    fn hands_over(flaw: Option<Flaw>) -> (TestNode<HashRingNode>, Vec<String>) {
        let mut server = node(1, flaw);
        server.deliver_message(0, Message::Ring(ring(2, [1, 2])));
        let key = (0..100).map(Key).find(|key| owns(1, &[1, 2], *key) && owns(3, &[1, 2, 3], *key));
        let effects = server.deliver_request(1, put(key.expect("some key moves from n1 to n3")));
        assert!(effects.last().is_some_and(|effect| effect == "=> c1#1 done"), "{effects:?}");
        let effects = server.deliver_message(0, Message::Ring(ring(3, [1, 2, 3])));
        (server, effects)
    }

    #[test]
    fn a_key_is_kept_until_its_new_owner_has_it() {
        let (mut server, effects) = hands_over(None);
        assert_eq!(effects[..2], ["write Ring(3: {n1, n2, n3})", "flush"]);
        assert_eq!(effects[2], "-> n2 Parcel(3, {})");
        assert!(
            effects[3].starts_with("-> n3 Parcel(3, {") && effects[3].ends_with(": 7})"),
            "{effects:?}"
        );
        assert_eq!(server.fire_timer(Timer::Retry).len(), 3, "both parcels again, and the timer");
        let received = || Message::Received { ring: 3 };
        assert_eq!(server.deliver_message(2, received()), ["write Received(n2)", "flush"]);
        assert!(server.deliver_message(2, received()).is_empty());
        server.deliver_message(3, received());
        let settles =
            server.deliver_message(2, Message::Parcel { ring: 3, entries: Rc::default() });
        assert_eq!(
            settles.last().expect("the server reports that it has settled"),
            "-> n0 Settled(3)"
        );
    }

    #[test]
    fn a_duplicated_parcel_is_acknowledged_but_not_applied() {
        let entries: Rc<BTreeMap<Key, KeyEntry>> = Rc::new([(Key(0), KeyEntry::default())].into());
        let parcel = || Message::Parcel { ring: 2, entries: entries.clone() };
        let mut server = node(3, None);
        assert!(
            server.deliver_message(1, parcel()).is_empty(),
            "a parcel for a ring that it does not know"
        );
        server.deliver_message(0, Message::Ring(ring(2, [1, 2, 3])));
        assert_eq!(server.deliver_message(1, parcel())[0], "write Parcel(n1, {x: nothing})");
        assert_eq!(
            server.deliver_message(1, parcel()),
            ["reached duplicate_transfer", "-> n1 Received(2)"]
        );
    }
}
