//! Names kept for compatibility with earlier releases.

/// The former name of [`BrachaNode`](crate::BrachaNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BrachaNode as Bracha;
/// The former name of [`BrachaSubject`](crate::BrachaSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BrachaSubject as ReliableBroadcast;
/// The former name of [`BroadcastId`](crate::BroadcastId), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BroadcastId as Id;
/// The former name of [`BroadcastState`](crate::BroadcastState), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BroadcastState as Broadcast;
/// The former name of [`ReadyValueAgreement`](crate::ReadyValueAgreement), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReadyValueAgreement as OneReadyValue;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    EchoByMajority, NoAmplification, DuplicateEchoesCounted, SenderNotChecked,
}
