//! Searches for an order of all transactions in which every read returns the current version.
//!
//! The order is built from front to back. A transaction can be scheduled next if all its predecessors are scheduled,
//! the versions it reads are current, and no other transaction still needs to read a version that it overwrites. Under
//! snapshot isolation, its start and commit are scheduled separately, and no conflicting writer may start in between.
//!
//! A heuristic first tries to follow the order in which the transactions returned. Most databases commit in roughly
//! that order, so a dead end can usually be fixed by moving a few transactions. If that fails, an exhaustive search
//! tries all orders. It only branches on writers of the same object whose order no read reveals, and schedules all
//! other vertices greedily.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use super::effort::Effort;
use super::graph::{Edges, Graph, NONE, Point};
use super::reads::Versions;
use super::table::Table;
use super::{Finding, Transaction, Verdict};

/// Whether the heuristic finds a valid order close to the order in which the transactions returned.
pub(super) fn is_as_returned(
    transactions: &[Transaction],
    versions: &Versions,
    edges: &Edges,
    effort: Effort<'_>,
) -> bool {
    Schedule::new(versions, edges).goes_on_as_returned(transactions, effort)
}

/// Searches exhaustively for a valid order that respects all edges.
pub(super) fn search(versions: &Versions, edges: &Edges, mut effort: Effort<'_>) -> Verdict {
    match Schedule::new(versions, edges).exists(&mut effort) {
        Some(true) => Verdict::Holds,
        None => Verdict::Exhausted,
        Some(false) => Verdict::Violated(Finding::of_no_order(Vec::new())),
    }
}

/// The minimum number of vertices to undo when the heuristic is stuck.
const NEAR: usize = 32;

/// Identifies a version. The versions of all objects share one index space.
type Version = u32;

struct Schedule<'a> {
    edges: &'a Edges,
    graph: Graph,
    /// Each transaction's reads and writes, as (object, version) pairs.
    reads: Table<(u32, Version)>,
    writes: Table<(u32, Version)>,
    /// The number of unscheduled predecessors of each vertex.
    missing: Vec<u32>,
    has_come: Vec<bool>,
    come: usize,
    /// The position of each scheduled vertex in the order.
    came: Vec<usize>,
    /// The current version of each object, and the number of outstanding reads of each version.
    current: Vec<Version>,
    unread: Vec<u32>,
    /// For each version, whether its order relative to another version of the same object is unknown.
    is_contested: Vec<bool>,
    /// For each object, the writer that has started but not yet committed, or `NONE`.
    held: Vec<u32>,
    /// The unscheduled vertices whose predecessors are all scheduled.
    open: BTreeSet<Point>,
    /// Extra predecessors that the heuristic has imposed on each vertex.
    sooner: BTreeMap<Point, Vec<Point>>,
    /// The extra constraints that have been tried so far.
    tried: BTreeSet<(Point, Point)>,
}

/// The reason why a vertex cannot be scheduled yet.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Waits {
    /// This version must become current first.
    For(Version),
    /// All readers of this version must be scheduled first.
    Unread(Version),
    /// This transaction must commit first.
    Held(u32),
    /// This vertex must be scheduled first, because the opposite order led to a dead end.
    Point(Point),
}

/// A change to the constraints that may resolve a deadlock.
#[derive(Clone, Copy)]
enum Way {
    /// Reverse the current order of two vertices, so that the first precedes the second.
    Otherwise(Point, Point),
    /// Undo an earlier reversal that did not help.
    AsBefore(Point, Point),
}

/// Reverse indexes, used to find out why no vertex can be scheduled.
struct Back {
    /// The incoming edges of each vertex.
    graph: Graph,
    /// The writer of each version, and its readers.
    writers: Vec<u32>,
    readers: Table<u32>,
}

impl Back {
    fn new(schedule: &Schedule<'_>) -> Self {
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
        let readers = Table::new(writers.len(), readers.into_iter());
        Self { graph: edges.graph_back(|_| true), writers, readers }
    }

