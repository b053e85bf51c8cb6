//! Follows `depends_on` through a project, to find out which services can run while another does not.

use std::collections::BTreeSet;
use std::sync::Arc;

use sim_compose::{Condition, RestartPolicy};
use sim_core::NodeId;

use super::LaunchPlan;

/// The dependencies between the services of a project.
pub(crate) struct DependencyGraph<'p>(pub(crate) &'p [Arc<LaunchPlan>]);

impl DependencyGraph<'_> {
    /// Returns the dependants that `docker compose up` starts without waiting until `service` is ready.
    pub(crate) fn early_dependants(&self, service: NodeId) -> Vec<NodeId> {
        let needs_service = |node| node == service || self.all_of(node).contains(&service);
        // Compose also waits for the `post_start` hooks of a dependency.
        let has_hooks = |node: NodeId| {
            self.0[node.index()].service.as_ref().is_some_and(|it| !it.post_start.is_empty())
        };
        let waits = |&(other, condition): &(NodeId, Condition)| {
            (condition != Condition::Started || has_hooks(other)) && needs_service(other)
        };
        let is_early = |node: &NodeId| {
            let dependencies = self.all_of(*node);
            dependencies.contains(&service)
                && !dependencies.iter().chain([node]).flat_map(|it| self.direct(*it)).any(waits)
        };
        self.0.iter().map(|plan| plan.node()).filter(is_early).collect()
    }

    /// Returns the dependencies that Docker's daemon ignores when it restarts `service`. Without a policy, it never does.
    pub(crate) fn skipped_dependencies(&self, service: NodeId) -> Vec<NodeId> {
        match self.0[service.index()].service.as_ref().map(|it| it.restart) {
            None | Some(RestartPolicy::Never) => Vec::new(),
            Some(_) => self.all_of(service).into_iter().collect(),
        }
    }

    fn direct(&self, node: NodeId) -> &[(NodeId, Condition)] {
        self.0[node.index()].service.as_ref().map_or(&[], |it| &it.dependencies)
    }

    /// Returns the services that `node` depends on, directly or not.
    fn all_of(&self, node: NodeId) -> BTreeSet<NodeId> {
        let (mut found, mut pending) = (BTreeSet::new(), vec![node]);
        while let Some(next) = pending.pop() {
            let direct = self.direct(next).iter().map(|(other, _)| *other);
            pending.extend(direct.filter(|other| found.insert(*other)));
        }
        found
    }
}
