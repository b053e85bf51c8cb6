//! The state machine of a shard: its accounts, their locks, and the outcomes of transactions.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::wire::{PreparedTransaction, Reply, Request};
use super::{Flaw, OPENING_BALANCE, rules};

/// The accounts of a shard.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Ledger {
    /// The balances of all accounts used so far.
    balances: SortedMap<Key, i64>,
    /// The transaction that holds each account's lock.
    locks: SortedMap<Key, PreparedTransaction>,
    /// The transactions waiting for each account's lock, in order of arrival.
    queues: SortedMap<Key, VecDeque<QueuedTransaction>>,
    /// How many times each account has been locked. A transaction that takes the lock uses the new count as its lock
    /// sequence number.
    lock_counts: SortedMap<Key, u64>,
    /// The lock sequence number and outcome of transactions that this shard was asked to decide, keyed by the first
    /// account that each transaction locked. Only the latest transaction per account is needed, because the account
    /// stays locked until the shard that owns it has committed the outcome.
    decisions: SortedMap<Key, (u64, Option<Reply>)>,
    /// For each client, the request number and outcome of the latest request that started on this shard.
    sessions: SortedMap<ClientId, (u32, Option<Reply>)>,
}

/// A transaction waiting for an account's lock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum QueuedTransaction {
    /// The transaction is waiting to lock its first account. The last field is the account's balance when the
    /// transaction arrived.
    First(RequestId, Request, i64),
    /// The transaction has locked its first account and is waiting for the second to become available.
    Second(PreparedTransaction),
}

/// An entry in the log of a shard.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{phase:?}")]
pub struct Command {
    pub(super) phase: TransactionPhase,
    /// The bug that is enabled on the proposing leader, if any. It is stored in the command because the state machine
    /// has no access to a node's configuration.
    pub(super) flaw: Option<Flaw>,
}

/// The three steps of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum TransactionPhase {
    /// Lock and read the first account.
    Prepare(RequestId, Request),
    /// Decide the outcome and apply it to the second account.
    Decide(PreparedTransaction),
    /// Apply the outcome to the first account and unlock it.
    Finish(PreparedTransaction, Reply),
}

impl Ledger {
    /// Iterates over the accounts used so far and their balances.
    pub fn balances(&self) -> impl Iterator<Item = (Key, i64)> {
        self.balances.iter().map(|(account, balance)| (*account, *balance))
    }

    /// Iterates over the transactions that hold a lock and are waiting for their outcome.
    pub fn prepared(&self) -> impl Iterator<Item = &PreparedTransaction> {
        self.locks.values()
    }

    fn balance(&self, account: Key) -> i64 {
        self.balances.get(&account).copied().unwrap_or(OPENING_BALANCE)
    }

    /// Returns whether this request, or a later one from the same client, has started.
    pub(super) fn has_begun(&self, id: RequestId) -> bool {
        self.sessions.get(&id.client).is_some_and(|(number, _)| *number >= id.number)
    }

    /// Returns the outcome of request `id`, or `None` if it has not finished or its client has since started a newer
    /// request on this shard.
    pub(super) fn reply_to(&self, id: RequestId) -> Option<Reply> {
        self.sessions.get(&id.client).filter(|(number, _)| *number == id.number)?.1
    }

    /// Returns the lock sequence number of the most recent transaction that locked the account `first` and then asked
    /// this shard for a decision.
    pub(super) fn latest_lock_number(&self, first: Key) -> u64 {
        self.decisions.get(&first).map_or(0, |(lock_number, _)| *lock_number)
    }

    /// Returns the outcome of a transaction, if this shard has decided it.
    pub(super) fn decision(&self, transaction: &PreparedTransaction) -> Option<Reply> {
        self.decisions
            .get(&transaction.first)
            .filter(|(lock_number, _)| *lock_number == transaction.lock_number)?
            .1
    }

    /// Returns whether a transaction still holds the lock on its first account.
    pub(super) fn is_locked_by(&self, transaction: &PreparedTransaction) -> bool {
        self.locks.get(&transaction.first) == Some(transaction)
    }

    /// Runs the transactions that are waiting for `account`, in order, until one of them takes the lock.
    fn serve(&mut self, account: Key, flaw: Option<Flaw>) {
        while !self.locks.contains_key(&account)
            && let Some(next) = self.queues.get_mut(&account).and_then(VecDeque::pop_front)
        {
            match next {
                QueuedTransaction::First(id, request, on_arrival) => {
                    let balance =
                        rules::balance_to_check(request, self.balance(account), on_arrival, flaw);
                    self.prepare(id, request, balance, flaw);
                }
                QueuedTransaction::Second(transaction) => self.decide(&transaction),
            }
        }
    }

