//! Anti-entropy: two nodes compare hashes of the keys that they both replicate, and exchange only the parts that differ
//! (DeCandia et al. 2007, §4.7).

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::ring::place;

use super::wire::{Message, SiblingsByKey};
use super::{DynamoNode, ReplicaPlacement, Siblings};

/// The number of parts into which the key space is divided for anti-entropy. Each part has its own hash.
const PARTS: usize = 64;

/// The hashes that this node compares with each peer during anti-entropy. For each peer, there is one hash per part of
/// the key space, computed over the keys that both this node and that peer replicate.
///
/// The hashes are maintained incrementally: a write updates one hash for each peer that replicates the key. The cost of
/// comparing hashes with a peer therefore does not depend on the number of keys.
#[derive(Clone, Default)]
pub(super) struct PeerDigests(SortedMap<NodeId, Rc<[u64; PARTS]>>);

impl fmt::Debug for PeerDigests {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.0.keys()).finish()
    }
}

fn part(key: Key) -> usize {
    (place(&key) % PARTS as u64) as usize
}

impl PeerDigests {
    pub(super) fn new(me: NodeId, placement: &ReplicaPlacement, copies: &SiblingsByKey) -> Self {
        let mut digests = Self::default();
        for (&key, copy) in copies {
            digests.change(me, placement, key, None, Some(copy));
        }
        digests
    }

    /// Updates the hashes when the copy of `key` changes from `before` to `now`.
    pub(super) fn change(
        &mut self,
        me: NodeId,
        placement: &ReplicaPlacement,
        key: Key,
        before: Option<&Rc<Siblings>>,
        now: Option<&Rc<Siblings>>,
    ) {
        let replicas = placement.replicas(key);
        if replicas.contains(me) {
            let hash = |copy: Option<&Rc<Siblings>>| copy.map_or(0, |copy| content(&(key, copy)));
            let change = hash(before) ^ hash(now);
            for node in replicas.iter().filter(|node| *node != me) {
                let hashes = self.0.entry(node).or_insert_with(|| Rc::new([0; PARTS]));
                Rc::make_mut(hashes)[part(key)] ^= change;
            }
        }
    }

    fn of(&self, node: NodeId) -> Rc<[u64; PARTS]> {
        self.0.get(&node).cloned().unwrap_or_else(|| Rc::new([0; PARTS]))
    }
}

impl DynamoNode {
    /// Starts an anti-entropy exchange with the next peer, in round-robin order.
    pub(super) fn start_anti_entropy(&self, cx: &mut Context<Self>) {
        let peers = cx.peers();
        if !peers.is_empty() {
            let next = peers.get(self.ticks as usize % peers.len());
            let (epoch, hashes) = (self.placement.epoch(), self.digests.of(next));
            cx.send(next, Message::Hashes { epoch, hashes });
        }
    }

    /// Compares a peer's hashes with this node's hashes. For each part of the key space whose hashes differ, sends the
    /// peer this node's copies of the keys that both nodes replicate.
    pub(super) fn on_hashes(
        &self,
        cx: &mut Context<Self>,
        from: NodeId,
        epoch: u64,
        hashes: &[u64],
    ) {
        if epoch != self.placement.epoch() {
            if epoch < self.placement.epoch() {
                cx.send(from, Message::Ring(self.placement.clone()));
            }
            return;
        }
        let ours = self.digests.of(from);
        if *ours == hashes {
            return;
        }
        let is_shared = |key: Key| {
            let replicas = self.placement.replicas(key);
            replicas.contains(self.me) && replicas.contains(from)
        };
        let differs = |key: Key| ours[part(key)] != hashes[part(key)] && is_shared(key);
        let copies = self.copies.iter().filter(|(key, _)| differs(**key));
        let copies: SiblingsByKey = copies.map(|(&key, copy)| (key, copy.clone())).collect();
        if !copies.is_empty() {
            cx.send(from, Message::Copies(Rc::new(copies)));
        }
    }
}
