//! Checks the session guarantees (Terry et al. 1994), separately for each object.
//!
//! Each guarantee imposes ordering constraints on the writes to an object, and holds if those constraints contain no
//! cycle. A session's reads reveal the order of writes only if the reads are monotonic. The *monotonic writes* and
//! *writes follow reads* guarantees are therefore checked together with *monotonic reads*.

use std::collections::BTreeMap;

use super::graph::{Dependency, DependencyGraph, DependencyKind, Edge, NONE, VertexLayout};
use super::reads::VersionHistory;
use super::table::MultiMap;
use super::{Anomaly, CommitStatus, ConsistencyModel, Finding, Transaction, cycle, dependencies};

/// A session's accesses to one object so far.
#[derive(Default)]
struct SessionState {
    /// The session's transactions that wrote to the object. Each is paired with an auxiliary vertex in the constraint
    /// graph, which is ordered after all the earlier transactions in this list.
    wrote: Vec<(u32, Option<u32>)>,
    /// The session's most recent read: the transaction that made the read, and the transaction whose write it saw
    /// (`None` for the initial version).
    read: Option<(u32, Option<u32>)>,
}

/// Returns a violation of the session guarantee `level`, if the history contains one.
pub(super) fn find_violation(
    transactions: &[Transaction],
    versions: &VersionHistory,
    level: ConsistencyModel,
) -> Option<Finding> {
    // Group the accesses by transaction, with reads before writes. Each access is a tuple of the object, whether the
    // access is a write and, for a read, the transaction whose write it saw.
    let accesses = (0..).zip(&versions.objects).flat_map(|(index, object)| {
        let reads = object.reads.iter().map(move |&(reader, it)| (reader, (index, false, it)));
        reads.chain(object.writers.iter().map(move |&writer| (writer, (index, true, None))))
    });
    let accesses: MultiMap<(u32, bool, Option<u32>)> = MultiMap::new(transactions.len(), accesses);
    let mut pasts: BTreeMap<(u32, u32), SessionState> = BTreeMap::new();
    let mut orders: Vec<Edge> = Vec::new();
    let count = u32::try_from(transactions.len()).expect("fewer than 2^32 transactions");
    let mut relays = count;
    for (_, transaction) in dependencies::in_sessions(transactions, versions) {
        let Transaction { session, status, .. } = transactions[transaction as usize];
        for &(object, is_write, source) in accesses.of(transaction) {
            let past = pasts.entry((session, object)).or_default();
            let mut comes_before = |earlier: Option<u32>, later: u32, since: u32| {
                if let Some(earlier) = earlier.filter(|earlier| *earlier != later) {
                    let kind = Some(DependencyKind::Overwrote);
                    orders.push(Edge { from: earlier, to: later, kind, object, since });
                }
            };
            if is_write {
                match level {
                    ConsistencyModel::MonotonicWrites => {
                        comes_before(past.wrote.last().map(|(last, _)| *last), transaction, NONE);
                    }
                    ConsistencyModel::WritesFollowReads => match past.read {
                        // The session read this write before making it. That is a violation, because the write would
                        // have to be ordered after itself.
                        Some((reader, Some(source))) if source == transaction => {
                            let name = versions.objects[object as usize].name;
                            let among = [reader, transaction];
                            return Some(Finding::of(Anomaly::FutureRead, &among, name, None));
                        }
                        Some((_, source)) => comes_before(source, transaction, NONE),
                        None => {}
                    },
                    _ => {}
                }
                // Skip a write whose outcome is unknown, because it may take effect after the session's later writes.
                if status != CommitStatus::Committed {
                    continue;
                }
                let before = match past.wrote.last() {
                    Some(&(last, before)) if level == ConsistencyModel::ReadYourWrites => {
                        comes_before(Some(last), relays, NONE);
                        comes_before(before, relays, NONE);
                        relays += 1;
                        Some(relays - 1)
                    }
                    _ => None,
                };
                past.wrote.push((transaction, before));
                continue;
            }
            let seen = match level {
                ConsistencyModel::ReadYourWrites => {
                    past.wrote.last().map(|(last, _)| (None, *last))
                }
                _ => past.read.and_then(|(reader, source)| Some((Some(reader), source?))),
            };
            match (seen, source) {
                (Some((None, _)), Some(source)) => {
                    // Order the session's earlier writes before the version that it has just read. If one of those
                    // writes created that version, leave that write out.
                    let is_own = transactions[source as usize].session == session;
                    let of_source =
                        past.wrote.iter().rposition(|(writer, _)| is_own && *writer == source);
                    let last = of_source.unwrap_or(past.wrote.len() - 1);
                    comes_before(past.wrote[last].1, source, transaction);
                    past.wrote[last..].iter().for_each(|(writer, _)| {
                        comes_before(Some(*writer), source, transaction);
                    });
                }
                (Some((Some(_), seen)), Some(source)) => {
                    comes_before(Some(seen), source, transaction)
                }
                (Some((reader, seen)), None) => {
                    return Some(stale_read(versions, object, seen, reader, transaction));
                }
                (None, _) => {}
            }
            // A compare-and-set whose outcome is unknown may take effect after the session's later operations, so its
            // read only precedes its own write.
            if status == CommitStatus::Committed {
                past.read = Some((transaction, source));
            } else if level == ConsistencyModel::WritesFollowReads {
                comes_before(source, transaction, NONE);
            }
        }
    }
    for (index, object) in (0..).zip(&versions.objects).filter(|(_, object)| object.is_list) {
        let (chain, rest) = object.writers.split_at(object.ordered);
        let last =
            chain.last().into_iter().flat_map(|last| rest.iter().map(move |next| [*last, *next]));
        for [from, to] in chain.windows(2).map(|pair| [pair[0], pair[1]]).chain(last) {
            orders.push(Edge {
                from,
                to,
                kind: Some(DependencyKind::Overwrote),
                object: index,
                since: NONE,
            });
        }
    }
    orders.sort_by_key(|edge| edge.object);
    orders
        .chunk_by(|one, other| one.object == other.object)
        .find_map(|edges| find_cycle(versions, edges, count))
}

