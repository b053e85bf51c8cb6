//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames, Subject as _};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("reply_fits", "reply_matches_state"),
    Rename::property("settled", "money_conserved"),
    Rename::flaw("compares_before_locking", "checks_balance_before_locking"),
    Rename::flaw("locks_payer_first", "no_lock_ordering"),
    Rename::flaw("decides_again", "transfer_applied_twice"),
    Rename::point("insufficient", "insufficient_funds"),
    Rename::point("asked_again", "duplicate_request"),
])
.embedding(&sim_raft::RaftSubject::RENAMES);
