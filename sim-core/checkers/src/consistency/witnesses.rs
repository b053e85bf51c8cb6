//! Given a cycle in the dependency graph, finds the transactions that are needed to show why each of its edges exists.

use std::collections::BTreeSet;

use super::graph::{AdjacencyLists, DependencyGraph, DependencyKind, NONE, Vertex};
use super::reads::VersionHistory;

/// Returns the transactions in a dependency cycle, along with the transactions that show why each of its edges exists.
/// The result is not necessarily minimal.
///
/// The evidence for the order of appends to a list is the read that returned the longest version of that list. The
/// evidence for an inferred edge is a path of edges that were added earlier, which may themselves have been inferred.
pub(super) fn of(all: &DependencyGraph, versions: &VersionHistory, cycle: &[u32]) -> Vec<u32> {
    let mut paths =
        PathFinder { all, graph: None, reached_by: Vec::new(), walk: 0, left: MAX_EDGE_VISITS };
    let mut found: Vec<u32> = Vec::new();
    let mut seen: BTreeSet<u32> = BTreeSet::new();
    let mut open = cycle.to_vec();
    while let Some(number) = open.pop() {
        if !seen.insert(number) {
            continue;
        }
        let edge = all.edges[number as usize];
        // Skip session and real-time edges that are not part of the cycle. Both orders are transitive, so the
        // transactions in the middle of such a path are not needed as evidence.
        if matches!(edge.kind, None | Some(DependencyKind::Session | DependencyKind::Time))
            && !cycle.contains(&number)
        {
            continue;
        }
        found.extend([edge.from, edge.to].into_iter().filter_map(|vertex| all.transaction(vertex)));
        let Some(object) = versions.objects.get(edge.object as usize) else { continue };
        if object.is_list && edge.kind != Some(DependencyKind::Read) {
            found.extend(object.longest_reader());
        }
        if edge.since != NONE {
            found.push(edge.since);
            open.extend(paths.before(number, edge.from, all.layout.start(edge.since)));
        } else if edge.kind == Some(DependencyKind::Missed) && !object.is_list {
            // The reader missed a write. Add evidence that the missed write came after the write that was read, and
            // before the read itself.
            let reader = all.transaction(edge.from);
            let read = object.reads.iter().find(|(it, _)| Some(*it) == reader);
            if let Some(source) = read.and_then(|(_, source)| *source) {
                found.push(source);
                open.extend(paths.before(number, all.layout.commit(source), edge.to));
                open.extend(paths.before(number, edge.to, edge.from));
            }
        }
    }
    found.sort_unstable();
    found.dedup();
    found
}

/// Finds shortest paths in the dependency graph by breadth-first search.
struct PathFinder<'a> {
    all: &'a DependencyGraph,
    graph: Option<AdjacencyLists>,
    /// For each vertex, the edge through which it was last reached, and the number (`walk`) of the search that reached
    /// it.
    reached_by: Vec<(u32, u32)>,
    walk: u32,
    /// The number of edges that may still be visited.
    left: u64,
}

/// The maximum number of edges to visit across all path searches. Visiting this many takes a fraction of a second.
const MAX_EDGE_VISITS: u64 = 20_000_000;

impl PathFinder<'_> {
    /// Returns a shortest path that uses only edges added before edge `number`, or an empty path if there is none.
    fn before(&mut self, number: u32, from: Vertex, to: Vertex) -> Vec<u32> {
        let graph = self.graph.get_or_insert_with(|| self.all.graph(|_| true));
        self.reached_by.resize(self.all.count as usize, (NONE, 0));
        self.walk += 1;
        let mut queue = vec![from];
        let mut next = 0;
        while let Some(&vertex) = queue.get(next) {
            next += 1;
            for &(edge, after) in graph.after(vertex) {
                if edge >= number || self.reached_by[after as usize].1 == self.walk {
                    continue;
                }
                let Some(left) = self.left.checked_sub(1) else { return Vec::new() };
                self.left = left;
                self.reached_by[after as usize] = (edge, self.walk);
                if after == to {
                    return self.back(from, to);
                }
                queue.push(after);
            }
        }
        Vec::new()
    }

    /// Reconstructs the path by walking backwards from `to`.
    fn back(&self, from: Vertex, to: Vertex) -> Vec<u32> {
        let mut path = Vec::new();
        let mut vertex = to;
        while vertex != from || path.is_empty() {
            let (edge, _) = self.reached_by[vertex as usize];
            path.push(edge);
            vertex = self.all.edges[edge as usize].from;
        }
        path
    }
}
