//! Invariants of the hash ring, which are checked only when a node switches to a new version (epoch) of the ring.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::LastObservedValues;

use crate::{DynamoNode, ReplicaPlacement};

/// Tracks the most recently observed incarnation (restart count) and ring epoch of each node.
#[derive(Clone, Default, Hash, Debug)]
struct EpochTracker(LastObservedValues<(u32, u64)>);

impl EpochTracker {
    /// Returns the node's mapping from keys to replicas if the node has just restarted or switched to a new version
    /// (epoch) of the ring. Returns `None` otherwise, or if the node has no ring yet.
    fn entered<'a>(&mut self, step: &Step<'a, DynamoNode>) -> Option<&'a ReplicaPlacement> {
        let placement = step.state?.placement();
        let now = (step.incarnation, placement.epoch());
        (self.0.note(step.node.index(), now) != now && now.1 > 0).then_some(&**placement)
    }
}

/// `ring_agreement`: nodes in the same ring epoch agree on the replicas of every key.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct RingAgreement {
    epochs: EpochTracker,
    /// Maps each epoch to a hash of the ring in that epoch.
    rings: BTreeMap<u64, u64>,
}

impl Invariant<DynamoNode> for RingAgreement {
    fn observe(&mut self, step: &Step<'_, DynamoNode>) -> Result<(), String> {
        let Some(placement) = self.epochs.entered(step) else { return Ok(()) };
        let (epoch, digest) = (placement.epoch(), placement.digest());
        match *self.rings.entry(epoch).or_insert(digest) == digest {
            true => Ok(()),
            false => Err(format!(
                "{} disagrees with the other nodes about the placement of keys in epoch {epoch}",
                step.node
            )),
        }
    }
}

/// `virtual_nodes_match_weight`: each member has virtual nodes in proportion to its weight, and at least one.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct WeightedPlacement {
    epochs: EpochTracker,
    /// The epoch and digest of the most recently checked ring. Most nodes have the same ring, so this avoids checking
    /// it again for each node.
    counted: Option<(u64, u64)>,
}

impl Invariant<DynamoNode> for WeightedPlacement {
    fn observe(&mut self, step: &Step<'_, DynamoNode>) -> Result<(), String> {
        let Some(placement) = self.epochs.entered(step) else { return Ok(()) };
        let ring = Some((placement.epoch(), placement.digest()));
        if self.counted == ring {
            return Ok(());
        }
        self.counted = ring;
        let membership = placement.membership();
        for (ring, members) in
            placement.rings().iter().zip([&membership.members, membership.target()])
        {
            let mut places: SortedMap<NodeId, u32> = SortedMap::new();
            ring.iter().for_each(|(_, node)| *places.entry(node).or_default() += 1);
            for (node, &weight) in members {
                let actual = places.get(node).copied().unwrap_or(0);
                if actual != weight.max(1) {
                    let weight = weight.max(1);
                    return Err(format!(
                        "node {node} has {actual} virtual nodes on the ring, but should have {weight}"
                    ));
                }
            }
        }
        Ok(())
    }
}
