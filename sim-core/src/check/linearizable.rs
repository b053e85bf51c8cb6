//! Linearizability: does every operation of a history seem to take effect at one instant between
//! its invocation and its return (Herlihy & Wing, TOPLAS 1990)?
//!
//! The problem is NP-complete (Gibbons & Korach, SIAM J. Comput. 1997), so a usable checker must prune its search. This
//! one uses six techniques:
//!
//! * *Each key is checked separately* (see `partition`). Linearizability is a local property (Herlihy & Wing, theorem
//!   1): a history of independent objects is linearizable if and only if the history of each object is. Horn & Kroening
//!   (FORTE 2015) call this P-compositionality.
//! * *Operations are linearized just in time* (see `search`). A depth-first search (Wing & Gong, JPDC 1993) advances
//!   from one return event to the next, and memoises the search states, or *configurations*, that it has visited (Lowe,
//!   CCPE 2017).
//! * *A read is linearized as soon as its result matches the state* (see `search`). This never rules out a valid order,
//!   so reads cause no branching, and a typical history is checked in a single pass.
//! * *An operation with an unknown outcome is only linearized where it affects another operation* (see `search`, `memo`
//!   and `relevant`), and configurations that use fewer such operations are preferred. The search therefore does not
//!   need to know which writes were observed, and written values need not be unique.
//! * *Writes that no operation can distinguish are interchangeable* (see `twins`), so only one of them is tried.
//! * *A violation is reduced to a few operations.* `trial` tests whether a subset of the operations proves the
//!   violation, and `shrink` looks for a small subset that does. This often finds a violation long before all orders
//!   have been tried.
//!
//! The search is still exponential in the number of concurrent writes. If a key needs more than a short search, and the
//! model [describes it as a register](Model::register_access), the order is derived from the values instead (see
//! `register`).
//!
//! A refused operation definitely had no effect, and is ignored. An operation with an unknown outcome (one that timed
//! out, or was still pending at the end) may take effect at any time after its invocation, or never.
//!
//! The checker is independent of the protocol, and uses neither clocks nor randomness. The verdict, the counterexample
//! and the number of configurations explored therefore depend only on the history.

mod anomaly;
mod bits;
mod counterexample;
mod memo;
mod observed;
mod partition;
mod plan;
mod problem;
mod register;
mod relevant;
mod search;
mod shrink;
#[cfg(test)]
mod tests;
mod trial;
mod twins;

use std::fmt;
use std::hash::Hash;

use self::counterexample::{Conflict, explain};
pub use self::counterexample::{
    ConflictingState, Counterexample, FormattedOperation, LinearizedOperation,
};
use self::partition::EventsByKey;
use self::plan::{InclusionRequirement, SearchPlan};
pub use self::register::RegisterAccess;
use self::register::{Decision, Limits, RegisterHistory};
use self::search::{ContinueCallback, DeadEnd, STALL_LIMIT, Search, SearchOutcome};
use self::trial::{SearchBuffers, SubhistoryChecker};
use crate::check::{CheckLimits, HistoryChecker, Verified};
use crate::observe::history::{History, Operation};
use crate::values::report::{PropertyResult, ReasonKind};

/// A sequential specification, which defines what each operation does when operations run one at a time.
///
/// The model must be deterministic, and each operation must access exactly one key.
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

    /// Whether requests name a key. If not, there is a single object, and counterexamples do not mention its key.
    const HAS_KEYS: bool = true;

    /// Returns the key that an operation accesses.
    fn key(operation: &Self::Operation) -> Self::Key;

    /// The initial state of a key.
    fn initial(key: &Self::Key) -> Self::State;

    /// Applies an operation to `state`, and returns the new state and the operation's result.
    fn apply(state: &Self::State, operation: &Self::Operation) -> (Self::State, Self::Result);

    /// Formats a state for a counterexample. By default, this is its `Debug` output.
    fn format_state(state: &Self::State) -> String {
        format!("{state:?}")
    }

    /// Whether an operation is read-only. Returning `false` for a read only slows down the search, but returning `true`
    /// for a write can make the verdict wrong.
    fn is_read(operation: &Self::Operation) -> bool {
        let _ = operation;
        false
    }

    /// Whether an operation is a blind write, meaning that neither the new state nor the result depends on the previous
    /// state. A put is a blind write, but a compare-and-set is not. The search can ignore the order of the writes
    /// immediately before such an operation.
    ///
    /// Wrongly returning `false` only slows down the search, but wrongly returning `true` can make the verdict wrong.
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
    /// assert!(!overwrites(&Operation::CompareAndSet(7, 8)), "its result depends on the previous state");
    /// ```
    fn overwrites(operation: &Self::Operation) -> bool {
        let _ = operation;
        false
    }

    /// Describes an operation as an access to a register, which lets the checker decide histories with hundreds of
    /// concurrent operations. `result` is `None` if the outcome is unknown.
    ///
    /// Return `None` for any other kind of operation, and for a result that the operation can never have. That only
    /// slows down the search, but an access that disagrees with [`apply`](Self::apply) can make the verdict wrong.
    fn register_access(
        operation: &Self::Operation,
        result: Option<&Self::Result>,
    ) -> Option<RegisterAccess<Self::State>> {
        let _ = (operation, result);
        None
    }
}

