//! Names kept for compatibility with earlier releases.

/// The former name of [`AtMostOnceWrites`](crate::AtMostOnceWrites), kept for backward compatibility.
#[doc(hidden)]
pub use crate::AtMostOnceWrites as WrittenOnce;
/// The former name of [`GossipNode`](crate::GossipNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::GossipNode as Gossip;
/// The former name of [`GossipStrategy`](crate::GossipStrategy), kept for backward compatibility.
#[doc(hidden)]
pub use crate::GossipStrategy as Spread;
/// The former name of [`GossipSubject`](crate::GossipSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::GossipSubject as GossipMap;
/// The former name of [`ItemKey`](crate::ItemKey), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ItemKey as Item;
/// The former name of [`LocalCopy`](crate::LocalCopy), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LocalCopy as Copy;
/// The former name of [`MonotonicVersions`](crate::MonotonicVersions), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MonotonicVersions as VersionsNeverRegress;
/// The former name of [`NoSelfGossip`](crate::NoSelfGossip), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoSelfGossip as GossipsWithOthers;
/// The former name of [`ReplicaConvergence`](crate::ReplicaConvergence), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReplicaConvergence as SameCopies;
/// The former name of [`RumourTermination`](crate::RumourTermination), kept for backward compatibility.
#[doc(hidden)]
pub use crate::RumourTermination as RumoursEnd;
/// The former name of [`StoppingRule`](crate::StoppingRule), kept for backward compatibility.
#[doc(hidden)]
pub use crate::StoppingRule as Stop;
/// The former name of [`VersionedItems`](crate::VersionedItems), kept for backward compatibility.
#[doc(hidden)]
pub use crate::VersionedItems as Copies;
/// The former name of [`VersionedValue`](crate::VersionedValue), kept for backward compatibility.
#[doc(hidden)]
pub use crate::VersionedValue as Stored;
/// The former name of [`WriteDurability`](crate::WriteDurability), kept for backward compatibility.
#[doc(hidden)]
pub use crate::WriteDurability as AnsweredIsKept;
