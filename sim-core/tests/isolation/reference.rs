//! A brute-force reference checker that tries every order of starts and commits.
//!
//! *Snapshot isolation* (Berenson et al., SIGMOD 1995, §4.2): a transaction sees its own writes and a snapshot of
//! everything committed before it started. It commits only if no concurrent transaction has committed a write to an
//! object that it also writes (first committer wins). The start is not externally visible, so the snapshot may predate
//! the client's request.
//!
//! *Strong snapshot isolation* (Daudjee & Salem, VLDB 2006) also requires that a transaction's snapshot includes every
//! transaction that returned before it was invoked.
//!
//! *Serializability* (Papadimitriou, JACM 1979) requires each transaction to start after the previous one has
//! committed. *Strict serializability* adds real-time order.
//!
//! A refused or declined transaction never commits, and its reads are not checked. A transaction with an unknown
//! outcome may commit at any time after its invocation, or never.

use super::*;

/// Returns whether any order of starts and commits that `level` allows would produce the results that the transactions
/// observed.
pub(crate) fn allows(level: IsolationLevel, transactions: &[Transaction]) -> bool {
    let phases = vec![Phase::Waiting; transactions.len()];
    Search { level, transactions, phases, committed: Vec::new() }.can_go_on()
}

/// A brute-force search for an execution that explains the history.
struct Search<'a> {
    level: IsolationLevel,
    transactions: &'a [Transaction],
    phases: Vec<Phase>,
    /// The transactions that have committed, in order.
    committed: Vec<usize>,
}

/// The progress of one transaction in the search.
#[derive(Clone, Copy, PartialEq)]
enum Phase {
    Waiting,
    /// The transaction is running. Holds the number of transactions that had already committed when it started.
    Started(usize),
    Committed,
}

impl Search<'_> {
    fn can_go_on(&mut self) -> bool {
        let must_commit = |(transaction, phase): (&Transaction, &Phase)| {
            transaction.end == TransactionOutcome::Committed && *phase != Phase::Committed
        };
        if !self.transactions.iter().zip(&self.phases).any(must_commit) {
            return true;
        }
        (0..self.transactions.len()).any(|one| match self.phases[one] {
            Phase::Waiting if self.may_start(one) => {
                self.phases[one] = Phase::Started(self.committed.len());
                let can = self.can_go_on();
                self.phases[one] = Phase::Waiting;
                can
            }
            Phase::Started(then) if self.may_commit(one, then) => {
                self.phases[one] = Phase::Committed;
                self.committed.push(one);
                let can = self.can_go_on();
                self.committed.pop();
                self.phases[one] = Phase::Started(then);
                can
            }
            _ => false,
        })
    }

    fn may_start(&self, one: usize) -> bool {
        let Transaction { end, from, .. } = self.transactions[one];
        let in_time = self.transactions.iter().zip(&self.phases).all(|(other, phase)| {
            *phase == Phase::Committed
                || other.end != TransactionOutcome::Committed
                || other.to >= from
        });
        let alone = !self.phases.iter().any(|phase| matches!(phase, Phase::Started(_)));
        match end {
            TransactionOutcome::Refused | TransactionOutcome::Declined => false,
            TransactionOutcome::Unknown | TransactionOutcome::Committed => {
                (in_time
                    || matches!(
                        self.level,
                        IsolationLevel::Snapshot | IsolationLevel::Serializable
                    ))
                    && (alone
                        || matches!(
                            self.level,
                            IsolationLevel::Snapshot | IsolationLevel::StrongSnapshot
                        ))
                    && (end == TransactionOutcome::Unknown || self.reads_the_snapshot(one))
            }
        }
    }

    fn reads_the_snapshot(&self, one: usize) -> bool {
        let committed =
            self.committed.iter().flat_map(|&other| &self.transactions[other].operations);
        let mut there: Vec<&Operation> = committed.collect();
        self.transactions[one].operations.iter().all(|operation| match operation {
            Operation::Append(..) => {
                there.push(operation);
                true
            }
            Operation::Read(list, seen) => {
                let values = there.iter().filter_map(|operation| match operation {
                    Operation::Append(other, value) if other == list => Some(value),
                    _ => None,
                });
                values.eq(seen)
            }
        })
    }

    fn may_commit(&self, one: usize, then: usize) -> bool {
        let lists = |one: usize| {
            self.transactions[one].operations.iter().filter_map(|operation| match operation {
                Operation::Append(list, _) => Some(list),
                Operation::Read(..) => None,
            })
        };
        !self.committed[then..]
            .iter()
            .any(|&other| lists(one).any(|list| lists(other).any(|it| it == list)))
    }
}
