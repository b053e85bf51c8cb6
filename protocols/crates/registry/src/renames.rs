//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("leased", "no_expired_services_listed"),
    Rename::property("up_to_date", "no_missed_notifications"),
    Rename::property("remembers", "notified_changes_durable"),
    Rename::property("discovered", "lists_exactly_live_services"),
    Rename::flaw("keeps_the_silent", "leases_never_expire"),
    Rename::flaw("waits_for_the_next", "watch_misses_changes"),
    Rename::flaw("tells_unwritten", "notifies_before_sync"),
    Rename::flaw("waits_for_the_timer", "lists_expired_after_pause"),
    Rename::point("lease_over", "lease_expired"),
    Rename::point("told_of_a_change", "watcher_notified"),
]);
