//! The ways in which evidence can be missing.

use std::fmt;

use sim_text::words::many;

use super::ENOUGH_FAILURES;

/// Something that a sweep or a history has failed to show.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum EvidenceGap {
    /// No request of one kind was answered.
    AlwaysFailed {
        /// The name of the operation.
        kind: String,
        /// The number of requests.
        failed: u64,
        /// Their most frequent error.
        error: Option<String>,
    },
    /// Clients tried to write, but no write is known to have taken effect.
    NoWriteSucceeded {
        /// The most frequent error of all requests.
        error: Option<String>,
    },
    /// Writes succeeded and clients tried to read, but no read returned written data.
    NoWriteObserved {
        /// The most frequent error of all requests.
        error: Option<String>,
    },
    /// The workload has no writes.
    OnlyReads,
    /// The workload has no reads.
    OnlyWrites,
    /// Some elements must eventually be present, but no read returned them or began after they were acknowledged.
    UncoveredElements {
        /// The number of such elements.
        elements: u64,
        /// The most frequent error of all requests.
        error: Option<String>,
    },
    /// No request that the property is about succeeded.
    NothingVerified,
    /// According to the shards of a release whose runs had no ending, requests stopped succeeding in some run.
    StoppedAnswering,
    /// Some runs come from the shards of a release that collected no evidence.
    NotCollected,
    /// No node received a message from another in any run.
    NoMessageDelivered {
        /// Whether any node sent one.
        was_sent: bool,
        /// Whether `sim` chooses the faults. Written faults may isolate the nodes on purpose.
        is_swarm: bool,
    },
}

impl EvidenceGap {
    /// Whether the gap makes the result inconclusive. Otherwise a working system and a deliberate choice of workload can
    /// explain it, so the verdict only mentions it.
    pub const fn prevents_pass(&self) -> bool {
        match self {
            Self::AlwaysFailed { failed, .. } => *failed >= ENOUGH_FAILURES,
            Self::NoWriteSucceeded { .. }
            | Self::NoWriteObserved { .. }
            | Self::UncoveredElements { .. }
            | Self::NothingVerified
            | Self::StoppedAnswering => true,
            Self::NoMessageDelivered { is_swarm, .. } => *is_swarm,
            Self::OnlyReads | Self::OnlyWrites | Self::NotCollected => false,
        }
    }

    /// The name of this kind of gap in JSON reports.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::AlwaysFailed { .. } => "always_failed",
            Self::NoWriteSucceeded { .. } => "no_write_succeeded",
            Self::NoWriteObserved { .. } => "no_write_observed",
            Self::OnlyReads => "only_reads",
            Self::OnlyWrites => "only_writes",
            Self::UncoveredElements { .. } => "uncovered_elements",
            Self::NothingVerified => "nothing_verified",
            Self::StoppedAnswering => "stopped_answering",
            Self::NotCollected => "not_collected",
            Self::NoMessageDelivered { .. } => "no_message_delivered",
        }
    }

    fn error(&self) -> Option<&str> {
        match self {
            Self::AlwaysFailed { error, .. }
            | Self::NoWriteSucceeded { error }
            | Self::NoWriteObserved { error }
            | Self::UncoveredElements { error, .. } => error.as_deref(),
            Self::OnlyReads
            | Self::OnlyWrites
            | Self::NothingVerified
            | Self::StoppedAnswering
            | Self::NotCollected
            | Self::NoMessageDelivered { .. } => None,
        }
    }
}

impl fmt::Display for EvidenceGap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::AlwaysFailed { kind, failed, .. } => {
                write!(f, "no `{kind}` request succeeded in {}", many(*failed, "attempt"))
            }
            Self::NoWriteSucceeded { .. } => f.write_str("no write succeeded"),
            Self::NoWriteObserved { .. } => f.write_str("no read returned a written value"),
            Self::OnlyReads => f.write_str("the clients never wrote anything"),
            Self::OnlyWrites => f.write_str("the clients never read what they wrote"),
            Self::UncoveredElements { elements, .. } => {
                write!(f, "no read covered {}", many(*elements, "acknowledged element"))
            }
            Self::NothingVerified => f.write_str("no relevant request succeeded"),
            Self::StoppedAnswering => {
                f.write_str("requests stopped succeeding in a run of an earlier release")
            }
            Self::NotCollected => f.write_str(
                "shards of an earlier release do not record which kinds of requests succeeded",
            ),
            Self::NoMessageDelivered { was_sent: true, .. } => {
                f.write_str("no message between nodes was delivered")
            }
            Self::NoMessageDelivered { was_sent: false, .. } => {
                f.write_str("no node sent a message")
            }
        }?;
        self.error().map_or(Ok(()), |error| write!(f, " (most frequent reply: \"{error}\")"))
    }
}
