//! Names kept for compatibility with earlier releases.

/// The former name of [`AllReplicasInSync`](crate::AllReplicasInSync), kept for backward compatibility.
#[doc(hidden)]
pub use crate::AllReplicasInSync as InSync;
/// The former name of [`BrokerInvariant`](crate::BrokerInvariant), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BrokerInvariant as OfBrokers;
/// The former name of [`KraftNode`](crate::KraftNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::KraftNode as Kraft;
/// The former name of [`KraftSubject`](crate::KraftSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::KraftSubject as ControlledPartition;
/// The former name of [`MetadataChange`](crate::MetadataChange), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MetadataChange as Change;
/// The former name of [`PartitionState`](crate::PartitionState), kept for backward compatibility.
#[doc(hidden)]
pub use crate::PartitionState as Partition;
