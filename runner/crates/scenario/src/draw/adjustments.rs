//! Adapts the environment that a seed has drawn to written values that the ranges of a swarm cannot express.

use sim_core::chance::DelayDistribution;
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::plan::{ClockDeviation, Endpoint, LinkSettings, RequestPacing};
use sim_core::{Duration, MachineId};

use super::{Case, Inputs};

/// In a run that checks liveness, makes each client wait for its reply, and then pause for as long as the written rate
/// implies. An open loop could overload a correct cluster, which would then miss any deadline.
pub(super) fn close_the_loop(inputs: &Inputs<'_>, run: &mut Case) {
    if !inputs.scenario.preset.as_ref().is_some_and(|preset| preset.closes_the_loop) {
        return;
    }
    let plan = &mut run.plan;
    if let (RequestPacing::Open { every }, false) = (plan.clients.pace, plan.safety_only) {
        let (from, to) = (Duration::ZERO, every.saturating_add(every));
        plan.clients.pace =
            RequestPacing::Closed { think: DelayDistribution::Uniform { from, to } };
    }
}

/// Exempts twins from drawn skew and drift. A scenario cannot name a twin, so that of the run could not state its clock.
pub(super) fn keep_twins_on_time(_: &Inputs<'_>, run: &mut Case) {
    let twins = (run.plan.nodes..run.plan.machines()).map(MachineId);
    run.plan.clocks.fixed.extend(twins.map(|twin| (twin, ClockDeviation::default())));
}

/// Restores `network.regions` and `network.links` after the fault that applies the drawn network settings to all links.
pub(super) fn keep_written_links(inputs: &Inputs<'_>, run: &mut Case) {
    if !inputs.scenario.preset.as_ref().is_some_and(|preset| preset.keeps_written_links) {
        return;
    }
    let (base, faults) = (&inputs.scenario.settings.plan, &mut run.plan.faults);
    let drawn = faults.iter().enumerate().find_map(|(index, fault)| match fault.kind {
        FaultKind::Link { link, .. } if fault.origin.is_drawn() => Some((index, link)),
        _ => None,
    });
    let Some((index, drawn)) = drawn else { return };
    let (at, until, nodes) = (faults[index].at, faults[index].until, run.plan.nodes);
    let members = |region| -> Vec<Endpoint> {
        let members = (0..nodes).zip(&base.network.regions.of).filter(|it| *it.1 == Some(region));
        members.map(|(node, _)| Endpoint::Machine(MachineId(node))).collect()
    };
    let regions = base.network.regions.latency.iter().map(|(&(from, to), &latency)| {
        (members(from), members(to), LinkSettings { latency, ..drawn })
    });
    let present = |end| match end {
        Endpoint::Machine(MachineId(node)) if node >= nodes => Vec::new(),
        _ => vec![end],
    };
    let links = base.network.overrides.iter();
    let links = links.map(|(&(from, to), &link)| (present(from), present(to), link));
    let restored = (regions.chain(links))
        .filter(|(from, to, _)| from.iter().any(|one| to.iter().any(|other| one != other)))
        .map(|(from, to, link)| FaultKind::Link { from, to, link })
        .map(|kind| Fault { at, until, kind, origin: run.origin });
    let later = faults.split_off(index + 1);
    faults.extend(restored.chain(later));
}