/// Reports a session that reads an object's initial version after it has already written or read a newer version.
fn stale_read(
    versions: &VersionHistory,
    object: u32,
    writer: u32,
    reader: Option<u32>,
    finds: u32,
) -> Finding {
    let name = Some(versions.objects[object as usize].name);
    let dependency = |from, to, kind, object| Dependency { from, to, kind, object, since: None };
    let mut cycle = Vec::new();
    match reader {
        None => cycle.push(dependency(writer, finds, DependencyKind::Session, None)),
        Some(reader) => {
            cycle.push(dependency(writer, reader, DependencyKind::Read, name));
            cycle.push(dependency(reader, finds, DependencyKind::Session, None));
        }
    }
    cycle.push(dependency(finds, writer, DependencyKind::Missed, name));
    let mut among: Vec<u32> = cycle.iter().map(|dependency| dependency.from).collect();
    among.sort_unstable();
    among.dedup();
    Finding { anomaly: Anomaly::StaleRead, cycle, among, object: name, value: None }
}

/// The maximum number of reading transactions to include in a counterexample.
const MAX_READERS: usize = 100;

/// Finds a cycle in the ordering constraints on one object's writes.
fn find_cycle(versions: &VersionHistory, orders: &[Edge], transactions: u32) -> Option<Finding> {
    let mut writers: Vec<u32> = orders.iter().flat_map(|edge| [edge.from, edge.to]).collect();
    writers.sort_unstable();
    writers.dedup();
    let index = |writer: u32| {
        let found = writers.binary_search(&writer).expect("the transaction is in the list");
        u32::try_from(found).expect("fewer than 2^32 writers")
    };
    let count = u32::try_from(writers.len()).expect("fewer than 2^32 writers");
    let transactions = writers.partition_point(|writer| *writer < transactions);
    let transactions = u32::try_from(transactions).expect("fewer than 2^32 writers");
    let local = |edge: &Edge| Edge { from: index(edge.from), to: index(edge.to), ..*edge };
    let edges = orders.iter().map(local).collect();
    let layout = VertexLayout { is_split: false };
    let edges = DependencyGraph { layout, transactions, count, edges };
    if !edges.has_cycle() {
        return None;
    }
    let (mut found, _) = cycle::most_severe(&edges, versions);
    found.anomaly = Anomaly::ConflictingOrders;
    for dependency in &mut found.cycle {
        dependency.from = writers[dependency.from as usize];
        dependency.to = writers[dependency.to as usize];
    }
    let concerned = found.cycle.iter().flat_map(|it| [Some(it.from), it.since]);
    found.among = concerned.flatten().collect();
    // Include the reads that establish the order of the writes.
    let object = &versions.objects[orders.first()?.object as usize];
    let is_read = |source: Option<u32>| found.cycle.iter().any(|it| Some(it.from) == source);
    let reads = object.reads.iter().filter(|(_, source)| is_read(*source));
    let readers: Vec<u32> = reads.take(MAX_READERS).map(|(reader, _)| *reader).collect();
    found.among.extend(readers.into_iter().chain(object.longest_reader()));
    found.among.sort_unstable();
    found.among.dedup();
    Some(found)
}
