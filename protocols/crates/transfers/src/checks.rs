//! The invariant and the goal of transfers, and the model by which their histories are judged.

use sim_core::check::linearizable::Model;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::Accountable;
use sim_raft::Index;

use super::wire::{Reply, Request};
use super::{Bank, Ledger, OPENING_BALANCE};

/// The last entry of each shard that a check has seen applied. All replicas apply the same entries.
#[derive(Clone, Default, Hash, Debug)]
struct Applied(BTreeMap<usize, Index>);

impl Applied {
    /// The ledgers of this step that are later than all seen before, each with the number of its shard.
    fn later<'a>(&mut self, step: &Step<'a, Bank>) -> Vec<(usize, &'a Ledger)> {
        let replicas = step.state.into_iter().flat_map(|bank| bank.replicas.iter().enumerate());
        let later = replicas.filter(|(shard, replica)| {
            let seen = self.0.entry(*shard).or_insert(Index(0));
            let before = std::mem::replace(seen, replica.raft.commit().max(*seen));
            before < *seen
        });
        later.map(|(shard, replica)| (shard, replica.raft.machine())).collect()
    }
}

/// `never_overdrawn`: no account has a balance below zero.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NeverOverdrawn(Applied);

impl Invariant<Bank> for NeverOverdrawn {
    fn observe(&mut self, step: &Step<'_, Bank>) -> Result<(), String> {
        let mut balances = self.0.later(step).into_iter().flat_map(|(_, ledger)| ledger.balances());
        match balances.find(|(_, balance)| *balance < 0) {
            Some((account, balance)) => Err(format!(
                "account {account:?} was overdrawn: its balance was {balance} on node {}",
                step.node
            )),
            None => Ok(()),
        }
    }
}

/// `settled`: no account is locked, and no money has appeared or disappeared.
///
/// That must remain so.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Settled {
    applied: Applied,
    shards: BTreeMap<usize, Shard>,
    since: Option<Time>,
}

/// The accounts of a shard.
#[derive(Clone, Hash, Debug)]
struct Shard {
    /// Each locked account, and the transaction that locks it.
    locks: Vec<(Key, RequestId)>,
    balances: Vec<(Key, i64)>,
    /// The sum of the balances, less that with which the accounts opened.
    gained: i64,
}

impl Settled {
    fn sums(&self) -> (usize, i64) {
        let shards = self.shards.values();
        shards.fold((0, 0), |sum, shard| (sum.0 + shard.locks.len(), sum.1 + shard.gained))
    }
}

impl Goal<Bank> for Settled {
    fn observe(&mut self, step: &Step<'_, Bank>) {
        for (shard, ledger) in self.applied.later(step) {
            let gained = ledger.balances().map(|(_, balance)| balance - OPENING_BALANCE).sum();
            let locks = ledger.prepared().map(|it| (it.first, it.id)).collect();
            let balances = ledger.balances().collect();
            self.shards.insert(shard, Shard { locks, balances, gained });
        }
        self.since = (self.sums() == (0, 0)).then(|| self.since.unwrap_or(step.time));
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        let shards = self.shards.values();
        if let Some(since) = self.since {
            return format!("the transfers were settled only from {since} on");
        }
        if let (0, gained) = self.sums() {
            let balances = shards.flat_map(|shard| &shard.balances);
            let each = balances.map(|(key, sum)| format!("{key:?} has {sum}")).join(", ");
            return format!("the sum of all balances has changed by {gained}: {each}");
        }
        let locks = shards.flat_map(|shard| &shard.locks);
        locks.map(|(key, id)| format!("{id} still holds the lock on {key:?}")).join(", ")
    }
}

/// A leader replies with the outcome that the shard of the first account has committed.
impl Accountable for Bank {
    fn account(&self, id: RequestId, _: &Request, reply: &Reply) -> Result<(), String> {
        match self.replicas.iter().find_map(|replica| replica.raft.machine().reply_to(id)) {
            Some(outcome) if outcome == *reply => Ok(()),
            Some(outcome) => Err(format!("its ledger recorded {outcome:?}")),
            None => Err("its ledger recorded no outcome".into()),
        }
    }
}

/// All accounts as one object: a history that is linearizable for it is strictly serializable.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Accounts;

impl Model for Accounts {
    type Operation = Request;
    type Result = Reply;
    type Key = &'static str;
    /// The balances that differ from the opening one, so that equal states are written alike.
    type State = BTreeMap<Key, i64>;

    fn key(_: &Request) -> &'static str {
        "accounts"
    }

    fn initial(_: &&'static str) -> Self::State {
        BTreeMap::new()
    }

    fn apply(state: &Self::State, request: &Request) -> (Self::State, Reply) {
        let balance = |account| state.get(&account).copied().unwrap_or(OPENING_BALANCE);
        let outcome = request.outcome(balance);
        let (mut next, (one, other)) = (state.clone(), request.accounts());
        next.extend([one, other].map(|it| (it, balance(it) + request.adds_to(it, outcome))));
        next.retain(|_, balance| *balance != OPENING_BALANCE);
        (next, outcome)
    }

    fn is_read(request: &Request) -> bool {
        !matches!(request, Request::Transfer { .. })
    }
}
