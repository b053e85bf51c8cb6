//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("hybrid_near_wall", "hybrid_drift_bounded"),
    Rename::property("hybrid_is_latest_reading", "hybrid_is_max_wall_time"),
    Rename::property("final_stamps", "timestamps_never_change"),
    Rename::flaw("stops_at_shorter_vector", "merge_truncates_vector"),
    Rename::flaw("tells_the_live_clock", "retry_gets_new_timestamp"),
    Rename::flaw("tells_before_it_writes", "sends_before_sync"),
    Rename::flaw("keeps_senders_counter", "hybrid_ignores_local_counter"),
    Rename::flaw("accepts_any_time", "no_max_offset_check"),
    Rename::point("caught_up", "lamport_clock_advanced"),
    Rename::point("own_time_later", "local_hybrid_time_ahead"),
    Rename::point("asked_again", "duplicate_request"),
]);
