//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("reply_fits", "reply_matches_state"),
    Rename::property("collected", "old_versions_collected"),
    Rename::flaw("collects_visible", "gc_drops_visible_versions"),
    Rename::flaw("deletes_at_once", "delete_drops_all_versions"),
    Rename::flaw("reads_ahead", "replica_serves_stale_snapshot"),
    Rename::flaw("installs_one_by_one", "commit_applied_non_atomically"),
    Rename::flaw("conflicts_with_itself", "retried_commit_conflicts"),
    Rename::flaw("aborts_pin_horizon", "aborts_block_gc"),
    Rename::flaw("asks_the_first_reader", "gc_checks_only_one_snapshot"),
    Rename::point("read_the_past", "old_version_read"),
    Rename::point("committed_before", "duplicate_commit"),
    Rename::point("too_old", "snapshot_too_old"),
    Rename::point("primary_back", "primary_restarted"),
    Rename::point("replica_back", "replica_restarted"),
    Rename::setting("patience", "snapshot_ttl"),
]);
