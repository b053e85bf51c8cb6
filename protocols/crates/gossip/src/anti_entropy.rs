//! Anti-entropy: two nodes compare digests and exchange only the differences (Demers et al. 1987, §1.3).

use sim_protocol_parts::prelude::*;

use super::GossipNode;
use super::wire::{Digest, ItemKey, Message, VersionedItems};

impl GossipNode {
    /// Sends this node's digest to `count` random peers.
    pub(super) fn compare(&mut self, cx: &mut Context<Self>, count: u32, [push, pull]: [bool; 2]) {
        self.drop_tombstones(cx);
        let digest = Rc::clone(&self.map.digest);
        let others = self.pick_peers(cx, count);
        cx.multicast(others, Message::Digest { pull, push, digest });
    }

    /// Handles a peer's digest. No reply is needed if both nodes have the same data.
    pub(super) fn on_digest(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        [push, pull]: [bool; 2],
        theirs: &Digest,
    ) {
        let differs = theirs.checksum != self.map.digest.checksum;
        // If the sender is not on this node's member list, both push and pull. This node never starts an exchange with
        // a non-member, so it will have no other opportunity.
        let is_non_member = self.non_members.contains(from);
        let (push, pull) = (push || is_non_member, pull || is_non_member);
        if pull && differs || self.blocks_on_reply() {
            let lacks = self.newer_than(theirs);
            if !lacks.is_empty() || self.blocks_on_reply() {
                cx.send(from, Message::Delta(lacks));
            }
        }
        if push && differs {
            let wanted = self.older_than(theirs);
            if !wanted.is_empty() {
                cx.send(from, Message::Wanted(wanted));
            }
        }
    }

    pub(super) fn on_wanted(&self, cx: &mut Context<Self>, from: NodeId, items: &[ItemKey]) {
        let copies = items.iter().filter_map(|item| {
            let copy = self.map.copies.get(item)?;
            Some((*item, copy.stored))
        });
        cx.send(from, Message::Delta(copies.collect()));
    }

    /// Returns the entries that are missing or outdated in a peer's digest. A tombstone is only included if the peer
    /// has an older version of the key. Without this restriction, a node that had dropped a tombstone would keep
    /// receiving it again from nodes that still have it.
    fn newer_than(&self, theirs: &Digest) -> VersionedItems {
        let own = self.map.copies.iter().map(|(&item, copy)| (item, copy.stored));
        let lacks = own.filter(|(item, stored)| match theirs.versions.get(item) {
            Some(&(version, _)) => self.is_newer(stored.version, version),
            None => stored.value.is_some(),
        });
        lacks.collect()
    }

    /// Returns the items in a peer's digest that are missing or outdated on this node.
    fn older_than(&self, theirs: &Digest) -> Rc<[ItemKey]> {
        let lacks = theirs.versions.iter().filter(|&(item, &(version, is_deleted))| {
            match self.map.copies.get(item) {
                Some(copy) => self.is_newer(version, copy.stored.version),
                None => !is_deleted,
            }
        });
        lacks.map(|(&item, _)| item).collect()
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol as _;

    use super::super::testing::{DELETE, Node, X, copies, node, put, stored};
    use super::*;

    /// Runs a complete anti-entropy exchange between two nodes, with `one` as the initiator. Returns the messages that
    /// were sent.
    fn compare(one: &mut Node, other: &mut Node, [push, pull]: [bool; 2]) -> Vec<String> {
        let (mut sent, mut from) = (Vec::new(), 0);
        let mut messages = vec![Message::Digest { pull, push, digest: Rc::clone(&one.map.digest) }];
        while !messages.is_empty() {
            let to = if from == 0 { &mut *other } else { &mut *one };
            let mut cx = Context::bare(to.me, 6);
            for message in std::mem::take(&mut messages) {
                sent.push(format!("{message:?}"));
                to.on_message(&mut cx, NodeId(from), message);
            }
            messages.extend(cx.take_effects().into_iter().filter_map(|effect| match effect {
                Effect::Send { message, .. } => Some(message),
                _ => None,
            }));
            from = 1 - from;
        }
        sent
    }

    #[test]
    fn only_missing_copies_are_sent() {
        let [mut one, mut other] = [0, 1].map(|me| node(me, None));
        one.deliver_request(1, put(7));
        let sent = compare(&mut one, &mut other, [true, true]);
        assert_eq!(sent, ["Digest(x 1/n0)", "Wanted(x)", "Delta(x = 7 (1/n0))"]);
        assert_eq!(compare(&mut one, &mut other, [true, true]), ["Digest(x 1/n0)"]);
        other.deliver_request(1, put(8));
        assert_eq!(compare(&mut one, &mut other, [true, false]), ["Digest(x 1/n0)"]);
        let sent = compare(&mut one, &mut other, [false, true]);
        assert_eq!(sent, ["Digest(x 1/n0)", "Delta(x = 8 (2/n1))"]);
        assert_eq!(one.checksum(), other.checksum());
    }

    #[test]
    fn a_tombstone_is_sent_only_to_peers_that_have_the_key() {
        let [mut one, mut other] = [0, 1].map(|me| node(me, None));
        one.deliver_request(1, put(7));
        one.deliver_request(2, DELETE);
        assert_eq!(compare(&mut one, &mut other, [true, true]), ["Digest(x 2/n0)"]);
        assert!(other.copies().is_empty());
        other.deliver_message(0, Message::Delta(copies(stored(1, 0, Some(7)))));
        let sent = compare(&mut one, &mut other, [true, true]);
        assert_eq!(sent, ["Digest(x 2/n0)", "Wanted(x)", "Delta(x = deleted (2/n0))"]);
        assert_eq!(other.copies()[&X].stored.value, None);
    }
}
