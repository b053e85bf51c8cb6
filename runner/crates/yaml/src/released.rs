//! Thin wrappers that preserve the API of earlier releases.

use std::ops::Range;

use crate::read::{Mistake, read};
use crate::tree::Node;

/// A YAML syntax error. Prefer [`Mistake`], which also contains an automatic fix.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Problem {
    /// The byte range of the error in the source.
    pub span: Range<usize>,
    /// The error message.
    pub error: String,
    /// A suggested fix.
    pub help: String,
}

/// Parses one document, as [`read()`] does.
///
/// # Errors
/// If the text is not YAML, or larger or nested more deeply than a scenario may be.
pub fn parse(text: &str) -> Result<Node, Problem> {
    read(text).map_err(|Mistake { span, error, help, .. }| Problem { span, error, help })
}
