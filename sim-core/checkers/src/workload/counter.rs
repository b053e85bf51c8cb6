//! The counter workload: clients add to a counter and read its value.

use std::ops::Range;

use super::{Anomaly, Finding, Report};
use crate::consistency::CommitStatus;

/// Checks the history of a counter that starts at 0. There are two checks: one covers every read, as in Jepsen's
/// `counter` workload, and the other covers only the final reads, as in Maelstrom's `g-counter` and `pn-counter`
/// workloads.
///
/// ```
/// use sim_core::internal::check::consistency::CommitStatus;
/// use sim_core::internal::check::workload::{Anomaly, CounterChecker};
///
/// let mut counter = CounterChecker::default();
/// counter.add(CommitStatus::Committed, 0..1, 5);
/// counter.add(CommitStatus::Unknown, 0..u64::MAX, -2);
/// counter.read(2..3, 4, true);
/// let (found, least, most) = (4, 3, 5);
/// assert!(counter.within_bounds().violations.is_empty(), "4 lies between 3 and 5");
/// let violation = counter.in_the_end().violations[0].anomaly;
/// assert_eq!(violation, Anomaly::OutOfBounds { found, least, most }, "the final value must be 3 or 5");
/// ```
#[derive(Debug, Default)]
pub struct CounterChecker {
    operations: u32,
    adds: Vec<AddOperation>,
    reads: Vec<ReadOperation>,
}

#[derive(Clone, Copy, Debug)]
struct AddOperation {
    status: CommitStatus,
    invoked: u64,
    returned: u64,
    amount: i64,
}

#[derive(Clone, Copy, Debug)]
struct ReadOperation {
    index: u32,
    invoked: u64,
    returned: u64,
    value: i64,
    is_final: bool,
}

/// A sum of the amounts added to the counter. The amounts may come from an untrusted file, so this type is wide enough
/// that the sum cannot overflow.
type Sum = i128;

impl CounterChecker {
    /// Records an addition. `open` is the interval from its invocation to its return.
    pub fn add(&mut self, status: CommitStatus, open: Range<u64>, amount: i64) {
        let Range { start: invoked, end: returned } = open;
        self.adds.push(AddOperation { status, invoked, returned, amount });
        self.operations += 1;
    }

    /// Records a successful read. `is_final` marks the reads made at the end of the test.
    pub fn read(&mut self, open: Range<u64>, value: i64, is_final: bool) {
        let Range { start: invoked, end: returned } = open;
        self.reads.push(ReadOperation {
            index: self.operations,
            invoked,
            returned,
            value,
            is_final,
        });
        self.operations += 1;
    }

    /// Checks that each read returned a value between the lowest and highest values that the counter could have had.
    /// These bounds are computed from the additions that completed before the read or were concurrent with it.
    #[must_use]
    pub fn within_bounds(&self) -> Report {
        // A read must include an addition that succeeded before the read began. It may include any addition that began
        // before the read returned.
        let in_effect = self.adds.iter().filter(|add| add.status != CommitStatus::Undone);
        let mut invoked: Vec<(u64, i64)> =
            in_effect.clone().map(|add| (add.invoked, add.amount)).collect();
        let certain = in_effect.filter(|add| add.status == CommitStatus::Committed);
        let mut returned: Vec<(u64, i64)> = certain.map(|add| (add.returned, add.amount)).collect();
        invoked.sort_unstable();
        returned.sort_unstable();
        let (invoked, returned) = (PrefixSums::new(&invoked), PrefixSums::new(&returned));
        let mut violations = Vec::new();
        for read in &self.reads {
            let [lower_then, upper_then] = returned.before(read.invoked);
            let [lower, upper] = invoked.before(read.returned);
            // An addition that the read must include counts towards both bounds. An addition that it may or may not
            // include counts only towards the lower bound if negative, or the upper bound if positive.
            let least = lower + upper_then;
            let most = upper + lower_then;
            if !(least..=most).contains(&Sum::from(read.value)) {
                violations.push(out_of_bounds(read, least, most));
            }
        }
        Report { violations, notes: Vec::new(), untested: None }
    }

    /// Checks that each final read equals the sum of all successful additions plus some subset of the additions whose
    /// outcome is unknown.
    #[must_use]
    pub fn in_the_end(&self) -> Report {
        let mut report = Report::default();
        let of = |status: CommitStatus| self.adds.iter().filter(move |add| add.status == status);
        let certain: Sum = of(CommitStatus::Committed).map(|add| Sum::from(add.amount)).sum();
        let mut sums = vec![(certain, certain)];
        for add in of(CommitStatus::Unknown) {
            let amount = Sum::from(add.amount);
            let others = sums.iter().map(|(from, to)| (from + amount, to + amount));
            sums = joined(sums.iter().copied().chain(others).collect());
            if sums.len() > MAX_RANGES {
                report.untested = Some(
                    "so many additions have an unknown outcome that the possible sums cannot be listed",
                );
                return report;
            }
        }
        let is_possible = |value: Sum| {
            let next = sums.partition_point(|(from, _)| *from <= value);
            next > 0 && value <= sums[next - 1].1
        };
        let finals = || self.reads.iter().filter(|read| read.is_final);
        for read in finals().filter(|read| !is_possible(read.value.into())) {
            let (least, most) = (sums[0].0, sums[sums.len() - 1].1);
            report.violations.push(out_of_bounds(read, least, most));
        }
        report.untested = finals().next().is_none().then_some("no final read succeeded");
        report
    }
}

fn out_of_bounds(read: &ReadOperation, least: Sum, most: Sum) -> Finding {
    let [least, most] = [least, most]
        .map(|sum| i64::try_from(sum).unwrap_or(if sum < 0 { i64::MIN } else { i64::MAX }));
    Finding::new(Anomaly::OutOfBounds { found: read.value, least, most }, [read.index])
}

/// The checker stores the counter's possible values as disjoint ranges, and gives up if it would need more ranges than
/// this.
const MAX_RANGES: usize = 100_000;

/// Sorts inclusive ranges, and merges those that overlap or are adjacent.
fn joined(mut ranges: Vec<(Sum, Sum)>) -> Vec<(Sum, Sum)> {
    ranges.sort_unstable();
    let mut joined: Vec<(Sum, Sum)> = Vec::with_capacity(ranges.len());
    for (from, to) in ranges {
        match joined.last_mut() {
            Some((_, last)) if from <= *last + 1 => *last = to.max(*last),
            _ => joined.push((from, to)),
        }
    }
    joined
}

/// Running totals over time, kept separately for negative and positive amounts.
struct PrefixSums(Vec<(u64, [Sum; 2])>);

impl PrefixSums {
    fn new(amounts: &[(u64, i64)]) -> Self {
        let mut sums = [0, 0];
        let sum = |&(moment, amount): &(u64, i64)| {
            sums[usize::from(amount > 0)] += Sum::from(amount);
            (moment, sums)
        };
        Self(amounts.iter().map(sum).collect())
    }

    fn before(&self, moment: u64) -> [Sum; 2] {
        let next = self.0.partition_point(|(other, _)| *other < moment);
        next.checked_sub(1).map_or([0, 0], |last| self.0[last].1)
    }
}
