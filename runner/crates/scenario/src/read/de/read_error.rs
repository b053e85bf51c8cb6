//! Rewords Serde's error messages so that they make sense to someone writing a scenario file.

use std::fmt;

use serde::de::{self, Expected, Unexpected};

use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::{SuggestedFix, did_you_mean};

/// An error that propagates to the enclosing [`Spanned`](super::Spanned), where it is recorded. Its `Display` output
/// can be parsed by [`ScenarioDiagnostic::from_text`].
#[derive(Debug, thiserror::Error)]
#[error("{}", .0.text())]
pub(super) struct ReadError(pub(super) Box<ScenarioDiagnostic>);

impl de::Error for ReadError {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self(Box::new(ScenarioDiagnostic::from_text(&message.to_string())))
    }

    fn invalid_type(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        let found = match found {
            Unexpected::Unit => "missing value".into(),
            Unexpected::Seq => "a list is not allowed here".into(),
            Unexpected::Map => "a map is not allowed here".into(),
            Unexpected::Str(text) => format!("`{text}` is not a valid value here"),
            Unexpected::Bool(value) => format!("`{value}` is not a valid value here"),
            Unexpected::Unsigned(number) => format!("`{number}` is not a valid value here"),
            Unexpected::Signed(number) => format!("`{number}` is not a valid value here"),
            Unexpected::Float(number) => format!("`{number}` is not a valid value here"),
            other => format!("{other} is not allowed here"),
        };
        let help = SuggestedFix::from_text(&format!("expected {}", in_words(expected)));
        Self(Box::new(ScenarioDiagnostic::new(found).help(help)))
    }

    fn invalid_value(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::invalid_type(found, expected)
    }

    fn unknown_variant(variant: &str, expected: &'static [&'static str]) -> Self {
        let known = expected.iter().copied();
        let help = did_you_mean(variant, known, "The choices are");
        Self(Box::new(
            ScenarioDiagnostic::new(format!("`{variant}` is not a valid value here")).help(help),
        ))
    }

    fn unknown_field(field: &str, expected: &'static [&'static str]) -> Self {
        let help = did_you_mean(field, expected.iter().copied(), "The valid keys are");
        Self(Box::new(ScenarioDiagnostic::new(format!("unknown key `{field}`")).help(help)))
    }

    fn missing_field(field: &'static str) -> Self {
        Self(Box::new(ScenarioDiagnostic::new(format!("missing required key `{field}`"))))
    }

    fn duplicate_field(field: &'static str) -> Self {
        Self(Box::new(ScenarioDiagnostic::new(format!("`{field}` is set twice"))))
    }
}

/// Describes the expected type in plain English rather than by its Rust name.
fn in_words(expected: &dyn Expected) -> String {
    let text = expected.to_string();
    match text.as_str() {
        "u8" => "a whole number from `0` to `255`".into(),
        "u16" => "a whole number from `0` to `65_535`".into(),
        "u32" => "a whole number from `0` to `4_294_967_295`".into(),
        "u64" | "usize" | "u128" => "a non-negative whole number, such as `1`".into(),
        "i8" | "i16" | "i32" | "i64" | "isize" | "i128" => "a whole number, such as `1`".into(),
        "f32" | "f64" => "a number, such as `1`".into(),
        "a boolean" => "`true` or `false`".into(),
        "a string" => "text".into(),
        "a sequence" => "a list, with each entry starting with `- `".into(),
        text if text.starts_with("struct ") => "a map of keys and values".into(),
        _ => text,
    }
}
