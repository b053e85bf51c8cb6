//! Items kept for compatibility with code written against version 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ForgetsToInvalidate, InvalidatesLater, FillsWithoutLease, RepliesBeforeFilling,
    CachesUncommitted, CountsFromCopy, RenewsOnRead, KeepsEntriesOnDisk, IgnoresMisses,
    ReadsOneCopy, NeedsEveryReplica, CountsVersionsItself, SaltsItsRing, DeniesForeignKeys,
}
