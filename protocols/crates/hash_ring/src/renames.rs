//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("one_at_a_time", "one_owner_per_key"),
    Rename::property("moves_little", "minimal_key_movement"),
    Rename::property("settled", "rebalancing_completes"),
    Rename::flaw("answers_at_once", "serves_before_handoff"),
    Rename::flaw("next_too_soon", "overlapping_ring_changes"),
    Rename::flaw("ring_unwritten", "ring_not_durable"),
    Rename::flaw("parcel_unwritten", "transfer_not_durable"),
    Rename::flaw("leaves_sessions_behind", "sessions_not_transferred"),
    Rename::flaw("spreads_by_remainder", "modulo_n_hashing"),
    Rename::flaw("ends_at_the_top", "no_ring_wraparound"),
    Rename::point("moved", "rebalanced"),
    Rename::point("busy", "change_during_transfer"),
    Rename::point("on_its_way", "key_in_transit"),
    Rename::point("sent_again", "duplicate_transfer"),
    Rename::point("asked_again", "duplicate_request"),
    Rename::setting("places", "virtual_nodes"),
]);
