//! Combines what a seed draws with the rules that apply to it.

use sim_core::engine::ProtocolMetadata;

use super::{CompiledScenario, DrawnRun, may_stop_serving};
use crate::model::ending::EndingRules;
use crate::model::rules::RunRules;

/// One run: what happens in it, and what it has to show.
#[non_exhaustive]
pub struct Case {
    /// The environment and the faults.
    pub plan: DrawnRun,
    /// The scenario's rules, as they apply to this plan.
    pub rules: RunRules,
}

impl CompiledScenario {
    /// Draws the run of a seed.
    pub fn case(&self, seed: u64, facts: &ProtocolMetadata) -> Case {
        let plan = self.draw(seed);
        let rules = RunRules { ending: self.ending_of(&plan, facts), ..self.rules.clone() };
        Case { plan, rules }
    }

    /// Returns the ending of a drawn run, which is the only rule that differs between seeds.
    pub fn ending_of(&self, plan: &DrawnRun, facts: &ProtocolMetadata) -> Option<EndingRules> {
        let mut ending = self.rules.ending.clone()?;
        ending.is_only_listed |= may_stop_serving(plan.admin.as_ref(), facts)
            || plan.world.safety_only && !facts.runs_programs;
        ending.limit = ending.limit.saturating_add(plan.grace);
        for nodes in ending.served_by.iter_mut().flat_map(|it| it.values_mut()) {
            nodes.retain(|node| node.0 < plan.world.nodes);
        }
        ending.has_task(self.kind()).then_some(ending)
    }
}
