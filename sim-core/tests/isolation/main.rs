//! The checker of transactions, by the four released isolation levels: against histories written by
//! hand, and against the definitions of the levels.
//!
//! The reference (`reference.rs`) tries all orders of starts and commits, and follows the
//! definitions word by word, without dependencies or cycles. It can be verified by reading, and is
//! too slow for more than five transactions.

mod by_hand;
mod by_the_thousand;
mod long;
mod reference;
mod text;

use sim_core::check::isolation::{Isolation, Level};
use sim_core::check::{Judge, Judgement};

use reference::*;
use text::*;

const LEVELS: [Level; 4] =
    [Level::Snapshot, Level::StrongSnapshot, Level::Serializable, Level::StrictSerializable];

/// The verdict of the checker on some transactions.
fn judged(level: Level, transactions: &[Transaction]) -> Judgement {
    Isolation::new(level, reading).judge(&history(transactions))
}
