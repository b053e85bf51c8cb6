//! The queue workload: everything that was enqueued must have been dequeued once the queue is drained.

use std::collections::BTreeMap;
use std::ops::Range;

use super::{Anomaly, Finding, Report};
use crate::consistency::CommitStatus;

/// Checks a queue for lost elements, like Jepsen's `total-queue`. Duplicate deliveries are allowed.
///
/// A drain is an operation that dequeues all remaining elements. A missing element only counts as lost if its enqueue
/// was acknowledged before the last drain began. If the history has no drain, every element whose enqueue was
/// acknowledged must have been dequeued.
///
/// ```
/// use sim_core::internal::check::consistency::CommitStatus;
/// use sim_core::internal::check::workload::{Anomaly, QueueChecker};
///
/// let mut queue = QueueChecker::default();
/// queue.enqueue(CommitStatus::Committed, 0..1, 7);
/// queue.enqueue(CommitStatus::Committed, 2..3, 8);
/// queue.drain(4..5, &[8]);
/// assert_eq!(queue.report().violations[0].anomaly, Anomaly::LeftBehind { value: 7 });
/// ```
#[derive(Debug, Default)]
pub struct QueueChecker {
    operations: u32,
    elements: BTreeMap<u32, ElementHistory>,
    /// The invocation time and index of the last successful drain.
    drained: Option<(u64, u32)>,
    /// Whether a drain has an unknown outcome, in which case it may have removed any element.
    is_in_doubt: bool,
}

/// The enqueues and dequeues of one element.
#[derive(Clone, Debug, Default)]
struct ElementHistory {
    attempts: usize,
    /// The return time and index of each acknowledged enqueue.
    acknowledged: Vec<(u64, u32)>,
    dequeued: Vec<u32>,
}

impl QueueChecker {
    /// Records an enqueue. `open` is the interval from its invocation to its return.
    pub fn enqueue(&mut self, status: CommitStatus, open: Range<u64>, element: u32) {
        let of = self.elements.entry(element).or_default();
        of.attempts += 1;
        if status == CommitStatus::Committed {
            of.acknowledged.push((open.end, self.operations));
        }
        self.operations += 1;
    }

    /// Records a dequeue that returned an element.
    pub fn dequeue(&mut self, element: u32) {
        self.elements.entry(element).or_default().dequeued.push(self.operations);
        self.operations += 1;
    }

    /// Records a drain that returned `elements` and left the queue empty.
    pub fn drain(&mut self, open: Range<u64>, elements: &[u32]) {
        for element in elements {
            self.elements.entry(*element).or_default().dequeued.push(self.operations);
        }
        self.drained = self.drained.max(Some((open.start, self.operations)));
        self.operations += 1;
    }

    /// Records a drain with an unknown outcome, which may have removed any element.
    pub const fn drain_in_doubt(&mut self) {
        self.is_in_doubt = true;
    }

    /// Checks that no element was lost, and that no element was dequeued without having been enqueued.
    #[must_use]
    pub fn report(&self) -> Report {
        let mut report = Report::default();
        let until = self.drained.map_or(u64::MAX, |(drained, _)| drained);
        for (&value, element) in &self.elements {
            let ElementHistory { attempts, acknowledged, dequeued } = element;
            let before = acknowledged.iter().filter(|(returned, _)| *returned < until);
            let left: Vec<&(u64, u32)> = before.skip(dequeued.len()).collect();
            if let Some((_, enqueue)) = left.first() {
                let among = [Some(*enqueue), self.drained.map(|(_, drain)| drain)];
                let anomaly = Anomaly::LeftBehind { value };
                report.violations.push(Finding::new(anomaly, among.into_iter().flatten()));
            }
            if *attempts == 0 {
                let anomaly = Anomaly::Unexpected { value };
                report.violations.push(Finding::new(anomaly, dequeued.first().copied()));
            } else if dequeued.len() > *attempts {
                let anomaly = Anomaly::Repeated { value };
                report.notes.push(Finding::new(anomaly, dequeued.iter().copied()));
            }
        }
        let is_lost = |finding: &Finding| matches!(finding.anomaly, Anomaly::LeftBehind { .. });
        if self.is_in_doubt && report.violations.iter().any(is_lost) {
            report.violations.retain(|finding| !is_lost(finding));
            if report.violations.is_empty() {
                report.untested = Some(
                    "some elements are missing, but a drain with an unknown outcome may have removed them",
                );
            }
        }
        report
    }
}