    /// Locks a transaction's first account. If the transaction involves only one account, completes it immediately
    /// without taking a lock.
    fn prepare(&mut self, id: RequestId, request: Request, balance: i64, flaw: Option<Flaw>) {
        let (first, second) = rules::lock_order(request, flaw);
        if first == second {
            return self.answer(id, request.outcome(|_| balance));
        }
        let lock_number = self.lock_counts.entry(first).or_default();
        *lock_number += 1;
        self.locks.insert(
            first,
            PreparedTransaction { id, request, first, second, lock_number: *lock_number, balance },
        );
    }

    /// Decides a transaction's outcome. This is the linearization point, because at this moment the transaction holds
    /// the lock on the first account and no transaction holds the lock on the second.
    fn decide(&mut self, transaction: &PreparedTransaction) {
        let balance = |account| {
            if account == transaction.first { transaction.balance } else { self.balance(account) }
        };
        let outcome = transaction.request.outcome(balance);
        self.update_balance(transaction.second, transaction.request, outcome);
        self.decisions.insert(transaction.first, (transaction.lock_number, Some(outcome)));
    }

    fn update_balance(&mut self, account: Key, request: Request, outcome: Reply) {
        *self.balances.entry(account).or_insert(OPENING_BALANCE) +=
            request.adds_to(account, outcome);
    }

    fn answer(&mut self, id: RequestId, outcome: Reply) {
        if let Some((number, reply)) = self.sessions.get_mut(&id.client)
            && *number == id.number
        {
            *reply = Some(outcome);
        }
    }

    fn enqueue(&mut self, account: Key, waiting: QueuedTransaction, flaw: Option<Flaw>) {
        self.queues.entry(account).or_default().push_back(waiting);
        self.serve(account, flaw);
    }
}

impl StateMachine for Ledger {
    type Command = Command;
    type Output = ();

    fn apply(&mut self, &Command { phase, flaw }: &Command) {
        match phase {
            TransactionPhase::Prepare(id, request) if !self.has_begun(id) => {
                self.sessions.insert(id.client, (id.number, None));
                let (first, _) = rules::lock_order(request, flaw);
                let balance = self.balance(first);
                if rules::waits_for_lock(request, flaw) {
                    self.enqueue(first, QueuedTransaction::First(id, request, balance), flaw);
                } else {
                    self.answer(id, request.outcome(|_| balance));
                }
            }
            TransactionPhase::Decide(transaction) if self.is_new(&transaction, flaw) => {
                self.decisions.insert(transaction.first, (transaction.lock_number, None));
                self.enqueue(transaction.second, QueuedTransaction::Second(transaction), flaw);
            }
            TransactionPhase::Finish(transaction, outcome) if self.is_locked_by(&transaction) => {
                self.update_balance(transaction.first, transaction.request, outcome);
                self.answer(transaction.id, outcome);
                self.locks.remove(&transaction.first);
                self.serve(transaction.first, flaw);
            }
            // Ignore duplicate entries. A command can be proposed twice, either by the same leader or by its successor.
            TransactionPhase::Prepare(..)
            | TransactionPhase::Decide(_)
            | TransactionPhase::Finish(..) => {}
        }
    }

    fn read(&self, _: &Command) -> Option<()> {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim_protocol_parts::testing::request;

    const X: Key = Key(0);
    const Y: Key = Key(1);
    const PAYS: Request = Request::Transfer { from: X, to: Y, amount: 80 };

    fn apply(ledger: &mut Ledger, phase: TransactionPhase) {
        ledger.apply(&Command { phase, flaw: None });
    }

    /// Decides and finishes the transaction that has locked `x`, applying each entry twice to test idempotence.
    fn complete(first: &mut Ledger, second: &mut Ledger) -> Reply {
        let transaction = *first.prepared().next().expect("an account is locked");
        (0..2).for_each(|_| apply(second, TransactionPhase::Decide(transaction)));
        let outcome = second.decision(&transaction).expect("an outcome");
        (0..2).for_each(|_| apply(first, TransactionPhase::Finish(transaction, outcome)));
        outcome
    }

    #[test]
    fn the_second_transfer_compares_with_the_balance_that_the_first_has_left() {
        let (mut first, mut second) = (Ledger::default(), Ledger::default());
        for number in [1, 1, 2] {
            apply(&mut first, TransactionPhase::Prepare(request(number), PAYS));
        }
        assert_eq!(complete(&mut first, &mut second), Reply::Done);
        assert_eq!(complete(&mut first, &mut second), Reply::Insufficient);
        assert_eq!((first.balance(X), second.balance(Y)), (20, 180));
        assert_eq!(first.prepared().count(), 0);
    }

    #[test]
    fn a_read_of_a_locked_account_waits_for_the_outcome() {
        let (mut first, mut second) = (Ledger::default(), Ledger::default());
        apply(&mut first, TransactionPhase::Prepare(request(1), PAYS));
        apply(&mut first, TransactionPhase::Prepare(request(2), Request::Balance(X)));
        assert_eq!(first.reply_to(request(2)), None);
        complete(&mut first, &mut second);
        assert_eq!(first.reply_to(request(2)), Some(Reply::Balance(20)));
    }
}
