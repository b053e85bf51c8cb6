//! A reachability index for the dependency graph.
//!
//! The vertices are partitioned into *chains*, in which each vertex precedes the next, like the transactions in a
//! session. A vertex's ancestors form a prefix of each chain, so they can be stored as one length per chain, like a
//! vector clock.

use super::budget::WorkBudget;
use super::graph::{AdjacencyLists, DependencyGraph, DependencyKind, Edge, NONE, Vertex};
use super::reads::VersionHistory;

/// Answers in constant time whether one vertex of the dependency graph precedes another.
pub(super) struct Reachability {
    /// Each vertex's chain and its position in that chain.
    positions: Vec<(u32, u32)>,
    chains: usize,
    /// For each vertex and chain, how many vertices in the chain precede or equal that vertex.
    before: Vec<u32>,
}

/// The maximum number of entries in the index: 64 MiB without sessions, and 1 GiB with sessions, which keep the number
/// of chains low.
const MAX_ENTRIES: [usize; 2] = [1 << 24, 1 << 28];

impl Reachability {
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
        // The predecessor whose chain each vertex may extend. If there are sessions, this is its predecessor in the
        // session.
        let mut previous = vec![NONE; count];
        let has_sessions = all.edges.iter().any(|edge| edge.kind == Some(DependencyKind::Session));
        let extends_chain = |edge: &Edge| {
            let [from, to] = [edge.from, edge.to].map(|vertex| all.transaction(vertex).is_some());
            match edge.kind {
                None | Some(DependencyKind::Session) => true,
                _ => from == to && !(from && has_sessions),
            }
        };
        // Skip transactions that did not take effect, since they are unordered.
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

    /// Returns, for each chain, how many of its vertices precede or equal the given vertex.
    pub(super) fn before(&self, vertex: Vertex) -> &[u32] {
        let own = vertex as usize * self.chains;
        &self.before[own..own + self.chains]
    }

    /// Returns a vertex's chain and its position in that chain.
    pub(super) fn position(&self, vertex: Vertex) -> (u32, u32) {
        self.positions[vertex as usize]
    }
}
