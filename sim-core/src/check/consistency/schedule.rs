//! Is there an order of all transactions in which each one reads what is there?
//!
//! An order is built from its beginning on. A transaction can come next if all that must come before it have come, the
//! objects have the values that it read, and no other transaction still has to read a value that it overwrites. Where
//! transactions read from snapshots, it comes in two steps, and none that writes to the same object starts between
//! them.
//!
//! First comes the order in which the transactions returned, as far as that is possible: most databases commit in about that
//! order, and where it leads nowhere, it is a matter of a few transactions. If that fails, all orders are tried, but a
//! point that leaves no choice comes as soon as it can. Only writers of one object whose order no read shows leave one.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use super::effort::Effort;
use super::graph::{Edges, Graph, NONE, Point};
use super::reads::Versions;
use super::table::Table;
use super::{Finding, Transaction, Verdict};

/// Whether there is an order that is about that in which the transactions returned.
pub(super) fn is_as_returned(
    transactions: &[Transaction],
    versions: &Versions,
    edges: &Edges,
    effort: Effort<'_>,
) -> bool {
    Schedule::new(versions, edges).goes_on_as_returned(transactions, effort)
}

/// Looks for any order that agrees with all edges.
pub(super) fn search(versions: &Versions, edges: &Edges, mut effort: Effort<'_>) -> Verdict {
    match Schedule::new(versions, edges).exists(&mut effort) {
        Some(true) => Verdict::Holds,
        None => Verdict::Exhausted,
        Some(false) => Verdict::Violated(Finding::of_no_order(Vec::new())),
    }
}

/// How far back choices are made anew, at least.
const NEAR: usize = 32;

/// A version of an object, by its place among all versions of all objects.
type Version = u32;

struct Schedule<'a> {
    edges: &'a Edges,
    graph: Graph,
    /// For each transaction the objects that it reads, with the versions, and those that it writes.
    reads: Table<(u32, Version)>,
    writes: Table<(u32, Version)>,
    /// How many points must still come before each.
    missing: Vec<u32>,
    has_come: Vec<bool>,
    come: usize,
    /// How many had come before each.
    came: Vec<usize>,
    /// The version that each object has, and how many have yet to read each version.
    current: Vec<Version>,
    unread: Vec<u32>,
    /// Whether the edges leave open the order of each version and another one of its object.
    is_contested: Vec<bool>,
    /// Which transaction between its start and its commit writes to each object.
    held: Vec<u32>,
    /// The points that have not come, although all that must come before them have.
    open: BTreeSet<Point>,
    /// The points that come before a point by choice.
    sooner: BTreeMap<Point, Vec<Point>>,
    /// All such choices so far.
    tried: BTreeSet<(Point, Point)>,
}

/// Why a point cannot come yet.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Waits {
    /// Until an object has this version.
    For(Version),
    /// Until this version has been read by all that read it.
    Unread(Version),
    /// Until this transaction has committed.
    Held(u32),
    /// Until this point has come, because it leads nowhere if it comes later.
    Point(Point),
}

/// A way to go on where nothing can come next.
#[derive(Clone, Copy)]
enum Way {
    /// A point comes before another one that came before it so far.
    Otherwise(Point, Point),
    /// That was of no use.
    AsBefore(Point, Point),
}

/// Indexes that tell why no point can come next.
struct Back {
    /// The edges by the points at which they end.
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

    /// A way out of a circle of points that wait for each other.
    fn circle(&self, schedule: &Schedule<'_>, effort: &mut Effort<'_>) -> Option<Way> {
        let points = schedule.edges.points;
        let mut seen: BTreeMap<Point, usize> = BTreeMap::new();
        // For each point on the way the choice because of which it waits for the next.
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
        // The choice that takes the shortest way back, if there is one that has not been tried.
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

    /// The reason why a point cannot come yet, apart from the edges that lead to it.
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

    /// Lets a point come that waits for nothing. Returns what its objects were.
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

    /// Whether all transactions can come about in the order in which they returned, or nearly.
    ///
    /// If the order leads nowhere, some points wait for each other in a circle. A part of that is no must: a writer waits until
    /// the version before its own has been read, and could as well have come before that. Then it does, from there on.
    fn goes_on_as_returned(
        &mut self,
        transactions: &[Transaction],
        mut effort: Effort<'_>,
    ) -> bool {
        // How often choices were made anew, and up to where that changes the order.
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
                // All choices of this circle were tried. Those before it are made anew, in another order for a while.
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

    /// Which of the points that can come next does so: those that only read, and then those that returned first.
    fn rank(&self, transactions: &[Transaction], point: Point) -> (bool, u64, Point) {
        let Some(transaction) = self.edges.transaction(point) else { return (false, 0, point) };
        let writes = !self.writes.of(transaction).is_empty();
        (writes, transactions[transaction as usize].returned, point)
    }

    /// Calls `wake` with each reason to wait that may have ended when a point came.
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

    /// Whether any order exists; `None` if the effort is too small to tell.
    fn exists(&mut self, effort: &mut Effort<'_>) -> Option<bool> {
        let mut seen = BTreeSet::new();
        // The points that have come, each with the versions that it replaced; and the choices left at each length.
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
            // The points that have come tell the rest: a version that has yet to be read is not overwritten.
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

    /// Whether an order can be lost if a point that waits for nothing comes next. Otherwise each order that exists stays
    /// one when the point moves to its front.
    fn leaves_a_choice(&self, point: Point) -> bool {
        let points = self.edges.points;
        // Since the start, no other writer of the same objects could come, so a commit keeps none from coming sooner.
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
