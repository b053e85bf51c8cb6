//! Names kept for compatibility with earlier releases.

/// The released name of `BucketEntry`.
pub use crate::BucketEntry as Seen;
/// The released name of `Candidate`.
pub use crate::Candidate as Heard;
/// The released name of `DocumentCopy`.
pub use crate::DocumentCopy as Copy;
/// The released name of `OperationId`.
pub use crate::OperationId as Number;
/// The released name of `QueryState`.
pub use crate::QueryState as Progress;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ReplacesTheOldest, KeepsItsPlace, SubtractsIds, StopsWithoutProgress, StoresAtTheFirst,
    CountsTheSilent, WaitsForTheSilent, AnswersWithTheNearest, IgnoresNewcomers, NeverRepublishes,
    JoinsHalfway,
}
