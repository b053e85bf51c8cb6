//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("backs_off", "exponential_backoff"),
    Rename::property("tries_enough", "exact_attempt_limit"),
    Rename::flaw("never_doubles", "constant_backoff"),
    Rename::flaw("counts_retries", "attempt_limit_off_by_one"),
    Rename::flaw("pauses_from_the_call", "backoff_timed_from_send"),
    Rename::setting("base", "base_delay"),
]);
