//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ForgetsToInvalidate, InvalidatesLater, FillsWithoutLease, RepliesBeforeFilling,
    CachesUncommitted, CountsFromCopy, RenewsOnRead, KeepsEntriesOnDisk, IgnoresMisses,
    ReadsOneCopy, NeedsEveryReplica, CountsVersionsItself, SaltsItsRing, DeniesForeignKeys,
}
