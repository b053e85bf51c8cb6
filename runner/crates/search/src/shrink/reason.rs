//! How a run broke its script or violated its history. Any request can fail, and a history can have the anomalies of
//! several bugs, so a smaller scenario counts only if it fails in the same way.

use sim_core::check::builtin;
use sim_core::hash::content;

use sim_record::anomaly;
use sim_record::outcome::{Outcome, Verdict};

/// How a run broke its script, as far as a smaller scenario must do the same; or the anomaly of its history. All
/// violations of an invariant have the same reason.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Reason {
    pub(super) detail: Detail,
    hash: u64,
}

/// How much of it must be the same.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Detail {
    /// Whether the request was answered, refused, or neither, or the run ended first. This is enough if the request
    /// succeeds without the faults.
    Kind,
    /// The expectation and the result. Without the faults, the request fails with another result.
    Result,
    /// The time and the roles at the end too. The request fails with and without the faults.
    Moment,
    /// For a liveness property: the wording of what is missing, without its names and numbers.
    Wording,
}

impl Reason {
    /// That of a run that passes.
    #[cfg(test)]
    pub(super) const NONE: Self = Self { detail: Detail::Kind, hash: 0 };

    pub(super) fn of(outcome: &Outcome, detail: Detail) -> Self {
        let hash = match &outcome.verdict {
            Verdict::Violated(violation) if violation.property == builtin::SCRIPT => {
                let (_, result) = violation.message.rsplit_once(": expected ").unwrap_or_default();
                let kind = match result.rsplit_once(", got ") {
                    None => "unfinished",
                    Some((_, got @ ("unknown" | "refused"))) => got,
                    Some(_) => "answered",
                };
                match detail {
                    Detail::Kind | Detail::Wording => content(kind),
                    Detail::Result => content(result),
                    Detail::Moment => {
                        let roles = outcome.signature.as_ref().map(ToString::to_string);
                        content(&(result, roles, violation.time))
                    }
                }
            }
            Verdict::Violated(violation) if detail == Detail::Wording => {
                content(&wording(&violation.message))
            }
            Verdict::Violated(violation) => content(&anomaly::of(violation).unwrap_or_default()),
            Verdict::Passed | Verdict::Inconclusive { .. } => 0,
        };
        Self { detail, hash }
    }

    /// Whether a run violated its property for this reason.
    pub(super) fn is_that_of(self, outcome: &Outcome) -> bool {
        Self::of(outcome, self.detail) == self
    }
}

/// The stems of the first long words that say what a liveness property is waiting for. Short words and word endings
/// change with the number of nodes that the message lists.
fn wording(message: &str) -> Vec<&str> {
    const WORDS: usize = 2;
    const STEM: usize = 5;
    let missing = message.split_once(": ").map_or(message, |(_deadline, missing)| missing);
    let words = missing.split(' ').filter(|word| word.bytes().all(|it| it.is_ascii_lowercase()));
    words.filter_map(|word| word.get(..STEM)).take(WORDS).collect()
}
