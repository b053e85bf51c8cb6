//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("chosen_stays", "chosen_value_is_stable"),
    Rename::property("answered_is_chosen", "returned_value_is_chosen"),
    Rename::flaw("ballots_shared", "ballots_not_unique"),
    Rename::flaw("copied_promises_counted", "duplicate_promises_counted"),
    Rename::flaw("acceptance_is_no_promise", "accept_does_not_raise_promise"),
    Rename::flaw("adopts_lowest", "adopts_lowest_ballot"),
    Rename::flaw("half_quorum_of_even", "half_counts_as_majority"),
    Rename::flaw("proposes_nothing", "proposes_default_value"),
    Rename::flaw("answers_as_asked", "returns_unchosen_value"),
    Rename::flaw("exercise_as_written", "reply_senders_not_checked"),
    Rename::flaw("lecture_as_written", "ignores_ballot_zero"),
    Rename::point("told_another", "other_value_returned"),
    Rename::point("outbid", "proposer_preempted"),
    Rename::point("half_promised", "half_of_promises_received"),
    Rename::point("copied_promise", "duplicate_promise"),
    Rename::setting("ask", "learner_timeout"),
    Rename::setting("last_round", "max_round"),
    Rename::setting("patience", "timeout"),
]);
