//! Rumour mongering: a node keeps forwarding a new update until it has contacted too many peers that already have it
//! (Demers et al. 1987, §1.4).

use sim_protocol_parts::prelude::*;

use super::wire::{ItemKey, Message, Version, VersionedItems};
use super::{GossipNode, GossipStrategy};

impl GossipNode {
    /// Starts spreading rumours about the given items, if rumour mongering is enabled.
    pub(super) fn spread_rumours(&mut self, updated: impl IntoIterator<Item = ItemKey>) {
        if self.config.spread == GossipStrategy::Rumours {
            self.rumours.extend(updated.into_iter().map(|item| (item, 0)));
        }
    }

    /// Sends all active rumours to random peers.
    pub(super) fn send_rumours(&mut self, cx: &mut Context<Self>) {
        self.drop_tombstones(cx);
        let items = self.rumours.keys();
        let copies: VersionedItems =
            items.filter_map(|&item| Some((item, self.map.copies.get(&item)?.stored))).collect();
        if copies.is_empty() {
            return;
        }
        let others = self.pick_peers(cx, self.config.fanout.get());
        if others.is_empty() {
            // Discard the rumours, because there are no other members to send them to. Any node that is added later
            // will catch up through anti-entropy.
            return self.rumours.clear();
        }
        if self.config.stop_rule.is_blind() {
            for _ in others.iter() {
                copies.iter().for_each(|&(item, _)| self.count_contact(cx, item));
            }
        }
        cx.multicast(others, Message::Rumours(copies));
    }

    pub(super) fn on_rumours(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        copies: &VersionedItems,
    ) {
        let known = copies.iter().filter(|(item, stored)| {
            let own = self.map.copies.get(item).map(|copy| copy.stored.version);
            own.is_some_and(|own| !self.is_newer(stored.version, own))
        });
        let known: Rc<[_]> = known.map(|&(item, stored)| (item, stored.version)).collect();
        if !known.is_empty() && !self.config.stop_rule.is_blind() {
            cx.send(from, Message::Known(known));
        }
        let updated = self.merge(cx, copies);
        self.spread_rumours(updated);
    }

    /// Handles a peer's reply that it already had the updates listed in `known`.
    pub(super) fn on_known(&mut self, cx: &mut Context<Self>, known: &[(ItemKey, Version)]) {
        for (item, version) in known {
            // Ignore the peer's reply if it is about an older version than the one that this node is now spreading.
            if self.map.copies.get(item).is_some_and(|copy| copy.stored.version == *version) {
                self.count_contact(cx, *item);
            }
        }
    }

    /// Counts one exchange with a peer towards the stopping rule for `item`, and stops spreading that rumour if the
    /// rule is met. Unless the rule is blind, this is only called for peers that already knew the rumour.
    fn count_contact(&mut self, cx: &mut Context<Self>, item: ItemKey) {
        let Some(contacts) = self.rumours.get_mut(&item) else { return };
        *contacts += 1;
        let contacts = *contacts;
        if self.should_stop_spreading(cx, contacts) {
            cx.reached("rumour_stopped");
            self.rumours.remove(&item);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{X, copies, put, stored, with};
    use super::super::{Config, StoppingRule, Timer};
    use super::*;

    fn config(stop_rule: StoppingRule) -> Config {
        Config { spread: GossipStrategy::Rumours, stop_rule, ..Config::default() }
    }

    #[test]
    fn a_rumour_is_spread_until_two_peers_already_know_it() {
        let mut node = with(0, config(StoppingRule::Counter));
        node.deliver_request(1, put(7));
        let effects = node.fire_timer(Timer::Round);
        assert!(effects[0].ends_with("Rumours(x = 7 (1/n0))"), "{effects:?}");
        let known = || Message::Known([(X, stored(1, 0, None).version)].into());
        assert!(node.deliver_message(1, known()).is_empty());
        assert_eq!(node.deliver_message(2, known()), ["reached rumour_stopped"]);
        assert_eq!(node.fire_timer(Timer::Round), ["timer Round in 100ms"]);
    }

    #[test]
    fn new_rumours_are_forwarded_and_known_ones_are_reported() {
        let mut node = with(0, config(StoppingRule::Counter));
        let rumour = || Message::Rumours(copies(stored(1, 1, Some(7))));
        assert_eq!(node.deliver_message(1, rumour()), ["write Copy(x = 7 (1/n1))", "flush"]);
        assert!(node.has_rumours());
        assert_eq!(node.deliver_message(1, rumour()), ["-> n1 Known(x 1/n1)"]);
        let mut blind = with(0, config(StoppingRule::BlindCounter));
        blind.deliver_message(1, rumour());
        assert!(blind.deliver_message(1, rumour()).is_empty());
        blind.fire_timer(Timer::Round);
        assert!(!blind.has_rumours(), "three peers were contacted");
    }
}
