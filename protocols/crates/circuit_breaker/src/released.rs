//! Names kept for compatibility with earlier releases.

/// The released name of [`PaymentNode`](crate::PaymentNode).
pub use crate::PaymentNode as Shielded;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    NeverForgives, CountsStragglers, FloodsHalfOpen, TriesOnce, RestsByWallClock, PaysAgain,
    PaidUnwritten,
}
