//! Items kept for compatibility with code written against version 0.1.0.

/// The former name of `BoundedTombstones`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::BoundedTombstones as FewTombstones;
/// The former name of `ChildSide`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ChildSide as Side;
/// The former name of `CollaborativeEditor`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::CollaborativeEditor as Editor;
/// The former name of `EditId`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::EditId as Name;
/// The former name of `LegacySharedTextSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::LegacySharedTextSubject as WrittenTogether;
/// The former name of `NoInterleaving`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoInterleaving as WordsStayWhole;
/// The former name of `NoLostEdits`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoLostEdits as AnsweredIsKept;
/// The former name of `NodeConfig`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NodeConfig as Configures;
/// The former name of `PropagationMode`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::PropagationMode as Spread;
/// The former name of [`SharedTextNode`](crate::SharedTextNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::SharedTextNode as SharedText;
/// The former name of `SharedTextSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::SharedTextSubject as CollaborativeText;
/// The former name of `StableCharacterOrder`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::StableCharacterOrder as KeepsItsPlace;
/// The former name of `StrongConvergence`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::StrongConvergence as SameEditsSameText;
/// The former name of `TextChange`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::TextChange as Change;
/// The former name of `TextIntegrity`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::TextIntegrity as ShowsWhatWasTyped;
/// The former name of `UniqueEditIds`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::UniqueEditIds as OneEditPerName;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    TieByArrival, InterleavesWords, ForgetsErased, CountsCopies, TakesTheLatest, DropsEarlyErasures,
    TellsBeforeItStores, TellsOnce,
}
