//! What a history checker verified.

use std::ops::AddAssign;

use crate::observe::history::DataFlow;

/// What a checker verified in a history that it accepted. See [`HistoryChecker::verified`](super::HistoryChecker::verified).
///
/// A system that stores nothing satisfies most consistency models, so a property for which a sweep verified nothing is
/// reported as not checked. The numbers of attempts let the report say why.
///
/// ```
/// use sim_core::check::Verified;
///
/// let mut verified = Verified::NOTHING;
/// verified.count_write(true);
/// verified.reads += 1;
/// assert!(!verified.has_data(), "the read did not return the write");
/// verified.observed_writes += 1;
/// assert!(verified.has_data());
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize), serde(default))]
pub struct Verified {
    /// A lower bound on the writes that *another* operation observed.
    pub observed_writes: u64,
    /// The elements that a final read returned.
    pub covered_elements: u64,
    /// The acknowledged elements that must eventually be present, but that no read returned or followed.
    pub uncovered_elements: u64,
    /// The conditional operations that succeeded, such as a compare-and-set or the acquisition of a lock.
    pub successful_conditionals: u64,
    /// The replies that were checked without regard to reads and writes, such as generated identifiers.
    pub other_replies: u64,
    /// The attempts to read.
    pub reads: u64,
    /// The attempts to write.
    pub writes: u64,
    /// The writes that were acknowledged.
    pub acknowledged_writes: u64,
}

impl Verified {
    /// The counts of an empty history.
    pub const NOTHING: Self = Self {
        observed_writes: 0,
        covered_elements: 0,
        uncovered_elements: 0,
        successful_conditionals: 0,
        other_replies: 0,
        reads: 0,
        writes: 0,
        acknowledged_writes: 0,
    };

    /// Counts an attempt to write.
    pub fn count_write(&mut self, is_acknowledged: bool) {
        self.writes += 1;
        self.acknowledged_writes += u64::from(is_acknowledged);
    }

    /// Counts the attempts of an operation. Several reads can observe one write, so the caller must count those writes.
    pub fn count_attempts(&mut self, flow: DataFlow, is_success: bool) {
        self.reads += u64::from(flow.is_read);
        self.writes += u64::from(flow.is_write);
        self.acknowledged_writes += u64::from(flow.wrote_data);
        self.other_replies += u64::from(is_success && flow == DataFlow::OTHER);
    }

    /// Whether some result depended on data that the system had stored.
    #[must_use]
    pub const fn has_data(&self) -> bool {
        self.observed_writes > 0 || self.covered_elements > 0 || self.successful_conditionals > 0
    }
}

impl AddAssign for Verified {
    fn add_assign(&mut self, other: Self) {
        self.observed_writes += other.observed_writes;
        self.covered_elements += other.covered_elements;
        self.uncovered_elements += other.uncovered_elements;
        self.successful_conditionals += other.successful_conditionals;
        self.other_replies += other.other_replies;
        self.reads += other.reads;
        self.writes += other.writes;
        self.acknowledged_writes += other.acknowledged_writes;
    }
}
