//! The state machine of a shard: its accounts, their locks, and the outcomes of transactions.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use super::wire::{Prepared, Reply, Request};
use super::{Flaw, OPENING_BALANCE, rules};

/// The accounts of a shard.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Ledger {
    /// The accounts that a transaction has used.
    balances: BTreeMap<Key, i64>,
    /// The transaction that locks an account.
    locks: BTreeMap<Key, Prepared>,
    /// The transactions that wait for a locked account, in the order of their arrival.
    queues: BTreeMap<Key, VecDeque<Waiting>>,
    /// The number of transactions that have locked each account.
    turns: BTreeMap<Key, u64>,
    /// For each first account the latest turn that this shard was asked to decide, and its outcome. One is enough: the next
    /// turn begins only when the first shard has committed that outcome.
    decisions: BTreeMap<Key, (u64, Option<Reply>)>,
    /// The latest request of each client that began here, and its outcome.
    sessions: BTreeMap<ClientId, (u32, Option<Reply>)>,
}

/// A transaction in the queue of an account.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Waiting {
    /// The account is its first one, and had this balance when the transaction arrived.
    First(RequestId, Request, i64),
    /// The account is its second one.
    Second(Prepared),
}

/// An entry in the log of a shard.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{phase:?}")]
pub struct Command {
    pub(super) phase: Phase,
    /// A state machine has no config, so each entry names the flaw.
    pub(super) flaw: Option<Flaw>,
}

/// The three steps of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Phase {
    /// It asks for the lock of its first account.
    Prepare(RequestId, Request),
    /// It asks for its second account, and thereby for its outcome.
    Decide(Prepared),
    /// It changes its first account by the outcome, and unlocks it.
    Finish(Prepared, Reply),
}

impl Ledger {
    /// The accounts that a transaction has used, with their balances.
    pub fn balances(&self) -> impl Iterator<Item = (Key, i64)> {
        self.balances.iter().map(|(account, balance)| (*account, *balance))
    }

    /// The transactions that lock an account, and wait for their outcomes.
    pub fn prepared(&self) -> impl Iterator<Item = &Prepared> {
        self.locks.values()
    }

    fn balance(&self, account: Key) -> i64 {
        self.balances.get(&account).copied().unwrap_or(OPENING_BALANCE)
    }

    /// Whether a request has begun, or a later one of its client.
    pub(super) fn has_begun(&self, id: RequestId) -> bool {
        self.sessions.get(&id.client).is_some_and(|(number, _)| *number >= id.number)
    }

    /// The outcome of a request that is finished.
    pub(super) fn reply_to(&self, id: RequestId) -> Option<Reply> {
        self.sessions.get(&id.client).filter(|(number, _)| *number == id.number)?.1
    }

    /// The latest turn of an account that this shard was asked to decide.
    pub(super) fn latest_turn(&self, first: Key) -> u64 {
        self.decisions.get(&first).map_or(0, |(turn, _)| *turn)
    }

    /// The outcome of a transaction that this shard has decided.
    pub(super) fn decision(&self, it: &Prepared) -> Option<Reply> {
        self.decisions.get(&it.first).filter(|(turn, _)| *turn == it.turn)?.1
    }

    /// Whether a transaction still locks its first account.
    pub(super) fn is_locked_by(&self, it: &Prepared) -> bool {
        self.locks.get(&it.first) == Some(it)
    }

    /// Serves the queue of an account, until a transaction locks it.
    fn serve(&mut self, account: Key, flaw: Option<Flaw>) {
        while !self.locks.contains_key(&account)
            && let Some(next) = self.queues.get_mut(&account).and_then(VecDeque::pop_front)
        {
            match next {
                Waiting::First(id, request, on_arrival) => {
                    let balance = rules::compared(request, self.balance(account), on_arrival, flaw);
                    self.prepare(id, request, balance, flaw);
                }
                Waiting::Second(it) => self.decide(&it),
            }
        }
    }

