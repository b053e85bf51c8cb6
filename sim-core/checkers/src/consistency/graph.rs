//! The dependency graph of a history.
//!
//! Each transaction is represented by one vertex. Under snapshot isolation it has two, one for its start and one for
//! its commit. The graph also has auxiliary *relay* vertices, which reduce the number of edges. A path through a relay
//! replaces a direct edge from each of the relay's predecessors to each of its successors.

use super::table::MultiMap;

/// The way in which one transaction depends on another. In Adya's terminology, the first three variants are write
/// dependencies, read dependencies and anti-dependencies.
///
/// ```
/// use sim_core::internal::check::consistency::{
///     Access, CommitStatus, ConsistencyModel, DependencyKind, TransactionHistory, Verdict,
/// };
///
/// // Two transactions each read the other's write.
/// let mut history = TransactionHistory::default();
/// for (session, read, written) in [(0, 1, 0), (1, 0, 1)] {
///     let accesses =
///         [Access::Write { object: written, value: 7 }, Access::Read { object: read, value: Some(7) }];
///     history.add(session, CommitStatus::Committed, 0..9, &accesses);
/// }
/// let Verdict::Violated(found) = history.check(ConsistencyModel::ReadCommitted, 1_000) else { panic!() };
/// assert!(found.cycle.iter().map(|dependency| dependency.kind).eq([DependencyKind::Read, DependencyKind::Read]));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum DependencyKind {
    /// The later transaction wrote to the object after the earlier one did (ww).
    Overwrote,
    /// The later transaction read the earlier one's write (wr).
    Read,
    /// The later transaction overwrote the version that the earlier one read (rw).
    Missed,
    /// The later transaction follows the earlier one in the same session.
    Session,
    /// The later transaction was invoked after the earlier one returned.
    Time,
}

/// A dependency of one transaction on another one.
///
/// ```
/// use sim_core::internal::check::consistency::{
///     Access, CommitStatus, ConsistencyModel, Dependency, DependencyKind, RequiredOrder,
///     TransactionHistory, Verdict,
/// };
///
/// // A stale read: the write had returned before the read was invoked, and the read missed it.
/// let mut history = TransactionHistory::default();
/// history.add(0, CommitStatus::Committed, 0..1, &[Access::Write { object: 5, value: 7 }]);
/// history.add(1, CommitStatus::Committed, 2..3, &[Access::Read { object: 5, value: None }]);
/// let verdict = history.check_keeping(ConsistencyModel::Serializable, RequiredOrder::Time, 1_000);
/// let Verdict::Violated(found) = verdict else { panic!() };
/// let time = Dependency { from: 0, to: 1, kind: DependencyKind::Time, object: None, since: None };
/// let missed = Dependency { from: 1, to: 0, kind: DependencyKind::Missed, object: Some(5), since: None };
/// assert_eq!(found.cycle, [time, missed]);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Dependency {
    /// The earlier transaction.
    pub from: u32,
    /// The later transaction.
    pub to: u32,
    /// The kind of dependency.
    pub kind: DependencyKind,
    /// The object that causes the dependency, if any.
    pub object: Option<u32>,
    /// If the order of two writes was inferred from a read, this is the transaction that made the read. It is ordered
    /// after `from` but saw the value that `to` wrote, so `to` must have written after `from`.
    pub since: Option<u32>,
}

/// The index of a vertex. A vertex represents a whole transaction, its start or its commit, or is an auxiliary relay
/// vertex (see the module documentation).
pub(super) type Vertex = u32;

/// Maps between transactions and their vertices.
#[derive(Clone, Copy)]
pub(super) struct VertexLayout {
    /// Whether each transaction has separate start and commit vertices.
    pub(super) is_split: bool,
}

impl VertexLayout {
    /// Returns the vertex for a transaction's start, which is when its reads take place.
    pub(super) const fn start(self, transaction: u32) -> Vertex {
        if self.is_split { 2 * transaction } else { transaction }
    }

    /// Returns the vertex for a transaction's commit, which is when its writes take effect.
    pub(super) const fn commit(self, transaction: u32) -> Vertex {
        if self.is_split { 2 * transaction + 1 } else { transaction }
    }

