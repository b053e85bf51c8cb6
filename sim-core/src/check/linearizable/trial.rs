//! Tests whether some operations of a violated history fit in no order, even if all others of the
//! key are excused.
//!
//! Removing a write from a history proves nothing, because the reads that saw it then look wrong.
//! So operations are not removed but *excused*. A *window* is a set of operations. Every other
//! operation of the key is excused:
//!
//! * The window may begin in any state that the operations invoked before its first can produce
//!   from the initial one. Operations that had returned by then may be applied any number of times
//!   and in any order, the others at most once.
//! * The others that were not applied, and all operations invoked later, may take effect at any
//!   time from their invocation on, with any result, or never, as if their outcome were unknown.
//!
//! All this is evaluated at the moment at which the search got stuck, which is the return of the last operation that
//! matters. Operations invoked later are ignored. An operation of the window that had not returned by then need not
//! have taken effect, but if it did, it returned its result.
//!
//! A window is *contradictory* if no order exists even so. Excusing an operation only adds possible
//! orders. So a contradictory window proves that the history is violated, whatever else it
//! contains.
//!
//! All operations together are contradictory, and a contradictory window with one more operation
//! usually is too. There are exceptions: if the larger window begins earlier, a write that had
//! returned before the smaller one may be open, and explain a later read.

use std::hash::Hash;

use super::Model;
use super::bits::{has, set};
use super::memo::Memo;
use super::partition::Event;
use super::plan::{Plan, Role, small};
use super::problem::Problem;
use super::search::{EASY, Limit, Search, SearchOutcome, ShouldContinue, Start};
use super::twins;
use crate::observe::history::{Operation, Outcome};

/// Buffers that are reused from one trial to the next.
pub(super) struct Buffers<S> {
    plan: Plan,
    search: Search<S>,
    /// The number of times that all trials so far applied an operation to a state.
    pub(super) steps: u64,
}

impl<S: Clone + Eq + Hash> Default for Buffers<S> {
    fn default() -> Self {
        Self { plan: Plan::default(), search: Search::default(), steps: 0 }
    }
}

/// Tests candidate windows until its budget of steps runs out.
pub(super) struct WindowTester<'a, M: Model> {
    key: &'a M::Key,
    /// The events up to the moment at which the search was stuck.
    events: &'a [Event],
    operations: &'a [Operation<M::Operation, M::Result>],
    buffers: &'a mut Buffers<M::State>,
    goes_on: ShouldContinue<'a>,
    /// The operations that returned by then, in order of return.
    returned: Vec<u32>,
    /// The operations that returned later, in order of invocation.
    open: Vec<u32>,
    /// The operations of unknown outcome, in order of invocation.
    unknown: Vec<u32>,
    /// The writes that returned, without duplicates, once they are needed. If there are many
    /// different ones, duplicates may remain.
    writes: Vec<u32>,
    /// The number of times that operations may still be applied to states.
    effort: u64,
    /// Whether any test was abandoned for lack of budget.
    cut_short: bool,
}

