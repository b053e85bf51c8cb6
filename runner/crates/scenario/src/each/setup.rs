//! Describes the cluster, the network and the load of a table. Most of them are defaults that differ between protocols, so
//! two tables cannot be compared without them.

use sim_core::Duration;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::internal::plan::RequestPacing;
use sim_text::durations::{delay, length};
use sim_text::words::{listed, many};

use crate::draw::CompiledScenario;

/// Describes the base of a table, whose clients continue for `load` after the recovery.
pub(super) fn describe(
    scenario: &CompiledScenario,
    metadata: &ProtocolMetadata,
    load: Duration,
) -> String {
    let plan = &scenario.settings.plan;
    let mut parts = vec![many(plan.nodes.into(), "node"), network(scenario)];
    if plan.clients.count > 0 {
        parts.push(format!(
            "{} until {} after the recovery",
            clients(scenario, metadata),
            length(load)
        ));
        parts.push(pace(plan.clients.pace));
        parts.push(format!("timeout {}", length(plan.clients.timeout)));
    }
    let programs = scenario.kind().programs();
    if programs.has_scheduled_tests || programs.has_awaited_test {
        parts.push("test commands".into());
    }
    parts.join("; ")
}

fn network(scenario: &CompiledScenario) -> String {
    let network = &scenario.settings.plan.network;
    let mut text = format!("latency {}", delay(network.link.latency));
    if !network.link.loss.is_never() {
        text += &format!(" and loss {}", network.link.loss);
    }
    if !network.overrides.is_empty() || network.regions.of.iter().any(Option::is_some) {
        text += ", except on links and between regions with their own settings";
    }
    text
}

fn clients(scenario: &CompiledScenario, metadata: &ProtocolMetadata) -> String {
    let clients = &scenario.settings.plan.clients;
    let sent = metadata.operations.iter().zip(&clients.mix).filter(|(_, weight)| **weight > 0);
    let sent = Vec::from_iter(sent.map(|(name, _)| (*name).to_owned()));
    format!("{} sending {}", many(clients.count.into(), "client"), listed(&sent))
}

fn pace(pace: RequestPacing) -> String {
    match pace {
        RequestPacing::Closed { think } => format!("think time {}", delay(think)),
        RequestPacing::Open { every } => {
            format!("a request every {} from each client", length(every))
        }
    }
}
