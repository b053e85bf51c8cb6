//! A distributed query engine that survives its workers, as Trino with fault-tolerant execution.
//!
//! # Guarantees
//!
//! The answer to a query is that of a single machine: each row counts once, however often its task was executed. A query
//! is answered while the coordinator, the exchange and one worker are up.
//!
//! # How it works
//!
//! The first node is the *coordinator*, the second the *exchange*, and all others are *workers*. A query adds the rows of
//! a table. The coordinator divides them into *tasks*.
//!
//! * A worker executes a task, stores the output in the exchange, and then tells the coordinator.
//! * If it does not do so for some time, the coordinator gives the task to the next worker: another *attempt*. The first
//!   one may still finish, so that there are several outputs of a task.
//! * The coordinator selects one attempt of each task, and the exchange adds the outputs of these alone.
//!
//! With `retry: query`, a silent worker costs the outputs of all tasks: the whole query is executed again.
//!
//! A coordinator that restarts has forgotten its queries. Clients ask again, and it executes them under new names.
//!
//! # Assumptions
//!
//! The exchange has a disk; coordinator and workers lose everything in a crash. No node is Byzantine. Messages are lost,
//! delayed, duplicated and reordered. With `retry: query`, a task must take less time than the coordinator waits.
//!
//! # Differences from Trino
//!
//! * A query has a single stage of tasks. There, tasks also read the outputs of other tasks, and select attempts by the
//!   same rule.
//! * There a query fails when a task has failed four times, and pauses between attempts grow.
//! * The table never changes.
//!
//! # Read first
//!
//! Trino, *Fault-tolerant execution* (documentation).

mod checks;
mod config;
mod coordinator;
mod early;
mod exchange;
pub mod flaw;
mod released;
mod rules;
mod subject;
#[cfg(test)]
mod testing;
mod wire;
mod worker;

use sim_protocol_parts::prelude::*;

pub use self::checks::OutputsExist;
pub use self::config::{Config, Retry};
pub use self::coordinator::Coordinator;
pub use self::exchange::Exchange;
pub use self::released::Flaw;
pub use self::subject::QueryTasks;
pub use self::wire::{Attempt, Message, Record, Rows, Run, Sum, Timer, Total};
pub use self::worker::Worker;

sim_protocol_parts::engine!(QueryTasks);

/// The coordinator: the first node.
pub const COORDINATOR: NodeId = NodeId(0);
/// The exchange: the second node. All others are workers.
pub const EXCHANGE: NodeId = NodeId(1);

type Cx = Context<Node>;

/// A node.
#[derive(Clone, Debug)]
pub enum Node {
    /// It divides queries into tasks, and answers clients.
    Coordinator(Coordinator),
    /// It has the outputs of tasks.
    Exchange(Exchange),
    /// It executes tasks.
    Worker(Worker),
}

impl Protocol for Node {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Sum;
    type Reply = Total;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let flaw = released::flaw_of(cluster.mutant(me), config.flaw);
        match me {
            COORDINATOR => Self::Coordinator(Coordinator::new(config, flaw)),
            EXCHANGE => Self::Exchange(Exchange::new(flaw)),
            _ => Self::Worker(Worker { config, flaw }),
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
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

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, query: Sum) {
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

    fn kind(message: &Message) -> Kind {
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
