//! The search for a linearization: Wing & Gong's algorithm, with Lowe's just-in-time linearization and memoisation.
//!
//! The search advances through the history from one return event to the next. At each event, the returning operation
//! must be linearized. Before it, the search may linearize any required operation that is still pending, and any
//! optional operation that has already been invoked. (An optional operation may or may not have taken effect.)
//!
//! Three rules prune the search without making it incomplete. In the proofs below, a *solution* of a configuration is a
//! sequence of operations that leads from that configuration to the end of the history.
//!
//! 1. *A pending read whose result matches the state is linearized immediately* (`settle`). Moving the read to the
//!    front of any solution does not change the state that any other operation sees. (Deleting a missing key does not
//!    count as a read, because it could delete something later in the solution.)
//! 2. *An optional operation is only linearized immediately before one that observes it* (`observes`). Suppose that `w`
//!    changes the state from `s` to `t`, and that the next operation in a solution has the same effect and result in
//!    both states. Removing `w` then gives a solution of the configuration before `w`, which has been visited. If
//!    `t = s`, no operation observes `w`.
//! 3. *A configuration is skipped if it was already reached using fewer optional operations* (see
//!    [`VisitedConfigurations`]).
//!
//! To see that the rules are complete in combination, consider the visited configuration with the shortest solution.
//! Unless that solution is empty, each rule yields another visited configuration with a shorter one, which is a
//! contradiction. A search that finishes without reaching the end of the history therefore proves that no valid order
//! exists.

use std::hash::Hash;
use std::ops::ControlFlow;

use super::Model;
use super::bits::{contains_bit, set, unset};
use super::memo::VisitedConfigurations;
use super::plan::SearchPlan;
use super::problem::{CandidateOperation, SearchInput};
use super::relevant::RelevantOperations;
use super::twins;
use crate::observe::history::Operation;

/// Polled periodically to decide whether a search may continue. This lets a caller impose a wall-clock limit.
pub(super) type ContinueCallback<'a> = &'a dyn Fn() -> bool;

/// The limits at which a search stops or pauses.
#[derive(Clone, Copy)]
pub(super) struct SearchLimits<'a> {
    pub(super) configurations: u64,
    pub(super) steps: u64,
    /// How many configurations may be explored without progress before the search pauses.
    pub(super) stall_limit: u64,
    pub(super) should_continue: ContinueCallback<'a>,
}

/// A configuration from which the search can start.
#[derive(Clone)]
pub(super) struct StartConfiguration<S> {
    pub(super) state: S,
    /// A bitset of the optional operations that have already been linearized. The vector may be empty if no bits are
    /// set.
    pub(super) used: Vec<u64>,
}

/// How a search ended.
pub(super) enum SearchOutcome {
    /// A valid linearization exists.
    Ordered,
    /// No linearization exists. [`Search::stuck`] returns the furthest point that was reached.
    DeadEnd,
    /// The budget ran out.
    Exhausted,
    /// The search has made no progress for a while, but can be resumed.
    Stalled,
}

/// The furthest point that the search reached in the history. The operation that returns at this point could not be
/// linearized, although all operations that returned earlier could.
#[derive(Clone)]
pub(super) struct DeadEnd<S> {
    /// The index of the return event that the search could not get past.
    pub(super) event: usize,
    /// Up to [`MAX_REPORTED_STATES`] states that were reached at this event. The returning operation does not produce
    /// its recorded result in any of them.
    pub(super) states: Vec<S>,
    /// A partial linearization that leads to `states[0]`. Each element is the index of an operation in the history.
    pub(super) order: Vec<u32>,
}

/// A depth-first search for a linearization. Its buffers are reused between histories.
pub(super) struct Search<S> {
    visited: VisitedConfigurations<S>,
    path: Vec<SearchFrame>,
    /// The operations that have been linearized on the current path, as indexes into the history.
    order: Vec<u32>,
    /// The bitset for the configuration that is being built. The bits for pending operations come first, followed by
    /// the bits for optional operations.
    bits: Vec<u64>,
    stuck: DeadEnd<S>,
    relevant: RelevantOperations<S>,
    /// The furthest return event reached so far, and how many configurations had been explored at that point.
    furthest: (usize, u64),
    /// The total number of calls to [`Model::apply`]. `before` holds its value at the start of the current search.
    steps: u64,
    before: u64,
    /// The number of candidate operations that the search has considered so far.
    turns: u64,
}

