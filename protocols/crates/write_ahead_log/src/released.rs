//! Names kept for compatibility with earlier releases.

/// The former name of `BoundedLogLength`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::BoundedLogLength as LogStaysShort;
/// The former name of `NoLostWrites`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoLostWrites as AnsweredIsKept;
/// The former name of `PrefixConsistentRecovery`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::PrefixConsistentRecovery as RecoversThePast;
/// The former name of `WriteAheadLogSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::WriteAheadLogSubject as LoggedKv;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AnswersBeforeSync, SyncsAgain, NoDirectorySync, NoChecksum, GoesOnAfterGap, KeepsTheTail,
    CoversWaiting, MarkerBeforeSnapshot, TruncatesBeforeMarker, NeverTruncates,
}
