//! Names kept for compatibility with earlier releases.

/// The former name of [`EventualLockRelease`](crate::EventualLockRelease), kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventualLockRelease as Unlocked;
/// The former name of [`FencingToken`](crate::FencingToken), kept for backward compatibility.
#[doc(hidden)]
pub use crate::FencingToken as Token;
/// The former name of [`HeldLocks`](crate::HeldLocks), kept for backward compatibility.
#[doc(hidden)]
pub use crate::HeldLocks as Locks;
/// The former name of [`LockManagerNode`](crate::LockManagerNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockManagerNode as LockManager;
/// The former name of [`LockManagerSubject`](crate::LockManagerSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockManagerSubject as LockedStore;
/// The former name of [`LockOwner`](crate::LockOwner), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockOwner as Owner;
/// The former name of [`MonotonicFencingTokens`](crate::MonotonicFencingTokens), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MonotonicFencingTokens as TokensGrow;
/// The former name of [`NoDeadlock`](crate::NoDeadlock), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoDeadlock as NoCircle;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    NoFencing, ReadsDoNotFence, FencesInMemory, DoesItTwice, GrantNotDurable, NewcomersFirst,
    NoCircleCheck, WaitsForTheDead,
}
