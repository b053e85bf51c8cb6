//! Tests whether a subset of a key's operations is enough to prove that its history is not linearizable.
//!
//! The subset being tested is called a *window*. We cannot simply remove the operations outside it: if a write were
//! removed, correct reads of its value would look wrong. Instead, we keep those operations but *relax* their
//! constraints:
//!
//! * The window may start in any state that earlier operations can produce from the initial state. Operations that
//!   returned before the window began may be applied any number of times and in any order. Operations that were still
//!   pending may be applied at most once.
//! * All remaining operations outside the window are treated as if their outcome were unknown: they may take effect at
//!   any time after their invocation, with any result, or not at all.
//!
//! The history is cut off at the return event at which the search got stuck, so operations that were invoked later are
//! ignored. An operation in the window that was still pending at that point need not have taken effect. If it has, it
//! must produce its recorded result.
//!
//! A window is *contradictory* if it cannot be linearized even under these relaxed constraints. Relaxing an operation
//! only adds possible orders, so a contradictory window proves that the whole history is not linearizable.
//!
//! The window that contains all operations is contradictory, and a contradictory window usually stays contradictory
//! when an operation is added to it. The exception is when the added operation makes the window start earlier. A write
//! that returned before the old start may be pending at the new start, and can then account for the value of a later
//! read.

use std::hash::Hash;

use super::Model;
use super::bits::{contains_bit, set};
use super::memo::VisitedConfigurations;
use super::partition::Event;
use super::plan::{InclusionRequirement, SearchPlan, to_u32};
use super::problem::SearchInput;
use super::search::{
    ContinueCallback, STALL_LIMIT, Search, SearchLimits, SearchOutcome, StartConfiguration,
};
use super::twins;
use crate::observe::history::{Operation, Outcome};

/// The allocations that a [`SubhistoryChecker`] reuses between tests.
pub(super) struct SearchBuffers<S> {
    plan: SearchPlan,
    search: Search<S>,
    /// The total number of calls to [`Model::apply`] in all tests so far.
    pub(super) steps: u64,
}

impl<S: Clone + Eq + Hash> Default for SearchBuffers<S> {
    fn default() -> Self {
        Self { plan: SearchPlan::default(), search: Search::default(), steps: 0 }
    }
}

/// Tests whether a subset of a history's operations, called a window, is enough to prove a violation. The number of
/// operations that it may apply to the model is limited by a budget.
pub(super) struct SubhistoryChecker<'a, M: Model> {
    key: &'a M::Key,
    /// The history's events, up to the point at which the linearizability search got stuck.
    events: &'a [Event],
    operations: &'a [Operation<M::Operation, M::Result>],
    buffers: &'a mut SearchBuffers<M::State>,
    should_continue: ContinueCallback<'a>,
    /// The operations that had returned when the search got stuck, in order of return.
    returned: Vec<u32>,
    /// The operations that were pending when the search got stuck and returned later, in order of invocation.
    open: Vec<u32>,
    /// The operations of unknown outcome, in order of invocation.
    unknown: Vec<u32>,
    /// The distinct completed writes, computed on first use. Deduplication stops once the list exceeds
    /// [`MAX_START_STATES`] entries.
    writes: Vec<u32>,
    /// The remaining budget, in calls to [`Model::apply`].
    effort: u64,
    /// Whether any test was abandoned because the budget ran out.
    cut_short: bool,
}

impl<'a, M: Model> SubhistoryChecker<'a, M> {
    /// Creates a tester for the history of one key. `due` is the operation that the search failed to linearize.
    pub(super) fn new(
        key: &'a M::Key,
        events: &'a [Event],
        operations: &'a [Operation<M::Operation, M::Result>],
        due: u32,
        buffers: &'a mut SearchBuffers<M::State>,
        should_continue: ContinueCallback<'a>,
    ) -> Self {
        let end = events.iter().position(|event| *event == Event::Returned(due));
        let events = end.map_or(events, |end| &events[..=end]);
        let (mut returned, mut open, mut unknown) = (Vec::new(), Vec::new(), Vec::new());
        for event in events {
            match *event {
                Event::Returned(operation) => {
                    open.retain(|&other| other != operation);
                    returned.push(operation);
                }
                Event::Invoked(operation) => match operations[operation as usize].outcome {
                    Outcome::Unknown => unknown.push(operation),
                    Outcome::Ok(_) | Outcome::Refused => open.push(operation),
                },
            }
        }
        Self {
            key,
            events,
            operations,
            buffers,
            should_continue,
            returned,
            open,
            unknown,
            writes: Vec::new(),
            effort: 0,
            cut_short: false,
        }
    }

