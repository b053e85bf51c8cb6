//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("one_log", "state_machine_safety"),
    Rename::property("counts_its_own_ballot", "no_stale_acks_counted"),
    Rename::flaw("starts_afresh", "ignores_accepted_entries"),
    Rename::flaw("stops_at_gap", "recovery_stops_at_gap"),
    Rename::flaw("learns_what_it_accepted", "applies_unchosen_entry"),
    Rename::flaw("half_quorum_of_even", "half_counts_as_majority"),
    Rename::flaw("deaf_leader_stays", "no_check_quorum"),
    Rename::flaw("outbids_itself", "disruptive_candidate"),
    Rename::point("lonely_leader_resigned", "check_quorum_failed"),
    Rename::point("taken_up", "entry_reproposed"),
    Rename::point("accepted_earlier", "accepted_in_older_ballot"),
    Rename::point("session_answered", "retry_deduplicated"),
]);
