//! A short cycle of dependencies, and its name.

use std::fmt;

use super::graph::{Dependency, Edge, Edges, Graph, Kind, NONE, Point};
use super::reads::Versions;
use super::{Finding, witnesses};

/// An anomaly of a history, from a wrong read of one transaction to a cycle of many.
///
/// The names are those of Berenson et al. (1995), Adya (1999) and Kingsbury & Alvaro (2020).
///
/// ```
/// use sim_core::check::consistency::{Access, Anomaly, Fate, Level, Transactions, Verdict};
///
/// // Two withdrawals read the same balance, and the second write overwrites the first.
/// let mut history = Transactions::default();
/// for (session, left) in [(0, 90), (1, 80)] {
///     let accesses =
///         [Access::Read { object: 0, value: Some(100) }, Access::Write { object: 0, value: left }];
///     history.add(session, Fate::Committed, 0..9, &accesses);
/// }
/// let Verdict::Violated(found) = history.judge(Level::Snapshot, 1_000) else { panic!() };
/// assert_eq!(found.anomaly, Anomaly::LostUpdate);
/// assert_eq!(Anomaly::AbortedRead.code(), Some("G1a"));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Anomaly {
    /// A transaction does not read what it has written.
    Internal,
    /// A transaction reads an object twice, and finds another value.
    NonRepeatableRead,
    /// A transaction reads what no transaction wrote.
    GarbageRead,
    /// A transaction reads what it writes later.
    FutureRead,
    /// A transaction reads what was undone (G1a).
    AbortedRead,
    /// A transaction reads what its writer overwrote itself (G1b).
    IntermediateRead,
    /// A transaction reads what another one appended, but not once, in one piece and in its order.
    TornAppends,
    /// Two transactions read a list in different orders.
    IncompatibleOrder,
    /// Transactions overwrite each other in a circle (G0).
    DirtyWrite,
    /// Information flows in a circle (G1c).
    CircularInformationFlow,
    /// A transaction misses what had happened before it.
    StaleRead,
    /// Two transactions change the same version of an object, so that one change is lost.
    LostUpdate,
    /// A transaction sees one part of another one, or of what led to that, and misses another part (G-single).
    ReadSkew,
    /// Two transactions each miss what the other one writes, to different objects.
    WriteSkew,
    /// Two transactions see two others in different orders.
    LongFork,
    /// A cycle in which several transactions miss others, never two in a row (G-nonadjacent).
    NonAdjacentMisses,
    /// A cycle in which several transactions miss others (G2-item).
    AntiDependencyCycle,
    /// Transactions see the writes to an object in different orders.
    ConflictingOrders,
    /// No order of the transactions explains what they read.
    NoOrder,
}

impl Anomaly {
    /// Its short name, where the literature has one.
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

    /// Transactions that fit in no order, although their dependencies have no cycle.
    pub(super) const fn of_no_order(among: Vec<u32>) -> Self {
        Self { anomaly: Anomaly::NoOrder, cycle: Vec::new(), among, object: None, value: None }
    }

    /// A cycle, with the transactions in it and those that tell the order of its writes.
    fn of_cycle(mut cycle: Vec<Dependency>) -> Self {
        let first = (0..cycle.len()).min_by_key(|&place| cycle[place].from).unwrap_or(0);
        cycle.rotate_left(first);
        let concerned =
            cycle.iter().flat_map(|dependency| [Some(dependency.from), dependency.since]);
        let mut among: Vec<u32> = concerned.flatten().collect();
        among.sort_unstable();
        among.dedup();
        Self { anomaly: name(&cycle), cycle, among, object: None, value: None }
    }
}

/// Pairs of transactions that read one version of a register, and both overwrote it. Each of them missed the write of the
/// other one, in whichever order they came.
pub(super) fn lost_updates(versions: &Versions) -> impl Iterator<Item = Finding> {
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
            let (kind, object) = (Kind::Missed, Some(object.name));
            Dependency { from, to, kind, object, since: None }
        };
        let lost = move |[one, other]: [u32; 2]| {
            Finding::of_cycle(vec![missed(one, other), missed(other, one)])
        };
        pairs.into_iter().map(lost)
    })
}

/// The gravest of the shortest cycles, with all transactions that tell of it. There is one.
pub(super) fn find(edges: &Edges, versions: &Versions) -> Finding {
    let (found, cycle) = gravest(edges, versions);
    Finding { among: witnesses::of(edges, versions, &cycle), ..found }
}

/// The same for the shortest cycle, however grave it is; `None` if there is none.
pub(super) fn of_any_kind(edges: &Edges, versions: &Versions) -> Option<Finding> {
    let cycle = shortest(edges, &edges.graph(|_| true))?;
    let found = Finding::of_cycle(dependencies(edges, versions, &cycle));
    Some(Finding { among: witnesses::of(edges, versions, &cycle), ..found })
}

/// The gravest of the shortest cycles with its edges.
pub(super) fn gravest(edges: &Edges, versions: &Versions) -> (Finding, Vec<u32>) {
    let mut cycles =
        KINDS.iter().filter_map(|counts| shortest(edges, &edges.graph(|edge| counts(edge.kind))));
    let cycle = cycles.next().unwrap_or_default();
    (Finding::of_cycle(dependencies(edges, versions, &cycle)), cycle)
}

