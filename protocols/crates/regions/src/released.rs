//! The parts that programs use which were written against 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AcknowledgesEarly, NeedsEveryRegion, ForgetsSessions, TrustsWallClocks, ReadsWithoutLease,
    ReadsAtOnce, KeepsTheEpoch, ObeysOldHomes, LongestLogWins, CommitsAlone, AbortsAlone,
    ReadsLockedRows, RepeatsTransactions, CopiesEverywhere, WritesWhatLeaves, ServesBothHalves,
    ForgetsRetries, ForgetsLocks, RestartsEpochs,
}
