//! The rules on which transfers rest. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::wire::{Prepared, Request};
use super::{Flaw, Ledger};

/// All transactions lock their accounts in one order, so that no two of them each hold the lock that the other needs.
pub(super) fn lock_order(request: Request, flaw: Option<Flaw>) -> (Key, Key) {
    let (one, other) = request.accounts();
    let ordered = (one.min(other), one.max(other));
    if flaw == Some(Flaw::LocksPayerFirst) { (one, other) } else { ordered }
}

/// A transfer compares its amount with the balance under its lock: the transfers before it in the queue may have spent the
/// money that was there when it arrived.
pub(super) fn compared(request: Request, locked: i64, on_arrival: i64, flaw: Option<Flaw>) -> i64 {
    match (request, flaw) {
        (Request::Transfer { .. }, Some(Flaw::ComparesBeforeLocking)) => on_arrival,
        _ => locked,
    }
}

/// A read waits for the lock too: the second shard may have decided a transfer, and shown it to a client.
pub(super) fn waits_for_lock(request: Request, flaw: Option<Flaw>) -> bool {
    !matches!((request, flaw), (Request::Balance(_), Some(Flaw::ReadsLockedAccounts)))
}

impl Ledger {
    /// A transaction is decided once. The first shard sends it again until it has the outcome.
    pub(super) fn is_new(&self, it: &Prepared, flaw: Option<Flaw>) -> bool {
        let latest = self.latest_turn(it.first);
        it.turn > latest || it.turn == latest && flaw == Some(Flaw::DecidesAgain)
    }
}
