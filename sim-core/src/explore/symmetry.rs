//! Symmetry reduction for interchangeable nodes.
//!
//! Two states behave identically if they differ only by a permutation of interchangeable nodes (Ip & Dill 1996). The
//! search therefore expands only the first state that it finds in each such group. To recognise equivalent states, it
//! hashes each state under every permutation and compares the minimum hashes. Stored states and reported steps keep
//! their original node IDs.

use std::hash::Hash;

use super::model::ExplorationModel;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::values::hash::NodePermutation;
use crate::values::id::NodeId;
use crate::values::integer_map::mix;

/// The maximum number of nodes to permute. Six nodes already have 720 permutations.
const MAX_NODES: u32 = 6;

/// Returns all permutations of interchangeable nodes that leave the scripted requests unchanged. The identity
/// permutation comes first.
pub(super) fn renamings<P: Protocol, C: Client<P>>(
    model: &ExplorationModel<P, C>,
) -> Vec<NodePermutation>
where
    C::Task: Hash,
{
    let nodes = model.cluster.size();
    let can_be = |one: NodeId, other: NodeId| {
        let is_one = one.0.max(other.0) < MAX_NODES
            && model.cluster.mutant(one) == model.cluster.mutant(other)
            && (model.alike)(&model.cluster, one, other);
        one == other || is_one
    };
    let same = NodePermutation::same(nodes);
    let preserves_script = |names: &NodePermutation| {
        model.script.iter().all(|line| {
            names.of(line.through) == line.through
                && names.hash(&line.task) == same.hash(&line.task)
        })
    };
    permutations(nodes, &can_be, &preserves_script)
}

/// Returns the node permutations for which `is_kept` is true. A permutation is only considered if `can_be` accepts
/// every pair of a node and its replacement.
fn permutations(
    nodes: u32,
    can_be: &dyn Fn(NodeId, NodeId) -> bool,
    is_kept: &dyn Fn(&NodePermutation) -> bool,
) -> Vec<NodePermutation> {
    let mut begun: Vec<Vec<NodeId>> = vec![Vec::new()];
    for node in (0..nodes).map(NodeId) {
        let longer = begun.iter().flat_map(|names| {
            let left = (0..nodes).map(NodeId).filter(|name| !names.contains(name));
            left.filter(|name| can_be(node, *name)).map(|name| [&names[..], &[name]].concat())
        });
        begun = longer.collect();
    }
    begun.into_iter().map(NodePermutation::new).filter(is_kept).collect()
}

/// The hashes of a state under each permutation of the nodes. Each hash is the sum of the hashes of the state's
/// components. The list is empty if no nodes are interchangeable, because the ordinary hash is then sufficient.
#[derive(Clone, Default)]
pub(super) struct PermutationHashes(Vec<u64>);

impl PermutationHashes {
    pub(super) fn of_nothing(ways: usize) -> Self {
        Self(if ways > 1 { vec![0; ways] } else { Vec::new() })
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn copy(&mut self, other: &Self) {
        self.0.clone_from(&other.0);
    }

    /// Adds the hashes of one component of the state. `part` has one hash per permutation.
    #[inline]
    pub(super) fn add(&mut self, part: &[u64]) {
        self.0.iter_mut().zip(part).for_each(|(hash, part)| *hash = hash.wrapping_add(*part));
    }

    /// Like [`add`](Self::add), for a message at the given position in the queue of an ordered link.
    pub(super) fn add_at(&mut self, position: u64, part: &[u64]) {
        for (hash, part) in self.0.iter_mut().zip(part) {
            *hash = hash.wrapping_add(mix(part.wrapping_add(position)));
        }
    }

    /// Subtracts the hashes of one component of the state. `part` has one hash per permutation.
    #[inline]
    pub(super) fn remove(&mut self, part: &[u64]) {
        self.0.iter_mut().zip(part).for_each(|(hash, part)| *hash = hash.wrapping_sub(*part));
    }

    /// Returns the minimum hash, which is the same for all states that differ only by a permutation of the nodes.
    pub(super) fn least(&self) -> u64 {
        self.0.iter().copied().min().unwrap_or_default()
    }

    /// Returns the number of distinct states that can be obtained by permuting the nodes of this state.
    pub(super) fn count_different(&mut self) -> u32 {
        self.0.sort_unstable();
        self.0.dedup();
        self.0.len() as u32
    }
}
