//! YAML as a tree of values with their positions.
//!
//! A crate of its own, because a search reads thousands of scenarios: every profile optimises this crate, and not the
//! rest of the runner.

mod correction;
mod read;
mod released;
mod tree;
mod write;

pub use read::{Edit, Mistake, read};
pub use released::{Problem, parse};
pub use tree::{Node, Value};
pub use write::{document, in_brackets, list, map, scalar};
