//! The current names of the properties, coverage points and faults that stored files have under a former name.
//!
//! The table does not come from the migrations, so that it notices a row that they lose.

/// Returns the name under which `sim` reports something that a stored file calls `name`.
pub(super) fn current_name(name: &str) -> &str {
    match name {
        "acknowledged_is_kept" => "acknowledged_records_durable",
        "answered_is_kept" => "acknowledged_writes_durable",
        "backs_off" => "exponential_backoff",
        "collected" => "old_versions_collected",
        "counts_its_own_term" => "no_stale_acks_counted",
        "fast_backup" => "fast_log_backtracking",
        "files_exist" => "snapshot_files_exist",
        "foreign_tail" => "stale_log_suffix",
        "half_voted" => "half_of_votes_received",
        "hears_no_one" => "isolation_detected",
        "in_step" => "backup_in_sync",
        "jump" => "clock_jump",
        "left_alone" => "no_calls_during_cooldown",
        "old_term_counted" => "old_term_entry_on_majority",
        "one_change_at_a_time" => "one_reconfiguration_at_a_time",
        "opens_for_a_reason" => "opens_only_at_threshold",
        "replicated" => "fully_replicated",
        "session_answered" => "retry_deduplicated",
        "snapshot_is_the_prefix" => "snapshot_matches_log",
        "told_to_stand" => "timeout_now_received",
        "took_over" => "failover",
        "waits_for_the_primary" => "no_eligible_backup",
        _ => name,
    }
}
