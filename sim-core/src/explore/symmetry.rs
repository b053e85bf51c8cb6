//! Interchangeable nodes: symmetry reduction.
//!
//! If a state leads to another, then the same holds with the names of interchangeable nodes swapped
//! (Ip & Dill 1996). So the search continues only from the first of several states that differ in
//! nothing but such names. It recognises the others by the least of the hashes that a state has
//! under all renamings. The stored states and the reported steps keep their original names.

use std::hash::Hash;

use super::Model;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::values::hash::Names;
use crate::values::id::NodeId;

/// Only the first nodes are interchangeable, up to this number: six nodes have 720 namings.
const MOST: u32 = 6;

/// All renamings that change neither the nodes nor the script. The first one is the identity.
pub(super) fn renamings<P: Protocol, C: Client<P>>(model: &Model<P, C>) -> Vec<Names>
where
    C::Task: Hash,
{
    let nodes = model.cluster.size();
    let can_be = |one: NodeId, other: NodeId| {
        let is_one = one.0.max(other.0) < MOST
            && model.cluster.mutant(one) == model.cluster.mutant(other)
            && (model.alike)(&model.cluster, one, other);
        one == other || is_one
    };
    let same = Names::same(nodes);
    let is_asked_the_same = |names: &Names| {
        model.script.iter().all(|line| {
            names.of(line.through) == line.through
                && names.hash(&line.task) == same.hash(&line.task)
        })
    };
    permutations(nodes, &can_be, &is_asked_the_same)
}

/// The renamings that give each node a name that it `can_be`, and that are kept.
fn permutations(
    nodes: u32,
    can_be: &dyn Fn(NodeId, NodeId) -> bool,
    is_kept: &dyn Fn(&Names) -> bool,
) -> Vec<Names> {
    let mut begun: Vec<Vec<NodeId>> = vec![Vec::new()];
    for node in (0..nodes).map(NodeId) {
        let longer = begun.iter().flat_map(|names| {
            let left = (0..nodes).map(NodeId).filter(|name| !names.contains(name));
            left.filter(|name| can_be(node, *name)).map(|name| [&names[..], &[name]].concat())
        });
        begun = longer.collect();
    }
    begun.into_iter().map(Names::new).filter(is_kept).collect()
}

/// The hashes of a state, one for each renaming, as sums like those of the search. Empty if there
/// is only one naming: then the search needs only its own hash.
#[derive(Clone, Default)]
pub(super) struct Hashes(Vec<u64>);

impl Hashes {
    pub(super) fn of_nothing(ways: usize) -> Self {
        Self(if ways > 1 { vec![0; ways] } else { Vec::new() })
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn copy(&mut self, other: &Self) {
        self.0.clone_from(&other.0);
    }

    /// Adds the terms of a part of the state.
    #[inline]
    pub(super) fn add(&mut self, part: &[u64]) {
        self.0.iter_mut().zip(part).for_each(|(hash, part)| *hash = hash.wrapping_add(*part));
    }

    /// Removes the terms of a part of the state.
    #[inline]
    pub(super) fn remove(&mut self, part: &[u64]) {
        self.0.iter_mut().zip(part).for_each(|(hash, part)| *hash = hash.wrapping_sub(*part));
    }

    /// A hash that is equal for all states that differ only in names.
    pub(super) fn least(&self) -> u64 {
        self.0.iter().copied().min().unwrap_or_default()
    }

    /// The number of such states.
    pub(super) fn count_different(&mut self) -> u32 {
        self.0.sort_unstable();
        self.0.dedup();
        self.0.len() as u32
    }
}
