//! Searches the state space breadth first, so that the first violation found is reached in as few steps as possible.
//!
//! A global state is stored as a short list of integers. The list holds the remaining budget, followed by the IDs of
//! each invariant's state, each node's local state and each message in flight. The state's hash is a sum with one term
//! for each of these items. The hash after a step can therefore be computed incrementally, and the resulting state only
//! has to be built if its hash has not been seen before.
//!
//! The states at each depth are expanded in fixed-size rounds. In a round, the threads look up each state's steps in
//! the cache and collect the misses. The missing entries are then computed in sorted order, and the affected states are
//! expanded again. This makes the result independent of the number of threads.

use std::ops::{ControlFlow, Range};

use super::budget::{StateSpaceBounds, spend};
use super::counterexample::CounterexampleBuilder;
use super::limits::SearchLimits;
use super::links::LinkOrder;
use super::memo::{CacheMiss, CheckResult, NO_ENVELOPE, StepCache, StepOutcome, number};
use super::pool::WorkerPool;
use super::report::{ExplorationError, SearchProgress, SearchReport, SearchResult, StopReason};
use super::stepper::DynStepExecutor;
use super::symmetry::PermutationHashes;
use super::table::{HashSetShard, SHARDS};
use crate::values::integer_map::mix;

/// A step from one global state to another.
#[derive(Clone, Copy, Debug)]
pub(super) struct Transition {
    /// The ID of the message that the node receives in this step, or `NOTHING` if the step has a different input.
    taken: u32,
    /// The index of the step's outcome in `StepCache::outcomes`.
    pub(super) outcome: u32,
    /// The node that takes the step.
    node: u16,
    /// Whether a duplicate of the message stays in flight.
    pub(super) is_copied: bool,
}

/// The placeholder for a step that does not receive a message.
const NOTHING: u32 = u32::MAX;

impl Transition {
    /// Whether the received message is a duplicate.
    pub(super) const fn receives_duplicate(&self) -> bool {
        self.taken != NOTHING && self.taken & DUPLICATE != 0
    }
}

/// The bit that marks an in-flight message as a duplicate. A message is duplicated at most once.
const DUPLICATE: u32 = 1;

/// The indices that hold the remaining budget in an encoded state. The budget is followed by the invariants' states,
/// the nodes' states and the sorted in-flight messages.
const BUDGET: Range<usize> = 0..2;

/// The index that is passed to `hash_term` for every in-flight message. Using the same index for all of them makes the
/// hash independent of their order.
const IN_FLIGHT: usize = usize::MAX;

/// Returns the hash contribution of the value `number` at position `index` in a state.
#[inline]
const fn hash_term(index: usize, number: u32) -> u64 {
    mix((index as u64).wrapping_add(2) << 32 | number as u64)
}

fn budget_hash_term(left: u64) -> u64 {
    hash_term(0, left as u32).wrapping_add(hash_term(1, (left >> 32) as u32))
}

/// A batch of states, in the order in which they were found.
struct StateBatch {
    /// The ID of the first state.
    first: u32,
    words: Vec<u32>,
    ends: Vec<u32>,
}

impl StateBatch {
    fn state(&self, which: usize) -> &[u32] {
        let from = which.checked_sub(1).map_or(0, |before| self.ends[before]);
        &self.words[from as usize..self.ends[which] as usize]
    }
}

/// The work is divided into chunks of `STATES` states, and each round of the search processes `CHUNKS` chunks. Neither
/// number depends on the number of threads.
const STATES: usize = 1 << 10;
const CHUNKS: usize = 64;

/// A successor state that had not been visited when the current round of the search began.
#[derive(Clone, Copy)]
struct CandidateState {
    hash: u64,
    parent: u32,
    step: Transition,
    /// The number of symmetric states that this state represents.
    stands_for: u32,
}

