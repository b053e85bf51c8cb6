//! Items kept for compatibility with earlier releases.

use sim_core::check::HistoryChecker;
use sim_core::check::isolation::{IsolationChecker, Level};
use sim_core::{Context, Protocol};

use crate::testing::TestNode;
use crate::transactions::{OPERATIONS, ReadResults, Transaction};

/// Creates a checker for an isolation level. Superseded by [`consistent`](crate::transactions::consistent).
#[must_use]
pub fn isolated(level: Level) -> Box<dyn HistoryChecker<Transaction, ReadResults>> {
    Box::new(IsolationChecker::new(level, OPERATIONS.reading))
}

/// The former names of the test helpers, kept for backward compatibility.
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