    /// Locks the first account. A transaction with one account ends here.
    fn prepare(&mut self, id: RequestId, request: Request, balance: i64, flaw: Option<Flaw>) {
        let (first, second) = rules::lock_order(request, flaw);
        if first == second {
            return self.answer(id, request.outcome(|_| balance));
        }
        let turn = self.turns.entry(first).or_default();
        *turn += 1;
        self.locks.insert(first, Prepared { id, request, first, second, turn: *turn, balance });
    }

    /// The point at which a transaction takes effect: its first account is locked, and its second one is free.
    fn decide(&mut self, it: &Prepared) {
        let balance =
            |account| if account == it.first { it.balance } else { self.balance(account) };
        let outcome = it.request.outcome(balance);
        self.book(it.second, it.request, outcome);
        self.decisions.insert(it.first, (it.turn, Some(outcome)));
    }

    fn book(&mut self, account: Key, request: Request, outcome: Reply) {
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

    fn enqueue(&mut self, account: Key, waiting: Waiting, flaw: Option<Flaw>) {
        self.queues.entry(account).or_default().push_back(waiting);
        self.serve(account, flaw);
    }
}

impl Machine for Ledger {
    type Command = Command;
    type Output = ();

    fn apply(&mut self, &Command { phase, flaw }: &Command) {
        match phase {
            Phase::Prepare(id, request) if !self.has_begun(id) => {
                self.sessions.insert(id.client, (id.number, None));
                let (first, _) = rules::lock_order(request, flaw);
                let balance = self.balance(first);
                if rules::waits_for_lock(request, flaw) {
                    self.enqueue(first, Waiting::First(id, request, balance), flaw);
                } else {
                    self.answer(id, request.outcome(|_| balance));
                }
            }
            Phase::Decide(it) if self.is_new(&it, flaw) => {
                self.decisions.insert(it.first, (it.turn, None));
                self.enqueue(it.second, Waiting::Second(it), flaw);
            }
            Phase::Finish(it, outcome) if self.is_locked_by(&it) => {
                self.book(it.first, it.request, outcome);
                self.answer(it.id, outcome);
                self.locks.remove(&it.first);
                self.serve(it.first, flaw);
            }
            // A leader has proposed the step again, or its successor has.
            Phase::Prepare(..) | Phase::Decide(_) | Phase::Finish(..) => {}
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

    fn apply(ledger: &mut Ledger, phase: Phase) {
        ledger.apply(&Command { phase, flaw: None });
    }

    /// Decides and finishes the transaction that locks `x`, with each entry twice.
    fn complete(first: &mut Ledger, second: &mut Ledger) -> Reply {
        let it = *first.prepared().next().expect("a lock");
        (0..2).for_each(|_| apply(second, Phase::Decide(it)));
        let outcome = second.decision(&it).expect("an outcome");
        (0..2).for_each(|_| apply(first, Phase::Finish(it, outcome)));
        outcome
    }

    #[test]
    fn the_second_transfer_compares_with_the_balance_that_the_first_has_left() {
        let (mut first, mut second) = (Ledger::default(), Ledger::default());
        for number in [1, 1, 2] {
            apply(&mut first, Phase::Prepare(request(number), PAYS));
        }
        assert_eq!(complete(&mut first, &mut second), Reply::Done);
        assert_eq!(complete(&mut first, &mut second), Reply::Insufficient);
        assert_eq!((first.balance(X), second.balance(Y)), (20, 180));
        assert_eq!(first.prepared().count(), 0);
    }

    #[test]
    fn a_read_of_a_locked_account_waits_for_the_outcome() {
        let (mut first, mut second) = (Ledger::default(), Ledger::default());
        apply(&mut first, Phase::Prepare(request(1), PAYS));
        apply(&mut first, Phase::Prepare(request(2), Request::Balance(X)));
        assert_eq!(first.reply_to(request(2)), None);
        complete(&mut first, &mut second);
        assert_eq!(first.reply_to(request(2)), Some(Reply::Balance(20)));
    }
}