    /// Finds a cycle of vertices that wait for each other, and returns a repair that breaks it.
    fn circle(&self, schedule: &Schedule<'_>, effort: &mut Effort<'_>) -> Option<Way> {
        let points = schedule.edges.points;
        let mut seen: BTreeMap<Point, usize> = BTreeMap::new();
        // For each vertex on the path, the repair that would stop it from waiting for the next.
        let mut choices: Vec<Option<Way>> = Vec::new();
        let mut point = *schedule.open.first()?;
        let begins = loop {
            effort.spend(1)?;
            if let Some(&begins) = seen.get(&point) {
                break begins;
            }
            seen.insert(point, choices.len());
            let has_come = |point: Point| schedule.has_come[point as usize];
            if schedule.missing[point as usize] > 0 {
                let mut before = self.graph.after(point).iter().map(|&(_, from)| from);
                choices.push(None);
                point = before.find(|before| !has_come(*before))?;
                continue;
            }
            let (next, choice) = match schedule.waits(point)? {
                Waits::For(version) => (points.commit(self.writers[version as usize]), None),
                Waits::Point(next) => (next, Some(Way::AsBefore(next, point))),
                Waits::Held(holder) => {
                    let start = points.start(schedule.edges.points.transaction(point));
                    (points.commit(holder), Some(Way::Otherwise(start, points.start(holder))))
                }
                Waits::Unread(version) => {
                    let readers =
                        self.readers.of(version).iter().map(|reader| points.start(*reader));
                    let next = readers
                        .into_iter()
                        .find(|reader| !has_come(*reader) && *reader != point)?;
                    let writer = self.writers[version as usize];
                    let choice =
                        (writer != NONE).then(|| Way::Otherwise(point, points.commit(writer)));
                    (next, choice)
                }
            };
            choices.push(choice);
            point = next;
        };
        let choices = || choices[begins..].iter().flatten();
        // Prefer the untried reversal that needs the least backtracking.
        let new = choices().filter(|way| {
            matches!(way, Way::Otherwise(sooner, later)
                if schedule.has_come[*later as usize] && !schedule.tried.contains(&(*sooner, *later)))
        });
        let latest = new.max_by_key(|way| match way {
            Way::Otherwise(_, later) | Way::AsBefore(_, later) => schedule.came[*later as usize],
        });
        if latest.is_some() {
            return latest.copied();
        }
        choices().find(|way| matches!(way, Way::AsBefore(..))).copied()
    }
}

impl<'a> Schedule<'a> {
    fn new(versions: &Versions, edges: &'a Edges) -> Self {
        let takes_part = |transaction: u32| versions.happened[transaction as usize];
        let (mut reads, mut writes) = (Vec::new(), Vec::new());
        let mut current = Vec::with_capacity(versions.objects.len());
        let mut next: Version = 0;
        let (mut unread, mut is_contested) = (Vec::new(), Vec::new());
        for (place, object) in (0..).zip(&versions.objects) {
            current.push(next);
            let mut places: Vec<(u32, Version)> = (next + 1..)
                .zip(&object.writers)
                .map(|(version, &writer)| (writer, version))
                .collect();
            writes.extend(
                places
                    .iter()
                    .filter(|it| takes_part(it.0))
                    .map(|&(writer, version)| (writer, (place, version))),
            );
            unread.resize(next as usize + 1 + places.len(), 0);
            is_contested.resize(next as usize + 1 + object.ordered, false);
            is_contested.resize(unread.len(), places.len() > object.ordered + 1);
            places.sort_unstable();
            for &(reader, source) in &object.reads {
                let version = match source {
                    None => next,
                    Some(source) if !takes_part(source) => continue,
                    Some(source) => {
                        let found = places.binary_search_by_key(&source, |(writer, _)| *writer);
                        found.map_or(next, |found| places[found].1)
                    }
                };
                if takes_part(reader) {
                    unread[version as usize] += 1;
                    reads.push((reader, (place, version)));
                }
            }
            next += u32::try_from(places.len()).expect("fewer than 2^32 versions") + 1;
        }
        let is_among = |point: Point| edges.transaction(point).is_none_or(&takes_part);
        let graph = edges.graph(|edge| is_among(edge.from) && is_among(edge.to));
        let count = edges.transactions as usize;
        let mut missing = vec![0; edges.count as usize];
        for point in 0..edges.count {
            for &(_, to) in graph.after(point) {
                missing[to as usize] += 1;
            }
        }
        let has_come: Vec<bool> = (0..edges.count).map(|point| !is_among(point)).collect();
        let is_open = |point: &Point| missing[*point as usize] == 0 && !has_come[*point as usize];
        Self {
            edges,
            open: (0..edges.count).filter(is_open).collect(),
            graph,
            reads: Table::new(count, reads.into_iter()),
            writes: Table::new(count, writes.into_iter()),
            missing,
            come: has_come.iter().filter(|has_come| **has_come).count(),
            came: vec![0; has_come.len()],
            has_come,
            held: vec![NONE; current.len()],
            current,
            unread,
            is_contested,
            sooner: BTreeMap::new(),
            tried: BTreeSet::new(),
        }
    }