    /// Returns the operations that had completed by the time the search got stuck, in order of completion.
    pub(super) fn returned(&self) -> &[u32] {
        &self.returned
    }

    /// The operations that were pending when the search got stuck and returned later, in order of invocation.
    pub(super) fn open(&self) -> &[u32] {
        &self.open
    }

    /// All operations of the history.
    pub(super) fn operations(&self) -> &'a [Operation<M::Operation, M::Result>] {
        self.operations
    }

    fn get(&self, operation: u32) -> &'a Operation<M::Operation, M::Result> {
        &self.operations[operation as usize]
    }

    /// Returns whether any test ran out of budget. If so, there may be a smaller set of operations that also proves the
    /// violation.
    pub(super) fn is_cut_short(&self) -> bool {
        self.cut_short
    }

    /// Sets how many more times the checker may apply an operation to the model.
    pub(super) fn set_effort(&mut self, effort: u64) {
        self.effort = effort;
    }

    /// Returns `true` if the operations in `window` cannot be linearized, no matter what the other operations did.
    /// Returns `false` if the budget runs out.
    pub(super) fn is_contradictory(&mut self, window: &[u32]) -> bool {
        let mut required = window.to_vec();
        required.sort_unstable();
        let Some(&first) = required.first() else { return false };
        let events = self.events_from(first);
        self.buffers.plan.build::<M>(&events, self.operations, |position, operation| {
            match InclusionRequirement::of(position, operation) {
                InclusionRequirement::Required if required.binary_search(&position).is_ok() => {
                    InclusionRequirement::Required
                }
                InclusionRequirement::Required if M::is_read(&operation.request) => {
                    InclusionRequirement::Absent
                }
                InclusionRequirement::Required => InclusionRequirement::Optional,
                role => role,
            }
        });
        let starts = if self.starts_with_blind_write(&required) {
            Some(vec![self.start()])
        } else {
            self.starts(self.get(first).invoked.order)
        };
        let end =
            starts.map_or(SearchOutcome::Exhausted, |starts| self.run(&starts, MAX_CONFIGURATIONS));
        self.cut_short |= matches!(end, SearchOutcome::Exhausted);
        matches!(end, SearchOutcome::DeadEnd)
    }

    /// Returns `true` if the pending operations in `open` cannot be linearized together with the completed operations,
    /// no matter what the other pending operations did. Returns `false` if the budget runs out.
    pub(super) fn conflicts_with_completed(&mut self, open: &[u32]) -> bool {
        let excused = |position: &u32| self.open.contains(position) && !open.contains(position);
        self.buffers.plan.build::<M>(self.events, self.operations, |position, operation| {
            match InclusionRequirement::of(position, operation) {
                InclusionRequirement::Required if !excused(&position) => {
                    InclusionRequirement::Required
                }
                InclusionRequirement::Required if M::is_read(&operation.request) => {
                    InclusionRequirement::Absent
                }
                InclusionRequirement::Required => InclusionRequirement::Optional,
                role => role,
            }
        });
        matches!(self.run(&[self.start()], u64::MAX), SearchOutcome::DeadEnd)
    }

    fn run(
        &mut self,
        starts: &[StartConfiguration<M::State>],
        configurations: u64,
    ) -> SearchOutcome {
        let mut end = SearchOutcome::Exhausted;
        for configurations in [STALL_LIMIT, configurations] {
            let SearchBuffers { plan, search, .. } = &mut *self.buffers;
            let (steps, should_continue) = (self.effort, self.should_continue);
            let limit =
                SearchLimits { configurations, steps, stall_limit: u64::MAX, should_continue };
            let before = search.steps();
            let problem = SearchInput::<M>::new(plan, self.operations);
            end = search.run(&problem, starts.iter().cloned(), limit);
            let steps = search.steps() - before;
            self.spend(steps);
            if !matches!(end, SearchOutcome::Exhausted) || self.effort == 0 {
                break;
            }
            let plan = &mut self.buffers.plan;
            twins::find::<M>(plan, self.operations, &M::initial(self.key));
        }
        end
    }

    fn spend(&mut self, steps: u64) {
        self.effort = self.effort.saturating_sub(steps);
        self.buffers.steps += steps;
    }

    /// Returns the events from the invocation of `first` onwards. Earlier operations can still take effect if they are
    /// pending or their outcome is unknown, so their invocation events are added at the front.
    fn events_from(&self, first: u32) -> Vec<Event> {
        let begins = self.get(first).invoked.order;
        let moment = |event: &Event| match *event {
            Event::Invoked(operation) => self.get(operation).invoked.order,
            Event::Returned(operation) => returned(self.get(operation)),
        };
        let later = &self.events[self.events.partition_point(|event| moment(event) < begins)..];
        let returns = later.iter().filter_map(|event| match *event {
            Event::Returned(operation) => Some(operation),
            Event::Invoked(_) => None,
        });
        let others = self.open.iter().chain(&self.unknown).copied();
        let mut earlier: Vec<u32> = returns.chain(others).filter(|&it| it < first).collect();
        earlier.sort_unstable();
        earlier.into_iter().map(Event::Invoked).chain(later.iter().copied()).collect()
    }

    /// Returns whether the first operation in `window` is a blind write that returns before any other operation in the
    /// window is invoked. If so, it does not matter which state the window starts in.
    fn starts_with_blind_write(&self, window: &[u32]) -> bool {
        let first = self.get(window[0]);
        let is_later = |&other: &u32| returned(first) < self.get(other).invoked.order;
        M::overwrites(&first.request) && window[1..].iter().all(is_later)
    }

    fn distinct_writes(&self) -> Vec<u32> {
        let mut kinds = Vec::<u32>::new();
        for &operation in &self.returned {
            let request = &self.get(operation).request;
            let is_asked = |&other: &u32| self.get(other).request == *request;
            if !M::is_read(request)
                && (kinds.len() > MAX_START_STATES || !kinds.iter().any(is_asked))
            {
                kinds.push(operation);
            }
        }
        kinds
    }

    fn start(&self) -> StartConfiguration<M::State> {
        StartConfiguration { state: M::initial(self.key), used: Vec::new() }
    }

    /// Returns every state that the object could be in at the start of a window, or `None` if there are too many. Each
    /// state comes with the optional operations that were used to reach it, and is omitted if it was already reached
    /// using only a subset of those operations.
    fn starts(&mut self, begins: u64) -> Option<Vec<StartConfiguration<M::State>>> {
        if self.writes.is_empty() {
            self.writes = self.distinct_writes();
        }
        let is_past = |&operation: &u32| returned(self.get(operation)) < begins;
        let past = &self.writes[..self.writes.partition_point(is_past)];
        let optional_ops = self.buffers.plan.optional();
        let early = optional_ops
            .partition_point(|optional_op| self.get(optional_op.operation).invoked.order < begins);
        let mut used = vec![0; self.buffers.plan.optional_words()];
        let mut starts = VisitedConfigurations::default();
        starts.clear(0, used.len());
        starts.insert(0, &used, M::initial(self.key));
        let mut next = 0;
        while next < starts.len() {
            used.copy_from_slice(starts.bits(to_u32(next)));
            let state = starts.get(to_u32(next)).1.clone();
            let waits = |optional_op: usize| {
                let duplicate_of = optional_ops[optional_op].duplicate_of;
                contains_bit(&used, optional_op)
                    || duplicate_of
                        .is_some_and(|duplicate_of| !contains_bit(&used, duplicate_of as usize))
            };
            let once = (0..early).filter(|&optional_op| !waits(optional_op));
            let once =
                once.map(|optional_op| (optional_ops[optional_op].operation, Some(optional_op)));
            let often = past.iter().map(|&operation| (operation, None));
            for (operation, spends) in often.chain(once) {
                let request = &self.operations[operation as usize].request;
                // A blind write always produces the same state, so it only needs to be applied to the initial state.
                if next > 0 && M::overwrites(request) {
                    continue;
                }
                self.effort = self.effort.checked_sub(1)?;
                self.buffers.steps += 1;
                let (after, _) = M::apply(&state, request);
                if after == state {
                    continue;
                }
                let mut used = used.clone();
                if let Some(optional_op) = spends {
                    set(&mut used, optional_op);
                }
                starts.insert(0, &used, after);
                if starts.len() > MAX_START_STATES {
                    return None;
                }
            }
            next += 1;
        }
        let start = |start| StartConfiguration {
            state: starts.get(start).1.clone(),
            used: starts.bits(start).to_vec(),
        };
        Some((0..to_u32(starts.len())).map(start).collect())
    }
}

/// Returns the position of an operation's return among the history's events, or `u64::MAX` if it never returned.
fn returned<O, R>(operation: &Operation<O, R>) -> u64 {
    operation.ended.map_or(u64::MAX, |moment| moment.order)
}

/// The maximum number of configurations to visit when testing one subset of the operations.
const MAX_CONFIGURATIONS: u64 = 20_000;

/// The maximum number of start states to try. A limit is needed because, in a model such as a counter or a list, every
/// subset of the earlier operations can produce a different state.
const MAX_START_STATES: usize = 512;