/// Checks histories for linearizability.
///
/// The checker reuses its buffers from one history to the next. Once the buffers are large enough, checking a
/// linearizable history does not allocate, unless the model's states allocate or the history needs an unusually long
/// search.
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
/// let Verdict::Violated(found) = checker.check(run.history()) else { panic!("n1 returns 3") };
/// assert_eq!((&*found.stuck.asked, &*found.stuck.told), ("3", "3"));
/// ```
pub struct Checker<M: Model> {
    budget: u64,
    partition: EventsByKey<M::Key>,
    plan: SearchPlan,
    search: Search<M::State>,
    trials: SearchBuffers<M::State>,
    /// The indexes in `partition` of the keys that have no verdict yet.
    open: Vec<usize>,
    /// What the last evaluation verified.
    verified: Verified,
}

/// The result of one attempt to linearize a key.
enum Attempt {
    Ordered,
    Violated(Box<Counterexample>),
    Undecided,
}

/// One pass over the keys that have no verdict yet.
struct Round<'a, M: Model> {
    operations: &'a [Operation<M::Operation, M::Result>],
    /// The budget of each key in this round.
    budget: u64,
    should_continue: ContinueCallback<'a>,
    /// Receives the order of each linearizable key.
    on_order: &'a mut dyn FnMut(&[u32]),
    /// The number of configurations that the current key has taken.
    explored: u64,
    /// Whether the search of a register has run out of budget.
    has_open_register: bool,
}

impl<M: Model> Checker<M> {
    /// Creates a checker that gives up on a key after visiting `budget` search states (configurations). Each state
    /// takes a few hundred bytes and up to a few microseconds.
    #[must_use]
    pub fn new(budget: u64) -> Self {
        Self {
            budget,
            partition: EventsByKey::default(),
            plan: SearchPlan::default(),
            search: Search::default(),
            trials: SearchBuffers::default(),
            open: Vec::new(),
            verified: Verified::NOTHING,
        }
    }

    /// Checks whether a history is linearizable. If any key has a violation, it is reported even if the search ran out
    /// of budget on another key.
    ///
    /// The keys are searched in rounds, and the budget per key grows in each round. An obvious violation on one key is
    /// therefore found without waiting for a long search on another.
    pub fn check(&mut self, history: &History<M::Operation, M::Result>) -> Verdict {
        self.check_while(history, &|| true)
    }

    /// Like [`check`](Self::check), but gives up soon after `should_continue` returns `false`. This lets a caller limit
    /// time or memory, which this crate cannot measure.
    ///
    /// ```
    /// use sim_core::check::linearizable::{Checker, Verdict};
    /// use sim_core::history::History;
    /// # use sim_core::example::MaxRegister;
    ///
    /// // This callback counts its calls. A real one would check a wall-clock deadline.
    /// let asked = std::cell::Cell::new(0);
    /// let should_continue = || asked.replace(asked.get() + 1) < 1_000;
    /// let verdict = Checker::<MaxRegister>::new(u64::MAX).check_while(&History::default(), &should_continue);
    /// assert_eq!(verdict, Verdict::Linearizable);
    /// ```
    pub fn check_while(
        &mut self,
        history: &History<M::Operation, M::Result>,
        should_continue: &dyn Fn() -> bool,
    ) -> Verdict {
        self.check_keys(history.operations(), should_continue, &mut |_| {})
    }

    /// Returns the indexes of a history's operations in an order that is consistent with the model and real time, or
    /// `None` if [`check_while`](Self::check_while) finds none. An operation without a result is only listed if it takes
    /// effect in that order.
    ///
    /// ```
    /// use sim_core::check::linearizable::Checker;
    /// # use sim_core::{Simulation, example::{MaxRegister, asking}};
    /// # let mut run = Simulation::new(asking(&[3, 7]));
    /// # run.run();
    ///
    /// let order = Checker::<MaxRegister>::new(1_000).linearization(run.history(), &|| true);
    /// assert_eq!(order, Some(vec![0, 1]));
    /// ```
    pub fn linearization(
        &mut self,
        history: &History<M::Operation, M::Result>,
        should_continue: &dyn Fn() -> bool,
    ) -> Option<Vec<usize>> {
        // Each operation takes effect as soon as it and its predecessors on the same key have been invoked.
        let mut instants = Vec::new();
        let verdict = self.check_keys(history.operations(), should_continue, &mut |order| {
            let mut instant = 0;
            for &position in order {
                instant = history.operations()[position as usize].invoked.order.max(instant);
                instants.push((instant, position as usize));
            }
        });
        instants.sort_by_key(|(instant, _)| *instant);
        let order = instants.into_iter().map(|(_, position)| position);
        (verdict == Verdict::Linearizable).then(|| order.collect())
    }

