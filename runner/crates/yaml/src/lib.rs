//! Parses YAML into a tree of values that records each value's position in the source text.
//!
//! This is a separate crate so that it can be optimised even in debug builds. Parsing speed matters because a search
//! parses thousands of scenarios.

mod correction;
mod read;
mod released;
mod tree;
mod write;

#[doc(hidden)]
pub use read::{Edit, Mistake};
pub use read::{TextEdit, YamlSyntaxError, read};
#[doc(hidden)]
pub use released::Problem;
pub use released::{LegacySyntaxError, parse};
pub use tree::{Node, Value};
pub use write::{document, in_brackets, list, map, scalar};
