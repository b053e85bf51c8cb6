//! What a run needs if its nodes are programs.
//!
//! `reports` and `assertions` turn what the machines report into findings.
//!
//! The other modules are the last parts of the [ending](crate::ending), in this order:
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
mod deadlocks;
mod final_check;
pub(crate) mod handlers;
mod recheck;
mod rejections;
pub(crate) mod reports;
