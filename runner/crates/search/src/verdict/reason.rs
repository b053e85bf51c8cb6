//! The reasons for a verdict. Code decides from their kinds, and only displays their texts.

use serde::{Deserialize, Serialize};
use sim_core::report::{Reason, ReasonKind};

/// One reason for a [`Verdict`](super::Verdict), or a remark about it.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct VerdictReason {
    /// What the reason is about.
    pub kind: VerdictReasonKind,
    /// A sentence for people, without a final full stop.
    pub text: String,
}

/// The kinds of [`VerdictReason`]. Reports and shards store these names, and `docs/reference/reasons.md` lists
/// them.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum VerdictReasonKind {
    /// No run violated a property.
    NoViolation,
    /// Runs violated a property that the scenario expects to be violated.
    ExpectedViolation,
    /// Runs violated a property that must hold.
    Violation,

    /// An expected violation did not occur.
    ViolationMissing,
    /// Too few runs reached a required coverage point.
    PointMissed,
    /// A measured value is outside its expected range.
    OutOfRange,

    /// See [`ReasonKind::Stuck`].
    Stuck,
    /// See [`ReasonKind::DataLoss`].
    DataLoss,
    /// See [`ReasonKind::Unsupported`].
    Unsupported,
    /// See [`ReasonKind::Limit`].
    Limit,
    /// See [`ReasonKind::Escape`].
    Escape,
    /// See [`ReasonKind::CheckerBudget`].
    CheckerBudget,
    /// See [`ReasonKind::CheckerPanic`].
    CheckerPanic,
    /// See [`ReasonKind::NoProgress`].
    NoProgress,
    /// See [`ReasonKind::Precondition`].
    Precondition,
    /// Every run ended before a property could be checked.
    EndedEarly,
    /// No run gave an occasion to check an expectation.
    NothingToCheck,
    /// A checker could not decide, and gave no more specific reason.
    Undecided,
    /// A run ended at the violation of another property.
    OtherViolation,
    /// A property was only checked in runs without a fault.
    NotCheckedUnderFaults,

    /// Two runs of one seed differ.
    Nondeterministic,
    /// The requests and messages do not show that the system worked.
    MissingEvidence,
    /// A fault or a scheduled decision of the scenario was applied in no run.
    NotApplied,
    /// The scenario has a disk fault, but its protocol has no disk.
    NoDisk,
    /// A measured value contradicts its theoretical prediction.
    PredictionContradicted,
    /// A coverage point was missed, or a value is out of range, but with so few seeds that it may be due to chance.
    TooFewSeeds,
    /// None of the seeds that ran is among those on which the swarm checks liveness.
    LivenessNotSampled,
    /// An exhaustive search does not model what the expectation is about.
    OutsideSearch,

    /// The time budget stopped runs.
    Budget,
    /// A run violated a property, but the time budget ended before the earlier seeds had finished.
    UncountedViolation,
    /// The sweep was stopped, or is still running.
    Interrupted,
    /// Some shards of the sweep are missing.
    ShardsMissing,
    /// The command could not run its sweep.
    Error,

    /// Something was ignored, replaced or assumed.
    Warning,
    /// No request met a fault that the scenario lists.
    FaultWithoutRequests,
    /// The system only answered under the light load or the shorter delays of the ending.
    Overloaded,
    /// The system only answered after the repair of a fault that it need not tolerate.
    UnavailableUnderFault,
    /// In shards of an earlier release, some nodes ignored clients as they also did without faults.
    PassiveNodes,
    /// The ending excused the system, because faults had damaged its disks.
    DamagedDisks,
    /// Some runs come from the shards of a release whose runs had no ending.
    OlderShards,
    /// A failing seed of a shard does not violate its property in the build that merged it.
    NotRepeated,
    /// A flaw was switched on, and caused no violation.
    FlawNotExposed,
    /// Counts the cells of a grid or the scenarios of a suite, each of which has reasons of its own.
    Combined,
    /// One seed of a swarm was not enough for a verdict, so the following ones ran too.
    FurtherSeeds,
    /// The variations of a regression ran too.
    Variations,
    /// An assertion of a program must be reached, but was never both reached and true.
    AssertionUnreached,
    /// See [`ReasonKind::Hang`].
    Hang,
    /// An ending was stopped because it would have cost far more than its run.
    EndingCutShort,
    /// None of the seeds that ran has one of the swarm's kinds of runs.
    MissingKindOfRun,
    /// The violation is that of a control run.
    ControlRun,
}

impl VerdictReasonKind {
    /// Whether the system itself, and not `sim` or the scenario, kept a property from being checked.
    #[must_use]
    pub const fn is_system_failure(self) -> bool {
        matches!(self, Self::Stuck | Self::DataLoss)
    }

    /// Suggests what to do about an inconclusive result. The reasons of the other kinds have a suggestion of their own.
    pub(crate) const fn suggested_fix(self) -> Option<&'static str> {
        Some(match self {
            Self::NothingToCheck => {
                "add the requests or events that a property is about, or list only the others under `expect`"
            }
            Self::NoProgress => "replay a seed to see why the system makes no progress",
            Self::NotApplied => {
                "change the time or the trigger, so that it occurs before the run ends"
            }
            Self::NoDisk => "remove the disk fault; a `crash` already erases all of a node's state",
            Self::PredictionContradicted => {
                "check whether the scenario meets the assumptions of the prediction"
            }
            _ => return None,
        })
    }

    /// Creates a reason of this kind.
    #[must_use]
    pub fn with_text(self, text: impl Into<String>) -> VerdictReason {
        VerdictReason { kind: self, text: text.into() }
    }
}

impl From<ReasonKind> for VerdictReasonKind {
    fn from(kind: ReasonKind) -> Self {
        match kind {
            ReasonKind::Stuck => Self::Stuck,
            ReasonKind::Hang => Self::Hang,
            ReasonKind::DataLoss => Self::DataLoss,
            ReasonKind::Unsupported => Self::Unsupported,
            ReasonKind::Limit => Self::Limit,
            ReasonKind::Escape => Self::Escape,
            ReasonKind::CheckerBudget => Self::CheckerBudget,
            ReasonKind::CheckerPanic => Self::CheckerPanic,
            ReasonKind::NoProgress => Self::NoProgress,
            ReasonKind::Precondition => Self::Precondition,
            ReasonKind::EndedEarly => Self::EndedEarly,
            ReasonKind::NothingToCheck => Self::NothingToCheck,
            _ => Self::Undecided,
        }
    }
}

impl From<&Reason> for VerdictReason {
    fn from(reason: &Reason) -> Self {
        VerdictReasonKind::from(reason.kind).with_text(&reason.text)
    }
}
