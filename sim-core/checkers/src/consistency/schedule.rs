//! Searches for an order of all transactions in which every read returns the current version.
//!
//! The order is built from front to back. A transaction can be scheduled next if all its predecessors are scheduled,
//! the versions it reads are current, and no other transaction still needs to read a version that it overwrites. Under
//! snapshot isolation, its start and commit are scheduled separately, and no conflicting writer may start in between.
//!
//! A heuristic first tries to follow the order in which the transactions returned. Most databases commit in roughly
//! that order, so a dead end can usually be fixed by moving a few transactions. If that fails, an exhaustive search
//! tries all orders. The search branches only when several transactions write the same object and no read reveals their
//! order. It schedules all other vertices of the dependency graph greedily.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use super::budget::WorkBudget;
use super::graph::{AdjacencyLists, DependencyGraph, NONE, Vertex};
use super::reads::VersionHistory;
use super::table::MultiMap;
use super::{Finding, Transaction, Verdict};

/// Searches heuristically for a valid order that is close to the order in which the transactions returned. Returns
/// `true` if it finds one.
pub(super) fn follows_return_order(
    transactions: &[Transaction],
    versions: &VersionHistory,
    edges: &DependencyGraph,
    effort: WorkBudget<'_>,
) -> bool {
    !effort.is_cancelled()
        && OrderSearch::new(versions, edges).try_return_order(transactions, effort)
}

/// Searches exhaustively for a valid order that respects all edges.
pub(super) fn search(
    versions: &VersionHistory,
    edges: &DependencyGraph,
    mut effort: WorkBudget<'_>,
) -> Verdict {
    if effort.is_cancelled() {
        return Verdict::Exhausted;
    }
    match OrderSearch::new(versions, edges).exists(&mut effort) {
        Some(true) => Verdict::Holds,
        None => Verdict::Exhausted,
        Some(false) => Verdict::Violated(Finding::of_no_order(Vec::new())),
    }
}

/// The minimum number of vertices to unschedule when the heuristic reaches a dead end and backtracks.
const MIN_BACKTRACK: usize = 32;

/// Identifies a version. The versions of all objects share one index space.
type Version = u32;

/// The state of a search that builds an order of the transactions from front to back.
struct OrderSearch<'a> {
    edges: &'a DependencyGraph,
    graph: AdjacencyLists,
    /// Each transaction's reads and writes, as (object, version) pairs.
    reads: MultiMap<(u32, Version)>,
    writes: MultiMap<(u32, Version)>,
    /// The number of unscheduled predecessors of each vertex.
    missing: Vec<u32>,
    is_scheduled: Vec<bool>,
    scheduled: usize,
    /// The position of each scheduled vertex in the order.
    positions: Vec<usize>,
    /// `current` holds the current version of each object. `unread` holds, for each version, the number of its readers
    /// that have not been scheduled yet.
    current: Vec<Version>,
    unread: Vec<u32>,
    /// For each version, whether its order relative to another version of the same object is unknown.
    is_contested: Vec<bool>,
    /// For each object, the writer that has started but not yet committed, or `NONE`.
    held: Vec<u32>,
    /// The unscheduled vertices whose predecessors are all scheduled.
    open: BTreeSet<Vertex>,
    /// Extra predecessors that the heuristic has imposed on each vertex.
    earlier: BTreeMap<Vertex, Vec<Vertex>>,
    /// The pairs of vertices that the heuristic has already tried to reorder, as `(earlier, later)`.
    tried: BTreeSet<(Vertex, Vertex)>,
}

/// The reason why a vertex cannot be scheduled yet.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum BlockingReason {
    /// This version must become current first.
    NotCurrent(Version),
    /// All readers of this version must be scheduled first.
    Unread(Version),
    /// This transaction must commit first.
    Held(u32),
    /// This vertex must be scheduled first, because the opposite order led to a dead end.
    Vertex(Vertex),
}

/// A change to the ordering constraints that may break a cycle of vertices that wait for each other.
#[derive(Clone, Copy)]
enum ConstraintChange {
    /// Reverse the current order of two vertices, so that the first precedes the second.
    Swap(Vertex, Vertex),
    /// Undo an earlier reversal that did not help.
    Undo(Vertex, Vertex),
}

/// Reverse indexes, used to find out why no vertex can be scheduled.
struct ReverseIndex {
    /// The incoming edges of each vertex.
    graph: AdjacencyLists,
    /// The writer of each version, and its readers.
    writers: Vec<u32>,
    readers: MultiMap<u32>,
}

