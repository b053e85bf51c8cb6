//! Checks that a node could recover its state, without crashing it.
//!
//! A [`DiskMirror`] follows the writes and syncs of a process. A *twin* is a second instance of that process, which is
//! restored from the mirror but never started. Two properties compare the process with its twin: `state_is_durable`,
//! for which a protocol declares what must survive, and [`state_is_restored`](super::builtin::STATE_IS_RESTORED), which
//! infers that from `Debug` output.

#[cfg(feature = "serde")]
mod audit;
mod checker;
mod durable_state;
mod excerpts;
mod exemption;
#[cfg(feature = "serde")]
mod fields;
mod mirror;
#[cfg(feature = "serde")]
mod twin;
mod value_kind;

pub(crate) use self::value_kind::kind_of;

#[cfg(feature = "serde")]
pub use self::audit::RestoreAudit;
pub use self::checker::DurabilityChecker;
pub use self::durable_state::{DurableProtocol, DurableStateCollector};
pub use self::excerpts::excerpts;
pub use self::exemption::Exemption;
pub use self::mirror::DiskMirror;
#[cfg(feature = "serde")]
pub(crate) use self::twin::TwinChecker;
