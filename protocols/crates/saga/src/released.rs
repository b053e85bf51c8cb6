//! Names kept for compatibility with earlier releases.

/// The released name of [`DefinitionName`](crate::DefinitionName).
pub use crate::DefinitionName as Name;
/// The released name of [`SagaProtocol`](crate::SagaProtocol).
pub use crate::SagaProtocol as Sagas;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    SkipsWhoIsSilent, GivesUpUndoing, UndoesAllAtOnce, BeginsUnwritten, FailsUnwritten,
    EndsUnwritten, DoneUnwritten, DoesItTwice, ForgetsWhatItUndid,
}
