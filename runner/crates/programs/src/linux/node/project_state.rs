//! What the machines of a compose project know about each other: which services are running, and at which addresses.
//!
//! This stands for the Docker daemon, so it is no message, and no fault of the network affects it.

use std::cell::RefCell;
use std::net::Ipv4Addr;
use std::sync::Arc;

use sim_compose::Condition;
use sim_core::{Duration, NodeId};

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
    /// Set from a power cut of all services until the first of them boots.
    is_power_off: bool,
}

struct Member {
    plan: Arc<LaunchPlan>,
    /// It is `None` while the machine is down.
    status: Option<ServiceStatus>,
    has_completed: bool,
    /// Set from a power cut of all services until this one has started again.
    is_awaiting_start: bool,
    /// These two are from the last status, and so outlast the machine.
    is_restarted_by_daemon: bool,
    restart_delay: Duration,
}

/// What a machine that is up says about its service.
#[derive(Clone, Default)]
pub(super) struct ServiceStatus {
    pub(super) is_running: bool,
    pub(super) has_sockets: bool,
    pub(super) is_ready: bool,
    pub(super) has_completed: bool,
    /// Whether its `post_start` hooks have yet to succeed.
    pub(super) awaits_hooks: bool,
    /// Whether the daemon would start it again if the power failed now.
    pub(super) is_restarted_by_daemon: bool,
    /// The latest delay of its restart policy.
    pub(super) restart_delay: Duration,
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

    /// Moby deletes the interface of a container that has exited (`releaseNetwork` in `daemon/container_operations.go`). The
    /// kernel has closed its connections by then.
    fn has_interface(&self) -> bool {
        self.has_names() || self.status.as_ref().is_some_and(|it| it.has_sockets)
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
            _ if self.is_awaiting_start => false,
            _ if self.status.as_ref().is_some_and(|it| it.awaits_hooks) => false,
            Condition::Started => true,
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
        let Members { by_node, addresses, version, is_power_off } = &mut *self.0.borrow_mut();
        *is_power_off = false;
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
                    is_restarted_by_daemon: false,
                    restart_delay: Duration::ZERO,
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
        member.is_awaiting_start &= !status.is_running;
        // Until then, the state at the power cut decides how the service starts.
        if !member.is_awaiting_start {
            member.has_completed = status.has_completed;
            member.is_restarted_by_daemon = status.is_restarted_by_daemon;
        }
        member.restart_delay = status.restart_delay;
        member.status = Some(status);
        *version += u64::from(member.has_names() != had_names);
    }

    /// Records that a machine was killed, or has lost power.
    pub(super) fn on_end(&self, node: NodeId, is_power_cut: bool) {
        let Members { by_node, version, is_power_off, .. } = &mut *self.0.borrow_mut();
        by_node[node.index()].status = None;
        *version += 1;
        let is_down = |it: &Member| it.status.is_none() || it.is_awaiting_start;
        if is_power_cut && by_node.iter().all(|it| is_down(it) || !it.is_under_test()) {
            *is_power_off = true;
            // `docker compose up` starts every container that is not running. A completed job has nothing that a fault could
            // stop, so it does not matter whether the fault has named it.
            for member in by_node.iter_mut().filter(|it| it.status.is_none() || it.has_completed) {
                (member.is_awaiting_start, member.has_completed) =
                    (member.plan.service.is_some(), false);
            }
        }
    }

    /// Whether the power has returned after a cut of all services, and this one has yet to start.
    pub(super) fn is_due_to_start(&self, node: NodeId) -> bool {
        self.is_awaiting_start(node) && !self.0.borrow().is_power_off
    }

    /// Whether a service that has gone down is started by the daemon, and not by Compose.
    pub(super) fn is_restarted_by_daemon(&self, node: NodeId) -> bool {
        self.0.borrow().by_node[node.index()].is_restarted_by_daemon
    }

    /// Returns how long restart policies can delay a recovery. Each service may only succeed once another has.
    pub(super) fn restart_delays(&self) -> Duration {
        let members = self.0.borrow();
        members.by_node.iter().fold(Duration::ZERO, |sum, it| sum + it.restart_delay)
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
    /// `pkg/compose/convergence.go`. The daemon knows nothing of `depends_on`, so a service that it restarts waits for nothing;
    /// see `restore` in Moby's `daemon/daemon.go`.
    pub(super) fn unmet_dependency(&self, node: NodeId) -> Option<NodeId> {
        let members = &self.0.borrow().by_node;
        let member = &members[node.index()];
        if !member.is_awaiting_start || member.is_restarted_by_daemon {
            return None;
        }
        let (mut awaited, mut next) = (vec![node], 0);
        while let Some(member) = awaited.get(next).map(|it| &members[it.index()]) {
            next += 1;
            for &(other, condition) in member.plan.service.iter().flat_map(|it| &it.dependencies) {
                if !members[other.index()].meets(condition) {
                    return Some(other);
                }
                // Compose waits for the dependencies of a service even if the daemon has started it already.
                if members[other.index()].is_restarted_by_daemon && !awaited.contains(&other) {
                    awaited.push(other);
                }
            }
        }
        None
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

    /// Whether anything answers at the node's address.
    pub(super) fn has_interface(&self, node: NodeId) -> bool {
        self.0.borrow().by_node[node.index()].has_interface()
    }
}
