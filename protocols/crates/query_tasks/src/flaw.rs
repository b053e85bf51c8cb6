//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug, switched on by a setting such as `config: { flaw: counts_every_attempt }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "query_tasks/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A task that was executed twice is counted twice.
    #[breaks(counted_once)]
    #[flaw(trigger = "executed_twice", scenario = "query_tasks/slow_worker")]
    CountsEveryAttempt,
    /// A query result omits the rows of a worker that replies late.
    #[breaks(counted_once)]
    #[flaw(trigger = "retried", scenario = "query_tasks/slow_worker")]
    AnswersWithout,
    /// A worker reports a task as finished before its output is stored, and the output never
    /// arrives.
    #[breaks(outputs_exist)]
    #[flaw(trigger = "Store", scenario = "query_tasks/lossy")]
    FinishesBeforeStoring,
    /// The exchange node loses task outputs in a crash, and the queries that need them wait
    /// forever.
    #[breaks(reply)]
    #[flaw(trigger = "exchange_back", scenario = "query_tasks/exchange_restarts")]
    KeepsOutputsInMemory,
    /// A restarted coordinator reuses the ID of an earlier query and collects that query's outputs.
    #[breaks(counted_once)]
    #[flaw(trigger = "coordinator_back", scenario = "query_tasks/coordinator_restarts")]
    BeginsAtOne,
    /// A task whose worker has crashed is not executed again.
    #[breaks(reply)]
    #[flaw(trigger = "retried", scenario = "query_tasks/dies")]
    WaitsForTheDead,
    /// A task is repeatedly reassigned to the same dead worker.
    #[breaks(reply)]
    #[flaw(trigger = "retried", scenario = "query_tasks/dies")]
    AsksTheSame,
}
