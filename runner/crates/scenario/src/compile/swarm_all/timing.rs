//! The timescale of a run, and the deadlines of its calm phase.
//!
//! ```text
//! | chaos | calm                                                              |
//!         | the cluster recovers | requests are answered | replicas settle |  |
//!                                ^ reply                 ^ clients_stop    ^ settled
//! ```

use sim_core::Duration;
use sim_core::chance::{DelayDistribution, Probability};
use sim_core::internal::check::builtin;
use sim_core::subject::{FaultModel, PermanentCrashTolerance};

use super::properties::DefaultProperties;
use crate::compile::{given, section};
use crate::error::ScenarioDiagnostic;
use crate::model::durations::{percent, slow_case};
use crate::read::de::Spanned;
use crate::read::fault_spec::FaultSpec;
use crate::read::schema::ScenarioDocument;

/// The largest number of waiting clients for which a fault model's time limits are meant.
const USUAL_CLIENTS: u32 = 5;

/// The highest loss in the calm phase for which the default limits allow. Under more, a correct protocol would often miss
/// a deadline or lose a stable leader.
pub(super) const MAX_LASTING_LOSS: Probability = Probability::from_percent(5);

/// The default durations of a scenario. Deadlines count from the start of the calm phase.
pub(super) struct Timing {
    /// The unit of the clients' times: the model's latency, or more if the scenario has slow timers or links.
    pub(super) unit: Duration,
    /// The unit of the faults' times. It is less than `unit` if the faults would otherwise not fit in `run.chaos`.
    pub(super) fault_unit: Duration,
    pub(super) timeout: Duration,
    pub(super) chaos: Duration,
    pub(super) calm: Duration,
    /// The time that the cluster may need to recover, whether or not `reply` is checked.
    pub(super) recovery: Duration,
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
        written.unwrap_or_else(|| usual_chaos(unit(document, model)).min(longest_chaos(model)))
    }

    /// Returns the default limit of a liveness property.
    pub(super) fn limit(&self, property: &str, properties: &DefaultProperties) -> Duration {
        match property {
            builtin::REPLY => self.reply,
            _ if properties.undone_by_requests.contains(&property) => self.quiet,
            _ => self.settled,
        }
    }

    pub(super) fn new(
        document: &ScenarioDocument,
        model: &FaultModel,
        properties: &DefaultProperties,
    ) -> Self {
        let written_calm = section(&document.run).and_then(|run| given(&run.calm));
        let timing = Self::scaled_to(written_calm, document, model, properties);
        // Limits that grow with the calm phase may outgrow it, although the usual ones would fit.
        match written_calm.is_some_and(|calm| calm < timing.calm) {
            true => Self::scaled_to(None, document, model, properties),
            false => timing,
        }
    }

    /// Returns the durations with default limits that suit a calm phase of this `length`, or else of the usual one.
    fn scaled_to(
        length: Option<Duration>,
        document: &ScenarioDocument,
        model: &FaultModel,
        properties: &DefaultProperties,
    ) -> Self {
        let clients = section(&document.clients);
        let (unit, chaos) = (unit(document, model), Self::chaos(document, model));
        // In a closed loop, a request may queue behind those of all other clients.
        let waiting = clients.filter(|it| it.rate.is_none()).and_then(|it| given(&it.count));
        let load = u64::from(waiting.unwrap_or(1).div_ceil(USUAL_CLIENTS).max(1));
        let stretch = ratio(unit, model.latency);
        // A request needs more attempts on a lossy network.
        let loss = written_loss(document).min(MAX_LASTING_LOSS);
        let attempts = u64::from(loss.ppm().div_ceil(Probability::from_percent(2).ppm()).max(1));
        let stretched = |time| percent(time, stretch.saturating_mul(load * attempts));
        let timeout = stretched(model.timeout_or_default());

        let written_calm = section(&document.run).and_then(|run| given(&run.calm));
        let patience = clients.and_then(|it| given(&it.timeout)).unwrap_or(timeout);
        let mut recovery = stretched(model.recovery_or_default());
        if model.deaths == PermanentCrashTolerance::Minority && patience > timeout {
            // A client may wait for a whole timeout at each dead node before it finds a live one.
            recovery = percent(recovery, ratio(patience, timeout));
        }
        let usual = percent(recovery, 400);
        // A short calm phase must not shorten the default limits, or it would make a correct protocol fail.
        let whole = match length {
            Some(calm) if properties.liveness.is_empty() => calm,
            calm => calm.map_or(usual, |calm| calm.max(usual)),
        };
        let margin = percent(whole, 10);
        let written_reply =
            properties.kept_limits(document).find(|(name, _)| *name == builtin::REPLY);
        let written_reply = written_reply.map(|(_, limit)| limit);
        let reply = written_reply.unwrap_or_else(|| percent(whole, 25));

        let mut clients_stop = percent(whole, 35);
        if written_reply.is_some() || properties.liveness.contains(&builtin::REPLY) {
            // A client that gives up before the limit only shows a violation with a request that it sends after it.
            let outlast = if patience < reply { patience.max(margin) } else { margin };
            clients_stop = clients_stop.max(reply.saturating_add(outlast));
        }
        let until = clients.and_then(|it| given(&it.until));
        let last_request = until.map_or(clients_stop, |it| clients_stop.max(it.max(chaos) - chaos));
        // A node may have to work through everything that it missed during a fault that is longer than any drawn one.
        let lengths = section(&document.faults).into_iter().flatten().filter_map(written_length);
        let backlog = lengths.filter(|it| *it > usual_chaos(model.latency)).max();
        let quiet =
            percent(whole, 55).max(model.settling).saturating_add(backlog.unwrap_or_default());
        let settled = last_request.saturating_add(quiet);

        let needed = match properties.liveness[..] {
            [] => Duration::ZERO,
            [builtin::REPLY] => clients_stop.saturating_add(patience.min(reply)),
            _ => settled.saturating_add(margin),
        };
        let calm = written_calm.unwrap_or_else(|| {
            let ends = properties.kept_limits(document).map(|(name, limit)| match name {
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
        Self {
            unit,
            fault_unit,
            timeout,
            chaos,
            calm,
            recovery,
            reply,
            clients_stop,
            quiet,
            settled,
        }
    }
}

/// Returns the usual length of the chaos phase, which is 100 times the `unit` of a run's times.
const fn usual_chaos(unit: Duration) -> Duration {
    percent(unit, 10_000)
}

/// Returns how long faults may last. The usual chaos phase is always allowed.
fn longest_chaos(model: &FaultModel) -> Duration {
    model.longest_chaos.max(usual_chaos(model.latency))
}

/// Returns how long a written fault lasts at least, unless it has no end.
fn written_length(fault: &Spanned<FaultSpec>) -> Option<Duration> {
    let keys = &fault.value.as_ref()?.keys;
    let scheduled = given(&keys.until).zip(given(&keys.at)).map(|(to, at)| to.max(at) - at);
    scheduled.or_else(|| Some(given(&keys.lasting)?.shortest()))
}

/// Returns an error for each written fault that lasts longer than the model allows. The protocol does not guarantee its
/// default properties after such a fault.
pub(super) fn overlong_faults(
    document: &ScenarioDocument,
    model: &FaultModel,
) -> Vec<ScenarioDiagnostic> {
    let longest = longest_chaos(model);
    let error = |fault: &Spanned<FaultSpec>| {
        let length = written_length(fault)?;
        let what = format!(
            "this fault lasts {length}, but with these settings the protocol assumes that faults \
             end within {longest}"
        );
        let help = "shorten it, raise the time limit under `config` that this depends on, or name \
                    the properties to check under `expect.always`";
        (length > longest).then(|| ScenarioDiagnostic::at(fault.span.clone(), what).help(help))
    };
    section(&document.faults).into_iter().flatten().filter_map(error).collect()
}

/// Returns `time` as a percentage of `base`.
fn ratio(time: Duration, base: Duration) -> u64 {
    time.as_nanos() / percent(base, 1).as_nanos().max(1)
}

/// Returns `network.loss`, which also applies in the calm phase.
pub(super) fn written_loss(document: &ScenarioDocument) -> Probability {
    section(&document.network).and_then(|it| given(&it.loss)).unwrap_or(Probability::NEVER)
}

fn unit(document: &ScenarioDocument, model: &FaultModel) -> Duration {
    let ranges = section(&document.swarm).and_then(|swarm| section(&swarm.network));
    let drawn = ranges.and_then(|ranges| given(&ranges.latency)).map(|range| range.to);
    // The model's latency occurs only during faults, whereas a written one also slows down the recovery.
    let mut latency = lasting_latency(document, model);
    if section(&document.network).and_then(|it| given(&it.reorder)).is_some_and(|it| !it.is_never())
    {
        // A reordered message takes ten times as long.
        latency = percent(latency, 1_000);
    }
    let network = std::iter::once(percent(latency, 400));
    // The model's limits allow for syncs that take a fifth of its latency.
    let disk = written_fsync(document).map(|fsync| percent(fsync, 500));
    // More time does not help a cluster whose round trips keep timing out.
    let lasting = network.chain(disk).map(|it| it.min(percent(model.shortest_timeout, 400)));
    let retry = section(&document.clients).and_then(|clients| given(&clients.retry));
    let timers = [Some(percent(model.slowest_timer, 10)), retry.map(|retry| percent(retry, 50))];
    lasting.chain(drawn).chain(timers.into_iter().flatten()).fold(model.latency, Duration::max)
}

/// Whether the scenario has any of the keys that can slow down a round trip.
pub(super) fn has_written_delays(document: &ScenarioDocument) -> bool {
    document.network.is_some() || written_fsync(document).is_some()
}

/// Returns the time of a round trip with a sync at each end, if the scenario makes it too slow for the protocol's timeouts.
pub(super) fn excessive_round_trip(
    document: &ScenarioDocument,
    model: &FaultModel,
) -> Option<Duration> {
    let latency = lasting_latency(document, model);
    let one_way = latency.saturating_add(written_fsync(document).unwrap_or(Duration::ZERO));
    Some(percent(one_way, 200)).filter(|round_trip| *round_trip > model.shortest_timeout)
}

/// Returns how long a message may take in the calm phase, unless it is reordered.
fn lasting_latency(document: &ScenarioDocument, model: &FaultModel) -> Duration {
    let travel = written_latencies(document).map(slow_case).max();
    let processing = section(&document.network).and_then(|network| given(&network.processing));
    // A message may queue behind one from every other node and client, which makes about ten.
    let queueing = processing.map_or(Duration::ZERO, |each| percent(slow_case(each), 1_000));
    travel.unwrap_or_else(|| percent(model.latency, 10)).saturating_add(queueing)
}

/// Returns the slowest sync under `disk` and `swarm.disk`, both of which last for the whole run.
fn written_fsync(document: &ScenarioDocument) -> Option<Duration> {
    let drawn = section(&document.swarm).and_then(|swarm| given(&section(&swarm.disk)?.fsync));
    let fixed = section(&document.disk).and_then(|disk| given(&disk.fsync));
    fixed.map(slow_case).max(drawn.map(|range| range.to))
}

/// Returns the latencies under `network`, including those of single links and of regions.
pub(crate) fn written_latencies(
    document: &ScenarioDocument,
) -> impl Iterator<Item = DelayDistribution> {
    section(&document.network).into_iter().flat_map(|network| {
        let links = section(&network.links).into_iter().flat_map(|links| &links.0);
        let regions = section(&network.regions).into_iter().flat_map(|regions| &regions.0);
        (links.filter_map(|(_, link)| given(&link.value.as_ref()?.latency)))
            .chain(regions.filter_map(|(_, latency)| latency.value))
            .chain(given(&network.latency))
    })
}
