//! Combines the fault models of all the clusters that a scenario can draw.

use sim_core::internal::engine::{ConfigId, ProtocolMetadata, ValueStore};
use sim_core::internal::fault::FaultCategory;
use sim_core::protocol::Cluster;
use sim_core::subject::{FaultClass, FaultModel, PermanentCrashTolerance};
use sim_yaml::{Node, map};

use crate::compile::review::Sources;
use crate::compile::{MAX_NODES, section};
use crate::model::config_variations::ConfigVariations;
use crate::model::node_configs::NodeConfigs;
use crate::read::schema::{NodesSpec, ScenarioDocument};

/// The cluster size to use if neither the scenario nor the protocol specifies one.
const USUAL_NODES: u32 = 3;

/// What holds for every cluster that a scenario can draw.
pub(super) struct ConfiguredModel {
    /// The faults that every cluster tolerates, and the times that the slowest one needs.
    pub(super) faults: FaultModel,
    /// The default cluster sizes, in ascending order.
    pub(super) sizes: Vec<u32>,
    /// The default sizes that are not among `sizes`, because the scenario would be refused with them.
    pub(super) refused_sizes: Vec<u32>,
    /// The smallest of `sizes` at which the protocol does not need every node.
    pub(super) redundant_size: Option<u32>,
    /// The liveness properties whose time limit counts from the last request.
    pub(super) undone_by_requests: Vec<&'static str>,
    /// Whether the scenario crashes a node forever, although the protocol only guarantees progress if all nodes return.
    pub(super) loses_needed_node: bool,
    /// Whether one of the scenario's own faults takes a node, a link or data away forever.
    pub(super) loses_node: bool,
    /// The model of each cluster. This is never empty.
    each: Vec<FaultModel>,
}

impl ConfiguredModel {
    /// `configs` holds the own configs of `tree`, followed by those that it varies. It is empty if they are invalid.
    pub(super) fn new(
        (tree, document): (&Node, &ScenarioDocument),
        configs: &[NodeConfigs<ConfigId>],
        metadata: &ProtocolMetadata,
        values: &dyn ValueStore,
    ) -> Self {
        let constant = metadata.fault_model;
        let model_of = |cluster: &Cluster<ConfigId>| {
            let model = values.fault_model(cluster).unwrap_or(constant);
            let needs_more = || values.quorum(cluster) > cluster.len() / 2 + 1;
            match model.deaths == PermanentCrashTolerance::Minority && needs_more() {
                true => model.survives(PermanentCrashTolerance::None),
                false => model,
            }
        };
        let is_valid = |size: &u32| (1..=MAX_NODES).contains(size);
        let written = section(&document.nodes).and_then(|nodes| match nodes {
            NodesSpec::Count(count) => Some(*count),
            NodesSpec::List(nodes) => u32::try_from(nodes.len()).ok(),
        });
        let written = written.filter(is_valid);
        let varied = ConfigVariations::of(tree).single_overrides();
        let draws = Vec::from_iter(std::iter::once(map([])).chain(varied));
        // The errors of a program, such as a missing file, are not about the size of its cluster.
        let is_refused = |size: &u32| {
            !metadata.runs_programs
                && configs.iter().zip(&draws).any(|(configs, drawn)| {
                    let remarks = values.review(&configs.cluster(*size));
                    remarks.iter().any(|remark| Sources { tree, drawn }.is_refusal(remark))
                })
        };
        let usual = sizes_from(smallest_size(&constant), &constant);
        let least = written.or_else(|| usual.iter().copied().find(|size| !is_refused(size)));
        let least = least.unwrap_or(usual[0]);
        let smallest = configs.first().map(|configs| configs.cluster(least));
        let own = smallest.as_ref().map_or(constant, model_of);
        // The smallest size is only refused if it is written or if all are. It then stays, so that it is reported.
        let (larger, sizes): (Vec<u32>, Vec<u32>) = sizes_from(least, &own)
            .into_iter()
            .partition(|size| *size != least && is_refused(size));
        let smaller = usual.into_iter().filter(|size| written.is_none() && *size < least);
        let refused_sizes = smaller.chain(larger).collect();

        let counts = section(&document.swarm).and_then(|swarm| section(&swarm.node_count));
        let mut drawn: Vec<u32> = counts.map_or_else(
            || sizes.clone(),
            |counts| counts.0.iter().filter_map(|count| count.value).filter(is_valid).collect(),
        );
        drawn.sort_unstable();
        let clusters =
            drawn.iter().flat_map(|&size| configs.iter().map(move |it| it.cluster(size)));
        let mut each: Vec<FaultModel> = clusters.map(|cluster| model_of(&cluster)).collect();
        if each.is_empty() {
            each.push(own);
        }
        let is_undone = |name: &&str| {
            smallest.as_ref().is_some_and(|cluster| values.is_undone_by_requests(name, cluster))
        };
        let names = metadata.properties.iter().map(|property| property.name);
        let mut faults = each.iter().fold(each[0], |common, model| common.shared_with(model));
        let endless = endless_faults(document);
        // A `restart` may end the crash. In doubt, liveness stays checked.
        let loses_needed_node = faults.deaths == PermanentCrashTolerance::None
            && endless.iter().any(|kind| kind.is_crash_or_kill())
            && !endless.contains(&FaultCategory::Restart);
        let loses_node = endless.iter().any(loses_node);
        if loses_node {
            // Any further loss could leave too few nodes to make progress.
            faults = faults
                .survives(PermanentCrashTolerance::None)
                .without(&[FaultClass::DiskCorruption]);
        }
        if document.down.is_some() || !faults.down_roles.is_empty() {
            // The limit cannot prevent the crash that follows a disk error, or the loss of a peer that a recovery needs.
            faults =
                faults.survives(PermanentCrashTolerance::None).without(&[FaultClass::DiskErrors]);
        }
        let has_spare_node = |size: &u32| {
            let cluster = configs.first().map(|configs| configs.cluster(*size));
            cluster.is_some_and(|cluster| values.quorum(&cluster) < cluster.len())
        };
        Self {
            faults,
            redundant_size: sizes.iter().copied().find(has_spare_node),
            sizes,
            refused_sizes,
            loses_needed_node,
            loses_node,
            undone_by_requests: names.filter(is_undone).collect(),
            each,
        }
    }

