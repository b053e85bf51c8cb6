//! What the runs of a scenario show: the result of each expectation, and the verdict that follows from them.

pub mod checklist;
mod combined;
pub mod evidence;
pub mod property_results;
mod reason;
pub mod summary;
mod sweep_verdict;
pub mod tally;

pub use self::reason::{VerdictReason, VerdictReasonKind};
use crate::run::signals;

/// The result of a command or a test, with its reasons.
///
/// Only a [`Checklist`](crate::verdict::checklist::Checklist) can create a passing verdict. Other code can add to a verdict, or
/// make it worse.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Verdict {
    kind: VerdictKind,
    reasons: Vec<VerdictReason>,
    caveats: Vec<VerdictReason>,
}

/// The kinds of [`Verdict`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VerdictKind {
    /// All expectations are met.
    Passed,
    /// At least one run violated a property that was required to hold.
    Failed,
    /// An expected coverage point, violation or measurement did not occur.
    Unmet,
    /// Nothing failed, but the evidence is insufficient for a pass.
    Inconclusive,
    /// The sweep was stopped before it had finished.
    Interrupted,
}

impl Verdict {
    const fn new(kind: VerdictKind, reasons: Vec<VerdictReason>) -> Self {
        Self { kind, reasons, caveats: Vec::new() }
    }

    /// Creates an inconclusive verdict.
    #[must_use]
    pub const fn inconclusive(reasons: Vec<VerdictReason>) -> Self {
        Self::new(VerdictKind::Inconclusive, reasons)
    }

    /// Creates the verdict of work that has not finished.
    #[must_use]
    pub const fn interrupted(reasons: Vec<VerdictReason>) -> Self {
        Self::new(VerdictKind::Interrupted, reasons)
    }

    /// The kind of verdict, which determines the exit code.
    #[must_use]
    pub const fn kind(&self) -> VerdictKind {
        self.kind
    }

    /// Everything that must be shown with the verdict, including its caveats.
    #[must_use]
    pub fn reasons(&self) -> &[VerdictReason] {
        &self.reasons
    }

    /// The reasons that limit what was tested, but that did not decide the verdict.
    #[must_use]
    pub fn caveats(&self) -> &[VerdictReason] {
        &self.caveats
    }

    /// The text of each reason.
    #[must_use]
    pub fn why(&self) -> Vec<String> {
        self.reasons.iter().map(|reason| reason.text.clone()).collect()
    }

    /// Appends reasons, without changing the kind of verdict.
    pub fn add_reasons(&mut self, reasons: impl IntoIterator<Item = VerdictReason>) {
        self.reasons.extend(reasons);
    }

    /// Appends a caveat for each warning.
    #[must_use]
    pub fn with_warnings(self, warnings: &[String]) -> Self {
        let caveat = |text| VerdictReasonKind::Warning.with_text(format!("warning: {text}"));
        self.with_caveats(warnings.iter().map(caveat).collect())
    }

    fn with_caveats(mut self, caveats: Vec<VerdictReason>) -> Self {
        self.reasons.extend_from_slice(&caveats);
        self.caveats.extend(caveats);
        self
    }
}

impl VerdictKind {
    /// The name in JSON reports.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::Failed => "failed",
            Self::Unmet => "unmet",
            Self::Inconclusive => "inconclusive",
            Self::Interrupted => "interrupted",
        }
    }

    /// The exit code of the process.
    #[must_use]
    pub fn exit_code(self) -> u8 {
        match self {
            Self::Passed => 0,
            Self::Failed | Self::Unmet => 1,
            Self::Inconclusive => 3,
            Self::Interrupted => signals::exit_code(),
        }
    }
}
