//! Names kept for compatibility with earlier releases.

/// The former name of [`BlockHeader`](crate::BlockHeader), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BlockHeader as Header;
/// The former name of [`BlockTree`](crate::BlockTree), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BlockTree as Tree;
/// The former name of [`ChainConvergence`](crate::ChainConvergence), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ChainConvergence as OneChain;
/// The former name of [`CoinId`](crate::CoinId), kept for backward compatibility.
#[doc(hidden)]
pub use crate::CoinId as Coin;
/// The former name of [`FirstSeenRule`](crate::FirstSeenRule), kept for backward compatibility.
#[doc(hidden)]
pub use crate::FirstSeenRule as FirstSeenKept;
/// The former name of [`HeaviestChainRule`](crate::HeaviestChainRule), kept for backward compatibility.
#[doc(hidden)]
pub use crate::HeaviestChainRule as MostWork;
/// The former name of [`MiningFairness`](crate::MiningFairness), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MiningFairness as FairShare;
/// The former name of [`MiningStrategy`](crate::MiningStrategy), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MiningStrategy as Strategy;
/// The former name of [`NakamotoNode`](crate::NakamotoNode), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NakamotoNode as Nakamoto;
/// The former name of [`NakamotoSubject`](crate::NakamotoSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NakamotoSubject as ProofOfWork;
/// The former name of [`NoDoubleSpend`](crate::NoDoubleSpend), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoDoubleSpend as SpentOnce;
/// The former name of [`NoUnconfirmedShipments`](crate::NoUnconfirmedShipments), kept for backward compatibility.
#[doc(hidden)]
pub use crate::NoUnconfirmedShipments as ShipsWhenConfirmed;
/// The former name of [`PaymentFinality`](crate::PaymentFinality), kept for backward compatibility.
#[doc(hidden)]
pub use crate::PaymentFinality as ShippedGoodsStayPaid;
/// The former name of [`TieBreakRule`](crate::TieBreakRule), kept for backward compatibility.
#[doc(hidden)]
pub use crate::TieBreakRule as Ties;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    CountsBlocks, LeavesFirstSeen, CountsOnAnyChain, ReturnsUnchecked, NeverAsks,
}
