//! Is there an order of all transactions in which each one finds the values that it read, whichever writes left them there?
//!
//! This search needs no unique values. It goes on from the beginning, one transaction after another, and remembers which
//! transactions have come and what the objects held then. A transaction that only reads comes as soon as it finds its
//! values, because nothing is lost by that.

use std::collections::{BTreeMap, BTreeSet};

use super::effort::Effort;
use super::reads::Sources;
use super::{Fate, Finding, Keeps, Transaction, Verdict};
use crate::check::minimal;

/// Looks for an order of transactions on registers.
pub(super) fn search(
    transactions: &[Transaction],
    sources: &Sources<'_>,
    keeps: Keeps,
    mut effort: Effort<'_>,
) -> Verdict {
    let mut left = effort.at_most(EXPLANATION);
    let all = vec![true; transactions.len()];
    match Search::new(transactions, sources, keeps, &all).exists(&mut effort) {
        Some(true) => Verdict::Holds,
        None => Verdict::Exhausted,
        Some(false) => {
            let places: Vec<u32> = (0..).zip(transactions).map(|(place, _)| place).collect();
            let among = minimal::part(&places, |part| {
                if left.spend(places.len() as u64).is_none() {
                    return false;
                }
                let mut among = vec![false; places.len()];
                part.iter().for_each(|&place| among[place as usize] = true);
                Search::new(transactions, sources, keeps, &among).exists(&mut left) == Some(false)
            });
            Verdict::Violated(Finding::of_no_order(among))
        }
    }
}

/// How many steps may be spent on a small explanation: some seconds.
const EXPLANATION: u64 = 1 << 24;

/// The reads and the last writes of a transaction, by the places of the objects.
#[derive(Clone, Default)]
struct Step {
    reads: Vec<(usize, Option<u32>)>,
    writes: Vec<(usize, u32)>,
    invoked: u64,
    /// When it returned, or the first one behind it in its row.
    returned: u64,
}

struct Search {
    steps: Vec<Step>,
    /// Transactions that must come, in rows that each keep their order.
    rows: Vec<Vec<usize>>,
    /// Those that may come or not, each with the row and the place there that it comes after.
    optional: Vec<(usize, usize, usize)>,
    keeps_time: bool,
    /// The first values of the objects.
    initial: Vec<Option<u32>>,
}

/// How far each row has come, which optional transactions have, and what the objects hold.
type State = (Vec<usize>, Vec<bool>, Vec<Option<u32>>);

impl Search {
    /// A search among some transactions. A read counts only if all that may have left its value are among them.
    fn new(
        transactions: &[Transaction],
        sources: &Sources<'_>,
        keeps: Keeps,
        among: &[bool],
    ) -> Self {
        let mut objects: BTreeMap<u32, usize> = BTreeMap::new();
        let mut initial = Vec::new();
        let mut place = |object: u32| {
            *objects.entry(object).or_insert_with(|| {
                initial.push(sources.initial(object));
                initial.len() - 1
            })
        };
        let is_among = |transaction: u32| among[transaction as usize];
        let mut steps: Vec<Step> = transactions
            .iter()
            .map(|&Transaction { invoked, returned, .. }| Step {
                invoked,
                returned,
                ..Step::default()
            })
            .collect();
        for (number, read) in sources.reads() {
            if is_among(read.transaction) && sources.writers(number).all(is_among) {
                steps[read.transaction as usize].reads.push((place(read.object), read.value));
            }
        }
        for write in sources.writes().filter(|write| is_among(write.transaction)) {
            steps[write.transaction as usize].writes.push((place(write.object), write.value));
        }
        let mut rows: Vec<Vec<usize>> = Vec::new();
        let mut optional = Vec::new();
        let mut sessions: BTreeMap<u32, usize> = BTreeMap::new();
        for (number, transaction) in (0..).zip(transactions).filter(|(number, _)| is_among(*number))
        {
            let row = match keeps {
                Keeps::Nothing => rows.len(),
                _ => *sessions.entry(transaction.session).or_insert(rows.len()),
            };
            if row == rows.len() {
                rows.push(Vec::new());
            }
            match transaction.fate {
                Fate::Committed => rows[row].push(number as usize),
                Fate::Unknown => optional.push((number as usize, row, rows[row].len())),
                Fate::Undone => {}
            }
        }
        for row in &rows {
            let mut earliest = u64::MAX;
            for &number in row.iter().rev() {
                earliest = earliest.min(steps[number].returned);
                steps[number].returned = earliest;
            }
        }
        Self { steps, rows, optional, keeps_time: keeps == Keeps::Time, initial }
    }

    /// Whether an order exists; `None` if the effort is too small to tell.
    fn exists(&self, effort: &mut Effort<'_>) -> Option<bool> {
        let begins: State =
            (vec![0; self.rows.len()], vec![false; self.optional.len()], self.initial.clone());
        let mut seen: BTreeSet<State> = BTreeSet::new();
        let mut left = vec![begins];
        while let Some(mut state) = left.pop() {
            effort.spend(1 + (self.rows.len() + self.optional.len()) as u64)?;
            while self.reads_on(&mut state) {
                effort.spend(self.rows.len() as u64)?;
            }
            if state.0.iter().zip(&self.rows).all(|(next, row)| *next == row.len()) {
                return Some(true);
            }
            if !seen.insert(state.clone()) {
                continue;
            }
            let earliest = self.earliest(&state);
            for row in 0..self.rows.len() {
                if let Some(step) = self.next(&state, row, earliest) {
                    let mut after = state.clone();
                    after.0[row] += 1;
                    step.writes.iter().for_each(|&(object, value)| after.2[object] = Some(value));
                    left.push(after);
                }
            }
            for (place, &(number, row, from)) in self.optional.iter().enumerate() {
                let step = &self.steps[number];
                let can_come = !state.1[place] && state.0[row] >= from && step.invoked <= earliest;
                if can_come
                    && step.writes.iter().any(|&(object, value)| state.2[object] != Some(value))
                {
                    let mut after = state.clone();
                    after.1[place] = true;
                    step.writes.iter().for_each(|&(object, value)| after.2[object] = Some(value));
                    left.push(after);
                }
            }
        }
        Some(false)
    }

    /// Lets one transaction come that only reads; `false` if there is none.
    fn reads_on(&self, state: &mut State) -> bool {
        let earliest = self.earliest(state);
        let only_reads = |row: &usize| {
            self.next(state, *row, earliest).is_some_and(|step| step.writes.is_empty())
        };
        let found = (0..self.rows.len()).find(only_reads);
        if let Some(row) = found {
            state.0[row] += 1;
        }
        found.is_some()
    }

    /// When the first transaction returned that has not come: none that was invoked later comes before it.
    fn earliest(&self, (next, ..): &State) -> u64 {
        if !self.keeps_time {
            return u64::MAX;
        }
        let heads = next.iter().zip(&self.rows).filter_map(|(next, row)| row.get(*next));
        heads.map(|head| self.steps[*head].returned).min().unwrap_or(u64::MAX)
    }

    /// The next transaction of a row, if it can come now.
    fn next(&self, (next, _, values): &State, row: usize, earliest: u64) -> Option<&Step> {
        let step = &self.steps[*self.rows[row].get(next[row])?];
        let finds = step.reads.iter().all(|&(object, value)| values[object] == value);
        (finds && step.invoked <= earliest).then_some(step)
    }
}
