//! The ways in which evidence can be missing.

use std::fmt;

use sim_core::fault::FaultCategory;
use sim_text::words::{grouped, many};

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
    /// Nearly all requests failed.
    FewAnswers {
        /// The number of requests that were answered.
        answered: u64,
        /// The number of requests that ended.
        sent: u64,
        /// The most frequent error of all requests.
        error: Option<String>,
    },
    /// In some runs, the system had stopped answering by the end, although no fault prevented it from answering.
    StoppedAnswering {
        /// If set, only runs with this kind of fault are counted.
        after: Option<FaultCategory>,
        /// The number of runs that ended in this way.
        stalled: u64,
        /// The number of runs in which clients sent enough requests to tell.
        tested: u64,
        /// The lowest seed of a run that ended in this way.
        seed: u64,
        /// The most frequent error of the requests at the end of these runs.
        error: Option<String>,
    },
    /// In most runs, or in most with a crash or a partition, requests of one kind kept failing until the end while
    /// others were answered.
    KindStopped {
        /// The name of the operation.
        kind: String,
        /// The number of runs that ended in this way.
        runs: u64,
        /// The most frequent error of these requests.
        error: Option<String>,
    },
    /// In most runs, the system stopped answering during a fault that never ends, or after its disks were damaged.
    StoppedUnderFault {
        /// The number of runs that ended in this way.
        runs: u64,
    },
    /// The system stopped answering in time, because requests arrived faster than it could serve them.
    Overloaded,
    /// No request was answered after the last fault of any run, but none had to be.
    RecoveryNotTested,
    /// Some runs come from the shards of a release that collected no evidence.
    NotCollected,
    /// No node received a message from another in any run.
    NoMessageDelivered {
        /// Whether any node sent one.
        was_sent: bool,
        /// Whether the faults are random. Fixed faults may isolate the nodes on purpose.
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
            | Self::KindStopped { .. } => true,
            Self::NoMessageDelivered { is_swarm, .. } => *is_swarm,
            // An occasional slow recovery is a matter for the `reply` property, which has a time limit.
            Self::StoppedAnswering { stalled, tested, .. } => *stalled > *tested / 2,
            Self::OnlyReads
            | Self::OnlyWrites
            | Self::FewAnswers { .. }
            | Self::StoppedUnderFault { .. }
            | Self::Overloaded
            | Self::RecoveryNotTested
            | Self::NotCollected => false,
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
            Self::FewAnswers { .. } => "few_answers",
            Self::StoppedAnswering { .. } => "stopped_answering",
            Self::KindStopped { .. } => "kind_stopped",
            Self::StoppedUnderFault { .. } => "stopped_under_fault",
            Self::Overloaded => "overloaded",
            Self::RecoveryNotTested => "recovery_not_tested",
            Self::NotCollected => "not_collected",
            Self::NoMessageDelivered { .. } => "no_message_delivered",
        }
    }

    fn error(&self) -> Option<&str> {
        match self {
            Self::AlwaysFailed { error, .. }
            | Self::NoWriteSucceeded { error }
            | Self::NoWriteObserved { error }
            | Self::FewAnswers { error, .. }
            | Self::KindStopped { error, .. }
            | Self::StoppedAnswering { error, .. } => error.as_deref(),
            Self::OnlyReads
            | Self::OnlyWrites
            | Self::StoppedUnderFault { .. }
            | Self::Overloaded
            | Self::RecoveryNotTested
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
            Self::FewAnswers { answered, sent, .. } => {
                write!(f, "only {} of {} got an answer", grouped(*answered), many(*sent, "request"))
            }
            Self::StoppedAnswering { after, stalled, tested, seed, .. } => write!(
                f,
                "the system stopped answering and did not recover in {} of {}{}, first on seed {seed}",
                grouped(*stalled),
                many(*tested, "checked run"),
                after.map(|fault| format!(" with a {}", fault.name())).unwrap_or_default(),
            ),
            Self::KindStopped { kind, runs, .. } => {
                write!(f, "`{kind}` requests stopped succeeding in {}", many(*runs, "run"))
            }
            Self::StoppedUnderFault { runs } => write!(
                f,
                "the system stopped answering in {}, which a lasting fault may explain",
                many(*runs, "run")
            ),
            Self::Overloaded => {
                f.write_str("the system was overloaded, and stopped answering in time")
            }
            Self::RecoveryNotTested => f.write_str(
                "recovery was not tested, because no request was answered after the last fault",
            ),
            Self::NotCollected => f.write_str(
                "shards of an earlier release do not record which kinds of requests succeeded",
            ),
            Self::NoMessageDelivered { was_sent: true, .. } => {
                f.write_str("no message was delivered")
            }
            Self::NoMessageDelivered { was_sent: false, .. } => {
                f.write_str("no node sent a message")
            }
        }?;
        self.error().map_or(Ok(()), |error| write!(f, " (most frequent reply: \"{error}\")"))
    }
}
