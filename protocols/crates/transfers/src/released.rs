//! Names kept for compatibility with earlier releases.

/// The former name of `BankModel`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::BankModel as Accounts;
/// The former name of `BankNode`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::BankNode as Bank;
/// The former name of `EventualSettlement`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::EventualSettlement as Settled;
/// The former name of `NoOverdrafts`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoOverdrafts as NeverOverdrawn;
/// The former name of `PreparedTransaction`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::PreparedTransaction as Prepared;
/// The former name of `ShardId`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::ShardId as Shard;
/// The former name of `TransfersSubject`, kept for backward compatibility.
#[doc(hidden)]
pub use crate::TransfersSubject as Transfers;
