//! Executes runs. Contains the protocol catalogue, prepared scenarios and saved failures.
//!
//! All runs are started from this module.

mod answers;
pub mod catalogue;
pub(crate) mod caveats;
pub(crate) mod exploration;
pub mod image;
pub mod kept;
pub mod memory;
pub(crate) mod meter;
pub mod panics;
pub mod played;
pub mod prepared;
pub(crate) mod runs;
pub(crate) mod seed_runner;
pub mod shards;
#[cfg_attr(target_family = "wasm", expect(dead_code, reason = "a browser has no signals"))]
pub mod signals;
mod spared;
pub mod stopwatch;
pub mod watch;
