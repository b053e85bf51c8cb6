//! Items kept for compatibility with version 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    TruncatesToHighWatermark, ComparesOffsetsAlone, CountsDiverged, JoinsAtHighWatermark,
    IgnoresJoining, RemovesUnregistered, OneFollowerSuffices, FetchesUnflushed, EpochNotDurable,
    ReadsUncommitted, AppendsAgain, AppendsLateRecords,
}
