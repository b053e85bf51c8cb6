//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("answered_is_kept", "acknowledged_writes_durable"),
    Rename::property("recovers_the_past", "recovers_log_prefix"),
    Rename::property("log_stays_short", "bounded_log_size"),
    Rename::property("covered_files_go", "obsolete_segments_deleted"),
    Rename::flaw("syncs_again", "retries_failed_fsync"),
    Rename::flaw("goes_on_after_gap", "replays_past_gap"),
    Rename::flaw("keeps_the_tail", "torn_tail_not_truncated"),
    Rename::flaw("covers_waiting", "checkpoint_drops_pending_entries"),
    Rename::flaw("marker_before_snapshot", "installs_unsynced_snapshot"),
    Rename::flaw("truncates_before_marker", "truncates_before_snapshot_durable"),
    Rename::point("answered_again", "duplicate_request_answered"),
]);
