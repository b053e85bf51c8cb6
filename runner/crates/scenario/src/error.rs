//! Scenario errors, each with a source position and a suggested fix.

mod render;
pub(crate) mod suggestion;

use std::ops::Range;

use crate::error::suggestion::{EditSet, SuggestedFix};

/// All errors in a scenario, in source order.
#[derive(Clone, Debug)]
pub struct ScenarioErrors {
    path: String,
    text: String,
    problems: Vec<ScenarioDiagnostic>,
    /// The `--set` overrides that have been applied to `text`.
    overrides: Vec<String>,
}

/// A single error or warning in a scenario.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ScenarioDiagnostic {
    /// The byte range of the error, or `None` if it concerns the whole file.
    pub(crate) span: Option<Range<usize>>,
    what: String,
    suggestion: Option<SuggestedFix>,
}

impl ScenarioDiagnostic {
    /// Creates an error about the file as a whole.
    pub fn new(what: impl Into<String>) -> Self {
        Self { span: None, what: what.into(), suggestion: None }
    }

    /// Creates an error for a byte range of the source.
    pub fn at(span: Range<usize>, what: impl Into<String>) -> Self {
        Self { span: Some(span), what: what.into(), suggestion: None }
    }

    /// Formats a warning as one sentence that includes its line number in `text`.
    pub(super) fn with_line_number(&self, text: &str) -> String {
        let what = self.what.strip_prefix("warning: ").unwrap_or(&self.what);
        let before = self.span.as_ref().and_then(|span| text.get(..span.start));
        match before.map(|before| before.matches('\n').count() + 1) {
            Some(line) => format!("{what} (line {line} of the scenario)"),
            None => what.into(),
        }
    }

    /// Moves the error to another source position.
    pub(super) fn placed(self, span: Range<usize>) -> Self {
        Self { span: Some(span), ..self }
    }

    /// Attaches a suggested fix.
    pub fn help(self, suggestion: impl Into<SuggestedFix>) -> Self {
        Self { suggestion: Some(suggestion.into()), ..self }
    }

    /// Returns the suggested edits. Each `EditSet` is an alternative way to fix the error.
    pub(super) fn changes(&self) -> &[EditSet] {
        self.suggestion.as_ref().map_or(&[], SuggestedFix::changes)
    }

    /// The message and the suggested fix, separated by a semicolon.
    pub(crate) fn text(&self) -> String {
        match &self.suggestion {
            Some(suggestion) => format!("{}; {suggestion}", self.what),
            None => self.what.clone(),
        }
    }

    /// Parses the format that [`text`](Self::text) produces.
    pub(crate) fn from_text(text: &str) -> Self {
        match text.split_once("; ") {
            Some((what, suggestion)) => Self::new(what).help(SuggestedFix::from_text(suggestion)),
            None => Self::new(text),
        }
    }
}

impl ScenarioErrors {
    /// Collects the errors in `text`, which is the contents of the file at `path`.
    pub fn new(path: &str, text: &str, mut problems: Vec<ScenarioDiagnostic>) -> Self {
        problems.sort_by_key(|problem| problem.span.as_ref().map(|span| (span.start, span.end)));
        // Remove duplicate errors. A setting that several nodes share is parsed once per node, so a mistake in it would
        // be reported several times.
        problems.dedup();
        Self { path: path.into(), text: text.into(), problems, overrides: Vec::new() }
    }

    /// Creates a single error that has no source text to quote.
    pub fn file(path: &str, problem: ScenarioDiagnostic) -> Self {
        Self::new(path, "", vec![problem])
    }

    pub(crate) fn with_overrides(self, overrides: &[String]) -> Self {
        Self { overrides: overrides.to_vec(), ..self }
    }

    /// Validates the diagnostics themselves. Returns a description of the first diagnostic that has an out-of-range
    /// position, an empty message or no suggested fix.
    pub fn defect(&self) -> Option<String> {
        let is_inside = |span: &Range<usize>| self.text.get(span.clone()).is_some();
        let is_empty = |text: &str| text.trim().is_empty();
        self.problems.iter().find_map(|problem| {
            let why = match problem {
                ScenarioDiagnostic { span: Some(span), .. } if !is_inside(span) => {
                    "points beyond the text"
                }
                ScenarioDiagnostic { what, .. } if is_empty(what) => "has no message",
                ScenarioDiagnostic { suggestion: None, .. } => "has no remedy",
                ScenarioDiagnostic { suggestion: Some(suggestion), .. }
                    if is_empty(&suggestion.to_string()) =>
                {
                    "has an empty remedy"
                }
                ScenarioDiagnostic { .. } => return None,
            };
            Some(format!("this {why}: {problem:?}"))
        })
    }

    /// The source text and its errors.
    pub(super) fn parts(&self) -> (&str, &[ScenarioDiagnostic]) {
        (&self.text, &self.problems)
    }

    /// The message of the first error, without its position.
    pub fn first(&self) -> String {
        self.problems.first().map_or_else(String::new, |problem| problem.what.to_string())
    }

    /// The number of errors.
    #[must_use]
    pub const fn count(&self) -> usize {
        self.problems.len()
    }
}

impl std::error::Error for ScenarioErrors {}
