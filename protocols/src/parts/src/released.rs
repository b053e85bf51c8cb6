//! Items kept for compatibility with earlier releases.

use std::fmt;

use sim_core::check::Judge;
use sim_core::check::isolation::{Isolation, Level};

use crate::replica::{LastSeen, LogSummary};
use crate::transactions::{OPERATIONS, ReadResults, Transaction};

/// Creates a checker for an isolation level. Superseded by [`consistent`](crate::transactions::consistent).
#[must_use]
pub fn isolated(level: Level) -> Box<dyn Judge<Transaction, ReadResults>> {
    Box::new(Isolation::new(level, OPERATIONS.reading))
}

/// Prints the type's released name.
impl fmt::Debug for LogSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Held")
            .field("digest", &self.digest)
            .field("committed", &self.committed)
            .field("last", &self.last)
            .finish()
    }
}

/// Prints the type's released name.
impl<T: fmt::Debug> fmt::Debug for LastSeen<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Seen").field(&self.0).finish()
    }
}
