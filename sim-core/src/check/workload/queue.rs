//! A queue that is drained at the end: what went in has come out.

use std::collections::BTreeMap;
use std::ops::Range;

use super::{Anomaly, Finding, Report};
use crate::check::consistency::Fate;

/// Judges a queue by what it lost, as Jepsen's `total-queue`. Elements that come out twice are allowed.
///
/// Only what had been acknowledged before the last drain began can be lost. Without a drain, that is everything.
///
/// ```
/// use sim_core::check::consistency::Fate;
/// use sim_core::check::workload::{Anomaly, Queue};
///
/// let mut queue = Queue::default();
/// queue.enqueue(Fate::Committed, 0..1, 7);
/// queue.enqueue(Fate::Committed, 2..3, 8);
/// queue.drain(4..5, &[8]);
/// assert_eq!(queue.report().violations[0].anomaly, Anomaly::LeftBehind { value: 7 });
/// ```
#[derive(Debug, Default)]
pub struct Queue {
    operations: u32,
    elements: BTreeMap<u32, Element>,
    /// The last drain that was answered: its invocation, and its place.
    drained: Option<(u64, u32)>,
    /// Whether a drain was not answered. It may have taken any element.
    is_in_doubt: bool,
}

/// How often an element was put in and taken out.
#[derive(Clone, Debug, Default)]
struct Element {
    attempts: usize,
    /// When each acknowledged enqueue returned, and its place.
    acknowledged: Vec<(u64, u32)>,
    dequeued: Vec<u32>,
}

impl Queue {
    /// Adds an enqueue, with the moments of its invocation and its return.
    pub fn enqueue(&mut self, fate: Fate, open: Range<u64>, element: u32) {
        let of = self.elements.entry(element).or_default();
        of.attempts += 1;
        if fate == Fate::Committed {
            of.acknowledged.push((open.end, self.operations));
        }
        self.operations += 1;
    }

    /// Adds a dequeue that returned an element.
    pub fn dequeue(&mut self, element: u32) {
        self.elements.entry(element).or_default().dequeued.push(self.operations);
        self.operations += 1;
    }

    /// Adds a drain: it returned these elements, and then the queue was empty.
    pub fn drain(&mut self, open: Range<u64>, elements: &[u32]) {
        for element in elements {
            self.elements.entry(*element).or_default().dequeued.push(self.operations);
        }
        self.drained = self.drained.max(Some((open.start, self.operations)));
        self.operations += 1;
    }

    /// Says that a drain was not answered. It may have taken any element.
    pub const fn drain_in_doubt(&mut self) {
        self.is_in_doubt = true;
    }

    /// Whether all elements came out.
    #[must_use]
    pub fn report(&self) -> Report {
        let mut report = Report::default();
        let until = self.drained.map_or(u64::MAX, |(drained, _)| drained);
        for (&value, element) in &self.elements {
            let Element { attempts, acknowledged, dequeued } = element;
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
