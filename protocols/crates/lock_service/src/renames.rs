//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames, Subject as _};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("one_table", "lock_tables_agree"),
    Rename::property("one_holder", "one_holder_per_token"),
    Rename::property("tokens_grow", "monotonic_fencing_tokens"),
    Rename::property("newest_token", "stale_tokens_rejected"),
    Rename::property("wanted", "grants_only_to_waiters"),
    Rename::property("by_the_rules", "refused_only_on_deadlock"),
    Rename::property("reply_fits", "reply_matches_state"),
    Rename::property("waits_its_time", "no_early_timeouts"),
    Rename::property("counted", "hold_count_correct"),
    Rename::property("unlocked", "all_locks_released"),
    Rename::flaw("tokens_restart", "failover_resets_tokens"),
    Rename::flaw("counts_retries", "retry_not_deduplicated"),
    Rename::flaw("prolongs_waiting", "retry_resets_timeout"),
    Rename::flaw("serves_the_last", "lifo_wait_queue"),
    Rename::flaw("overlooks_long_cycles", "misses_long_deadlock_cycles"),
    Rename::flaw("refuses_waiters", "reports_false_deadlocks"),
    Rename::flaw("forgets_the_latest", "failover_drops_lease_timers"),
    Rename::point("held_twice", "reentrant_acquire"),
    Rename::point("waited_in_vain", "wait_timed_out"),
    Rename::point("lease_over", "lease_expired"),
])
.embedding(&sim_raft::RaftSubject::RENAMES);
