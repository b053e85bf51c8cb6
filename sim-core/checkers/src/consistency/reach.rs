//! A reachability index for the dependency graph.
//!
//! The vertices are partitioned into *chains*. Within a chain, each vertex precedes the next, as the transactions in a
//! session do. In any chain, the ancestors of a given vertex form a prefix. The index therefore stores a vertex's
//! ancestors as one prefix length per chain, much like a vector clock.

use super::budget::WorkBudget;
use super::graph::{AdjacencyLists, DependencyGraph, DependencyKind, Edge, NONE, Vertex};
use super::reads::VersionHistory;

/// Answers in constant time whether one vertex of the dependency graph precedes another.
pub(super) struct ReachabilityIndex {
    /// Each vertex's chain and its position in that chain.
    positions: Vec<(u32, u32)>,
    chains: usize,
    /// A matrix with a row for each vertex and a column for each chain. Each entry counts the vertex's ancestors in
    /// that chain, including the vertex itself.
    before: Vec<u32>,
}

/// The maximum number of entries in the index. The first limit (64 MiB) applies to histories without sessions. The
/// second (1 GiB) applies to histories with sessions, where the number of chains stays low.
const MAX_ENTRIES: [usize; 2] = [1 << 24, 1 << 28];

impl ReachabilityIndex {
    /// Builds the index from a graph and a topological order. Returns `None` if it would need too much memory or exceed
    /// the budget.
    pub(super) fn new(
        versions: &VersionHistory,
        all: &DependencyGraph,
        graph: &AdjacencyLists,
        order: &[Vertex],
        mut effort: WorkBudget<'_>,
    ) -> Option<Self> {
        let count = all.count as usize;
        let mut positions = vec![(NONE, 0); count];
        let mut lengths: Vec<u32> = Vec::new();
        // For each vertex, pick one predecessor. The vertex may later be appended to that predecessor's chain. If the
        // history has sessions, use the previous vertex in the same session.
        let mut previous = vec![NONE; count];
        let has_sessions = all.edges.iter().any(|edge| edge.kind == Some(DependencyKind::Session));
        let extends_chain = |edge: &Edge| {
            let [from, to] = [edge.from, edge.to].map(|vertex| all.transaction(vertex).is_some());
            match edge.kind {
                None | Some(DependencyKind::Session) => true,
                _ => from == to && !(from && has_sessions),
            }
        };
        // Skip transactions that did not take effect, because they are not ordered relative to any other transaction.
        let happened = |vertex: &&Vertex| {
            all.transaction(**vertex)
                .is_none_or(|transaction| versions.happened[transaction as usize])
        };
        for &vertex in order.iter().filter(happened) {
            let (chain, position) = match previous[vertex as usize] {
                NONE => (lengths.len(), 0),
                previous => {
                    let (chain, position) = positions[previous as usize];
                    let chain = chain as usize;
                    if lengths[chain] == position + 1 {
                        (chain, position + 1)
                    } else {
                        (lengths.len(), 0)
                    }
                }
            };
            if chain == lengths.len() {
                lengths.push(0);
                if lengths.len().saturating_mul(count) > MAX_ENTRIES[usize::from(has_sessions)] {
                    return None;
                }
            }
            lengths[chain] = position + 1;
            positions[vertex as usize] =
                (u32::try_from(chain).expect("there are no more chains than vertices"), position);
            for &(edge, to) in graph.after(vertex) {
                if extends_chain(&all.edges[edge as usize]) {
                    previous[to as usize] = vertex;
                }
            }
        }
        let chains = lengths.len();
        let mut before = vec![0; count * chains];
        let mut known = vec![0; chains];
        for &vertex in order.iter().filter(happened) {
            effort.spend(chains as u64)?;
            let (chain, position) = positions[vertex as usize];
            let own = vertex as usize * chains;
            before[own + chain as usize] = position + 1;
            known.copy_from_slice(&before[own..own + chains]);
            for &(_, to) in graph.after(vertex) {
                let to = to as usize * chains;
                let after = before[to..to + chains].iter_mut();
                after.zip(&known).for_each(|(after, known)| *after = (*after).max(*known));
            }
        }
        Some(Self { positions, chains, before })
    }

    /// Whether `one` strictly precedes `other`.
    pub(super) fn is_before(&self, one: Vertex, other: Vertex) -> bool {
        let (chain, position) = self.positions[one as usize];
        one != other && self.before(other)[chain as usize] > position
    }

    /// Returns the number of ancestors that `vertex` has in each chain, counting the vertex itself.
    pub(super) fn before(&self, vertex: Vertex) -> &[u32] {
        let own = vertex as usize * self.chains;
        &self.before[own..own + self.chains]
    }

    /// Returns a vertex's chain and its position in that chain.
    pub(super) fn position(&self, vertex: Vertex) -> (u32, u32) {
        self.positions[vertex as usize]
    }
}
