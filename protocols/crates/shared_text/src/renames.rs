//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("same_edits_same_text", "strong_convergence"),
    Rename::property("shows_what_was_typed", "text_matches_edits"),
    Rename::property("keeps_its_place", "insertion_order_preserved"),
    Rename::property("words_stay_whole", "no_interleaving"),
    Rename::property("one_edit_per_name", "unique_edit_ids"),
    Rename::property("answered_is_kept", "acknowledged_writes_durable"),
    Rename::property("same_text", "replicas_converge"),
    Rename::property("few_tombstones", "bounded_tombstones"),
    Rename::flaw("tie_by_arrival", "ties_broken_by_arrival"),
    Rename::flaw("forgets_erased", "no_tombstone"),
    Rename::flaw("counts_copies", "duplicate_edits_counted"),
    Rename::flaw("takes_the_latest", "acks_missing_edits"),
    Rename::flaw("drops_early_erasures", "drops_out_of_order_deletes"),
    Rename::flaw("tells_before_it_stores", "sends_before_sync"),
    Rename::flaw("tells_once", "no_retransmission"),
    Rename::flaw("position_paths", "logoot_interleaving"),
    Rename::flaw("no_site_in_path", "positions_without_site_id"),
    Rename::flaw("replaces_the_state", "overwrites_instead_of_merging"),
    Rename::point("typed_at_one_place", "concurrent_insert"),
    Rename::point("typed_beside_erased", "insert_beside_tombstone"),
    Rename::point("heard_again", "duplicate_update"),
    Rename::point("heard_too_early", "dependency_missing"),
    Rename::point("told_again", "edits_resent"),
    Rename::point("asked_again", "duplicate_request"),
    Rename::point("collected", "tombstone_collected"),
]);
