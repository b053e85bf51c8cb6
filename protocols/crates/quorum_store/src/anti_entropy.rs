//! Anti-entropy. Replicas periodically exchange their data, so a replica that missed a write while it was unreachable
//! eventually receives it (Demers et al. 1987).

use sim_protocol_parts::prelude::*;

use super::QuorumStore;
use super::wire::{Message, Record, Timer, VersionedValue};

impl QuorumStore {
    /// Sends this node's copy of every key to a random peer. This is only practical with few keys. A larger store would
    /// first compare hashes to find out which keys differ (DeCandia et al. 2007, §4.7).
    pub(super) fn send_copies(&self, cx: &mut Context<Self>) {
        let another = cx.sample(1);
        cx.multicast(another, Message::Copies(Rc::new(self.copies.clone())));
        cx.set_timer(Timer::AntiEntropy, self.config.anti_entropy);
    }

    /// Stores any of a peer's copies that are newer than the local ones.
    pub(super) fn on_copies(
        &mut self,
        cx: &mut Context<Self>,
        copies: &BTreeMap<Key, VersionedValue>,
    ) {
        let mut missed = false;
        for (&key, &stored) in copies {
            if self.update_if_newer(key, stored) {
                cx.write(Record { key, stored, chosen_for: None });
                missed = true;
            }
        }
        if missed {
            cx.reached("caught_up");
            cx.flush();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{X, node, stored};
    use super::*;
    use sim_protocol_parts::testing::request;

    #[test]
    fn a_node_receives_missed_writes_from_another() {
        let mut nodes = [0, 1].map(|me| node(me, None));
        let write = Message::Write { id: request(1), key: X, stored: stored(1, 2, 7) };
        nodes[0].deliver_message(2, write);
        let sent = nodes[0].fire_timer(Timer::AntiEntropy);
        assert_eq!(sent[0].split_once(' ').expect("the effect has a destination").0, "->");
        assert!(sent[0].ends_with("Copies({x: 7 (1/n2)})"), "{sent:?}");
        let copies = Message::Copies(Rc::new(nodes[0].copies().clone()));
        let catch_up_effects = ["write Copy(x = 7 (1/n2))", "reached caught_up", "flush"];
        assert_eq!(nodes[1].deliver_message(0, copies.clone()), catch_up_effects);
        assert!(nodes[1].deliver_message(0, copies).is_empty());
    }
}
