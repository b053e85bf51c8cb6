//! Detects long forks, in which two reads disagree about the order of two writes.

use std::collections::BTreeMap;

use super::{Anomaly, Finding, Report};

/// Looks for long forks in a history in which each read covers a group of write-once registers, as in Jepsen's
/// `long-fork` workload. Snapshot isolation forbids long forks, but parallel snapshot isolation allows them.
///
/// ```
/// use sim_core::internal::check::workload::{Anomaly, LongForkChecker};
///
/// let mut forks = LongForkChecker::default();
/// forks.read(&[(0, Some(1)), (1, None)]);
/// forks.read(&[(0, None), (1, Some(1))]);
/// assert_eq!(forks.report().violations[0].anomaly, Anomaly::Fork { one: 0, other: 1 });
/// ```
#[derive(Debug, Default)]
pub struct LongForkChecker {
    /// The (register, value) pairs returned by each read.
    reads: Vec<Vec<(u32, Option<u32>)>>,
}

impl LongForkChecker {
    /// Records a successful read.
    pub fn read(&mut self, registers: &[(u32, Option<u32>)]) {
        let mut registers = registers.to_vec();
        registers.sort_unstable();
        self.reads.push(registers);
    }

    /// Checks that all reads of the same registers agree on the order of the writes.
    #[must_use]
    pub fn report(&self) -> Report {
        let mut report = Report::default();
        let mut groups: BTreeMap<Vec<u32>, Vec<u32>> = BTreeMap::new();
        for (index, read) in (0..).zip(&self.reads) {
            let registers = read.iter().map(|(register, _)| *register).collect();
            groups.entry(registers).or_default().push(index);
        }
        for reads in groups.values_mut() {
            let of = |index: u32| &self.reads[index as usize];
            let count = |index: u32| of(index).iter().filter(|(_, value)| value.is_some()).count();
            // Sort the reads by how many writes they saw. If the writes are totally ordered, each read must then
            // include every write that the previous read saw.
            reads.sort_by_key(|index| count(*index));
            for pair in reads.windows(2) {
                let both = || of(pair[0]).iter().zip(of(pair[1]));
                if both()
                    .any(|((_, one), (_, other))| one.is_some() && other.is_some() && one != other)
                {
                    report.untested = Some(
                        "a register was written more than once, which this workload does not allow",
                    );
                    return report;
                }
                let only_first =
                    both().find(|((_, one), (_, other))| one.is_some() && other.is_none());
                let only_second =
                    both().find(|((_, one), (_, other))| one.is_none() && other.is_some());
                if let (Some((&(one, _), _)), Some((&(other, _), _))) = (only_first, only_second) {
                    let among = [pair[0], pair[1]];
                    report.violations.push(Finding::new(Anomaly::Fork { one, other }, among));
                }
            }
        }
        if self.reads.is_empty() {
            report.untested = Some("no read succeeded");
        }
        report
    }
}
