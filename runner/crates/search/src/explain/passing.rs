//! What the runs that pass have in common with the failing one. Whatever they lack is suspect.

use std::collections::BTreeSet;

use super::evidence::shapes;
use super::workers::Workers;
use sim_record::chronicle::lines::{self, Line};
use sim_record::outcome::Verdict;
use sim_record::variation::Variation;

/// The number of other seeds that are tried, and the most of them whose runs are recorded.
const SEEDS: u64 = 16;
const MOST_RECORDED: usize = 4;

/// What is known about runs that pass.
#[derive(Default)]
pub(super) struct Passing {
    /// The lines of code of the most similar one.
    pub(super) lines: Option<BTreeSet<Line>>,
    /// The shapes of the steps in the runs of other seeds.
    shapes: BTreeSet<String>,
}

impl Passing {
    /// Records other seeds of the scenario that pass, if there are any. A shape includes the changes of the state, so
    /// the failing run must have been recorded with its states too.
    pub(super) fn add_other_seeds(&mut self, workers: &Workers<'_>) {
        let mut worker = workers.scenario.worker();
        let seeds = (1..=SEEDS).map(|offset| workers.seed.wrapping_add(offset));
        let seeds = seeds.take_while(|_| !workers.deadline.is_over());
        let passing = seeds.filter(|seed| matches!(worker.run(*seed).verdict, Verdict::Passed));
        for seed in passing.take(MOST_RECORDED) {
            let (run, _) = workers.scenario.chronicle_with_lines(seed, &Variation::default(), true);
            self.shapes.extend(shapes(&run).into_values());
        }
    }

    /// Whether a line of the code under test is not executed in the most similar run that passes.
    pub(super) fn lacks_line(&self, line: Line) -> bool {
        lines::is_own(line) && self.lines.as_ref().is_some_and(|lines| !lines.contains(&line))
    }

    /// Whether other seeds pass, and none of their steps has this shape.
    pub(super) fn lacks_shape(&self, shape: &str) -> bool {
        !self.shapes.is_empty() && !self.shapes.contains(shape)
    }
}
