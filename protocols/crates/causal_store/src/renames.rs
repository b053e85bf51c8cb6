//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("nothing_unseen_is_lost", "no_lost_updates"),
    Rename::property("overwritten_stays_away", "no_resurrected_values"),
    Rename::property("one_value_per_dot", "unique_write_ids"),
    Rename::property("written_once", "at_most_once_writes"),
    Rename::property("answered_is_kept", "acknowledged_writes_durable"),
    Rename::property("shows_what_was_seen", "session_guarantees"),
    Rename::property("same_copies", "replicas_converge"),
    Rename::flaw("overwrites_unseen", "overwrites_concurrent_values"),
    Rename::flaw("more_wins", "merge_discards_smaller_history"),
    Rename::flaw("brings_back", "resurrects_overwritten_values"),
    Rename::flaw("forgets_the_deleted", "no_tombstone"),
    Rename::flaw("answers_behind", "no_read_your_writes"),
    Rename::flaw("writes_again", "retry_not_deduplicated"),
    Rename::flaw("tells_before_it_stores", "sends_before_sync"),
    Rename::flaw("hashes_the_keys", "merkle_tree_ignores_values"),
    Rename::flaw("tree_not_fed", "merkle_tree_not_updated"),
    Rename::point("side_by_side", "siblings_created"),
    Rename::point("met", "concurrent_value_received"),
    Rename::point("overwritten_again", "obsolete_value_received"),
    Rename::point("behind", "replica_behind_client"),
    Rename::point("asked_again", "duplicate_request"),
]);
