//! Garbage collection of tombstones and edits once they are *causally stable* (Baquero, Almeida and Shoker 2017).
//!
//! A deleted character's tombstone is needed as long as a user who has not seen the deletion might insert text next to
//! it. Each node therefore tracks which edits its peers have on disk. A tombstone can be discarded once every peer has
//! the deletion, and this node has every edit that the peers made before they received the deletion. No future edit can
//! then refer to the character, because users only insert text next to visible characters.

use sim_protocol_parts::prelude::*;

use super::SharedTextNode;
use super::wire::{Edit, TextChange};

impl SharedTextNode {
    /// Records which edits the peer `from` has on disk, as given by its version vector.
    pub(super) fn note_report(&mut self, from: NodeId, peer_version: &[u32]) {
        if peer_version[from.index()] > self.known[from.index()] {
            // Ignore this version vector, because some of the peer's own edits have not arrived here yet, and they may
            // refer to a deleted character.
            return;
        }
        for (reported, peer_version) in self.reported[from.index()].iter_mut().zip(peer_version) {
            *reported = (*reported).max(*peer_version);
        }
    }

    /// Discards the edits that every node has received, along with any tombstones that those edits created.
    pub(super) fn collect(&mut self, cx: &mut Context<Self>) {
        let others = || self.reported.iter().enumerate().filter(|(at, _)| *at != self.me.index());
        let everywhere = |(by, &known): (usize, &u32)| {
            others().map(|(_, reported)| reported[by]).fold(known, u32::min)
        };
        let stable: Vec<u32> = self.known.iter().enumerate().map(everywhere).collect();
        if stable == self.collected {
            return;
        }
        let is_stable = |edit: &mut Edit| edit.name.number <= stable[edit.name.by.index()];
        for edit in self.edits.extract_if(.., is_stable) {
            if let TextChange::Erase(letter) = edit.change
                && self.text.forget(letter)
            {
                cx.reached("tombstone_collected");
            }
        }
        self.collected = stable;
    }
}

#[cfg(test)]
mod tests {
    use sim_core::check::Invariant;
    use sim_core::internal::rng::RngKey;
    use sim_core::protocol::{Cluster, Destination, Effect};
    use sim_core::{ClientId, Protocol, RequestId};
    use sim_protocol_parts::testing::step;

    use super::super::wire::{Command, Message, Timer};
    use super::super::{Config, StableCharacterOrder, StrongConvergence, TextIntegrity};
    use super::*;

    type Node = SharedTextNode;

    /// Three nodes edit the text and collect tombstones while messages are reordered, duplicated and lost.
    #[test]
    fn the_invariants_hold_while_letters_are_dropped() {
        let config = Config { collect_tombstones: true, ..Config::default() };
        let cluster = Cluster::new(vec![config; 3]);
        let mut collected = 0;
        for seed in 0..100 {
            let mut draw = RngKey::new(seed).draw();
            let mut below = |most: usize| {
                u32::try_from(draw.below(most as u64)).expect("the number fits in 32 bits")
            };
            let mut nodes = [0, 1, 2].map(|me| Node::new(NodeId(me), &cluster));
            let mut invariants: [Box<dyn Invariant<Node>>; 3] = [
                Box::new(StrongConvergence::default()),
                Box::new(TextIntegrity::default()),
                Box::new(StableCharacterOrder),
            ];
            let mut messages: Vec<(u32, u32, Message)> = Vec::new();
            for number in 1..400 {
                let (mut me, does) = (below(3), below(10));
                if does > 3 && !messages.is_empty() {
                    let at = below(messages.len()) as usize;
                    // One in five messages is duplicated, and one in five is lost.
                    let again = messages[at].clone();
                    let (from, to, message) = messages.swap_remove(at);
                    let fate = below(5);
                    if fate == 0 {
                        continue;
                    }
                    if fate == 1 {
                        messages.push(again);
                    }
                    me = to;
                    let mut cx = Context::bare(NodeId(me), 3);
                    nodes[me as usize].on_message(&mut cx, NodeId(from), message);
                    check(&mut invariants, &nodes, me, cx, &mut messages);
                    continue;
                }
                let mut cx = Context::bare(NodeId(me), 3);
                let node = &mut nodes[me as usize];
                if does == 0 {
                    node.on_timer(&mut cx, Timer::AntiEntropy);
                    let effects = cx.effects().iter().map(|effect| format!("{effect:?}"));
                    collected +=
                        effects.filter(|effect| effect == "reached tombstone_collected").count();
                } else {
                    let at = below(node.text().visible() + 1);
                    let command = if below(2) == 0 {
                        Command::Erase { letters: 1 + below(2), at }
                    } else {
                        Command::Type {
                            word: format!("{}{number}", ["a", "b", "c"][me as usize]),
                            at,
                        }
                    };
                    node.on_request(&mut cx, RequestId { client: ClientId(me), number }, command);
                }
                check(&mut invariants, &nodes, me, cx, &mut messages);
            }
        }
        assert!(collected > 100, "{collected}");
    }

    /// Checks a step against the invariants, and queues the messages that it sent.
    fn check(
        invariants: &mut [Box<dyn Invariant<Node>>],
        nodes: &[Node; 3],
        me: u32,
        mut cx: Context<Node>,
        messages: &mut Vec<(u32, u32, Message)>,
    ) {
        let effects = cx.take_effects();
        for invariant in invariants {
            assert_eq!(invariant.observe(&step(me, &nodes[me as usize], &effects)), Ok(()));
        }
        for effect in effects {
            if let Effect::Send { to, message } = effect {
                let others = (0..3).filter(|other| *other != me);
                let to =
                    others.filter(|other| !matches!(to, Destination::One(to) if to.0 != *other));
                messages.extend(to.map(|to| (me, to, message.clone())));
            }
        }
    }
}
