//! Finds short cycles in the dependency graph and classifies them.

use std::fmt;

use super::graph::{
    AdjacencyLists, Dependency, DependencyGraph, DependencyKind, Edge, NONE, Vertex,
};
use super::reads::VersionHistory;
use super::{Finding, witnesses};

/// An anomaly in a history: either an invalid read or a dependency cycle.
///
/// The names follow Berenson et al. (1995), Adya (1999) and Kingsbury & Alvaro (2020).
///
/// ```
/// use sim_core::internal::check::consistency::{
///     Access, Anomaly, CommitStatus, ConsistencyModel, TransactionHistory, Verdict,
/// };
///
/// // Two withdrawals read the same balance, and the second write overwrites the first.
/// let mut history = TransactionHistory::default();
/// for (session, left) in [(0, 90), (1, 80)] {
///     let accesses =
///         [Access::Read { object: 0, value: Some(100) }, Access::Write { object: 0, value: left }];
///     history.add(session, CommitStatus::Committed, 0..9, &accesses);
/// }
/// let Verdict::Violated(found) = history.check(ConsistencyModel::Snapshot, 1_000) else { panic!() };
/// assert_eq!(found.anomaly, Anomaly::LostUpdate);
/// assert_eq!(Anomaly::AbortedRead.code(), Some("G1a"));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Anomaly {
    /// A transaction does not see its own earlier write.
    Internal,
    /// A transaction reads an object twice and gets different values.
    NonRepeatableRead,
    /// A transaction reads a value that was never written.
    GarbageRead,
    /// A transaction reads its own later write.
    FutureRead,
    /// A transaction reads a write from an aborted transaction (G1a).
    AbortedRead,
    /// A transaction reads a value that its writer later overwrote in the same transaction (G1b).
    IntermediateRead,
    /// A transaction sees another transaction's appends duplicated, interleaved or reordered.
    TornAppends,
    /// Two transactions read a list in different orders.
    IncompatibleOrder,
    /// A cycle of write-write dependencies (G0).
    DirtyWrite,
    /// A cycle of write-read and write-write dependencies (G1c).
    CircularInformationFlow,
    /// A transaction misses a write that completed before it started.
    StaleRead,
    /// Two transactions change the same version of an object, so that one change is lost.
    LostUpdate,
    /// A transaction sees a write by another transaction, but misses another of that transaction's writes or a write
    /// that causally precedes it (G-single).
    ReadSkew,
    /// Two transactions write to different objects, and each misses the other's write.
    WriteSkew,
    /// Two transactions disagree about the order of two other transactions.
    LongFork,
    /// A cycle with several anti-dependencies, no two of them adjacent (G-nonadjacent).
    NonAdjacentMisses,
    /// A cycle with several anti-dependencies (G2-item).
    AntiDependencyCycle,
    /// Transactions see the writes to an object in different orders.
    ConflictingOrders,
    /// No order of the transactions explains what they read.
    NoOrder,
}

impl Anomaly {
    /// Returns the anomaly's code in the literature, such as `G1a`, if it has one.
    #[must_use]
    pub const fn code(self) -> Option<&'static str> {
        Some(match self {
            Self::AbortedRead => "G1a",
            Self::IntermediateRead => "G1b",
            Self::DirtyWrite => "G0",
            Self::CircularInformationFlow => "G1c",
            Self::StaleRead | Self::ReadSkew => "G-single",
            Self::NonAdjacentMisses | Self::LongFork => "G-nonadjacent",
            Self::WriteSkew | Self::AntiDependencyCycle => "G2-item",
            _ => return None,
        })
    }
}

