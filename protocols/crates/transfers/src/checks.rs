//! Safety and liveness checks, and the sequential model that histories are checked against.

use sim_core::check::linearizable::Model;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyValidator;
use sim_protocol_parts::rows::grow_to;
use sim_raft::Index;

use super::wire::{Reply, Request};
use super::{BankNode, Ledger, OPENING_BALANCE, Replica};

/// The highest applied index that a checker has seen for each shard. All replicas apply the same entries, so one index
/// per shard is enough.
#[derive(Clone, Default, Hash, Debug)]
struct AppliedIndexes(Vec<Index>);

impl AppliedIndexes {
    /// Returns the replica's ledger if the replica has applied entries that the checker has not yet seen for this
    /// shard. Otherwise, returns `None`.
    fn advance<'a>(&mut self, shard: usize, replica: &'a Replica) -> Option<&'a Ledger> {
        let (seen, commit) = (grow_to(&mut self.0, shard), replica.raft.commit());
        if commit <= *seen {
            return None;
        }
        *seen = commit;
        Some(replica.raft.machine())
    }
}

/// `never_overdrawn`: no account has a balance below zero.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoOverdrafts(AppliedIndexes);

impl Invariant<BankNode> for NoOverdrafts {
    fn observe(&mut self, step: &Step<'_, BankNode>) -> Result<(), String> {
        let replicas = step.state.map_or(&[][..], |bank| &bank.replicas);
        for (shard, replica) in replicas.iter().enumerate() {
            let Some(ledger) = self.0.advance(shard, replica) else { continue };
            if let Some((account, balance)) = ledger.balances().find(|(_, balance)| *balance < 0) {
                return Err(format!(
                    "account {account:?} was overdrawn: its balance was {balance} on node {}",
                    step.node
                ));
            }
        }
        Ok(())
    }
}

/// `money_conserved`: no account is locked, and no money has appeared or disappeared.
///
/// Once this condition is met, it must keep holding until the end of the run.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct EventualSettlement {
    applied: AppliedIndexes,
    shards: SortedMap<usize, ShardSummary>,
    since: Option<Time>,
}

/// A summary of one shard's locks and balances.
#[derive(Clone, Hash, Debug)]
struct ShardSummary {
    /// Each locked account, and the transaction that locks it.
    locks: Vec<(Key, RequestId)>,
    balances: Vec<(Key, i64)>,
    /// The difference between the sum of the shard's current balances and the sum of its opening balances.
    gained: i64,
}

impl EventualSettlement {
    fn sums(&self) -> (usize, i64) {
        let shards = self.shards.values();
        shards.fold((0, 0), |sum, shard| (sum.0 + shard.locks.len(), sum.1 + shard.gained))
    }
}

impl LivenessChecker<BankNode> for EventualSettlement {
    fn observe(&mut self, step: &Step<'_, BankNode>) {
        let replicas = step.state.map_or(&[][..], |bank| &bank.replicas);
        for (shard, replica) in replicas.iter().enumerate() {
            let Some(ledger) = self.applied.advance(shard, replica) else { continue };
            let gained = ledger.balances().map(|(_, balance)| balance - OPENING_BALANCE).sum();
            let locks = ledger.prepared().map(|holder| (holder.first, holder.id)).collect();
            let balances = ledger.balances().collect();
            self.shards.insert(shard, ShardSummary { locks, balances, gained });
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

    fn obstacle(&self) -> Option<&'static str> {
        Some(match self.sums() {
            _ if self.since.is_some() => "too late",
            (0, _) => "wrong total",
            _ => "lock held",
        })
    }
}

/// Checks that a leader's reply matches the transaction's outcome, as committed by the shard that holds the
/// transaction's first account.
impl ReplyValidator for BankNode {
    fn account(&self, id: RequestId, _: &Request, reply: &Reply) -> Result<(), String> {
        match self.replicas.iter().find_map(|replica| replica.raft.machine().reply_to(id)) {
            Some(outcome) if outcome == *reply => Ok(()),
            Some(outcome) => Err(format!("its ledger recorded {outcome:?}")),
            None => Err("its ledger recorded no outcome".into()),
        }
    }
}

/// Models all accounts as a single object, so that linearizability amounts to strict serializability.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct BankModel;

impl Model for BankModel {
    type Operation = Request;
    type Result = Reply;
    type Key = &'static str;
    /// Only balances that differ from the opening balance are stored, so that each state has one representation.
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
        next.extend([one, other].map(|key| (key, balance(key) + request.adds_to(key, outcome))));
        next.retain(|_, balance| *balance != OPENING_BALANCE);
        (next, outcome)
    }

    fn is_read(request: &Request) -> bool {
        !matches!(request, Request::Transfer { .. })
    }
}
