//! Items kept for compatibility with code written against version 0.1.0.

/// The former name of `ConsistencyLevel`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ConsistencyLevel as Level;
/// The former name of `MonotonicVersions`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::MonotonicVersions as VersionsNeverRegress;
/// The former name of `NoStaleReads`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoStaleReads as AnswersNeverRegress;
/// The former name of `QuorumSizes`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::QuorumSizes as Quorums;
/// The former name of [`QuorumStoreSubject`](crate::QuorumStoreSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::QuorumStoreSubject as QuorumKv;
/// The former name of `VersionedValue`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::VersionedValue as Stored;
/// The former name of `WriteQuorumDurability`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::WriteQuorumDurability as AnsweredIsHeld;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    NoWriteBack, FirstAnswerWins, LateAnswersCounted, VersionByClock, HalfQuorumOfEven,
    SilenceCountsAsAck, CopiedAcksCounted, AckNotDurable, LateWriteOverwrites, NoTombstone,
    RetryWritesAgain, TellsBeforeItStores,
}