/// A configuration on the current path.
struct SearchFrame {
    configuration: u32,
    /// The index of the next candidate to try. Pending operations come first, then optional ones.
    choice: usize,
    /// The number of operations linearized before this configuration.
    placed: usize,
    /// If the last operation to be linearized was optional, this is the configuration just before it. The next
    /// operation must then depend on the state change that the optional operation made.
    before_optional: Option<u32>,
    /// Whether the search has already tried an interchangeable optional operation from this configuration. These
    /// operations are equivalent, so trying one is enough.
    tried_interchangeable: bool,
}

impl<S> Default for Search<S>
where
    S: Clone + Eq + Hash,
{
    fn default() -> Self {
        Self {
            visited: VisitedConfigurations::default(),
            path: Vec::new(),
            order: Vec::new(),
            bits: Vec::new(),
            stuck: DeadEnd { event: 0, states: Vec::new(), order: Vec::new() },
            relevant: RelevantOperations::default(),
            furthest: (0, 0),
            steps: 0,
            before: 0,
            turns: 0,
        }
    }
}

impl<S: Clone + Eq + Hash> Search<S> {
    /// Searches for a linearization of all operations in `plan`, visiting at most `budget` configurations.
    ///
    /// Proving that no linearization exists normally requires visiting every configuration. As a shortcut, whenever the
    /// search stalls, `prove` looks for a small set of operations that is enough to prove a violation. It may use at
    /// most a quarter as many steps as the search has taken so far. If the first attempt finds no proof, the search
    /// works out which writes are interchangeable and restarts. After later attempts, it resumes where it stalled.
    pub(super) fn order<M: Model<State = S>>(
        &mut self,
        plan: &mut SearchPlan,
        operations: &[Operation<M::Operation, M::Result>],
        key: &M::Key,
        budget: u64,
        should_continue: ContinueCallback<'_>,
        mut prove: impl FnMut(&SearchPlan, &DeadEnd<S>, u64) -> bool,
    ) -> SearchOutcome {
        let mut limit = SearchLimits {
            configurations: budget,
            steps: u64::MAX,
            stall_limit: STALL_LIMIT,
            should_continue,
        };
        let start = || [StartConfiguration { state: M::initial(key), used: Vec::new() }];
        let mut end = self.run(&SearchInput::<M>::new(plan, operations), start(), limit);
        match end {
            SearchOutcome::Ordered | SearchOutcome::DeadEnd => return end,
            SearchOutcome::Exhausted if budget <= STALL_LIMIT => return end,
            SearchOutcome::Stalled if prove(plan, &self.stuck, (self.steps - self.before) / 4) => {
                return SearchOutcome::DeadEnd;
            }
            SearchOutcome::Exhausted | SearchOutcome::Stalled => {}
        }
        twins::find::<M>(plan, operations, &M::initial(key));
        let problem = SearchInput::<M>::new(plan, operations);
        limit.stall_limit *= 4;
        end = self.run(&problem, start(), limit);
        while matches!(end, SearchOutcome::Stalled) {
            if prove(plan, &self.stuck, (self.steps - self.before) / 4) {
                return SearchOutcome::DeadEnd;
            }
            limit.stall_limit = limit.stall_limit.saturating_mul(4);
            end = self.resume(&problem, limit);
        }
        end
    }

