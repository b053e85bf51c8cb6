//! What the nodes of both protocols need in order to run a program.
//!
//! - `fsync`, `pause_mode` and `pause_list` parse the keys that both configs have.
//! - `log`, `reports`, `notices` and `stalls` turn what a program did into findings.
//! - `wake` is the timer of a node, and `cache` stores what is slow to prepare.

#[cfg(any(feature = "compiler", all(target_os = "linux", target_arch = "x86_64")))]
pub(crate) mod cache;
pub(crate) mod fsync;
pub(crate) mod log;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub(crate) mod notices;
pub(crate) mod pause_list;
pub(crate) mod pause_mode;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub(crate) mod reports;
pub(crate) mod stalls;
pub(crate) mod wake;
