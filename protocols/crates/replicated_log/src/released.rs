//! Items kept for compatibility with version 0.1.0.

/// The former name of `CommittedPrefixAgreement`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::CommittedPrefixAgreement as SameBelowHighWatermark;
/// The former name of `ContiguousOffsets`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ContiguousOffsets as NoGaps;
/// The former name of `DiskRecord`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::DiskRecord as Stored;
/// The former name of `IsrConvergence`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::IsrConvergence as AllInSync;
/// The former name of `LogEnd`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::LogEnd as End;
/// The former name of `NoDuplicateRecords`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoDuplicateRecords as AppendedOnce;
/// The former name of `NoLostAcknowledgedRecords`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoLostAcknowledgedRecords as AcknowledgedIsKept;
/// The former name of `NoLostConsumedRecords`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoLostConsumedRecords as ReadIsKept;
/// The former name of [`ReplicatedLogNode`](crate::ReplicatedLogNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReplicatedLogNode as ReplicatedLog;
/// The former name of `ReplicatedLogSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReplicatedLogSubject as PartitionLog;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    TruncatesToHighWatermark, ComparesOffsetsAlone, CountsDiverged, JoinsAtHighWatermark,
    IgnoresJoining, RemovesUnregistered, OneFollowerSuffices, FetchesUnflushed, EpochNotDurable,
    ReadsUncommitted, AppendsAgain, AppendsLateRecords,
}
