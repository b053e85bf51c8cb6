//! The set and broadcast workloads: every element that is added must eventually be present.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use super::{Anomaly, Finding, Report};
use crate::consistency::CommitStatus;

/// Checks a grow-only set, like Jepsen's `set` and `set-full` and Maelstrom's `broadcast` and `g-set`.
///
/// An element counts as lost if its addition was acknowledged or a read returned it, but it is missing from the last
/// read that should have seen it. If the element is only missing temporarily, the affected reads count as stale, which
/// eventual consistency allows.
///
/// This checker differs from `set-full` in two ways. It reports elements that were read but never added, and it
/// requires all of the reads at the end of the test to be complete, not just the very last read.
///
/// ```
/// use sim_core::internal::check::consistency::CommitStatus;
/// use sim_core::internal::check::workload::{Anomaly, GrowOnlySetChecker};
///
/// let mut set = GrowOnlySetChecker::default();
/// set.add(CommitStatus::Committed, 0..1, 7);
/// set.read(2..3, &[], false);
/// set.read(4..5, &[7], false);
/// let report = set.report();
/// assert!(report.violations.is_empty(), "it is there in the end");
/// assert_eq!(report.notes[0].anomaly, Anomaly::Stale { value: 7 });
/// ```
#[derive(Debug, Default)]
pub struct GrowOnlySetChecker {
    operations: u32,
    adds: Vec<AddOperation>,
    reads: Vec<ReadOperation>,
    /// The results of all reads, concatenated.
    found: Vec<u32>,
}

#[derive(Clone, Copy, Debug)]
struct AddOperation {
    index: u32,
    element: u32,
    status: CommitStatus,
    invoked: u64,
    returned: u64,
}

#[derive(Clone, Debug)]
struct ReadOperation {
    index: u32,
    invoked: u64,
    returned: u64,
    is_final: bool,
    found: Range<usize>,
}

/// A summary of what the history shows about one element.
#[derive(Clone, Copy)]
struct ElementSummary {
    element: u32,
    /// The earliest time at which the element was known to be in the set, and the index of the operation that proves
    /// it.
    since: Option<(u64, u32)>,
    /// How many consecutive reads, counting back from the latest, contain the element.
    found_by: usize,
    /// Whether any read contains the element.
    is_read: bool,
}

impl GrowOnlySetChecker {
    /// Records an attempt to add an element. `open` is the interval from its invocation to its return.
    pub fn add(&mut self, status: CommitStatus, open: Range<u64>, element: u32) {
        let Range { start: invoked, end: returned } = open;
        self.adds.push(AddOperation { index: self.operations, element, status, invoked, returned });
        self.operations += 1;
    }

    /// Records a successful read of the whole set. `is_final` marks the reads made at the end of the test.
    pub fn read(&mut self, open: Range<u64>, elements: &[u32], is_final: bool) {
        let Range { start: invoked, end: returned } = open;
        let from = self.found.len();
        self.found.extend_from_slice(elements);
        let found = from..self.found.len();
        self.reads.push(ReadOperation {
            index: self.operations,
            invoked,
            returned,
            is_final,
            found,
        });
        self.operations += 1;
    }

    /// Checks that no element was lost, and that no read returned an element that was never added.
    #[must_use]
    pub fn report(&self) -> Report {
        let mut report = Report::default();
        // Sort the reads from newest to oldest.
        let mut reads: Vec<&ReadOperation> = self.reads.iter().collect();
        reads.sort_by_key(|read| std::cmp::Reverse(read.invoked));
        let known = self.known(&reads, &mut report);
        for element in &known {
            if let Some((is_note, finding)) = outcome(element, &reads) {
                if is_note { &mut report.notes } else { &mut report.violations }.push(finding);
            }
        }
        self.add_missing_at_last(&known, &mut report);
        let is_stable = |known: &ElementSummary| known.is_read && known.found_by > 0;
        if reads.is_empty() {
            report.untested = Some("the set was never read");
        } else if report.violations.is_empty() && !known.iter().any(is_stable) {
            report.untested = Some("no read returned any of the added elements");
        }
        report
    }

    /// Summarises each element that a client tried to add, and reports unexpected and duplicate elements.
    fn known(&self, reads: &[&ReadOperation], report: &mut Report) -> Vec<ElementSummary> {
        let mut indexes: BTreeMap<u32, usize> = BTreeMap::new();
        let mut known: Vec<ElementSummary> = Vec::new();
        for &AddOperation { index, element, status, returned, .. } in &self.adds {
            let at = *indexes.entry(element).or_insert(known.len());
            if at == known.len() {
                known.push(ElementSummary { element, since: None, found_by: 0, is_read: false });
            }
            if status == CommitStatus::Committed {
                see(&mut known[at].since, returned, index);
            }
        }
        let mut unexpected: BTreeMap<u32, u32> = BTreeMap::new();
        let mut repeated: BTreeMap<u32, u32> = BTreeMap::new();
        // The last read that contained each element, used to detect duplicates within a read.
        let mut seen_by = vec![usize::MAX; known.len()];
        for (number, read) in reads.iter().enumerate() {
            for element in &self.found[read.found.clone()] {
                let Some(&at) = indexes.get(element) else {
                    unexpected.insert(*element, read.index);
                    continue;
                };
                if std::mem::replace(&mut seen_by[at], number) == number {
                    repeated.insert(*element, read.index);
                    continue;
                }
                let known = &mut known[at];
                known.is_read = true;
                known.found_by += usize::from(known.found_by == number);
                see(&mut known.since, read.returned, read.index);
            }
        }
        let unexpected = unexpected.into_iter();
        report.violations.extend(
            unexpected.map(|(value, reader)| Finding::new(Anomaly::Unexpected { value }, [reader])),
        );
        let repeated = repeated.into_iter();
        report.notes.extend(
            repeated.map(|(value, reader)| Finding::new(Anomaly::Repeated { value }, [reader])),
        );
        known
    }

