//! Names kept for compatibility with earlier releases.

/// The released name of [`TransactionOutcome`](crate::TransactionOutcome).
pub use crate::TransactionOutcome as Fate;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ComparesStarts, VisibleByStart, ReadsPastLocks, LocksTwice, LockNotDurable, UndoesWhenInDoubt,
    ForgetsWhatItUndid, CommitsWithoutLock, ReusesTimestamps, ForgottenIsNothing,
}
