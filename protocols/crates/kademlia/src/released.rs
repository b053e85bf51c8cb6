//! Names kept for compatibility with earlier releases.

/// The former name of `BucketEntry`, kept for backward compatibility.
pub use crate::BucketEntry as Seen;
/// The former name of `Candidate`, kept for backward compatibility.
pub use crate::Candidate as Heard;
/// The former name of `DocumentCopy`, kept for backward compatibility.
pub use crate::DocumentCopy as Copy;
/// The former name of `OperationId`, kept for backward compatibility.
pub use crate::OperationId as Number;
/// The former name of `QueryState`, kept for backward compatibility.
pub use crate::QueryState as Progress;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ReplacesTheOldest, KeepsItsPlace, SubtractsIds, StopsWithoutProgress, StoresAtTheFirst,
    CountsTheSilent, WaitsForTheSilent, AnswersWithTheNearest, IgnoresNewcomers, NeverRepublishes,
    JoinsHalfway,
}
