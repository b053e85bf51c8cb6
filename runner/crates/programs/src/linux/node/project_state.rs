//! What the machines of a compose project know about each other: which services are running, and at which addresses.
//!
//! This stands for the Docker daemon, so it is no message, and no fault of the network affects it.

use std::cell::RefCell;
use std::net::Ipv4Addr;
use std::sync::Arc;

use sim_compose::Condition;
use sim_core::NodeId;

use super::LaunchPlan;
use super::plan::ServicePlan;

/// The state of a project in one run, or in its installation.
#[derive(Default)]
pub(super) struct ProjectState(RefCell<Members>);

#[derive(Default)]
struct Members {
    by_node: Vec<Member>,
    /// Every address that a node has had. The first addresses of the nodes come first, in their order.
    addresses: Vec<Ipv4Addr>,
    /// Counts the changes of names and addresses.
    version: u64,
}

struct Member {
    plan: Arc<LaunchPlan>,
    /// It is `None` while the machine is down.
    status: Option<ServiceStatus>,
    has_completed: bool,
    /// Set from a power cut of all services until this one has started again.
    is_awaiting_start: bool,
}

/// What a machine that is up says about its service.
#[derive(Clone, Default)]
pub(super) struct ServiceStatus {
    pub(super) is_running: bool,
    pub(super) is_ready: bool,
    pub(super) has_completed: bool,
    /// Completes a sentence about a service that is not ready. It is only set while another may be waiting for it.
    pub(super) obstacle: Option<String>,
}

impl Member {
    fn address(&self) -> Ipv4Addr {
        self.plan.address()
    }

    /// A node that is not a service has no container, so nothing removes its names.
    fn has_names(&self) -> bool {
        self.plan.service.is_none() || self.status.as_ref().is_some_and(|it| it.is_running)
    }

    /// Whether this is a service that a power cut of all services includes. Faults spare one that only drives the test.
    fn is_under_test(&self) -> bool {
        let is_needed = |it: &ServicePlan| it.has_ports || it.has_dependants;
        !self.has_completed
            && self
                .plan
                .service
                .as_ref()
                .is_some_and(|it| is_needed(it) || self.plan.tests.is_empty())
    }

    fn meets(&self, condition: Condition) -> bool {
        match condition {
            _ if self.has_completed => true,
            Condition::Started => !self.is_awaiting_start,
            Condition::Healthy => self.status.as_ref().is_some_and(|it| it.is_ready),
            Condition::Completed => false,
        }
    }
}

impl ProjectState {
    /// Returns the address with which each node began, or nothing if none has booted.
    pub(super) fn first_addresses(&self) -> Vec<Ipv4Addr> {
        let members = self.0.borrow();
        members.addresses[..members.by_node.len()].into()
    }

    /// Records that a machine has booted. `plans` are those of all nodes, which an upgrade may have changed.
    pub(super) fn on_boot(&self, node: NodeId, plans: &[Arc<LaunchPlan>]) {
        let Members { by_node, addresses, version } = &mut *self.0.borrow_mut();
        for (index, plan) in plans.iter().enumerate() {
            let plan = plan.clone();
            if !addresses.contains(&plan.address()) {
                addresses.push(plan.address());
            }
            match by_node.get_mut(index) {
                Some(member) => member.plan = plan,
                None => by_node.push(Member {
                    plan,
                    status: None,
                    has_completed: false,
                    is_awaiting_start: false,
                }),
            }
        }
        by_node[node.index()].status = Some(ServiceStatus::default());
        *version += 1;
    }

    pub(super) fn publish(&self, node: NodeId, status: ServiceStatus) {
        let Members { by_node, version, .. } = &mut *self.0.borrow_mut();
        let member = &mut by_node[node.index()];
        let had_names = member.has_names();
        member.has_completed = status.has_completed;
        member.is_awaiting_start &= !status.is_running;
        member.status = Some(status);
        *version += u64::from(member.has_names() != had_names);
    }

    /// Records that a machine was killed, or has lost power.
    pub(super) fn on_end(&self, node: NodeId, is_power_cut: bool) {
        let Members { by_node, version, .. } = &mut *self.0.borrow_mut();
        by_node[node.index()].status = None;
        *version += 1;
        if is_power_cut && by_node.iter().all(|it| it.status.is_none() || !it.is_under_test()) {
            for member in by_node.iter_mut().filter(|it| it.status.is_none()) {
                // `docker compose up` starts every container that is not running, including a job that has completed.
                (member.is_awaiting_start, member.has_completed) =
                    (member.plan.service.is_some(), false);
            }
        }
    }

    /// Whether a service has yet to start after a power cut of all services.
    pub(super) fn is_awaiting_start(&self, node: NodeId) -> bool {
        self.0.borrow().by_node[node.index()].is_awaiting_start
    }

    /// Whether any service has.
    pub(super) fn is_starting(&self) -> bool {
        self.0.borrow().by_node.iter().any(|it| it.is_awaiting_start)
    }

    /// Returns the dependency for which a service must wait, as in `startService` of Compose's
    /// `pkg/compose/convergence.go`. A service that returns on its own waits for nothing.
    pub(super) fn unmet_dependency(&self, node: NodeId) -> Option<NodeId> {
        let members = &self.0.borrow().by_node;
        let member = Some(&members[node.index()]).filter(|it| it.is_awaiting_start)?;
        let mut dependencies = member.plan.service.iter().flat_map(|it| &it.dependencies);
        dependencies.find(|(other, it)| !members[other.index()].meets(*it)).map(|(other, _)| *other)
    }

    /// Names a service that is awaited, and says what is wrong with it.
    pub(super) fn describe(&self, node: NodeId) -> String {
        let Member { plan, status, .. } = &self.0.borrow().by_node[node.index()];
        let state = match status {
            Some(status) => status.obstacle.as_deref().unwrap_or("is still starting"),
            None => "is down",
        };
        format!("{}, which {state}", plan.host())
    }

    /// Returns a number that changes whenever [`Self::records`] or [`Self::addresses`] does.
    pub(super) fn version(&self) -> u64 {
        self.0.borrow().version
    }

    /// Returns the records of a node's name server. Moby removes those of a container whenever it exits: `handleContainerExit` in
    /// `daemon/monitor.go` calls `Cleanup`, which ends in `updateSvcRecord` in `daemon/libnetwork/network.go`.
    pub(super) fn records(&self, viewer: NodeId) -> Vec<(String, Ipv4Addr)> {
        let members = &self.0.borrow().by_node;
        let names = members[viewer.index()].plan.peers.names(|it| members[it.index()].has_names());
        names.into_iter().map(|(name, it)| (name.into(), members[it.index()].address())).collect()
    }

    /// Returns every address that a node has had.
    pub(super) fn addresses(&self) -> Vec<Ipv4Addr> {
        self.0.borrow().addresses.clone()
    }

    pub(super) fn address_of(&self, node: NodeId) -> Ipv4Addr {
        self.0.borrow().by_node[node.index()].address()
    }

    /// Returns the node that has this address now.
    pub(super) fn node_at(&self, address: Ipv4Addr) -> Option<NodeId> {
        let members = self.0.borrow();
        let mut nodes = (0..).map(NodeId).zip(&members.by_node);
        nodes.find(|(_, member)| member.address() == address).map(|(node, _)| node)
    }
}
