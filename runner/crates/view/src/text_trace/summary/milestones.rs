//! Chooses the coverage points, role changes and log messages of a summary.

use std::collections::BTreeMap;

use sim_run::trace::line::{LineKind, LineTopic};
use sim_run::trace::trace_buffer::{EventOutline, LineOutline};

use super::Summary;

/// The maximum number of each kind of milestone.
struct Limits {
    /// Coverage points that the scenario does not expect.
    points: usize,
    role_changes: usize,
    /// Steps that log a message.
    logs: usize,
}

const PASSING: Limits = Limits { points: 12, role_changes: 20, logs: 80 };
/// A failing run has lower limits, to leave room for the steps that led to the failure.
const FAILING: Limits = Limits { points: 6, role_changes: 8, logs: 10 };
/// A milestone is rare if it occurs at most this many times.
const MAX_RARE: usize = 3;
/// The number of rare coverage points to show for the node on which the violation was detected.
const POINTS_OF_SUSPECT: usize = 3;

/// The index of a block, and the index of a line in it.
type Position = (usize, usize);

impl<'a> Summary<'a> {
    pub(super) fn add_milestones(&mut self) {
        let limits = if self.has_failed { FAILING } else { PASSING };
        self.add_expected_points();
        self.add_other_points(limits.points);
        self.add_points_of_suspect();
        self.add_role_changes(limits.role_changes);
        self.add_logs(limits.logs);
    }

    /// Shows where each expected point is first reached, with its cause, and the other times if there are few.
    fn add_expected_points(&mut self) {
        let expected = &self.trace.expected_points;
        let groups = self.occurrences(self.blocks.len(), |_, line| {
            point(line).filter(|point| expected.contains_key(point))
        });
        for group in groups {
            let (first, _) = group[0];
            if self.blocks[first].lines[0].sort != LineKind::Disk {
                self.show_line(first, 0);
            }
            let count = if group.len() <= MAX_RARE { MAX_RARE } else { 1 };
            for (index, number) in group.into_iter().take(count) {
                self.show_line(index, number);
            }
        }
    }

    /// Shows where the rarest of the other points are first reached.
    fn add_other_points(&mut self, limit: usize) {
        let expected = &self.trace.expected_points;
        let groups = self.occurrences(self.end, |_, line| {
            point(line).filter(|point| !expected.contains_key(point))
        });
        for (index, number) in groups.iter().take(limit).map(|group| group[0]) {
            self.show_line(index, number);
        }
    }

    /// Shows the last unusual things that the violating node did, because a violation often contradicts one of them.
    fn add_points_of_suspect(&mut self) {
        let Some(suspect) = self.suspect else { return };
        let groups = self.occurrences(self.end.saturating_sub(1), |block, line| {
            point(line).filter(|_| block.actor == Some(suspect))
        });
        let rare = groups.iter().filter(|group| group.len() <= MAX_RARE);
        let mut latest: Vec<Position> = rare.filter_map(|group| group.last().copied()).collect();
        latest.sort_unstable();
        for (index, number) in latest.into_iter().rev().take(POINTS_OF_SUSPECT) {
            self.show_line(index, number);
            // A point has no arguments, but a record that was written just before it says what it refers to.
            let above = &self.blocks[index].lines[..number];
            let disk = above.iter().enumerate().rev();
            let mut disk = disk.take_while(|(_, line)| line.sort == LineKind::Disk);
            if let Some((write, _)) = disk.find(|(_, line)| line.topic == LineTopic::Write) {
                self.show_line(index, write);
            }
        }
    }

    /// Shows the last role changes before a failure. In a passing run, prefers the rare kinds, such as winning an election.
    fn add_role_changes(&mut self, limit: usize) {
        let groups = self.occurrences(self.end, |_, line| {
            line.name.as_deref().filter(|_| line.sort == LineKind::Role)
        });
        let mut changes = groups.concat();
        if self.has_failed {
            changes.sort_unstable_by(|one, other| other.cmp(one));
        }
        self.is_truncated |= changes.len() > limit;
        for (index, number) in changes.into_iter().take(limit) {
            self.show_line(index, number);
        }
    }

    /// Shows the first log messages of a passing run, or the last ones before a failure.
    fn add_logs(&mut self, limit: usize) {
        let is_log = |line: &LineOutline| line.sort == LineKind::Note && !line.is_detail;
        let mut steps: Vec<usize> =
            (0..self.end).filter(|index| self.blocks[*index].lines.iter().any(is_log)).collect();
        if self.has_failed {
            steps.reverse();
        }
        self.is_truncated |= steps.len() > limit;
        for index in steps.into_iter().take(limit) {
            self.show(index, is_log);
        }
    }

    /// Groups the lines of the first `end` blocks by name, and returns the groups, smallest first.
    fn occurrences(
        &self,
        end: usize,
        name: impl Fn(&'a EventOutline, &'a LineOutline) -> Option<&'a str>,
    ) -> Vec<Vec<Position>> {
        let mut groups: BTreeMap<&str, Vec<Position>> = BTreeMap::new();
        for (index, block) in self.blocks.range(..end).enumerate() {
            for (number, line) in block.lines.iter().enumerate() {
                if let Some(name) = name(block, line) {
                    groups.entry(name).or_default().push((index, number));
                }
            }
        }
        let mut groups: Vec<_> = groups.into_values().collect();
        groups.sort_by_key(|group| (group.len(), group[0]));
        groups
    }
}

const fn point(line: &LineOutline) -> Option<&'static str> {
    match line.topic {
        LineTopic::Point(point) => Some(point),
        _ => None,
    }
}
