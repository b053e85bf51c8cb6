//! Names kept for compatibility with earlier releases.

/// The former name of [`DefinitionName`](crate::DefinitionName), kept for backward compatibility.
pub use crate::DefinitionName as Name;
/// The former name of [`SagaProtocol`](crate::SagaProtocol), kept for backward compatibility.
pub use crate::SagaProtocol as Sagas;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    SkipsWhoIsSilent, GivesUpUndoing, UndoesAllAtOnce, BeginsUnwritten, FailsUnwritten,
    EndsUnwritten, DoneUnwritten, DoesItTwice, ForgetsWhatItUndid,
}