    /// Searches for a linearization that begins in any of the given start configurations.
    pub(super) fn run<M: Model<State = S>>(
        &mut self,
        problem: &SearchInput<'_, M>,
        starts: impl IntoIterator<Item = StartConfiguration<S>>,
        limit: SearchLimits<'_>,
    ) -> SearchOutcome {
        let (slots, optional) = (problem.plan.slot_words(), problem.plan.optional_words());
        self.visited.clear(slots, optional);
        self.bits.resize(slots + optional, 0);
        self.stuck.event = 0;
        self.stuck.states.clear();
        self.relevant.clear();
        self.furthest = (0, 0);
        self.before = self.steps;
        for StartConfiguration { state, used } in starts {
            self.path.clear();
            self.order.clear();
            self.bits.fill(0);
            self.bits[slots..slots + used.len()].copy_from_slice(&used);
            let arrived = self.arrive(problem, 0, state, None, limit);
            self.steps = self.before + problem.steps();
            let end = arrived.break_value().unwrap_or_else(|| self.resume(problem, limit));
            if !matches!(end, SearchOutcome::DeadEnd) {
                return end;
            }
        }
        SearchOutcome::DeadEnd
    }

    /// Returns the number of configurations that the last search visited, excluding those in which it had no choice to
    /// make.
    pub(super) fn explored(&self) -> u64 {
        self.visited.len() as u64
    }

    /// Returns how many times an operation has been applied to a state, summed over all searches so far.
    pub(super) fn steps(&self) -> u64 {
        self.steps
    }

    /// Returns the order that the last search found. Only meaningful if it found one.
    pub(super) fn linearization(&self) -> &[u32] {
        &self.order
    }

    /// Returns the furthest point that the last search reached. Only meaningful if it found no linearization.
    pub(super) fn stuck(&self) -> &DeadEnd<S> {
        &self.stuck
    }

    /// Continues the search from where it stopped, until it finishes or reaches `limit`.
    fn resume<M: Model<State = S>>(
        &mut self,
        problem: &SearchInput<'_, M>,
        limit: SearchLimits<'_>,
    ) -> SearchOutcome {
        let end = self.explore(problem, limit);
        self.steps = self.before + problem.steps();
        end.break_value().unwrap_or(SearchOutcome::DeadEnd)
    }

    fn explore<M: Model<State = S>>(
        &mut self,
        problem: &SearchInput<'_, M>,
        limit: SearchLimits<'_>,
    ) -> ControlFlow<SearchOutcome> {
        while let Some(frame) = self.path.last_mut() {
            self.turns += 1;
            let is_interrupted =
                self.turns.is_multiple_of(POLL_INTERVAL) && !(limit.should_continue)();
            if problem.steps() > limit.steps || is_interrupted {
                return ControlFlow::Break(SearchOutcome::Exhausted);
            }
            self.order.truncate(frame.placed);
            let SearchFrame { configuration, choice, before_optional, .. } = *frame;
            frame.choice += 1;
            let (event, state) = self.visited.get(configuration);
            let choice = match problem.required(event, choice) {
                Ok(choice) => Some(choice),
                Err(number) => match self.relevant.get(problem, event, number, state) {
                    Some(optional_op) if problem.is_interchangeable(optional_op, event) => {
                        let choice = problem.optional(optional_op);
                        if !choice.is_available(self.visited.bits(configuration), None) {
                            continue;
                        }
                        if std::mem::replace(&mut frame.tried_interchangeable, true) {
                            continue;
                        }
                        Some(choice)
                    }
                    Some(optional_op) => Some(problem.optional(optional_op)),
                    None => None,
                },
            };
            let Some(choice) = choice else {
                self.stuck.note(event, state, &self.order);
                self.path.pop();
                continue;
            };
            let Some(after) = self.step(problem, configuration, before_optional, choice) else {
                continue;
            };
            self.bits.copy_from_slice(self.visited.bits(configuration));
            set(&mut self.bits, choice.bit);
            self.order.push(choice.operation);
            let before_optional = (!choice.required).then_some(configuration);
            self.arrive(problem, event, after, before_optional, limit)?;
        }
        ControlFlow::Continue(())
    }

