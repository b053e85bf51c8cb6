//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames, Subject as _};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("acknowledged_is_kept", "acknowledged_records_durable"),
    Rename::property("read_is_kept", "consumed_records_durable"),
    Rename::property("same_below_high_watermark", "logs_match_to_high_watermark"),
    Rename::property("appended_once", "no_duplicate_records"),
    Rename::property("only_replicas_store", "removed_replicas_delete_log"),
    Rename::property("reply_fits", "reply_matches_state"),
    Rename::property("in_sync", "all_in_sync"),
    Rename::flaw("moves_at_once", "reassigns_before_catch_up"),
    Rename::flaw("waits_for_old_replicas", "reassignment_awaits_dead_broker"),
    Rename::flaw("stays_eligible", "stale_replica_stays_eligible"),
    Rename::point("took_over", "failover"),
])
.embedding(&sim_raft::RaftSubject::RENAMES);
