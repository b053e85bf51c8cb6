//! Runs simulations. This module also defines the protocol catalogue, scenarios that are ready to run, and saved
//! failures.
//!
//! All runs are started from this module.

pub mod catalogue;
mod caveats;
mod checks;
pub mod editable;
pub(crate) mod exploration;
pub mod file_hashes;
pub mod inspection;
pub mod memory;
pub(crate) mod meter;
pub mod panics;
pub mod prepared;
mod reply_deadline;
pub(crate) mod runnable;
pub mod saved_failure;
pub(crate) mod seed_runner;
pub mod shards;
#[cfg_attr(target_family = "wasm", expect(dead_code, reason = "a browser has no signals"))]
pub mod signals;
pub mod stopwatch;
pub mod watch;
