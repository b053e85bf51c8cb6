//! Searches for a serial order of transactions that is consistent with every read, without first working out which
//! write each read observed.
//!
//! This search does not require written values to be unique. It applies one transaction at a time, and remembers each
//! state that it visits: the set of applied transactions and the values of the objects. A read-only transaction is
//! applied as soon as its reads match the current values, because applying it early never rules out a valid order.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::budget::WorkBudget;
use super::reads::CandidateWriters;
use super::{CommitStatus, Finding, RequiredOrder, Transaction, Verdict};
use crate::minimal;

/// Searches for a serial order of transactions on registers.
pub(super) fn search(
    transactions: &[Transaction],
    sources: &CandidateWriters<'_>,
    required_order: RequiredOrder,
    mut effort: WorkBudget<'_>,
) -> Verdict {
    let mut left = effort.at_most(PROOF_STEPS);
    let all = vec![true; transactions.len()];
    match SerialOrderSearch::new(transactions, sources, required_order, &all).exists(&mut effort) {
        Some(true) => Verdict::Holds,
        None => Verdict::Exhausted,
        Some(false) => {
            let indexes: Vec<u32> = (0..).zip(transactions).map(|(index, _)| index).collect();
            let among = minimal::part(&indexes, |part| {
                if left.spend(indexes.len() as u64).is_none() {
                    return false;
                }
                let mut among = vec![false; indexes.len()];
                part.iter().for_each(|&index| among[index as usize] = true);
                SerialOrderSearch::new(transactions, sources, required_order, &among)
                    .exists(&mut left)
                    == Some(false)
            });
            Verdict::Violated(Finding::of_no_order(among))
        }
    }
}

/// The maximum number of search steps to spend on minimising a counterexample. This many steps take a few seconds.
const PROOF_STEPS: u64 = 1 << 24;

/// A transaction's reads and final writes, as (object index, value) pairs.
#[derive(Clone, Default)]
struct TransactionAccesses {
    reads: Vec<(usize, Option<u32>)>,
    writes: Vec<(usize, u32)>,
    invoked: u64,
    /// The earliest return time among this transaction and the transactions that follow it in its sequence (see
    /// `SerialOrderSearch::sequences`).
    returned: u64,
}

/// A depth-first search for a serial order in which every read returns the current value.
struct SerialOrderSearch {
    steps: Vec<TransactionAccesses>,
    /// The committed transactions, grouped into sequences that must each be applied in order.
    sequences: Vec<Vec<usize>>,
    /// The transactions whose outcome is unknown, which the search may apply or skip. Each entry is (transaction,
    /// sequence, position), where the transaction can only be applied once that sequence has reached that position.
    optional: Vec<(usize, usize, usize)>,
    keeps_time: bool,
    /// The initial value of each object.
    initial: Vec<Option<u32>>,
}

/// A state of the search. It holds the current position in each sequence of committed transactions, which of the
/// transactions with unknown outcomes have been applied, and the value of each object.
type SearchState = (Vec<usize>, Vec<bool>, Vec<Option<u32>>);

impl SerialOrderSearch {
    /// Prepares a search over a subset of the transactions. A read is only checked if all its possible writers are in
    /// the subset.
    fn new(
        transactions: &[Transaction],
        sources: &CandidateWriters<'_>,
        required_order: RequiredOrder,
        among: &[bool],
    ) -> Self {
        let mut objects: BTreeMap<u32, usize> = BTreeMap::new();
        let mut initial = Vec::new();
        let mut index = |object: u32| {
            *objects.entry(object).or_insert_with(|| {
                initial.push(sources.initial(object));
                initial.len() - 1
            })
        };
        let is_among = |transaction: u32| among[transaction as usize];
        let mut steps: Vec<TransactionAccesses> = transactions
            .iter()
            .map(|&Transaction { invoked, returned, .. }| TransactionAccesses {
                invoked,
                returned,
                ..TransactionAccesses::default()
            })
            .collect();
        for (number, read) in sources.reads() {
            if is_among(read.transaction) && sources.writers(number).all(is_among) {
                steps[read.transaction as usize].reads.push((index(read.object), read.value));
            }
        }
        for write in sources.writes().filter(|write| is_among(write.transaction)) {
            steps[write.transaction as usize].writes.push((index(write.object), write.value));
        }
        let mut sequences: Vec<Vec<usize>> = Vec::new();
        let mut optional = Vec::new();
        let mut sessions: BTreeMap<u32, usize> = BTreeMap::new();
        for (number, transaction) in (0..).zip(transactions).filter(|(number, _)| is_among(*number))
        {
            let sequence = match required_order {
                RequiredOrder::Nothing => sequences.len(),
                _ => *sessions.entry(transaction.session).or_insert(sequences.len()),
            };
            if sequence == sequences.len() {
                sequences.push(Vec::new());
            }
            match transaction.status {
                CommitStatus::Committed => sequences[sequence].push(number as usize),
                CommitStatus::Unknown => {
                    optional.push((number as usize, sequence, sequences[sequence].len()))
                }
                CommitStatus::Undone => {}
            }
        }
        for sequence in &sequences {
            let mut earliest = u64::MAX;
            for &number in sequence.iter().rev() {
                earliest = earliest.min(steps[number].returned);
                steps[number].returned = earliest;
            }
        }
        Self {
            steps,
            sequences,
            optional,
            keeps_time: required_order == RequiredOrder::Time,
            initial,
        }
    }

