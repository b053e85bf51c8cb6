//! Parses YAML into a tree of values that records each value's position in the source text.

mod correction;
mod locate;
mod read;
mod tree;
mod write;

pub use locate::locate;
pub use read::{Tag, TextEdit, YamlErrorKind, YamlSyntaxError, read, read_with_tags};
pub use tree::with_span;
pub use tree::{Node, Value, boolean};
pub use write::{document, in_brackets, list, map, scalar};