/// The successor states, cache misses and violations found while expanding a batch of states.
#[derive(Default)]
struct ExpansionResult {
    fresh: Vec<CandidateState>,
    misses: Vec<CacheMiss>,
    /// States that must be expanded again once the missing cache entries have been computed.
    again: Vec<usize>,
    /// The first step that caused a violation, and the index of that violation.
    broken: Option<(CandidateState, u32)>,
    /// The indexes of the step outcomes that may reach coverage points that have not been recorded yet.
    new_coverage: Vec<u32>,
    transitions: u64,
    /// Scratch space for the states of the invariants after the current step.
    checker_states: Vec<u32>,
    /// Scratch space for the hashes of the global state after the current step.
    hashes: PermutationHashes,
    /// Scratch space for the global state after the current step, if links are ordered.
    successor: Vec<u32>,
}

/// The read-only data that is shared between threads.
struct SharedSearchData<'a> {
    memo: &'a StepCache,
    visited: &'a [HashSetShard],
    checker_states: Range<usize>,
    nodes: Range<usize>,
    namings: usize,
    never_started: u32,
    link_order: LinkOrder,
}

/// Computes the successors of one state.
struct StateExpander<'a> {
    view: &'a SharedSearchData<'a>,
    state: &'a [u32],
    number: u32,
    hash: u64,
    /// The state's hash under each permutation of the interchangeable nodes. These hashes do not cover the budget. The
    /// list is empty if no nodes are interchangeable.
    hashes: PermutationHashes,
    left: u64,
    expansion: &'a mut ExpansionResult,
    /// Whether a cache miss left the expansion incomplete.
    is_incomplete: bool,
}

impl SharedSearchData<'_> {
    fn hash(&self, state: &[u32]) -> u64 {
        let (fixed, in_flight) = state.split_at(self.nodes.end);
        let fixed = fixed.iter().enumerate().map(|(index, &number)| hash_term(index, number));
        let in_flight = in_flight.iter().map(|&number| hash_term(IN_FLIGHT, number));
        fixed.chain(in_flight).fold(0, u64::wrapping_add)
    }

    /// Returns a state's hash under each permutation of the interchangeable nodes. These hashes do not cover the
    /// budget.
    fn hashes(&self, state: &[u32]) -> PermutationHashes {
        let (mut hashes, parts) = (PermutationHashes::of_nothing(self.namings), &self.memo.parts);
        if !hashes.is_empty() {
            let all = [
                (&state[self.checker_states.clone()], &parts.checker_states),
                (&state[self.nodes.clone()], &parts.locals),
                (&state[self.nodes.end..], &parts.in_flight),
            ];
            for (numbers, parts) in all {
                numbers.iter().for_each(|&number| hashes.add(&parts[number as usize]));
            }
        }
        hashes
    }

    fn explore(&self, chunk: &StateBatch, states: Vec<usize>) -> ExpansionResult {
        let mut expansion = ExpansionResult::default();
        for which in states {
            let (known, state) = (expansion.fresh.len(), chunk.state(which));
            let transitions = expansion.transitions;
            let mut expander = StateExpander {
                view: self,
                state,
                number: chunk.first + which as u32,
                hash: self.hash(state),
                hashes: self.hashes(state),
                left: left(state),
                expansion: &mut expansion,
                is_incomplete: false,
            };
            expander.expand();
            if expander.is_incomplete {
                expansion.fresh.truncate(known);
                expansion.transitions = transitions;
                expansion.again.push(which);
            }
        }
        expansion
    }

    /// Appends to `words` the state that results from applying `step` to `state`.
    fn write(&self, state: &[u32], step: Transition, words: &mut Vec<u32>) {
        let outcome = &self.memo.outcomes[step.outcome as usize];
        let cost = outcome.spends + if step.is_copied { StateSpaceBounds::COPY } else { 0 };
        let left = spend(left(state), cost).expect("the budget was sufficient before");
        words.extend([left as u32, (left >> 32) as u32]);
        let checker_states = words.len()..words.len() + self.checker_states.len();
        words.extend_from_slice(&state[self.checker_states.start..self.nodes.end]);
        for &call in self.memo.calls(outcome) {
            for memory in &mut words[checker_states.clone()] {
                if let Some(CheckResult::Holds(next)) = self.memo.check_result(*memory, call) {
                    *memory = next;
                }
            }
        }
        words[checker_states.end + usize::from(step.node)] = outcome.local;
        let sent = self.memo.sent(outcome).iter().map(|envelope| envelope << 1);
        let duplicate = step.is_copied.then_some(step.taken | DUPLICATE);
        if self.link_order != LinkOrder::Any {
            let in_flight = &state[self.nodes.end..];
            return self.memo.write_queues(in_flight, step.taken, duplicate, sent, words);
        }
        let from = words.len();
        let mut taken = (step.taken != NOTHING).then_some(step.taken);
        let stays = state[self.nodes.end..].iter().copied();
        words.extend(stays.filter(|&other| taken.take_if(|taken| *taken == other).is_none()));
        words.extend(sent.chain(duplicate));
        words[from..].sort_unstable();
    }
}