impl fmt::Display for Anomaly {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Internal => "own write missed",
            Self::NonRepeatableRead => "non-repeatable read",
            Self::GarbageRead => "garbage read",
            Self::FutureRead => "future read",
            Self::AbortedRead => "aborted read",
            Self::IntermediateRead => "intermediate read",
            Self::TornAppends => "torn appends",
            Self::IncompatibleOrder => "incompatible order",
            Self::DirtyWrite => "dirty write",
            Self::CircularInformationFlow => "circular information flow",
            Self::StaleRead => "stale read",
            Self::LostUpdate => "lost update",
            Self::ReadSkew => "read skew",
            Self::WriteSkew => "write skew",
            Self::LongFork => "long fork",
            Self::NonAdjacentMisses | Self::AntiDependencyCycle => "anti-dependency cycle",
            Self::ConflictingOrders => "conflicting orders of writes",
            Self::NoOrder => "no possible order",
        })
    }
}

impl Finding {
    pub(super) fn of(anomaly: Anomaly, among: &[u32], object: u32, value: Option<u32>) -> Self {
        Self { anomaly, cycle: Vec::new(), among: among.to_vec(), object: Some(object), value }
    }

    /// Creates a finding for transactions that cannot be put in a valid order, even though their dependencies are
    /// acyclic.
    pub(super) const fn of_no_order(among: Vec<u32>) -> Self {
        Self { anomaly: Anomaly::NoOrder, cycle: Vec::new(), among, object: None, value: None }
    }

    /// Creates a finding for a dependency cycle. The finding also lists the transactions whose reads establish the
    /// order of the writes in the cycle.
    fn of_cycle(mut cycle: Vec<Dependency>) -> Self {
        let first = (0..cycle.len()).min_by_key(|&index| cycle[index].from).unwrap_or(0);
        cycle.rotate_left(first);
        let concerned =
            cycle.iter().flat_map(|dependency| [Some(dependency.from), dependency.since]);
        let mut among: Vec<u32> = concerned.flatten().collect();
        among.sort_unstable();
        among.dedup();
        Self { anomaly: name(&cycle), cycle, among, object: None, value: None }
    }
}

/// Finds pairs of transactions that read the same version of a register and then both wrote to it. Neither transaction
/// saw the other's write, so an update is lost no matter which ran first.
pub(super) fn lost_updates(versions: &VersionHistory) -> impl Iterator<Item = Finding> {
    versions.objects.iter().filter(|object| !object.is_list).flat_map(|object| {
        let has_written = |reader: u32| object.writers.binary_search(&reader).is_ok();
        let read = object.reads.iter().filter(|(reader, _)| has_written(*reader));
        let mut changes: Vec<(Option<u32>, u32)> =
            read.map(|&(reader, source)| (source, reader)).collect();
        changes.sort_unstable();
        changes.dedup();
        let pairs: Vec<[u32; 2]> = changes
            .windows(2)
            .filter(|pair| pair[0].0 == pair[1].0)
            .map(|pair| [pair[0].1, pair[1].1])
            .collect();
        let missed = |from, to| {
            let (kind, object) = (DependencyKind::Missed, Some(object.name));
            Dependency { from, to, kind, object, since: None }
        };
        let lost = move |[one, other]: [u32; 2]| {
            Finding::of_cycle(vec![missed(one, other), missed(other, one)])
        };
        pairs.into_iter().map(lost)
    })
}

/// Returns a shortest cycle of the most severe kind that occurs in the graph. The finding also lists the transactions
/// whose reads are the evidence for the cycle's edges. The graph must have a cycle.
pub(super) fn find(edges: &DependencyGraph, versions: &VersionHistory) -> Finding {
    let (found, cycle) = most_severe(edges, versions);
    Finding { among: witnesses::of(edges, versions, &cycle), ..found }
}

/// Returns a shortest cycle of any kind, or `None` if the graph is acyclic. The finding also lists the transactions
/// whose reads are the evidence for the cycle's edges.
pub(super) fn of_any_kind(edges: &DependencyGraph, versions: &VersionHistory) -> Option<Finding> {
    let cycle = shortest(edges, &edges.graph(|_| true))?;
    let found = Finding::of_cycle(dependencies(edges, versions, &cycle));
    Some(Finding { among: witnesses::of(edges, versions, &cycle), ..found })
}

