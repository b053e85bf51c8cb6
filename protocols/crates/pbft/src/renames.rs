//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("in_order", "executes_in_order"),
    Rename::property("one_certificate", "no_conflicting_prepares"),
    Rename::property("one_proposal", "no_conflicting_proposals"),
    Rename::property("water_marks", "votes_within_water_marks"),
    Rename::property("patience_returns", "view_change_timeout_resets"),
    Rename::property("requests_are_timed", "view_change_timer_runs"),
    Rename::property("votes_in_its_view", "votes_only_in_current_view"),
    Rename::property("promises_are_durable", "votes_are_durable"),
    Rename::flaw("sign_of_life_suffices", "any_message_resets_timeout"),
    Rename::flaw("never_suspects", "no_view_change_timer"),
    Rename::flaw("role_is_fixed", "primary_never_rotates"),
    Rename::flaw("stays_patient", "timeout_never_resets"),
    Rename::flaw("executes_again", "retry_not_deduplicated"),
    Rename::point("answered_again", "duplicate_request_answered"),
    Rename::point("two_proposals", "conflicting_proposals"),
    Rename::point("committed_early", "committed_out_of_order"),
    Rename::point("told_what_is_committed", "commit_certificate_received"),
    Rename::point("out_of_patience", "primary_timed_out"),
    Rename::point("unsound_view_change", "invalid_view_change"),
    Rename::point("carried_over", "batch_reproposed"),
    Rename::setting("patience", "view_change_timeout"),
    Rename::setting("status", "status_interval"),
]);
