//! Compiles the traffic settings: bandwidth, ordering, loss bursts, resets and processing time.

use sim_core::chance::Probability;
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{Plan, TrafficLimits};

use super::diagnostics::{Diagnostics, given, section, span};
use crate::error::suggestion::{remove, set, write};
use crate::read::schema::ScenarioDocument;

pub(super) fn traffic(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    plan: &Plan,
) -> TrafficLimits {
    let mut traffic = TrafficLimits::default();
    let Some(spec) = section(&document.network) else { return traffic };
    traffic.bandwidth = given(&spec.bandwidth);
    traffic.ordered = given(&spec.ordered).unwrap_or(traffic.ordered);
    let mut positive = |field, what| diagnostics.positive(field, what, write("200ms"));
    traffic.bursts = positive(&spec.bursts, "`bursts`");
    traffic.resets = positive(&spec.resets, "`resets`");
    traffic.processing = given(&spec.processing).unwrap_or(traffic.processing);
    if let (Some(at), Some(_)) = (span(&spec.bursts), traffic.bursts)
        && !may_lose(document, plan)
    {
        let help =
            set("loss", "5%").because("`bursts` only controls how lost messages are grouped");
        diagnostics.error(&at, "`bursts` has no effect, because no message is lost", help);
    }
    if let (Some(at), Some(_)) = (span(&spec.processing), &plan.network.scheduler) {
        let help = remove("processing").or(remove("scheduler"));
        diagnostics.error(
            &at,
            "`processing` cannot be combined with `scheduler`, which already decides when a node \
             receives a message",
            help,
        );
    }
    traffic
}

/// Whether any link can drop messages at random.
fn may_lose(document: &ScenarioDocument, plan: &Plan) -> bool {
    let network = &plan.network;
    let loses = |loss: Probability| loss > Probability::NEVER;
    let by_fault = plan.faults.iter().any(|fault| match &fault.kind {
        FaultKind::Link { link, .. } => loses(link.loss),
        _ => false,
    });
    document.swarm.is_some()
        || by_fault
        || loses(network.link.loss)
        || network.overrides.values().any(|link| loses(link.loss))
}
