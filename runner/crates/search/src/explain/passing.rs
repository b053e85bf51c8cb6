//! Collects the behaviour of passing runs. Behaviour that occurs only in the failing run is suspect.

use std::collections::BTreeSet;

use super::evidence::shapes;
use super::workers::VariationRunner;
use sim_record::chronicle::lines::{self, Line};
use sim_record::outcome::Verdict;
use sim_record::variation::Variation;

/// The number of other seeds to try, and the maximum number of passing ones to record.
const SEEDS: u64 = 16;
const MAX_RECORDED: usize = 4;

/// The source lines and step shapes seen in passing runs.
#[derive(Default)]
pub(super) struct PassingRuns {
    /// The source lines executed by the most similar passing run.
    pub(super) lines: Option<BTreeSet<Line>>,
    /// The shapes of the steps in the runs of other seeds.
    shapes: BTreeSet<String>,
}

impl PassingRuns {
    /// Records other seeds of the scenario that pass, if there are any. A shape includes the changes of the state, so
    /// the failing run must have been recorded with its states too.
    pub(super) fn add_other_seeds(&mut self, workers: &VariationRunner<'_>) {
        let mut worker = workers.scenario.worker();
        let seeds = (1..=SEEDS).map(|offset| workers.seed.wrapping_add(offset));
        let seeds = seeds.take_while(|_| !workers.deadline.is_over());
        let passing = seeds.filter(|seed| matches!(worker.run(*seed).verdict, Verdict::Passed));
        for seed in passing.take(MAX_RECORDED) {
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