impl ReverseIndex {
    fn new(schedule: &OrderSearch<'_>) -> Self {
        let edges = schedule.edges;
        let mut writers = vec![NONE; schedule.unread.len()];
        let mut readers = Vec::new();
        for transaction in 0..edges.transactions {
            for &(_, version) in schedule.writes.of(transaction) {
                writers[version as usize] = transaction;
            }
            let read = schedule.reads.of(transaction).iter();
            readers.extend(read.map(|&(_, version)| (version, transaction)));
        }
        let readers = MultiMap::new(writers.len(), readers.into_iter());
        Self { graph: edges.graph_back(|_| true), writers, readers }
    }

    /// Finds a cycle of vertices that wait for each other, and returns a change to the ordering constraints that breaks
    /// the cycle.
    fn find_repair(
        &self,
        schedule: &OrderSearch<'_>,
        effort: &mut WorkBudget<'_>,
    ) -> Option<ConstraintChange> {
        let layout = schedule.edges.layout;
        let mut seen: BTreeMap<Vertex, usize> = BTreeMap::new();
        // For each vertex on the path, the constraint change that would stop it from waiting for the next vertex.
        let mut choices: Vec<Option<ConstraintChange>> = Vec::new();
        let mut vertex = *schedule.open.first()?;
        let begins = loop {
            effort.spend(1)?;
            if let Some(&begins) = seen.get(&vertex) {
                break begins;
            }
            seen.insert(vertex, choices.len());
            let is_scheduled = |vertex: Vertex| schedule.is_scheduled[vertex as usize];
            if schedule.missing[vertex as usize] > 0 {
                let mut before = self.graph.after(vertex).iter().map(|&(_, from)| from);
                choices.push(None);
                vertex = before.find(|before| !is_scheduled(*before))?;
                continue;
            }
            let (next, choice) = match schedule.blocker(vertex)? {
                BlockingReason::NotCurrent(version) => {
                    (layout.commit(self.writers[version as usize]), None)
                }
                BlockingReason::Vertex(next) => (next, Some(ConstraintChange::Undo(next, vertex))),
                BlockingReason::Held(holder) => {
                    let start = layout.start(schedule.edges.layout.transaction(vertex));
                    (
                        layout.commit(holder),
                        Some(ConstraintChange::Swap(start, layout.start(holder))),
                    )
                }
                BlockingReason::Unread(version) => {
                    let readers =
                        self.readers.of(version).iter().map(|reader| layout.start(*reader));
                    let next = readers
                        .into_iter()
                        .find(|reader| !is_scheduled(*reader) && *reader != vertex)?;
                    let writer = self.writers[version as usize];
                    let choice = (writer != NONE)
                        .then(|| ConstraintChange::Swap(vertex, layout.commit(writer)));
                    (next, choice)
                }
            };
            choices.push(choice);
            vertex = next;
        };
        let choices = || choices[begins..].iter().flatten();
        // Among the swaps that have not been tried yet, prefer the one that needs the least backtracking.
        let new = choices().filter(|repair| {
            matches!(repair, ConstraintChange::Swap(earlier, later)
                if schedule.is_scheduled[*later as usize] && !schedule.tried.contains(&(*earlier, *later)))
        });
        let latest = new.max_by_key(|repair| match repair {
            ConstraintChange::Swap(_, later) | ConstraintChange::Undo(_, later) => {
                schedule.positions[*later as usize]
            }
        });
        if latest.is_some() {
            return latest.copied();
        }
        choices().find(|repair| matches!(repair, ConstraintChange::Undo(..))).copied()
    }
}