/// Returns a shortest cycle of the most severe kind, and the indexes of its edges.
pub(super) fn most_severe(
    edges: &DependencyGraph,
    versions: &VersionHistory,
) -> (Finding, Vec<u32>) {
    let mut cycles =
        KINDS.iter().filter_map(|include| shortest(edges, &edges.graph(|edge| include(edge.kind))));
    let cycle = cycles.next().unwrap_or_default();
    (Finding::of_cycle(dependencies(edges, versions, &cycle)), cycle)
}

/// Returns one short cycle of each kind from each strongly connected component.
pub(super) fn all(edges: &DependencyGraph, versions: &VersionHistory) -> Vec<Finding> {
    let mut found: Vec<Finding> = Vec::new();
    for include in KINDS {
        let mut is_done = vec![false; edges.count as usize];
        for _ in 0..MAX_CYCLES {
            let is_new = |edge: &Edge| {
                include(edge.kind) && !is_done[edge.from as usize] && !is_done[edge.to as usize]
            };
            let (after, before) = (edges.graph(is_new), edges.graph_back(is_new));
            let Some(cycle) = shortest(edges, &after) else { break };
            let begin = edges.edges[cycle[0] as usize].from;
            let [after, before] = [after, before].map(|graph| reached(edges, &graph, begin));
            for (is_done, both) in is_done.iter_mut().zip(after.iter().zip(&before)) {
                *is_done |= *both.0 && *both.1;
            }
            let among = witnesses::of(edges, versions, &cycle);
            found.push(Finding {
                among,
                ..Finding::of_cycle(dependencies(edges, versions, &cycle))
            });
        }
    }
    found
}

/// The maximum number of cycles to report for each kind.
pub(super) const MAX_CYCLES: usize = 100;

/// Filters that select the edges allowed in each kind of cycle, ordered from most to least severe. The first allows
/// only write-write dependencies, the second adds write-read dependencies, the third allows everything except
/// anti-dependencies, and the last allows all edges.
const KINDS: [fn(Option<DependencyKind>) -> bool; 4] = [
    |kind| matches!(kind, None | Some(DependencyKind::Overwrote)),
    |kind| matches!(kind, None | Some(DependencyKind::Overwrote | DependencyKind::Read)),
    |kind| kind != Some(DependencyKind::Missed),
    |_| true,
];

/// Marks the vertices that are reachable from `begin`.
fn reached(all: &DependencyGraph, graph: &AdjacencyLists, begin: Vertex) -> Vec<bool> {
    let mut reached = vec![false; all.count as usize];
    let mut open = vec![begin];
    while let Some(vertex) = open.pop() {
        if !std::mem::replace(&mut reached[vertex as usize], true) {
            open.extend(graph.after(vertex).iter().map(|(_, to)| *to));
        }
    }
    reached
}

/// Searches for a short cycle with a limited amount of work. Returns the edges of the shortest cycle found, or `None`
/// if the graph is acyclic.
fn shortest(all: &DependencyGraph, graph: &AdjacencyLists) -> Option<Vec<u32>> {
    let mut is_open = vec![true; all.count as usize];
    for vertex in graph.order(all) {
        is_open[vertex as usize] = false;
    }
    let open: Vec<Vertex> = (0..all.count).filter(|&vertex| is_open[vertex as usize]).collect();
    if open.is_empty() {
        return None;
    }
    let mut best: Option<Vec<u32>> = None;
    let mut steps = 0;
    // For each vertex, record which search last reached it, through which edge, and at what distance from the start of
    // that search.
    let mut reached_by = vec![(0, NONE, 0_u32); all.count as usize];
    let mut queue: Vec<Vertex> = Vec::new();
    for (walk, &begin) in (1_u32..).zip(&open) {
        let bound =
            best.as_ref().map_or(u32::MAX, |best| u32::try_from(best.len()).unwrap_or(u32::MAX));
        if bound <= 2 || steps > MAX_EDGE_VISITS && best.is_some() {
            break;
        }
        queue.clear();
        queue.push(begin);
        let mut next = 0;
        'walk: while let Some(&vertex) = queue.get(next) {
            next += 1;
            let far = if vertex == begin { 0 } else { reached_by[vertex as usize].2 };
            if far + 1 >= bound {
                break;
            }
            for &(edge, to) in graph.after(vertex) {
                steps += 1;
                if !is_open[to as usize] || reached_by[to as usize].0 == walk {
                    continue;
                }
                reached_by[to as usize] = (walk, edge, far + 1);
                if to == begin {
                    best = Some(trace_back(all, &reached_by, begin));
                    break 'walk;
                }
                queue.push(to);
            }
        }
    }
    best
}

