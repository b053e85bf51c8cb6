//! Names kept for compatibility with earlier releases.

/// The former name of [`AtMostOnceWrites`](crate::AtMostOnceWrites), kept for backward compatibility.
#[doc(hidden)]
pub use crate::AtMostOnceWrites as WrittenOnce;
/// The former name of [`CausalContext`](crate::CausalContext), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CausalContext as HasSeen;
/// The former name of [`CausalStoreSubject`](crate::CausalStoreSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CausalStoreSubject as SideBySide;
/// The former name of [`CausalStoreSubject`](crate::CausalStoreSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CausalStoreSubject as CausalKv;
/// The former name of [`MerkleBranch`](crate::MerkleBranch), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MerkleBranch as Branch;
/// The former name of [`NoLostUpdates`](crate::NoLostUpdates), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoLostUpdates as NothingUnseenIsLost;
/// The former name of [`NoResurrectedValues`](crate::NoResurrectedValues), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoResurrectedValues as OverwrittenStaysAway;
/// The former name of [`OperationResult`](crate::OperationResult), kept for backward compatibility.
#[doc(hidden)]
pub use crate::OperationResult as Told;
/// The former name of [`SessionGuarantees`](crate::SessionGuarantees), kept for backward compatibility.
#[doc(hidden)]
pub use crate::SessionGuarantees as ShowsWhatWasSeen;
/// The former name of [`UniqueWriteIds`](crate::UniqueWriteIds), kept for backward compatibility.
#[doc(hidden)]
pub use crate::UniqueWriteIds as OneValuePerDot;
/// The former name of [`WriteDurability`](crate::WriteDurability), kept for backward compatibility.
#[doc(hidden)]
pub use crate::WriteDurability as AnsweredIsKept;
/// The former name of [`WriteMetadata`](crate::WriteMetadata), kept for backward compatibility.
#[doc(hidden)]
pub use crate::WriteMetadata as Write;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    OverwritesUnseen, MoreWins, BringsBack, ForgetsTheDeleted, AnswersBehind, WritesAgain,
    TellsBeforeItStores, HashesTheKeys,
}
