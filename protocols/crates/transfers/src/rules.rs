//! The rules that make transfers correct. Each function explains why its rule is needed, and gives the correct
//! behaviour before the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::wire::{PreparedTransaction, Request};
use super::{Flaw, Ledger};

/// Returns a transaction's two accounts in the order in which it must lock them. All transactions use ascending key
/// order, which prevents deadlock.
pub(super) fn lock_order(request: Request, flaw: Option<Flaw>) -> (Key, Key) {
    let (one, other) = request.accounts();
    let ordered = (one.min(other), one.max(other));
    if flaw != Some(Flaw::NoLockOrdering) { ordered } else { (one, other) }
}

/// A transfer must check the balance after it acquires the lock. The balance at the time the request arrived may be
/// stale, because transfers ahead in the queue may have spent the money.
pub(super) fn balance_to_check(
    request: Request,
    locked: i64,
    on_arrival: i64,
    flaw: Option<Flaw>,
) -> i64 {
    if flaw != Some(Flaw::ChecksBalanceBeforeLocking) {
        return locked;
    }
    if matches!(request, Request::Transfer { .. }) { on_arrival } else { locked }
}

/// Reads must also wait for the account's lock. The transfer that holds the lock may already be visible to clients on
/// the other shard, so reading without waiting could return a stale balance.
pub(super) fn waits_for_lock(request: Request, flaw: Option<Flaw>) -> bool {
    !matches!((request, flaw), (Request::Balance(_), Some(Flaw::ReadsLockedAccounts)))
}

impl Ledger {
    /// Returns whether the transaction has yet to be decided. The first shard keeps resending a transaction until it
    /// receives the outcome, and these duplicates must not be decided again.
    pub(super) fn is_new(&self, transaction: &PreparedTransaction, flaw: Option<Flaw>) -> bool {
        let latest = self.latest_lock_number(transaction.first);
        transaction.lock_number > latest
            || transaction.lock_number == latest && flaw == Some(Flaw::TransferAppliedTwice)
    }
}
