//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("done_once", "at_most_once_steps"),
    Rename::property("last_first", "reverse_compensation_order"),
    Rename::property("settled", "sagas_terminate"),
    Rename::flaw("skips_who_is_silent", "timed_out_step_not_compensated"),
    Rename::flaw("gives_up_undoing", "compensation_not_retried"),
    Rename::flaw("undoes_all_at_once", "compensates_in_parallel"),
    Rename::flaw("begins_unwritten", "start_not_durable"),
    Rename::flaw("fails_unwritten", "abort_not_durable"),
    Rename::flaw("ends_unwritten", "outcome_not_durable"),
    Rename::flaw("done_unwritten", "step_not_durable"),
    Rename::flaw("does_it_twice", "retry_not_deduplicated"),
    Rename::flaw("forgets_what_it_undid", "runs_step_after_compensation"),
    Rename::flaw("follows_new_definitions", "definition_changes_mid_saga"),
    Rename::point("went_back", "compensation_started"),
    Rename::point("gave_up", "step_timed_out"),
    Rename::point("undo_unanswered", "compensation_timed_out"),
    Rename::point("undone_unseen", "compensation_before_step"),
    Rename::point("came_too_late", "step_after_compensation"),
    Rename::point("done_before", "duplicate_request"),
    Rename::point("began_again", "saga_resumed"),
    Rename::point("service_back", "service_restarted"),
]);
