//! Keeps candidates within the protocol's fault model, and within the cluster sizes that the scenario could have drawn.
//!
//! A protocol guarantees nothing outside its model, so the corrected code could fail such a scenario forever. Whatever
//! the original run did is allowed, because the user may test more than the model declares.

use std::collections::BTreeSet;

use sim_core::chance::Probability;
use sim_core::subject::{FaultClass, FaultModel};
use sim_yaml::Node;

use super::draft::{CandidateScenario, length, path};
use super::outages::is_outage;

/// The smallest cluster that `swarm: all` draws if the model declares no sizes.
const USUAL_NODES: usize = 3;

/// Detects something that a scenario demands of a system.
type Condition = fn(&CandidateScenario) -> bool;

/// The limits on all candidates of a search. The default allows everything.
#[derive(Default)]
pub(super) struct ModelLimits {
    /// The size of the original cluster, and the other allowed sizes.
    sizes: Option<(usize, Vec<usize>)>,
    forbidden: Vec<Condition>,
    /// What a cluster must not come to suffer by getting smaller.
    forbidden_if_smaller: Vec<Condition>,
}

impl ModelLimits {
    /// `sizes` replaces the cluster sizes of the model.
    pub(super) fn new(
        original: &CandidateScenario,
        model: &FaultModel,
        sizes: Option<&[u32]>,
    ) -> Self {
        let nodes = original.nodes().len();
        let sizes = match (sizes, model.sizes) {
            (None, []) => (USUAL_NODES..nodes).collect(),
            (Some(sizes), _) | (None, sizes) => sizes.iter().map(|size| *size as usize).collect(),
        };
        let mut forbidden: Vec<Condition> = vec![has_unordered_links, loses_unsynced_writes];
        if !model.tolerates(FaultClass::Partitions) {
            forbidden.push(|draft| draft.list("faults").iter().any(is_outage));
        }
        if !model.tolerates(FaultClass::Restarts) {
            forbidden.push(restarts_a_node);
        }
        let mut forbidden_if_smaller: Vec<Condition> =
            vec![|draft| strikes_half(draft, &["crash", "kill"]), |draft| {
                strikes_half(draft, &["disk_corruption", "disk_wipe"])
            }];
        forbidden.retain(|applies| !applies(original));
        forbidden_if_smaller.retain(|applies| !applies(original));
        Self { sizes: Some((nodes, sizes)), forbidden, forbidden_if_smaller }
    }

    pub(super) fn allow_size(&self, nodes: usize) -> bool {
        self.sizes
            .as_ref()
            .is_none_or(|(original, others)| nodes == *original || others.contains(&nodes))
    }

    pub(super) fn allow(&self, draft: &CandidateScenario) -> bool {
        let nodes = draft.list("nodes").len();
        let is_smaller = self.sizes.as_ref().is_some_and(|(original, _)| nodes < *original);
        let further = self.forbidden_if_smaller.iter().filter(|_| is_smaller);
        self.allow_size(nodes)
            && !self.forbidden.iter().chain(further).any(|applies| applies(draft))
    }
}

fn has_unordered_links(draft: &CandidateScenario) -> bool {
    draft.at(&path(&["network", "ordered"])).and_then(Node::boolean) != Some(true)
}

fn loses_unsynced_writes(draft: &CandidateScenario) -> bool {
    let chance = draft.text_at(&path(&["disk", "lose_unsynced"])).and_then(|it| it.parse().ok());
    chance != Some(Probability::NEVER) && entries(draft).any(|entry| entry.get("crash").is_some())
}

fn restarts_a_node(draft: &CandidateScenario) -> bool {
    entries(draft).any(|entry| {
        let has = |key| entry.get(key).is_some();
        has("restart") || ((has("crash") || has("kill")) && (has("until") || has("lasting")))
    })
}

fn entries(draft: &CandidateScenario) -> impl Iterator<Item = &Node> {
    draft.list("faults").iter().chain(draft.list("schedule"))
}

/// Whether timed faults of these kinds ever affect half of the nodes or more at once.
fn strikes_half(draft: &CandidateScenario, kinds: &[&str]) -> bool {
    let faults = draft.list("faults").iter().filter_map(|fault| {
        let nodes = kinds.iter().find_map(|kind| fault.get(kind)?.text())?;
        Some((length(fault.get("at"))?, length(fault.get("until")), nodes))
    });
    let faults: Vec<_> = faults.collect();
    faults.iter().any(|(now, ..)| {
        let active =
            faults.iter().filter(|(at, until, _)| at <= now && until.is_none_or(|end| end > *now));
        let struck: BTreeSet<_> =
            active.flat_map(|(.., nodes)| nodes.split(',').map(str::trim)).collect();
        2 * struck.len() >= draft.list("nodes").len()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_candidate_demands_only_what_the_model_or_the_original_does() {
        let draft = |nodes, fault| {
            let text = format!(
                "nodes: [{nodes}]\nnetwork: {{ ordered: true }}\nfaults: [{{ {fault}, at: 1s }}]"
            );
            CandidateScenario::new(&text, 0)
        };
        let original = draft("A, B, C, D, E", "crash: 'A,B'");
        let model = FaultModel::CRASH_RECOVERY
            .without(&[FaultClass::Restarts, FaultClass::Partitions])
            .cluster_sizes(&[3]);
        let (limits, small) =
            (ModelLimits::new(&original, &model, None), draft("A, B, C", "crash: A"));
        assert!(limits.allow(&original) && limits.allow(&small));
        assert!(!ModelLimits::new(&original, &model, Some(&[5])).allow(&small));
        for unfair in [
            draft("A, B, C, D", "crash: A"),
            draft("A, B, C", "crash: 'A,B'"),
            draft("A, B, C", "crash: A, until: 2s"),
            draft("A, B, C", "cut: A -> B"),
            small.with("network", None),
        ] {
            assert!(!limits.allow(&unfair), "{}", unfair.text());
        }
    }
}
