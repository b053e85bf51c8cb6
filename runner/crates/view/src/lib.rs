//! Presents runs and sweeps as terminal output, HTML and machine-readable files.
//!
//! This crate is an implementation detail of `sim-runner`, which re-exports the items that have a stable interface.

#![forbid(unsafe_code)]

pub mod cargo_layout;
mod chain_title;
#[cfg(not(target_family = "wasm"))]
pub mod check_report;
#[cfg(all(feature = "debugger", not(target_family = "wasm")))]
pub mod debugger;
mod document;
mod edited;
#[cfg(not(target_family = "wasm"))]
pub mod explanation;
#[cfg(not(target_family = "wasm"))]
pub mod export;
pub mod invocation;
pub mod listing;
pub mod page;
#[cfg(not(target_family = "wasm"))]
pub mod report;
pub mod site;
#[cfg(not(target_family = "wasm"))]
pub mod terminal;
pub mod text_trace;
#[cfg(not(target_family = "wasm"))]
mod verified;
#[cfg(not(target_family = "wasm"))]
pub mod zoo;
