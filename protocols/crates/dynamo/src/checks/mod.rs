//! Properties that are checked against the nodes' disk records and the request history.

mod history;
mod liveness;
mod ring;
mod writes;

pub use self::history::{NoReadsOfRejectedWrites, NoStaleQuorumReads};
pub use self::liveness::{FullReplication, NoDeadMembers};
pub use self::ring::{RingAgreement, WeightedPlacement};
pub use self::writes::{
    MonotonicReplicaState, NoLostUpdates, UniqueWriteVersions, WriteDurability,
};
