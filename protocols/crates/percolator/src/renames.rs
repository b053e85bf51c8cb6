//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("timestamps_grow", "monotonic_timestamps"),
    Rename::property("one_fate", "atomic_commit"),
    Rename::property("locks_last", "locks_are_durable"),
    Rename::property("unlocked", "all_locks_released"),
    Rename::flaw("compares_starts", "conflicts_by_start_timestamp"),
    Rename::flaw("visible_by_start", "visibility_by_start_timestamp"),
    Rename::flaw("reads_past_locks", "reads_ignore_locks"),
    Rename::flaw("locks_twice", "locks_not_exclusive"),
    Rename::flaw("undoes_when_in_doubt", "unilateral_abort"),
    Rename::flaw("forgets_what_it_undid", "no_rollback_record"),
    Rename::flaw("forgotten_is_nothing", "expired_snapshot_reads_empty"),
    Rename::point("read_the_past", "old_version_read"),
    Rename::point("past_forgotten", "snapshot_too_old"),
    Rename::point("client_undone", "transaction_timed_out"),
    Rename::point("undone_unseen", "unknown_transaction_queried"),
    Rename::point("locks_kept", "restarted_with_locks"),
    Rename::point("oracle_back", "oracle_restarted"),
    Rename::setting("patience", "lock_ttl"),
    Rename::setting("versions", "max_versions"),
]);
