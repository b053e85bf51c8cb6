//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("answered_is_held", "acknowledged_writes_on_quorum"),
    Rename::property("answers_never_regress", "no_stale_versions_returned"),
    Rename::property("same_copies", "replicas_converge"),
    Rename::flaw("ack_not_durable", "acknowledges_before_sync"),
    Rename::flaw("half_quorum_of_even", "half_counts_as_majority"),
    Rename::flaw("copied_acks_counted", "duplicate_acks_counted"),
    Rename::flaw("tells_before_it_stores", "sends_before_sync"),
    Rename::flaw("older_holders_counted", "stale_replicas_counted"),
    Rename::flaw("doubt_is_failure", "timeout_reported_as_failure"),
    Rename::flaw("undoes_by_deleting", "rollback_deletes_key"),
    Rename::point("late_answer", "stale_reply"),
    Rename::point("copied_ack", "duplicate_ack"),
    Rename::point("told_again", "retry_before_quorum"),
    Rename::point("answered_again", "duplicate_request_answered"),
    Rename::setting("level", "consistency"),
    Rename::setting("read", "read_quorum"),
    Rename::setting("write", "write_quorum"),
]);
