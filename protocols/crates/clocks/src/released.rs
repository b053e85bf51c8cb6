//! Names kept for compatibility with earlier releases.

/// The former name of [`BoundedHybridClockDrift`](crate::BoundedHybridClockDrift), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BoundedHybridClockDrift as HybridNearWall;
/// The former name of [`ClockNode`](crate::ClockNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ClockNode as Clocks;
/// The former name of [`EventTimestamps`](crate::EventTimestamps), kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventTimestamps as Stamp;
/// The former name of [`EventTrigger`](crate::EventTrigger), kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventTrigger as Input;
/// The former name of [`HybridClockAccuracy`](crate::HybridClockAccuracy), kept for backward compatibility.
#[doc(hidden)]
pub use crate::HybridClockAccuracy as HybridIsLatestReading;
/// The former name of [`HybridClockCausality`](crate::HybridClockCausality), kept for backward compatibility.
#[doc(hidden)]
pub use crate::HybridClockCausality as HybridOrder;
/// The former name of [`HybridTimestamp`](crate::HybridTimestamp), kept for backward compatibility.
#[doc(hidden)]
pub use crate::HybridTimestamp as Hybrid;
/// The former name of [`LamportClockCondition`](crate::LamportClockCondition), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LamportClockCondition as LamportOrder;
/// The former name of [`LamportTimestamp`](crate::LamportTimestamp), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LamportTimestamp as Lamport;
/// The former name of [`LogicalClocksSubject`](crate::LogicalClocksSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LogicalClocksSubject as LogicalClocks;
/// The former name of [`TimestampStability`](crate::TimestampStability), kept for backward compatibility.
#[doc(hidden)]
pub use crate::TimestampStability as FinalStamps;
/// The former name of [`VectorClockCausality`](crate::VectorClockCausality), kept for backward compatibility.
#[doc(hidden)]
pub use crate::VectorClockCausality as VectorOrder;
/// The former name of [`VectorTimestamp`](crate::VectorTimestamp), kept for backward compatibility.
#[doc(hidden)]
pub use crate::VectorTimestamp as Vector;
