//! Builds the dependencies that follow directly from reads, session order and real-time order.

use super::graph::{Edges, Kind, NONE, Points};
use super::reads::{Object, Versions};
use super::{Fate, Keeps, Level, Transaction};

/// Builds the graph of directly observed dependencies, before any inference.
pub(super) fn known(
    transactions: &[Transaction],
    versions: &Versions,
    level: Level,
    keeps: Keeps,
) -> Edges {
    let count = u32::try_from(transactions.len()).expect("fewer than 2^32 transactions");
    let points = Points { are_two: level == Level::Snapshot };
    let all = if points.are_two { 2 * count } else { count };
    let mut edges = Edges { points, transactions: count, count: all, edges: Vec::new() };
    if points.are_two {
        for transaction in 0..count {
            let (from, to) = (points.start(transaction), points.commit(transaction));
            edges.edges.push(super::graph::Edge {
                from,
                to,
                kind: None,
                object: NONE,
                since: NONE,
            });
        }
    }
    let is_strong = level >= Level::Snapshot;
    for (place, object) in (0..).zip(&versions.objects) {
        for &(reader, writer) in &object.reads {
            if let Some(writer) = writer {
                edges.add(points.commit(writer), points.start(reader), Kind::Read, place);
            }
        }
        add_list(&mut edges, place, object, is_strong);
    }
    if keeps != Keeps::Nothing
        || matches!(level, Level::ReadCommitted | Level::ReadAtomic | Level::Causal)
    {
        add_sessions(&mut edges, transactions, versions);
    }
    if keeps == Keeps::Time {
        add_time(&mut edges, transactions, versions);
    }
    edges
}

/// Adds the write order that a list's reads reveal and, if `with_misses` is set, the anti-dependencies.
fn add_list(edges: &mut Edges, place: u32, object: &Object, with_misses: bool) {
    let points = edges.points;
    let Object { writers, ordered, is_list, reads, .. } = object;
    if !is_list {
        return;
    }
    let (chain, unread) = writers.split_at(*ordered);
    let mut overwrites = |one: u32, other: u32| {
        edges.add(points.commit(one), points.start(other), Kind::Overwrote, place);
    };
    chain.windows(2).for_each(|pair| overwrites(pair[0], pair[1]));
    if let Some(&last) = chain.last() {
        unread.iter().for_each(|&writer| overwrites(last, writer));
    }
    if !with_misses {
        return;
    }
    let mut places: Vec<(u32, u32)> =
        (0..).zip(chain).map(|(place, &writer)| (writer, place)).collect();
    places.sort_unstable();
    let next = |writer: Option<u32>| {
        let Some(writer) = writer else { return chain.first() };
        let found = places.binary_search_by_key(&writer, |(other, _)| *other).ok()?;
        chain.get(places[found].1 as usize + 1)
    };
    // A transaction that read the latest observed version and also appended must be the next writer, since it would
    // have missed any write in between.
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
                edges.add(points.start(reader), points.commit(next), Kind::Missed, place)
            }
            None if unread.is_empty() => {}
            None => {
                let relay = *relay.get_or_insert_with(|| edges.relay());
                edges.add(points.start(reader), relay, Kind::Missed, place);
            }
        }
    }
    match (first, relay) {
        (Some(first), _) => {
            for &writer in unread.iter().filter(|writer| **writer != first) {
                edges.add(points.start(first), points.commit(writer), Kind::Missed, place);
                edges.add(points.commit(first), points.start(writer), Kind::Overwrote, place);
            }
        }
        (None, Some(relay)) => {
            for &writer in unread {
                edges.add(relay, points.commit(writer), Kind::Missed, place);
            }
        }
        (None, None) => {}
    }
}

/// Orders each transaction after the last committed transaction in its session. Those with an unknown outcome are
/// skipped, because they may take effect later.
pub(super) fn add_sessions(edges: &mut Edges, transactions: &[Transaction], versions: &Versions) {
    let points = edges.points;
    for (before, transaction) in in_sessions(transactions, versions) {
        if let Some(before) = before {
            edges.add(points.commit(before), points.start(transaction), Kind::Session, NONE);
        }
    }
}

/// Returns (previous committed transaction in the session, transaction) for each transaction that took effect.
pub(super) fn in_sessions(
    transactions: &[Transaction],
    versions: &Versions,
) -> Vec<(Option<u32>, u32)> {
    let sessions = transactions.iter().map(|transaction| transaction.session).max();
    let mut last = vec![None; sessions.map_or(0, |last| last as usize + 1)];
    let mut pairs = Vec::with_capacity(transactions.len());
    for (place, transaction) in (0..).zip(transactions) {
        if versions.happened[place as usize] {
            let last = &mut last[transaction.session as usize];
            pairs.push((*last, place));
            if transaction.fate == Fate::Committed {
                *last = Some(place);
            }
        }
    }
    pairs
}

/// Orders each transaction after all transactions that returned before it was invoked.
fn add_time(edges: &mut Edges, transactions: &[Transaction], versions: &Versions) {
    let points = edges.points;
    let mut moments = Vec::with_capacity(2 * transactions.len());
    for (place, transaction) in (0..).zip(transactions) {
        if versions.happened[place as usize] {
            // Invocations sort before simultaneous returns, so that such transactions count as concurrent.
            moments.push((transaction.invoked, false, place));
            if transaction.fate == Fate::Committed {
                moments.push((transaction.returned, true, place));
            }
        }
    }
    moments.sort_unstable();
    let mut latest = None;
    let mut is_used = false;
    for (_, is_return, place) in moments {
        if !is_return {
            if let Some(latest) = latest {
                edges.add(latest, points.start(place), Kind::Time, NONE);
                is_used = true;
            }
            continue;
        }
        // Consecutive returns with no invocation in between share a relay vertex.
        let relay = match latest {
            Some(relay) if !is_used => relay,
            before => {
                let relay = edges.relay();
                if let Some(before) = before {
                    edges.add(before, relay, Kind::Time, NONE);
                }
                (latest, is_used) = (Some(relay), false);
                relay
            }
        };
        edges.add(points.commit(place), relay, Kind::Time, NONE);
    }
}
