//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("causes_first", "causal_visibility"),
    Rename::property("nothing_unseen_is_lost", "no_lost_updates"),
    Rename::property("seen_is_replaced", "no_obsolete_siblings"),
    Rename::property("one_write_per_dot", "unique_write_ids"),
    Rename::property("written_once", "at_most_once_writes"),
    Rename::property("answered_is_kept", "acknowledged_writes_durable"),
    Rename::property("handed_over", "handoff_before_retiring"),
    Rename::property("reply_fits", "reply_matches_state"),
    Rename::property("same_copies", "replicas_converge"),
    Rename::flaw("forgets_the_causes", "no_cross_key_dependencies"),
    Rename::flaw("orders_each_node", "fifo_order_only"),
    Rename::flaw("shows_at_once", "applies_before_dependencies"),
    Rename::flaw("serves_behind", "no_session_guarantees"),
    Rename::flaw("replaces_its_past", "overwrites_unread_values"),
    Rename::flaw("keeps_the_seen", "keeps_resolved_siblings"),
    Rename::flaw("keeps_the_received", "keeps_overwritten_remote_values"),
    Rename::flaw("stores_the_result", "resolution_reuses_write_id"),
    Rename::flaw("writes_again", "retry_not_deduplicated"),
    Rename::flaw("tells_before_it_stores", "sends_before_sync"),
    Rename::flaw("retires_at_once", "retires_without_handoff"),
    Rename::flaw("trusts_the_retiring", "hands_off_to_retiring_node"),
    Rename::flaw("shows_the_smallest", "smallest_value_wins"),
    Rename::point("early", "dependency_missing"),
    Rename::point("behind", "replica_behind_client"),
    Rename::point("side_by_side", "siblings_created"),
    Rename::point("asked_again", "duplicate_request"),
]);