impl<'a> OrderSearch<'a> {
    fn new(versions: &VersionHistory, edges: &'a DependencyGraph) -> Self {
        let takes_part = |transaction: u32| versions.happened[transaction as usize];
        let (mut reads, mut writes) = (Vec::new(), Vec::new());
        let mut current = Vec::with_capacity(versions.objects.len());
        let mut next: Version = 0;
        let (mut unread, mut is_contested) = (Vec::new(), Vec::new());
        for (index, object) in (0..).zip(&versions.objects) {
            current.push(next);
            let mut indexes: Vec<(u32, Version)> = (next + 1..)
                .zip(&object.writers)
                .map(|(version, &writer)| (writer, version))
                .collect();
            writes.extend(
                indexes
                    .iter()
                    .filter(|it| takes_part(it.0))
                    .map(|&(writer, version)| (writer, (index, version))),
            );
            unread.resize(next as usize + 1 + indexes.len(), 0);
            is_contested.resize(next as usize + 1 + object.ordered, false);
            is_contested.resize(unread.len(), indexes.len() > object.ordered + 1);
            indexes.sort_unstable();
            for &(reader, source) in &object.reads {
                let version = match source {
                    None => next,
                    Some(source) if !takes_part(source) => continue,
                    Some(source) => {
                        let found = indexes.binary_search_by_key(&source, |(writer, _)| *writer);
                        found.map_or(next, |found| indexes[found].1)
                    }
                };
                if takes_part(reader) {
                    unread[version as usize] += 1;
                    reads.push((reader, (index, version)));
                }
            }
            next += u32::try_from(indexes.len()).expect("fewer than 2^32 versions") + 1;
        }
        let is_among = |vertex: Vertex| edges.transaction(vertex).is_none_or(&takes_part);
        let graph = edges.graph(|edge| is_among(edge.from) && is_among(edge.to));
        let count = edges.transactions as usize;
        let mut missing = vec![0; edges.count as usize];
        for vertex in 0..edges.count {
            for &(_, to) in graph.after(vertex) {
                missing[to as usize] += 1;
            }
        }
        let is_scheduled: Vec<bool> = (0..edges.count).map(|vertex| !is_among(vertex)).collect();
        let is_open =
            |vertex: &Vertex| missing[*vertex as usize] == 0 && !is_scheduled[*vertex as usize];
        Self {
            edges,
            open: (0..edges.count).filter(is_open).collect(),
            graph,
            reads: MultiMap::new(count, reads.into_iter()),
            writes: MultiMap::new(count, writes.into_iter()),
            missing,
            scheduled: is_scheduled.iter().filter(|is_scheduled| **is_scheduled).count(),
            positions: vec![0; is_scheduled.len()],
            is_scheduled,
            held: vec![NONE; current.len()],
            current,
            unread,
            is_contested,
            earlier: BTreeMap::new(),
            tried: BTreeSet::new(),
        }
    }

    /// Returns why a vertex cannot be scheduled yet, ignoring its incoming edges.
    fn blocker(&self, vertex: Vertex) -> Option<BlockingReason> {
        if !self.earlier.is_empty() {
            let earlier = self.earlier.get(&vertex).into_iter().flatten();
            if let Some(&next) =
                earlier.into_iter().find(|next| !self.is_scheduled[**next as usize])
            {
                return Some(BlockingReason::Vertex(next));
            }
        }
        let transaction = self.edges.transaction(vertex)?;
        let layout = self.edges.layout;
        let (reads, writes) = (self.reads.of(transaction), self.writes.of(transaction));
        if vertex == layout.start(transaction) {
            for &(object, version) in reads {
                if self.current[object as usize] != version {
                    return Some(BlockingReason::NotCurrent(version));
                }
            }
            if layout.is_split {
                let holder = writes.iter().map(|(object, _)| self.held[*object as usize]);
                return holder.filter(|holder| *holder != NONE).map(BlockingReason::Held).next();
            }
        }
        for &(object, _) in writes {
            let version = self.current[object as usize];
            let own = !layout.is_split && reads.contains(&(object, version));
            if self.unread[version as usize] > u32::from(own) {
                return Some(BlockingReason::Unread(version));
            }
        }
        None
    }

    /// Schedules an unblocked vertex. Returns the versions that the vertex overwrote, so that the caller can undo this
    /// step.
    fn append(&mut self, vertex: Vertex) -> Vec<Version> {
        let mut before = Vec::new();
        self.is_scheduled[vertex as usize] = true;
        self.positions[vertex as usize] = self.scheduled;
        self.scheduled += 1;
        self.open.remove(&vertex);
        for &(_, to) in self.graph.after(vertex) {
            self.missing[to as usize] -= 1;
            if self.missing[to as usize] == 0 {
                self.open.insert(to);
            }
        }
        let Some(transaction) = self.edges.transaction(vertex) else { return before };
        let layout = self.edges.layout;
        if vertex == layout.start(transaction) {
            for &(_, version) in self.reads.of(transaction) {
                self.unread[version as usize] -= 1;
            }
            if layout.is_split {
                for &(object, _) in self.writes.of(transaction) {
                    self.held[object as usize] = transaction;
                }
            }
        }
        if vertex == layout.commit(transaction) {
            for &(object, version) in self.writes.of(transaction) {
                before.push(std::mem::replace(&mut self.current[object as usize], version));
                self.held[object as usize] = NONE;
            }
        }
        before
    }

