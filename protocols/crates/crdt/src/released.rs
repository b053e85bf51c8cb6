//! Names kept for compatibility with earlier releases.

/// The former name of [`AddWinsSemantics`](crate::AddWinsSemantics), kept for backward compatibility.
#[doc(hidden)]
pub use crate::AddWinsSemantics as AdditionsWin;
/// The former name of [`AtMostOnceUpdates`](crate::AtMostOnceUpdates), kept for backward compatibility.
#[doc(hidden)]
pub use crate::AtMostOnceUpdates as CountedOnce;
/// The former name of [`CounterCorrectness`](crate::CounterCorrectness), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CounterCorrectness as CountsWhatItKnows;
/// The former name of [`CounterEntry`](crate::CounterEntry), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CounterEntry as Tally;
/// The former name of [`CrdtState`](crate::CrdtState), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CrdtState as State;
/// The former name of [`CrdtSubject`](crate::CrdtSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CrdtSubject as ReplicatedData;
/// The former name of [`LocalWriteVisibility`](crate::LocalWriteVisibility), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LocalWriteVisibility as WritesTakeEffect;
/// The former name of [`RegisterWrite`](crate::RegisterWrite), kept for backward compatibility.
#[doc(hidden)]
pub use crate::RegisterWrite as Write;
/// The former name of [`ReplicaConvergence`](crate::ReplicaConvergence), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReplicaConvergence as SameState;
/// The former name of [`ReplicationMode`](crate::ReplicationMode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReplicationMode as Spread;
/// The former name of [`StrongEventualConsistency`](crate::StrongEventualConsistency), kept for backward compatibility.
#[doc(hidden)]
pub use crate::StrongEventualConsistency as SameUpdatesSameState;
/// The former name of [`Timestamp`](crate::Timestamp), kept for backward compatibility.
#[doc(hidden)]
pub use crate::Timestamp as Stamp;
/// The former name of [`UniqueUpdateIds`](crate::UniqueUpdateIds), kept for backward compatibility.
#[doc(hidden)]
pub use crate::UniqueUpdateIds as OneUpdatePerDot;
/// The former name of [`UpdateDurability`](crate::UpdateDurability), kept for backward compatibility.
#[doc(hidden)]
pub use crate::UpdateDurability as NothingIsForgotten;
