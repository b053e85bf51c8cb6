//! Linearizability: does every operation of a history seem to take effect at one instant between
//! its invocation and its return (Herlihy & Wing, TOPLAS 1990)?
//!
//! The problem is NP-complete (Gibbons & Korach, SIAM J. Comput. 1997), so a usable checker must prune its search. This
//! one uses six techniques:
//!
//! * *One key at a time.* Linearizability is local (Herlihy & Wing, theorem 1): a history of many
//!   independent objects is linearizable if and only if that of each object is. Horn & Kroening
//!   (FORTE 2015) call it P-compositionality. `partition`.
//! * *Just in time.* A depth-first search for an order (Wing & Gong, JPDC 1993) that walks from
//!   return to return and remembers the configurations it has seen (Lowe, CCPE 2017). `search`.
//! * *A read is placed as soon as it fits*, which loses no order. So reads cause no branching, and
//!   the common history is ordered in one pass. `search`.
//! * *An operation of unknown outcome is placed only where it makes a difference*, and a
//!   configuration that spent fewer of them beats one that spent more. So the search need not know
//!   which writes were seen, and written values need not be unique. `search`, `memo`, `relevant`.
//! * *Writes that no operation can tell apart are interchangeable*: if one of them explains a
//!   result, any of them does. `twins`.
//! * *A violation is explained by a few operations*, not by a thousand. `trial` checks whether some
//!   operations prove it, and `shrink` finds few that do. This also finds a violation long before
//!   all orders have been tried.
//!
//! A refused operation certainly had no effect and is left out. An operation of unknown outcome (a
//! timeout, or still open at the end) may take effect at any time from its invocation on, or never.
//!
//! The checker does not know the protocol, never reads a clock, and draws no random number: the
//! verdict, the counterexample and the number of configurations explored are functions of the
//! history alone.

mod bits;
mod counterexample;
mod memo;
mod partition;
mod plan;
mod problem;
mod relevant;
mod search;
mod shrink;
#[cfg(test)]
mod tests;
mod trial;
mod twins;

use std::fmt;
use std::hash::Hash;

use self::counterexample::explain;
pub use self::counterexample::{
    ConflictingState, Counterexample, Entry, LinearizedOperation, Misfit, Placed,
};
use self::partition::Partition;
use self::plan::{Plan, Role};
use self::search::{EASY, Search, SearchOutcome, ShouldContinue};
use self::trial::{Buffers, WindowTester};
use crate::check::{Judge, Judgement};
use crate::observe::history::{History, Operation};

/// A sequential specification: the effect of every operation when no other runs at the same time.
///
/// It must be deterministic, and an operation must touch no key but its own.
///
/// ```
#[doc = include_str!("../example/max_register.rs")]
///
/// assert_eq!(MaxRegister::apply(&7, &3), (7, 7));
/// assert_eq!(MaxRegister::apply(&7, &9), (9, 9));
/// ```
pub trait Model {
    /// A client's request. Equal operations must have the same effect.
    type Operation: PartialEq + fmt::Debug;
    /// The reply to a client.
    type Result: PartialEq + fmt::Debug;
    /// The object that an operation accesses. The histories of different keys are checked independently.
    type Key: Ord + Clone + fmt::Debug;
    /// The state of one key.
    type State: Clone + Eq + Hash + fmt::Debug;

    /// The key of an operation.
    fn key(operation: &Self::Operation) -> Self::Key;

    /// The initial state of a key.
    fn initial(key: &Self::Key) -> Self::State;

    /// The state after an operation, and the result for its client.
    fn apply(state: &Self::State, operation: &Self::Operation) -> (Self::State, Self::Result);

    /// Whether an operation never changes any state. `false` for a read only costs time; `true` for
    /// a write makes the verdict wrong.
    fn is_read(operation: &Self::Operation) -> bool {
        let _ = operation;
        false
    }

    /// Whether an operation leaves the same state and returns the same result *whatever* the state
    /// before was: true of a put, false of a compare-and-set. Such an operation hides all writes
    /// just before it, so the search need not consider which of them it saw. A wrong `false` only
    /// costs time; a wrong `true` makes the verdict wrong.
    ///
    /// ```
    /// #[derive(PartialEq, Debug)]
    /// enum Operation {
    ///     Get,
    ///     Put(u64),
    ///     CompareAndSet(u64, u64),
    /// }
    ///
    /// fn is_read(operation: &Operation) -> bool {
    ///     matches!(operation, Operation::Get)
    /// }
    ///
    /// fn overwrites(operation: &Operation) -> bool {
    ///     matches!(operation, Operation::Put(_))
    /// }
    /// assert!(is_read(&Operation::Get) && overwrites(&Operation::Put(7)));
    /// assert!(!overwrites(&Operation::CompareAndSet(7, 8)), "it tells what was there");
    /// ```
    fn overwrites(operation: &Self::Operation) -> bool {
        let _ = operation;
        false
    }
}

