//! Collects the behaviour of passing runs. Behaviour that occurs only in the failing run is suspect.

use std::collections::BTreeSet;

use super::evidence::shapes;
use super::workers::VariationRunner;
use sim_record::outcome::Verdict;
use sim_record::run_trace::source_locations::{self, SourceLocation};
use sim_record::variation::RunVariation;

/// Up to `SEEDS` other seeds are tried, and at most `MAX_RECORDED` of those that pass are recorded.
const SEEDS: u64 = 16;
const MAX_RECORDED: usize = 4;

/// The source lines and kinds of steps that occur in passing runs.
#[derive(Default)]
pub(super) struct PassingRuns {
    /// The source lines executed by the most similar passing run.
    pub(super) lines: Option<BTreeSet<SourceLocation>>,
    /// A summary of each distinct kind of step (its role, input and effects) in the passing runs of other seeds.
    shapes: BTreeSet<String>,
}

impl PassingRuns {
    /// Runs other seeds, and remembers the kinds of steps in those that pass. Steps are also compared by their state
    /// changes, so only call this if the failing run was recorded with states.
    pub(super) fn add_other_seeds(&mut self, workers: &VariationRunner<'_>) {
        let mut worker = workers.scenario.worker();
        let seeds = (1..=SEEDS).map(|offset| workers.seed.wrapping_add(offset));
        let seeds = seeds.take_while(|_| !workers.deadline.is_over());
        let passing = seeds.filter(|seed| matches!(worker.run(*seed).verdict, Verdict::Passed));
        for seed in passing.take(MAX_RECORDED) {
            let (run, _) =
                workers.scenario.chronicle_with_lines(seed, &RunVariation::default(), true);
            self.shapes.extend(shapes(&run).into_values());
        }
    }

    /// Whether `line` is in the code under test, and the most similar passing run never executes it.
    pub(super) fn lacks_line(&self, line: SourceLocation) -> bool {
        source_locations::is_under_test(line)
            && self.lines.as_ref().is_some_and(|lines| !lines.contains(&line))
    }

    /// Whether no passing run contains this kind of step. Returns false if no passing run was found.
    pub(super) fn lacks_shape(&self, shape: &str) -> bool {
        !self.shapes.is_empty() && !self.shapes.contains(shape)
    }
}
