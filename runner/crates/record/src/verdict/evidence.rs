//! Decides whether requests show that a system worked.
//!
//! A system that does nothing satisfies every safety property. A property of histories therefore only counts as checked
//! if:
//!
//! - no kind of request always failed;
//! - a write succeeded, and a read returned written data;
//! - the system kept answering, and answered again after its faults.
//!
//! [`RequestEvidence`] applies the first two rules, to a sweep and to a recorded history alike. The third needs the
//! fault schedule, so it only applies to sweeps. All evidence consists of sums, so the verdict does not depend on how a
//! sweep is divided into threads or shards.

mod errors;
mod gap;
mod recovery;
mod sweep;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sim_core::history::DataFlow;

use self::errors::ErrorCounts;
pub use self::gap::EvidenceGap;
pub(crate) use self::recovery::{MIN_SILENCE, RecoveryRule};
pub(crate) use self::sweep::{EvidenceRule, MessageRule, SweepEvidence};

/// How often a kind of request must fail, without ever being answered, to prevent a pass. In a short sweep, the few
/// requests of a rare kind can all fall into an outage.
const ENOUGH_FAILURES: u64 = 10;

/// A verdict mentions the share of answered requests if it is below one in this many.
const FEW_ANSWERS: u64 = 10;

/// How a request ended.
#[derive(Clone, Copy, Debug)]
pub enum RequestEnd<'a> {
    /// The request returned a result.
    Succeeded,
    /// The system answered that the request's condition was not met, as for a compare-and-set or a missing key.
    Declined,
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
            RequestEnd::Succeeded | RequestEnd::Declined => self.answered += 1,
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
    writes: Progress,
    reads: Progress,
    /// Whether some request was neither a read nor a write. For all we know, it could be either.
    has_other: bool,
}

/// The best result among all writes, or among all reads.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Progress {
    #[default]
    NotTried,
    Tried,
    /// A write took effect, or a read returned written data.
    Achieved,
}

impl Progress {
    const fn of(is_tried: bool, is_achieved: bool) -> Self {
        match (is_tried, is_achieved) {
            (_, true) => Self::Achieved,
            (true, false) => Self::Tried,
            (false, false) => Self::NotTried,
        }
    }
}

impl RequestEvidence {
    /// Counts a request of the given kind.
    pub fn count(&mut self, kind: &str, end: RequestEnd<'_>) {
        match self.kinds.get_mut(kind) {
            Some(counts) => counts.count(end),
            None => self.kinds.entry(kind.into()).or_default().count(end),
        }
    }

    /// Records what a request wrote and read.
    pub fn add_flow(&mut self, flow: DataFlow) {
        self.writes = self.writes.max(Progress::of(flow.is_write, flow.wrote_data));
        self.reads = self.reads.max(Progress::of(flow.is_read, flow.found_data));
        self.has_other |= flow == DataFlow::OTHER;
    }

    /// The outcomes of each kind of request, in alphabetical order.
    pub fn kinds(&self) -> impl Iterator<Item = (&str, &RequestCounts)> {
        self.kinds.iter().map(|(kind, counts)| (kind.as_str(), counts))
    }

    /// Returns everything that the requests have failed to show.
    pub fn gaps(&self) -> Vec<EvidenceGap> {
        self.gaps_except(&[])
    }

    fn merge(&mut self, other: &Self) {
        for (kind, counts) in other.kinds() {
            match self.kinds.get_mut(kind) {
                Some(known) => known.merge(counts),
                None => drop(self.kinds.insert(kind.into(), counts.clone())),
            }
        }
        self.writes = self.writes.max(other.writes);
        self.reads = self.reads.max(other.reads);
        self.has_other |= other.has_other;
    }

    /// Like [`gaps`](Self::gaps), for a system that does not guarantee an answer to the given kinds of requests.
    fn gaps_except(&self, unanswered: &[&str]) -> Vec<EvidenceGap> {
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
        if let Some(gap) = self.flow_gap(total.most_frequent_error()) {
            if gap.prevents_pass() {
                return vec![gap];
            }
            gaps.push(gap);
        }
        let (answered, sent) = (total.answered, total.answered + total.failed);
        if answered < sent / FEW_ANSWERS {
            let error = total.most_frequent_error();
            gaps.push(EvidenceGap::FewAnswers { answered, sent, error });
        }
        gaps
    }

    fn flow_gap(&self, error: Option<String>) -> Option<EvidenceGap> {
        use Progress::{Achieved, NotTried, Tried};
        match (self.writes, self.reads) {
            // A read also proves a write whose client timed out.
            (_, Achieved) | (NotTried, NotTried) => None,
            (Tried, _) => Some(EvidenceGap::NoWriteSucceeded { error }),
            (Achieved, Tried) => Some(EvidenceGap::NoWriteObserved { error }),
            _ if self.has_other => None,
            (NotTried, Tried) => Some(EvidenceGap::OnlyReads),
            (Achieved, NotTried) => Some(EvidenceGap::OnlyWrites),
        }
    }
}
