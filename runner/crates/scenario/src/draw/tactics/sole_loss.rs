//! Runs whose only fault is the loss of one node.
//!
//! After other faults, a system may depend on any of its nodes, so no other kind of run can require it to replace one.
//!
//! Only the ending checks that it does. A liveness property may be about every replica, and `reply` also covers the clients
//! that still turn to the lost node.

use sim_core::chance::{KeyedRng, Probability};
use sim_core::internal::engine::{ConfigId, ProtocolMetadata, ValueStore};
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::{ClientId, MachineId, NodeId, Time};
use sim_yaml::Node;

use crate::draw::{Case, ends, pick};
use crate::model::config_variations::ConfigVariations;
use crate::model::node_configs::NodeConfigs;
use crate::model::settings::ScenarioSettings;
use crate::model::swarm::SwarmSettings;
use crate::model::tree::at;

/// One seed in this many has a sole loss.
const PERIOD: u64 = 16;
/// The first of those seeds. It is odd, so it replaces no run that checks liveness.
const FIRST_SEED: u64 = 5;

/// A cluster size, and the nodes that such a cluster can lose.
pub(super) type Losses = (u32, Vec<MachineId>);

/// The sole losses that a scenario's clusters are declared to survive.
#[derive(Clone, Debug)]
pub(crate) struct SoleLosses {
    variations: ConfigVariations,
    /// The clusters that can lose a node, for each combination of the varied settings.
    clusters: Vec<Vec<Losses>>,
    /// The weights of the operations that must still succeed.
    mix: Vec<u32>,
}

impl SoleLosses {
    /// Returns `None` if the scenario has faults of its own, or restricts those that are drawn. `configs` has one entry for
    /// each combination of the varied settings.
    pub(crate) fn new(
        written: &Node,
        metadata: &ProtocolMetadata,
        settings: &ScenarioSettings,
        configs: &[NodeConfigs<ConfigId>],
        values: &dyn ValueStore,
    ) -> Option<Self> {
        let (swarm, plan) = (settings.swarm.as_ref()?, &settings.plan);
        let keys = [&["faults"][..], &["schedule"], &["script"], &["down"], &["expect", "core"]];
        let is_free = keys.into_iter().all(|key| at(written, key).is_none())
            && at(written, &["clients", "admin"]).is_none()
            && plan.network.link.loss == Probability::NEVER
            && plan.network.overrides.is_empty()
            && swarm.crash.is_some()
            && swarm.pause.is_some()
            && swarm.partition.is_some();
        let model = &metadata.fault_model;
        let weights = metadata.operations.iter().zip(&plan.clients.mix).map(|(name, weight)| {
            let may_fail =
                model.needing_every_node.contains(name) || model.unanswered.contains(name);
            if may_fail { 0 } else { *weight }
        });
        let mix: Vec<u32> = weights.collect();
        if !is_free || plan.clients.count == 0 || mix.iter().all(|weight| *weight == 0) {
            return None;
        }
        let sizes = match &swarm.node_count[..] {
            [] => std::slice::from_ref(&plan.nodes),
            sizes => sizes,
        };
        let losses = |configs: &NodeConfigs<ConfigId>, size: u32| {
            let cluster = configs.cluster(size).with_regions(&plan.network.regions.of);
            let model = values.fault_model(&cluster).unwrap_or(metadata.fault_model);
            let nodes = (0..size).filter(|node| model.can_lose(NodeId(*node)));
            let nodes: Vec<MachineId> = nodes.map(MachineId).collect();
            let has_settled = swarm.chaos >= Time::ZERO + model.settled_after();
            (has_settled && !nodes.is_empty()).then_some((size, nodes))
        };
        let of_config = |configs| sizes.iter().filter_map(|size| losses(configs, *size)).collect();
        let clusters = configs.iter().map(of_config).collect();
        Some(Self { variations: settings.config_variations.clone(), clusters, mix })
    }

    /// Returns the clusters from which a seed draws, if its run has a sole loss.
    pub(super) fn of(&self, seed: u64) -> Option<&[Losses]> {
        if seed % PERIOD != FIRST_SEED {
            return None;
        }
        let clusters = match &self.clusters[..] {
            [only] => only,
            all => &all[self.variations.combination(seed)],
        };
        Some(&clusters[..]).filter(|clusters| !clusters.is_empty())
    }

    /// Restricts the ranges to those `clusters`, a reliable network, and the requests that must succeed.
    pub(super) fn restrict(&self, clusters: &[Losses], swarm: &mut SwarmSettings, base: &mut Plan) {
        if !swarm.node_count.is_empty() {
            swarm.node_count = clusters.iter().map(|(size, _)| *size).collect();
        }
        (swarm.latency, swarm.loss, swarm.duplicate, swarm.reorder) = (None, None, None, None);
        base.clients.mix.clone_from(&self.mix);
    }
}

/// Replaces the faults of a run with the loss of one node at the end of the chaos phase.
pub(super) fn replace_faults(run: &mut Case, clusters: &[Losses], draw: &mut KeyedRng) {
    let plan = &mut run.plan;
    let (_, expendable) = (clusters.iter().find(|(size, _)| *size == plan.nodes))
        .expect("the size was drawn from these clusters");
    let lost = pick(expendable, draw);
    let others: Vec<MachineId> = (0..plan.nodes).map(MachineId).filter(|it| *it != lost).collect();
    let clients = (0..plan.clients.count).map(|client| Endpoint::Client(ClientId(client)));
    let (alone, rest) = (ends(&[lost]), ends(&others).into_iter().chain(clients).collect());
    let kind = match draw.below(8) {
        0 | 1 => FaultKind::Crash { machines: vec![lost], mid_step: false },
        2 => FaultKind::Pause { machines: vec![lost] },
        3 => FaultKind::Partition { groups: vec![alone, rest] },
        4 => FaultKind::Cut { from: alone, to: rest },
        // This loss is the hardest to notice, because the node still sends its heartbeats.
        _ => FaultKind::Cut { from: rest, to: alone },
    };
    plan.core.clear();
    plan.end = plan.end.min(plan.chaos.saturating_add(plan.clients.timeout));
    plan.triggers.clear();
    plan.faults.clear();
    run.actions.clear();
    run.skips_liveness = true;
    run.add(run.plan.chaos, None, kind);
}
