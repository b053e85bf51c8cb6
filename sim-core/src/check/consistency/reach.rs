//! A reachability index for the dependency graph.
//!
//! The vertices are partitioned into *chains*, in which each vertex precedes the next, like the transactions in a
//! session. A vertex's ancestors form a prefix of each chain, so they can be stored as one length per chain, like a
//! vector clock.

use super::effort::Effort;
use super::graph::{Edge, Edges, Graph, Kind, NONE, Point};
use super::reads::Versions;

pub(super) struct Reach {
    /// Each vertex's chain and its position in that chain.
    places: Vec<(u32, u32)>,
    chains: usize,
    /// For each vertex and chain, how many vertices in the chain precede or equal that vertex.
    before: Vec<u32>,
}

/// The maximum number of entries in the index: 64 MiB without sessions, and 1 GiB with sessions, which keep the number
/// of chains low.
const MOST: [usize; 2] = [1 << 24, 1 << 28];

impl Reach {
    /// Builds the index from a graph and a topological order. Returns `None` if it would need too much memory or exceed
    /// the budget.
    pub(super) fn new(
        versions: &Versions,
        all: &Edges,
        graph: &Graph,
        order: &[Point],
        mut effort: Effort<'_>,
    ) -> Option<Self> {
        let count = all.count as usize;
        let mut places = vec![(NONE, 0); count];
        let mut lengths: Vec<u32> = Vec::new();
        // The predecessor whose chain each vertex may extend. If there are sessions, this is its predecessor in the
        // session.
        let mut previous = vec![NONE; count];
        let has_sessions = all.edges.iter().any(|edge| edge.kind == Some(Kind::Session));
        let goes_on = |edge: &Edge| {
            let [from, to] = [edge.from, edge.to].map(|point| all.transaction(point).is_some());
            match edge.kind {
                None | Some(Kind::Session) => true,
                _ => from == to && !(from && has_sessions),
            }
        };
        // Skip transactions that did not take effect, since they are unordered.
        let happened = |point: &&Point| {
            all.transaction(**point)
                .is_none_or(|transaction| versions.happened[transaction as usize])
        };
        for &point in order.iter().filter(happened) {
            let (chain, place) = match previous[point as usize] {
                NONE => (lengths.len(), 0),
                previous => {
                    let (chain, place) = places[previous as usize];
                    let chain = chain as usize;
                    if lengths[chain] == place + 1 {
                        (chain, place + 1)
                    } else {
                        (lengths.len(), 0)
                    }
                }
            };
            if chain == lengths.len() {
                lengths.push(0);
                if lengths.len().saturating_mul(count) > MOST[usize::from(has_sessions)] {
                    return None;
                }
            }
            lengths[chain] = place + 1;
            places[point as usize] =
                (u32::try_from(chain).expect("no more chains than points"), place);
            for &(edge, to) in graph.after(point) {
                if goes_on(&all.edges[edge as usize]) {
                    previous[to as usize] = point;
                }
            }
        }
        let chains = lengths.len();
        let mut before = vec![0; count * chains];
        let mut known = vec![0; chains];
        for &point in order.iter().filter(happened) {
            effort.spend(chains as u64)?;
            let (chain, place) = places[point as usize];
            let own = point as usize * chains;
            before[own + chain as usize] = place + 1;
            known.copy_from_slice(&before[own..own + chains]);
            for &(_, to) in graph.after(point) {
                let to = to as usize * chains;
                let after = before[to..to + chains].iter_mut();
                after.zip(&known).for_each(|(after, known)| *after = (*after).max(*known));
            }
        }
        Some(Self { places, chains, before })
    }

    /// Whether `one` strictly precedes `other`.
    pub(super) fn is_before(&self, one: Point, other: Point) -> bool {
        let (chain, place) = self.places[one as usize];
        one != other && self.before(other)[chain as usize] > place
    }

    /// Returns, for each chain, how many of its vertices precede or equal the given vertex.
    pub(super) fn before(&self, point: Point) -> &[u32] {
        let own = point as usize * self.chains;
        &self.before[own..own + self.chains]
    }

    /// Returns a vertex's chain and its position in that chain.
    pub(super) fn place(&self, point: Point) -> (u32, u32) {
        self.places[point as usize]
    }
}
