//! The checker, which divides its budget among the keys of a history and combines their verdicts.

#[cfg(test)]
mod tests;

use std::fmt;

use super::counterexample::{Conflict, Counterexample, explain};
use super::partition::EventsByKey;
use super::plan::{InclusionRequirement, SearchPlan};
use super::register::{Decision, Limits, RegisterHistory};
use super::search::{ContinueCallback, DeadEnd, STALL_LIMIT, Search, SearchOutcome};
use super::trial::{SearchBuffers, SubhistoryChecker};
use super::{Model, observed, shrink};
use crate::check::{CheckLimits, HistoryChecker, Verified};
use crate::observe::history::{History, Operation};
use crate::values::report::{PropertyResult, ReasonKind};

/// Checks histories for linearizability.
///
/// The checker reuses its buffers from one history to the next. Once the buffers are large enough, checking a
/// linearizable history does not allocate, unless the model's states allocate or the history needs an unusually long
/// search.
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
    /// The length of the last history in invocations and completions, if it was linearizable.
    accepted: Option<u64>,
    /// For each key of that history, the index of one of its operations, and what its order has shown.
    observed: Vec<(u32, Verified)>,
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
            accepted: None,
            observed: Vec::new(),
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
    pub fn check_while(
        &mut self,
        history: &History<M::Operation, M::Result>,
        should_continue: &dyn Fn() -> bool,
    ) -> Verdict {
        self.check_keys(history.operations(), None, should_continue, &mut |_| {})
    }

    /// Returns the indexes of a history's operations in an order that is consistent with the model and real time, or
    /// `None` if [`check_while`](Self::check_while) finds none. An operation without a result is only listed if it takes
    /// effect in that order.
    ///
    /// ```
    /// use sim_core::internal::check::linearizable::Checker;
    /// # use sim_core::internal::example::{asking, MaxRegister};
    /// # use sim_core::internal::Simulation;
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
        let verdict = self.check_keys(history.operations(), None, should_continue, &mut |order| {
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

    /// Checks every key, or `only` those in a sorted list, and passes the order of each linearizable one to `on_order`.
    fn check_keys(
        &mut self,
        operations: &[Operation<M::Operation, M::Result>],
        only: Option<&[M::Key]>,
        should_continue: ContinueCallback<'_>,
        on_order: &mut dyn FnMut(&[u32]),
    ) -> Verdict {
        self.partition.split::<M>(operations, only);
        let mut open = std::mem::take(&mut self.open);
        open.clear();
        open.extend(0..self.partition.len());
        let (mut explored, mut unpolled) = (0, 0);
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
                // A search only polls while it tries different orders, and its cancellation only ends its own key.
                unpolled += self.partition.get(index).1.len();
                if hard > 0 || unpolled >= POLL_EVENTS {
                    unpolled = 0;
                    if !should_continue() {
                        return Verdict::Unknown { explored: explored + given_up };
                    }
                }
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

    /// Checks every key, or `only` those in a sorted list. `self.observed` must have the counts of all other keys.
    fn evaluate(
        &mut self,
        history: &History<M::Operation, M::Result>,
        only: Option<&[M::Key]>,
        limits: CheckLimits<'_>,
    ) -> PropertyResult {
        let (own, budget) = (self.budget, limits.configurations.unwrap_or(self.budget));
        self.budget = budget;
        let operations = history.operations();
        let mut by_key = std::mem::take(&mut self.observed);
        let verdict = self.check_keys(operations, only, limits.should_continue, &mut |order| {
            let mut verified = Verified::NOTHING;
            observed::count::<M>(operations, order, &mut verified);
            by_key.extend(order.first().map(|first| (*first, verified)));
        });
        self.verified = observed::attempts::<M>(operations);
        by_key.iter().for_each(|(_, verified)| self.verified += *verified);
        self.observed = by_key;
        self.accepted = (verdict == Verdict::Linearizable).then(|| history.moments());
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
}

impl<M: Model> HistoryChecker<M::Operation, M::Result> for Checker<M> {
    fn check(
        &mut self,
        history: &History<M::Operation, M::Result>,
        limits: CheckLimits<'_>,
    ) -> PropertyResult {
        self.observed.clear();
        self.evaluate(history, None, limits)
    }

    /// Linearizability is local, so a key keeps its verdict until one of its operations begins or ends.
    fn check_again(
        &mut self,
        history: &History<M::Operation, M::Result>,
        limits: CheckLimits<'_>,
    ) -> PropertyResult {
        let Some(accepted) = self.accepted else {
            return HistoryChecker::check(self, history, limits);
        };
        let operations = history.operations();
        let later = operations.iter().filter(|it| it.ended.unwrap_or(it.invoked).order > accepted);
        let mut touched = Vec::new();
        for key in later.map(|operation| M::key(&operation.request)) {
            if let Err(index) = touched.binary_search(&key) {
                touched.insert(index, key);
            }
        }
        self.observed.retain(|(index, _)| {
            touched.binary_search(&M::key(&operations[*index as usize].request)).is_err()
        });
        self.evaluate(history, Some(&touched), limits)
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

/// The number of events on easy keys between polls for cancellation, which amounts to about a millisecond.
const POLL_EVENTS: usize = 1 << 14;

impl<M: Model> fmt::Debug for Checker<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Checker").field("budget", &self.budget).finish_non_exhaustive()
    }
}

/// The verdict on a history.
///
/// ```
/// use sim_core::history::{History, Outcome};
/// use sim_core::internal::check::linearizable::{Checker, Verdict};
/// # use sim_core::internal::example::MaxRegister;
/// # use sim_core::{ClientId, RequestId, Time};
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
