//! Requests, replies, messages, timers and records.

use std::fmt;
use std::num::NonZeroU8;

use sim_core::id::RequestId;
use sim_core::subject::Named;

use super::Ledger;
use sim_protocol_parts::kv::Key;

/// A transaction of a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Request {
    /// Moves money, if the payer has it.
    Transfer {
        /// The payer's account.
        from: Key,
        /// The payee's account.
        to: Key,
        /// The amount.
        amount: u32,
    },
    /// Reads an account.
    Balance(Key),
    /// Reads two accounts at one instant.
    Audit(Key, Key),
}

/// The outcome of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Reply {
    /// The money has moved.
    Done,
    /// The payer has less than the amount, and no account has changed.
    Insufficient,
    /// The balance of an account.
    Balance(i64),
    /// The balances of two accounts.
    Balances(i64, i64),
}

impl Request {
    /// Its outcome, if its accounts have these balances.
    pub(super) fn outcome(self, balance: impl Fn(Key) -> i64) -> Reply {
        match self {
            Self::Transfer { from, amount, .. } if balance(from) >= amount.into() => Reply::Done,
            Self::Transfer { .. } => Reply::Insufficient,
            Self::Balance(account) => Reply::Balance(balance(account)),
            Self::Audit(one, other) => Reply::Balances(balance(one), balance(other)),
        }
    }

    /// The amount that it adds to an account, with this outcome.
    pub(super) fn adds_to(self, account: Key, outcome: Reply) -> i64 {
        let (Self::Transfer { from, to, amount }, Reply::Done) = (self, outcome) else { return 0 };
        i64::from(amount) * (i64::from(account == to) - i64::from(account == from))
    }

    /// Its accounts as it names them; the same one twice, if it has only one.
    pub(super) const fn accounts(self) -> (Key, Key) {
        match self {
            Self::Transfer { from: one, to: other, .. } | Self::Audit(one, other) => (one, other),
            Self::Balance(account) => (account, account),
        }
    }
}

/// A shard: some accounts, and the group of Raft that replicates them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Shard(pub(super) u8);

impl Shard {
    /// The shard of an account.
    pub(super) fn of(account: Key, shards: NonZeroU8) -> Self {
        Self(u8::try_from(account.0 % u32::from(shards.get())).expect("below a u8"))
    }
}

/// A transaction that has locked and read its first account.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Prepared {
    pub(super) id: RequestId,
    pub(super) request: Request,
    pub(super) first: Key,
    pub(super) second: Key,
    /// The number of transactions that have locked the first account, this one included.
    pub(super) turn: u64,
    /// The balance of the first account.
    pub(super) balance: i64,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
#[non_exhaustive]
pub enum Message {
    /// A message between the replicas of a shard.
    Raft(Shard, sim_raft::Message<Ledger>),
    /// The shard of the first account asks that of the second one to decide.
    Prepared(Prepared),
    /// The shard of the second account has committed this outcome.
    Decided(Prepared, Reply),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
#[non_exhaustive]
pub enum Timer {
    /// A timer of the replica of a shard.
    Raft(Shard, sim_raft::Timer),
    /// Prepared transactions without an outcome are sent again.
    Resend,
}

/// A record on a node's disk: one of the replica of a shard.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Record(pub(super) Shard, pub(super) sim_raft::Record<Ledger>);

/// The syntax of scripts.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Transfer { from, to, amount } => {
                write!(f, "transfer {amount} from {from:?} to {to:?}")
            }
            Self::Balance(account) => write!(f, "balance {account:?}"),
            Self::Audit(one, other) => write!(f, "audit {one:?} and {other:?}"),
        }
    }
}

/// The syntax of expected replies in scripts.
impl fmt::Debug for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Done => f.write_str("done"),
            Self::Insufficient => f.write_str("insufficient"),
            Self::Balance(balance) => write!(f, "{balance}"),
            Self::Balances(one, other) => write!(f, "{one} and {other}"),
        }
    }
}

impl fmt::Debug for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "shard{}", self.0)
    }
}

impl fmt::Debug for Prepared {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {:?}, {:?} has {}", self.id, self.request, self.first, self.balance)
    }
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} of {:?}", self.1, self.0)
    }
}
