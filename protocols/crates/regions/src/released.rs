//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AcknowledgesEarly, NeedsEveryRegion, ForgetsSessions, TrustsWallClocks, ReadsWithoutLease,
    ReadsAtOnce, KeepsTheEpoch, ObeysOldHomes, LongestLogWins, CommitsAlone, AbortsAlone,
    ReadsLockedRows, RepeatsTransactions, CopiesEverywhere, WritesWhatLeaves, ServesBothHalves,
    ForgetsRetries, ForgetsLocks, RestartsEpochs,
}