fn left(state: &[u32]) -> u64 {
    u64::from(state[BUDGET.start]) | u64::from(state[BUDGET.start + 1]) << 32
}

impl StateExpander<'_> {
    /// Tries every step that is possible in the current state.
    ///
    /// If a node is down, the only step tried is starting that node. The search does not miss any behaviour because of
    /// this. Any other event could just as well happen after the node starts, and a message that the node would have
    /// missed while it was down can simply stay in flight. On a lossless ordered link, that message would block
    /// the later ones, so there a crashed node may stay down while messages arrive.
    fn expand(&mut self) {
        let nodes = &self.state[self.view.nodes.clone()];
        let SharedSearchData { memo, link_order, never_started, .. } = *self.view;
        if let Some(down) = nodes.iter().position(|&local| memo.is_down[local as usize])
            && (link_order != LinkOrder::Fifo || nodes.last() == Some(&never_started))
        {
            return self.moves(down, NOTHING);
        }
        (0..nodes.len()).for_each(|node| self.moves(node, NOTHING));
        if link_order == LinkOrder::Fifo {
            for queue in memo.queues(&self.state[self.view.nodes.end..]) {
                self.moves(memo.envelopes[queue[0] as usize >> 1].0 as usize, queue[0]);
            }
            return;
        }
        let mut last = NOTHING;
        for &taken in &self.state[self.view.nodes.end..] {
            if taken != last {
                last = taken;
                self.moves(self.view.memo.envelopes[taken as usize >> 1].0 as usize, taken);
            }
        }
    }

    fn moves(&mut self, node: usize, taken: u32) {
        let local = self.state[self.view.nodes.start + node];
        let envelope = if taken == NOTHING { NO_ENVELOPE } else { taken >> 1 };
        match self.view.memo.moves(local, envelope) {
            Some(outcomes) => {
                for outcome in outcomes {
                    let step = Transition { taken, outcome, node: node as u16, is_copied: false };
                    self.consider(local, step);
                }
            }
            None => self.record_miss(CacheMiss::Moves { local, envelope }),
        }
    }

    fn record_miss(&mut self, miss: CacheMiss) {
        self.is_incomplete = true;
        if self.expansion.misses.last() != Some(&miss) {
            self.expansion.misses.push(miss);
        }
    }

    /// Checks a step against the budget and the invariants, and records the resulting state.
    fn consider(&mut self, local: u32, step: Transition) {
        let memo = self.view.memo;
        let outcome = &memo.outcomes[step.outcome as usize];
        let Some(left) = spend(self.left, outcome.spends) else { return };
        if let Some(violation) = outcome.broken {
            return self.violate(step, violation);
        }
        let Some(remembered) = self.check(outcome, step) else { return };
        if outcome.has_new_coverage {
            self.expansion.new_coverage.push(step.outcome);
        }
        let sent = memo.sent(outcome);
        let unblocks_link = self.view.link_order == LinkOrder::Fifo && step.taken != NOTHING;
        if outcome.local == local && sent.is_empty() && remembered == 0 && !unblocks_link {
            // Skip a step that changes nothing, since it cannot make any new state reachable.
            return;
        }
        let index = self.view.nodes.start + usize::from(step.node);
        let mut hash = self.hash.wrapping_add(remembered);
        hash = hash
            .wrapping_add(hash_term(index, outcome.local))
            .wrapping_sub(hash_term(index, local));
        for &envelope in sent {
            hash = hash.wrapping_add(hash_term(IN_FLIGHT, envelope << 1));
        }
        if left != self.left {
            let change = budget_hash_term(left).wrapping_sub(budget_hash_term(self.left));
            hash = hash.wrapping_add(change);
        }
        if step.taken == NOTHING {
            return self.reach(hash, left, step);
        }
        hash = hash.wrapping_sub(hash_term(IN_FLIGHT, step.taken));
        self.reach(hash, left, step);
        let may_come_again =
            step.taken & DUPLICATE == 0 && memo.envelopes[step.taken as usize >> 1].1;
        if let Some(rest) = spend(left, StateSpaceBounds::COPY).filter(|_| may_come_again) {
            let change = budget_hash_term(rest).wrapping_sub(budget_hash_term(left));
            let twin = hash_term(IN_FLIGHT, step.taken | DUPLICATE);
            let hash = hash.wrapping_add(change).wrapping_add(twin);
            self.reach(hash, rest, Transition { is_copied: true, ..step });
        }
    }

    /// Checks the invariants against a step. If they all hold, returns the amount by which their updated states change
    /// the hash of the global state.
    fn check(&mut self, outcome: &StepOutcome, step: Transition) -> Option<u64> {
        let calls = self.view.memo.calls(outcome);
        if calls.is_empty() {
            self.expansion.checker_states.clear();
            return Some(0);
        }
        let before = &self.state[self.view.checker_states.clone()];
        let mut checker_states = std::mem::take(&mut self.expansion.checker_states);
        checker_states.clear();
        checker_states.extend_from_slice(before);
        let mut holds = true;
        for &call in calls {
            for memory in &mut checker_states {
                match self.view.memo.check_result(*memory, call) {
                    Some(CheckResult::Holds(next)) => *memory = next,
                    Some(CheckResult::Broken(violation)) => {
                        self.violate(step, violation);
                        holds = false;
                    }
                    None => {
                        self.record_miss(CacheMiss::Check { memory: *memory, call });
                        holds = false;
                    }
                }
            }
            if !holds {
                break;
            }
        }
        let mut change = 0_u64;
        for (index, (&now, &was)) in
            self.view.checker_states.clone().zip(checker_states.iter().zip(before))
        {
            if now != was {
                change =
                    change.wrapping_add(hash_term(index, now)).wrapping_sub(hash_term(index, was));
            }
        }
        self.expansion.checker_states = checker_states;
        holds.then_some(change)
    }

    fn violate(&mut self, step: Transition, violation: u32) {
        let candidate = CandidateState { hash: 0, parent: self.number, step, stands_for: 1 };
        self.expansion.broken.get_or_insert((candidate, violation));
    }

    #[inline]
    fn reach(&mut self, hash: u64, left: u64, step: Transition) {
        self.expansion.transitions += 1;
        let is_named = !self.hashes.is_empty() && self.have_all_been_up(step);
        let hash = match self.view.link_order {
            LinkOrder::Any if is_named => self.least_hash(left, step),
            LinkOrder::Any => hash,
            LinkOrder::Fifo | LinkOrder::LossyFifo => self.ordered_hash(step, is_named),
        };
        if !self.view.visited[HashSetShard::of(hash)].contains(hash) {
            let stands_for = if is_named { self.expansion.hashes.count_different() } else { 1 };
            self.expansion.fresh.push(CandidateState {
                hash,
                parent: self.number,
                step,
                stands_for,
            });
        }
    }

    /// Returns the hash of the state after `step` if links are ordered. A delivery moves every message on its link, so
    /// this hash cannot be computed incrementally.
    #[inline(never)]
    fn ordered_hash(&mut self, step: Transition, is_named: bool) -> u64 {
        let (view, ExpansionResult { hashes, successor, .. }) = (self.view, &mut *self.expansion);
        successor.clear();
        view.write(self.state, step, successor);
        if !is_named {
            let values = successor.iter().enumerate().map(|(index, &word)| hash_term(index, word));
            return values.fold(0, u64::wrapping_add);
        }
        let (fixed, in_flight) = successor.split_at(view.nodes.end);
        *hashes = view.hashes(fixed);
        for (position, &message) in view.memo.queues(in_flight).flat_map(|it| (0..).zip(it)) {
            hashes.add_at(position, &view.memo.parts.in_flight[message as usize]);
        }
        hashes.least().wrapping_add(budget_hash_term(left(successor)))
    }

    /// Returns whether every node will have started at least once after `step`. Symmetry reduction is not valid before
    /// that point, because the nodes start in a fixed order.
    fn have_all_been_up(&self, step: Transition) -> bool {
        let last = self.view.nodes.end - 1;
        let is_its = self.view.nodes.start + usize::from(step.node) == last;
        is_its || self.state[last] != self.view.never_started
    }

    /// Returns a canonical hash of the state after `step`, which is its smallest hash over all permutations of the
    /// interchangeable nodes.
    fn least_hash(&mut self, left: u64, step: Transition) -> u64 {
        let (memo, parts) = (self.view.memo, &self.view.memo.parts);
        let outcome = &memo.outcomes[step.outcome as usize];
        let ExpansionResult { hashes, checker_states, .. } = &mut *self.expansion;
        hashes.copy(&self.hashes);
        for (&now, &was) in checker_states.iter().zip(&self.state[self.view.checker_states.clone()])
        {
            if now != was {
                hashes.add(&parts.checker_states[now as usize]);
                hashes.remove(&parts.checker_states[was as usize]);
            }
        }
        let local = self.state[self.view.nodes.start + usize::from(step.node)];
        if outcome.local != local {
            hashes.add(&parts.locals[outcome.local as usize]);
            hashes.remove(&parts.locals[local as usize]);
        }
        for &envelope in memo.sent(outcome) {
            hashes.add(&parts.in_flight[(envelope << 1) as usize]);
        }
        if step.taken != NOTHING {
            hashes.remove(&parts.in_flight[step.taken as usize]);
        }
        if step.is_copied {
            hashes.add(&parts.in_flight[(step.taken | DUPLICATE) as usize]);
        }
        hashes.least().wrapping_add(budget_hash_term(left))
    }
}

