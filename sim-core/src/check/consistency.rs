//! Consistency of transactions: which promises does a history keep, and which anomalies does it have?
//!
//! The checker takes long histories, of registers and of lists, and names the anomaly that it finds. Objects and values are
//! numbers in [`Transactions`]; [`ListAppend`] numbers those of a run, and writes the counterexample. Steps, a file or two each:
//!
//! * Which transaction wrote what each one read? `reads`. A read of a value that was undone, overwritten by the same
//!   transaction or never written is an anomaly by itself (Adya 1999, G1a and G1b). Where several wrote the value, `choices`
//!   tries one after another, and `states` looks for an order that needs no such choice.
//! * Does a session see its own past? `sessions`.
//! * Which transactions came before others? `dependencies`. Two writes to one object have an order. Reads of lists show
//!   it, reads of registers only a part of it; `inference` adds the order that the promise implies (Biswas & Enea,
//!   OOPSLA 2019), and `reach` knows which transactions come before which.
//! * A cycle of these is an anomaly. `cycle` finds a short one, and names it by its dependencies.
//! * Without a cycle, some order of all transactions may fit or none. `schedule` looks for one. This is the only step that
//!   can take longer than a time that grows with the history, and that can leave the answer unknown.
//! * Which transactions prove the anomaly? `witnesses` has those that tell of the cycle, and `proof` reduces them to a `part`
//!   that violates the promise by itself. `anomalies` finds more than the first one.

mod anomalies;
mod choices;
mod counterexample;
mod cycle;
mod dependencies;
mod effort;
mod graph;
mod inference;
mod list_append;
mod part;
mod proof;
mod reach;
mod reads;
mod schedule;
mod sessions;
mod states;
mod table;
#[cfg(test)]
mod tests;
mod witnesses;

use std::fmt;
use std::ops::Range;

use self::choices::Choices;
pub use self::cycle::Anomaly;
use self::effort::Effort;
use self::graph::Edges;
pub use self::graph::{Dependency, Kind};
pub use self::list_append::{ListAppend, ReadingOf};
use self::reads::{AMBIGUOUS, Reads, Versions};

/// A promise of a database to its transactions, from the weakest on.
///
/// A *session* is the sequence of transactions of one client. An operation on one object is a transaction, too: to those,
/// [`Serializable`](Self::Serializable) with sessions is sequential consistency.
///
/// ```
/// use sim_core::check::consistency::{Access, Fate, Level, Transactions, Verdict};
///
/// // Two doctors on duty see that the other one is on duty too, and both leave: write skew.
/// let mut history = Transactions::default();
/// for (session, seen, left) in [(0, 1, 0), (1, 0, 1)] {
///     let accesses =
///         [Access::Read { object: seen, value: None }, Access::Write { object: left, value: 7 }];
///     history.add(session, Fate::Committed, 0..9, &accesses);
/// }
/// assert_eq!(history.judge(Level::Snapshot, 1_000), Verdict::Holds);
/// let Verdict::Violated(found) = history.judge(Level::Serializable, 1_000) else { panic!() };
/// assert_eq!(found.anomaly.to_string(), "write skew");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum Level {
    /// A session reads its own writes, or newer ones.
    ReadYourWrites,
    /// A session reads the versions that it has read before, or newer ones.
    MonotonicReads,
    /// The writes of a session take effect in its order.
    MonotonicWrites,
    /// The writes of a session take effect after the writes that it has read.
    WritesFollowReads,
    /// No transaction reads what was undone, half done or not yet written, and information does not flow in a circle: no G0,
    /// G1a, G1b or G1c (Adya's PL-2).
    ReadCommitted,
    /// And of each other transaction, a transaction sees all or nothing.
    ReadAtomic,
    /// And a transaction that sees another one sees all transactions that led to it.
    Causal,
    /// Transactions read a snapshot of what was committed when they started, and of two that overlap and write to one
    /// object, one is undone.
    Snapshot,
    /// All is as if the transactions ran one after another.
    Serializable,
}

/// Which orders the promise includes besides.
///
/// ```
/// use sim_core::check::consistency::{Access, Fate, Keeps, Level, Transactions, Verdict};
///
/// // A client reads the old value after the write of another client has returned.
/// let mut history = Transactions::default();
/// history.add(0, Fate::Committed, 0..1, &[Access::Write { object: 0, value: 7 }]);
/// history.add(1, Fate::Committed, 2..3, &[Access::Read { object: 0, value: None }]);
/// let holds = |keeps| history.judge_keeping(Level::Serializable, keeps, 1_000) == Verdict::Holds;
/// // Serializability permits that, with sessions too. Strict serializability does not.
/// assert_eq!([Keeps::Nothing, Keeps::Sessions, Keeps::Time].map(holds), [true, true, false]);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum Keeps {
    /// None.
    #[default]
    Nothing,
    /// A transaction comes after those before it in its session.
    Sessions,
    /// A transaction comes after all that returned before it was invoked, and after those before it in its session.
    Time,
}

