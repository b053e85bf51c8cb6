//! Names kept for compatibility with earlier releases.

/// The former name of [`FileId`](crate::FileId), kept for backward compatibility.
pub use crate::FileId as File;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    NoCompareAndSwap, RetriesOnOldSnapshot, KeepsItsReads, RepeatsInDoubt, DeletesInDoubt,
    RemovesOrphansAtOnce,
}
