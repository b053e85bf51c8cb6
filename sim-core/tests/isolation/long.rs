//! Tests that the checker gives a definite verdict and a minimal counterexample even for long histories.

use super::*;

/// Generates groups of ten concurrent transactions, each of which appends to its group's list.
fn appends(length: u64) -> Vec<Transaction> {
    let transaction = |position: u64| {
        let (list, from) = (list(position), 20 * (position / 10) + position % 10);
        let operations = vec![Operation::Append(list, position)];
        Transaction { operations, end: TransactionOutcome::Committed, from, to: from + 10 }
    };
    (0..length).map(transaction).collect()
}

fn list(position: u64) -> char {
    char::from_u32(0x100 + (position / 10) as u32).expect("a letter")
}

fn assert_two_are_shown(level: IsolationLevel, transactions: &[Transaction]) {
    let result = check(level, transactions);
    let is_it =
        matches!(&result, PropertyResult::Violated(why) if why.text.starts_with("these 2 "));
    assert!(is_it, "{level:?}, {} transactions: {result:?}", transactions.len());
}

#[test]
fn a_lost_update_is_found_wherever_it_is() {
    for level in [IsolationLevel::StrongSnapshot, IsolationLevel::StrictSerializable] {
        for stale in [105, 5_005, 9_905] {
            // Every transaction reads its list before appending. The transaction at index `stale` does not see the most
            // recent append.
            let mut transactions = appends(10_000);
            for (position, transaction) in (0..).zip(&mut transactions) {
                let seen = position / 10 * 10..position - u64::from(position == stale);
                transaction.operations.insert(0, Operation::Read(list(position), seen.collect()));
            }
            assert_two_are_shown(level, &transactions);
        }
    }
}

#[test]
fn appends_that_no_read_shows_do_not_exhaust_the_search() {
    let mut transactions = appends(10_000);
    LEVELS.iter().for_each(|level| assert_eq!(check(*level, &transactions), PropertyResult::Held));
    // Make two concurrent transactions append to different lists and miss each other's append.
    for (position, missed, list) in [(5_003, 'x', 'y'), (5_007, 'y', 'x')] {
        let skewed = [Operation::Read(missed, Vec::new()), Operation::Append(list, 1)];
        transactions[position].operations.extend(skewed);
    }
    LEVELS.iter().for_each(|level| assert_two_are_shown(*level, &transactions));
}
