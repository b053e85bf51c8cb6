//! Determines which evidence a scenario needs in order to pass.

use sim_core::Duration;
use sim_core::check::builtin;
use sim_core::engine::PropertyKind;
use sim_core::fault::{Fault, FaultCategory, FaultTargets};
use sim_core::subject::FaultModel;
use sim_core::world::{Endpoint, RequestPacing};

use super::RunnableScenario;
use crate::verdict::evidence::{EvidenceRule, MIN_SILENCE, MessageRule, RecoveryRule};

impl RunnableScenario {
    /// Whether the scenario can pass without any evidence.
    ///
    /// Scripts and schedules, which include replays and shrunk cases, describe one particular run. Its requests may well
    /// be meant to fail.
    fn is_exempt_from_evidence(&self) -> bool {
        self.scenario.is_evidence_optional
            || !self.scenario.asks.is_empty()
            || !self.outline().schedule.is_empty()
    }

    /// Returns the evidence that the scenario's properties of histories need, or `None` if it is exempt.
    pub(crate) fn evidence_rule(&self) -> Option<EvidenceRule> {
        let (scenario, outline) = (&self.scenario, self.outline());
        let assertions = Some(builtin::ASSERTIONS)
            .filter(|it| outline.expect.judges(it) && self.terms.declarations().is_some());
        let properties: Vec<_> =
            self.checked_properties(PropertyKind::History).chain(assertions).collect();
        if self.is_exempt_from_evidence()
            || outline.world.clients.count == 0
            || properties.is_empty()
        {
            return None;
        }
        let cluster = scenario.configs.cluster(outline.world.nodes);
        let model = self.terms.fault_model(&cluster).unwrap_or(self.facts.fault_model);
        let clients = &outline.world.clients;
        let is_open_loop = matches!(clients.pace, RequestPacing::Open { .. });
        Some(EvidenceRule {
            properties,
            overload_latency: is_open_loop
                .then(|| Duration::from_nanos(clients.timeout.as_nanos() / 4)),
            unanswered: [model.unanswered, model.unsupported].concat(),
            recovery: RecoveryRule {
                silence: self.allowed_silence(&model),
                keeps_quorum: self.keeps_quorum() && self.terms.quorum(&cluster) > 1,
            },
        })
    }

    /// Returns whether the nodes must communicate. Without clients, nothing else shows that they worked.
    pub(crate) fn message_rule(&self) -> MessageRule {
        let outline = self.outline();
        let is_exempt = self.is_exempt_from_evidence() || outline.world.nodes < 2;
        match (is_exempt, &outline.swarm) {
            (true, _) => MessageRule::Exempt,
            (false, None) => MessageRule::Expected,
            (false, Some(_)) => MessageRule::Required,
        }
    }

    /// The longest time that the scenario or its protocol allows for recovery.
    fn allowed_silence(&self, model: &FaultModel) -> Duration {
        if model.unguaranteed.contains(&builtin::REPLY) {
            return Duration::MAX;
        }
        let limit = self.outline().expect.within(builtin::REPLY).or(model.recovery);
        limit.map_or(MIN_SILENCE, |limit| limit.max(MIN_SILENCE))
    }

    /// Whether all faults are scheduled in advance, and those that never end leave the clients a quorum.
    fn keeps_quorum(&self) -> bool {
        let (outline, world) = (self.outline(), &self.outline().world);
        // `quorum_remains` only knows about nodes that are down or cut off from each other.
        let is_accounted_for = |fault: &Fault| match fault.kind.targets() {
            _ if fault.until.is_some_and(|until| until <= world.end) => true,
            FaultTargets::Sides(sides) => {
                sides.iter().flatten().all(|end| matches!(end, Endpoint::Seat(_)))
            }
            _ => {
                fault.kind.family().outage().is_some() || fault.kind.family() == FaultCategory::Heal
            }
        };
        outline.swarm.is_none()
            && world.traps.is_empty()
            && outline.quorum_remains
            && world.faults.iter().all(is_accounted_for)
    }
}
