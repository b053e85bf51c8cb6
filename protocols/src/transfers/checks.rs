//! The invariant and the goal of transfers, and the model by which their histories are judged.

use std::collections::BTreeMap;

use sim_core::check::linearizable::Model;
use sim_core::check::{Goal, Invariant, Step};
use sim_core::id::RequestId;
use sim_core::time::Time;
use sim_raft::Index;

use super::wire::{Reply, Request};
use super::{Bank, Ledger, OPENING_BALANCE};
use sim_protocol_parts::kv::Key;
use sim_protocol_parts::replies::Accountable;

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
#[derive(Clone, Default, Hash, Debug)]
pub struct NeverOverdrawn(Applied);

impl Invariant<Bank> for NeverOverdrawn {
    fn observe(&mut self, step: &Step<'_, Bank>) -> Result<(), String> {
        let mut balances = self.0.later(step).into_iter().flat_map(|(_, ledger)| ledger.balances());
        match balances.find(|(_, balance)| *balance < 0) {
            Some((account, balance)) => {
                Err(format!("{account:?} has a balance of {balance} on {}", step.node))
            }
            None => Ok(()),
        }
    }
}

/// `settled`: no account is locked, and together the accounts have the money with which they opened; and that remains so.
#[derive(Clone, Default, Hash, Debug)]
pub struct Settled {
    applied: Applied,
    /// For each shard its locked accounts, and the money that it has gained.
    shards: BTreeMap<usize, (usize, i64)>,
    since: Option<Time>,
}

impl Settled {
    fn sums(&self) -> (usize, i64) {
        self.shards.values().fold((0, 0), |sum, shard| (sum.0 + shard.0, sum.1 + shard.1))
    }
}

impl Goal<Bank> for Settled {
    fn observe(&mut self, step: &Step<'_, Bank>) {
        for (shard, ledger) in self.applied.later(step) {
            let gained = ledger.balances().map(|(_, balance)| balance - OPENING_BALANCE).sum();
            self.shards.insert(shard, (ledger.prepared().count(), gained));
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
        match self.sums() {
            (0, gained) => format!("the sum of all balances has changed by {gained}"),
            (1, _) => "an account is locked".into(),
            (locked, _) => format!("{locked} accounts are locked"),
        }
    }
}

/// A leader replies with the outcome that the shard of the first account has committed.
impl Accountable for Bank {
    fn account(&self, id: RequestId, _: &Request, reply: &Reply) -> Result<(), String> {
        match self.replicas.iter().find_map(|replica| replica.raft.machine().reply_to(id)) {
            Some(outcome) if outcome == *reply => Ok(()),
            Some(outcome) => Err(format!("its ledger has {outcome:?}")),
            None => Err("its ledger has no outcome".into()),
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