/// How a transaction ended.
///
/// ```
/// use sim_core::check::consistency::{Access, Fate, Level, Transactions, Verdict};
///
/// let is_sound = |writer: Fate| {
///     let mut history = Transactions::default();
///     history.add(0, writer, 0..1, &[Access::Write { object: 0, value: 7 }]);
///     history.add(1, Fate::Committed, 2..3, &[Access::Read { object: 0, value: Some(7) }]);
///     history.judge(Level::ReadCommitted, 1_000) == Verdict::Holds
/// };
/// // The read proves that a commit whose reply was lost took effect. Of an undone write it is an
/// // aborted read.
/// assert!(is_sound(Fate::Unknown));
/// assert!(!is_sound(Fate::Undone));
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fate {
    /// It took effect.
    Committed,
    /// It had no effect.
    Undone,
    /// The outcome is unknown. The transaction took effect if another one read what it wrote.
    Unknown,
}

/// An access of a transaction to an object.
///
/// ```
/// use sim_core::check::consistency::{Access, Anomaly, Fate, Level, Transactions, Verdict};
///
/// // A read of a list shows the order of all appends before it, so two reads can contradict.
/// let mut history = Transactions::default();
/// history.add(0, Fate::Committed, 0..9, &[Access::Append { object: 0, value: 1 }]);
/// history.add(1, Fate::Committed, 0..9, &[Access::Append { object: 0, value: 2 }]);
/// history.add(2, Fate::Committed, 0..9, &[Access::ReadList { object: 0, values: &[1, 2] }]);
/// history.add(3, Fate::Committed, 0..9, &[Access::ReadList { object: 0, values: &[2, 1] }]);
/// let Verdict::Violated(found) = history.judge(Level::ReadCommitted, 1_000) else { panic!() };
/// assert_eq!(found.anomaly, Anomaly::IncompatibleOrder);
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Access<'a> {
    /// Reads a register; `None` if nothing is there.
    Read {
        /// Which.
        object: u32,
        /// The value that was there. One that nothing wrote is taken for that with which the register began.
        value: Option<u32>,
    },
    /// Reads a list.
    ReadList {
        /// Which.
        object: u32,
        /// All its values.
        values: &'a [u32],
    },
    /// Puts a value into a register. No other access puts it there.
    Write {
        /// Which.
        object: u32,
        /// The value.
        value: u32,
    },
    /// Puts a value behind those of a list. No other access puts it there.
    Append {
        /// Which.
        object: u32,
        /// The value.
        value: u32,
    },
}

/// A history of transactions.
///
/// ```
/// use sim_core::check::consistency::{Access, Anomaly, Fate, Level, Transactions, Verdict};
///
/// // A transfer writes to two accounts. Another transaction sees only one of the writes.
/// let write = |object, value| Access::Write { object, value };
/// let read = |object, value| Access::Read { object, value };
/// let mut history = Transactions::default();
/// history.add(0, Fate::Committed, 0..9, &[write(0, 90), write(1, 10)]);
/// history.add(1, Fate::Committed, 0..9, &[read(0, Some(90)), read(1, None)]);
/// assert_eq!(history.judge(Level::ReadCommitted, 1_000), Verdict::Holds);
/// let Verdict::Violated(found) = history.judge(Level::ReadAtomic, 1_000) else { panic!() };
/// assert_eq!(found.anomaly, Anomaly::ReadSkew);
/// ```
#[derive(Default)]
pub struct Transactions {
    transactions: Vec<Transaction>,
    reads: Reads,
}

/// A transaction, without its accesses.
#[derive(Clone, Copy, Debug)]
struct Transaction {
    session: u32,
    fate: Fate,
    invoked: u64,
    /// The highest number if it never returned.
    returned: u64,
}

/// The verdict on a history.
///
/// ```
/// use sim_core::check::consistency::{Access, Fate, Level, Transactions, Verdict};
///
/// // Two transactions append the same value, so a read does not tell whose it saw.
/// let mut history = Transactions::default();
/// history.add(0, Fate::Committed, 0..9, &[Access::Append { object: 0, value: 7 }]);
/// history.add(1, Fate::Committed, 0..9, &[Access::Append { object: 0, value: 7 }]);
/// assert_eq!(history.judge(Level::Serializable, 1_000), Verdict::Holds);
/// history.add(2, Fate::Committed, 0..9, &[Access::ReadList { object: 0, values: &[7] }]);
/// assert!(matches!(history.judge(Level::Serializable, 1_000), Verdict::Unknown(_)));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// It is as promised.
    Holds,
    /// It is not.
    Violated(Finding),
    /// The search was given up.
    Exhausted,
    /// The accesses do not tell, for this reason.
    Unknown(String),
}