    /// Returns why a vertex cannot be scheduled yet, ignoring its incoming edges.
    fn waits(&self, point: Point) -> Option<Waits> {
        if !self.sooner.is_empty() {
            let sooner = self.sooner.get(&point).into_iter().flatten();
            if let Some(&next) = sooner.into_iter().find(|next| !self.has_come[**next as usize]) {
                return Some(Waits::Point(next));
            }
        }
        let transaction = self.edges.transaction(point)?;
        let points = self.edges.points;
        let (reads, writes) = (self.reads.of(transaction), self.writes.of(transaction));
        if point == points.start(transaction) {
            for &(object, version) in reads {
                if self.current[object as usize] != version {
                    return Some(Waits::For(version));
                }
            }
            if points.are_two {
                let holder = writes.iter().map(|(object, _)| self.held[*object as usize]);
                return holder.filter(|holder| *holder != NONE).map(Waits::Held).next();
            }
        }
        for &(object, _) in writes {
            let version = self.current[object as usize];
            let own = !points.are_two && reads.contains(&(object, version));
            if self.unread[version as usize] > u32::from(own) {
                return Some(Waits::Unread(version));
            }
        }
        None
    }

    /// Schedules an unblocked vertex. Returns the versions that it replaced, so that it can be undone.
    fn come(&mut self, point: Point) -> Vec<Version> {
        let mut before = Vec::new();
        self.has_come[point as usize] = true;
        self.came[point as usize] = self.come;
        self.come += 1;
        self.open.remove(&point);
        for &(_, to) in self.graph.after(point) {
            self.missing[to as usize] -= 1;
            if self.missing[to as usize] == 0 {
                self.open.insert(to);
            }
        }
        let Some(transaction) = self.edges.transaction(point) else { return before };
        let points = self.edges.points;
        if point == points.start(transaction) {
            for &(_, version) in self.reads.of(transaction) {
                self.unread[version as usize] -= 1;
            }
            if points.are_two {
                for &(object, _) in self.writes.of(transaction) {
                    self.held[object as usize] = transaction;
                }
            }
        }
        if point == points.commit(transaction) {
            for &(object, version) in self.writes.of(transaction) {
                before.push(std::mem::replace(&mut self.current[object as usize], version));
                self.held[object as usize] = NONE;
            }
        }
        before
    }

