//! The promises of the first releases, as thin conversions.

use sim_core::check::Judge;
use sim_core::check::isolation::{Isolation, Level};

use crate::transactions::{Found, OPERATIONS, Transaction};

/// Judges histories by an isolation level, as [`consistent`](crate::transactions::consistent) does.
#[must_use]
pub fn isolated(level: Level) -> Box<dyn Judge<Transaction, Found>> {
    Box::new(Isolation::new(level, OPERATIONS.reading))
}
