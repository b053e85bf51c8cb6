//! Thin wrappers that preserve the API of earlier releases.

use std::ops::Range;

use crate::read::{YamlSyntaxError, read};
use crate::tree::Node;

/// A YAML syntax error. Prefer [`YamlSyntaxError`], which also contains an automatic fix.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LegacySyntaxError {
    /// The byte range of the error in the source.
    pub span: Range<usize>,
    /// The error message.
    pub error: String,
    /// A suggested fix.
    pub help: String,
}

/// The former name of [`LegacySyntaxError`], kept for backward compatibility.
#[doc(hidden)]
pub use self::LegacySyntaxError as Problem;

/// Parses one document, as [`read()`] does.
///
/// # Errors
///
/// Returns an error if the text is not valid YAML, or if it exceeds the size or nesting limit for a scenario.
pub fn parse(text: &str) -> Result<Node, LegacySyntaxError> {
    read(text).map_err(|YamlSyntaxError { span, error, help, .. }| LegacySyntaxError {
        span,
        error,
        help,
    })
}