impl<'a, M: Model> WindowTester<'a, M> {
    /// Prepares to test windows of one key's history, in which `due` could not be linearized.
    pub(super) fn new(
        key: &'a M::Key,
        events: &'a [Event],
        operations: &'a [Operation<M::Operation, M::Result>],
        due: u32,
        buffers: &'a mut Buffers<M::State>,
        goes_on: ShouldContinue<'a>,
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
            goes_on,
            returned,
            open,
            unknown,
            writes: Vec::new(),
            effort: 0,
            cut_short: false,
        }
    }

    /// The operations that returned by the moment at which the search was stuck, in order of
    /// return.
    pub(super) fn returned(&self) -> &[u32] {
        &self.returned
    }

    /// The operations that returned later, in order of invocation.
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

    /// Whether any test was abandoned, in which case a smaller window may have been missed.
    pub(super) fn is_cut_short(&self) -> bool {
        self.cut_short
    }

    /// Sets the remaining budget of steps.
    pub(super) fn set_effort(&mut self, effort: u64) {
        self.effort = effort;
    }

    /// Whether a window is certainly contradictory. Also `false` if the test takes too much effort.
    pub(super) fn is_contradictory(&mut self, window: &[u32]) -> bool {
        let mut required = window.to_vec();
        required.sort_unstable();
        let Some(&first) = required.first() else { return false };
        let events = self.events_from(first);
        self.buffers.plan.build::<M>(
            &events,
            self.operations,
            |position, operation| match Role::of(position, operation) {
                Role::Required if required.binary_search(&position).is_ok() => Role::Required,
                Role::Required if M::is_read(&operation.asked) => Role::Absent,
                Role::Required => Role::Optional,
                role => role,
            },
        );
        let starts = if self.hides_the_past(&required) {
            Some(vec![self.start()])
        } else {
            self.starts(self.get(first).invoked.order)
        };
        let end =
            starts.map_or(SearchOutcome::Exhausted, |starts| self.run(&starts, CONFIGURATIONS));
        self.cut_short |= matches!(end, SearchOutcome::Exhausted);
        matches!(end, SearchOutcome::DeadEnd)
    }

    /// Whether no order exists if only operations that had not returned by then are excused, except
    /// for `open`. Also `false` if the test takes too much effort.
    pub(super) fn contradicts_the_past(&mut self, open: &[u32]) -> bool {
        let excused = |position: &u32| self.open.contains(position) && !open.contains(position);
        self.buffers.plan.build::<M>(self.events, self.operations, |position, operation| {
            match Role::of(position, operation) {
                Role::Required if !excused(&position) => Role::Required,
                Role::Required if M::is_read(&operation.asked) => Role::Absent,
                Role::Required => Role::Optional,
                role => role,
            }
        });
        matches!(self.run(&[self.start()], u64::MAX), SearchOutcome::DeadEnd)
    }

    fn run(&mut self, starts: &[Start<M::State>], configurations: u64) -> SearchOutcome {
        let mut end = SearchOutcome::Exhausted;
        for configurations in [EASY, configurations] {
            let Buffers { plan, search, .. } = &mut *self.buffers;
            let (steps, goes_on) = (self.effort, self.goes_on);
            let limit = Limit { configurations, steps, patience: u64::MAX, goes_on };
            let before = search.steps();
            let problem = Problem::<M>::new(plan, self.operations);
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

    /// All events from the invocation of an operation on, preceded by the invocations of earlier
    /// operations that may still take effect: those that had not returned, and those of unknown
    /// outcome.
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

    /// Whether the state in which a window begins does not matter: its first operation overwrites
    /// it, and returns before the others are invoked.
    fn hides_the_past(&self, window: &[u32]) -> bool {
        let first = self.get(window[0]);
        let is_later = |&other: &u32| returned(first) < self.get(other).invoked.order;
        M::overwrites(&first.asked) && window[1..].iter().all(is_later)
    }

    fn kinds_of_writes(&self) -> Vec<u32> {
        let mut kinds = Vec::<u32>::new();
        for &operation in &self.returned {
            let asked = &self.get(operation).asked;
            let is_asked = |&other: &u32| self.get(other).asked == *asked;
            if !M::is_read(asked) && (kinds.len() > STARTS || !kinds.iter().any(is_asked)) {
                kinds.push(operation);
            }
        }
        kinds
    }

    fn start(&self) -> Start<M::State> {
        Start { state: M::initial(self.key), spent: Vec::new() }
    }

    /// All states in which a window may begin, or `None` if there are too many. Of two starts with
    /// one state, the one that spent fewer operations is enough.
    fn starts(&mut self, begins: u64) -> Option<Vec<Start<M::State>>> {
        if self.writes.is_empty() {
            self.writes = self.kinds_of_writes();
        }
        let is_past = |&operation: &u32| returned(self.get(operation)) < begins;
        let past = &self.writes[..self.writes.partition_point(is_past)];
        let spares = self.buffers.plan.optional();
        let early =
            spares.partition_point(|spare| self.get(spare.operation).invoked.order < begins);
        let mut spent = vec![0; self.buffers.plan.optional_words()];
        let mut starts = Memo::default();
        starts.clear(0, spent.len());
        starts.insert(0, &spent, M::initial(self.key));
        let mut next = 0;
        while next < starts.len() {
            spent.copy_from_slice(starts.bits(small(next)));
            let state = starts.get(small(next)).1.clone();
            let waits = |spare: usize| {
                let twin = spares[spare].twin;
                has(&spent, spare) || twin.is_some_and(|twin| !has(&spent, twin as usize))
            };
            let once = (0..early).filter(|&spare| !waits(spare));
            let once = once.map(|spare| (spares[spare].operation, Some(spare)));
            let often = past.iter().map(|&operation| (operation, None));
            for (operation, spends) in often.chain(once) {
                let asked = &self.operations[operation as usize].asked;
                // An overwriting operation gives the same state as when applied to the first one.
                if next > 0 && M::overwrites(asked) {
                    continue;
                }
                self.effort = self.effort.checked_sub(1)?;
                self.buffers.steps += 1;
                let (after, _) = M::apply(&state, asked);
                if after == state {
                    continue;
                }
                let mut spent = spent.clone();
                if let Some(spare) = spends {
                    set(&mut spent, spare);
                }
                starts.insert(0, &spent, after);
                if starts.len() > STARTS {
                    return None;
                }
            }
            next += 1;
        }
        let start = |start| Start {
            state: starts.get(start).1.clone(),
            spent: starts.bits(start).to_vec(),
        };
        Some((0..small(starts.len())).map(start).collect())
    }
}

/// When an operation returned; later than all events if it did not.
fn returned<O, R>(operation: &Operation<O, R>) -> u64 {
    operation.ended.map_or(u64::MAX, |moment| moment.order)
}

/// The largest number of configurations in one trial.
const CONFIGURATIONS: u64 = 20_000;

/// The largest number of start states of a window. Models that never forget (a counter, a list)
/// have a different state for every subset of their past.
const STARTS: usize = 512;
