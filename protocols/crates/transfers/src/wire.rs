//! Requests, replies, messages, timers and records.

use std::num::NonZeroU8;

use sim_protocol_parts::prelude::*;

use super::Ledger;

/// A client's transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Request {
    /// Moves money if the payer has sufficient funds.
    #[debug("transfer {amount} from {from:?} to {to:?}")]
    Transfer {
        /// The payer's account.
        from: Key,
        /// The payee's account.
        to: Key,
        /// The amount of money to transfer.
        amount: u32,
    },
    /// Reads an account.
    #[debug("balance {_0:?}")]
    Balance(Key),
    /// Reads the balances of two accounts atomically.
    #[debug("audit {_0:?} and {_1:?}")]
    Audit(Key, Key),
}

/// The outcome of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[non_exhaustive]
pub enum Reply {
    /// The transfer succeeded.
    #[debug("done")]
    Done,
    /// The payer has insufficient funds. No account was changed.
    #[debug("insufficient")]
    Insufficient,
    /// The balance of an account.
    #[debug("{_0}")]
    Balance(i64),
    /// The balances of two accounts.
    #[debug("{_0} and {_1}")]
    Balances(i64, i64),
}

impl Request {
    /// Returns the transaction's outcome for the given balances.
    pub(super) fn outcome(self, balance: impl Fn(Key) -> i64) -> Reply {
        match self {
            Self::Transfer { from, amount, .. } if balance(from) >= amount.into() => Reply::Done,
            Self::Transfer { .. } => Reply::Insufficient,
            Self::Balance(account) => Reply::Balance(balance(account)),
            Self::Audit(one, other) => Reply::Balances(balance(one), balance(other)),
        }
    }

    /// Returns the amount that this request adds to the balance of `account` if it ends with `outcome`. The amount is
    /// negative for the payer of a successful transfer.
    pub(super) fn adds_to(self, account: Key, outcome: Reply) -> i64 {
        let (Self::Transfer { from, to, amount }, Reply::Done) = (self, outcome) else { return 0 };
        i64::from(amount) * (i64::from(account == to) - i64::from(account == from))
    }

    /// Returns the two accounts in the order in which they appear in the request. If the request involves only one
    /// account, both elements are that account.
    pub(super) const fn accounts(self) -> (Key, Key) {
        match self {
            Self::Transfer { from: one, to: other, .. } | Self::Audit(one, other) => (one, other),
            Self::Balance(account) => (account, account),
        }
    }
}

/// Identifies a shard: a set of accounts and the Raft group that replicates them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("shard{_0}")]
pub struct ShardId(pub(super) u8);

impl ShardId {
    /// Returns the shard that stores `account`.
    pub(super) fn of(account: Key, shards: NonZeroU8) -> Self {
        Self(
            u8::try_from(account.0 % u32::from(shards.get()))
                .expect("the remainder is less than a u8 divisor"),
        )
    }
}

/// A transaction that has locked and read its first account.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{id} {request:?}, {first:?} has {balance}")]
pub struct PreparedTransaction {
    pub(super) id: RequestId,
    pub(super) request: Request,
    pub(super) first: Key,
    pub(super) second: Key,
    /// The number of transactions that have locked the first account, this one included.
    pub(super) lock_number: u64,
    /// The balance of the first account.
    pub(super) balance: i64,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
#[non_exhaustive]
pub enum Message {
    /// A message between the replicas of a shard.
    Raft(ShardId, sim_raft::Message<Ledger>),
    /// Asks the second account's shard to decide a prepared transaction.
    Prepared(PreparedTransaction),
    /// Reports the outcome that the second account's shard has committed for a transaction.
    Decided(PreparedTransaction, Reply),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
#[non_exhaustive]
pub enum Timer {
    /// A shard's Raft timer.
    Raft(ShardId, sim_raft::Timer),
    /// Triggers resending of prepared transactions that have no outcome yet.
    Resend,
}

/// A disk record, tagged with the shard that wrote it.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{_1:?} of {_0:?}")]
pub struct Record(pub(super) ShardId, pub(super) ShardWrite);

/// The contents of one atomic write by a shard.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub(super) enum ShardWrite {
    /// A single appended record.
    #[debug("{_0:?}")]
    Record(sim_raft::Record<Ledger>),
    /// Records that replace all of the shard's earlier records.
    #[debug("Checkpoint({} records)", _0.len())]
    Checkpoint(Rc<[sim_raft::Record<Ledger>]>),
}