fn trace_back(all: &DependencyGraph, reached_by: &[(u32, u32, u32)], begin: Vertex) -> Vec<u32> {
    let mut path = vec![reached_by[begin as usize].1];
    loop {
        let from = all.edges[path[path.len() - 1] as usize].from;
        if from == begin {
            path.reverse();
            return path;
        }
        path.push(reached_by[from as usize].1);
    }
}

/// The maximum number of edges to visit while looking for a shorter cycle. Visiting this many takes a fraction of a
/// second.
const MAX_EDGE_VISITS: u64 = 20_000_000;

/// Converts a cycle of edges into dependencies between transactions, skipping the auxiliary (relay) vertices.
fn dependencies(
    all: &DependencyGraph,
    versions: &VersionHistory,
    cycle: &[u32],
) -> Vec<Dependency> {
    let edges: Vec<Edge> = cycle.iter().map(|&edge| all.edges[edge as usize]).collect();
    // Start at a vertex that represents a transaction, rather than at an auxiliary (relay) vertex.
    let first = edges.iter().position(|edge| all.transaction(edge.from).is_some()).unwrap_or(0);
    let mut found: Vec<Dependency> = Vec::new();
    for edge in edges[first..].iter().chain(&edges[..first]) {
        if let (Some(from), Some(kind)) = (all.transaction(edge.from), edge.kind) {
            let object = versions.objects.get(edge.object as usize).map(|object| object.name);
            let since = Some(edge.since).filter(|since| *since != NONE);
            found.push(Dependency { from, to: from, kind, object, since });
        }
        if let (Some(last), Some(to)) = (found.last_mut(), all.transaction(edge.to)) {
            last.to = to;
        }
    }
    found
}

/// Classifies a cycle by the kinds of its dependencies.
fn name(cycle: &[Dependency]) -> Anomaly {
    let is_miss = |dependency: &Dependency| dependency.kind == DependencyKind::Missed;
    let misses = cycle.iter().filter(|dependency| is_miss(dependency)).count();
    let has = |kind| cycle.iter().any(|dependency| dependency.kind == kind);
    let one_object = || cycle.iter().all(|dependency| dependency.object == cycle[0].object);
    match (misses, cycle.len()) {
        _ if cycle.iter().any(|dependency| dependency.since.is_some()) => {
            Anomaly::ConflictingOrders
        }
        (0, _) if has(DependencyKind::Read) => Anomaly::CircularInformationFlow,
        (0, _) => Anomaly::DirtyWrite,
        (1, _) if has(DependencyKind::Time) || has(DependencyKind::Session) => Anomaly::StaleRead,
        (1 | 2, 2) if !has(DependencyKind::Read) && one_object() => Anomaly::LostUpdate,
        (1, _) => Anomaly::ReadSkew,
        (2, 2) => Anomaly::WriteSkew,
        _ => {
            let next = |index: usize| &cycle[(index + 1) % cycle.len()];
            let is_adjacent =
                (0..cycle.len()).any(|index| is_miss(&cycle[index]) && is_miss(next(index)));
            let alternates = misses == 2
                && cycle.len() == 4
                && has(DependencyKind::Read)
                && !has(DependencyKind::Overwrote);
            match is_adjacent {
                true => Anomaly::AntiDependencyCycle,
                false
                    if alternates
                        && !has(DependencyKind::Time)
                        && !has(DependencyKind::Session) =>
                {
                    Anomaly::LongFork
                }
                false => Anomaly::NonAdjacentMisses,
            }
        }
    }
}