    fn unschedule(&mut self, vertex: Vertex, before: &[Version]) {
        self.is_scheduled[vertex as usize] = false;
        self.scheduled -= 1;
        self.open.insert(vertex);
        for &(_, to) in self.graph.after(vertex) {
            self.missing[to as usize] += 1;
            self.open.remove(&to);
        }
        let Some(transaction) = self.edges.transaction(vertex) else { return };
        let layout = self.edges.layout;
        if vertex == layout.commit(transaction) {
            for (&(object, _), &version) in self.writes.of(transaction).iter().zip(before) {
                self.current[object as usize] = version;
                self.held[object as usize] = if layout.is_split { transaction } else { NONE };
            }
        }
        if vertex == layout.start(transaction) {
            for &(_, version) in self.reads.of(transaction) {
                self.unread[version as usize] += 1;
            }
            for &(object, _) in self.writes.of(transaction) {
                self.held[object as usize] = NONE;
            }
        }
    }

    fn is_complete(&self) -> bool {
        self.scheduled == self.is_scheduled.len()
    }

    /// Tries to schedule all transactions in roughly the order in which they returned.
    ///
    /// At a dead end, some vertices wait for each other in a cycle. Some of these waits are avoidable. If a writer is
    /// waiting for the previous version to be read, it could instead have been scheduled before that version was
    /// written. In that case, the search backtracks and schedules the waiting writer first.
    fn try_return_order(
        &mut self,
        transactions: &[Transaction],
        mut effort: WorkBudget<'_>,
    ) -> bool {
        // After a restart, vertices are picked in a shuffled order until `until` of them have been scheduled.
        let (mut restarts, mut until) = (0, 0);
        let rank = |schedule: &Self, vertex: Vertex, restarts: usize| {
            let (writes, returned, vertex) = schedule.rank(transactions, vertex);
            let mixed = (u64::from(vertex) + 1)
                .wrapping_mul(restarts as u64)
                .wrapping_mul(0x9E37_79B9_7F4A_7C15);
            (writes, if restarts == 0 { returned } else { mixed }, vertex)
        };
        let mut ready = BinaryHeap::new();
        ready.extend(self.open.iter().map(|&vertex| Reverse(rank(self, vertex, 0))));
        let mut waiting: BTreeMap<BlockingReason, Vec<Vertex>> = BTreeMap::new();
        let mut scheduled: Vec<(Vertex, Vec<Version>)> = Vec::new();
        let mut back = None;
        loop {
            while let Some(Reverse((_, _, vertex))) = ready.pop() {
                if let Some(blocker) = self.blocker(vertex) {
                    waiting.entry(blocker).or_default().push(vertex);
                    continue;
                }
                scheduled.push((vertex, self.append(vertex)));
                let mut woken = Vec::new();
                if !waiting.is_empty() {
                    self.wakes(vertex, |blocker| {
                        woken.extend(waiting.remove(&blocker).unwrap_or_default())
                    });
                }
                for &(_, to) in self.graph.after(vertex) {
                    if self.missing[to as usize] == 0 {
                        woken.push(to);
                    }
                }
                woken.sort_unstable();
                woken.dedup();
                let salt = if self.scheduled < until { restarts } else { 0 };
                for vertex in woken {
                    ready.push(Reverse(rank(self, vertex, salt)));
                }
            }
            if self.is_complete() {
                return true;
            }
            let back = back.get_or_insert_with(|| ReverseIndex::new(self));
            let Some(repair) = back.find_repair(self, &mut effort) else {
                // Every attempt to break this cycle has failed. Backtrack, and schedule the removed vertices again in a
                // shuffled order.
                restarts += 1;
                until = until.max(self.scheduled + MIN_BACKTRACK);
                self.earlier.clear();
                self.tried.clear();
                for _ in 0..MIN_BACKTRACK << (restarts % 6) {
                    let Some((vertex, before)) = scheduled.pop() else { break };
                    self.unschedule(vertex, &before);
                }
                if effort.spend((MIN_BACKTRACK << (restarts % 6)) as u64).is_none() {
                    return false;
                }
                waiting.clear();
                ready.extend(self.open.iter().map(|&vertex| Reverse(rank(self, vertex, restarts))));
                continue;
            };
            let later = match repair {
                ConstraintChange::Swap(earlier, later) => {
                    self.earlier.entry(later).or_default().push(earlier);
                    self.tried.insert((earlier, later));
                    later
                }
                ConstraintChange::Undo(earlier, later) => {
                    self.earlier.entry(later).or_default().retain(|other| *other != earlier);
                    later
                }
            };
            while self.is_scheduled[later as usize] {
                let Some((vertex, before)) = scheduled.pop() else { return false };
                self.unschedule(vertex, &before);
                if effort.spend(1).is_none() {
                    return false;
                }
            }
            if effort.spend(self.open.len() as u64).is_none() {
                return false;
            }
            waiting.clear();
            let salt = if self.scheduled < until { restarts } else { 0 };
            ready.extend(self.open.iter().map(|&vertex| Reverse(rank(self, vertex, salt))));
        }
    }

