//! Re-exports `sim-tokio` under the name `tokio`, so that `[patch.crates-io]` can substitute it for the real crate.

pub use sim_tokio::*;
