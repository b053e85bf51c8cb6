//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("buckets_in_order", "buckets_in_lru_order"),
    Rename::property("live_are_kept", "live_contacts_not_evicted"),
    Rename::property("closest_are_asked", "lookup_queries_k_closest"),
    Rename::property("silent_are_replaced", "dead_contacts_evicted"),
    Rename::property("lookups_are_served", "replies_list_k_closest"),
    Rename::property("returned_was_stored", "lookup_returns_stored_value"),
    Rename::property("replicated", "fully_replicated"),
    Rename::property("found", "stored_values_found"),
    Rename::flaw("replaces_the_oldest", "evicts_live_contacts"),
    Rename::flaw("keeps_its_place", "no_lru_update"),
    Rename::flaw("subtracts_ids", "distance_not_xor"),
    Rename::flaw("stops_without_progress", "lookup_stops_early"),
    Rename::flaw("stores_at_the_first", "stores_on_first_responders"),
    Rename::flaw("counts_the_silent", "counts_unresponsive_nodes"),
    Rename::flaw("waits_for_the_silent", "no_lookup_timeout"),
    Rename::flaw("answers_with_the_nearest", "returns_wrong_key"),
    Rename::flaw("ignores_newcomers", "no_handoff_on_join"),
    Rename::flaw("joins_halfway", "no_self_lookup_on_join"),
    Rename::point("stalled", "lookup_stalled"),
    Rename::point("silent", "contact_timed_out"),
    Rename::point("replaced", "contact_evicted"),
    Rename::setting("join", "join_delay"),
    Rename::setting("patience", "timeout"),
    Rename::setting("settled", "prefilled_buckets"),
]);
