//! Parses YAML into a tree of values that records each value's position in the source text.

mod correction;
mod locate;
mod read;
mod released;
mod tree;
mod write;

#[doc(hidden)]
pub use locate::locate;
#[doc(hidden)]
pub use read::{Edit, Mistake};
pub use read::{Tag, TextEdit, YamlSyntaxError, read, read_with_tags};
#[doc(hidden)]
pub use released::Problem;
pub use released::{LegacySyntaxError, parse};
#[doc(hidden)]
pub use tree::with_span;
pub use tree::{Node, Value, boolean};
pub use write::{document, in_brackets, list, map, scalar};
