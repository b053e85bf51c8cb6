//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ComparesStarts, VisibleByStart, ReadsPastLocks, LocksTwice, LockNotDurable, UndoesWhenInDoubt,
    ForgetsWhatItUndid, CommitsWithoutLock, ReusesTimestamps, ForgottenIsNothing,
}
