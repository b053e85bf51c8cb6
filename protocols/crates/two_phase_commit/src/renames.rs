//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("atomic", "atomic_commit"),
    Rename::property("unanimous", "commit_is_unanimous"),
    Rename::property("no_lone_decision", "no_unilateral_decision"),
    Rename::property("votes_last", "votes_are_durable"),
    Rename::property("true_answers", "reply_matches_outcome"),
    Rename::property("resolved", "no_participant_in_doubt"),
    Rename::flaw("silence_is_consent", "missing_vote_counts_as_yes"),
    Rename::flaw("forgets_unacknowledged", "forgets_commit_before_acks"),
    Rename::flaw("forgets_what_it_did", "forgets_finished_transactions"),
    Rename::point("still_in_doubt", "restarted_in_doubt"),
    Rename::point("asked_again", "duplicate_request"),
    Rename::point("answered_again", "duplicate_request_answered"),
    Rename::setting("refuse", "abort_chance"),
]);