/// Checks histories for linearizability, reusing its buffers between them. Once these have grown, checking a
/// linearizable history allocates nothing, unless the model's states do or the search is hard.
///
/// ```
/// use sim_core::Simulation;
/// use sim_core::check::linearizable::{Checker, Verdict};
/// # use sim_core::example::{MaxRegister, asking};
///
/// let mut checker = Checker::<MaxRegister>::new(1_000);
///
/// // A client sends 3 to n0, then another sends 7 to n1.
/// # let setup = asking(&[3, 7]);
/// let mut run = Simulation::new(setup);
/// run.run();
/// assert_eq!(checker.check(run.history()), Verdict::Linearizable);
///
/// // A client sends 7 to n0, then another sends 3 to n1, which does not know 7 yet.
/// # let setup = asking(&[7, 3]);
/// run.restart(setup);
/// run.run();
/// let Verdict::Violated(found) = checker.check(run.history()) else { panic!("n1 says 3") };
/// assert_eq!((&*found.stuck.asked, &*found.stuck.told), ("3", "3"));
/// ```
pub struct Checker<M: Model> {
    budget: u64,
    partition: Partition<M::Key>,
    plan: Plan,
    search: Search<M::State>,
    trials: Buffers<M::State>,
    /// The keys that are not decided yet, by their indexes in the partition.
    open: Vec<usize>,
}

impl<M: Model> Checker<M> {
    /// Creates a checker that gives up on a key after exploring `budget` configurations. Each costs a few hundred bytes
    /// and up to a few microseconds.
    #[must_use]
    pub fn new(budget: u64) -> Self {
        Self {
            budget,
            partition: Partition::default(),
            plan: Plan::default(),
            search: Search::default(),
            trials: Buffers::default(),
            open: Vec::new(),
        }
    }

    /// Checks a history. A violation on one key takes precedence over an unfinished search on another.
    ///
    /// The keys are searched in rounds, each with a larger part of the budget for every undecided
    /// key. So a violation that is easy to find does not wait until the budget of a hard key is
    /// spent.
    pub fn check(&mut self, history: &History<M::Operation, M::Result>) -> Verdict {
        self.check_while(history, &|| true)
    }

    /// Like [`check`](Self::check), but gives up soon after `goes_on` returns `false`. This lets a caller limit time or
    /// memory, which this crate cannot measure.
    ///
    /// ```
    /// use sim_core::check::linearizable::{Checker, Verdict};
    /// use sim_core::history::History;
    /// # use sim_core::example::MaxRegister;
    ///
    /// // A caller would look at a clock.
    /// let asked = std::cell::Cell::new(0);
    /// let goes_on = || asked.replace(asked.get() + 1) < 1_000;
    /// let verdict = Checker::<MaxRegister>::new(u64::MAX).check_while(&History::default(), &goes_on);
    /// assert_eq!(verdict, Verdict::Linearizable);
    /// ```
    pub fn check_while(
        &mut self,
        history: &History<M::Operation, M::Result>,
        goes_on: &dyn Fn() -> bool,
    ) -> Verdict {
        let operations = history.operations();
        self.partition.split::<M>(operations);
        let mut open = std::mem::take(&mut self.open);
        open.clear();
        open.extend(0..self.partition.len());
        let mut explored = 0;
        let mut budget = self.budget.min(EASY);
        let verdict = loop {
            let (mut hard, mut given_up) = (0, 0);
            for next in 0..open.len() {
                let place = open[next];
                match self.search(place, operations, budget, goes_on) {
                    SearchOutcome::Ordered => explored += self.search.explored(),
                    SearchOutcome::DeadEnd => {
                        return Verdict::Violated(self.explain(place, operations, goes_on));
                    }
                    SearchOutcome::Exhausted | SearchOutcome::Obstructed => {
                        given_up += self.search.explored();
                        open[hard] = place;
                        hard += 1;
                    }
                }
            }
            open.truncate(hard);
            if open.is_empty() {
                break Verdict::Linearizable;
            }
            if budget == self.budget || !goes_on() {
                break Verdict::Unknown { explored: explored + given_up };
            }
            // The last key can have the whole budget at once.
            budget = match open.len() {
                1 => self.budget,
                _ => self.budget.min(budget.saturating_mul(GROWTH)),
            };
        };
        self.open = open;
        verdict
    }

