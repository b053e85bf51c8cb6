//! What `swarm: all` adds to a scenario, and how a scenario asks for it.

use sim_core::Duration;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::subject::FaultModel;
use sim_yaml::Node;

use super::rules::DefaultLimit;

/// The name of the preset that injects every tolerated fault.
pub(crate) const ALL: &str = "all";

/// The key with which a `swarm` section inherits the defaults of the [`ALL`] preset.
pub(crate) const EXTENDS: &str = "extends";

/// If the scenario has `swarm: all` or `swarm: { extends: all }`, returns the YAML node of the word `all`.
pub(crate) fn requested(tree: &Node) -> Option<&Node> {
    let swarm = tree.get("swarm")?;
    Some(swarm.get(EXTENDS).unwrap_or(swarm)).filter(|word| word.text() == Some(ALL))
}

/// The result of applying `swarm: all` to a scenario.
#[derive(Clone, Debug)]
pub(crate) struct Preset {
    /// The scenario with the defaults that a standalone copy of a run needs.
    pub(crate) tree: Node,
    /// The model of the configured cluster. Its latency is the unit of the faults' times.
    pub(crate) model: FaultModel,
    /// The model's recovery time, adapted to the scenario's network and clients.
    pub(crate) recovery: Duration,
    /// Whether the nodes are the hosts of a service, which need not run the same code.
    pub(crate) is_service: bool,
    /// Whether the scenario lists all of its properties itself.
    pub(crate) lists_properties: bool,
    /// The liveness properties whose time limits allow for the requests of the calm phase.
    pub(crate) allow_for_load: Vec<&'static str>,
    /// The time limits that neither the scenario nor the fault model has chosen.
    pub(crate) default_limits: Vec<DefaultLimit>,
    /// The keys that the preset would vary if the scenario did not set them.
    pub(crate) pinned: Vec<String>,
    /// The warnings for the verdict.
    pub(crate) warnings: Vec<String>,
    /// Whether clients wait for their replies in runs that check liveness, despite a `rate`.
    pub(crate) closes_the_loop: bool,
    /// Whether the settings of regions and links take precedence over those that a seed draws.
    pub(crate) keeps_written_links: bool,
    pub(crate) admin: AdminSource,
}

/// Where the runs that check liveness get their administrative requests from.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum AdminSource {
    /// The preset neither adds such requests nor stops them.
    None,
    /// Some runs add them to the default mix.
    Drawn,
    /// The scenario has its own mix, and those in it stop with the faults.
    WrittenMix,
}

/// Returns the weight that determines how often the default workload picks an operation. Administrative operations have
/// a lower weight than ordinary operations.
pub(crate) const fn weight(metadata: &ProtocolMetadata, operation: usize) -> u32 {
    if operation < metadata.usual_operations { 8 } else { 1 }
}
