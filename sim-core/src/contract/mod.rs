//! The interface between the engine and a protocol. It defines the handlers that a protocol implements, the context
//! passed to them, and a hook for overriding random decisions.

pub mod choice;
pub mod client;
pub mod context;
pub mod decide;
pub mod files;
pub mod process;
pub mod protocol;
pub mod signed;

pub(crate) mod aspect;
pub(crate) mod supervision;