    /// Whether every cluster guarantees the property.
    pub(super) fn guarantees(&self, property: &str) -> bool {
        self.each.iter().all(|model| !model.unguaranteed.contains(&property))
    }

    /// Whether the operation belongs to the default workload.
    pub(super) fn sends(&self, operation: &str) -> bool {
        !self.may_not_answer(operation)
            && !self.faults.is_substitute(operation)
            && self.each.iter().any(|model| !model.unsupported.contains(&operation))
    }

    /// Whether every cluster is live again once the requests of this operation have stopped.
    pub(super) fn recovers_from(&self, operation: &str) -> bool {
        self.each.iter().all(|model| model.recoverable.contains(&operation))
    }

    /// Whether some cluster always refuses the operation.
    pub(super) fn may_refuse(&self, operation: &str) -> bool {
        self.each.iter().any(|model| model.unsupported.contains(&operation))
    }

    /// Whether the operation may go unanswered, or keep a cluster from settling.
    pub(super) fn may_not_answer(&self, operation: &str) -> bool {
        self.each.iter().any(|model| model.unanswered.contains(&operation))
    }
}

/// Returns the kinds of the scenario's own faults that have no end.
fn endless_faults(document: &ScenarioDocument) -> Vec<FaultCategory> {
    let entries = section(&document.faults).into_iter().flatten();
    entries
        .filter_map(|entry| entry.value.as_ref())
        .filter(|fault| fault.keys.until.is_none() && fault.keys.lasting.is_none())
        .flat_map(|fault| &fault.kinds)
        .map(|it| it.kind.category)
        .collect()
}

/// Whether a fault of this kind takes a node or its data away.
const fn loses_node(kind: &FaultCategory) -> bool {
    use FaultCategory::{Crash, Cut, DiskCorruption, DiskWipe, Kill, Leave, Partition, Pause};
    matches!(kind, Crash | Cut | DiskWipe | DiskCorruption | Kill | Leave | Partition | Pause)
}

/// Returns the smallest cluster size that a model has by default. Three nodes tolerate no Byzantine one.
fn smallest_size(model: &FaultModel) -> u32 {
    let usual = USUAL_NODES + u32::from(model.tolerates(FaultClass::Byzantine));
    model.sizes.first().copied().unwrap_or(usual)
}

/// Returns the model's cluster sizes. None is smaller than `least`, because the scenario may refer to any of its nodes.
fn sizes_from(least: u32, model: &FaultModel) -> Vec<u32> {
    if model.sizes.is_empty() {
        return (least..=least + 2).collect();
    }
    let larger = model.sizes.iter().copied().filter(|size| *size > least);
    std::iter::once(least).chain(larger).collect()
}
