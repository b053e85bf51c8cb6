//! The ways in which a test can fail.

use std::fmt;
use std::path::{Path, PathBuf};

use sim_scenario::ScenarioErrors;

/// The reason why a [`Test`](super::Test) did not pass, which [`try_run`](super::Test::try_run) returns.
///
/// `Display` and `Debug` both show the full report without colours, so a `#[test]` can return this error. The wording of
/// that report can change: decide by [`kind`](Self::kind).
pub struct TestError {
    pub(super) kind: TestErrorKind,
    pub(super) report: String,
    pub(super) regression: Option<PathBuf>,
}

/// The category of a [`TestError`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum TestErrorKind {
    /// A run violated the property with this name.
    Violated(&'static str),
    /// An expected coverage point, violation or measurement did not occur.
    Unmet,
    /// Nothing failed, but the runs are not sufficient for a pass.
    Inconclusive,
    /// Two runs of the same seed differ.
    Nondeterministic,
    /// The scenario, a regression file or an environment variable is invalid.
    InvalidInput,
}

impl TestError {
    /// Appends these lines to the report, if there are any.
    pub(super) fn add_paragraph(&mut self, lines: &[String]) {
        if !lines.is_empty() {
            self.report += &format!("\n\n{}", lines.join("\n"));
        }
    }

    pub(super) fn new(kind: TestErrorKind, report: impl Into<String>) -> Self {
        Self { kind, report: report.into(), regression: None }
    }

    /// Returns the category of the failure.
    #[must_use]
    pub const fn kind(&self) -> TestErrorKind {
        self.kind
    }

    /// Returns the regression file that was saved, or that did not pass.
    #[must_use]
    pub fn regression(&self) -> Option<&Path> {
        self.regression.as_deref()
    }
}

impl From<ScenarioErrors> for TestError {
    fn from(errors: ScenarioErrors) -> Self {
        Self::new(TestErrorKind::InvalidInput, errors.to_string())
    }
}

impl fmt::Display for TestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        anstream::adapter::strip_str(&self.report).fmt(f)
    }
}

/// Also shows the report, because this is what a test that returns the error prints.
impl fmt::Debug for TestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for TestError {}
