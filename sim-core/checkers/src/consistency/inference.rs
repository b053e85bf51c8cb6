//! Infers the order of writes in cases where no read reveals it directly, but the consistency model implies it.
//!
//! Suppose transaction `t` reads the value that transaction `w` wrote to an object, and transaction `u` also writes
//! that object. If the model makes `u` visible to `t`, then `u` must precede `w`, or else `t` would have read `u`'s
//! write. This adds an edge from `u` to `w` to the dependency graph. Biswas & Enea (OOPSLA 2019) define the models in
//! this way.
//!
//! In models weaker than snapshot isolation, visibility does not depend on the unknown commit order, so a history is
//! valid if and only if the resulting graph is acyclic.
//!
//! Under snapshot isolation and serializability, a transaction sees all earlier transactions, so each new edge can
//! imply further edges. In addition, if `u` overwrites the value that `t` read from `w`, then `t` has an
//! anti-dependency on `u`. Inference is repeated until it finds no new edges.

use super::budget::WorkBudget;
use super::graph::{DependencyGraph, DependencyKind, Edge, NONE, Vertex};
use super::reach::ReachabilityIndex;
use super::reads::{ObjectVersions, VersionHistory};
use super::table::MultiMap;
use super::{CommitStatus, ConsistencyModel, Transaction};

/// Adds the dependency edges that are implied by a model weaker than snapshot isolation. Returns the graph and a flag
/// that says whether inference was complete. Returns `Err` if the graph contains a cycle.
pub(super) fn infer(
    transactions: &[Transaction],
    versions: &VersionHistory,
    mut edges: DependencyGraph,
    level: ConsistencyModel,
    effort: WorkBudget<'_>,
) -> Result<(DependencyGraph, bool), DependencyGraph> {
    match level {
        // Read committed allows writes to take effect out of session order, so ignore `Overwrote` edges in this cycle
        // check. It still does not allow a value to be read before it is written.
        ConsistencyModel::ReadCommitted => {
            let is_late = |edge: &Edge| edge.kind != Some(DependencyKind::Overwrote);
            if edges.graph(is_late).order(&edges).len() < edges.count as usize {
                edges.edges.retain(is_late);
                return Err(edges);
            }
            if edges.edges.iter().all(is_late) {
                return Ok((edges, true));
            }
            edges.edges.retain(|edge| edge.kind != Some(DependencyKind::Session));
        }
        ConsistencyModel::ReadAtomic => {
            let found = seen_directly(transactions, versions, &edges);
            edges.edges.extend(found);
        }
        ConsistencyModel::Causal => {
            let is_seen = |edge: &Edge| {
                matches!(edge.kind, Some(DependencyKind::Read | DependencyKind::Session))
            };
            let graph = edges.graph(is_seen);
            let order = graph.order(&edges);
            if order.len() < edges.count as usize {
                return Err(edges);
            }
            let Some(reach) = ReachabilityIndex::new(versions, &edges, &graph, &order, effort)
            else {
                return Ok((edges, false));
            };
            let found = implied(versions, &edges, &reach, false);
            edges.edges.extend(found);
        }
        _ => {}
    }
    if edges.has_cycle() {
        return Err(edges);
    }
    Ok((edges, true))
}

/// Returns whether the lists that transactions read already reveal the order of all relevant writes. If so, there is no
/// need to search for an order.
pub(super) fn is_fully_ordered(versions: &VersionHistory, level: ConsistencyModel) -> bool {
    versions.objects.iter().all(|object: &ObjectVersions| {
        let unread = object.writers.len() - object.ordered;
        object.writers.is_empty()
            || object.is_list && (level == ConsistencyModel::Serializable || unread < 2)
    })
}

/// Returns the new edges that the graph implies under snapshot isolation or serializability, or `None` if computing
/// them would need too much memory or was cancelled.
pub(super) fn follows(
    versions: &VersionHistory,
    edges: &DependencyGraph,
    effort: WorkBudget<'_>,
) -> Option<Vec<Edge>> {
    if effort.is_cancelled() {
        return None;
    }
    let graph = edges.graph(|_| true);
    let order = graph.order(edges);
    let reach = ReachabilityIndex::new(versions, edges, &graph, &order, effort)?;
    Some(implied(versions, edges, &reach, true))
}

