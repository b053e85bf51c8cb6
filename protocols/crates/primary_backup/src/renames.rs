//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("answered_is_kept", "acknowledged_writes_durable"),
    Rename::property("in_step", "backup_in_sync"),
    Rename::flaw("answers_alone", "replies_without_replicating"),
    Rename::flaw("reads_alone", "reads_without_backup"),
    Rename::flaw("promotes_itself", "backup_promotes_itself"),
    Rename::flaw("ready_at_once", "acks_view_before_transfer"),
    Rename::flaw("moves_on_unacknowledged", "promotes_uninitialised_backup"),
    Rename::flaw("deaf_server_stays", "unreachable_server_not_replaced"),
    Rename::point("took_over", "failover"),
    Rename::point("waits_for_the_primary", "no_eligible_backup"),
    Rename::point("late_state", "stale_state_transfer"),
    Rename::point("answered_again", "duplicate_request_answered"),
    Rename::point("hears_no_one", "isolation_detected"),
    Rename::setting("patience", "timeout"),
    Rename::setting("ping", "ping_interval"),
]);
