//! Names kept for compatibility with earlier releases.

/// The former name of `ExchangeNode`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ExchangeNode as Exchange;
/// The former name of `ExecutionId`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ExecutionId as Run;
/// The former name of `NoMissingOutputs`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoMissingOutputs as OutputsExist;
/// The former name of `QueryResult`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::QueryResult as Total;
/// The former name of `QueryTasksSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::QueryTasksSubject as QueryTasks;
/// The former name of `RetryPolicy`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::RetryPolicy as Retry;
/// The former name of `RowRange`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::RowRange as Rows;
/// The former name of `SumQuery`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::SumQuery as Sum;
/// The former name of `TaskAttempt`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::TaskAttempt as Attempt;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    CountsEveryAttempt, AnswersWithout, FinishesBeforeStoring, KeepsOutputsInMemory, BeginsAtOne,
    WaitsForTheDead, AsksTheSame,
}
