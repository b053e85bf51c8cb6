//! Applies the rules of a scenario to what a seed has drawn.

use sim_core::internal::engine::ProtocolMetadata;

use super::{Case, CompiledScenario, may_stop_serving};
use crate::model::ending::EndingRules;
use crate::model::rules::RunRules;

impl CompiledScenario {
    /// Returns the rules of one run.
    pub fn rules_of(&self, case: &Case, metadata: &ProtocolMetadata) -> RunRules {
        RunRules { ending: self.ending_of(case, metadata), ..self.rules.clone() }
    }

    /// Returns the ending of a drawn run, which is the only rule that differs between seeds.
    pub fn ending_of(&self, case: &Case, metadata: &ProtocolMetadata) -> Option<EndingRules> {
        let mut ending = self.rules.ending.clone()?;
        ending.is_only_listed |= may_stop_serving(&case.plan, metadata)
            || case.plan.safety_only && !metadata.runs_programs;
        ending.limit = ending.limit.saturating_add(case.grace);
        for nodes in ending.served_by.iter_mut().flat_map(|it| it.values_mut()) {
            nodes.retain(|node| node.0 < case.plan.nodes);
        }
        ending.has_task(self.kind()).then_some(ending)
    }
}