/// Returns the dependency edges that each read implies, based on which writers are known to precede that read.
fn implied(
    versions: &VersionHistory,
    edges: &DependencyGraph,
    reach: &ReachabilityIndex,
    with_anti_dependencies: bool,
) -> Vec<Edge> {
    let layout = edges.layout;
    let mut found = Vec::new();
    // `writers` holds the current object's writers, grouped by chain (a sequence of transactions whose order is known).
    // `ends` holds the index in `writers` at which each chain ends.
    let mut writers: Vec<(u32, u32, u32)> = Vec::new();
    let mut ends: Vec<usize> = Vec::new();
    for (position, object) in (0..).zip(&versions.objects) {
        // Reads reveal the order of all appends to this list, so there is nothing to infer.
        if object.is_list && object.writers.len() == object.ordered && with_anti_dependencies {
            continue;
        }
        writers.clear();
        writers.extend(object.writers.iter().map(|&writer| {
            let (chain, position) = reach.position(layout.commit(writer));
            (chain, position, writer)
        }));
        writers.sort_unstable();
        ends.clear();
        ends.extend(writers.chunk_by(|one, other| one.0 == other.0).scan(0, |end, chain| {
            *end += chain.len();
            Some(*end)
        }));
        let edge = |from: Vertex, to: Vertex, kind: DependencyKind, since: u32| Edge {
            from,
            to,
            kind: Some(kind),
            object: position,
            since,
        };
        for &(reader, source) in &object.reads {
            let start = layout.start(reader);
            let seen_by_reader = reach.before(start);
            let seen_by_source = source.map(|source| reach.before(layout.start(source)));
            let mut begins = 0;
            for &end in &ends {
                let chain = &writers[std::mem::replace(&mut begins, end)..end];
                // Find the last writer in the chain that precedes the read.
                let number = chain[0].0 as usize;
                let before = seen_by_reader[number];
                let mut seen = chain.partition_point(|&(_, position, _)| position < before);
                if seen > 0 && chain[seen - 1].2 == reader {
                    seen -= 1;
                }
                if let Some(&(_, position, seen)) = seen.checked_sub(1).map(|last| &chain[last]) {
                    match source {
                        Some(source) if source == seen => {}
                        // No new edge is needed if the write that was read is already ordered after this writer, which
                        // is the common case.
                        _ if seen_by_source.is_some_and(|before| before[number] > position) => {}
                        // The reader missed a write that it should have seen.
                        Some(source)
                            if reach.is_before(layout.commit(source), layout.commit(seen)) =>
                        {
                            found.push(edge(
                                start,
                                layout.commit(seen),
                                DependencyKind::Missed,
                                NONE,
                            ));
                        }
                        Some(source) => {
                            let (from, to) = (layout.commit(seen), layout.start(source));
                            found.push(edge(from, to, DependencyKind::Overwrote, reader));
                        }
                        None => {
                            found.push(edge(
                                start,
                                layout.commit(seen),
                                DependencyKind::Missed,
                                NONE,
                            ));
                        }
                    }
                }
                if !with_anti_dependencies {
                    continue;
                }
                // Find the first writer in the chain that follows the version that was read.
                let is_later = |writer: u32| {
                    source.is_none_or(|source| {
                        reach.is_before(layout.commit(source), layout.commit(writer))
                    })
                };
                let first = chain.partition_point(|&(_, _, writer)| !is_later(writer));
                let missed = chain[first..].iter().find(|(_, _, writer)| *writer != reader);
                if let Some(&(_, _, missed)) = missed {
                    let to = layout.commit(missed);
                    if !reach.is_before(start, to) {
                        found.push(edge(start, to, DependencyKind::Missed, NONE));
                    }
                }
            }
        }
    }
    found
}

/// Returns the edges implied by the read atomic model. In this model, a transaction sees only the transactions that it
/// reads from and the earlier transactions in its own session.
fn seen_directly(
    transactions: &[Transaction],
    versions: &VersionHistory,
    edges: &DependencyGraph,
) -> Vec<Edge> {
    let objects = || (0..).zip(&versions.objects);
    // Build two indexes: the reads of each transaction, along with the writer of each value read, and the writes of
    // each transaction. A transaction's entries are sorted by object.
    let reads = objects().flat_map(|(position, object)| {
        object.reads.iter().map(move |&(reader, source)| (reader, (position, source)))
    });
    let reads: MultiMap<(u32, Option<u32>)> = MultiMap::new(transactions.len(), reads);
    let writes = objects().flat_map(|(position, object)| {
        object.writers.iter().map(move |&writer| (writer, position))
    });
    let writes: MultiMap<u32> = MultiMap::new(transactions.len(), writes);
    let layout = edges.layout;
    let mut found = Vec::new();
    let mut sees = |seen: u32, reader: u32, (object, source): (u32, Option<u32>)| {
        if source == Some(seen) || seen == reader {
            return;
        }
        let (from, to, kind, since) = match source {
            Some(source) => {
                (layout.commit(seen), layout.start(source), DependencyKind::Overwrote, reader)
            }
            None => (layout.start(reader), layout.commit(seen), DependencyKind::Missed, NONE),
        };
        found.push(Edge { from, to, kind: Some(kind), object, since });
    };
    let mut sources: Vec<u32> = Vec::new();
    for reader in 0..edges.transactions {
        let group = reads.of(reader);
        sources.clear();
        sources.extend(group.iter().filter_map(|(_, source)| *source));
        sources.sort_unstable();
        sources.dedup();
        for &source in &sources {
            for object in writes.of(source) {
                let first = group.partition_point(|(other, _)| other < object);
                let same = group[first..].iter().take_while(|(other, _)| other == object);
                same.for_each(|&read| sees(source, reader, read));
            }
        }
    }
    // For each object, the last writer that the loop below has visited, as a (session, transaction) pair.
    let mut last = vec![(NONE, NONE); versions.objects.len()];
    let count = transactions.iter().map(|transaction| transaction.session as usize + 1).max();
    let happened =
        (0..).zip(transactions).filter(|(position, _)| versions.happened[*position as usize]);
    let of_session = happened.map(|(position, transaction)| (transaction.session, position));
    let sessions: MultiMap<u32> = MultiMap::new(count.unwrap_or(0), of_session);
    for session in (0..).take(count.unwrap_or(0)) {
        for &transaction in sessions.of(session) {
            for &read in reads.of(transaction) {
                let (of, seen) = last[read.0 as usize];
                if of == session {
                    sees(seen, transaction, read);
                }
            }
            if transactions[transaction as usize].status == CommitStatus::Committed {
                for &object in writes.of(transaction) {
                    last[object as usize] = (session, transaction);
                }
            }
        }
    }
    found
}