    /// Searches for a linearization of the key with the given index.
    fn search(
        &mut self,
        place: usize,
        operations: &[Operation<M::Operation, M::Result>],
        budget: u64,
        goes_on: ShouldContinue<'_>,
    ) -> SearchOutcome {
        let (key, events) = self.partition.get(place);
        self.plan.build::<M>(events, operations, Role::of);
        let (plan, trials) = (&mut self.plan, &mut self.trials);
        self.search.order::<M>(plan, operations, key, budget, goes_on, |plan, stuck, steps| {
            let due = plan.returns()[stuck.event].operation;
            let trial = WindowTester::<M>::new(key, events, operations, due, trials, goes_on);
            shrink::is_proven(trial, steps)
        })
    }

    /// Builds the counterexample for a key whose search was stuck.
    fn explain(
        &mut self,
        place: usize,
        operations: &[Operation<M::Operation, M::Result>],
        goes_on: ShouldContinue<'_>,
    ) -> Counterexample {
        let (key, events) = self.partition.get(place);
        let stuck = self.search.stuck().clone();
        let due = self.plan.returns()[stuck.event].operation;
        let trial = WindowTester::<M>::new(key, events, operations, due, &mut self.trials, goes_on);
        let window = shrink::window(trial);
        explain::<M>(key, operations, &window, due, &stuck)
    }
}

/// Creates a linearizability check against the model `M`, for use as a property of a
/// [`Subject`](crate::subject::Subject).
///
/// ```
/// use sim_core::check::linearizable;
/// use sim_core::subject::Property;
/// # use sim_core::example::{HighestNumber, MaxRegister};
///
/// const LINEARIZABLE: Property<HighestNumber> = Property::of_the_history(
///     "linearizable",
///     "every operation takes effect at one instant while it runs",
///     linearizable::judge::<MaxRegister>,
/// );
/// ```
#[must_use]
pub fn judge<M: Model + 'static>() -> Box<dyn Judge<M::Operation, M::Result>> {
    Box::new(Checker::<M>::new(BUDGET))
}

/// The budget of [`judge`] for each key, which corresponds to about 20 MB and tens of milliseconds.
const BUDGET: u64 = 200_000;

impl<M: Model> Judge<M::Operation, M::Result> for Checker<M> {
    fn judge(&mut self, history: &History<M::Operation, M::Result>) -> Judgement {
        match self.check(history) {
            Verdict::Linearizable => Judgement::Holds,
            Verdict::Violated(counterexample) => Judgement::Violated(counterexample.to_string()),
            Verdict::Unknown { explored } => {
                Judgement::Unknown(format!("the search gave up after {explored} configurations"))
            }
        }
    }
}

/// The factor by which a key's budget grows in each round. All rounds together cost little more than the last two.
const GROWTH: u64 = 8;

impl<M: Model> fmt::Debug for Checker<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Checker").field("budget", &self.budget).finish_non_exhaustive()
    }
}

/// The verdict on a history.
///
/// ```
/// use sim_core::check::linearizable::{Checker, Verdict};
/// use sim_core::history::{History, Outcome};
/// # use sim_core::{RequestId, Time, example::MaxRegister, id::ClientId};
///
/// // Three clients send concurrent requests, and all get the highest number.
/// let mut history = History::default();
/// for client in (0..3).map(ClientId) {
///     history.invoke(RequestId { client, number: 1 }, u64::from(client.0), Time::ZERO);
/// }
/// for client in (0..3).map(ClientId) {
///     history.complete(client, Outcome::Ok(2), Time::ZERO);
/// }
/// let within = |budget| Checker::<MaxRegister>::new(budget).check(&history);
/// assert_eq!(within(100), Verdict::Linearizable);
/// assert!(matches!(within(1), Verdict::Unknown { .. }), "a search that gives up knows nothing");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// There is an order of all operations that is consistent with both the model and real time.
    Linearizable,
    /// No such order exists.
    Violated(Counterexample),
    /// The budget ran out on some key before the answer was found, and no other key is violated.
    Unknown {
        /// The total number of configurations explored across all keys.
        explored: u64,
    },
}
