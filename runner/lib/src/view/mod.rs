//! Views: records and summaries, for people and for other programs.

#[cfg(all(feature = "debugger", not(target_family = "wasm")))]
pub(crate) mod debugger;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod explanation;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod export;
pub(crate) mod invocation;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod judged;
pub(crate) mod page;
mod prepared;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod report;
pub mod site;
pub(crate) mod story;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod terminal;
#[cfg(not(target_family = "wasm"))]
pub(crate) mod zoo;
