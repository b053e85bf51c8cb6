//! The parts that programs use which were written against 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ComparesStarts, VisibleByStart, ReadsPastLocks, LocksTwice, LockNotDurable, UndoesWhenInDoubt,
    ForgetsWhatItUndid, CommitsWithoutLock, ReusesTimestamps, ForgottenIsNothing,
}
