//! Determines whether two runs failed in the same way. The shrinker only accepts a smaller scenario if its failure
//! matches the original. Violating the same property is not enough, because a scripted request can fail for many
//! reasons, and a history can contain anomalies from several different bugs.

use sim_core::check::builtin;
use sim_core::hash::content;

use sim_record::anomaly;
use sim_record::outcome::{RunOutcome, Verdict};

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
    /// For a liveness property, match the wording of the violation message, ignoring names and numbers.
    Wording,
}

impl FailureFingerprint {
    /// The fingerprint of a run that did not fail.
    #[cfg(test)]
    pub(super) const NONE: Self = Self { strictness: MatchStrictness::Kind, hash: 0 };

    pub(super) fn of(outcome: &RunOutcome, strictness: MatchStrictness) -> Self {
        let hash = match &outcome.verdict {
            Verdict::Violated(violation) if violation.property == builtin::SCRIPT => {
                let (_, result) = violation.message.rsplit_once(": expected ").unwrap_or_default();
                let kind = match result.rsplit_once(", got ") {
                    None => "unfinished",
                    Some((_, got @ ("unknown" | "refused"))) => got,
                    Some(_) => "answered",
                };
                match strictness {
                    MatchStrictness::Kind | MatchStrictness::Wording => content(kind),
                    MatchStrictness::Result => content(result),
                    MatchStrictness::Moment => {
                        let roles = outcome.signature.as_ref().map(ToString::to_string);
                        content(&(result, roles, violation.time))
                    }
                }
            }
            Verdict::Violated(violation) if strictness == MatchStrictness::Wording => {
                content(&wording(&violation.message))
            }
            Verdict::Violated(violation) => content(&anomaly::of(violation).unwrap_or_default()),
            Verdict::Passed | Verdict::Inconclusive { .. } => 0,
        };
        Self { strictness, hash }
    }

    /// Returns whether `outcome` failed in the same way as the run from which this fingerprint was computed.
    pub(super) fn matches(self, outcome: &RunOutcome) -> bool {
        Self::of(outcome, self.strictness) == self
    }
}

/// Returns the stems of the first two long words in a liveness violation's message. Short words and word endings are
/// ignored, because they change with the number of nodes that the message lists.
fn wording(message: &str) -> Vec<&str> {
    const WORDS: usize = 2;
    const STEM: usize = 5;
    let missing = message.split_once(": ").map_or(message, |(_deadline, missing)| missing);
    let words =
        missing.split(' ').filter(|word| word.bytes().all(|byte| byte.is_ascii_lowercase()));
    words.filter_map(|word| word.get(..STEM)).take(WORDS).collect()
}
