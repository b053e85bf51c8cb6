//! Names kept for compatibility with earlier releases.

/// The former name of `NoBrokenPromises`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::AcceptorPromiseSafety as PromisesKept;
/// The former name of `ChosenValueStability`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ChosenValueStability as ChosenStays;
/// The former name of `LearnerTermination`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::LearnerTermination as Learned;
/// The former name of `PaxosSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::PaxosSubject as SingleDecree;
/// The former name of `ReplyValidity`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReplyValidity as AnsweredIsChosen;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    BallotsShared, BallotNotDurable, PromiseNotDurable, AcceptanceNotDurable, CopiedPromisesCounted,
    StalePromisesCounted, AcceptsAgainstPromise, AcceptsOnlyAbovePromise, AcceptanceIsNoPromise,
    IgnoresAccepted, AdoptsLowest, HalfQuorumOfEven, NoBackOff, ProposesNothing, AnswersAsAsked,
    ExerciseAsWritten, LectureAsWritten,
}
