//! Checks a history of transactions against a consistency model, and names the anomalies that it finds.
//!
//! [`TransactionHistory`] represents objects and values as integers. [`ListAppendChecker`] converts a simulated run to
//! that form, and formats the counterexample. [`sim_checkers::consistency`] describes the algorithm.

mod counterexample;
mod list_append;

pub use sim_checkers::consistency::*;

pub use self::list_append::{ListAppendChecker, OperationConverter};
