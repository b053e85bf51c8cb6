//! The rules that make transfers correct. Each function explains why its rule is needed, and gives the correct
//! behaviour before the flaws that break it.

use sim_protocol_parts::prelude::*;

use super::wire::{PreparedTransaction, Request};
use super::{Flaw, Ledger};

/// All transactions lock their accounts in the same order, which prevents deadlock.
pub(super) fn lock_order(request: Request, flaw: Option<Flaw>) -> (Key, Key) {
    let (one, other) = request.accounts();
    let ordered = (one.min(other), one.max(other));
    if flaw != Some(Flaw::LocksPayerFirst) { ordered } else { (one, other) }
}

/// A transfer checks the balance while holding the lock, because transfers ahead of it in the queue may have spent the
/// money since it arrived.
pub(super) fn balance_to_check(
    request: Request,
    locked: i64,
    on_arrival: i64,
    flaw: Option<Flaw>,
) -> i64 {
    if flaw != Some(Flaw::ComparesBeforeLocking) {
        return locked;
    }
    if matches!(request, Request::Transfer { .. }) { on_arrival } else { locked }
}

/// Reads wait for the lock too, because a transfer may already be visible to clients on its second shard.
pub(super) fn waits_for_lock(request: Request, flaw: Option<Flaw>) -> bool {
    !matches!((request, flaw), (Request::Balance(_), Some(Flaw::ReadsLockedAccounts)))
}

impl Ledger {
    /// Each transaction is decided only once, although the first shard resends it until it receives the outcome.
    pub(super) fn is_new(&self, transaction: &PreparedTransaction, flaw: Option<Flaw>) -> bool {
        let latest = self.latest_lock_number(transaction.first);
        transaction.lock_number > latest
            || transaction.lock_number == latest && flaw == Some(Flaw::DecidesAgain)
    }
}
