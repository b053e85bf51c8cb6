//! The interface between the engine and a protocol. It defines the handlers that a protocol implements, the context
//! passed to them, and a hook for overriding random decisions.

pub mod decide;
pub mod files;
pub mod process;

pub(crate) mod aspect;
pub(crate) mod choice;
pub(crate) mod client;
pub(crate) mod context;
#[cfg(feature = "driver")]
pub(crate) mod driver;
pub(crate) mod protocol;
pub(crate) mod signed;
pub(crate) mod supervision;
