//! Names kept for compatibility with earlier releases.

/// The former name of [`BenOrNode`](crate::BenOrNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BenOrNode as BenOr;
/// The former name of [`BenOrSubject`](crate::BenOrSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BenOrSubject as BinaryConsensus;
/// The former name of [`BinaryValue`](crate::BinaryValue), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BinaryValue as Value;
/// The former name of [`NoConflictingVotes`](crate::NoConflictingVotes), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoConflictingVotes as OneVote;
/// The former name of [`Termination`](crate::Termination), kept for backward compatibility.
#[doc(hidden)]
pub use crate::Termination as Decides;
/// The former name of [`TerminationStrategy`](crate::TerminationStrategy), kept for backward compatibility.
#[doc(hidden)]
pub use crate::TerminationStrategy as Escape;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    WaitsForAll, BelievesThePoll, DecidesByOneVote, MostOfThoseHeard, CopiesCounted,
    LateOnesCounted, SpeaksUnasked, CoinIgnored,
}
