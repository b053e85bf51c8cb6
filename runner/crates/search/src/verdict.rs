//! What the runs of a scenario show: the result of each expectation, and the verdict that follows from them.

pub mod checklist;
mod combined;
pub mod ending;
pub mod lines;
pub mod property_results;
mod reason;
mod run_kinds;
pub mod single_run;
pub mod summary;
mod sweep_verdict;
pub mod tally;
pub mod unchecked;

pub use self::reason::{VerdictReason, VerdictReasonKind};
use sim_run::process::signals;

/// The result of a command or a test, with its reasons.
///
/// Only a [`Checklist`](crate::verdict::checklist::Checklist) can create a passing verdict. Other code can add to a verdict, or
/// make it worse.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Verdict {
    kind: VerdictKind,
    reasons: Vec<VerdictReason>,
    remarks: Vec<VerdictReason>,
    /// Whether a pass left an expectation unchecked, so that it cannot claim that all were met.
    has_exemptions: bool,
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
        Self { kind, reasons, remarks: Vec::new(), has_exemptions: false }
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

    /// What decided the verdict, starting with the most important reason.
    #[must_use]
    pub fn reasons(&self) -> &[VerdictReason] {
        &self.reasons
    }

    /// The assumptions and warnings. They limit what was tested, but did not decide the verdict.
    #[must_use]
    pub fn remarks(&self) -> &[VerdictReason] {
        &self.remarks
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

    /// Appends remarks.
    pub fn add_remarks(&mut self, remarks: impl IntoIterator<Item = VerdictReason>) {
        self.remarks.extend(remarks);
    }

    /// Appends a remark for each warning.
    #[must_use]
    pub fn with_warnings(mut self, warnings: &[String]) -> Self {
        self.add_remarks(warnings.iter().map(|text| VerdictReasonKind::Warning.with_text(text)));
        self
    }

    /// Whether the verdict is only inconclusive because the runs did too little.
    #[must_use]
    pub fn only_lacks_evidence(&self) -> bool {
        use VerdictReasonKind::{MissingEvidence, NoProgress, NothingToCheck, Precondition};
        let is_gap = |reason: &VerdictReason| {
            matches!(reason.kind, MissingEvidence | NoProgress | NothingToCheck | Precondition)
        };
        self.kind == VerdictKind::Inconclusive && self.reasons.iter().all(is_gap)
    }

    /// Turns a verdict that [only lacks evidence](Self::only_lacks_evidence) into a pass, for this reason. The former
    /// reasons become remarks.
    pub fn accept_evidence(&mut self, reason: VerdictReason) {
        assert!(self.only_lacks_evidence(), "other runs cannot make up for {:?}", self.reasons);
        self.kind = VerdictKind::Passed;
        self.remarks.splice(..0, std::mem::replace(&mut self.reasons, vec![reason]));
    }

    /// Says that the work was interrupted. What has gone wrong until then stays among the reasons.
    pub fn interrupt(&mut self, reason: VerdictReason) {
        if self.kind == VerdictKind::Passed {
            self.reasons.clear();
        }
        self.reasons.retain(|it| it.kind != VerdictReasonKind::Interrupted);
        self.reasons.insert(0, reason);
        self.kind = VerdictKind::Interrupted;
    }

    /// Adds a reason that rules out a pass.
    pub fn prevent_pass(&mut self, reason: VerdictReason) {
        if self.kind == VerdictKind::Passed {
            self.kind = VerdictKind::Inconclusive;
            self.reasons.clear();
        }
        self.reasons.push(reason);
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
