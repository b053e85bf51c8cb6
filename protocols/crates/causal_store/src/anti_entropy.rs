//! Anti-entropy: two nodes compare hashes to find the keys on which they differ, and exchange those keys (Demers et al.
//! 1987; DeCandia et al. 2007, §4.7).

use sim_protocol_parts::prelude::*;

use super::tree::has_one_key;
use super::wire::{Message, Record, Timer};
use super::{CausalStore, MerkleBranch, Siblings};

impl CausalStore {
    /// Starts an anti-entropy exchange with a random peer.
    pub(super) fn start_anti_entropy(&mut self, cx: &mut Context<Self>) {
        self.metrics.record_exchange(self.copies.len());
        let another = cx.sample(1);
        cx.multicast(another, self.root());
        cx.set_timer(Timer::AntiEntropy, self.config.anti_entropy);
    }

    /// Returns a message with the root hash of this node's Merkle tree.
    pub(super) fn root(&self) -> Message {
        Message::Hashes([(MerkleBranch::ROOT, self.tree.hash_of(MerkleBranch::ROOT))].into())
    }

    /// Compares a peer's hashes with the local ones, and replies with the child hashes of each branch that differs.
    ///
    /// The values in a branch are only sent if the branch is empty on one of the two nodes, or contains just one key on
    /// each node. Narrowing down the difference first avoids sending values that the peer already has.
    pub(super) fn on_hashes(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        hashes: &[(MerkleBranch, u64)],
    ) {
        let mut child_hashes = Vec::new();
        for &(branch, theirs) in hashes {
            let ours = self.tree.hash_of(branch);
            if ours == theirs {
                continue;
            }
            if branch == MerkleBranch::ROOT {
                self.metrics.record_root_mismatch();
            }
            let is_exact = ours == 0 || theirs == 0 || has_one_key(ours) && has_one_key(theirs);
            match branch.parts() {
                // Always answer the root hash with more hashes rather than values, to give in-flight writes time to
                // arrive.
                Some(parts) if !is_exact || branch == MerkleBranch::ROOT => {
                    child_hashes.extend(parts.map(|part| (part, self.tree.hash_of(part))));
                }
                _ => {
                    let copies = Rc::new(self.copies_of(branch));
                    self.metrics.record_copies(copies.len());
                    cx.send(from, Message::Leaf { branch, copies });
                }
            }
        }
        if !child_hashes.is_empty() {
            self.metrics.record_hashes(child_hashes.len());
            cx.send(from, Message::Hashes(child_hashes.into()));
        }
    }

    /// Merges a peer's entries for one branch of the Merkle tree, and replies with any local entries that still differ.
    pub(super) fn on_leaf(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        branch: MerkleBranch,
        copies: &BTreeMap<Key, Siblings>,
    ) {
        self.merge_copies(cx, copies);
        let mut missing = self.copies_of(branch);
        missing.retain(|key, siblings| copies.get(key) != Some(siblings));
        if !missing.is_empty() {
            self.metrics.record_copies(missing.len());
            cx.send(from, Message::Copies(Rc::new(missing)));
        }
    }

    /// Merges entries received from a peer into local storage.
    pub(super) fn merge_copies(
        &mut self,
        cx: &mut Context<Self>,
        copies: &BTreeMap<Key, Siblings>,
    ) {
        let empty = Siblings::default();
        let mut has_changed = false;
        for (&key, theirs) in copies {
            let ours = self.copies.get(&key).unwrap_or(&empty);
            if ours == theirs {
                continue;
            }
            let merged = self.merge(cx, ours, theirs);
            if merged != *ours {
                cx.write(Record { key, siblings: merged.clone(), write: None });
                self.store(key, merged);
                self.update_tree(key);
                has_changed = true;
            }
        }
        if has_changed {
            cx.flush();
            self.reply_to_waiting_reads(cx);
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Protocol as _;
    use sim_core::protocol::Effect;

    use super::super::VersionVector;
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, node, put, request_for};
    use super::*;
    use sim_protocol_parts::kv::Command;

    /// Runs a complete anti-entropy exchange, initiated by the first node. Returns the names of the messages that were
    /// sent.
    fn compare(nodes: &mut [Node; 2]) -> Vec<&'static str> {
        let mut effects = Vec::new();
        let (mut from, mut to) = (0, 1);
        let mut in_flight = vec![nodes[from].root()];
        while !in_flight.is_empty() {
            let mut cx = Context::bare(NodeId(to), 2);
            for message in in_flight {
                effects.push(message.name());
                nodes[to as usize].on_message(&mut cx, NodeId(from as u32), message);
            }
            let messages = cx.take_effects().into_iter().filter_map(|effect| match effect {
                Effect::Send { message, .. } => Some(message),
                _ => None,
            });
            in_flight = messages.collect();
            (from, to) = (to as usize, from as u32);
        }
        effects
    }

    /// Returns two nodes that have each written a different value to the same key.
    fn diverged_nodes(flaw: Option<Flaw>) -> [Node; 2] {
        let mut nodes = [0, 1].map(|me| node(me, flaw));
        for (number, node) in (1..).zip(&mut nodes) {
            node.deliver_request(number, put(u64::from(number), &VersionVector::default()));
        }
        nodes
    }

    #[test]
    fn two_nodes_exchange_only_the_keys_that_differ() {
        let mut nodes = diverged_nodes(None);
        assert_eq!(compare(&mut nodes), ["Hashes", "Hashes", "Leaf", "Copies"]);
        assert_eq!(nodes[0].copies(), nodes[1].copies());
        assert_eq!(format!("{:?}", nodes[0].copies()), "{x: 1 (1/n0), 2 (1/n1)}");
        assert_eq!(compare(&mut nodes), ["Hashes"]);
        // Give both nodes the same two hundred keys. Then make three writes, each of which reaches only one node.
        let keys: BTreeMap<Key, Siblings> =
            (1..200).map(|key| (Key(key), nodes[0].copy_of(Key(0)))).collect();
        for node in &mut nodes {
            node.deliver_message(2, Message::Copies(Rc::new(keys.clone())));
        }
        let ask =
            |key| request_for(Command::Put { key: Key(key), value: 7 }, &VersionVector::default());
        nodes[0].deliver_request(3, ask(50));
        nodes[1].deliver_request(3, ask(51));
        nodes[1].deliver_request(4, ask(2_000));
        let before = nodes.each_ref().map(|node| node.metrics.sent());
        compare(&mut nodes);
        assert_eq!(nodes[0].copies(), nodes[1].copies());
        let after = nodes.each_ref().map(|node| node.metrics.sent());
        // Four entries are sent. Three are the new writes. The fourth is an outdated entry, which is sent because the
        // node that holds it reaches that key's leaf in the Merkle tree first.
        assert_eq!(after.iter().sum::<u64>() - before.iter().sum::<u64>(), 4);
    }

    #[test]
    fn with_hashes_of_the_keys_alone_no_difference_is_found() {
        let mut nodes = diverged_nodes(Some(Flaw::MerkleTreeIgnoresValues));
        assert_eq!(compare(&mut nodes), ["Hashes"]);
        assert_ne!(nodes[0].copies(), nodes[1].copies());
    }
}
