//! Finds the conditions that all failing seeds have in common. If few other seeds have one, it points to the bug.

use std::collections::BTreeSet;

use sim_core::internal::fault::FaultKind;
use sim_run::scenario::RunnableScenario;

use super::{FailingSeeds, SweepSummary};

/// The most seeds that are drawn again in order to count those with a condition.
const MAX_COMPARED: u64 = 1_000;

/// Something that a seed draws.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Condition {
    /// The number of nodes.
    ClusterSize(u32),
    /// The name of a Byzantine node's behaviour.
    Byzantine(&'static str),
}

/// A condition that each of the [lowest](FailingSeeds::lowest) failing seeds has, but not every seed.
#[derive(Clone, Copy, Debug)]
pub struct SharedCondition {
    /// The condition.
    pub condition: Condition,
    /// The number of seeds that were compared, from the first one of the sweep.
    pub compared: u64,
    /// How many of those have the condition, whether or not they failed.
    pub seeds: u64,
}

impl SweepSummary {
    /// Returns what the seeds of `failures` have in common, if there are several.
    pub fn shared_conditions(
        &self,
        scenario: &RunnableScenario,
        failures: &FailingSeeds,
    ) -> Vec<SharedCondition> {
        let [first, others @ ..] = &failures.lowest[..] else { return Vec::new() };
        if others.is_empty() {
            return Vec::new();
        }
        let shared = others.iter().fold(conditions(scenario, first.seed), |shared, failure| {
            &shared & &conditions(scenario, failure.seed)
        });
        if shared.is_empty() {
            return Vec::new();
        }
        let compared = self.ran.min(MAX_COMPARED);
        let all = (0..compared).map(|offset| conditions(scenario, self.seeds.start + offset));
        let all = Vec::from_iter(all);
        let counted = shared.into_iter().map(|condition| {
            let seeds = all.iter().filter(|drawn| drawn.contains(&condition)).count() as u64;
            SharedCondition { condition, compared, seeds }
        });
        counted.filter(|it| it.seeds < compared).collect()
    }
}

fn conditions(scenario: &RunnableScenario, seed: u64) -> BTreeSet<Condition> {
    let plan = scenario.compiled().draw(seed).plan;
    let has_sizes = scenario.drawn_sizes().is_some_and(|sizes| sizes.len() > 1);
    let behaviours = plan.faults.iter().filter_map(|fault| match &fault.kind {
        FaultKind::Byzantine { attack, .. } => Some(Condition::Byzantine(attack.how.name())),
        _ => None,
    });
    behaviours.chain(has_sizes.then_some(Condition::ClusterSize(plan.nodes))).collect()
}
