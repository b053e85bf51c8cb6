//! Adapts the environment that a seed has drawn to written values that the ranges of a swarm cannot express.

use sim_core::chance::DelayDistribution;
use sim_core::fault::{Fault, FaultKind};
use sim_core::id::MachineId;
use sim_core::time::Duration;
use sim_core::world::{Endpoint, EnvironmentSettings, LinkSettings, RequestPacing};

/// In a run that checks liveness, makes each client wait for its reply, and then pause for as long as the written rate
/// implies. An open loop could overload a correct cluster, which would then miss any deadline.
pub(super) const fn close_the_loop(world: &mut EnvironmentSettings) {
    if let (RequestPacing::Open { every }, false) = (world.clients.pace, world.safety_only) {
        let (from, to) = (Duration::ZERO, every.saturating_add(every));
        world.clients.pace =
            RequestPacing::Closed { think: DelayDistribution::Uniform { from, to } };
    }
}

/// Restores `network.regions` and `network.links` after the fault that applies the drawn network settings to all links.
pub(super) fn keep_written_links(base: &EnvironmentSettings, world: &mut EnvironmentSettings) {
    let drawn = world.faults.iter().enumerate().find_map(|(index, fault)| match fault.kind {
        FaultKind::Link { link, .. } if !base.faults.contains(fault) => Some((index, link)),
        _ => None,
    });
    let Some((index, drawn)) = drawn else { return };
    let (Fault { at, until, .. }, nodes) = (world.faults[index].clone(), world.nodes);
    let members = |region| -> Vec<Endpoint> {
        let members = (0..nodes).zip(&base.network.regions.of).filter(|it| *it.1 == Some(region));
        members.map(|(node, _)| Endpoint::Seat(MachineId(node))).collect()
    };
    let regions = base.network.regions.latency.iter().map(|(&(from, to), &latency)| {
        (members(from), members(to), LinkSettings { latency, ..drawn })
    });
    let present = |end| match end {
        Endpoint::Seat(MachineId(node)) if node >= nodes => Vec::new(),
        _ => vec![end],
    };
    let links = base.network.overrides.iter();
    let links = links.map(|(&(from, to), &link)| (present(from), present(to), link));
    let restored = (regions.chain(links))
        .filter(|(from, to, _)| from.iter().any(|one| to.iter().any(|other| one != other)))
        .map(|(from, to, link)| Fault { at, until, kind: FaultKind::Link { from, to, link } });
    let later = world.faults.split_off(index + 1);
    world.faults.extend(restored.chain(later));
}
