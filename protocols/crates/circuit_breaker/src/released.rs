//! Names kept for compatibility with earlier releases.

/// The former name of [`PaymentNode`](crate::PaymentNode), kept for backward compatibility.
pub use crate::PaymentNode as Shielded;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    NeverForgives, CountsStragglers, FloodsHalfOpen, TriesOnce, RestsByWallClock, PaysAgain,
    PaidUnwritten,
}
