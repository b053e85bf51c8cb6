//! Names kept for compatibility with earlier releases.

/// The former name of `AtomicCommit`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::AtomicCommit as OneFate;
/// The former name of `EventualLockRelease`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventualLockRelease as Unlocked;
/// The former name of `LockDurability`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockDurability as LocksLast;
/// The former name of `MonotonicTimestamps`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::MonotonicTimestamps as TimestampsGrow;
/// The former name of [`PercolatorNode`](crate::PercolatorNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::PercolatorNode as Percolator;
/// The former name of `PercolatorSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::PercolatorSubject as SnapshotStore;
/// The former name of `SnapshotRead`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::SnapshotRead as Read;
/// The former name of `TransactionClient`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::TransactionClient as Transactor;
/// The former name of `TransactionOutcome`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::TransactionOutcome as Fate;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ComparesStarts, VisibleByStart, ReadsPastLocks, LocksTwice, LockNotDurable, UndoesWhenInDoubt,
    ForgetsWhatItUndid, CommitsWithoutLock, ReusesTimestamps, ForgottenIsNothing,
}
