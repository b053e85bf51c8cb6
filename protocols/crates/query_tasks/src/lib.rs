//! A distributed query engine that tolerates worker failures, modelled on Trino's fault-tolerant execution.
//!
//! `README.md`, which `sim list query_tasks` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! A query returns the same result as it would on a single machine. Each row is counted exactly once, no matter how
//! many times its task was executed. Queries complete as long as the coordinator, the exchange and at least one worker
//! are up.
//!
//! # How it works
//!
//! The first node is the *coordinator*, the second is the *exchange*, and all others are *workers*. A query sums the
//! rows of a table, which the coordinator divides into *tasks*.
//!
//! * A worker executes a task, stores the output in the exchange, and then tells the coordinator.
//! * If a task times out, the coordinator starts another *attempt* on the next worker. The first attempt may still
//!   finish, so a task can have several outputs.
//! * The coordinator selects one attempt per task, and the exchange sums only the selected outputs.
//!
//! With `retry: query`, a single timeout discards all outputs and reruns the whole query.
//!
//! The coordinator loses all running queries when it restarts. When the clients retry, it executes their queries again
//! with new execution IDs.
//!
//! # Differences from Trino
//!
//! * A query has a single stage. In Trino, a task can also read the outputs of other tasks, and it too uses only one
//!   attempt's output from each of those tasks.
//! * Trino backs off between attempts, and fails a query once a task has failed four times.
//! * The table never changes.

mod checks;
mod config;
mod coordinator;
mod early;
mod exchange;
mod flaw;
mod highlight;
mod renames;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod wire;
mod worker;

use sim_protocol_parts::prelude::*;

pub use self::checks::NoMissingOutputs;
pub use self::config::{Config, RetryPolicy};
pub use self::coordinator::Coordinator;
pub use self::exchange::ExchangeNode;
pub use self::flaw::Flaw;
pub use self::subject::QueryTasksSubject;
pub use self::wire::{
    ExecutionId, Message, QueryResult, Record, RowRange, SumQuery, TaskAttempt, Timer,
};
pub use self::worker::Worker;

sim_protocol_parts::engine!(QueryTasksSubject);

/// The ID of the coordinator, which is always the first node.
pub const COORDINATOR: NodeId = NodeId(0);
/// The ID of the node that stores task outputs. Trino calls this the exchange. All nodes with higher IDs are workers.
pub const EXCHANGE: NodeId = NodeId(1);

type Cx = Context<Node>;

/// A node: the coordinator, the exchange or a worker.
#[derive(Clone, Debug)]
pub enum Node {
    /// Divides queries into tasks, and replies to clients.
    Coordinator(Coordinator),
    /// Stores task outputs.
    Exchange(ExchangeNode),
    /// Executes tasks.
    Worker(Worker),
}

impl Protocol for Node {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = SumQuery;
    type Reply = QueryResult;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        match me {
            COORDINATOR => Self::Coordinator(Coordinator::new(config)),
            EXCHANGE => Self::Exchange(ExchangeNode::new(config.flaw)),
            _ => Self::Worker(Worker { config }),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        if let Self::Exchange(exchange) = self {
            found.records().for_each(|record| exchange.restore(record));
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        match self {
            Self::Coordinator(coordinator) => coordinator.on_start(cx),
            Self::Exchange(exchange) => exchange.on_start(cx),
            Self::Worker(_) => {}
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, query: SumQuery) {
        match self {
            Self::Coordinator(coordinator) => coordinator.on_request(cx, id, query),
            _ => cx.redirect(id, Some(COORDINATOR)),
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match self {
            Self::Coordinator(coordinator) => coordinator.on_message(cx, message),
            Self::Exchange(exchange) => exchange.on_message(cx, from, message),
            Self::Worker(worker) => worker.on_message(cx, message),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match (self, timer) {
            (Self::Coordinator(coordinator), Timer::Task(run, task)) => {
                coordinator.on_task_timer(cx, run, task);
            }
            (Self::Coordinator(coordinator), Timer::Collect(run)) => coordinator.collect(cx, run),
            (Self::Worker(worker), Timer::Work(attempt, rows)) => worker.finish(cx, attempt, rows),
            _ => {}
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Coordinator(_) => "coordinator",
            Self::Exchange(_) => "exchange",
            Self::Worker(_) => "worker",
        }
    }
}
