//! Names kept for compatibility with earlier releases.

/// The former name of [`EventualRebalance`](crate::EventualRebalance), kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventualRebalance as Settled;
/// The former name of [`HashRingNode`](crate::HashRingNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::HashRingNode as HashRing;
/// The former name of [`HashRingSubject`](crate::HashRingSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::HashRingSubject as ShardedKv;
/// The former name of [`KeyEntry`](crate::KeyEntry), kept for backward compatibility.
#[doc(hidden)]
pub use crate::KeyEntry as Entry;
/// The former name of [`MembershipManager`](crate::MembershipManager), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MembershipManager as Keeper;
/// The former name of [`MinimalKeyMovement`](crate::MinimalKeyMovement), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MinimalKeyMovement as MovesLittle;
/// The former name of [`OneOwnerPerKey`](crate::OneOwnerPerKey), kept for backward compatibility.
#[doc(hidden)]
pub use crate::OneOwnerPerKey as OneAtATime;
/// The former name of [`RingChange`](crate::RingChange), kept for backward compatibility.
#[doc(hidden)]
pub use crate::RingChange as Change;
/// The former name of [`RingView`](crate::RingView), kept for backward compatibility.
#[doc(hidden)]
pub use crate::RingView as Place;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AnswersAtOnce, NextTooSoon, RingUnwritten, ParcelUnwritten, LeavesSessionsBehind,
    SpreadsByRemainder, EndsAtTheTop,
}
