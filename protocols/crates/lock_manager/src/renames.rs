//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("tokens_grow", "monotonic_fencing_tokens"),
    Rename::property("no_circle", "no_deadlock"),
    Rename::property("unlocked", "all_locks_released"),
    Rename::flaw("fences_in_memory", "fencing_tokens_not_durable"),
    Rename::flaw("does_it_twice", "retry_not_deduplicated"),
    Rename::flaw("newcomers_first", "lifo_wait_queue"),
    Rename::flaw("no_circle_check", "no_deadlock_detection"),
    Rename::flaw("waits_for_the_dead", "leases_never_expire"),
    Rename::flaw("waits_for_the_deaf", "retry_renews_lease"),
    Rename::point("circle", "deadlock_detected"),
    Rename::point("out_of_date", "stale_lock_request"),
    Rename::point("lease_over", "lease_expired"),
    Rename::point("done_before", "duplicate_request"),
    Rename::point("manager_back", "manager_restarted"),
    Rename::point("store_back", "store_restarted"),
]);
