//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("nothing_is_forgotten", "updates_durable"),
    Rename::property("one_update_per_dot", "unique_update_ids"),
    Rename::property("counted_once", "at_most_once_updates"),
    Rename::property("counts_what_it_knows", "counter_matches_updates"),
    Rename::property("additions_win", "add_wins"),
    Rename::property("same_updates_same_state", "strong_convergence"),
    Rename::property("reply_fits", "reply_matches_state"),
    Rename::property("within_what_was_asked", "counter_within_bounds"),
    Rename::property("same_state", "replicas_converge"),
    Rename::flaw("decrements_in_place", "non_monotonic_decrement"),
    Rename::flaw("merges_balances", "merge_loses_decrements"),
    Rename::flaw("adds_up_tallies", "merge_not_idempotent"),
    Rename::flaw("shares_an_identity", "duplicate_replica_id"),
    Rename::flaw("counts_retries", "retry_not_deduplicated"),
    Rename::flaw("removed_comes_back", "resurrects_removed_elements"),
    Rename::flaw("ignores_adding_again", "ignores_repeated_add"),
    Rename::flaw("tie_by_arrival", "ties_broken_by_arrival"),
    Rename::flaw("stamps_by_clock", "trusts_wall_clocks"),
    Rename::flaw("counts_sent_as_received", "no_retransmission"),
    Rename::flaw("tells_only_the_latest", "restart_drops_unsent_deltas"),
    Rename::flaw("skips_the_first", "read_omits_first_element"),
    Rename::point("asked_again", "duplicate_request"),
    Rename::point("refused", "unsupported_operation"),
    Rename::point("heard_again", "duplicate_update"),
    Rename::point("sent_everything", "full_state_sent"),
    Rename::point("same_time", "timestamp_tie"),
]);
