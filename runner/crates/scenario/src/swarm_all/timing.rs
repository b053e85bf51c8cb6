//! The timescale of a run, and the deadlines of its calm phase.
//!
//! ```text
//! | chaos | calm                                                              |
//!         | the cluster recovers | requests are answered | replicas settle |  |
//!                                ^ reply                 ^ clients_stop    ^ settled
//! ```

use sim_core::chance::DelayDistribution;
use sim_core::check::builtin;
use sim_core::subject::FaultModel;
use sim_core::time::Duration;

use super::percent;
use super::properties::{DefaultProperties, written_limits};
use crate::compile::{given, section};
use crate::schema::ScenarioDocument;

/// The largest number of waiting clients for which a fault model's time limits are meant.
const USUAL_CLIENTS: u32 = 5;

/// The default durations of a scenario. Deadlines count from the start of the calm phase.
pub(super) struct Timing {
    /// The unit of the clients' times: the model's latency, or more if the scenario has slow timers or links.
    pub(super) unit: Duration,
    /// The unit of the faults' times. It is less than `unit` if the faults would otherwise not fit in `run.chaos`.
    pub(super) fault_unit: Duration,
    pub(super) timeout: Duration,
    pub(super) chaos: Duration,
    pub(super) calm: Duration,
    pub(super) reply: Duration,
    pub(super) clients_stop: Duration,
    /// The time that the cluster gets to settle after the last request.
    pub(super) quiet: Duration,
    pub(super) settled: Duration,
}

impl Timing {
    /// Returns the length of the chaos phase, which does not depend on the properties.
    pub(super) fn chaos(document: &ScenarioDocument, model: &FaultModel) -> Duration {
        let written = section(&document.run).and_then(|run| given(&run.chaos));
        written.unwrap_or_else(|| percent(unit(document, model), 10_000))
    }

    pub(super) fn new(
        document: &ScenarioDocument,
        model: &FaultModel,
        properties: &DefaultProperties,
    ) -> Self {
        let clients = section(&document.clients);
        let (unit, chaos) = (unit(document, model), Self::chaos(document, model));
        // In a closed loop, a request may queue behind those of all other clients.
        let waiting = clients.filter(|it| it.rate.is_none()).and_then(|it| given(&it.count));
        let load = u64::from(waiting.unwrap_or(1).div_ceil(USUAL_CLIENTS).max(1));
        let stretch = unit.as_nanos() / percent(model.latency, 1).as_nanos().max(1);
        let stretched = |time| percent(time, stretch.saturating_mul(load));
        let timeout = stretched(model.timeout_or_default());

        let written_calm = section(&document.run).and_then(|run| given(&run.calm));
        let usual = percent(stretched(model.recovery_or_default()), 400);
        // A short calm phase must not shorten the default limits, or it would make a correct protocol fail.
        let whole = match written_calm {
            Some(calm) if properties.liveness.is_empty() => calm,
            calm => calm.map_or(usual, |calm| calm.max(usual)),
        };
        let margin = percent(whole, 10);
        let written_reply = written_limits(document).find(|(name, _)| *name == builtin::REPLY);
        let written_reply = written_reply.map(|(_, limit)| limit);
        let reply = written_reply.unwrap_or_else(|| percent(whole, 25));

        let patience = clients.and_then(|it| given(&it.timeout)).unwrap_or(timeout);
        let mut clients_stop = percent(whole, 35);
        if written_reply.is_some() || properties.liveness.contains(&builtin::REPLY) {
            // A client that gives up before the limit only shows a violation with a request that it sends after it.
            let outlast = if patience < reply { patience.max(margin) } else { margin };
            clients_stop = clients_stop.max(reply.saturating_add(outlast));
        }
        let until = clients.and_then(|it| given(&it.until));
        let last_request = until.map_or(clients_stop, |it| clients_stop.max(it.max(chaos) - chaos));
        let quiet = percent(whole, 55).max(model.settling);
        let settled = last_request.saturating_add(quiet);

        let needed = match properties.liveness[..] {
            [] => Duration::ZERO,
            [builtin::REPLY] => clients_stop.saturating_add(patience.min(reply)),
            _ => settled.saturating_add(margin),
        };
        let calm = written_calm.unwrap_or_else(|| {
            let ends = written_limits(document).map(|(name, limit)| match name {
                builtin::REPLY => clients_stop.saturating_add(patience.min(limit)),
                _ if properties.undone_by_requests.contains(&name) => {
                    last_request.saturating_add(limit).saturating_add(margin)
                }
                _ => limit.saturating_add(margin),
            });
            ends.fold(whole, Duration::max)
        });
        let fault_unit = percent(chaos, 1).clamp(model.latency, unit);
        let calm = calm.max(needed);
        Self { unit, fault_unit, timeout, chaos, calm, reply, clients_stop, quiet, settled }
    }
}

fn unit(document: &ScenarioDocument, model: &FaultModel) -> Duration {
    let ranges = section(&document.swarm).and_then(|swarm| section(&swarm.network));
    let drawn = ranges.and_then(|ranges| given(&ranges.latency)).map(|range| range.to);
    // The model's latency occurs only during faults, whereas a written one also slows down the recovery.
    let lasting = written_latencies(document).map(|latency| percent(slow_case(latency), 400));
    let retry = section(&document.clients).and_then(|clients| given(&clients.retry));
    let timers = [Some(percent(model.slowest_timer, 10)), retry.map(|retry| percent(retry, 50))];
    lasting.chain(drawn).chain(timers.into_iter().flatten()).fold(model.latency, Duration::max)
}

/// Returns the latencies under `network`, including those of single links and of regions.
fn written_latencies(document: &ScenarioDocument) -> impl Iterator<Item = DelayDistribution> {
    section(&document.network).into_iter().flat_map(|network| {
        let links = section(&network.links).into_iter().flat_map(|links| &links.0);
        let regions = section(&network.regions).into_iter().flat_map(|regions| &regions.0);
        (links.filter_map(|(_, link)| given(&link.value.as_ref()?.latency)))
            .chain(regions.filter_map(|(_, latency)| latency.value))
            .chain(given(&network.latency))
    })
}

/// Returns a delay that at most 1 % of the draws exceed.
pub(super) fn slow_case(delay: DelayDistribution) -> Duration {
    match delay {
        DelayDistribution::Exponential { mean, max } => percent(mean, 500).min(max),
        DelayDistribution::LogNormal { p99, max, .. } => p99.min(max),
        _ => delay.longest(),
    }
}
