//! Runs: the catalogue of protocols, prepared scenarios, and kept failures.
//!
//! Only this folder starts runs.

mod answers;
pub(crate) mod catalogue;
pub(crate) mod exploration;
pub(crate) mod kept;
pub(crate) mod memory;
pub(crate) mod meter;
pub(crate) mod outline;
pub(crate) mod panics;
pub(crate) mod played;
pub(crate) mod prepared;
pub(crate) mod runs;
pub(crate) mod seed_runner;
pub(crate) mod shards;
pub(crate) mod signals;
mod spared;
pub(crate) mod stopwatch;
pub(crate) mod watch;