/// A search in progress.
pub(super) struct Search {
    pub(super) steps: Box<dyn DynStepExecutor>,
    pub(super) link_order: LinkOrder,
    memo: StepCache,
    visited: Vec<HashSetShard>,
    /// For each state, its predecessor and the step that led to it.
    log: Vec<(u32, Transition)>,
    checker_states: Range<usize>,
    nodes: Range<usize>,
    /// The ID of the local state that the highest-numbered node is in before it starts for the first time.
    never_started: u32,
    found: SearchResult,
    /// The peak temporary memory that any round has used for candidate states, in bytes.
    candidates: usize,
}

impl Search {
    /// Creates a search. `namings` is the number of symmetric permutations of the nodes.
    pub(super) fn new(steps: Box<dyn DynStepExecutor>, namings: usize) -> Self {
        let visited = (0..SHARDS).map(|_| HashSetShard::new()).collect();
        let (memo, log) = (StepCache::default(), Vec::new());
        let found = SearchResult { stand_for: 1, namings, ..SearchResult::default() };
        let (checker_states, nodes, never_started, candidates) = (0..0, 0..0, 0, 0);
        Self {
            steps,
            link_order: LinkOrder::Any,
            memo,
            visited,
            log,
            checker_states,
            nodes,
            never_started,
            found,
            candidates,
        }
    }

