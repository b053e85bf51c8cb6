//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: retried_task_counted_twice }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "query_tasks/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A task that was executed twice is counted twice.
    #[breaks(rows_counted_once)]
    #[flaw(trigger = "executed_twice", scenario = "query_tasks/slow_worker")]
    RetriedTaskCountedTwice,
    /// A query result omits the rows of a worker that replies late.
    #[breaks(rows_counted_once)]
    #[flaw(trigger = "retried", scenario = "query_tasks/slow_worker")]
    OmitsStragglerRows,
    /// A worker reports a task as finished before its output is stored, and the output never
    /// arrives.
    #[breaks(selected_outputs_exist)]
    #[flaw(trigger = "Store", scenario = "query_tasks/lossy")]
    FinishesBeforeStoring,
    /// The exchange node loses task outputs in a crash, and the queries that need them wait
    /// forever.
    #[breaks(reply)]
    #[flaw(trigger = "exchange_restarted", scenario = "query_tasks/exchange_restarts")]
    KeepsOutputsInMemory,
    /// A restarted coordinator reuses the ID of an earlier query and collects that query's outputs.
    #[breaks(rows_counted_once)]
    #[flaw(trigger = "coordinator_restarted", scenario = "query_tasks/coordinator_restarts")]
    ReusesQueryIds,
    /// A task whose worker has crashed is not executed again.
    #[breaks(reply)]
    #[flaw(trigger = "retried", scenario = "query_tasks/worker_dies")]
    FailedTaskNotRetried,
    /// A task is repeatedly reassigned to the same dead worker.
    #[breaks(reply)]
    #[flaw(trigger = "retried", scenario = "query_tasks/worker_dies")]
    RetriesOnDeadWorker,
}
