//! What a run needs if its nodes are programs.
//!
//! - `machines` reads what the machines report, and gives them orders.
//! - `reports` and `assertions` turn those reports into findings.
//!
//! The other modules are the last parts of the [ending](super::ending), in this order:
//!
//! - `rejections` finds a server that has begun to reject requests.
//! - `final_check` lets health checks and test commands decide.
//! - `completion` waits for the programs that get no requests.
//! - `deadlocks` looks for a cycle of locks.
//! - `handlers` finds a request whose handler has hung.
//!
//! `recheck` tries the nodes again during those waits.

mod assertions;
pub(crate) mod completion;
pub(crate) mod conditions;
mod deadlocks;
mod final_check;
pub(crate) mod handlers;
mod machines;
mod recheck;
mod rejections;
pub(crate) mod reports;

pub(crate) use self::machines::Machines;
