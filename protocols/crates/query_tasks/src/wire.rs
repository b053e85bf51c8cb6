//! Queries, the names of their tasks, messages, and records on disk.

use sim_protocol_parts::prelude::*;

/// A query of a client: `sum 100` adds the rows 1 to 100.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("sum {_0}")]
pub struct Sum(pub u32);

/// The answer: `5050`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{_0}")]
pub struct Total(pub u64);

/// The rows of a task.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{}..={to}", self.after + 1)]
pub struct Rows {
    /// The row before the first one.
    pub after: u32,
    /// The last row.
    pub to: u32,
}

impl Rows {
    /// The rows of one of so many tasks, which have as many rows as each other, or one more.
    #[must_use]
    pub fn of_task(rows: u32, task: u32, tasks: u32) -> Self {
        let end = |tasks_before: u32| {
            let end = u64::from(rows) * u64::from(tasks_before) / u64::from(tasks);
            u32::try_from(end).expect("no more than all rows")
        };
        Self { after: end(task), to: end(task + 1) }
    }

    /// Their sum. Row 7 holds a 7.
    #[must_use]
    pub const fn sum(self) -> u64 {
        const fn up_to(row: u32) -> u64 {
            row as u64 * (row as u64 + 1) / 2
        }
        up_to(self.to) - up_to(self.after)
    }
}

/// An execution of a query.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{client}:{number}")]
pub struct Run {
    /// The client that asked.
    pub client: ClientId,
    /// Its number. The coordinator uses none twice.
    pub number: u64,
}

/// An attempt to execute a task, which is also the name of its output.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{run:?}/{task}.{number}")]
pub struct Attempt {
    /// The execution of the query.
    pub run: Run,
    /// The task.
    pub task: u32,
    /// The number of the attempt.
    pub number: u32,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Named)]
pub enum Message {
    /// The coordinator gives a worker a task.
    Execute(Attempt, Rows),
    /// A worker stores the output of a task in the exchange.
    Store(Attempt, u64),
    /// The output is on disk.
    Stored(Attempt),
    /// A worker has executed a task.
    Finished(Attempt),
    /// The coordinator asks the exchange to add these outputs.
    Collect(Run, Rc<[Attempt]>),
    /// Their sum.
    Collected(Run, u64),
    /// The outputs of this run are not needed any more.
    Forget(Run),
}

/// A timer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// A worker needs so long for a task.
    Work(Attempt, Rows),
    /// The coordinator has waited long enough for a task.
    Task(Run, u32),
    /// It has waited long enough for the exchange.
    Collect(Run),
}

/// A record on the disk of the exchange.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Record {
    /// The output of a task.
    Output(Attempt, u64),
    /// The outputs of a run were deleted.
    Forgotten(Run),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tasks_have_each_row_once() {
        for (rows, tasks) in [(100, 8), (7, 8), (0, 3), (u32::MAX, 5)] {
            let of = |task| Rows::of_task(rows, task, tasks);
            assert!((1..tasks).all(|task| of(task).after == of(task - 1).to));
            assert_eq!((of(0).after, of(tasks - 1).to), (0, rows));
            let all = Rows { after: 0, to: rows };
            assert_eq!((0..tasks).map(|task| of(task).sum()).sum::<u64>(), all.sum());
        }
        assert_eq!(Rows { after: 0, to: 100 }.sum(), 5_050);
    }
}
