//! Names kept for compatibility with earlier releases.

/// The former name of [`TransactionOutcome`](crate::TransactionOutcome), kept for backward compatibility.
pub use crate::TransactionOutcome as Fate;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ComparesStarts, VisibleByStart, ReadsPastLocks, LocksTwice, LockNotDurable, UndoesWhenInDoubt,
    ForgetsWhatItUndid, CommitsWithoutLock, ReusesTimestamps, ForgottenIsNothing,
}
