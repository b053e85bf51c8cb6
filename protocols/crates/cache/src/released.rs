//! The parts that programs use which were written against 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ForgetsToInvalidate, InvalidatesLater, FillsWithoutLease, RepliesBeforeFilling,
    CachesUncommitted, CountsFromCopy, RenewsOnRead, KeepsEntriesOnDisk, IgnoresMisses,
    ReadsOneCopy, NeedsEveryReplica, CountsVersionsItself, SaltsItsRing, DeniesForeignKeys,
}
