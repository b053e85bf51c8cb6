//! The promises of the first releases, as thin conversions.

use std::ops::Range;

use crate::read::{Mistake, read};
use crate::tree::Node;

/// An error of syntax. [`Mistake`] has its correction too.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Problem {
    /// The bytes of the text that are wrong.
    pub span: Range<usize>,
    /// The error.
    pub error: String,
    /// The remedy.
    pub help: String,
}

/// Parses one document, as [`read()`] does.
///
/// # Errors
/// If the text is not YAML, or larger or nested more deeply than a scenario may be.
pub fn parse(text: &str) -> Result<Node, Problem> {
    read(text).map_err(|Mistake { span, error, help, .. }| Problem { span, error, help })
}
