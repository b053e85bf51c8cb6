//! Names kept for compatibility with earlier releases.

/// The former name of [`ClientOperation`](crate::ClientOperation), kept for backward compatibility.
pub use crate::ClientOperation as Ask;
/// The former name of [`ForwardedRequest`](crate::ForwardedRequest), kept for backward compatibility.
pub use crate::ForwardedRequest as Asked;
/// The former name of [`LogSuffix`](crate::LogSuffix), kept for backward compatibility.
pub use crate::LogSuffix as Part;
/// The former name of [`UpdateAck`](crate::UpdateAck), kept for backward compatibility.
pub use crate::UpdateAck as Updated;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AcknowledgesEarly, NeedsEveryRegion, ForgetsSessions, TrustsWallClocks, ReadsWithoutLease,
    ReadsAtOnce, KeepsTheEpoch, ObeysOldHomes, LongestLogWins, CommitsAlone, AbortsAlone,
    ReadsLockedRows, RepeatsTransactions, CopiesEverywhere, WritesWhatLeaves, ServesBothHalves,
    ForgetsRetries, ForgetsLocks, RestartsEpochs,
}
