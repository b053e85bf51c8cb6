//! Sends administrative requests, such as membership changes, during the faults of runs that check liveness, and varies
//! how frequent they are in all runs.

use sim_core::chance::{KeyedRng, Probability};
use sim_core::internal::engine::{ConfigId, ProtocolMetadata, ValueStore};
use sim_core::subject::FaultModel;

use crate::draw::pick;
use crate::model::config_variations::ConfigVariations;
use crate::model::node_configs::NodeConfigs;
use crate::model::preset::AdminSource;
use crate::model::settings::ScenarioSettings;
use crate::model::swarm::SwarmSettings;

/// The weights from which each operation draws in a run with many such requests. An ordinary operation has 8.
const HIGH_WEIGHTS: [u32; 3] = [2, 8, 16];

/// Chooses the administrative operations of each seed. Operations are indexes into those of the protocol.
#[derive(Clone, Debug)]
pub(crate) struct AdminTactics {
    source: AdminSource,
    variations: ConfigVariations,
    /// For each combination of the varied settings, the operations from which the cluster recovers.
    recoverable: Vec<Vec<usize>>,
    /// The operations after which the cluster may stop serving.
    terminal: Vec<usize>,
    /// The administrative operations that need not complete, whether or not the cluster recovers from them.
    unanswered: Vec<usize>,
}

impl AdminTactics {
    /// Returns `None` if the fault model declares no such operations. `configs` has one entry for each combination of the
    /// varied settings.
    pub(crate) fn new(
        source: AdminSource,
        metadata: &ProtocolMetadata,
        settings: &ScenarioSettings,
        configs: &[NodeConfigs<ConfigId>],
        values: &dyn ValueStore,
    ) -> Option<Self> {
        if metadata.fault_model.unanswered.is_empty() || settings.plan.clients.count == 0 {
            return None;
        }
        let sizes = match &settings.swarm.as_ref()?.node_count[..] {
            [] => std::slice::from_ref(&settings.plan.nodes),
            sizes => sizes,
        };
        let listed_by_all = |models: &[FaultModel], list: fn(&FaultModel) -> &[&str]| {
            let is_listed = |name| {
                models.iter().all(|it| it.unanswered.contains(name) && list(it).contains(name))
            };
            let operations = 0..metadata.operations.len();
            operations.filter(|&index| is_listed(&metadata.operations[index])).collect::<Vec<_>>()
        };
        let recoverable = configs.iter().map(|configs| {
            let model = |&size| values.fault_model(&configs.cluster(size));
            let models = sizes.iter().map(|size| model(size).unwrap_or(metadata.fault_model));
            listed_by_all(&models.collect::<Vec<_>>(), |model| model.recoverable)
        });
        let recoverable: Vec<_> = recoverable.collect();
        let terminal = listed_by_all(&[metadata.fault_model], |model| model.terminal);
        let mut unanswered = listed_by_all(&[metadata.fault_model], |model| model.unanswered);
        unanswered.retain(|&index| index >= metadata.usual_operations);
        let is_declared = recoverable.iter().chain([&terminal]).any(|list| !list.is_empty());
        is_declared.then(|| Self {
            source,
            variations: settings.config_variations.clone(),
            recoverable,
            terminal,
            unanswered,
        })
    }

    /// Whether some runs that check liveness add this operation to their mix.
    pub(super) fn adds(&self, operation: usize) -> bool {
        self.source == AdminSource::Drawn
            && self.recoverable.iter().chain([&self.terminal]).any(|it| it.contains(&operation))
    }

    /// Whether a mix has requests that may change which nodes the cluster needs.
    pub(super) fn is_in(&self, mix: &[u32]) -> bool {
        self.unanswered.iter().any(|&index| mix[index] > 0)
    }

    /// Whether the preset chooses the administrative requests of the runs that check liveness.
    pub(super) fn is_drawn(&self) -> bool {
        self.source == AdminSource::Drawn
    }

    /// Returns the administrative operations of a run that checks liveness, and adds them to `mix`. `ordinal` counts
    /// these runs. They take turns, so that a short sweep has runs both with and without such requests. Every second
    /// run sends the operations from which the cluster recovers, and every fourth those after which it may stop serving.
    pub(super) fn choose(
        &self,
        (seed, ordinal): (u64, u64),
        mix: &mut [u32],
        draw: &mut KeyedRng,
    ) -> Vec<usize> {
        let recoverable = &self.recoverable[self.variations.combination(seed)];
        let operations = match (self.source, ordinal % 4) {
            // Otherwise, no run would lose a node forever.
            (AdminSource::WrittenMix, 1 | 3) => {
                recoverable.iter().for_each(|&index| mix[index] = 0);
                return Vec::new();
            }
            (AdminSource::WrittenMix, _) => {
                return recoverable.iter().copied().filter(|&index| mix[index] > 0).collect();
            }
            (AdminSource::Drawn, 0 | 2) => recoverable.clone(),
            // These runs cannot check `reply`, so they come last.
            (AdminSource::Drawn, 3) => self.terminal.clone(),
            _ => Vec::new(),
        };
        operations.iter().for_each(|&index| mix[index] = 1);
        self.reweigh(operations.iter().copied(), mix, draw);
        operations
    }

    /// In half of the runs, makes those of `operations` that are in `mix` about as frequent as ordinary ones. Some bugs need
    /// a change to begin while the messages of the previous one are still on their way.
    pub(super) fn reweigh(
        &self,
        operations: impl Iterator<Item = usize>,
        mix: &mut [u32],
        draw: &mut KeyedRng,
    ) {
        if draw.below(2) == 0 {
            return;
        }
        for index in operations.filter(|index| !self.terminal.contains(index)) {
            mix[index] *= pick(&HIGH_WEIGHTS, draw);
        }
    }
}

/// Removes the faults that take a node or its data away forever. After a membership change, a minority of the nodes may be
/// a majority of the members.
pub(super) fn keep_every_node(swarm: &mut SwarmSettings) {
    swarm.remains = Probability::NEVER;
    (swarm.disks.rots, swarm.disks.forgets) = (None, None);
    // If every crash is permanent, the protocol may not tolerate restarts.
    swarm.crash.take_if(|crash| crash.permanent == Probability::ALWAYS);
    if let Some(crash) = &mut swarm.crash {
        crash.permanent = Probability::NEVER;
    }
}