/// The transactions that prove an anomaly. Each is named by its place in the order in which they were added.
///
/// ```
/// use sim_core::check::consistency::{Access, Anomaly, Fate, Finding, Level, Transactions, Verdict};
///
/// // Transaction 1 reads a write of transaction 0, which was undone. That needs no cycle.
/// let mut history = Transactions::default();
/// history.add(0, Fate::Undone, 0..1, &[Access::Write { object: 5, value: 7 }]);
/// history.add(1, Fate::Committed, 2..3, &[Access::Read { object: 5, value: Some(7) }]);
/// let (anomaly, cycle, among) = (Anomaly::AbortedRead, vec![], vec![0, 1]);
/// let found = Finding { anomaly, cycle, among, object: Some(5), value: Some(7) };
/// assert_eq!(history.judge(Level::ReadCommitted, 1_000), Verdict::Violated(found));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Finding {
    /// Which anomaly.
    pub anomaly: Anomaly,
    /// A cycle: each transaction depends on the one before. Empty if no dependency is needed to see the anomaly.
    pub cycle: Vec<Dependency>,
    /// All transactions concerned.
    pub among: Vec<u32>,
    /// The object, if the anomaly is about one.
    pub object: Option<u32>,
    /// The value, if the anomaly is about one.
    pub value: Option<u32>,
}

impl Transactions {
    /// Adds a transaction, with the moments of its invocation and its return. The transactions of a session are added in
    /// their order.
    pub fn add(&mut self, session: u32, fate: Fate, open: Range<u64>, accesses: &[Access<'_>]) {
        let place = u32::try_from(self.transactions.len()).expect("fewer than 2^32 transactions");
        let Range { start: invoked, end: returned } = open;
        self.transactions.push(Transaction { session, fate, invoked, returned });
        self.reads.add(place, fate, accesses);
    }

    /// How many there are.
    #[must_use]
    pub fn len(&self) -> usize {
        self.transactions.len()
    }

    /// Whether there is none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.transactions.is_empty()
    }

    /// Judges the history. The budget bounds the search for an order, in steps of some nanoseconds.
    #[must_use]
    pub fn judge(&self, level: Level, budget: u64) -> Verdict {
        self.judge_keeping(level, Keeps::Nothing, budget)
    }

    /// Says what an object held before all transactions; `None` if it was empty. Unless this is said, a value that was read
    /// and never written counts as that.
    ///
    /// ```
    /// use sim_core::check::consistency::{Access, Anomaly, Fate, Level, Transactions, Verdict};
    ///
    /// // Nothing wrote the 7 that was read.
    /// let mut history = Transactions::default();
    /// history.add(0, Fate::Committed, 0..1, &[Access::Read { object: 0, value: Some(7) }]);
    /// assert_eq!(history.judge(Level::Serializable, 1_000), Verdict::Holds);
    /// history.begins(0, Some(0));
    /// let Verdict::Violated(found) = history.judge(Level::Serializable, 1_000) else { panic!() };
    /// assert_eq!(found.anomaly, Anomaly::GarbageRead);
    /// ```
    pub fn begins(&mut self, object: u32, value: Option<u32>) {
        self.reads.begins(object, value);
    }

    /// Judges the history by a promise that includes sessions or time.
    #[must_use]
    pub fn judge_keeping(&self, level: Level, keeps: Keeps, budget: u64) -> Verdict {
        self.judge_while(level, keeps, budget, &|| true)
    }

    /// The same, but gives up soon after `goes_on` returns `false`. A caller can bound the search by time or memory, which
    /// this crate does not know.
    #[must_use]
    pub fn judge_while(
        &self,
        level: Level,
        keeps: Keeps,
        budget: u64,
        goes_on: &dyn Fn() -> bool,
    ) -> Verdict {
        let effort = Effort::new(budget, goes_on);
        if let Some(found) = self.reads.oddities(level).next() {
            return Verdict::Violated(found.clone());
        }
        let sources = self.reads.sources();
        let mut choices = Choices::new(&sources, &self.transactions);
        // A wrong read for which there is no choice is an anomaly whatever is chosen for others.
        let versions = match sources.versions(&choices) {
            Ok(versions) => versions,
            Err(verdict) => return verdict,
        };
        let likeliest = self.judge_versions(&versions, level, keeps, effort);
        let proved = |verdict| match verdict {
            Verdict::Violated(found) => {
                Verdict::Violated(proof::reduced(self, &versions, found, effort, (level, keeps)))
            }
            verdict => verdict,
        };
        if choices.is_empty() || likeliest == Verdict::Holds {
            return proved(likeliest);
        }
        if level == Level::Serializable && !sources.has_lists() {
            return states::search(&self.transactions, &sources, keeps, effort);
        }
        let mut is_certain = matches!(likeliest, Verdict::Violated(_));
        let mut left = effort;
        while left.spend(self.len() as u64 + 1).is_some() {
            if !choices.advance() {
                return if is_certain { proved(likeliest) } else { Verdict::Exhausted };
            }
            let verdict = sources
                .versions(&choices)
                .map(|versions| self.judge_versions(&versions, level, keeps, effort));
            match verdict {
                Ok(Verdict::Holds) => return Verdict::Holds,
                Ok(Verdict::Violated(_)) | Err(Verdict::Violated(_)) => {}
                _ => is_certain = false,
            }
        }
        Verdict::Unknown(AMBIGUOUS.to_owned())
    }

