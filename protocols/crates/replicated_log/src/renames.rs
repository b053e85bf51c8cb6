//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("acknowledged_is_kept", "acknowledged_records_durable"),
    Rename::property("read_is_kept", "consumed_records_durable"),
    Rename::property("same_below_high_watermark", "logs_match_to_high_watermark"),
    Rename::property("appended_once", "no_duplicate_records"),
    Rename::property("reply_fits", "reply_matches_state"),
    Rename::flaw("compares_offsets_alone", "no_leader_epoch_check"),
    Rename::flaw("counts_diverged", "counts_divergent_records"),
    Rename::flaw("joins_at_high_watermark", "joins_isr_at_stale_watermark"),
    Rename::flaw("ignores_joining", "ignores_new_isr_member"),
    Rename::flaw("removes_unregistered", "shrinks_isr_without_controller"),
    Rename::flaw("one_follower_suffices", "commits_without_full_isr"),
    Rename::flaw("fetches_unflushed", "follower_acks_before_sync"),
    Rename::flaw("appends_again", "retry_not_deduplicated"),
    Rename::flaw("appends_late_records", "follower_appends_duplicates"),
    Rename::flaw("waits_for_the_slow", "never_shrinks_isr"),
    Rename::flaw("reads_the_one_before", "read_offset_off_by_one"),
    Rename::flaw("remembers_the_removed", "returns_truncated_offsets"),
    Rename::point("took_over", "failover"),
    Rename::point("late_answer", "stale_reply"),
    Rename::point("asked_again", "duplicate_request"),
]);
