//! Transfers keys to their new owners after a ring change.

use sim_protocol_parts::prelude::*;

use super::wire::{Entry, Message, Record, Timer};
use super::{Change, HashRing, KEEPER, Server};

impl Server {
    pub(super) fn restore(&mut self, record: Record) {
        match record {
            Record::Ring(change) => match change.lost() {
                Some(lost) => drop(self.lose(&lost)),
                None => self.owed = self.place.enter(change),
            },
            Record::Entry { key, entry } => drop(self.entries.insert(key, entry)),
            Record::Parcel { from, entries } => {
                self.place.receive(from);
                self.insert_entries(&entries);
            }
            Record::Received(by) => self.delete_keys_of(by),
        }
    }

    /// Handles a ring announcement by entering the new ring and starting its transfers.
    pub(super) fn on_ring(&mut self, cx: &mut Context<HashRing>, change: Change) {
        if let Some(lost) = change.lost() {
            // A failure notice for a later ring can be ignored, because the keeper will resend it.
            if change.now.number == self.place.ring() && self.lose(&lost) {
                cx.persist(Record::Ring(change));
            }
        } else if change.now.number > self.place.ring() {
            self.persist(cx, Record::Ring(change.clone()));
            self.owed = self.place.enter(change);
            self.hand_over(cx);
        }
        self.report_if_settled(cx);
    }

    /// Cancels transfers to and from permanently failed nodes. Returns whether any of them was not already known to
    /// have failed.
    fn lose(&mut self, lost: &NodeSet) -> bool {
        for node in lost.iter() {
            self.owed.remove(node);
        }
        self.place.lose(lost)
    }

    /// Sends each new owner its keys, and keeps retrying until they are acknowledged.
    pub(super) fn hand_over(&self, cx: &mut Context<HashRing>) {
        for to in self.owed.iter() {
            let is_theirs = |key: Key| self.place.owner(key) == Some(to);
            let entries = self.entries.iter().filter(|(key, _)| is_theirs(**key));
            let entries = entries.map(|(&key, entry)| (key, self.packed(entry)));
            let entries = Rc::new(entries.collect());
            cx.send(to, Message::Parcel { ring: self.place.ring(), entries });
        }
        if !self.owed.is_empty() {
            cx.set_timer(Timer::Retry, self.config.retry);
        }
    }

    /// Stores and acknowledges the keys that another node has handed over.
    pub(super) fn on_parcel(
        &mut self,
        cx: &mut Context<HashRing>,
        from: NodeId,
        ring: u64,
        entries: &Rc<BTreeMap<Key, Entry>>,
    ) {
        if ring != self.place.ring() {
            // A parcel for a later ring will be resent, and one for an earlier ring is a delayed duplicate.
            return;
        }
        let is_new = self.place.receive(from);
        if !is_new && !entries.is_empty() {
            cx.reached("sent_again");
        }
        // A duplicate must not overwrite what clients have written since.
        if is_new {
            self.insert_entries(entries);
            self.persist(cx, Record::Parcel { from, entries: entries.clone() });
        }
        cx.send(from, Message::Received { ring });
        self.report_if_settled(cx);
    }

    fn insert_entries(&mut self, entries: &BTreeMap<Key, Entry>) {
        self.entries.extend(entries.iter().map(|(&key, entry)| (key, entry.clone())));
    }

    /// Deletes the transferred keys once their new owner has acknowledged them.
    pub(super) fn on_received(&mut self, cx: &mut Context<HashRing>, by: NodeId, ring: u64) {
        if ring == self.place.ring() && self.owed.contains(by) {
            // The deletion must be durable before this node reports that it has settled. Otherwise
            // a crash would bring back keys that their owner has changed since.
            cx.persist(Record::Received(by));
            self.delete_keys_of(by);
            self.report_if_settled(cx);
        }
    }

    fn delete_keys_of(&mut self, to: NodeId) {
        self.owed.remove(to);
        let place = &self.place;
        self.entries.retain(|key, _| place.owner(*key) != Some(to));
    }

    fn report_if_settled(&self, cx: &mut Context<HashRing>) {
        if self.owed.is_empty() && self.place.awaited().is_empty() {
            cx.cancel_timer(Timer::Retry);
            cx.send(KEEPER, Message::Settled { ring: self.place.ring() });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{node, of, put, ring};
    use super::*;
    use sim_protocol_parts::testing::TestNode;

    /// Creates a server with a key that moves to n3 when n3 rejoins. Returns the server and the effects of that ring
    /// change.
    fn hands_over(flaw: Option<Flaw>) -> (TestNode<HashRing>, Vec<String>) {
        let mut server = node(1, flaw);
        server.deliver_message(0, Message::Ring(ring(2, [1, 2])));
        let key = (0..100).map(Key).find(|key| of(1, &[1, 2], *key) && of(3, &[1, 2, 3], *key));
        let effects = server.deliver_request(1, put(key.expect("at least one candidate matches")));
        assert!(effects.last().is_some_and(|it| it == "=> c1#1 done"), "{effects:?}");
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
        let entries: Rc<BTreeMap<Key, Entry>> = Rc::new([(Key(0), Entry::default())].into());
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
            ["reached sent_again", "-> n1 Received(2)"]
        );
    }
}
