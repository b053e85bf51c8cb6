//! Names kept for compatibility with earlier releases.

/// The released name of [`ExecutionId`](crate::ExecutionId).
pub use crate::ExecutionId as Run;
/// The released name of [`RowRange`](crate::RowRange).
pub use crate::RowRange as Rows;
/// The released name of [`SumQuery`](crate::SumQuery).
pub use crate::SumQuery as Sum;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    CountsEveryAttempt, AnswersWithout, FinishesBeforeStoring, KeepsOutputsInMemory, BeginsAtOne,
    WaitsForTheDead, AsksTheSame,
}
