//! Names kept for compatibility with earlier releases.

/// The former name of [`ErasureCodeSubject`](crate::ErasureCodeSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ErasureCodeSubject as ErasureCode;
/// The former name of [`ObjectRecoverability`](crate::ObjectRecoverability), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ObjectRecoverability as Restorable;
/// The former name of [`OperationId`](crate::OperationId), kept for backward compatibility.
#[doc(hidden)]
pub use crate::OperationId as Task;
/// The former name of [`QuorumSizes`](crate::QuorumSizes), kept for backward compatibility.
#[doc(hidden)]
pub use crate::QuorumSizes as Quorums;
/// The former name of [`StorageNode`](crate::StorageNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::StorageNode as Node;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    HalfQuorumOfEven, WaitsForAll, MixesVersions, OverwritesInPlace, AcknowledgesBeforeSync,
    ReturnsUnfinished, NeverHeals,
}