    /// Judges the history, given the writer of everything that was read.
    fn judge_versions(
        &self,
        versions: &Versions,
        level: Level,
        keeps: Keeps,
        effort: Effort<'_>,
    ) -> Verdict {
        if level < Level::ReadCommitted {
            let found = sessions::judge(&self.transactions, versions, level);
            return found.map_or(Verdict::Holds, Verdict::Violated);
        }
        if level >= Level::Snapshot {
            return self.search(versions, level, keeps, effort);
        }
        let known = dependencies::known(&self.transactions, versions, level, keeps);
        match inference::infer(&self.transactions, versions, known, level, effort.unbounded()) {
            Ok((_, true)) => Verdict::Holds,
            Ok((_, false)) => Verdict::Exhausted,
            Err(edges) => Verdict::Violated(cycle::find(&edges, versions)),
        }
    }

    /// Looks for an order of all transactions, or for a reason why there is none.
    fn search(
        &self,
        versions: &Versions,
        level: Level,
        keeps: Keeps,
        effort: Effort<'_>,
    ) -> Verdict {
        let known = |level, keeps| dependencies::known(&self.transactions, versions, level, keeps);
        let is_as_returned = |edges: &Edges, effort: Effort<'_>| {
            schedule::is_as_returned(&self.transactions, versions, edges, effort)
        };
        let mut edges = known(level, keeps);
        if edges.has_cycle() {
            return Verdict::Violated(cycle::find(&edges, versions));
        }
        if inference::is_told(versions, level) {
            return Verdict::Holds;
        }
        if let Some(found) = cycle::lost_updates(versions).next() {
            return Verdict::Violated(found);
        }
        // As long as more can be known, a search that is not soon over is not worth it.
        let short = effort.at_most(8 * u64::from(edges.count));
        // Most databases promise more, and of that an order is found sooner: time and sessions leave little to infer.
        let asked = (level, keeps);
        for level in [Level::Serializable, Level::Snapshot] {
            for keeps in [Keeps::Time, Keeps::Sessions, Keeps::Nothing] {
                if (level, keeps) == asked || level < asked.0 || keeps < asked.1 {
                    continue;
                }
                let mut edges = known(level, keeps);
                if !edges.has_cycle()
                    && (inference::is_told(versions, level)
                        || is_as_returned(&edges, short)
                        || keeps > Keeps::Nothing
                            && self.infer(versions, &mut edges, short) == Some(true))
                {
                    return Verdict::Holds;
                }
            }
        }
        if is_as_returned(&edges, short) {
            return Verdict::Holds;
        }
        let few_choices = 128 * u64::from(edges.count);
        match self.infer(versions, &mut edges, short) {
            Some(true) => Verdict::Holds,
            Some(false) => Verdict::Violated(cycle::find(&edges, versions)),
            // Where few points leave a choice, all orders are soon tried. Only that tells that there is none.
            None => match schedule::search(versions, &edges, effort.at_most(few_choices)) {
                Verdict::Exhausted if is_as_returned(&edges, effort) => Verdict::Holds,
                Verdict::Exhausted => schedule::search(versions, &edges, effort),
                verdict => verdict,
            },
        }
    }

    /// Adds what follows from the edges, until an order is found or a cycle. Tells whether there is an order, if that is
    /// known.
    fn infer(&self, versions: &Versions, edges: &mut Edges, short: Effort<'_>) -> Option<bool> {
        loop {
            let found = inference::follows(versions, edges, short.unbounded());
            let found = found.filter(|found| !found.is_empty())?;
            edges.edges.extend(found);
            if edges.has_cycle() {
                return Some(false);
            }
            if schedule::is_as_returned(&self.transactions, versions, edges, short) {
                return Some(true);
            }
        }
    }
}

impl fmt::Debug for Transactions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Transactions").field("len", &self.len()).finish_non_exhaustive()
    }
}