    pub(super) fn run(
        mut self,
        budget: &StateSpaceBounds,
        limits: &SearchLimits,
        workers: &impl WorkerPool,
        mut watch: impl FnMut(&SearchProgress) -> ControlFlow<()>,
    ) -> Result<SearchReport, ExplorationError> {
        let mut frontier = vec![self.begin(budget)];
        while !frontier.is_empty() {
            if self.found.depth == limits.depth {
                return Ok(self.end(StopReason::TooDeep));
            }
            let mut next = Vec::new();
            for round in frontier.chunks(CHUNKS) {
                if let Some((last, violation)) = self.round(&frontier, round, workers, &mut next)? {
                    let route = self.route(last);
                    let mut builder = CounterexampleBuilder::new(self.link_order);
                    self.steps.replay(&route, &mut builder);
                    let (property, message) = self.steps.violation(violation);
                    let counterexample = builder.close(property, message);
                    self.found.depth += 1;
                    return Ok(self.end(StopReason::Violated(Box::new(counterexample))));
                }
                let progress = self.progress(&frontier, &next);
                let more = progress.memory.saturating_sub(self.found.memory);
                self.found.memory = self.found.memory.max(progress.memory);
                if watch(&progress).is_break() {
                    return Ok(self.end(StopReason::Stopped));
                }
                // Assume that memory use will grow as much in the next round as in this one.
                if progress.memory.saturating_add(more) > limits.memory {
                    return Ok(self.end(StopReason::OutOfMemory));
                }
            }
            frontier = next;
            self.found.depth += u32::from(!frontier.is_empty());
        }
        Ok(self.end(StopReason::Complete))
    }

