//! Runs simulations. This module also defines the protocol catalogue, scenarios that are ready to run, and saved
//! failures.
//!
//! All runs are started from this module.

mod assertions;
pub mod catalogue;
mod caveats;
pub(crate) mod chained;
mod checks;
#[cfg(unix)]
mod crashes;
pub mod editable;
pub mod ending;
pub mod explicit_choices;
pub(crate) mod exploration;
pub(crate) mod fault_windows;
pub mod file_hashes;
pub mod file_parts;
pub(crate) mod fingerprints;
mod hidden;
pub mod history;
pub mod inspection;
mod kernel_control;
pub mod memory;
pub(crate) mod meter;
pub mod offenders;
pub mod outcome;
pub(crate) mod own_source;
pub mod panics;
pub mod prepared;
pub mod recording;
mod reply_deadline;
pub mod report;
mod restore_check;
pub(crate) mod runnable;
pub mod saved_failure;
pub(crate) mod seed_runner;
pub mod shards;
#[cfg_attr(target_family = "wasm", expect(dead_code, reason = "a browser has no signals"))]
pub mod signals;
pub mod signature;
mod stalls;
mod statistics;
pub mod std_clocks;
pub mod stopwatch;
pub mod usage;
pub mod variation;
pub mod watch;
mod work;