    /// Checks every key, and passes the order of each linearizable one to `on_order`.
    fn check_keys(
        &mut self,
        operations: &[Operation<M::Operation, M::Result>],
        should_continue: ContinueCallback<'_>,
        on_order: &mut dyn FnMut(&[u32]),
    ) -> Verdict {
        self.partition.split::<M>(operations);
        let mut open = std::mem::take(&mut self.open);
        open.clear();
        open.extend(0..self.partition.len());
        let mut explored = 0;
        let mut budget = self.budget.min(STALL_LIMIT);
        let verdict = loop {
            let (mut hard, mut given_up) = (0, 0);
            let mut round = Round {
                operations,
                budget,
                should_continue,
                on_order,
                explored: 0,
                has_open_register: false,
            };
            for next in 0..open.len() {
                let index = open[next];
                round.explored = 0;
                match self.attempt(index, &mut round) {
                    Attempt::Ordered => explored += round.explored,
                    Attempt::Violated(found) => return Verdict::Violated(*found),
                    Attempt::Undecided => {
                        given_up += round.explored;
                        open[hard] = index;
                        hard += 1;
                    }
                }
            }
            open.truncate(hard);
            if open.is_empty() {
                break Verdict::Linearizable;
            }
            if budget == self.budget || !should_continue() {
                break Verdict::Unknown { explored: explored + given_up };
            }
            // If only one key is left, give it the full budget, since a long search can no longer hold up other keys.
            // The two searches of a register keep taking turns, because either may be the faster one.
            budget = match open.len() {
                1 if !round.has_open_register => self.budget,
                _ => self.budget.min(budget.saturating_mul(GROWTH)),
            };
        };
        self.open = open;
        verdict
    }

    /// Tries to decide the key with the given index.
    fn attempt(&mut self, index: usize, round: &mut Round<'_, M>) -> Attempt {
        // The general search decides a typical key in one pass without allocating, so it gets the first short try.
        let mut methods = [Self::attempt_register, Self::attempt_general];
        if round.budget <= STALL_LIMIT && self.partition.get(index).1.len() <= SHORT_KEY {
            methods.reverse();
        }
        match methods[0](self, index, round) {
            Attempt::Undecided => methods[1](self, index, round),
            decided => decided,
        }
    }

    fn attempt_general(&mut self, index: usize, round: &mut Round<'_, M>) -> Attempt {
        let outcome = self.search(index, round.operations, round.budget, round.should_continue);
        round.explored += self.search.explored();
        match outcome {
            SearchOutcome::Ordered => {
                (round.on_order)(self.search.linearization());
                Attempt::Ordered
            }
            SearchOutcome::DeadEnd => {
                let DeadEnd { event, states, order } = self.search.stuck().clone();
                let due = self.plan.returns()[event].operation;
                self.explain(index, round, &Conflict { due, order, states }, None)
            }
            SearchOutcome::Exhausted | SearchOutcome::Stalled => Attempt::Undecided,
        }
    }

    fn attempt_register(&mut self, index: usize, round: &mut Round<'_, M>) -> Attempt {
        let (key, events) = self.partition.get(index);
        let Some((register, states)) = RegisterHistory::of::<M>(key, events, round.operations)
        else {
            return Attempt::Undecided;
        };
        let limits = Limits { dead_ends: round.budget, should_continue: round.should_continue };
        match register.decide(limits) {
            Decision::Ordered(order) => {
                (round.on_order)(&register.operations(&order));
                Attempt::Ordered
            }
            Decision::Violated => {
                // A small budget may prove the violation, and yet not suffice to order what precedes it.
                let dead_ends = round.budget.max(self.budget.min(GROWTH * STALL_LIMIT));
                let Conflict { due, order, states: values } =
                    register.first_conflict(Limits { dead_ends, ..limits });
                let states = values.into_iter().map(|value| states[value].clone()).collect();
                self.explain(index, round, &Conflict { due, order, states }, Some(&register))
            }
            Decision::Undecided(dead_ends) => {
                round.explored += dead_ends;
                round.has_open_register = true;
                Attempt::Undecided
            }
        }
    }

