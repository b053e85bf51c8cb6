//! Rumour mongering: a node forwards new updates until too many peers already know them (Demers et al. 1987, §1.4).

use sim_protocol_parts::prelude::*;

use super::wire::{Copies, Item, Message, Version};
use super::{Gossip, Spread};

impl Gossip {
    /// Starts spreading rumours about the given items, if rumour mongering is enabled.
    pub(super) fn spread_rumours(&mut self, news: impl IntoIterator<Item = Item>) {
        if self.config.spread == Spread::Rumours {
            self.rumours.extend(news.into_iter().map(|item| (item, 0)));
        }
    }

    /// Sends all active rumours to random peers.
    pub(super) fn send_rumours(&mut self, cx: &mut Context<Self>) {
        self.drop_tombstones(cx);
        let items = self.rumours.keys();
        let copies: Copies =
            items.filter_map(|&item| Some((item, self.map.copies.get(&item)?.stored))).collect();
        if copies.is_empty() {
            return;
        }
        let others = self.pick(cx, self.config.fanout.get());
        if others.is_empty() {
            // There are no other members. Any node added later will catch up through anti-entropy.
            return self.rumours.clear();
        }
        if self.config.stop.is_blind() {
            for _ in others.iter() {
                copies.iter().for_each(|&(item, _)| self.count_contact(cx, item));
            }
        }
        cx.multicast(others, Message::Rumours(copies));
    }

    pub(super) fn on_rumours(&mut self, cx: &mut Context<Self>, from: NodeId, copies: &Copies) {
        let known = copies.iter().filter(|(item, stored)| {
            let own = self.map.copies.get(item).map(|copy| copy.stored.version);
            own.is_some_and(|own| !self.is_newer(stored.version, own))
        });
        let known: Rc<[_]> = known.map(|&(item, stored)| (item, stored.version)).collect();
        if !known.is_empty() && !self.config.stop.is_blind() {
            cx.send(from, Message::Known(known));
        }
        let news = self.merge(cx, copies);
        self.spread_rumours(news);
    }

    /// Handles a peer's feedback that it already knew these rumours.
    pub(super) fn on_known(&mut self, cx: &mut Context<Self>, known: &[(Item, Version)]) {
        for (item, version) in known {
            // Ignore the feedback if this node is now spreading a newer version.
            if self.map.copies.get(item).is_some_and(|copy| copy.stored.version == *version) {
                self.count_contact(cx, *item);
            }
        }
    }

    /// Counts a contact towards stopping the rumour about `item`.
    fn count_contact(&mut self, cx: &mut Context<Self>, item: Item) {
        let Some(contacts) = self.rumours.get_mut(&item) else { return };
        *contacts += 1;
        let contacts = *contacts;
        if self.loses_interest(cx, contacts) {
            cx.reached("lost_interest");
            self.rumours.remove(&item);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{X, copies, put, stored, with};
    use super::super::{Config, Stop, Timer};
    use super::*;

    fn config(stop: Stop) -> Config {
        Config { spread: Spread::Rumours, stop, ..Config::default() }
    }

    #[test]
    fn a_rumour_is_spread_until_two_peers_already_know_it() {
        let mut node = with(0, config(Stop::Counter));
        node.deliver_request(1, put(7));
        let tells = node.fire_timer(Timer::Round);
        assert!(tells[0].ends_with("Rumours(x = 7 (1/n0))"), "{tells:?}");
        let known = || Message::Known([(X, stored(1, 0, None).version)].into());
        assert!(node.deliver_message(1, known()).is_empty());
        assert_eq!(node.deliver_message(2, known()), ["reached lost_interest"]);
        assert_eq!(node.fire_timer(Timer::Round), ["timer Round in 100ms"]);
    }

    #[test]
    fn new_rumours_are_forwarded_and_known_ones_are_reported() {
        let mut node = with(0, config(Stop::Counter));
        let rumour = || Message::Rumours(copies(stored(1, 1, Some(7))));
        assert_eq!(node.deliver_message(1, rumour()), ["write Copy(x = 7 (1/n1))", "flush"]);
        assert!(node.has_rumours());
        assert_eq!(node.deliver_message(1, rumour()), ["-> n1 Known(x 1/n1)"]);
        let mut blind = with(0, config(Stop::BlindCounter));
        blind.deliver_message(1, rumour());
        assert!(blind.deliver_message(1, rumour()).is_empty());
        blind.fire_timer(Timer::Round);
        assert!(!blind.has_rumours(), "three peers were contacted");
    }
}
