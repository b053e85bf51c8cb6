//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("replicas_differ", "replicas_on_distinct_servers"),
    Rename::property("moves_little", "minimal_key_movement"),
    Rename::property("counts_the_affected", "moved_key_count_correct"),
    Rename::property("changes_once", "at_most_once_ring_changes"),
    Rename::property("changes_are_kept", "ring_changes_durable"),
    Rename::property("reply_fits", "reply_matches_state"),
    Rename::flaw("hashes_modulo", "modulo_n_hashing"),
    Rename::flaw("counts_virtual_nodes", "replicas_share_server"),
    Rename::flaw("overlooks_new_copies", "undercounts_moved_keys"),
    Rename::flaw("repeats_old_changes", "retry_not_deduplicated"),
    Rename::point("added", "server_added"),
    Rename::point("removed", "server_removed"),
]);
