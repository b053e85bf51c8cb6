//! Tests the transaction checker at four isolation levels. The tests use example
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

use sim_core::check::{CheckLimits, HistoryChecker};
use sim_core::internal::check::consistency::{ConsistencyModel, ListAppendChecker, RequiredOrder};
use sim_core::report::PropertyResult;

use reference::*;
use text::*;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum IsolationLevel {
    Snapshot,
    StrongSnapshot,
    Serializable,
    StrictSerializable,
}

const LEVELS: [IsolationLevel; 4] = [
    IsolationLevel::Snapshot,
    IsolationLevel::StrongSnapshot,
    IsolationLevel::Serializable,
    IsolationLevel::StrictSerializable,
];

/// Runs the checker under test.
fn check(level: IsolationLevel, transactions: &[Transaction]) -> PropertyResult {
    let (model, order) = match level {
        IsolationLevel::Snapshot => (ConsistencyModel::Snapshot, RequiredOrder::Nothing),
        IsolationLevel::StrongSnapshot => (ConsistencyModel::Snapshot, RequiredOrder::Time),
        IsolationLevel::Serializable => (ConsistencyModel::Serializable, RequiredOrder::Nothing),
        IsolationLevel::StrictSerializable => (ConsistencyModel::Serializable, RequiredOrder::Time),
    };
    ListAppendChecker::new(model, order, reading)
        .check(&history(transactions), CheckLimits::default())
}
