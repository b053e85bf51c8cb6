//! Tests the transaction checker at each of the four isolation levels in `check::isolation`. The tests use example
//! histories, and also compare the checker with a simple reference implementation.
//!
//! The reference checker (`reference.rs`) follows the definitions literally, trying all orders of starts and commits
//! instead of building a dependency graph. It is simple enough to verify by inspection, but too slow for more than five
//! transactions.

mod cases;
mod long;
mod randomised;
mod reference;
mod text;

use sim_core::check::isolation::{IsolationChecker, IsolationLevel};
use sim_core::check::{HistoryChecker, HistoryVerdict};

use reference::*;
use text::*;

const LEVELS: [IsolationLevel; 4] = [
    IsolationLevel::Snapshot,
    IsolationLevel::StrongSnapshot,
    IsolationLevel::Serializable,
    IsolationLevel::StrictSerializable,
];

/// Runs the checker under test.
fn check(level: IsolationLevel, transactions: &[Transaction]) -> HistoryVerdict {
    IsolationChecker::new(level, reading).judge(&history(transactions))
}
