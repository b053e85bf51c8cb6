//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("written_once", "at_most_once_writes"),
    Rename::property("answered_is_kept", "acknowledged_writes_durable"),
    Rename::property("reply_fits", "reply_matches_state"),
    Rename::property("gossips_with_others", "no_self_gossip"),
    Rename::property("same_copies", "replicas_converge"),
    Rename::flaw("counter_only", "versions_without_node_id"),
    Rename::flaw("takes_the_latest", "last_arrival_wins"),
    Rename::flaw("answers_before_it_stores", "answers_before_sync"),
    Rename::flaw("writes_again", "retry_not_deduplicated"),
    Rename::flaw("same_partner", "always_same_peer"),
    Rename::flaw("picks_itself", "gossips_with_itself"),
    Rename::flaw("awaits_answers", "round_blocks_on_reply"),
    Rename::flaw("never_stops", "rumour_never_stops"),
    Rename::flaw("reads_its_own_writes", "serves_only_local_writes"),
    Rename::flaw("drops_later_tombstones", "expires_wrong_tombstone"),
    Rename::point("outdated", "stale_update"),
    Rename::point("buried", "deletion_received"),
    Rename::point("asked_again", "duplicate_request"),
    Rename::point("lost_interest", "rumour_stopped"),
    Rename::point("missed", "anti_entropy_repair"),
    Rename::setting("grace", "tombstone_ttl"),
    Rename::setting("stop", "stop_rule"),
]);
