//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("served_in_time", "staleness_within_ttl"),
    Rename::property("served_is_committed", "no_dirty_reads"),
    Rename::property("leases_are_new", "unique_leases"),
    Rename::property("on_its_replicas", "cached_only_on_replicas"),
    Rename::property("copies_agree", "cache_matches_database"),
    Rename::flaw("invalidates_later", "acks_before_invalidating"),
    Rename::flaw("counts_from_copy", "ttl_starts_on_arrival"),
    Rename::flaw("renews_on_read", "read_renews_ttl"),
    Rename::flaw("keeps_entries_on_disk", "stale_entries_survive_restart"),
    Rename::flaw("ignores_misses", "read_ignores_invalidated_replica"),
    Rename::flaw("counts_versions_itself", "version_from_cached_copy"),
    Rename::flaw("salts_its_ring", "per_process_hash_seed"),
    Rename::flaw("denies_foreign_keys", "non_replica_serves_reads"),
    Rename::flaw("hashes_no_key", "constant_hash"),
    Rename::flaw("repeats_leases", "reuses_lease_ids"),
    Rename::point("written_before", "duplicate_write"),
    Rename::setting("level", "consistency"),
    Rename::setting("places", "virtual_nodes"),
]);
