//! Finds the conditions that a randomised scenario never varies, so that the report can point out what was not tested.

use sim_core::chance::Probability;
use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::internal::fault::{Fault, FaultCategory, FaultKind};
use sim_text::words::many;
use sim_yaml::Node;

use crate::draw::GeneratorSettings;
use crate::model::settings::ScenarioSettings;

/// The maximum number of unused request types to list by name.
const MAX_LISTED: usize = 15;

/// Describes the conditions that are the same for every seed. Returns an empty list if there is no `swarm` section.
pub(crate) fn unvaried(
    tree: &Node,
    metadata: &ProtocolMetadata,
    settings: &ScenarioSettings,
    generators: &GeneratorSettings,
) -> Vec<String> {
    let ScenarioSettings { swarm: Some(swarm), plan, config_variations, .. } = settings else {
        return Vec::new();
    };
    let tactics = generators.tactics.as_ref();
    let mut fixed = Vec::new();
    let size = swarm.node_count.first().copied().unwrap_or(plan.nodes);
    if swarm.node_count.iter().all(|other| *other == size) {
        fixed.push(format!("cluster size ({})", many(size.into(), "node")));
    }
    let planned = plan.faults.iter().map(|Fault { kind, .. }| kind.category());
    let triggered = plan.triggers.iter().map(|trigger| trigger.action.category());
    let jumps = generators.clock_jumps.as_ref().map(|_| FaultCategory::ClockJump);
    let kills = (!generators.kill_share.is_never()).then_some(FaultCategory::Kill);
    let mut categories: Vec<FaultCategory> =
        planned.chain(triggered).chain(swarm.categories()).chain(jumps).chain(kills).collect();
    let disables_minority = !swarm.remains.is_never();
    if disables_minority || swarm.triggers.is_some() {
        categories.extend([FaultCategory::Crash, FaultCategory::Pause, FaultCategory::Partition]);
        categories.extend((disables_minority || tactics.is_some()).then_some(FaultCategory::Cut));
    }
    let has_any =
        |wanted: &[FaultCategory]| wanted.iter().any(|category| categories.contains(category));
    let (network, clocks) = (&plan.network, &plan.clocks);
    let latencies = network.overrides.values().map(|link| &link.latency);
    let latency_varies = swarm.latency.is_some()
        || swarm.priorities.is_some()
        || has_any(&[FaultCategory::Link, FaultCategory::Delay, FaultCategory::Clog])
        || (latencies.chain(network.regions.latency.values()).chain([&network.link.latency]))
            .any(|latency| latency.shortest() < latency.longest());
    let clocks_differ = swarm.skew.is_some()
        || swarm.drift_ppm.is_some()
        || has_any(&[FaultCategory::ClockJump, FaultCategory::ClockStops])
        || !(clocks.skew.1.is_zero() && clocks.drift_ppm.1 == 0 && clocks.fixed.is_empty());
    // With their defaults, these two settings hide a program's classic bugs, such as renaming a file before syncing it.
    let cuts_power = metadata.runs_programs && has_any(&[FaultCategory::Crash]);
    let syncs_at_once = swarm.fsync.is_none() && plan.disk.fsync.longest().is_zero();
    let loses_all =
        swarm.disks.lose_unsynced.is_none() && plan.disk.lose_unsynced == Probability::ALWAYS;
    let conditions = [
        ("disk.fsync (0s)", !(cuts_power && syncs_at_once)),
        ("disk.lose_unsynced (100%)", !(cuts_power && loses_all)),
        ("latency", latency_varies),
        ("clock error", clocks_differ),
        ("the protocol's settings", config_variations.combinations() > 1),
    ];
    fixed.extend(conditions.into_iter().filter(|(_, varies)| !varies).map(|(name, _)| name.into()));
    let lines = tree.get("script").map_or(&[][..], Node::items);
    let is_scripted = |name: &str| {
        let mut tasks = lines.iter().filter_map(|line| line.get("do")?.text());
        tasks.any(|task| name.split(' ').all(|word| task.split(' ').any(|part| part == word)))
    };
    let is_random = plan.clients.count > 0 && lines.iter().all(|line| line.get("by").is_none());
    let mut unsent = Vec::new();
    for (index, name) in metadata.operations.iter().enumerate() {
        let is_mixed = plan.clients.mix.get(index).is_some_and(|weight| *weight > 0)
            || tactics.is_some_and(|tactics| tactics.sends(index));
        // A substitute takes the same paths through a protocol as the operation that it replaces.
        if !(is_random && is_mixed || is_scripted(name) || metadata.fault_model.is_substitute(name))
        {
            unsent.push(format!("no `{name}` request"));
        }
    }
    if unsent.len() > MAX_LISTED {
        unsent = vec![format!("no request of the {} other kinds", unsent.len())];
    }
    if !metadata.runs_programs {
        fixed.extend(unsent);
    }
    let written = plan.faults.iter().filter_map(|fault| match &fault.kind {
        FaultKind::Byzantine { attack, .. } => Some(&attack.how),
        _ => None,
    });
    let mut behaviours = swarm.corrupt.iter().flat_map(|drawn| &drawn.how).chain(written);
    if has_any(&[FaultCategory::Byzantine])
        && (plan.clients.count > 0 || !lines.is_empty())
        && !behaviours.any(|how| *how == ByzantineBehaviour::FalseReplies)
    {
        fixed.push(String::from(match metadata.client_trusts_nodes {
            true => "no forged reply (the client trusts the node that it asks)",
            false => "no forged reply",
        }));
    }

    let has_disk_errors = has_any(&[FaultCategory::DiskFails, FaultCategory::DiskFull]);
    let name = |category: FaultCategory| match category {
        FaultCategory::Crash if has_disk_errors => "crash (except after disk errors)",
        FaultCategory::Upgrade => "upgrade (new config)",
        FaultCategory::Start => "start (late node)",
        FaultCategory::Leave => "leave (node gone)",
        _ => category.name(),
    };
    let absent = FaultCategory::ALL.into_iter().filter(|category| !categories.contains(category));
    let left_out: Vec<&str> =
        absent.filter(|category| is_a_gap(*category, metadata)).map(name).collect();
    if let [first, rest @ ..] = &left_out[..] {
        fixed.push(format!("faults left out: {first}"));
        fixed.extend(rest.iter().map(ToString::to_string));
    }
    fixed
}

/// Whether the absence of this kind of fault leaves something untested.
const fn is_a_gap(category: FaultCategory, metadata: &ProtocolMetadata) -> bool {
    use FaultCategory::*;
    match category {
        Partition | Cut | Clog | Crash | Upgrade | Pause | Start | Leave | ClockJump
        | ClockStops | Byzantine => true,
        DiskFails | DiskFull | DiskSlow | DiskCorruption | DiskWipe | Kill => metadata.has_disk,
        Buggify => !metadata.sites.is_empty(),
        // These only end other faults.
        Restart | Resume | Heal => false,
        // These are special cases of a slow disk and of a cut link.
        DiskStalls | BreakConnections => false,
        // These aim the network's latency, loss and duplication at particular links or messages.
        Link | Drop | Delay | Copy => false,
    }
}