    pub(super) const fn transaction(self, vertex: Vertex) -> u32 {
        if self.is_split { vertex / 2 } else { vertex }
    }
}

/// A constraint that `from` is ordered before `to`.
#[derive(Clone, Copy)]
pub(super) struct Edge {
    pub(super) from: Vertex,
    pub(super) to: Vertex,
    /// The kind of dependency, or `None` for the edge from a transaction's start to its own commit.
    pub(super) kind: Option<DependencyKind>,
    /// The index of the object that causes the dependency, or `NONE`.
    pub(super) object: u32,
    /// If this edge orders two writes and was inferred from a read, the transaction that made the read. Otherwise
    /// `NONE`.
    pub(super) since: u32,
}

/// The sentinel for a missing object or transaction.
pub(super) const NONE: u32 = u32::MAX;

/// The dependency graph as a list of edges.
pub(super) struct DependencyGraph {
    pub(super) layout: VertexLayout,
    pub(super) transactions: u32,
    /// The number of vertices, including the auxiliary ones that do not belong to a transaction.
    pub(super) count: u32,
    pub(super) edges: Vec<Edge>,
}

impl DependencyGraph {
    pub(super) fn relay(&mut self) -> Vertex {
        self.count += 1;
        self.count - 1
    }

    /// Returns the transaction that a vertex belongs to, or `None` for an auxiliary vertex.
    pub(super) fn transaction(&self, vertex: Vertex) -> Option<u32> {
        Some(self.layout.transaction(vertex)).filter(|&transaction| transaction < self.transactions)
    }

    pub(super) fn add(&mut self, from: Vertex, to: Vertex, kind: DependencyKind, object: u32) {
        self.edges.push(Edge { from, to, kind: Some(kind), object, since: NONE });
    }

    pub(super) fn has_cycle(&self) -> bool {
        self.graph(|_| true).order(self).len() < self.count as usize
    }

    /// Builds adjacency lists from the edges for which `include` returns `true`.
    pub(super) fn graph(&self, include: impl Fn(&Edge) -> bool + Copy) -> AdjacencyLists {
        self.sorted(include, |edge| (edge.from, edge.to))
    }

    /// Like [`graph`](Self::graph), but with the edges reversed.
    pub(super) fn graph_back(&self, include: impl Fn(&Edge) -> bool + Copy) -> AdjacencyLists {
        self.sorted(include, |edge| (edge.to, edge.from))
    }

    fn sorted(
        &self,
        include: impl Fn(&Edge) -> bool + Copy,
        ends: impl Fn(&Edge) -> (Vertex, Vertex) + Copy,
    ) -> AdjacencyLists {
        let counted = (0..).zip(&self.edges).filter(|(_, edge)| include(edge));
        let rows = counted.map(|(index, edge)| {
            let (vertex, other) = ends(edge);
            (vertex, (index, other))
        });
        AdjacencyLists(MultiMap::new(self.count as usize, rows))
    }
}

/// The outgoing edges of each vertex. Each edge is stored as its index in the graph's edge list, paired with the vertex
/// that it leads to.
pub(super) struct AdjacencyLists(MultiMap<(u32, Vertex)>);

impl AdjacencyLists {
    pub(super) fn after(&self, vertex: Vertex) -> &[(u32, Vertex)] {
        self.0.of(vertex)
    }

    /// Sorts the vertices topologically. Vertices that are on a cycle, or reachable from one, are left out.
    pub(super) fn order(&self, all: &DependencyGraph) -> Vec<Vertex> {
        let mut missing = vec![0_u32; all.count as usize];
        for vertex in 0..all.count {
            for &(_, to) in self.after(vertex) {
                missing[to as usize] += 1;
            }
        }
        let mut order: Vec<Vertex> = Vec::with_capacity(missing.len());
        order.extend((0..all.count).filter(|&vertex| missing[vertex as usize] == 0));
        let mut next = 0;
        while let Some(&vertex) = order.get(next) {
            next += 1;
            for &(_, to) in self.after(vertex) {
                missing[to as usize] -= 1;
                if missing[to as usize] == 0 {
                    order.push(to);
                }
            }
        }
        order
    }
}
