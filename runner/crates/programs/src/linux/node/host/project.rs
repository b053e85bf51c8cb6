//! Connects the machine of a service to the rest of its project.
//!
//! A network stack knows a peer by the index of its address. That is the peer's node until a service returns with a new
//! address, which gets a further index. Connections to the old address then lead nowhere, as they would in Docker.
//!
//! A node that is not a service stands for the machine that runs Docker. Its names and published ports always lead to the
//! same nodes.

use std::net::Ipv4Addr;
use std::rc::Rc;
use std::sync::Arc;

use sim_compose::RestartPolicy;
use sim_core::NodeId;
use sim_core::internal::report::{Warning, warn};
use sim_os::net::Packet;

use super::life_cycle::PostponedStart;
use super::{Host, LaunchPlan, ServerPhase};
use crate::linux::node::project_state::{ProjectState, ServiceStatus};

/// A machine's view of its project.
pub(super) struct ProjectView {
    pub(super) state: Rc<ProjectState>,
    /// The addresses that the machine's network stack knows. The list only grows, so that an index keeps its meaning.
    addresses: Vec<Ipv4Addr>,
    /// The version of the project that the machine has seen.
    version: Option<u64>,
}

impl ProjectView {
    /// Returns the number by which the network stack knows this address.
    fn peer_at(&mut self, address: Ipv4Addr) -> NodeId {
        let index = self.addresses.iter().position(|it| *it == address).unwrap_or_else(|| {
            self.addresses.push(address);
            self.addresses.len() - 1
        });
        NodeId(index as u32)
    }
}

impl Host {
    /// Call this once, right after the boot. `plans` are those of all nodes.
    pub(in crate::linux::node) fn join_project(
        &mut self,
        state: &Rc<ProjectState>,
        plans: &[Arc<LaunchPlan>],
    ) {
        if let Some(service) = &self.plan.service {
            state.on_boot(self.plan.node(), plans);
            let is_job = service.is_one_off || self.has_completed();
            let has_no_policy = service.restart == RestartPolicy::Never;
            if has_no_policy && !is_job && state.is_awaiting_start(self.plan.node()) {
                let text = "after a power cut, Docker leaves a service without a `restart` policy down, so the \
                            run assumes that somebody types `docker compose up`";
                warn(Warning::new("restart policy", text));
            }
            self.supervisor().service.has_completed &= !state.is_awaiting_start(self.plan.node());
            let addresses = plans.iter().map(|plan| plan.address()).collect();
            self.service.project =
                Some(ProjectView { state: state.clone(), addresses, version: None });
            if !state.is_restarted_by_daemon(self.plan.node()) {
                self.expect_post_start();
            }
        }
    }

    pub(super) fn leave_project(&self) {
        if let Some(project) = &self.service.project {
            project.state.on_end(self.plan.node(), !self.is_killed);
        }
    }

    /// Gives a service its names just before its start, so that services that start together can resolve each other.
    pub(in crate::linux::node) fn announce_start(&self) {
        if let Some(project) = &self.service.project {
            let status = ServiceStatus { is_running: true, ..ServiceStatus::default() };
            project.state.publish(self.plan.node(), status);
        }
    }

    /// Tells the project about this service, and the machine about the others.
    pub(super) fn update_project(&mut self) {
        let Some(state) = self.service.project.as_ref().map(|it| it.state.clone()) else { return };
        let (is_ready, awaits_hooks) = (self.is_ready(), self.awaits_post_start());
        let restart_delay = self.link.report().restart_delay;
        let status = ServiceStatus {
            is_running: self.is_container_running(),
            has_sockets: self.guest.has_sockets(),
            is_ready,
            has_completed: self.has_completed(),
            awaits_hooks,
            is_restarted_by_daemon: self.is_restarted_by_daemon(),
            restart_delay,
            obstacle: ((!is_ready || awaits_hooks) && state.is_starting())
                .then(|| self.why_service_waits()),
        };
        let is_running = status.is_running;
        state.publish(self.plan.node(), status);
        self.guest.machine().fs().set_running(is_running);
        if let Some(project) = &mut self.service.project
            && project.version != Some(state.version())
        {
            project.version = Some(state.version());
            for address in state.addresses() {
                project.peer_at(address);
            }
            self.guest.update_network(project.addresses.clone(), state.records(self.plan.node()));
        }
    }

    const fn is_container_running(&self) -> bool {
        match self.phase {
            ServerPhase::SettingUp
            | ServerPhase::Preparing
            | ServerPhase::SyncingPreparation(_)
            | ServerPhase::Starting(_)
            | ServerPhase::Ready(Some(_))
            | ServerPhase::Stopping => true,
            ServerPhase::Stopped => {
                matches!(self.service.postponed, Some(PostponedStart::Until(_)))
            }
            ServerPhase::Ready(None) | ServerPhase::RestartsAt(_) => false,
        }
    }

    /// Returns the number by which the network stack knows a node.
    pub(super) fn peer_of(&mut self, node: NodeId) -> NodeId {
        self.service.project.as_mut().map_or(node, |it| it.peer_at(it.state.address_of(node)))
    }

    pub(super) fn receive_packet(&mut self, from: NodeId, packet: Packet) {
        let from = self.peer_of(from);
        self.guest.on_packet(from, packet);
    }

    /// Removes the machine's outgoing packets, and returns those whose address belongs to a node that it can reach.
    pub(super) fn take_packets(&mut self) -> Vec<(NodeId, Packet)> {
        let mut packets = self.guest.take_packets();
        packets.retain_mut(|(to, packet)| {
            let Some(ProjectView { state, addresses, .. }) = &self.service.project else {
                return self.plan.peers.can_reach(*to);
            };
            match state.node_at(addresses[to.index()]) {
                // The packet is dropped between the bridges, before anything could notice that the peer is gone.
                Some(node) if !self.plan.peers.can_reach(node) => false,
                Some(node) if state.has_interface(node) => {
                    *to = node;
                    true
                }
                _ => {
                    self.guest.on_missing_peer(*to, packet);
                    false
                }
            }
        });
        packets
    }
}