    /// Returns the sort key that decides which vertex to schedule next. Read-only transactions come first, and ties are
    /// broken by return time.
    fn rank(&self, transactions: &[Transaction], vertex: Vertex) -> (bool, u64, Vertex) {
        let Some(transaction) = self.edges.transaction(vertex) else { return (false, 0, vertex) };
        let writes = !self.writes.of(transaction).is_empty();
        (writes, transactions[transaction as usize].returned, vertex)
    }

    /// Calls `wake` with each condition that may have been satisfied by scheduling the given vertex.
    fn wakes(&self, vertex: Vertex, mut wake: impl FnMut(BlockingReason)) {
        wake(BlockingReason::Vertex(vertex));
        let Some(transaction) = self.edges.transaction(vertex) else { return };
        for (_, version) in self.reads.of(transaction) {
            if self.unread[*version as usize] <= 1 {
                wake(BlockingReason::Unread(*version));
            }
        }
        if vertex == self.edges.layout.commit(transaction) {
            for (_, version) in self.writes.of(transaction) {
                wake(BlockingReason::NotCurrent(*version));
            }
            wake(BlockingReason::Held(transaction));
        }
    }

    /// Returns whether any valid order exists, or `None` if the budget runs out.
    fn exists(&mut self, effort: &mut WorkBudget<'_>) -> Option<bool> {
        let mut seen = BTreeSet::new();
        // `scheduled` holds each scheduled vertex with the versions that it overwrote. `choices` holds the untried
        // alternatives at each branch point.
        let mut scheduled: Vec<(Vertex, Vec<Version>)> = Vec::new();
        let mut choices: Vec<(usize, Vec<Vertex>)> = Vec::new();
        while !self.is_complete() {
            let mut candidates: Vec<Vertex> = Vec::new();
            let mut no_choice = None;
            for &vertex in &self.open {
                effort.spend(4)?;
                match self.blocker(vertex) {
                    Some(_) => {}
                    None if self.leaves_a_choice(vertex) => candidates.push(vertex),
                    None => {
                        no_choice = Some(vertex);
                        break;
                    }
                }
            }
            if let Some(vertex) = no_choice {
                scheduled.push((vertex, self.append(vertex)));
                continue;
            }
            effort.spend(u64::from(self.edges.count))?;
            // The set of scheduled vertices identifies the state, because a version with outstanding reads is never
            // overwritten.
            if seen.insert(self.is_scheduled.clone()) {
                choices.push((scheduled.len(), candidates));
            }
            loop {
                let Some((length, left)) = choices.last_mut() else { return Some(false) };
                while scheduled.len() > *length {
                    let Some((vertex, before)) = scheduled.pop() else { break };
                    self.unschedule(vertex, &before);
                }
                if let Some(vertex) = left.pop() {
                    scheduled.push((vertex, self.append(vertex)));
                    break;
                }
                choices.pop();
            }
        }
        Some(true)
    }

    /// Returns whether scheduling this unblocked vertex next could rule out a valid order. If it cannot, the search
    /// does not need to branch, because any valid order of the remaining vertices stays valid when this vertex is moved
    /// to the front.
    fn leaves_a_choice(&self, vertex: Vertex) -> bool {
        let layout = self.edges.layout;
        // Only the start of a transaction matters here. Scheduling its commit never rules out an order, because
        // conflicting writers have been blocked since it started.
        let starts = |transaction: &u32| vertex == layout.start(*transaction);
        let Some(transaction) = self.edges.transaction(vertex).filter(starts) else { return false };
        let (reads, writes) = (self.reads.of(transaction), self.writes.of(transaction));
        let commits_at_once = || {
            let is_free = |&(object, _): &(u32, Version)| {
                let version = self.current[object as usize];
                self.unread[version as usize] <= u32::from(reads.contains(&(object, version)))
            };
            self.missing[layout.commit(transaction) as usize] <= 1 && writes.iter().all(is_free)
        };
        // This transaction can only block a competing writer if it cannot commit immediately, or if its new version
        // still has to be read.
        let mut contested =
            writes.iter().filter(|(_, version)| self.is_contested[*version as usize]);
        contested.any(|(_, version)| self.unread[*version as usize] > 0 || !commits_at_once())
    }
}
