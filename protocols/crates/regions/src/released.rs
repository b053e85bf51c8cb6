//! Names kept for compatibility with earlier releases.

/// The former name of `Atomicity`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::Atomicity as Atomic;
/// The former name of `BoundedStaleness`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::BoundedStaleness as WithinBound;
/// The former name of `ClientOperation`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ClientOperation as Ask;
/// The former name of `ClientSession`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ClientSession as HasSeen;
/// The former name of `CommittedLogAgreement`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::CommittedLogAgreement as CommittedIsFinal;
/// The former name of `DataResidency`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::DataResidency as StaysInRegion;
/// The former name of `EventualReplication`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventualReplication as Replicated;
/// The former name of `ForwardedRequest`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ForwardedRequest as Asked;
/// The former name of `LeaseClaim`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::LeaseClaim as Claim;
/// The former name of `LeaseExclusivity`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::LeaseExclusivity as LeaseIsExclusive;
/// The former name of `LeaseholderState`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::LeaseholderState as Home;
/// The former name of `LinearizabilityChecker`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::LinearizabilityChecker as Linearizable;
/// The former name of `LogSuffix`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::LogSuffix as Part;
/// The former name of `LogUpdate`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::LogUpdate as Update;
/// The former name of `MultiRegionDurability`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::MultiRegionDurability as Survives;
/// The former name of `OneLeaseholderPerEpoch`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::OneLeaseholderPerEpoch as OneHome;
/// The former name of `OneShardPerRow`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::OneShardPerRow as OneShard;
/// The former name of `ReadYourWrites`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ReadYourWrites as ReadsItsWrites;
/// The former name of `RegionsSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::RegionsSubject as Regions;
/// The former name of `ShardCommand`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ShardCommand as Write;
/// The former name of `ShardId`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ShardId as Shard;
/// The former name of `ShardState`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ShardState as Rows;
/// The former name of `UpdateAck`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::UpdateAck as Updated;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AcknowledgesEarly, NeedsEveryRegion, ForgetsSessions, TrustsWallClocks, ReadsWithoutLease,
    ReadsAtOnce, KeepsTheEpoch, ObeysOldHomes, LongestLogWins, CommitsAlone, AbortsAlone,
    ReadsLockedRows, RepeatsTransactions, CopiesEverywhere, WritesWhatLeaves, ServesBothHalves,
    ForgetsRetries, ForgetsLocks, RestartsEpochs,
}
