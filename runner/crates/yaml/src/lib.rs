//! YAML as a tree of values with their positions.
//!
//! This is a separate crate so that it can be optimised even in debug builds, because a search parses thousands of
//! scenarios.

mod correction;
mod read;
mod released;
mod tree;
mod write;

pub use read::{Edit, Mistake, TextEdit, YamlSyntaxError, read};
pub use released::{LegacySyntaxError, Problem, parse};
pub use tree::{Node, Value};
pub use write::{document, in_brackets, list, map, scalar};