    /// Creates the initial state, in which all nodes are down.
    fn begin(&mut self, budget: &StateSpaceBounds) -> StateBatch {
        let (checker_states, locals) = self.steps.begin(&mut self.memo);
        self.checker_states = BUDGET.end..BUDGET.end + checker_states.len();
        self.nodes = self.checker_states.end..self.checker_states.end + locals.len();
        self.never_started = *locals.last().expect("a cluster has at least one node");
        let left = budget.whole();
        let words =
            [&[left as u32, (left >> 32) as u32], &checker_states[..], &locals[..]].concat();
        let hash = self.view().hash(&words);
        self.visited[HashSetShard::of(hash)].insert(hash);
        self.log.push((0, Transition { taken: NOTHING, outcome: 0, node: 0, is_copied: false }));
        let ends = vec![number(words.len())];
        StateBatch { first: 0, words, ends }
    }

    fn view(&self) -> SharedSearchData<'_> {
        let (checker_states, nodes) = (self.checker_states.clone(), self.nodes.clone());
        let (memo, visited) = (&self.memo, &self.visited);
        let (namings, never_started) = (self.found.namings, self.never_started);
        SharedSearchData {
            memo,
            visited,
            checker_states,
            nodes,
            namings,
            never_started,
            link_order: self.link_order,
        }
    }

    /// Finds the successors of all states in a round. Returns the first violation, if any.
    fn round(
        &mut self,
        frontier: &[StateBatch],
        round: &[StateBatch],
        workers: &impl WorkerPool,
        next: &mut Vec<StateBatch>,
    ) -> Result<Option<(CandidateState, u32)>, ExplorationError> {
        let all = |chunk| (chunk, (0..chunk_len(chunk)).collect());
        let mut todo: Vec<(&StateBatch, Vec<usize>)> = round.iter().map(all).collect();
        while !todo.is_empty() {
            let chunks: Vec<&StateBatch> = todo.iter().map(|(chunk, _)| *chunk).collect();
            let view = self.view();
            let mut expansions = workers.share(todo, |(chunk, states)| view.explore(chunk, states));
            self.found.transitions += expansions.iter().map(|it| it.transitions).sum::<u64>();
            if let Some(broken) = expansions.iter().find_map(|expansion| expansion.broken) {
                return Ok(Some(broken));
            }
            self.fill_cache(&mut expansions)?;
            self.keep(frontier, &expansions, workers, next);
            let again = chunks.into_iter().zip(expansions).map(|(chunk, it)| (chunk, it.again));
            todo = again.filter(|(_, states)| !states.is_empty()).collect();
        }
        Ok(None)
    }

    /// Computes the missing cache entries. They are sorted first, so that the result does not depend on how the work
    /// was divided among threads.
    fn fill_cache(&mut self, expansions: &mut [ExpansionResult]) -> Result<(), ExplorationError> {
        let mut misses: Vec<CacheMiss> =
            expansions.iter_mut().flat_map(|it| std::mem::take(&mut it.misses)).collect();
        misses.sort_unstable();
        misses.dedup();
        for miss in misses {
            self.steps.answer(miss, &mut self.memo)?;
        }
        for outcome in expansions.iter().flat_map(|expansion| &expansion.new_coverage) {
            let outcome = &mut self.memo.outcomes[*outcome as usize];
            if std::mem::take(&mut outcome.has_new_coverage) {
                let outcome = outcome.clone();
                let calls = self.memo.calls(&outcome).iter();
                self.found.points.extend(calls.flat_map(|&call| self.steps.points(call)));
            }
        }
        Ok(())
    }

    /// Marks the new states as visited and adds them to the next frontier.
    fn keep(
        &mut self,
        frontier: &[StateBatch],
        expansions: &[ExpansionResult],
        workers: &impl WorkerPool,
        next: &mut Vec<StateBatch>,
    ) {
        let shards = self.visited.iter_mut().enumerate().collect();
        let new: Vec<Vec<CandidateState>> =
            workers.share(shards, |(index, shard): (usize, &mut HashSetShard)| {
                let fresh = expansions.iter().flat_map(|expansion| &expansion.fresh);
                let own = fresh.filter(|it| HashSetShard::of(it.hash) == index);
                own.filter(|it| shard.insert(it.hash)).copied().collect()
            });
        let fresh: usize = expansions.iter().map(|it| it.fresh.capacity()).sum();
        let new = new.concat();
        // Count the new candidates twice in the memory estimate, because `concat` briefly holds two copies of them.
        let candidates = (fresh + 2 * new.len()) * size_of::<CandidateState>();
        self.candidates = self.candidates.max(candidates);
        self.found.stand_for += new.iter().map(|it| u64::from(it.stands_for)).sum::<u64>();
        let mut first = number(self.log.len());
        self.log.extend(new.iter().map(|it| (it.parent, it.step)));
        let mut parts = Vec::new();
        for part in new.chunks(STATES) {
            parts.push((first, part));
            first += number(part.len());
        }
        let view = self.view();
        next.extend(workers.share(parts, |(first, part): (u32, &[CandidateState])| {
            let ends = Vec::with_capacity(part.len());
            let mut chunk = StateBatch { first, words: Vec::new(), ends };
            for candidate in part {
                let parent = candidate.parent;
                let home = frontier.partition_point(|chunk| chunk.first <= parent) - 1;
                let parent = frontier[home].state((parent - frontier[home].first) as usize);
                view.write(parent, candidate.step, &mut chunk.words);
                chunk.ends.push(number(chunk.words.len()));
            }
            chunk.words.shrink_to_fit();
            chunk
        }));
    }

    /// Returns the path from the initial state to `last`.
    fn route(&self, last: CandidateState) -> Vec<Transition> {
        let mut route = vec![last.step];
        let mut state = last.parent;
        while state > 0 {
            let (parent, step) = self.log[state as usize];
            route.push(step);
            state = parent;
        }
        route.reverse();
        route
    }

    fn progress(&self, frontier: &[StateBatch], next: &[StateBatch]) -> SearchProgress {
        let states = |chunks: &[StateBatch]| chunks.iter().map(chunk_len).sum::<usize>() as u64;
        let chunks = frontier.iter().chain(next);
        let kept: usize = chunks.map(|chunk| 4 * (chunk.words.len() + chunk.ends.len())).sum();
        let visited: usize = self.visited.iter().map(HashSetShard::size_soon).sum();
        let log = self.log.len() * size_of::<(u32, Transition)>();
        SearchProgress {
            states: self.log.len() as u64,
            depth: self.found.depth,
            frontier: states(next),
            memory: (kept + visited + log + self.memo.size() + self.candidates) as u64,
        }
    }

    fn end(mut self, ending: StopReason) -> SearchReport {
        self.found.states = self.log.len() as u64;
        self.found.ending = ending;
        self.steps.report(self.found)
    }
}

fn chunk_len(chunk: &StateBatch) -> usize {
    chunk.ends.len()
}
