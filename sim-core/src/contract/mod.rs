//! The contract between the engine and a protocol: its handlers, what they can see, and the
//! hook that overrides random decisions.

pub mod choice;
pub mod client;
pub mod context;
pub mod decide;
pub mod files;
pub mod process;
pub mod protocol;
pub mod signed;
