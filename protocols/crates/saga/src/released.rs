//! Names kept for compatibility with earlier releases.

/// The former name of `BookingRequest`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::BookingRequest as Trip;
/// The former name of `NamedSagaNode`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NamedSagaNode as Node;
/// The former name of `NamedSagaRecord`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NamedSagaRecord as Entry;
/// The former name of `NamedSagaSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NamedSagaSubject as KindsOfTrips;
/// The former name of `NamedSagaTermination`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NamedSagaTermination as AllSettled;
/// The former name of `NoDuplicateSteps`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoDuplicateSteps as DoneOnce;
/// The former name of `ReverseCompensationOrder`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReverseCompensationOrder as LastFirst;
/// The former name of `SagaAtomicity`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::SagaAtomicity as AllOrNothing;
/// The former name of `SagaDefinitionName`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::SagaDefinitionName as Name;
/// The former name of `SagaIsolation`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::SagaIsolation as Isolated;
/// The former name of [`SagaNode`](crate::SagaNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::SagaNode as Saga;
/// The former name of `SagaProtocol`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::SagaProtocol as Sagas;
/// The former name of `SagaSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::SagaSubject as Trips;
/// The former name of `SagaTermination`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::SagaTermination as Settled;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    SkipsWhoIsSilent, GivesUpUndoing, UndoesAllAtOnce, BeginsUnwritten, FailsUnwritten,
    EndsUnwritten, DoneUnwritten, DoesItTwice, ForgetsWhatItUndid,
}