    fn go_back(&mut self, point: Point, before: &[Version]) {
        self.has_come[point as usize] = false;
        self.come -= 1;
        self.open.insert(point);
        for &(_, to) in self.graph.after(point) {
            self.missing[to as usize] += 1;
            self.open.remove(&to);
        }
        let Some(transaction) = self.edges.transaction(point) else { return };
        let points = self.edges.points;
        if point == points.commit(transaction) {
            for (&(object, _), &version) in self.writes.of(transaction).iter().zip(before) {
                self.current[object as usize] = version;
                self.held[object as usize] = if points.are_two { transaction } else { NONE };
            }
        }
        if point == points.start(transaction) {
            for &(_, version) in self.reads.of(transaction) {
                self.unread[version as usize] += 1;
            }
            for &(object, _) in self.writes.of(transaction) {
                self.held[object as usize] = NONE;
            }
        }
    }

    fn is_complete(&self) -> bool {
        self.come == self.has_come.len()
    }

    /// Tries to schedule all transactions in roughly the order in which they returned.
    ///
    /// At a dead end, some vertices wait for each other in a cycle. Some of these waits are avoidable: a writer that
    /// waits for the previous version to be read could instead have gone before that version. The search then
    /// backtracks and imposes that order.
    fn goes_on_as_returned(
        &mut self,
        transactions: &[Transaction],
        mut effort: Effort<'_>,
    ) -> bool {
        // The number of restarts so far, and the position up to which the order is shuffled.
        let (mut shakes, mut until) = (0, 0);
        let rank = |schedule: &Self, point: Point, shakes: usize| {
            let (writes, returned, point) = schedule.rank(transactions, point);
            let mixed = (u64::from(point) + 1)
                .wrapping_mul(shakes as u64)
                .wrapping_mul(0x9E37_79B9_7F4A_7C15);
            (writes, if shakes == 0 { returned } else { mixed }, point)
        };
        let mut ready = BinaryHeap::new();
        ready.extend(self.open.iter().map(|&point| Reverse(rank(self, point, 0))));
        let mut waiting: BTreeMap<Waits, Vec<Point>> = BTreeMap::new();
        let mut come: Vec<(Point, Vec<Version>)> = Vec::new();
        let mut back = None;
        loop {
            while let Some(Reverse((_, _, point))) = ready.pop() {
                if let Some(waits) = self.waits(point) {
                    waiting.entry(waits).or_default().push(point);
                    continue;
                }
                come.push((point, self.come(point)));
                let mut woken = Vec::new();
                if !waiting.is_empty() {
                    self.wakes(point, |waits| {
                        woken.extend(waiting.remove(&waits).unwrap_or_default())
                    });
                }
                for &(_, to) in self.graph.after(point) {
                    if self.missing[to as usize] == 0 {
                        woken.push(to);
                    }
                }
                woken.sort_unstable();
                woken.dedup();
                let salt = if self.come < until { shakes } else { 0 };
                for point in woken {
                    ready.push(Reverse(rank(self, point, salt)));
                }
            }
            if self.is_complete() {
                return true;
            }
            let back = back.get_or_insert_with(|| Back::new(self));
            let Some(way) = back.circle(self, &mut effort) else {
                // Every repair for this cycle has failed. Backtrack, and reschedule that stretch in a shuffled order.
                shakes += 1;
                until = until.max(self.come + NEAR);
                self.sooner.clear();
                self.tried.clear();
                for _ in 0..NEAR << (shakes % 6) {
                    let Some((point, before)) = come.pop() else { break };
                    self.go_back(point, &before);
                }
                if effort.spend((NEAR << (shakes % 6)) as u64).is_none() {
                    return false;
                }
                waiting.clear();
                ready.extend(self.open.iter().map(|&point| Reverse(rank(self, point, shakes))));
                continue;
            };
            let later = match way {
                Way::Otherwise(sooner, later) => {
                    self.sooner.entry(later).or_default().push(sooner);
                    self.tried.insert((sooner, later));
                    later
                }
                Way::AsBefore(sooner, later) => {
                    self.sooner.entry(later).or_default().retain(|other| *other != sooner);
                    later
                }
            };
            while self.has_come[later as usize] {
                let Some((point, before)) = come.pop() else { return false };
                self.go_back(point, &before);
                if effort.spend(1).is_none() {
                    return false;
                }
            }
            if effort.spend(self.open.len() as u64).is_none() {
                return false;
            }
            waiting.clear();
            let salt = if self.come < until { shakes } else { 0 };
            ready.extend(self.open.iter().map(|&point| Reverse(rank(self, point, salt))));
        }
    }

