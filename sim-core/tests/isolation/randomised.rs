//! Compares the checker with the reference checker on thousands of small random histories.

use sim_core::chance::KeyedRng;
use sim_core::internal::rng::RngKey;

use super::*;

const LISTS: [char; 3] = ['x', 'y', 'z'];

/// The size of a random history. `operations` is the maximum number of operations in a transaction.
#[derive(Clone, Copy)]
struct HistoryParameters {
    transactions: usize,
    lists: usize,
    operations: usize,
}

/// Generates a history by simulating a buggy store. Transactions usually read from a snapshot, but sometimes from the
/// current state. The store sometimes loses committed appends, and sometimes keeps aborted appends.
///
/// `garble` may then corrupt the result of a read. The history does not end with a transaction that reads all the
/// lists.
fn random_transactions(draw: &mut KeyedRng, shape: HistoryParameters) -> Vec<Transaction> {
    let mut below = |bound: usize| draw.below(bound as u64) as usize;
    let many = shape.transactions;
    let mut lists = [vec![], vec![], vec![]];
    let mut snapshots = vec![None; many];
    let blank =
        Transaction { operations: Vec::new(), end: TransactionOutcome::Committed, from: 0, to: 0 };
    let mut transactions = vec![blank; many];
    let mut time = 0;
    while transactions.iter().any(|transaction| transaction.to == 0) {
        let one = below(many);
        time += 1;
        let Some(snapshot) = snapshots[one].clone() else {
            snapshots[one] = Some(lists.clone());
            transactions[one].from = time;
            continue;
        };
        let transaction = &mut transactions[one];
        if transaction.to > 0 {
            continue;
        }
        transaction.to = time;
        transaction.end = match below(12) {
            0 => TransactionOutcome::Refused,
            1 => TransactionOutcome::Declined,
            2 | 3 => TransactionOutcome::Unknown,
            _ => TransactionOutcome::Committed,
        };
        let mut seen: [Vec<u64>; 3] = if below(6) == 0 { lists.clone() } else { snapshot };
        for serial in 1..=1 + below(shape.operations) {
            let place = below(shape.lists);
            let list = LISTS[place];
            if below(2) == 0 {
                let value = (10 * (one + 1) + serial) as u64;
                seen[place].push(value);
                transaction.operations.push(Operation::Append(list, value));
            } else {
                transaction.operations.push(Operation::Read(list, seen[place].clone()));
            }
        }
        let takes_effect = match transaction.end {
            TransactionOutcome::Committed => below(12) > 0,
            TransactionOutcome::Unknown => below(2) == 0,
            TransactionOutcome::Refused | TransactionOutcome::Declined => below(6) == 0,
        };
        if takes_effect {
            for operation in &transaction.operations {
                if let Operation::Append(list, value) = operation {
                    lists[LISTS.iter().position(|it| it == list).expect("a list")].push(*value);
                }
            }
        }
    }
    garble(&mut transactions, &mut below);
    transactions
}

/// With probability 1/3, corrupts one read by dropping its last value, reversing it or inserting an extra value.
fn garble(transactions: &mut [Transaction], below: &mut impl FnMut(usize) -> usize) {
    if below(3) > 0 {
        return;
    }
    let operations = || transactions.iter().flat_map(|transaction| &transaction.operations);
    let appended: Vec<(char, u64)> = operations()
        .filter_map(|operation| match operation {
            Operation::Append(list, value) => Some((*list, *value)),
            Operation::Read(..) => None,
        })
        .collect();
    let reads = transactions.iter_mut().flat_map(|transaction| &mut transaction.operations);
    let mut reads: Vec<(char, &mut Vec<u64>)> = reads
        .filter_map(|operation| match operation {
            Operation::Read(list, seen) => Some((*list, seen)),
            Operation::Append(..) => None,
        })
        .collect();
    if reads.is_empty() {
        return;
    }
    let place = below(reads.len());
    let (list, seen) = &mut reads[place];
    match below(4) {
        0 => drop(seen.pop()),
        1 => seen.reverse(),
        _ => {
            let values: Vec<u64> =
                appended.iter().filter(|it| it.0 == *list).map(|it| it.1).collect();
            if !values.is_empty() {
                seen.insert(below(seen.len() + 1), values[below(values.len())]);
            }
        }
    }
}

#[test]
fn the_checker_agrees_with_the_definition_of_each_level() {
    let mut draw = RngKey::new(7).draw();
    let mut verdicts = [[0; 2]; 4];
    let shapes = [(2, 3, 5), (3, 2, 3), (3, 3, 4), (4, 2, 3)];
    for (transactions, lists, operations) in shapes.into_iter().cycle().take(10_000) {
        let transactions =
            random_transactions(&mut draw, HistoryParameters { transactions, lists, operations });
        for (level, verdicts) in LEVELS.into_iter().zip(&mut verdicts) {
            let expected = allows(level, &transactions);
            let text = || format!("{level:?}, {expected}: {}", written(&transactions));
            match check(level, &transactions) {
                PropertyResult::Held => assert!(expected, "{}", text()),
                PropertyResult::Violated(why) => assert!(!expected, "{}\n{why}", text()),
                undecided => panic!("{}\n{undecided:?}", text()),
            }
            verdicts[usize::from(expected)] += 1;
        }
    }
    assert!(verdicts.as_flattened().iter().all(|&often| often > 1_250), "{verdicts:?}");
}