    /// Returns whether a valid order exists, or `None` if the budget runs out.
    fn exists(&self, effort: &mut WorkBudget<'_>) -> Option<bool> {
        let begins: SearchState =
            (vec![0; self.sequences.len()], vec![false; self.optional.len()], self.initial.clone());
        let mut seen: BTreeSet<SearchState> = BTreeSet::new();
        let mut left = vec![begins];
        while let Some(mut state) = left.pop() {
            effort.spend(1 + (self.sequences.len() + self.optional.len()) as u64)?;
            while self.apply_read_only(&mut state) {
                effort.spend(self.sequences.len() as u64)?;
            }
            if state.0.iter().zip(&self.sequences).all(|(next, sequence)| *next == sequence.len()) {
                return Some(true);
            }
            if !seen.insert(state.clone()) {
                continue;
            }
            let earliest = self.earliest(&state);
            let applied = |step: &TransactionAccesses| {
                let mut after = state.clone();
                step.writes.iter().for_each(|&(object, value)| after.2[object] = Some(value));
                after
            };
            let mut successors = Vec::new();
            for sequence in 0..self.sequences.len() {
                if let Some(step) = self.next(&state, sequence, earliest) {
                    let mut after = applied(step);
                    after.0[sequence] += 1;
                    successors.push((step.returned, after));
                }
            }
            let available = self.available(&state, earliest);
            let needed = self.needed_values(&state, &available);
            let mut tried = Vec::new();
            for (index, step) in available {
                // A single write can always be postponed until just before its first reader.
                let needed_at = match step.writes[..] {
                    [(object, value)] => needed.get(&(object, Some(value))).copied(),
                    _ => Some(u64::MAX),
                };
                // Optional transactions with the same condition and writes are interchangeable.
                if let Some(needed_at) = needed_at
                    && step.reads.iter().all(|&(object, value)| state.2[object] == value)
                    && !tried.contains(&(&step.reads, &step.writes))
                {
                    tried.push((&step.reads, &step.writes));
                    let mut after = applied(step);
                    after.1[index] = true;
                    successors.push((needed_at, after));
                }
            }
            // A valid order is usually close to real time, so put the earliest transaction on top of the stack.
            successors.sort_by_key(|(time, _)| Reverse(*time));
            left.extend(successors.into_iter().map(|(_, after)| after));
        }
        Some(false)
    }

    /// Returns the optional transactions that may come next and would change a value, with their indexes in `optional`.
    fn available(
        &self,
        (next, applied, values): &SearchState,
        earliest: u64,
    ) -> Vec<(usize, &TransactionAccesses)> {
        let mut available = Vec::new();
        for (index, &(number, sequence, from)) in self.optional.iter().enumerate() {
            let step = &self.steps[number];
            if !applied[index]
                && next[sequence] >= from
                && step.invoked <= earliest
                && step.writes.iter().any(|&(object, value)| values[object] != Some(value))
            {
                available.push((index, step));
            }
        }
        available
    }

    /// Maps each (object, value) that one of the next transactions reads to the earliest return time among those
    /// readers. The condition of an available compare-and-set is needed too if its write is, with a later time so that
    /// short chains are tried first.
    fn needed_values(
        &self,
        (next, ..): &SearchState,
        available: &[(usize, &TransactionAccesses)],
    ) -> BTreeMap<(usize, Option<u32>), u64> {
        let mut needed = BTreeMap::new();
        if available.is_empty() {
            return needed;
        }
        let mut conditions: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (_, step) in available {
            if let (&[condition], &[(object, value)]) = (&step.reads[..], &step.writes[..]) {
                conditions.entry((object, Some(value))).or_default().push(condition);
            }
        }
        let mut queue = BTreeSet::new();
        for head in next.iter().zip(&self.sequences).filter_map(|(next, all)| all.get(*next)) {
            let head = &self.steps[*head];
            queue.extend(head.reads.iter().map(|read| (head.returned, *read)));
        }
        while let Some((time, read)) = queue.pop_first() {
            needed.entry(read).or_insert(time);
            let earlier = conditions.remove(&read).unwrap_or_default();
            queue.extend(earlier.into_iter().map(|condition| (time.saturating_add(1), condition)));
        }
        needed
    }

    /// Applies one read-only transaction. Returns `false` if none can be applied.
    fn apply_read_only(&self, state: &mut SearchState) -> bool {
        let earliest = self.earliest(state);
        let only_reads = |sequence: &usize| {
            self.next(state, *sequence, earliest).is_some_and(|step| step.writes.is_empty())
        };
        let found = (0..self.sequences.len()).find(only_reads);
        if let Some(sequence) = found {
            state.0[sequence] += 1;
        }
        found.is_some()
    }

    /// Returns the earliest return time among the committed transactions that have not been applied yet. To respect
    /// real-time order, a transaction that was invoked after this time cannot be applied next. Returns `u64::MAX` if
    /// real-time order is not required.
    fn earliest(&self, (next, ..): &SearchState) -> u64 {
        if !self.keeps_time {
            return u64::MAX;
        }
        let heads =
            next.iter().zip(&self.sequences).filter_map(|(next, sequence)| sequence.get(*next));
        heads.map(|head| self.steps[*head].returned).min().unwrap_or(u64::MAX)
    }

    /// Returns the next transaction in a sequence, if it can be applied now.
    fn next(
        &self,
        (next, _, values): &SearchState,
        sequence: usize,
        earliest: u64,
    ) -> Option<&TransactionAccesses> {
        let step = &self.steps[*self.sequences[sequence].get(next[sequence])?];
        let finds = step.reads.iter().all(|&(object, value)| values[object] == value);
        (finds && step.invoked <= earliest).then_some(step)
    }
}
