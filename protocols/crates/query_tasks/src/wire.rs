//! Queries, task identifiers, messages and disk records.

use sim_protocol_parts::prelude::*;

/// A client's query. For example, `sum 100` adds up rows 1 to 100.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("sum {_0}")]
pub struct SumQuery(pub u32);

/// The result of a query.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{_0}")]
pub struct QueryResult(pub u64);

/// The range of rows that a task processes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{}..={to}", self.after + 1)]
pub struct RowRange {
    /// The exclusive lower bound.
    pub after: u32,
    /// The inclusive upper bound.
    pub to: u32,
}

impl RowRange {
    /// Returns the range for `task` when `rows` rows are divided as evenly as possible among `tasks` tasks.
    #[must_use]
    pub fn of_task(rows: u32, task: u32, tasks: u32) -> Self {
        let end = |tasks_before: u32| {
            let end = u64::from(rows) * u64::from(tasks_before) / u64::from(tasks);
            u32::try_from(end).expect("the bound is at most `rows`")
        };
        Self { after: end(task), to: end(task + 1) }
    }

    /// Returns the sum of the rows. Each row's value equals its number.
    #[must_use]
    pub const fn sum(self) -> u64 {
        const fn up_to(row: u32) -> u64 {
            row as u64 * (row as u64 + 1) / 2
        }
        up_to(self.to) - up_to(self.after)
    }
}

/// Identifies one execution of a query.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{client}:{number}")]
pub struct ExecutionId {
    /// The client that submitted the query.
    pub client: ClientId,
    /// A sequence number for the execution. The coordinator never reuses one, even after a restart.
    pub number: u64,
}

/// Identifies one attempt to execute a task, and the output of that attempt.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{run:?}/{task}.{number}")]
pub struct TaskAttempt {
    /// The query execution that the task belongs to.
    pub run: ExecutionId,
    /// The task's index.
    pub task: u32,
    /// Distinguishes the attempts at the same task. The first attempt is number 1.
    pub number: u32,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// The coordinator gives a worker a task.
    Execute(TaskAttempt, RowRange),
    /// A worker sends a task's output to the exchange, which is the node that stores intermediate results.
    Store(TaskAttempt, u64),
    /// The exchange confirms that this attempt's output is on disk.
    Stored(TaskAttempt),
    /// A worker tells the coordinator that this attempt has finished and its output is stored.
    Finished(TaskAttempt),
    /// The coordinator asks the exchange node, which stores task outputs, to sum the outputs of these attempts.
    Collect(ExecutionId, Rc<[TaskAttempt]>),
    /// The sum of the requested outputs.
    Collected(ExecutionId, u64),
    /// Tells the exchange to delete the outputs of this execution.
    Forget(ExecutionId),
}

/// The timers used by the workers and the coordinator.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// A worker has finished computing a task.
    Work(TaskAttempt, RowRange),
    /// A task has timed out.
    Task(ExecutionId, u32),
    /// The coordinator's request to the exchange has timed out.
    Collect(ExecutionId),
}

/// A disk record of the exchange node, which stores task outputs.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// The output of a task.
    Output(TaskAttempt, u64),
    /// The outputs of this query execution were deleted.
    Forgotten(ExecutionId),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tasks_have_each_row_once() {
        for (rows, tasks) in [(100, 8), (7, 8), (0, 3), (u32::MAX, 5)] {
            let of = |task| RowRange::of_task(rows, task, tasks);
            assert!((1..tasks).all(|task| of(task).after == of(task - 1).to));
            assert_eq!((of(0).after, of(tasks - 1).to), (0, rows));
            let all = RowRange { after: 0, to: rows };
            assert_eq!((0..tasks).map(|task| of(task).sum()).sum::<u64>(), all.sum());
        }
        assert_eq!(RowRange { after: 0, to: 100 }.sum(), 5_050);
    }
}
