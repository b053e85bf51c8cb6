//! The parts of `sim list` that the static site shows too.

pub mod examples;
pub mod protocol;
mod readme;

use anstyle::Style;

/// The style of a list's headings.
pub const HEADING: Style = Style::new().bold();
