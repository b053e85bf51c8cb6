//! Names kept for compatibility with earlier releases.

/// The released name of [`ClientOperation`](crate::ClientOperation).
pub use crate::ClientOperation as Ask;
/// The released name of [`ForwardedRequest`](crate::ForwardedRequest).
pub use crate::ForwardedRequest as Asked;
/// The released name of [`LogSuffix`](crate::LogSuffix).
pub use crate::LogSuffix as Part;
/// The released name of [`UpdateAck`](crate::UpdateAck).
pub use crate::UpdateAck as Updated;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AcknowledgesEarly, NeedsEveryRegion, ForgetsSessions, TrustsWallClocks, ReadsWithoutLease,
    ReadsAtOnce, KeepsTheEpoch, ObeysOldHomes, LongestLogWins, CommitsAlone, AbortsAlone,
    ReadsLockedRows, RepeatsTransactions, CopiesEverywhere, WritesWhatLeaves, ServesBothHalves,
    ForgetsRetries, ForgetsLocks, RestartsEpochs,
}
