//! Connects runs to the real process: signals, panics, clocks, memory and cancellation.

#[cfg(unix)]
pub(crate) mod crashes;
pub mod log_capture;
pub mod memory;
pub(crate) mod own_source;
pub mod panics;
#[cfg_attr(target_family = "wasm", expect(dead_code, reason = "a browser has no signals"))]
pub mod signals;
pub mod source_paths;
pub mod std_clocks;
pub mod stopwatch;
pub mod watch;
