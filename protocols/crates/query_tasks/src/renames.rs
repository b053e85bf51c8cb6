//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("outputs_exist", "selected_outputs_exist"),
    Rename::property("counted_once", "rows_counted_once"),
    Rename::flaw("counts_every_attempt", "retried_task_counted_twice"),
    Rename::flaw("answers_without", "omits_straggler_rows"),
    Rename::flaw("begins_at_one", "reuses_query_ids"),
    Rename::flaw("waits_for_the_dead", "failed_task_not_retried"),
    Rename::flaw("asks_the_same", "retries_on_dead_worker"),
    Rename::point("exchange_back", "exchange_restarted"),
    Rename::point("coordinator_back", "coordinator_restarted"),
    Rename::setting("patience", "timeout"),
    Rename::setting("work", "task_duration"),
]);
