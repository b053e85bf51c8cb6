//! Names kept for compatibility with earlier releases.

/// The former name of `CallOutcome`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::CallOutcome as Outcome;
/// The former name of `GivesUpAtAttemptLimit`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::GivesUpAtAttemptLimit as TriesEnough;
/// The former name of `MinimumBackoff`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::MinimumBackoff as BacksOff;
/// The former name of `RetriesSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::RetriesSubject as RetriedCalls;
/// The former name of `RetryProtocolNode`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::RetryProtocolNode as Retries;