    /// Returns a vertex's priority: read-only transactions go first, then those that returned earliest.
    fn rank(&self, transactions: &[Transaction], point: Point) -> (bool, u64, Point) {
        let Some(transaction) = self.edges.transaction(point) else { return (false, 0, point) };
        let writes = !self.writes.of(transaction).is_empty();
        (writes, transactions[transaction as usize].returned, point)
    }

    /// Calls `wake` with each condition that may have been satisfied by scheduling the given vertex.
    fn wakes(&self, point: Point, mut wake: impl FnMut(Waits)) {
        wake(Waits::Point(point));
        let Some(transaction) = self.edges.transaction(point) else { return };
        for (_, version) in self.reads.of(transaction) {
            if self.unread[*version as usize] <= 1 {
                wake(Waits::Unread(*version));
            }
        }
        if point == self.edges.points.commit(transaction) {
            for (_, version) in self.writes.of(transaction) {
                wake(Waits::For(*version));
            }
            wake(Waits::Held(transaction));
        }
    }

    /// Returns whether any valid order exists, or `None` if the budget runs out.
    fn exists(&mut self, effort: &mut Effort<'_>) -> Option<bool> {
        let mut seen = BTreeSet::new();
        // The scheduled vertices with the versions they replaced, and the untried alternatives at each branch.
        let mut come: Vec<(Point, Vec<Version>)> = Vec::new();
        let mut choices: Vec<(usize, Vec<Point>)> = Vec::new();
        while !self.is_complete() {
            let mut can_come: Vec<Point> = Vec::new();
            let mut no_choice = None;
            for &point in &self.open {
                effort.spend(4)?;
                match self.waits(point) {
                    Some(_) => {}
                    None if self.leaves_a_choice(point) => can_come.push(point),
                    None => {
                        no_choice = Some(point);
                        break;
                    }
                }
            }
            if let Some(point) = no_choice {
                come.push((point, self.come(point)));
                continue;
            }
            effort.spend(u64::from(self.edges.count))?;
            // The set of scheduled vertices identifies the state, because a version with outstanding reads is never
            // overwritten.
            if seen.insert(self.has_come.clone()) {
                choices.push((come.len(), can_come));
            }
            loop {
                let Some((length, left)) = choices.last_mut() else { return Some(false) };
                while come.len() > *length {
                    let Some((point, before)) = come.pop() else { break };
                    self.go_back(point, &before);
                }
                if let Some(point) = left.pop() {
                    come.push((point, self.come(point)));
                    break;
                }
                choices.pop();
            }
        }
        Some(true)
    }

    /// Whether scheduling this unblocked vertex next could rule out a valid order. If not, any valid order stays valid
    /// when the vertex is moved to the front.
    fn leaves_a_choice(&self, point: Point) -> bool {
        let points = self.edges.points;
        // Conflicting writers have been blocked since the transaction started, so a commit never rules out an order.
        let starts = |transaction: &u32| point == points.start(*transaction);
        let Some(transaction) = self.edges.transaction(point).filter(starts) else { return false };
        let (reads, writes) = (self.reads.of(transaction), self.writes.of(transaction));
        let commits_at_once = || {
            let is_free = |&(object, _): &(u32, Version)| {
                let version = self.current[object as usize];
                self.unread[version as usize] <= u32::from(reads.contains(&(object, version)))
            };
            self.missing[points.commit(transaction) as usize] <= 1 && writes.iter().all(is_free)
        };
        // Other writers wait for the commit, and then for the readers of the new version.
        let mut contested =
            writes.iter().filter(|(_, version)| self.is_contested[*version as usize]);
        contested.any(|(_, version)| self.unread[*version as usize] > 0 || !commits_at_once())
    }
}