/// Of each kind a short cycle for each set of transactions that all depend on each other.
pub(super) fn all(edges: &Edges, versions: &Versions) -> Vec<Finding> {
    let mut found: Vec<Finding> = Vec::new();
    for counts in KINDS {
        let mut is_done = vec![false; edges.count as usize];
        for _ in 0..MOST {
            let is_new = |edge: &Edge| {
                counts(edge.kind) && !is_done[edge.from as usize] && !is_done[edge.to as usize]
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

/// How many cycles of a kind are told at most.
pub(super) const MOST: usize = 100;

/// Which edges make a cycle, the gravest first: those of overwrites alone, of the flow of information, of all that lies in
/// the past, and all.
const KINDS: [fn(Option<Kind>) -> bool; 4] = [
    |kind| matches!(kind, None | Some(Kind::Overwrote)),
    |kind| matches!(kind, None | Some(Kind::Overwrote | Kind::Read)),
    |kind| kind != Some(Kind::Missed),
    |_| true,
];

/// Which points can be reached from a point.
fn reached(all: &Edges, graph: &Graph, begin: Point) -> Vec<bool> {
    let mut reached = vec![false; all.count as usize];
    let mut open = vec![begin];
    while let Some(point) = open.pop() {
        if !std::mem::replace(&mut reached[point as usize], true) {
            open.extend(graph.after(point).iter().map(|(_, to)| *to));
        }
    }
    reached
}

/// The edges of the shortest cycle that a bounded search finds; `None` if there is no cycle.
fn shortest(all: &Edges, graph: &Graph) -> Option<Vec<u32>> {
    let mut is_open = vec![true; all.count as usize];
    for point in graph.order(all) {
        is_open[point as usize] = false;
    }
    let open: Vec<Point> = (0..all.count).filter(|&point| is_open[point as usize]).collect();
    if open.is_empty() {
        return None;
    }
    let mut best: Option<Vec<u32>> = None;
    let mut steps = 0;
    // By which edge each point was reached, in which walk, and how far it is.
    let mut came = vec![(0, NONE, 0_u32); all.count as usize];
    let mut queue: Vec<Point> = Vec::new();
    for (walk, &begin) in (1_u32..).zip(&open) {
        let bound =
            best.as_ref().map_or(u32::MAX, |best| u32::try_from(best.len()).unwrap_or(u32::MAX));
        if bound <= 2 || steps > EFFORT && best.is_some() {
            break;
        }
        queue.clear();
        queue.push(begin);
        let mut next = 0;
        'walk: while let Some(&point) = queue.get(next) {
            next += 1;
            let far = if point == begin { 0 } else { came[point as usize].2 };
            if far + 1 >= bound {
                break;
            }
            for &(edge, to) in graph.after(point) {
                steps += 1;
                if !is_open[to as usize] || came[to as usize].0 == walk {
                    continue;
                }
                came[to as usize] = (walk, edge, far + 1);
                if to == begin {
                    best = Some(way_back(all, &came, begin));
                    break 'walk;
                }
                queue.push(to);
            }
        }
    }
    best
}

fn way_back(all: &Edges, came: &[(u32, u32, u32)], begin: Point) -> Vec<u32> {
    let mut way = vec![came[begin as usize].1];
    loop {
        let from = all.edges[way[way.len() - 1] as usize].from;
        if from == begin {
            way.reverse();
            return way;
        }
        way.push(came[from as usize].1);
    }
}

/// How many edges are looked at for a shorter cycle: some tenths of a second.
const EFFORT: u64 = 20_000_000;

/// The same from transaction to transaction, without relays.
fn dependencies(all: &Edges, versions: &Versions, cycle: &[u32]) -> Vec<Dependency> {
    let edges: Vec<Edge> = cycle.iter().map(|&edge| all.edges[edge as usize]).collect();
    // It begins at a transaction.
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

/// The anomaly of a cycle, by the kinds of its dependencies.
fn name(cycle: &[Dependency]) -> Anomaly {
    let is_miss = |dependency: &Dependency| dependency.kind == Kind::Missed;
    let misses = cycle.iter().filter(|dependency| is_miss(dependency)).count();
    let has = |kind| cycle.iter().any(|dependency| dependency.kind == kind);
    let one_object = || cycle.iter().all(|dependency| dependency.object == cycle[0].object);
    match (misses, cycle.len()) {
        _ if cycle.iter().any(|dependency| dependency.since.is_some()) => {
            Anomaly::ConflictingOrders
        }
        (0, _) if has(Kind::Read) => Anomaly::CircularInformationFlow,
        (0, _) => Anomaly::DirtyWrite,
        (1, _) if has(Kind::Time) || has(Kind::Session) => Anomaly::StaleRead,
        (1 | 2, 2) if !has(Kind::Read) && one_object() => Anomaly::LostUpdate,
        (1, _) => Anomaly::ReadSkew,
        (2, 2) => Anomaly::WriteSkew,
        _ => {
            let next = |place: usize| &cycle[(place + 1) % cycle.len()];
            let is_adjacent =
                (0..cycle.len()).any(|place| is_miss(&cycle[place]) && is_miss(next(place)));
            let alternates =
                misses == 2 && cycle.len() == 4 && has(Kind::Read) && !has(Kind::Overwrote);
            match is_adjacent {
                true => Anomaly::AntiDependencyCycle,
                false if alternates && !has(Kind::Time) && !has(Kind::Session) => Anomaly::LongFork,
                false => Anomaly::NonAdjacentMisses,
            }
        }
    }
}
