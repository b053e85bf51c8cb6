//! Items kept for compatibility with earlier releases.

use std::fmt;

use sim_core::check::Judge;
use sim_core::check::isolation::{Isolation, Level};
use sim_core::{Context, Protocol};

use crate::replica::{LastSeen, LogSummary};
use crate::testing::TestNode;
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

/// The released names of the test helpers.
#[doc(hidden)]
impl<P: Protocol> TestNode<P> {
    pub fn does(&mut self, run: impl FnOnce(&mut P, &mut Context<P>)) -> Vec<String> {
        self.call_handler(run)
    }

    pub fn finds(&mut self, records: impl IntoIterator<Item = P::Record>) -> Vec<String> {
        self.restart_from(records)
    }

    pub fn starts(&mut self) -> Vec<String> {
        self.boot()
    }

    pub fn hears(&mut self, from: u32, message: P::Message) -> Vec<String> {
        self.deliver_message(from, message)
    }

    pub fn rings(&mut self, timer: P::Timer) -> Vec<String> {
        self.fire_timer(timer)
    }

    pub fn asked(&mut self, number: u32, request: P::Request) -> Vec<String> {
        self.deliver_request(number, request)
    }
}
