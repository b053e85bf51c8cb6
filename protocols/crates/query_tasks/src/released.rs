//! Names kept for compatibility with earlier releases.

/// The former name of [`ExecutionId`](crate::ExecutionId), kept for backward compatibility.
pub use crate::ExecutionId as Run;
/// The former name of [`RowRange`](crate::RowRange), kept for backward compatibility.
pub use crate::RowRange as Rows;
/// The former name of [`SumQuery`](crate::SumQuery), kept for backward compatibility.
pub use crate::SumQuery as Sum;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    CountsEveryAttempt, AnswersWithout, FinishesBeforeStoring, KeepsOutputsInMemory, BeginsAtOne,
    WaitsForTheDead, AsksTheSame,
}
