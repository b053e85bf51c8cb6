//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("one_vote", "one_value_per_round"),
    Rename::property("timeouts_grow", "timeout_grows_on_false_suspicion"),
    Rename::property("decides", "termination"),
    Rename::flaw("believes_the_poll", "decides_in_first_phase"),
    Rename::flaw("most_of_those_heard", "majority_of_responders_only"),
    Rename::flaw("copies_counted", "duplicates_counted"),
    Rename::flaw("late_ones_counted", "stale_messages_counted"),
    Rename::flaw("speaks_unasked", "reports_unproposed_value"),
    Rename::flaw("half_quorum_of_even", "half_counts_as_majority"),
    Rename::point("joined", "joined_without_proposal"),
    Rename::point("took_up", "value_adopted"),
    Rename::point("tossed", "coin_tossed"),
    Rename::point("came_late", "stale_message"),
    Rename::point("copied", "duplicate_message"),
    Rename::setting("escape", "termination"),
]);
