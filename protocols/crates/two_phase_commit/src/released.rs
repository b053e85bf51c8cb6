//! Names kept for compatibility with earlier releases.

/// The former name of `Atomicity`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::Atomicity as Atomic;
/// The former name of `NoUnilateralDecision`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoUnilateralDecision as NoLoneDecision;
/// The former name of `ReplyAccuracy`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReplyMatchesOutcome as TrueAnswers;
/// The former name of `TransactionTermination`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::TransactionTermination as Resolved;
/// The former name of [`TwoPhaseCommitNode`](crate::TwoPhaseCommitNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::TwoPhaseCommitNode as TwoPhaseCommit;
/// The former name of `TwoPhaseCommitSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::TwoPhaseCommitSubject as AtomicCommit;
/// The former name of `UnanimousCommit`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::UnanimousCommit as Unanimous;
/// The former name of `VoteDurability`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::VoteDurability as VotesLast;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AbortsWhenBlocked, CommitsWhenBlocked, DecisionNotDurable, AbortNotDurable, VoteNotDurable,
    SilenceIsConsent, ForgetsUnacknowledged, ForgetsWhatItDid,
}
