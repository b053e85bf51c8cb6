//! Names kept for compatibility with earlier releases.

/// The former name of [`BroadcastId`](crate::BroadcastId), kept for backward compatibility.
pub use crate::BroadcastId as Id;
/// The former name of [`BroadcastState`](crate::BroadcastState), kept for backward compatibility.
pub use crate::BroadcastState as Broadcast;
/// The former name of [`ReadyValueAgreement`](crate::ReadyValueAgreement), kept for backward compatibility.
pub use crate::ReadyValueAgreement as OneReadyValue;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    EchoByMajority, NoAmplification, DuplicateEchoesCounted, SenderNotChecked,
}
