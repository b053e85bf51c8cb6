//! The flaws that a node can be configured with.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: counts_every_attempt }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "query_tasks/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A task that was executed twice counts twice.
    #[breaks(counted_once)]
    #[flaw(trigger = "executed_twice", scenario = "query_tasks/slow_worker")]
    CountsEveryAttempt,
    /// The answer lacks the rows of a worker that is late.
    #[breaks(counted_once)]
    #[flaw(trigger = "retried", scenario = "query_tasks/slow_worker")]
    AnswersWithout,
    /// A worker says that it has finished, and its output never arrives.
    #[breaks(outputs_exist)]
    #[flaw(trigger = "Store", scenario = "query_tasks/lossy")]
    FinishesBeforeStoring,
    /// The exchange loses outputs in a crash, and their queries wait for ever.
    #[breaks(reply)]
    #[flaw(trigger = "exchange_back", scenario = "query_tasks/exchange_restarts")]
    KeepsOutputsInMemory,
    /// A restarted coordinator gives a query the name of an earlier one, and gets its outputs.
    #[breaks(counted_once)]
    #[flaw(trigger = "coordinator_back", scenario = "query_tasks/coordinator_restarts")]
    BeginsAtOne,
    /// A task whose worker has crashed is not executed again.
    #[breaks(reply)]
    #[flaw(trigger = "retried", scenario = "query_tasks/dies")]
    WaitsForTheDead,
    /// A task is given to its dead worker again and again.
    #[breaks(reply)]
    #[flaw(trigger = "retried", scenario = "query_tasks/dies")]
    AsksTheSame,
}
