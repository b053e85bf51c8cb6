//! Builds the dependencies that follow directly from reads, session order and real-time order.

use super::graph::{DependencyGraph, DependencyKind, NONE, VertexLayout};
use super::reads::{ObjectVersions, VersionHistory};
use super::{CommitStatus, ConsistencyModel, RequiredOrder, Transaction};

/// Builds the graph of directly observed dependencies, before any inference.
pub(super) fn known(
    transactions: &[Transaction],
    versions: &VersionHistory,
    level: ConsistencyModel,
    required_order: RequiredOrder,
) -> DependencyGraph {
    let count = u32::try_from(transactions.len()).expect("fewer than 2^32 transactions");
    let layout = VertexLayout { is_split: level == ConsistencyModel::Snapshot };
    let all = if layout.is_split { 2 * count } else { count };
    let mut edges = DependencyGraph { layout, transactions: count, count: all, edges: Vec::new() };
    if layout.is_split {
        for transaction in 0..count {
            let (from, to) = (layout.start(transaction), layout.commit(transaction));
            edges.edges.push(super::graph::Edge {
                from,
                to,
                kind: None,
                object: NONE,
                since: NONE,
            });
        }
    }
    let is_strong = level >= ConsistencyModel::Snapshot;
    for (index, object) in (0..).zip(&versions.objects) {
        for &(reader, writer) in &object.reads {
            if let Some(writer) = writer {
                edges.add(layout.commit(writer), layout.start(reader), DependencyKind::Read, index);
            }
        }
        add_list(&mut edges, index, object, is_strong);
    }
    if required_order != RequiredOrder::Nothing
        || matches!(
            level,
            ConsistencyModel::ReadCommitted
                | ConsistencyModel::ReadAtomic
                | ConsistencyModel::Causal
        )
    {
        add_sessions(&mut edges, transactions, versions);
    }
    if required_order == RequiredOrder::Time {
        add_time(&mut edges, transactions, versions);
    }
    edges
}

/// Adds edges for the order in which a list was appended to, as shown by the values that were read from it. Also adds
/// anti-dependency edges if `with_anti_dependencies` is set.
fn add_list(
    edges: &mut DependencyGraph,
    index: u32,
    object: &ObjectVersions,
    with_anti_dependencies: bool,
) {
    let layout = edges.layout;
    let ObjectVersions { writers, ordered, is_list, reads, .. } = object;
    if !is_list {
        return;
    }
    let (chain, unread) = writers.split_at(*ordered);
    let mut overwrites = |one: u32, other: u32| {
        edges.add(layout.commit(one), layout.start(other), DependencyKind::Overwrote, index);
    };
    chain.windows(2).for_each(|pair| overwrites(pair[0], pair[1]));
    if let Some(&last) = chain.last() {
        unread.iter().for_each(|&writer| overwrites(last, writer));
    }
    if !with_anti_dependencies {
        return;
    }
    let mut indexes: Vec<(u32, u32)> =
        (0..).zip(chain).map(|(index, &writer)| (writer, index)).collect();
    indexes.sort_unstable();
    let next = |writer: Option<u32>| {
        let Some(writer) = writer else { return chain.first() };
        let found = indexes.binary_search_by_key(&writer, |(other, _)| *other).ok()?;
        chain.get(indexes[found].1 as usize + 1)
    };
    // If a transaction read the latest observed version of the list and also appended to it, it must be the next
    // writer. Otherwise, there would be an intervening write that its read did not see.
    let reads_last = |writer: &Option<u32>| *writer == chain.last().copied();
    let mut changes = reads
        .iter()
        .filter(|(reader, writer)| reads_last(writer) && unread.binary_search(reader).is_ok())
        .map(|(reader, _)| *reader);
    let first = changes.next();
    let mut relay = None;
    for &(reader, writer) in reads {
        match next(writer).or(first.as_ref()) {
            Some(&next) if next == reader => {}
            Some(&next) => {
                edges.add(layout.start(reader), layout.commit(next), DependencyKind::Missed, index)
            }
            None if unread.is_empty() => {}
            None => {
                let relay = *relay.get_or_insert_with(|| edges.relay());
                edges.add(layout.start(reader), relay, DependencyKind::Missed, index);
            }
        }
    }
    match (first, relay) {
        (Some(first), _) => {
            for &writer in unread.iter().filter(|writer| **writer != first) {
                edges.add(
                    layout.start(first),
                    layout.commit(writer),
                    DependencyKind::Missed,
                    index,
                );
                edges.add(
                    layout.commit(first),
                    layout.start(writer),
                    DependencyKind::Overwrote,
                    index,
                );
            }
        }
        (None, Some(relay)) => {
            for &writer in unread {
                edges.add(relay, layout.commit(writer), DependencyKind::Missed, index);
            }
        }
        (None, None) => {}
    }
}

/// Orders each transaction after the previous committed transaction in its session. A transaction with an unknown
/// outcome is never used as the predecessor, because it may take effect later.
pub(super) fn add_sessions(
    edges: &mut DependencyGraph,
    transactions: &[Transaction],
    versions: &VersionHistory,
) {
    let layout = edges.layout;
    for (before, transaction) in in_sessions(transactions, versions) {
        if let Some(before) = before {
            edges.add(
                layout.commit(before),
                layout.start(transaction),
                DependencyKind::Session,
                NONE,
            );
        }
    }
}

/// Returns a `(previous, transaction)` pair for each transaction that took effect. `previous` is the preceding
/// committed transaction in the same session, if there is one.
pub(super) fn in_sessions(
    transactions: &[Transaction],
    versions: &VersionHistory,
) -> Vec<(Option<u32>, u32)> {
    let sessions = transactions.iter().map(|transaction| transaction.session).max();
    let mut last = vec![None; sessions.map_or(0, |last| last as usize + 1)];
    let mut pairs = Vec::with_capacity(transactions.len());
    for (index, transaction) in (0..).zip(transactions) {
        if versions.happened[index as usize] {
            let last = &mut last[transaction.session as usize];
            pairs.push((*last, index));
            if transaction.status == CommitStatus::Committed {
                *last = Some(index);
            }
        }
    }
    pairs
}

/// Orders each transaction after all transactions that returned before it was invoked.
fn add_time(edges: &mut DependencyGraph, transactions: &[Transaction], versions: &VersionHistory) {
    let layout = edges.layout;
    let mut moments = Vec::with_capacity(2 * transactions.len());
    for (index, transaction) in (0..).zip(transactions) {
        if versions.happened[index as usize] {
            // If one transaction is invoked at the same time as another returns, sort the invocation first so that the
            // two count as concurrent.
            moments.push((transaction.invoked, false, index));
            if transaction.status == CommitStatus::Committed {
                moments.push((transaction.returned, true, index));
            }
        }
    }
    moments.sort_unstable();
    let mut latest = None;
    let mut is_used = false;
    for (_, is_return, index) in moments {
        if !is_return {
            if let Some(latest) = latest {
                edges.add(latest, layout.start(index), DependencyKind::Time, NONE);
                is_used = true;
            }
            continue;
        }
        // To keep the graph small, consecutive returns with no invocation in between share one auxiliary vertex.
        let relay = match latest {
            Some(relay) if !is_used => relay,
            before => {
                let relay = edges.relay();
                if let Some(before) = before {
                    edges.add(before, relay, DependencyKind::Time, NONE);
                }
                (latest, is_used) = (Some(relay), false);
                relay
            }
        };
        edges.add(layout.commit(index), relay, DependencyKind::Time, NONE);
    }
}