    /// Searches for a linearization of the key with the given index.
    fn search(
        &mut self,
        index: usize,
        operations: &[Operation<M::Operation, M::Result>],
        budget: u64,
        should_continue: ContinueCallback<'_>,
    ) -> SearchOutcome {
        let (key, events) = self.partition.get(index);
        self.plan.build::<M>(events, operations, InclusionRequirement::of);
        let (plan, trials) = (&mut self.plan, &mut self.trials);
        self.search.order::<M>(
            plan,
            operations,
            key,
            budget,
            should_continue,
            |plan, stuck, steps| {
                let due = plan.returns()[stuck.event].operation;
                let trial = SubhistoryChecker::<M>::new(
                    key,
                    events,
                    operations,
                    due,
                    trials,
                    should_continue,
                );
                shrink::is_proven(trial, steps)
            },
        )
    }

    /// Builds the counterexample for a key whose operations could not be linearized.
    fn explain(
        &mut self,
        index: usize,
        &Round { operations, should_continue, .. }: &Round<'_, M>,
        conflict: &Conflict<M::State>,
        register: Option<&RegisterHistory>,
    ) -> Attempt {
        let (key, events) = self.partition.get(index);
        let trial = SubhistoryChecker::<M>::new(
            key,
            events,
            operations,
            conflict.due,
            &mut self.trials,
            should_continue,
        );
        let window = match register {
            Some(register) => {
                shrink::quick_window(trial).unwrap_or_else(|| register.window(conflict.due))
            }
            None => shrink::window(trial),
        };
        Attempt::Violated(Box::new(explain::<M>(key, operations, &window, conflict)))
    }
}

/// Creates a linearizability check against the model `M`, for use as a property of a
/// [`Subject`](crate::subject::Subject).
///
/// ```
/// use sim_core::check::linearizable;
/// use sim_core::subject::Property;
/// # use sim_core::example::{MaxGossipSubject, MaxRegister};
///
/// const LINEARIZABLE: Property<MaxGossipSubject> = Property::of_the_history(
///     "linearizable",
///     "every operation takes effect at one instant while it runs",
///     linearizable::judge::<MaxRegister>,
/// );
/// ```
#[must_use]
pub fn judge<M: Model + 'static>() -> Box<dyn HistoryChecker<M::Operation, M::Result>> {
    Box::new(Checker::<M>::new(BUDGET))
}

/// The number of configurations that [`judge`] may visit per key by default. A search of this size takes tens of
/// milliseconds if the state is a number, and seconds if it is a collection.
const BUDGET: u64 = 200_000;

impl<M: Model> HistoryChecker<M::Operation, M::Result> for Checker<M> {
    fn check(
        &mut self,
        history: &History<M::Operation, M::Result>,
        limits: CheckLimits<'_>,
    ) -> PropertyResult {
        let (own, budget) = (self.budget, limits.configurations.unwrap_or(self.budget));
        self.budget = budget;
        let operations = history.operations();
        let mut verified = observed::attempts::<M>(operations);
        let verdict = self.check_keys(operations, limits.should_continue, &mut |order| {
            observed::count::<M>(operations, order, &mut verified);
        });
        self.verified = verified;
        self.budget = own;
        match verdict {
            Verdict::Linearizable => PropertyResult::Held,
            Verdict::Violated(mut counterexample) => {
                counterexample.add_source::<M>(operations);
                counterexample.evidence().into()
            }
            Verdict::Unknown { explored } => PropertyResult::not_checked(
                ReasonKind::CheckerBudget,
                format!(
                    "the search gave up after {explored} configurations; raise `limits.search` above {budget}, or send \
                     fewer concurrent requests"
                ),
            ),
        }
    }

    fn verified(&self, _: &History<M::Operation, M::Result>) -> Option<Verified> {
        Some(self.verified)
    }
}

/// The factor by which a key's search budget grows from one round to the next. Because the growth is geometric, the
/// last two rounds account for nearly all of the cost.
const GROWTH: u64 = 8;

/// The maximum number of events on a register for which the general search is tried first. Preparing that search takes
/// time proportional to the number of operations times their concurrency.
const SHORT_KEY: usize = 1 << 13;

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
/// assert!(matches!(within(1), Verdict::Unknown { .. }), "the budget is too small");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// There is an order of all operations that is consistent with both the model and real time.
    Linearizable,
    /// No order of the operations is consistent with both the model and real time.
    Violated(Counterexample),
    /// The search ran out of budget on at least one key, and found no violation on any other key.
    Unknown {
        /// The total number of configurations explored across all keys.
        explored: u64,
    },
}
