//! Caches the outcomes of the steps that individual nodes take. All values in the cache are interned as integer IDs.
//!
//! Each node has relatively few distinct local states, and they recur in many global states. Each handler is therefore
//! called only once per local state and input, and the search then looks up the cached result. These calls are made on
//! a single thread, which owns the protocol's states and messages. The cache itself holds only integers, so any number
//! of threads can read it.

use std::ops::Range;

use crate::values::integer_map::IntegerMap;

/// A missing cache entry that must be computed before the search can continue.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum CacheMiss {
    /// The outcomes when a node in state `local` receives `envelope`, or takes a step without a message.
    Moves { local: u32, envelope: u32 },
    /// The result of checking an invariant against the handler call `call`, when the invariant's own state is `memory`.
    Check { memory: u32, call: u32 },
}

/// The placeholder envelope ID for a step that does not receive a message.
pub(super) const NO_ENVELOPE: u32 = u32::MAX;

/// One possible result of a node handling an input. There can be several, because of random choices and crashes.
#[derive(Clone, Debug)]
pub(super) struct StepOutcome {
    /// The ID of the node's local state after the step.
    pub(super) local: u32,
    pub(super) sent: Range<u32>,
    pub(super) calls: Range<u32>,
    /// The amount that the step deducts from the [budget](super::StateSpaceBounds).
    pub(super) spends: u64,
    /// The index of the violation that was recorded if a handler panicked during the step.
    pub(super) broken: Option<u32>,
    /// Whether the step may reach coverage points that have not been recorded yet.
    pub(super) has_new_coverage: bool,
}

/// The verdict of an invariant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum CheckResult {
    /// The invariant holds. Contains the ID of its new state.
    Holds(u32),
    /// The invariant is violated. Contains the index of the violation.
    Broken(u32),
}

/// Each interned value's contribution to the hashes of a global state, indexed by ID.
#[derive(Default)]
pub(super) struct HashContributions {
    pub(super) checker_states: Vec<Box<[u64]>>,
    pub(super) locals: Vec<Box<[u64]>>,
    /// The hash contributions of in-flight messages. Each message has two entries: one for the original, and one for a
    /// duplicate created by the network.
    pub(super) in_flight: Vec<Box<[u64]>>,
}

/// The bit that is set in a cached check result if the result is the index of a violation rather than the ID of an
/// invariant's state.
const BROKEN: u32 = 1 << 31;

/// The cached outcomes of steps and invariant checks.
#[derive(Default)]
pub(super) struct StepCache {
    /// For each local state, whether the node is down.
    pub(super) is_down: Vec<bool>,
    /// For each message, its receiver, and whether the network may duplicate it.
    pub(super) envelopes: Vec<(u32, bool)>,
    /// For each message, a hash of its sender and receiver.
    pub(super) links: Vec<u64>,
    pub(super) outcomes: Vec<StepOutcome>,
    /// Each value's contribution to the [hashes](super::symmetry::PermutationHashes) of a global state.
    pub(super) parts: HashContributions,
    sent: Vec<u32>,
    calls: Vec<u32>,
    moves: IntegerMap,
    answers: Vec<Range<u32>>,
    check_results: IntegerMap,
}

impl StepCache {
    /// Returns the memory used, in bytes.
    pub(super) fn size(&self) -> usize {
        let HashContributions { checker_states, locals, in_flight } = &self.parts;
        let parts = checker_states.iter().chain(locals).chain(in_flight);
        let parts: usize = parts.map(|part| size_of_val(part) + size_of_val(&**part)).sum();
        let numbers = (self.sent.len() + self.calls.len()) * size_of::<u32>();
        let outcomes = self.outcomes.len() * size_of::<StepOutcome>();
        let answers = self.answers.len() * size_of::<Range<u32>>();
        parts + numbers + outcomes + answers + self.moves.size() + self.check_results.size()
    }

    /// Returns the indexes of a step's outcomes, if they are cached.
    #[inline]
    pub(super) fn moves(&self, local: u32, envelope: u32) -> Option<Range<u32>> {
        let answer = self.moves.get(pair(local, envelope))?;
        Some(self.answers[answer as usize].clone())
    }

    #[inline]
    pub(super) fn check_result(&self, memory: u32, call: u32) -> Option<CheckResult> {
        let check_result = self.check_results.get(pair(memory, call))?;
        let is_broken = check_result & BROKEN != 0;
        Some(if is_broken {
            CheckResult::Broken(check_result ^ BROKEN)
        } else {
            CheckResult::Holds(check_result)
        })
    }

    /// Returns the IDs of the messages sent in this outcome.
    #[inline]
    pub(super) fn sent(&self, outcome: &StepOutcome) -> &[u32] {
        &self.sent[outcome.sent.start as usize..outcome.sent.end as usize]
    }

    /// Returns the IDs of the handler calls that the invariants must observe.
    #[inline]
    pub(super) fn calls(&self, outcome: &StepOutcome) -> &[u32] {
        &self.calls[outcome.calls.start as usize..outcome.calls.end as usize]
    }

    /// Adds a possible outcome to the cache entry that is being built. Call `store_moves` to finish the entry.
    pub(super) fn add(&mut self, sent: &[u32], calls: &[u32], outcome: StepOutcome) {
        let (sent, calls) = (append(&mut self.sent, sent), append(&mut self.calls, calls));
        self.outcomes.push(StepOutcome { sent, calls, ..outcome });
    }

    /// Finishes the cache entry for the step identified by `local` and `envelope`. The entry consists of all outcomes
    /// added since this method was last called.
    pub(super) fn store_moves(&mut self, local: u32, envelope: u32) {
        let from = self.answers.last().map_or(0, |last| last.end);
        let answer = number(self.answers.len());
        self.answers.push(from..number(self.outcomes.len()));
        self.moves.insert(pair(local, envelope), answer);
    }

    pub(super) fn store_check(&mut self, memory: u32, call: u32, check_result: CheckResult) {
        let check_result = match check_result {
            CheckResult::Holds(memory) => memory,
            CheckResult::Broken(violation) => violation | BROKEN,
        };
        self.check_results.insert(pair(memory, call), check_result);
    }
}

impl StepOutcome {
    pub(super) const fn new(local: u32, spends: u64) -> Self {
        Self { local, sent: 0..0, calls: 0..0, spends, broken: None, has_new_coverage: false }
    }
}

const fn pair(one: u32, other: u32) -> u64 {
    (one as u64) << 32 | other as u64
}

fn append(all: &mut Vec<u32>, more: &[u32]) -> Range<u32> {
    let from = number(all.len());
    all.extend_from_slice(more);
    from..number(all.len())
}

/// Converts an index to an ID, which must be below 2³¹.
pub(super) fn number(count: usize) -> u32 {
    u32::try_from(count).ok().filter(|count| count & BROKEN == 0).expect("fewer than 2³¹ IDs")
}
