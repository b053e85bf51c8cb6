//! Names kept for compatibility with earlier releases.

/// The former name of [`EventualLockRelease`](crate::EventualLockRelease), kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventualLockRelease as Unlocked;
/// The former name of [`FencingToken`](crate::FencingToken), kept for backward compatibility.
#[doc(hidden)]
pub use crate::FencingToken as Token;
/// The former name of [`GrantsOnlyToWaiters`](crate::GrantsOnlyToWaiters), kept for backward compatibility.
#[doc(hidden)]
pub use crate::GrantsOnlyToWaiters as Wanted;
/// The former name of [`HoldCountChecker`](crate::HoldCountChecker), kept for backward compatibility.
#[doc(hidden)]
pub use crate::HoldCountChecker as Counted;
/// The former name of [`LockClient`](crate::LockClient), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockClient as Holder;
/// The former name of [`LockManagerReplica`](crate::LockManagerReplica), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockManagerReplica as Manager;
/// The former name of [`LockServiceNode`](crate::LockServiceNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockServiceNode as LockService;
/// The former name of [`LockServiceSubject`](crate::LockServiceSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockServiceSubject as ReplicatedLocks;
/// The former name of [`LockSpecConformance`](crate::LockSpecConformance), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockSpecConformance as ByTheRules;
/// The former name of [`LockTable`](crate::LockTable), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockTable as Table;
/// The former name of [`LockTableAgreement`](crate::LockTableAgreement), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockTableAgreement as OneTable;
/// The former name of [`LockTableChange`](crate::LockTableChange), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LockTableChange as Change;
/// The former name of [`MonotonicFencingTokens`](crate::MonotonicFencingTokens), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MonotonicFencingTokens as TokensGrow;
/// The former name of [`NoEarlyTimeouts`](crate::NoEarlyTimeouts), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoEarlyTimeouts as WaitsItsTime;
/// The former name of [`NoStaleTokenWrites`](crate::NoStaleTokenWrites), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoStaleTokenWrites as NewestToken;
/// The former name of [`OneHolderPerToken`](crate::OneHolderPerToken), kept for backward compatibility.
#[doc(hidden)]
pub use crate::OneHolderPerToken as OneHolder;
