//! Determines whether two runs failed in the same way. The shrinker only accepts a smaller scenario if its failure
//! matches the original. Violating the same property is not enough, because a scripted request can fail for many
//! reasons, and a history can contain anomalies from several different bugs.

use std::mem::discriminant;

use sim_core::internal::hash::content;
use sim_core::report::FailureKind;
use sim_run::report::RunReport;

/// A hash of the details of a failure, such as the result of a scripted request or the kind of anomaly in the run's
/// history. All violations of the same invariant have the same hash.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct FailureFingerprint {
    pub(super) strictness: MatchStrictness,
    hash: u64,
}

/// How closely a candidate's failure must match the original.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum MatchStrictness {
    /// Compare only whether the failing request was answered, was refused, timed out or was still pending. This is
    /// enough if the request succeeds when the scenario's faults are removed.
    Kind,
    /// Compare the request's expected and actual results. This is used if the request still fails when the scenario's
    /// faults are removed, but in a different way.
    Result,
    /// Like `Result`, but also compare the time of the failure and the nodes' final roles. This is used if the request
    /// fails in the same way even when the scenario's faults are removed.
    Moment,
    /// For a liveness property, also compare what was missing at the deadline.
    Obstacle,
}

impl FailureFingerprint {
    /// The fingerprint of a run that did not fail.
    #[cfg(test)]
    pub(super) const NONE: Self = Self { strictness: MatchStrictness::Kind, hash: 0 };

    pub(super) fn of(outcome: &RunReport, strictness: MatchStrictness) -> Self {
        let hash = match outcome.violated().map(|(_, evidence)| &evidence.kind) {
            Some(FailureKind::Script { expected, got }) => {
                let ending = got.as_ref().map(discriminant);
                let result = (expected, ending, got.as_ref().map(ToString::to_string));
                match strictness {
                    MatchStrictness::Kind | MatchStrictness::Obstacle => content(&ending),
                    MatchStrictness::Result => content(&result),
                    MatchStrictness::Moment => {
                        let roles = outcome.signature.as_ref().map(ToString::to_string);
                        content(&(result, roles, outcome.ended))
                    }
                }
            }
            Some(FailureKind::Liveness { obstacle }) if strictness == MatchStrictness::Obstacle => {
                content(obstacle)
            }
            Some(_) => content(&outcome.anomaly()),
            None => 0,
        };
        Self { strictness, hash }
    }

    /// Returns whether `outcome` failed in the same way as the run from which this fingerprint was computed.
    pub(super) fn matches(self, outcome: &RunReport) -> bool {
        Self::of(outcome, self.strictness) == self
    }
}