    /// Checks that each final read contains all elements that were known to be present before it started.
    fn add_missing_at_last(&self, known: &[ElementSummary], report: &mut Report) {
        let lost: BTreeSet<u32> = report
            .violations
            .iter()
            .filter_map(|it| match it.anomaly {
                Anomaly::Lost { value } => Some(value),
                _ => None,
            })
            .collect();
        let mut missing: BTreeMap<u32, Finding> = BTreeMap::new();
        for read in self.reads.iter().filter(|read| read.is_final) {
            let mut found = self.found[read.found.clone()].to_vec();
            found.sort_unstable();
            for ElementSummary { element, since, .. } in known {
                let Some((_, witness)) = since.filter(|(since, _)| *since < read.invoked) else {
                    continue;
                };
                if found.binary_search(element).is_err() {
                    let anomaly = Anomaly::MissingAtLast { value: *element };
                    missing
                        .entry(*element)
                        .or_insert_with(|| Finding::new(anomaly, [witness, read.index]));
                }
            }
        }
        let missing = missing.into_iter().filter(|(element, _)| !lost.contains(element));
        report.violations.extend(missing.map(|(_, finding)| finding));
    }

    /// Checks that additions become visible in real-time order. If adding A was acknowledged before adding B began,
    /// every read that contains B must also contain A. This is Jepsen's `causal-reverse` check, also known as the
    /// *comments* workload.
    ///
    /// ```
    /// use sim_core::internal::check::consistency::CommitStatus;
    /// use sim_core::internal::check::workload::{Anomaly, GrowOnlySetChecker};
    ///
    /// // A user posts a comment and then a correction, but a reader sees only the correction.
    /// let mut comments = GrowOnlySetChecker::default();
    /// comments.add(CommitStatus::Committed, 0..1, 1);
    /// comments.add(CommitStatus::Committed, 2..3, 2);
    /// comments.read(0..4, &[2], false);
    /// let found = comments.in_order().violations[0].anomaly;
    /// assert_eq!(found, Anomaly::OutOfOrder { value: 1, seen: 2 });
    /// ```
    #[must_use]
    pub fn in_order(&self) -> Report {
        let mut acknowledged: Vec<&AddOperation> =
            self.adds.iter().filter(|add| add.status == CommitStatus::Committed).collect();
        acknowledged.sort_by_key(|add| add.returned);
        let adds: BTreeMap<u32, &AddOperation> =
            self.adds.iter().map(|add| (add.element, add)).collect();
        let mut report = Report::default();
        for read in &self.reads {
            let mut found = self.found[read.found.clone()].to_vec();
            found.sort_unstable();
            let seen = found.iter().filter_map(|element| adds.get(element));
            let Some(latest) = seen.max_by_key(|add| add.invoked) else { continue };
            let before = acknowledged.partition_point(|add| add.returned < latest.invoked);
            let missing = acknowledged[..before]
                .iter()
                .find(|add| found.binary_search(&add.element).is_err());
            if let Some(missing) = missing {
                let (value, seen) = (missing.element, latest.element);
                let among = [missing.index, latest.index, read.index];
                report.violations.push(Finding::new(Anomaly::OutOfOrder { value, seen }, among));
            }
        }
        if self.reads.is_empty() {
            report.untested = Some("no read succeeded");
        }
        report
    }
}

/// Updates the earliest time at which an element was known to be present.
fn see(since: &mut Option<(u64, u32)>, when: u64, by: u32) {
    if since.is_none_or(|(known, _)| when < known) {
        *since = Some((when, by));
    }
}

/// Returns the anomaly that affects an element, if any. The boolean is `true` if the anomaly is only informational
/// rather than a violation. `reads` must be sorted from newest to oldest.
fn outcome(known: &ElementSummary, reads: &[&ReadOperation]) -> Option<(bool, Finding)> {
    let ElementSummary { element: value, since, found_by, is_read } = *known;
    let (since, witness) = since?;
    let absent = reads.get(found_by)?;
    // The element does not count as lost if the read that missed it began before the element was known to be present.
    // That read may have taken effect before the addition.
    if absent.invoked <= since {
        return (!is_read).then(|| (true, Finding::new(Anomaly::NeverRead { value }, [witness])));
    }
    let among = [witness, absent.index];
    Some(match found_by {
        0 => (false, Finding::new(Anomaly::Lost { value }, among)),
        _ => (true, Finding::new(Anomaly::Stale { value }, among)),
    })
}
