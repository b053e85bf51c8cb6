//! Applies the scenario's rules about evidence to its properties and its cluster.

use sim_core::internal::check::builtin;
use sim_core::internal::engine::PropertyKind;
use sim_scenario::rules::RequiredWork;

use super::RunnableScenario;
use crate::evidence::{EvidenceRule, MessageRule};

impl RunnableScenario {
    /// Lets the variations of a crash test or a race provide its evidence. The caller must run them before it reports
    /// a pass.
    pub fn rely_on_variations(&mut self) {
        self.relies_on_variations = self.regression().is_some_and(|it| it.variations > 0);
    }

    /// Whether the scenario can pass although its requests and messages show nothing.
    pub(crate) fn is_exempt_from_evidence(&self) -> bool {
        self.rules().evidence.work != RequiredWork::Everything
    }

    /// Whether programs that check themselves need not have done any work in a run.
    ///
    /// A correction can delay a crash test's first result beyond the fixed crash of its regression. The variations then
    /// have to provide the evidence.
    pub(crate) fn excuses_idleness(&self) -> bool {
        self.rules().evidence.work == RequiredWork::Nothing
            || self.scenario.kind().programs().has_crash_test && self.relies_on_variations
    }

    /// Whether a run must reach an assertion of an SDK. A shrunk case may end before the first one, unless its ending
    /// waits for the programs.
    pub(crate) fn needs_true_assertion(&self) -> bool {
        let awaits_programs = self.rules().ending.as_ref().is_some_and(|it| it.awaits_programs);
        !self.excuses_idleness() && (awaits_programs || !self.is_exempt_from_evidence())
    }

    /// Returns the evidence that the scenario's properties of histories need, or `None` if it is exempt.
    pub(crate) fn evidence_rule(&self) -> Option<EvidenceRule> {
        let (scenario, settings) = (&self.scenario, self.settings());
        let assertions = Some(builtin::ASSERTIONS)
            .filter(|it| settings.expect.checks(it) && self.values.declarations().is_some());
        let properties: Vec<_> =
            self.checked_properties(PropertyKind::History).chain(assertions).collect();
        if self.is_exempt_from_evidence()
            || settings.plan.clients.count == 0
            || properties.is_empty()
        {
            return None;
        }
        let cluster = scenario.configs.cluster(settings.plan.nodes);
        let model = self.values.fault_model(&cluster).unwrap_or(self.metadata.fault_model);
        let mut unanswered = [model.unanswered, model.unsupported].concat();
        // A swarm may never draw the written config. Where a drawn one supports an operation, the ending requires it.
        let drawn = self.values.fault_model(&scenario.configs_of(0).cluster(settings.plan.nodes));
        unanswered.extend(drawn.iter().flat_map(|model| model.unsupported));
        Some(EvidenceRule { properties, unanswered })
    }

    /// Returns whether the nodes must communicate. Without clients, nothing else shows that they worked.
    pub(crate) fn message_rule(&self) -> MessageRule {
        let is_exempt = self.is_exempt_from_evidence() || self.settings().plan.nodes < 2;
        match (is_exempt, self.rules().evidence.needs_messages) {
            (true, _) => MessageRule::Exempt,
            (false, false) => MessageRule::Expected,
            (false, true) => MessageRule::Required,
        }
    }
}
