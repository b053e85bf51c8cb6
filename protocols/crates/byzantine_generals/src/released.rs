//! Names kept for compatibility with earlier releases.

/// The former name of [`BattleOrder`](crate::BattleOrder), kept for backward compatibility.
#[doc(hidden)]
pub use crate::BattleOrder as Order;
/// The former name of [`ByzantineGeneralsSubject`](crate::ByzantineGeneralsSubject), kept for backward compatibility.
#[doc(hidden)]
pub use crate::ByzantineGeneralsSubject as ByzantineGenerals;
/// The former name of [`LieutenantAgreement`](crate::LieutenantAgreement), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LieutenantAgreement as SameOrder;
/// The former name of [`LoyalCommanderValidity`](crate::LoyalCommanderValidity), kept for backward compatibility.
#[doc(hidden)]
pub use crate::LoyalCommanderValidity as LoyalCommanderObeyed;
/// The former name of [`MessageModel`](crate::MessageModel), kept for backward compatibility.
#[doc(hidden)]
pub use crate::MessageModel as Messages;
/// The former name of [`Termination`](crate::Termination), kept for backward compatibility.
#[doc(hidden)]
pub use crate::Termination as Decided;

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    OverwritesRelays, TraitorsByNumber, SenderNotChecked, SignaturesNotCounted,
}
