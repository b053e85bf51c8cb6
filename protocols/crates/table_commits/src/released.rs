//! Names kept for compatibility with earlier releases.

/// The former name of `AttemptId`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::AttemptId as Attempt;
/// The former name of `FileId`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::FileId as File;
/// The former name of `NoMissingFiles`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoMissingFiles as FilesExist;
/// The former name of `ObjectStore`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ObjectStore as Store;
/// The former name of `QueryEngine`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::QueryEngine as Engine;
/// The former name of `TableCommitsSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::TableCommitsSubject as TableCommits;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    NoCompareAndSwap, RetriesOnOldSnapshot, KeepsItsReads, RepeatsInDoubt, DeletesInDoubt,
    RemovesOrphansAtOnce,
}
