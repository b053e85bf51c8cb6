//! Decides whether requests show that a system worked.
//!
//! A system that does nothing satisfies every safety property. A property of histories therefore only counts as checked
//! if its checker verified something, and no kind of request always failed.
//!
//! [`RequestEvidence::gaps`] applies this rule to a sweep and to a recorded history alike. All evidence consists of sums,
//! so the verdict does not depend on how a sweep is divided into threads or shards.

pub mod assertions;
mod errors;
mod gap;
mod sweep;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sim_core::check::Verified;

use self::errors::ErrorCounts;
pub use self::gap::EvidenceGap;
pub(crate) use self::sweep::{EvidenceMeter, verified_by_data_flow};
pub use self::sweep::{EvidenceRule, MessageRule, SweepEvidence};

/// How often a kind of request must fail, without ever being answered, to prevent a pass. In a short sweep, the few
/// requests of a rare kind can all fall into an outage.
const ENOUGH_FAILURES: u64 = 10;

/// How a request ended.
#[derive(Clone, Copy, Debug)]
pub enum RequestEnd<'a> {
    /// The request returned a result, or its condition was not met, as for a compare-and-set or a missing key.
    Succeeded,
    /// The request timed out or ended in an error. Contains the error message, if there is one.
    Failed(Option<&'a str>),
}

/// The outcomes of the requests of one kind.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct RequestCounts {
    /// The number of requests that succeeded or were declined.
    pub answered: u64,
    /// The number of requests that timed out or ended in an error.
    pub failed: u64,
    errors: ErrorCounts,
}

impl RequestCounts {
    /// The most frequent error message, if any request got one.
    pub fn most_frequent_error(&self) -> Option<String> {
        self.errors.most_frequent()
    }

    fn count(&mut self, end: RequestEnd<'_>) {
        match end {
            RequestEnd::Succeeded => self.answered += 1,
            RequestEnd::Failed(error) => {
                self.failed += 1;
                self.errors.count(error);
            }
        }
    }

    fn merge(&mut self, other: &Self) {
        self.answered += other.answered;
        self.failed += other.failed;
        self.errors.merge(&other.errors);
    }
}

/// What the requests of one or more histories achieved.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct RequestEvidence {
    kinds: BTreeMap<String, RequestCounts>,
}

impl RequestEvidence {
    /// Counts a request of the given kind.
    pub fn count(&mut self, kind: &str, end: RequestEnd<'_>) {
        match self.kinds.get_mut(kind) {
            Some(counts) => counts.count(end),
            None => self.kinds.entry(kind.into()).or_default().count(end),
        }
    }

    /// The outcomes of each kind of request, in alphabetical order.
    pub fn kinds(&self) -> impl Iterator<Item = (&str, &RequestCounts)> {
        self.kinds.iter().map(|(kind, counts)| (kind.as_str(), counts))
    }

    /// Returns everything that the requests have failed to show, given what a checker verified in them.
    pub fn gaps(&self, verified: &Verified) -> Vec<EvidenceGap> {
        self.gaps_except(&[], Some(verified))
    }

    fn merge(&mut self, other: &Self) {
        for (kind, counts) in other.kinds() {
            match self.kinds.get_mut(kind) {
                Some(known) => known.merge(counts),
                None => drop(self.kinds.insert(kind.into(), counts.clone())),
            }
        }
    }

    /// Like [`gaps`](Self::gaps), for a system that does not guarantee an answer to the given kinds of requests.
    fn gaps_except(&self, unanswered: &[&str], verified: Option<&Verified>) -> Vec<EvidenceGap> {
        let mut total = RequestCounts::default();
        let mut gaps = Vec::new();
        for (kind, counts) in self.kinds().filter(|(kind, _)| !unanswered.contains(kind)) {
            total.merge(counts);
            if counts.answered == 0 {
                let (failed, error) = (counts.failed, counts.most_frequent_error());
                gaps.push(EvidenceGap::AlwaysFailed { kind: kind.into(), failed, error });
            }
        }
        // The remaining gaps would only be consequences.
        if gaps.iter().any(EvidenceGap::prevents_pass) {
            return gaps;
        }
        match verified.and_then(|verified| unverified(verified, total.most_frequent_error())) {
            Some(gap) if gap.prevents_pass() => return vec![gap],
            gap => gaps.extend(gap),
        }
        gaps
    }
}

/// Returns what a checker has left unverified. `error` is the most frequent error of all requests.
fn unverified(verified: &Verified, error: Option<String>) -> Option<EvidenceGap> {
    Some(match *verified {
        Verified { uncovered_elements: elements @ 1.., .. } => {
            EvidenceGap::UncoveredElements { elements, error }
        }
        // A read also proves a write whose client timed out.
        _ if verified.has_data() => return None,
        Verified { writes: 1.., acknowledged_writes: 0, .. } => {
            EvidenceGap::NoWriteSucceeded { error }
        }
        Verified { writes: 1.., reads: 1.., .. } => EvidenceGap::NoWriteObserved { error },
        Verified { other_replies: 1.., .. } => return None,
        Verified { reads: 1.., .. } => EvidenceGap::OnlyReads,
        Verified { writes: 1.., .. } => EvidenceGap::OnlyWrites,
        _ => EvidenceGap::NothingVerified,
    })
}