    /// Advances the search for as long as there is no choice to make. Stops at a new configuration, at a configuration
    /// that was already visited, or at the end of the history.
    fn arrive<M: Model<State = S>>(
        &mut self,
        problem: &SearchInput<'_, M>,
        event: usize,
        state: S,
        before_optional: Option<u32>,
        limit: SearchLimits<'_>,
    ) -> ControlFlow<SearchOutcome> {
        let placed = self.order.len();
        let Some((event, state)) = self.settle(problem, event, state)? else {
            return ControlFlow::Continue(());
        };
        if self.explored() >= limit.configurations {
            return ControlFlow::Break(SearchOutcome::Exhausted);
        }
        if let Some(configuration) = self.visited.insert(event, &self.bits, state) {
            let before_optional = before_optional.filter(|_| placed == self.order.len());
            let placed = self.order.len();
            self.path.push(SearchFrame {
                configuration,
                choice: 0,
                placed,
                before_optional,
                tried_interchangeable: false,
            });
            if event > self.furthest.0 {
                self.furthest = (event, self.explored());
            } else if self.explored() - self.furthest.1 > limit.stall_limit {
                return ControlFlow::Break(SearchOutcome::Stalled);
            }
        }
        ControlFlow::Continue(())
    }

    /// Advances to the next return event at which there is a choice of operations to linearize. Yields `None` if the
    /// search gets stuck before then.
    fn settle<M: Model<State = S>>(
        &mut self,
        problem: &SearchInput<'_, M>,
        mut event: usize,
        mut state: S,
    ) -> ControlFlow<SearchOutcome, Option<(usize, S)>> {
        while let Some(due) = problem.plan.returns().get(event) {
            let mut waiting = 0;
            for open in problem.plan.open(event) {
                if contains_bit(&self.bits, open.slot as usize) {
                    continue;
                }
                let read = problem.is_read(open.operation);
                if read && problem.apply_required(&state, open.operation).is_some() {
                    set(&mut self.bits, open.slot as usize);
                    self.order.push(open.operation);
                } else {
                    waiting += 1;
                }
            }
            if !contains_bit(&self.bits, due.slot as usize) {
                if waiting > 1 || due.optional > 0 {
                    return ControlFlow::Continue(Some((event, state)));
                }
                let Some(after) = problem.apply_required(&state, due.operation) else {
                    self.stuck.note(event, &state, &self.order);
                    return ControlFlow::Continue(None);
                };
                state = after;
                self.order.push(due.operation);
            }
            // The operation has returned, so clear its bit. A later operation may reuse the same slot.
            unset(&mut self.bits, due.slot as usize);
            event += 1;
        }
        ControlFlow::Break(SearchOutcome::Ordered)
    }

    /// Applies a candidate operation and returns the new state, or `None` if the candidate is invalid or can be pruned.
    fn step<M: Model<State = S>>(
        &self,
        problem: &SearchInput<'_, M>,
        configuration: u32,
        before_optional: Option<u32>,
        choice: CandidateOperation,
    ) -> Option<S> {
        let (event, state) = self.visited.get(configuration);
        let bits = self.visited.bits(configuration);
        let unseen = |before| !problem.observes(choice, self.visited.get(before).1, state);
        if !choice.is_available(bits, None) || before_optional.is_some_and(unseen) {
            return None;
        }
        let after = problem.after(state, choice)?;
        let worth = choice.required
            || problem.observers(event).any(|next| {
                next.is_available(bits, Some(choice)) && problem.observes(next, state, &after)
            });
        worth.then_some(after)
    }
}

impl<S: Clone + Eq> DeadEnd<S> {
    /// Records a partial linearization that could not be extended. Does nothing if an earlier attempt got further
    /// through the history.
    fn note(&mut self, event: usize, state: &S, order: &[u32]) {
        if event > self.event || self.states.is_empty() {
            self.event = event;
            self.states.clear();
            self.order.clear();
            self.order.extend_from_slice(order);
        }
        let new = event == self.event && !self.states.contains(state);
        if new && self.states.len() < MAX_REPORTED_STATES {
            self.states.push(state.clone());
        }
    }
}

/// The maximum number of states to list in a counterexample.
pub(super) const MAX_REPORTED_STATES: usize = 4;

/// How many candidate operations the search tries between checks for cancellation. This amounts to a few milliseconds
/// of work.
const POLL_INTERVAL: u64 = 1 << 12;

/// How many configurations a search may visit without progress before it switches to more expensive techniques.
pub(super) const STALL_LIMIT: u64 = 1_000;
