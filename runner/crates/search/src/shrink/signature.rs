//! Identifies how a run failed. A scripted request can fail for many reasons, and a history can contain anomalies from
//! several bugs, so a smaller scenario is only accepted if it fails in the same way.

use sim_core::check::builtin;
use sim_core::hash::content;

use sim_record::anomaly;
use sim_record::outcome::{Outcome, Verdict};

/// A hash of how a run failed, such as the result of a scripted request or the anomaly in its history. All violations
/// of one invariant have the same hash.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct FailureMatcher {
    pub(super) strictness: MatchStrictness,
    hash: u64,
}

/// How closely a candidate's failure must match the original.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum MatchStrictness {
    /// Match only whether the request was answered, refused, timed out or still pending. This is enough if the request
    /// succeeds without the faults.
    Kind,
    /// Match the expected and the actual result. Used if the request fails differently without the faults.
    Result,
    /// Also match the time of the failure and the nodes' final roles. Used if the request fails in the same way without
    /// the faults.
    Moment,
    /// For a liveness property, match the wording of the violation message, ignoring names and numbers.
    Wording,
}

impl FailureMatcher {
    /// The value for a run that did not fail.
    #[cfg(test)]
    pub(super) const NONE: Self = Self { strictness: MatchStrictness::Kind, hash: 0 };

    pub(super) fn of(outcome: &Outcome, strictness: MatchStrictness) -> Self {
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

    /// Whether `outcome` failed in the same way.
    pub(super) fn matches(self, outcome: &Outcome) -> bool {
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
