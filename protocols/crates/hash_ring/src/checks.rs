//! Invariants and a liveness property for membership changes.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::waiting::BlockedNodeTracker;

use super::wire::Record;
use super::{HashRingNode, KEEPER, RingView};

/// Returns a server's view of the ring, or `None` if the node is the membership manager.
fn place(state: &HashRingNode) -> Option<&RingView> {
    match state {
        HashRingNode::Server(server) => Some(server.place()),
        HashRingNode::Keeper(_) => None,
    }
}

/// `one_owner_per_key`: no two nodes serve the same key.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneOwnerPerKey {
    /// The keys that were written.
    keys: BTreeSet<Key>,
    /// Each server's incarnation (restart count) and view of the ring. For a server that has crashed, this is the view
    /// that it will read from disk when it restarts.
    nodes: SortedMap<NodeId, (u32, RingView)>,
}

impl Invariant<HashRingNode> for OneOwnerPerKey {
    fn observe(&mut self, step: &Step<'_, HashRingNode>) -> Result<(), String> {
        let mut new = BTreeSet::new();
        for record in step.records() {
            match record {
                Record::Entry { key, .. } if self.keys.insert(*key) => drop(new.insert(*key)),
                // Stop tracking nodes that have failed permanently, because they will never serve a key again.
                Record::Ring(change) if step.node == KEEPER => {
                    let lost = change.lost().unwrap_or_default();
                    lost.iter().for_each(|node| drop(self.nodes.remove(&node)));
                }
                _ => {}
            }
        }
        let Some(state) = step.state else {
            match self.nodes.get_mut(&step.node) {
                // A crash interrupted the step, so replay its records to get the view that the node will recover.
                Some((incarnation, place)) if *incarnation == step.incarnation => {
                    step.records().for_each(|record| place.restore(record));
                }
                // No step has shown what this process recovered, which can include a write that was never synced. It may
                // already have handed over its keys, so its view is unknown until it completes a step.
                _ => drop(self.nodes.remove(&step.node)),
            }
            return Ok(());
        };
        let Some(place) = place(state) else { return Ok(()) };
        let known = self.nodes.get(&step.node);
        let has_moved = known
            .is_none_or(|(incarnation, known)| *incarnation != step.incarnation || known != place);
        let before = if has_moved {
            self.nodes.insert(step.node, (step.incarnation, place.clone()))
        } else {
            None
        };
        if !has_moved && new.is_empty() {
            return Ok(());
        }
        // Check only the keys that could have gained a second owner in this step: new keys, and keys that this node has
        // just started to serve.
        let keys = if has_moved { &self.keys } else { &new };
        let is_old = |key: Key| {
            !new.contains(&key) && before.as_ref().is_some_and(|(_, known)| known.answers_for(key))
        };
        for key in keys.iter().filter(|key| place.answers_for(**key) && !is_old(**key)) {
            let mut others = self.nodes.iter().filter(|(other, _)| **other != step.node);
            if let Some((other, _)) = others.find(|(_, (_, theirs))| theirs.answers_for(*key)) {
                return Err(format!(
                    "{} and {other} both served {key:?} at the same time",
                    step.node
                ));
            }
        }
        Ok(())
    }
}

/// `minimal_key_movement`: a key moves only to a joining node or from a leaving node.
///
/// Karger et al. (1997) call this property of consistent hashing *monotonicity*.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub struct MinimalKeyMovement;

/// The number of sample keys to check, whether or not they have been written.
const KEYS: u32 = 50;

impl Invariant<HashRingNode> for MinimalKeyMovement {
    fn observe(&mut self, step: &Step<'_, HashRingNode>) -> Result<(), String> {
        let Some(place) = step.state.and_then(place) else { return Ok(()) };
        let changes = step.records().filter_map(|record| match record {
            Record::Ring(change) => Some(change),
            _ => None,
        });
        for change in changes {
            let [before, now] = [&change.before, &change.now];
            let tables = [before, now].map(|ring| (ring, ring.table()));
            for key in (0..KEYS).map(Key) {
                let [was, is] = tables.each_ref().map(|(ring, at)| place.owner_on(ring, at, key));
                let (Some(was), Some(is)) = (was, is) else { continue };
                let stayed =
                    |node: NodeId| [before, now].iter().all(|ring| ring.members.contains(node));
                if was != is && stayed(was) && stayed(is) {
                    let number = now.number;
                    return Err(format!(
                        "version {number} of the ring moved {key:?} from {was} to {is}, \
                         although neither node joined or left"
                    ));
                }
            }
        }
        Ok(())
    }
}

/// `rebalancing_completes`: each node stores exactly the keys that it owns.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct EventualRebalance {
    blocked: BlockedNodeTracker<NodeSet>,
    has_begun: bool,
}

impl LivenessChecker<HashRingNode> for EventualRebalance {
    fn observe(&mut self, step: &Step<'_, HashRingNode>) {
        if let Some(state) = step.state {
            let awaited = state.awaited();
            self.has_begun |= !awaited.is_empty();
            self.blocked.see(step.time, step.node, (!awaited.is_empty()).then_some(awaited));
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.blocked.lose(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.blocked.nobody_since()
    }

    fn missing_occasion(&self) -> Option<&'static str> {
        (!self.has_begun).then_some("no `add` or `remove` changed the ring")
    }

    fn waiting_for(&self) -> String {
        let mut reasons = self.blocked.nodes().map(|(node, awaited)| {
            format!("{node} is still transferring keys to or from {awaited:?}")
        });
        reasons.join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("unfinished transfer")
    }
}
