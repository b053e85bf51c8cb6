//! Checkers for histories of transactions and of Jepsen's workloads. Use them through `sim_core::internal::check`.
//!
//! They need nothing from the engine. As a separate crate, they compile in parallel with its dependencies, and a debug
//! build that optimises the engine does not have to optimise them too.

pub mod consistency;
pub mod minimal;
pub mod workload;
