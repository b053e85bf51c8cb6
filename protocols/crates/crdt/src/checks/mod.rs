//! Invariants and liveness properties of the CRDTs. The checkers learn about updates from the records that replicas
//! write to disk.
//!
//! Each data type is checked against its specification, which defines a replica's value as a function of the updates
//! that it has received (Burckhardt et al. 2014). Checkers process only the updates that are new in each step.

mod convergence;
mod exactly_once;
mod received;
mod values;

pub use self::convergence::{ReplicaConvergence, StrongEventualConsistency};
pub(super) use self::exactly_once::counter_bounds_checker;
pub use self::exactly_once::{AtMostOnceUpdates, UniqueUpdateIds, UpdateDurability};
pub use self::values::{AddWinsSemantics, CounterCorrectness, LastWriteWins, LocalWriteVisibility};
